// Package lanes rebuilds lanes that are wrong. A delivery is stranded if its lane doesn't know of it, which is a fault
// of inboxd. It is misplaced if its lane follows an earlier [Rule]. Lanes are explained in postgres/lane.go.
package lanes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/pg"
)

// Repaired is the log message of a repair. The system tests fail if they see it.
const Repaired = "repaired stranded deliveries; this is a fault of inboxd, so please report it"

const (
	page = 200 // lanes for each transaction

	// The leader's search reads all ordered deliveries, so it gets 1% of the time, within these pauses.
	shortestPause = 15 * time.Second
	longestPause  = time.Minute

	// An instance that starts serves nobody yet. After a change, requests wait for the new snapshot.
	waitAtStart  = time.Minute
	waitAtChange = 2 * time.Second
)

// Core is what a Keeper needs of the path of a message.
type Core interface {
	// HoldLanes locks the lanes, and creates the missing ones without a head.
	HoldLanes(ctx context.Context, tx pgx.Tx, lanes []inbox.Lane) error
	// AdvanceLanes gives each locked lane that isn't blocked its next head, or deletes it.
	AdvanceLanes(ctx context.Context, tx pgx.Tx, lanes []inbox.Lane) error
	// NotifyParked stores the notices about parked deliveries.
	NotifyParked(ctx context.Context, tx pgx.Tx, statuses map[inbox.DeliveryID]inbox.Status) error
	// LaneRule is RuleOf with a cache. The source may be nil.
	LaneRule(*inbox.Source) Rule
}

// Keeper repairs stranded deliveries, and moves misplaced ones. Several may work at the same time.
type Keeper struct {
	Pool     pg.Pool
	Core     Core
	Snapshot func() *inbox.Snapshot
	Logger   zerolog.Logger

	// The versions of the snapshots for which Prepare has last finished and warned.
	prepared, warned int64
}

// Task returns the leader's task, which calls Repair.
func (k *Keeper) Task() periodic.Task {
	step := func(ctx context.Context) (time.Duration, error) {
		started := time.Now()
		err := k.Repair(ctx)
		return min(max(shortestPause, 100*time.Since(started)), longestPause), err
	}
	return periodic.Task{Name: "lane_repair", Timeout: 5 * time.Minute, Step: step}
}

// Repair rebuilds all lanes that have stranded or misplaced deliveries.
func (k *Keeper) Repair(ctx context.Context) error {
	snapshot := k.Snapshot()
	stranded, err := k.stranded(ctx)
	if err != nil {
		return fmt.Errorf("find stranded deliveries: %w", pg.MapError(err))
	}
	misplaced, err := k.misplaced(ctx, snapshot, findMisplaced+" UNION ALL "+findMisplacedParked)
	return errors.Join(err, k.rebuildAll(ctx, snapshot, append(stranded, misplaced...)))
}

// Prepare moves the misplaced deliveries before an instance uses a new snapshot, so that new messages don't overtake
// them. That matters at its start, when a handler is resumed after an upgrade, and when a source gets its first tenant
// key. Receiving matters more, so Prepare waits only for a while, and goes on in the next call. Calls must not overlap.
func (k *Keeper) Prepare(ctx context.Context, next *inbox.Snapshot) {
	if next.Version == k.prepared {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, waitAtChange)
	defer cancel()
	misplaced, err := k.misplaced(ctx, next, findMisplaced)
	if starting := k.Snapshot().Version == 0; starting {
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), waitAtStart)
		defer cancel()
	}
	if err == nil {
		err = k.rebuildAll(ctx, next, misplaced)
	}
	if err == nil {
		k.prepared = next.Version
	} else if k.warned != next.Version {
		k.warned = next.Version
		k.Logger.Warn().Err(err).Msg("waiting deliveries may still be in former lanes, where new ones can overtake them")
	}
}

// rebuildAll goes on after a failed page, so that one bad lane doesn't keep all others stranded.
func (k *Keeper) rebuildAll(ctx context.Context, snapshot *inbox.Snapshot, suspects []suspect) (failed error) {
	moved := 0
	for part := range slices.Chunk(suspects, page) {
		changes, err := k.rebuild(ctx, snapshot, part)
		if err != nil {
			failed = fmt.Errorf("rebuild lanes: %w", err)
			continue
		}
		moved += len(changes.moved)
		if len(changes.stranded) > 0 {
			k.Logger.Error().Int("deliveries", len(changes.stranded)).Int("parked", len(changes.parked)).
				Stringer("example", changes.stranded[0].DeliveryID).Msg(Repaired)
		}
	}
	if moved > 0 {
		k.Logger.Info().Int("deliveries", moved).Msg("moved waiting deliveries to their new lanes")
	}
	return failed
}

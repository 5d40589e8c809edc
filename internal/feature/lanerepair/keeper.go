// Package lanerepair rebuilds lanes that are wrong. A delivery is stranded if its lane doesn't know of it, which is a
// fault of inboxd. It is misplaced if its lane follows an earlier sourcekeys.LaneRule. Package delivery explains lanes.
package lanerepair

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// Repaired is the log message of a repair. The system tests and e2e/chaos/run.go fail if they see it.
const Repaired = "repaired stranded deliveries; this is a fault of inboxd, so please report it"

const (
	page = 200 // lanes for each transaction

	// The leader's search reads all ordered deliveries, so it gets 1% of the time, within these pauses.
	shortestPause = 15 * time.Second
	longestPause  = time.Minute

	taskLimit = 5 * time.Minute // of one run; the next one goes on with the lanes that are left
)

// Keeper repairs stranded deliveries, and moves misplaced ones. Several may work at the same time.
type Keeper struct {
	Pool       pg.Pool
	Deliveries *delivery.Store
	Snapshot   func() *inbox.Snapshot
	Logger     zerolog.Logger
}

// Task returns the leader's task, which calls Repair.
func (k *Keeper) Task() periodic.Task {
	step := func(ctx context.Context) (time.Duration, error) {
		started := time.Now()
		err := k.Repair(ctx)
		return min(max(shortestPause, 100*time.Since(started)), longestPause), err
	}
	return periodic.Task{Name: "lane_repair", Timeout: taskLimit, Step: step}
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

// rebuildAll goes on after a failed page, so that one bad lane doesn't keep all others stranded.
func (k *Keeper) rebuildAll(ctx context.Context, snapshot *inbox.Snapshot, suspects []suspect) (failed error) {
	moved := 0
	for part := range slices.Chunk(suspects, page) {
		changes, err := k.rebuild(ctx, snapshot, part)
		if err != nil {
			failed = fmt.Errorf("rebuild lanes: %w", err)
			if ctx.Err() != nil {
				break
			}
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

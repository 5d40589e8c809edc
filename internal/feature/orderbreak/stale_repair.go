package orderbreak

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/neweststate"
	"github.com/inboxd/inboxd/internal/core/pg"
)

// A row of stale_key stays until its key is in order, so a leader can die after any step. The next one reads the facts
// again, and sees a repair that exists as the key's backlog.

const (
	readDueKeys = `
SELECT handler_id, source_id, ordering_key, id, received_at, noted_at, now() - noted_at FROM stale_key
WHERE due_at <= now() ORDER BY given_up, due_at LIMIT @most`

	// isSameKey is false of a key that was noted again during its examination.
	isSameKey = `(handler_id, source_id, ordering_key) = (@handler, @source, @key) AND noted_at = @noted_at`

	forgetKey = `DELETE FROM stale_key WHERE ` + isSameKey
	keepKey   = `
UPDATE stale_key
SET id = @id, received_at = @received_at, due_at = now() + @pause::interval, given_up = @given_up,
    by_provider = @by_provider, obstacle = @obstacle
WHERE ` + isSameKey

	maxDueKeys = 5000 // of one turn

	// A key that waits is examined again after a tenth of its age, within this limit. One that was given up is examined
	// only so that its note can end.
	longestKeyPause = 10 * time.Minute
)

// staleKey is a row of stale_key.
type staleKey struct {
	Handler, Source int64
	Lane            string
	Message         int64
	ReceivedAt      time.Time
	NotedAt         time.Time
	Age             time.Duration
}

func (k *staleKey) key() neweststate.Key {
	return neweststate.Key{Handler: k.Handler, Message: k.Message, ReceivedAt: k.ReceivedAt}
}

// repairAll takes the next step for each key that is due. soon is true if the next turn has work too.
func (r *Repairer) repairAll(ctx context.Context) (soon bool, err error) {
	rows, _ := r.cfg.Pool.Query(ctx, readDueKeys, pg.Planned, pgx.StrictNamedArgs{"most": maxDueKeys})
	due, err := pgx.CollectRows(rows, pgx.RowToStructByPos[staleKey])
	if err != nil {
		return false, fmt.Errorf("read the keys that may need a repair: %w", pg.MapError(err))
	}

	started := time.Now()
	soon = len(due) == maxDueKeys
	for _, k := range due {
		if time.Since(started) > longestTurn {
			return true, err
		}

		taken, keyErr := r.repair(ctx, k)
		if keyErr != nil { // one key must not keep the others from their repair
			err = fmt.Errorf("repair the key of message %d: %w", k.Message, pg.MapError(keyErr))
		}
		soon = soon || taken == waitBriefly || taken == send
	}
	return soon, err
}

// repair takes the next step for a key, and returns it.
func (r *Repairer) repair(ctx context.Context, k staleKey) (step, error) {
	p, err := r.checker.plan(ctx, r.cfg.Pool, k.Source, k.key(), 0)
	if err == nil && p.step == send {
		err = r.create(ctx, k, p.State)
	}
	if err != nil {
		return wait, err
	}
	return p.step, k.store(ctx, r.cfg.Pool, p)
}

// create adds the repair, unless the facts have changed by the time that it has the key's lane.
func (r *Repairer) create(ctx context.Context, k staleKey, state neweststate.Event) error {
	ref := delivery.Ref{Message: state.Message, Handler: k.Handler, ReceivedAt: state.ReceivedAt}
	target := delivery.Target{Ref: ref, SourceID: k.Source, Lane: k.Lane}

	var created bool
	err := pgx.BeginFunc(ctx, r.cfg.Pool, func(tx pgx.Tx) (err error) {
		created, err = delivery.Repair(ctx, tx, target, func() (bool, error) {
			p, err := r.checker.plan(ctx, tx, k.Source, k.key(), 0)
			return p.step == send && p.State.Message == state.Message, err
		})
		return err
	})
	if err == nil && created {
		r.cfg.Ready()
	}
	return err
}

// store deletes or updates the row. Of the keys that get no repair, it keeps only the provider's swaps. The others are
// in order_break.
func (k *staleKey) store(ctx context.Context, conn pg.Conn, p plan) error {
	args := pgx.StrictNamedArgs{"handler": k.Handler, "source": k.Source, "key": k.Lane, "noted_at": k.NotedAt}
	needsNoNote := p.step == giveUp && !p.ByProvider()
	if p.step == forget || needsNoNote || k.Age > keptFor {
		_, err := conn.Exec(ctx, forgetKey, pg.Planned, args)
		return err
	}

	var pause time.Duration
	if p.step == wait || p.step == giveUp {
		pause = min(k.Age/10, longestKeyPause).Truncate(shortestPause)
	}
	args["pause"] = pause
	args["id"] = p.State.Message
	args["received_at"] = p.State.ReceivedAt
	args["given_up"] = p.step == giveUp
	args["by_provider"] = p.ByProvider()
	args["obstacle"] = p.obstacle
	_, err := conn.Exec(ctx, keepKey, pg.Planned, args)
	return err
}

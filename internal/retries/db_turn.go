package retries

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/browse"
	"github.com/inboxd/inboxd/internal/pg"
)

const (
	// lockTurn locks the row without writing it, as lockLanes in postgres does.
	lockTurn = `
INSERT INTO handler_turn (handler_id) VALUES (@handler)
ON CONFLICT (handler_id) DO UPDATE SET handler_id = excluded.handler_id WHERE false`

	// readTurn finds the turn on the head of the lane that got it last. So whatever ends that series also ends the turn.
	// A message's number stands for the lane, because its key may have to be erased.
	readTurn = `
SELECT t.given_at,
       (SELECT (SELECT probes_left IS NOT NULL FROM delivery WHERE id = l.head AND handler_id = l.handler_id)
        FROM (SELECT * FROM delivery WHERE id = t.message AND handler_id = t.handler_id LIMIT 1) AS d
        CROSS JOIN LATERAL (
            SELECT * FROM lane
            WHERE (handler_id, source_id, ordering_key) = (d.handler_id, d.source_id, d.ordering_key) LIMIT 1
        ) AS l) IS TRUE,
       (SELECT turn_urgent FROM lane WHERE handler_id = t.handler_id AND turn_order IS NOT NULL
        ORDER BY turn_urgent DESC, turn_order LIMIT 1)
FROM handler_turn AS t WHERE handler_id = @handler`

	lockWaitingLanes = `
SELECT handler_id, source_id, ordering_key FROM lane WHERE handler_id = @handler AND turn_order IS NOT NULL
ORDER BY turn_urgent DESC, turn_order LIMIT @page FOR UPDATE SKIP LOCKED`

	storeTypes = `UPDATE handler_turn SET accepted_types = @types WHERE handler_id = @handler`
	storeTurn  = `UPDATE handler_turn SET message = @message, given_at = now() WHERE handler_id = @handler`

	// The numbers of waiting lanes that the leader plans, and that the end of a turn does.
	waitingPage  = 100
	handOverPage = 3

	typesSince = 5 * time.Minute // how far back the accepted types are read
	typesKept  = 24 * time.Hour
)

// turnState is a row of readTurn.
type turnState struct {
	givenAt time.Time
	held    bool
	urgent  *bool // nil if no lane waits
}

// giveTurn plans the first lanes that wait for a handler's turn, because they may no longer need it. If the turn is
// free, the first lane that still waits gets it. giveTurn returns the number of deliveries that it has moved.
func (db *DB) giveTurn(ctx context.Context, handler int64, page int) (moved int, err error) {
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		turn, h, now, err := holdTurn(ctx, tx, handler)
		if err != nil || turn.urgent == nil {
			return err
		}
		if err := updateTypes(ctx, tx, handler, h, now); err != nil {
			return err
		}
		free := !turn.held && now.Sub(turn.givenAt).Abs() >= h.TurnPause(*turn.urgent, now)
		if !free && !h.Works(now) {
			return nil
		}
		f, err := lockAndRead(ctx, tx, lockWaitingLanes, handler, page)
		if err != nil {
			return err
		}
		var c changes
		for _, l := range f.lanes {
			lane, p := l.rules(), Plan{}
			if l.canPlan() {
				p = lane.Plan(h, now)
			}
			if free && p.Place != (Place{}) {
				p, free = lane.WithTurn(h, now), false
				if _, err := tx.Exec(ctx, storeTurn, pgx.StrictNamedArgs{"handler": handler, "message": p.Head}); err != nil {
					return err
				}
			}
			c.store(l, lane, p, now)
		}
		moved = len(c.moves)
		return c.write(ctx, tx)
	})
	return moved, err
}

// holdTurn locks and reads a handler's turn.
func holdTurn(ctx context.Context, tx pgx.Tx, handler int64) (turn turnState, h *Handler, now time.Time, err error) {
	f := &facts{handlers: make(map[int64]*Handler)}
	err = pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) {
		batch.Queue(lockTurn, pgx.StrictNamedArgs{"handler": handler})
		batch.Queue(readTurn, pgx.StrictNamedArgs{"handler": handler}).QueryRow(func(row pgx.Row) error {
			return row.Scan(pg.Nullable(&turn.givenAt), &turn.held, &turn.urgent)
		})
		batch.Queue(readHandlers, pgx.StrictNamedArgs{"handlers": []int64{handler}}).Query(f.scanHandlers)
	})
	return turn, f.handlers[handler], f.now, err
}

// updateTypes brings h.Types up to date from the ledger, so that a healthy message needs no write for it.
func updateTypes(ctx context.Context, tx pgx.Tx, handler int64, h *Handler, now time.Time) error {
	since := now.Add(-typesSince)
	for _, span := range h.Types {
		since = latest(since, span.Last)
	}
	accepted, err := browse.LatestAccepted(ctx, tx, handler, nil, since)
	if err != nil || len(accepted) == 0 {
		return err
	}
	maps.DeleteFunc(h.Types, func(_ int64, span Span) bool { return now.Sub(span.Last) > typesKept })
	for _, a := range slices.Backward(accepted) {
		h.NoteAccepted(hashType(a.Type), a.At)
	}
	_, err = tx.Exec(ctx, storeTypes, pgx.StrictNamedArgs{"handler": handler, "types": h.Types})
	return err
}

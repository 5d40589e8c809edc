package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A lane is the unfinished deliveries with one ordering key at a handler with ordered delivery. A delivery belongs to
// a lane if it has an ordering_key. One delivery, the head, is active, or is parked if the handler blocks on parked
// deliveries. The others are WAITING, so a claim finds only deliveries that may be sent and never has to search.
//
// Code that creates, finishes or parks such a delivery must lock the lane first and advance it afterwards, as InLanes
// does. The lock also ensures that a message id drawn under it is higher than all ids in the lane.

const givenLanes = `
SELECT DISTINCT handler_id, source_id, ordering_key
FROM unnest((SELECT @handlers::bigint[]), (SELECT @sources::bigint[]), (SELECT @keys::text[]))
     AS g (handler_id, source_id, ordering_key)`

// LockLanesSQL locks the lanes and creates missing ones. An update whose condition is false locks the row without
// writing it. @again makes a lane rescan all its waiting deliveries, because a message with a lower id may join.
// If a delivery of the lane has failed with pass_rejected, the change also calls for a review by internal/core/retries.
const LockLanesSQL = `
INSERT INTO lane AS l (handler_id, source_id, ordering_key, tenants_known)
SELECT *, (SELECT tenant_key <> '' FROM source WHERE id = g.source_id) FROM (` + givenLanes + `) AS g
ORDER BY handler_id, source_id, ordering_key
ON CONFLICT (handler_id, source_id, ordering_key) DO UPDATE
SET next = CASE WHEN @again::boolean THEN 0 ELSE l.next END, untried = CASE WHEN NOT @again THEN l.untried END,
    review_at = CASE WHEN l.review_at > now() THEN now() ELSE l.review_at END
WHERE @again OR l.review_at > now()`

// laneArrival says which ids the deliveries that join a lane can have.
type laneArrival bool

const (
	newestID laneArrival = false // none join, or their ids were drawn under the lane's lock
	anyID    laneArrival = true  // a replayed message joins, or one whose id was reserved earlier
)

// InLanes locks the lanes, calls run, and then advances the lanes. run may create, finish or park their deliveries,
// with any numbers. The transaction must not have locked a delivery or a key before.
func InLanes(ctx context.Context, tx pgx.Tx, lanes []inbox.Lane, run func() error) error {
	if len(lanes) == 0 {
		return run()
	}

	if _, err := tx.Exec(ctx, LockLanesSQL, lockArgs(lanes, anyID)); err != nil {
		return err
	}

	if err := run(); err != nil {
		return err
	}

	return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) {
		args := pg.LaneArgs(lanes)
		batch.Queue(requeueDelayedHeads, args)
		batch.Queue(requeueUntriedHeads, args)
		batch.Queue(AdvanceSQL, args)
	})
}

// LockLanes locks lanes that no delivery with an earlier id joins.
func LockLanes(ctx context.Context, tx pgx.Tx, lanes []inbox.Lane) (err error) {
	if len(lanes) > 0 {
		_, err = tx.Exec(ctx, LockLanesSQL, lockArgs(lanes, newestID))
	}
	return err
}

func lockArgs(lanes []inbox.Lane, arrival laneArrival) pgx.StrictNamedArgs {
	args := pg.LaneArgs(lanes)
	args["again"] = bool(arrival)
	return args
}

const readLanes = `
SELECT d.handler_id, d.source_id, d.ordering_key
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[])) AS g (id, handler_id)
CROSS JOIN LATERAL (SELECT * FROM delivery WHERE (id, handler_id) = (g.id, g.handler_id) LIMIT 1) AS d
WHERE d.ordering_key IS NOT NULL`

// InLanesOf is InLanes for the lanes of existing deliveries.
func InLanesOf(ctx context.Context, tx pgx.Tx, deliveries []inbox.DeliveryID, run func() error) error {
	rows, _ := pg.QueryKept(ctx, tx, readLanes, idArgs(deliveries))
	lanes, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Lane])
	if err != nil {
		return err
	}
	return InLanes(ctx, tx, lanes, run)
}

// LanesOf returns the lanes of the messages' deliveries that are not claimed.
func (s *Store) LanesOf(batch []inbox.Message) (lanes []inbox.Lane) {
	for i := range batch {
		for _, r := range batch[i].Routes {
			if r.InOrder && r.ClaimSeq == 0 {
				lanes = append(lanes, inbox.Lane{
					HandlerID: r.HandlerID, SourceID: batch[i].SourceID, OrderingKey: s.Keys.LaneKey(&batch[i]),
				})
			}
		}
	}
	return lanes
}

package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A transaction that adds deliveries to a handler with latest_only, or ends their attempts, settles their objects
// afterwards. Objects are locked after lanes, and before existing deliveries that aren't claimed. Inserts and results
// lock them as late as possible, because in a burst both want the same ones.

const (
	givenObjects = `
SELECT DISTINCT handler_id, state_key, source_id
FROM unnest((SELECT @handlers::bigint[]), (SELECT @keys::bytea[]), (SELECT @sources::bigint[]))
     AS g (handler_id, state_key, source_id)`

	// lockObjectsSQL works like LockLanesSQL.
	lockObjectsSQL = `
INSERT INTO latest_state (handler_id, state_key, source_id)` + givenObjects + `
ORDER BY handler_id, state_key
ON CONFLICT (handler_id, state_key) DO UPDATE SET id = 0 WHERE false`

	// ofObject matches the deliveries d of the object g that will still be sent. Like the index delivery_state, it omits
	// an operator's deliveries that wait in a lane: no rule changes them, and a job may add thousands.
	ofObject = `d.handler_id = g.handler_id AND d.state_key = g.state_key AND d.status <> 'MANUAL_REQUIRED'
      AND (d.status <> 'WAITING' OR d.requested IS NOT TRUE) AND (` + mustPark + `) IS NOT TRUE`

	// lockUnclaimed keeps claims away. It leaves claimed rows to extendLeases, which would skip locked ones.
	lockUnclaimed = `
SELECT count(*) FROM (` + givenObjects + `) AS g
CROSS JOIN LATERAL (SELECT FROM delivery AS d WHERE ` + ofObject + ` AND d.status <> 'PROCESSING' FOR UPDATE) AS d`

	readObjects = `
SELECT now(), ` + latestNow + `,
       g.handler_id, g.source_id, g.state_key, (SELECT late <> 'ignore' FROM handler WHERE id = g.handler_id),
       s.id, CASE WHEN s.id > 0 THEN s.received_at END, s.event_at, s.overlap_seq,
       coalesce(d.id, 0), d.received_at, d.event_at, coalesce(d.status, ''), coalesce(d.ordering_key, ''),
       coalesce(d.claim_seq, 0), (d.replay_no > 0) IS TRUE, d.requested IS TRUE,
       CASE WHEN d.claim_seq = 0 THEN d.not_before END, CASE WHEN d.status = 'PENDING' THEN d.next_retry_time END
FROM (` + givenObjects + `) AS g
CROSS JOIN LATERAL (SELECT * FROM latest_state WHERE handler_id = g.handler_id AND state_key = g.state_key LIMIT 1) AS s
LEFT JOIN LATERAL (SELECT * FROM delivery AS d WHERE ` + ofObject + ` OFFSET 0) AS d ON true`

	// storeObjects is an upsert only so that PostgreSQL finds the rows by their primary key.
	storeObjects = `
INSERT INTO latest_state AS s (handler_id, state_key, source_id, id, received_at, event_at, overlap_seq)
SELECT handler_id, state_key, source_id, id, coalesce(received_at, now()), event_at, overlap_seq
FROM unnest((SELECT @handlers::bigint[]), (SELECT @keys::bytea[]), (SELECT @sources::bigint[]), (SELECT @ids::bigint[]),
            (SELECT @received::timestamptz[]), (SELECT @event_times::timestamptz[]), (SELECT @overlaps::bigint[]))
     AS g (handler_id, state_key, source_id, id, received_at, event_at, overlap_seq)
ON CONFLICT (handler_id, state_key) DO UPDATE
SET id = excluded.id, received_at = excluded.received_at, event_at = excluded.event_at,
    overlap_seq = excluded.overlap_seq`

	// discardSuperseded replaces unclaimed deliveries by outcomes that name the newer state.
	discardSuperseded = `
WITH superseded AS (
    DELETE FROM delivery AS d
    USING unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @newer::bigint[]))
          AS g (id, handler_id, newer)
    WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id AND d.claim_token IS NULL
    RETURNING d.*, g.newer
)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, attempts,
                     max_retry_count, result, ordering_key, last_error, superseded_by)
SELECT id, handler_id, source_id, received_at, now(), claim_seq, replay_no, retry_count, max_retry_count, 'DISCARDED',
       ordering_key, '` + inbox.Superseded + `', newer
FROM superseded`

	// rescheduleStates follows AdvanceSQL, which may have made a WAITING delivery PENDING.
	rescheduleStates = `
UPDATE delivery AS d
SET not_before = g.not_before,
    next_retry_time = CASE WHEN d.status = 'PENDING'
                           THEN greatest(coalesce(g.due, greatest(now(), g.not_before)), ` + pg.SpacedUntil + `)
                           ELSE d.next_retry_time END
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @not_before::timestamptz[]),
            (SELECT @dues::timestamptz[])) AS g (id, handler_id, not_before, due)
WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id`
)

func objectArgs(objects []ObjectID) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"handlers": pg.Column(objects, func(o *ObjectID) int64 { return o.handler }),
		"sources":  pg.Column(objects, func(o *ObjectID) int64 { return o.source }),
		"keys":     pg.Column(objects, func(o *ObjectID) []byte { return []byte(o.key) }),
	}
}

// lockObjects locks objects ahead of loadObjects.
func lockObjects(ctx context.Context, tx pgx.Tx, objects []ObjectID) (err error) {
	if len(objects) > 0 {
		_, err = tx.Exec(ctx, lockObjectsSQL, objectArgs(objects))
	}
	return err
}

// loadObjects locks and reads objects. It also returns the database's time.
func loadObjects(ctx context.Context, tx pgx.Tx, ids []ObjectID) (_ map[ObjectID]*object, now time.Time, err error) {
	objects := make(map[ObjectID]*object, len(ids))
	scan := func(rows pgx.Rows) error {
		var (
			o   object
			d   stateDelivery
			key []byte
		)
		_, err := pgx.ForEachRow(rows, []any{
			&now, &o.latestNow, &o.handler, &o.source, &key, &o.detectsLate,
			&o.accepted.id, pg.Nullable(&o.accepted.receivedAt), pg.Nullable(&o.accepted.eventAt), &o.overlapSeq,
			&d.id, pg.Nullable(&d.receivedAt), pg.Nullable(&d.eventAt), &d.status, &d.lane, &d.claimSeq, &d.replay,
			&d.requested, pg.Nullable(&d.notBefore), pg.Nullable(&d.due),
		}, func() error {
			o.checkClock(&o.accepted)
			o.checkClock(&d.state)
			o.key = string(key)

			if objects[o.ObjectID] == nil {
				objects[o.ObjectID] = new(o)
			}
			if of := objects[o.ObjectID]; d.id != 0 {
				of.deliveries = append(of.deliveries, new(d))
			}
			return nil
		})
		return err
	}

	err = pg.KeepPlans(ctx, tx, func(b *pgx.Batch) {
		args := objectArgs(ids)
		b.Queue(lockObjectsSQL, args)
		b.Queue(lockUnclaimed, args)
		b.Queue(readObjects, args).Query(scan)
	})
	return objects, now, err
}

// Supersede settles the objects whose new states the transaction has stored.
func (s *Store) Supersede(ctx context.Context, tx pgx.Tx, ids []ObjectID) error {
	return s.settle(ctx, tx, ids, nil)
}

// settle locks objects and applies the rules. ended has the attempts that the transaction has ended.
func (s *Store) settle(ctx context.Context, tx pgx.Tx, ids []ObjectID, ended map[ObjectID][]stateAttempt) error {
	if len(ids) == 0 {
		return nil
	}

	objects, now, err := loadObjects(ctx, tx, ids)
	if err != nil {
		return err
	}

	var (
		changes objectChanges
		repeat  []*object
	)
	for _, o := range objects {
		attempts := ended[o.ObjectID]
		for i := range attempts {
			o.checkClock(&attempts[i].state)
		}

		if o.noteAttempts(attempts) {
			repeat = append(repeat, o)
		}

		superseded := o.superseded()
		forgot := o.forgetStateAhead()
		if forgot || len(attempts) > 0 {
			changes.objects = append(changes.objects, *o)
		}

		for d, newer := range superseded {
			changes.superseded = append(changes.superseded, stateChange{d, o.ObjectID, newer})
		}
		for _, d := range o.reschedule(superseded, now) {
			changes.rescheduled = append(changes.rescheduled, stateChange{d, o.ObjectID, 0})
		}
	}

	if err := changes.write(ctx, tx); err != nil {
		return err
	}

	return s.repeatAccepted(ctx, tx, repeat)
}

// objectChanges is what the rules have decided.
type objectChanges struct {
	objects                 []object
	superseded, rescheduled []stateChange
}

type stateChange struct {
	*stateDelivery
	ObjectID
	newer int64 // the message that supersedes it
}

func changeArgs(changes []stateChange) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"ids":      pg.Column(changes, func(c *stateChange) int64 { return c.id }),
		"handlers": pg.Column(changes, func(c *stateChange) int64 { return c.handler }),
	}
}

func (c *objectChanges) write(ctx context.Context, tx pgx.Tx) error {
	if len(c.objects)+len(c.superseded)+len(c.rescheduled) == 0 {
		return nil
	}

	// The transaction already has these lanes, unless the object's ordering key or the handler's ordering has changed.
	var lanes []inbox.Lane
	for _, d := range c.superseded {
		if d.lane != "" {
			lanes = append(lanes, inbox.Lane{HandlerID: d.handler, SourceID: d.source, OrderingKey: d.lane})
		}
	}

	return pg.KeepPlans(ctx, tx, func(b *pgx.Batch) {
		if len(c.objects) > 0 {
			args := objectArgs(pg.Column(c.objects, func(o *object) ObjectID { return o.ObjectID }))
			args["ids"] = pg.Column(c.objects, func(o *object) int64 { return o.accepted.id })
			args["received"] = timeColumn(c.objects, func(o *object) time.Time { return o.accepted.receivedAt })
			args["event_times"] = timeColumn(c.objects, func(o *object) time.Time { return o.accepted.eventAt })
			args["overlaps"] = pg.Column(c.objects, func(o *object) int64 { return o.overlapSeq })
			b.Queue(storeObjects, args)
		}

		if len(lanes) > 0 {
			b.Queue(LockLanesSQL, lockArgs(lanes, newestID))
		}
		if len(c.superseded) > 0 {
			args := changeArgs(c.superseded)
			args["newer"] = pg.Column(c.superseded, func(c *stateChange) int64 { return c.newer })
			b.Queue(discardSuperseded, args)
		}
		if len(lanes) > 0 {
			b.Queue(AdvanceSQL, pg.LaneArgs(lanes))
		}

		if len(c.rescheduled) > 0 {
			args := changeArgs(c.rescheduled)
			args["not_before"] = timeColumn(c.rescheduled, func(c *stateChange) time.Time { return c.notBefore })
			args["dues"] = timeColumn(c.rescheduled, func(c *stateChange) time.Time { return c.due })
			b.Queue(rescheduleStates, args)
		}
	})
}

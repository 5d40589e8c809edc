package postgres

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// A business key is owned by the one message with that key that is delivered to handlers. inbox_biz_key has a row for
// it from the message's arrival until all of its deliveries are discarded. An unrouted message doesn't own its key, or
// the next message would be a duplicate of something that no handler received.
//
// To avoid deadlocks, transactions take and release business keys in primary key order, after locking rows of
// inbox_key and delivery.

// insertKeyed stores a batch in which some messages have business keys, join lanes or are paced.
//
// A lane without a head was created by this transaction, so nothing is ahead of its first delivery. That delivery
// becomes the head, and is claimed if it has a lease. It doesn't if it may yet be superseded, or if it comes from the
// quarantine, whose next statement may bring a smaller number. All other deliveries in lanes wait for stepLanes. The
// lanes exist and are locked; the upsert only makes PostgreSQL find them by their primary key, whatever the statistics.
//
// Business keys are taken after the message keys and before the messages are inserted. The count(*) condition forces
// all message keys to be taken before the first business key. A join alone might defer some, and two batches could
// then deadlock.
const insertKeyed = `, taken AS (
    INSERT INTO inbox_biz_key (scope, message_type, biz_key, id, received_at)
    SELECT coalesce((@biz_scope)[no], source_id::text), (@message_type)[no], (@biz_key)[no], id, received_at
    FROM key JOIN incoming USING (id)
    WHERE routed AND (@biz_key)[no] IS NOT NULL AND (SELECT count(*) FROM key) > 0
    ORDER BY 1, 2, 3, no
    ON CONFLICT DO NOTHING
    RETURNING id
), loser AS MATERIALIZED (
    SELECT id FROM key JOIN incoming USING (id)
    WHERE routed AND (@biz_key)[no] IS NOT NULL AND id NOT IN (SELECT id FROM taken)
), message AS (
    INSERT INTO inbox_message (` + messageFields + `, biz_scope, tenant)
    SELECT ` + messageValues + `, (@biz_scope)[no], (@tenant)[no]
    FROM key JOIN incoming USING (id)
), route AS MATERIALIZED (
    SELECT i.id, i.source_id, i.received_at, r.handler_id, r.max_retry_count, r.lease,
           CASE WHEN in_order THEN coalesce((@lane_key)[no], (@ordering_key)[no]) END AS ordering_key,
           i.received_at + r.delay AS not_before,
           CASE WHEN by_tenant THEN coalesce((@tenant)[no], '') END AS tenant,
           r.state_key, CASE WHEN r.state_key IS NOT NULL THEN (@event_time)[no] END AS event_at
    FROM unnest((SELECT @route_no), (SELECT @handler_id), (SELECT @max_retry_count), (SELECT @lease),
                (SELECT @in_order), (SELECT @delay), (SELECT @by_tenant), (SELECT @state_key))
         AS r (no, handler_id, max_retry_count, lease, in_order, delay, by_tenant, state_key)
    JOIN incoming AS i USING (no) JOIN key USING (id)
    WHERE id NOT IN (SELECT id FROM loser)
), started AS (
    INSERT INTO lane AS l (handler_id, source_id, ordering_key, head, next)
    SELECT handler_id, source_id, ordering_key, id, id + 1
    FROM (SELECT DISTINCT ON (handler_id, source_id, ordering_key) * FROM route WHERE ordering_key IS NOT NULL
          ORDER BY handler_id, source_id, ordering_key, id) AS first
    WHERE @starts_lanes AND state_key IS NULL
    ON CONFLICT (handler_id, source_id, ordering_key) DO UPDATE SET head = excluded.head, next = excluded.next
    WHERE l.head IS NULL
    RETURNING head, handler_id
), routed AS (
    INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status,
                          ordering_key, not_before, tenant, state_key, event_at, ` + claimFields + `)
    SELECT id, handler_id, source_id, received_at, CASE WHEN waits THEN 'infinity' ELSE greatest(now(), not_before) END,
           max_retry_count, CASE WHEN waits THEN 'WAITING' WHEN lease IS NULL THEN 'PENDING' ELSE 'PROCESSING' END,
           ordering_key, not_before, tenant, state_key, event_at, ` + claimValues + `
    FROM (SELECT id, handler_id, source_id, received_at, max_retry_count, ordering_key, waits, not_before, tenant,
                 state_key, event_at, CASE WHEN NOT waits THEN lease END AS lease
          FROM (SELECT *, ordering_key IS NOT NULL AND (id, handler_id) NOT IN (SELECT * FROM started) AS waits
                FROM route OFFSET 0) AS r) AS r
    RETURNING id, handler_id, claim_seq, status
), unrouted AS (` + makeUnrouted + `
)
SELECT version.ok, coalesce(i.no, 0), coalesce(i.id, 0), key.id IS NULL, i.received_at,
       r.handler_id, r.claim_seq, loser.id IS NOT NULL, i.id IN (SELECT id FROM routed WHERE status = 'WAITING')
FROM version LEFT JOIN incoming AS i ON true LEFT JOIN key USING (id) LEFT JOIN loser USING (id) ` + joinClaims

// insertDuplicates records DUPLICATE outcomes for the messages whose business key was taken. It is a separate
// statement because insertKeyed sees neither its own new keys nor keys that were committed while it waited.
const insertDuplicates = `
INSERT INTO outcome (id, source_id, received_at, finished_at, result, dup_of)
SELECT m.id, m.source_id, m.received_at, now(), 'DUPLICATE', k.id
FROM unnest(@ids::bigint[], @sources::bigint[], @received::timestamptz[], @scopes::text[], @types::text[],
            @keys::text[]) AS m (id, source_id, received_at, scope, message_type, biz_key)
CROSS JOIN LATERAL (
    SELECT id FROM inbox_biz_key
    WHERE (scope, message_type, biz_key) = (coalesce(nullif(m.scope, ''), m.source_id::text), m.message_type, m.biz_key)
    LIMIT 1
) AS k
RETURNING id, dup_of`

// errKeyReleased means that the owner of a business key was discarded concurrently. The transaction must be retried.
var errKeyReleased = errors.New("the business key was released")

// needsTransaction reports whether storing the batch takes several statements, because messages have business keys,
// join lanes, are paced or must be parked.
func needsTransaction(batch []inbox.Message) bool {
	return slices.ContainsFunc(batch, func(m inbox.Message) bool {
		return m.BizKey != "" || hasPacing(m) || hasStopped(m) ||
			slices.ContainsFunc(m.Routes, func(r inbox.Route) bool { return r.InOrder })
	})
}

func hasStopped(m inbox.Message) bool {
	return slices.ContainsFunc(m.Routes, func(r inbox.Route) bool { return r.Stopped != "" })
}

// isPaced reports whether a route has a delay, may be superseded, or counts against a tenant's rate. The insert never
// claims such a delivery.
func isPaced(r inbox.Route) bool { return r.Delay > 0 || r.LatestOnly || r.ByTenant }

func hasPacing(m inbox.Message) bool { return m.Tenant != "" || slices.ContainsFunc(m.Routes, isPaced) }

// insertIn stores a batch within a transaction. If the batch joins lanes, call it through inLanes.
func (db *DB) insertIn(ctx context.Context, tx pgx.Tx, p *params, batch []inbox.Message) ([]inbox.Stored, error) {
	in := newInsertion(p, batch)
	if err := in.run(ctx, tx.Conn(), nil, nil); err != nil {
		return nil, err
	}
	if err := recordDuplicates(ctx, tx, in.losers); err != nil {
		return nil, err
	}
	return in.stored, db.parkStopped(ctx, tx, stoppedRoutes(batch, in.stored))
}

// loser is a stored message whose business key is taken.
type loser struct {
	*inbox.Message
	stored   *inbox.Stored
	received time.Time
}

// recordDuplicates runs insertDuplicates, and sets DupOf of the losers.
func recordDuplicates(ctx context.Context, conn pg.Conn, losers map[int64]loser) error {
	if len(losers) == 0 {
		return nil
	}
	all := slices.Collect(maps.Values(losers))
	rows, _ := queryKept(ctx, conn, insertDuplicates, pgx.StrictNamedArgs{
		"ids":      pg.Column(all, func(l *loser) int64 { return l.stored.ID }),
		"sources":  pg.Column(all, func(l *loser) int64 { return l.SourceID }),
		"received": pg.Column(all, func(l *loser) time.Time { return l.received }),
		"scopes":   pg.Column(all, func(l *loser) string { return l.BizScope }),
		"types":    pg.Column(all, func(l *loser) string { return l.MessageType }),
		"keys":     pg.Column(all, func(l *loser) string { return l.BizKey }),
	})
	var id, dupOf int64
	tag, err := pgx.ForEachRow(rows, []any{&id, &dupOf}, func() error {
		losers[id].stored.DupOf = dupOf
		return nil
	})
	if err == nil && int(tag.RowsAffected()) != len(losers) {
		err = errKeyReleased
	}
	return err
}

const (
	// lockKeysOf serializes transactions that discard a message's last deliveries. Otherwise each would see the other's
	// delivery as unfinished. A replay takes the same lock.
	lockKeysOf = `
SELECT FROM inbox_biz_key WHERE id = ANY (@ids) ORDER BY scope, message_type, biz_key FOR UPDATE`

	// releaseKeys deletes the business keys of messages that have no unfinished, successful or superseded delivery.
	releaseKeys = `
DELETE FROM inbox_biz_key AS k
WHERE id = ANY (@ids)
  AND NOT EXISTS (SELECT FROM delivery AS d WHERE d.id = k.id OFFSET 0)
  AND NOT EXISTS (SELECT FROM outcome AS o
                  WHERE o.id = k.id AND (o.result = 'DONE' OR o.superseded_by IS NOT NULL)
                    AND o.finished_at >= k.received_at - @slack::interval)`
)

// releaseBizKeys releases the business keys of the messages whose last delivery this transaction has discarded.
func releaseBizKeys(ctx context.Context, tx pgx.Tx, messages []int64) error {
	tag, err := tx.Exec(ctx, lockKeysOf, pg.Planned, pgx.StrictNamedArgs{"ids": messages})
	if err == nil && tag.RowsAffected() > 0 {
		_, err = tx.Exec(ctx, releaseKeys, pg.Planned, pgx.StrictNamedArgs{"ids": messages, "slack": pg.LedgerSlack})
	}
	return err
}

// takeKeysAgain takes the business keys of replayed messages if they are free. It returns the messages whose key
// another message owns. The no-op update locks the key and returns its owner. A message that was stored as DUPLICATE
// is not returned, because the purpose of replaying it is to deliver it in addition to the owner.
const takeKeysAgain = `
WITH replayed AS MATERIALIZED (
    SELECT m.id, m.received_at, coalesce(m.biz_scope, m.source_id::text) AS scope, m.message_type, m.biz_key
    FROM inbox_message AS m
    WHERE m.id = ANY (@ids) AND m.received_at BETWEEN @first AND @last AND m.biz_key IS NOT NULL
), held AS (
    INSERT INTO inbox_biz_key AS k (scope, message_type, biz_key, id, received_at)
    SELECT DISTINCT ON (scope, message_type, biz_key) scope, message_type, biz_key, id, received_at FROM replayed
    ORDER BY scope, message_type, biz_key, id
    ON CONFLICT (scope, message_type, biz_key) DO UPDATE SET id = k.id
    RETURNING *
)
SELECT r.id, h.id FROM replayed AS r JOIN held AS h USING (scope, message_type, biz_key)
WHERE h.id <> r.id
  AND NOT EXISTS (SELECT FROM outcome AS o
                  WHERE o.id = r.id AND o.result = 'DUPLICATE' AND o.finished_at >= r.received_at - @slack::interval)`

// takeBizKeysAgain returns, for each message that could not get its business key, the message that owns the key.
func takeBizKeysAgain(ctx context.Context, tx pgx.Tx, messages pg.IDSpan) (map[int64]int64, error) {
	rows, _ := tx.Query(ctx, takeKeysAgain, pg.Planned, pgx.StrictNamedArgs{
		"ids": messages.IDs, "first": messages.First, "last": messages.Last, "slack": pg.LedgerSlack,
	})
	taken := make(map[int64]int64)
	var id, holder int64
	_, err := pgx.ForEachRow(rows, []any{&id, &holder}, func() error {
		taken[id] = holder
		return nil
	})
	return taken, err
}

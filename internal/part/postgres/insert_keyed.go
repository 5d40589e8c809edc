package postgres

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// insertKeyed stores a batch in which some messages have business keys, join lanes or are paced.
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
)` + delivery.CreateInLanes + `, unrouted AS (` + makeUnrouted + `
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

// insertIn stores a batch within a transaction. If the batch joins lanes, call it through delivery.InLanes.
func (db *DB) insertIn(ctx context.Context, tx pgx.Tx, p *params, batch []inbox.Message) ([]inbox.Stored, error) {
	if err := refuseKnownVersions(ctx, tx, p); err != nil {
		return nil, err
	}
	in := newInsertion(p, batch)
	if err := in.run(ctx, tx.Conn(), nil, nil); err != nil {
		return nil, err
	}
	if err := recordDuplicates(ctx, tx, in.losers); err != nil {
		return nil, err
	}
	return in.stored, db.deliveries.ParkStopped(ctx, tx, stoppedRoutes(batch, in.stored))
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
	rows, _ := pg.QueryKept(ctx, conn, insertDuplicates, pgx.StrictNamedArgs{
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

// insertInLanes is insertIn through delivery.InLanes, except that it doesn't advance a lane for a delivery that the
// insert has claimed. That delivery is the head and blocks the lane. It also discards the deliveries that the batch
// supersedes.
func (db *DB) insertInLanes(ctx context.Context, tx pgx.Tx, p *params, batch []inbox.Message) ([]inbox.Stored, error) {
	if err := delivery.LockLanes(ctx, tx, db.deliveries.LanesOf(batch)); err != nil {
		return nil, err
	}
	stored, err := db.insertIn(ctx, tx, p, batch)
	if err == nil {
		err = db.deliveries.Supersede(ctx, tx, p.objects)
	}
	if err != nil {
		return nil, err
	}
	return stored, delivery.Advance(ctx, tx, db.deliveries.LanesOf(batch))
}

// stoppedRoutes returns the argument of ParkStopped for a batch that was just inserted.
func stoppedRoutes(batch []inbox.Message, stored []inbox.Stored) map[inbox.DeliveryID]string {
	var stopped map[inbox.DeliveryID]string
	for i := range batch {
		for _, r := range batch[i].Routes {
			if r.Stopped == "" || stored[i].Duplicate {
				continue
			}
			if stopped == nil {
				stopped = make(map[inbox.DeliveryID]string)
			}
			stopped[inbox.DeliveryID{Message: stored[i].ID, Handler: r.HandlerID}] = r.Stopped
		}
	}
	return stopped
}

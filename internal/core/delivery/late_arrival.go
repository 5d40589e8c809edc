package delivery

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file detects late arrivals for handlers that enable it. last_delivered stores the newest event that such a
// handler has accepted, per source and ordering key. The source matters because two shops may both have an order 1001.
//
// The statement that finishes a delivery writes the row, so only the claim's owner can. The row is read after a claim
// has committed, so all earlier results are visible. Of concurrent deliveries, none is late when it is sent; the
// outcome records if one was overtaken. Handlers that ignore late arrivals don't pay for the lookup.

// isPlausible is appended to an event time. It rejects times more than a day in the future, because such an event
// would make all others with its key late.
const isPlausible = ` < now() + interval '1 day'`

const (
	claimedEvents = `
unnest(@ids::bigint[], @handlers::bigint[], @sources::bigint[], @keys::text[], @event_times::timestamptz[],
       @tenants::text[]) AS e (id, handler_id, source_id, key, event_time, tenant)`

	// lastDelivered looks up an event's key, with and without its tenant, by the primary key.
	lastDelivered = `
LATERAL (VALUES (e.key), (e.key || ` + pg.TenantMarkSQL + ` || nullif(e.tenant, ''))) AS k (key)
CROSS JOIN LATERAL (
    SELECT * FROM last_delivered
    WHERE (handler_id, source_id, ordering_key) = (e.handler_id, e.source_id, k.key) LIMIT 1
) AS l`

	// mayBeOvertaken reads no partitioned table, so its plan can be cached. It spares most messages readOvertaken.
	mayBeOvertaken = `
SELECT EXISTS (SELECT FROM ` + claimedEvents + `, ` + lastDelivered + ` WHERE l.event_time > e.event_time)`
)

// readOvertaken also reports whether a late delivery has been parked. That happens only once, because an operator who
// retries it wants it to be sent.
const readOvertaken = `
SELECT e.id, e.handler_id, l.id,
       EXISTS (SELECT FROM attempt AS a
               WHERE (a.id, a.handler_id) = (e.id, e.handler_id)
                 AND a.class = 'late' AND NOT a.stale AND a.finished_at >= @since)
FROM ` + claimedEvents + `
CROSS JOIN LATERAL (
    SELECT id, event_time FROM ` + lastDelivered + `
    WHERE (NOT @per_tenant::boolean OR e.tenant = '' OR ordering_key <> e.key
           OR e.tenant = (SELECT tenant FROM inbox_message WHERE id = l.id LIMIT 1))
    ORDER BY event_time DESC LIMIT 1
) AS l
WHERE l.event_time > e.event_time AND l.event_time` + isPlausible

// Overtaken returns the claimed deliveries that are late, because their handler has already accepted a message with
// the same ordering key and a later event time.
func (s *Store) Overtaken(
	ctx context.Context, claims []inbox.Claim, events []inbox.InOrder,
) (map[inbox.DeliveryID]inbox.Overtaken, error) {
	since := claims[0].ReceivedAt
	tenants, err := s.orderTenants(ctx, s.Pool, claims)
	if err == nil {
		events, err = s.withOwnKeys(ctx, s.Pool, claims, events)
	}
	if err != nil {
		return nil, fmt.Errorf("check for late arrivals: %w", pg.MapError(err))
	}

	args := pgx.StrictNamedArgs{"tenants": pg.Column(claims, func(c *inbox.Claim) string { return tenants[c.Message] })}
	ids := make([]int64, len(claims))
	handlers := make([]int64, len(claims))
	sources := make([]int64, len(claims))
	keys := make([]string, len(claims))
	times := make([]time.Time, len(claims))
	for i, c := range claims {
		ids[i] = c.Message
		handlers[i] = c.Handler
		sources[i] = c.SourceID
		keys[i] = events[i].Key
		times[i] = events[i].EventTime
		if c.ReceivedAt.Before(since) {
			since = c.ReceivedAt
		}
	}
	args["ids"] = ids
	args["handlers"] = handlers
	args["sources"] = sources
	args["keys"] = keys
	args["event_times"] = times

	rows, _ := pg.QueryKept(ctx, s.Pool, mayBeOvertaken, args)
	suspect, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[bool])
	if err != nil {
		return nil, fmt.Errorf("check for late arrivals: %w", pg.MapError(err))
	}

	late := make(map[inbox.DeliveryID]inbox.Overtaken)
	if !suspect {
		return late, nil
	}

	args["since"] = since.Add(-pg.LedgerSlack)
	args["per_tenant"] = len(tenants) > 0
	rows, _ = s.Pool.Query(ctx, readOvertaken, pg.Planned, args)
	var (
		id inbox.DeliveryID
		by inbox.Overtaken
	)
	_, err = pgx.ForEachRow(rows, []any{&id.Message, &id.Handler, &by.By, &by.Held}, func() error {
		late[id] = by
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("check for late arrivals: %w", pg.MapError(err))
	}

	return late, nil
}

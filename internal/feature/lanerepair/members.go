package lanerepair

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/sourcekeys"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readMembers locks and reads the deliveries of locked lanes. The range on the key makes PostgreSQL choose the index
// of waiting deliveries.
const readMembers = `
WITH locked AS MATERIALIZED (
    SELECT l.*, ` + delivery.HeadLost + ` AS head_lost
    FROM unnest(@handlers::bigint[], @sources::bigint[], @keys::text[]) AS g (handler_id, source_id, ordering_key)
    CROSS JOIN LATERAL (
        SELECT * FROM lane
        WHERE (handler_id, source_id, ordering_key) = (g.handler_id, g.source_id, g.ordering_key) LIMIT 1
    ) AS l
    WHERE g.handler_id IN (SELECT id FROM handler WHERE deleted_at IS NULL)
), candidate AS MATERIALIZED (
    SELECT head AS id, handler_id FROM locked
    UNION
    SELECT w.id, l.handler_id FROM locked AS l CROSS JOIN LATERAL (
        SELECT id FROM delivery
        WHERE (handler_id, source_id) = (l.handler_id, l.source_id) AND status = 'WAITING'
          AND ordering_key BETWEEN l.ordering_key AND l.ordering_key ORDER BY ordering_key, id
    ) AS w
    UNION
    SELECT * FROM unnest(@loose::bigint[], @loose_handlers::bigint[])
    UNION
    SELECT id, handler_id FROM delivery JOIN locked USING (handler_id, source_id, ordering_key)
    WHERE status = 'PROCESSING'
), member AS MATERIALIZED (
    SELECT d.* FROM candidate AS c CROSS JOIN LATERAL (
        SELECT id, handler_id, source_id, coalesce(ordering_key, '') AS ordering_key, received_at, status FROM delivery
        WHERE (id, handler_id) = (c.id, c.handler_id) FOR UPDATE
    ) AS d
)
SELECT d.id, handler_id, source_id, ordering_key, d.received_at, d.status, (d.id = l.head) IS TRUE,
       CASE d.status WHEN 'WAITING' THEN l.head_lost OR d.id < l.next WHEN 'MANUAL_REQUIRED' THEN false
            ELSE d.id IS DISTINCT FROM l.head END,
       (SELECT tenant_key FROM source WHERE id = d.source_id)
FROM member AS d JOIN locked AS l USING (handler_id, source_id, ordering_key)
ORDER BY d.id`

// members returns the deliveries of the locked lanes, with the lanes in which they belong.
func (r *rebuild) members(ctx context.Context, tx pgx.Tx) (members []*member, err error) {
	var (
		m         member
		tenantKey string
		unknown   []*member // their lanes depend on their messages
	)
	args := pg.LaneArgs(r.lanes)
	args["loose"] = pg.Column(r.loose, func(d *inbox.DeliveryID) int64 { return d.Message })
	args["loose_handlers"] = pg.Column(r.loose, func(d *inbox.DeliveryID) int64 { return d.Handler })
	rows, _ := tx.Query(ctx, readMembers, pg.Planned, args)
	_, err = pgx.ForEachRow(rows, []any{
		&m.Message, &m.Handler, &m.from.SourceID, &m.from.OrderingKey, &m.receivedAt, &m.status, &m.isHead, &m.stranded,
		&tenantKey,
	}, func() error {
		if source := r.snapshot.SourceByID(m.from.SourceID); source != nil && source.TenantKey != tenantKey {
			return inbox.ErrStaleSnapshot
		}
		m.from.HandlerID = m.Handler
		m.to = m.from
		added := new(m)
		key := pg.WithoutTenant(m.from.OrderingKey)
		switch rule := r.rule(added); {
		case key == "", rule == sourcekeys.PerTenant && key == m.from.OrderingKey:
			unknown = append(unknown, added)
		case rule == sourcekeys.Shared:
			added.to.OrderingKey = key
		}
		members = append(members, added)
		return nil
	})
	if err == nil {
		err = r.readKeys(ctx, tx, unknown)
	}
	return members, err
}

func (r *rebuild) rule(m *member) sourcekeys.LaneRule {
	return r.Deliveries.Keys.OfSource(r.snapshot.SourceByID(m.from.SourceID)).Lanes
}

const readMessages = `
SELECT g.no, coalesce(m.ordering_key, ''), coalesce(m.tenant, ''), m.content_type, m.headers, m.body
FROM unnest(@ids::bigint[], @received::timestamptz[]) WITH ORDINALITY AS g (id, received_at, no)
CROSS JOIN LATERAL (SELECT * FROM inbox_message WHERE id = g.id AND received_at = g.received_at LIMIT 1) AS m`

// readKeys gives members the lanes that their messages would get today. A message that is older than the source's
// tenant key has no stored tenant, or another one.
func (r *rebuild) readKeys(ctx context.Context, tx pgx.Tx, members []*member) error {
	if len(members) == 0 {
		return nil
	}
	var (
		no     int
		stored inbox.Message
	)
	rows, _ := tx.Query(ctx, readMessages, pg.Planned, pgx.StrictNamedArgs{
		"ids":      column(members, func(m *member) int64 { return m.Message }),
		"received": column(members, func(m *member) time.Time { return m.receivedAt }),
	})
	_, err := pgx.ForEachRow(rows, []any{
		&no, &stored.OrderingKey, &stored.Tenant, &stored.ContentType, (*[]byte)(&stored.Headers), &stored.Body,
	}, func() error {
		m := members[no-1]
		// A message without a key gets a lane of its own.
		m.to.OrderingKey = cmp.Or(m.from.OrderingKey, stored.OrderingKey, m.String())
		if r.rule(m) == sourcekeys.PerTenant {
			tenant := r.snapshot.Tenant(r.snapshot.SourceByID(m.from.SourceID), &stored)
			m.to.OrderingKey = pg.WithTenant(m.to.OrderingKey, cmp.Or(tenant, stored.Tenant))
		}
		return nil
	})
	return err
}

// readLastAccepted finds, for each lane, the last message after a given one that the handler has accepted. A message
// without a tenant may be any tenant's. An operator's DONE has no claim.
const readLastAccepted = `
SELECT g.no, later.id
FROM unnest(@handlers::bigint[], @sources::bigint[], @keys::text[], @after::bigint[])
     WITH ORDINALITY AS g (handler_id, source_id, lane_key, after, no)
CROSS JOIN LATERAL (
    SELECT id FROM inbox_message AS m
    WHERE m.ordering_key = split_part(g.lane_key, ` + pg.TenantMarkSQL + `, 1) AND m.id > g.after
      AND m.source_id + 0 = g.source_id -- the source's index would have all of its keys
      AND (m.tenant IS NULL OR g.lane_key IN (m.ordering_key, m.ordering_key || ` + pg.TenantMarkSQL + ` || m.tenant))
      AND EXISTS (SELECT FROM outcome
                  WHERE id = m.id AND handler_id = g.handler_id AND claim_token IS NOT NULL OFFSET 0)
    ORDER BY m.id + 0 DESC LIMIT 1
) AS later`

// markPassed sets passedBy. The members are sorted by number.
func markPassed(ctx context.Context, tx pgx.Tx, members []*member) error {
	stranded := make(map[inbox.Lane][]*member)
	for _, m := range members {
		if m.stranded {
			stranded[m.to] = append(stranded[m.to], m)
		}
	}
	if len(stranded) == 0 {
		return nil
	}
	lanes := slices.Collect(maps.Keys(stranded))
	args := pg.LaneArgs(lanes)
	args["after"] = pg.Column(lanes, func(l *inbox.Lane) int64 { return stranded[*l][0].Message })
	var no, accepted int64
	rows, _ := tx.Query(ctx, readLastAccepted, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&no, &accepted}, func() error {
		for _, m := range stranded[lanes[no-1]] {
			if m.Message < accepted {
				m.passedBy = accepted
			}
		}
		return nil
	})
	return err
}

// Package risks finds out whether sending deliveries again may overwrite a newer state, or repeat an app's work.
package risks

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// checkTime limits the check of a retry, which an operator is waiting for.
const checkTime = 10 * time.Second

// OfReplay returns the risks of a replay to these handlers. The app may have got newer events in any way, even before
// the handler existed, so each handler that keeps order is at risk.
func OfReplay(snapshot *inbox.Snapshot, handlers []*inbox.Handler) (r inbox.Risks) {
	for _, h := range handlers {
		if snapshot.OrdersAny(h) {
			r.MayOverwrite = append(r.MayOverwrite, h.Name)
		}
	}
	slices.Sort(r.MayOverwrite)
	return r
}

// IsUnsigned reports whether a replay of the message reaches the handler without the signature or password that its
// as_provider adds. Only the secrets of the handler's own sources are used, and a deleted source has none.
func IsUnsigned(h *inbox.Handler, m *inbox.MessageState) bool {
	return h.AsProvider && (m.SourceDeleted || !h.SubscribesTo(m.Source))
}

// OfUncheckedRetry assumes the worst of a retry at these handlers.
func OfUncheckedRetry(snapshot *inbox.Snapshot, handlers []*inbox.Handler) inbox.Risks {
	r := OfReplay(snapshot, handlers)
	r.MayRepeat = make(map[string][]inbox.RepeatCause)
	for _, h := range handlers {
		r.MayRepeat[h.Name] = []inbox.RepeatCause{inbox.RepeatUnchecked}
	}
	return r
}

// readRetry has a row for each handler.
//
// A retry puts a failed delivery back into its lane, ahead of the newer ones that wait there. So it can overwrite only
// a message that has overtaken it, and the oldest delivery of each lane decides. Late deliveries don't count, because
// they are reported separately. If a lane's key differs from its messages', the lane belongs to one tenant.
//
// oldest has one row for each handler, or each handler would scan the lanes of all. The newest attempt's time excludes
// the empty partitions of the coming days.
const readRetry = `
WITH failed AS MATERIALIZED (
    SELECT d.* FROM unnest(@ids::bigint[], @handlers::bigint[]) AS s (id, handler_id)
    CROSS JOIN LATERAL (
        SELECT id, handler_id, source_id, received_at, ordering_key, last_class, last_response_status
        FROM delivery WHERE (id, handler_id) = (s.id, s.handler_id) LIMIT 1
    ) AS d
), oldest AS MATERIALIZED (
    SELECT handler_id, array_agg(id) AS ids, array_agg(received_at) AS times, array_agg(source_id) AS sources,
           array_agg(ordering_key) AS keys
    FROM (SELECT DISTINCT ON (handler_id, source_id, ordering_key) * FROM failed
          WHERE ordering_key IS NOT NULL AND last_class IS DISTINCT FROM 'late'
          ORDER BY handler_id, source_id, ordering_key, id) AS d
    GROUP BY handler_id
), attempts AS MATERIALIZED (
    SELECT handler_id, last_class AS class, last_response_status AS status FROM failed
    UNION
    SELECT f.handler_id, a.class, a.response_status FROM failed AS f
    CROSS JOIN LATERAL (
        SELECT DISTINCT class, response_status FROM attempt
        WHERE (id, handler_id) = (f.id, f.handler_id) AND finished_at >= f.received_at - @slack::interval
          AND finished_at <= (SELECT max(finished_at) FROM attempt)
    ) AS a
)
SELECT h.name,
       EXISTS (SELECT FROM attempts WHERE handler_id = h.id AND class = 'timeout'),
       EXISTS (SELECT FROM attempts WHERE handler_id = h.id AND status = 200),
       ` + pg.HasOrder + ` AND EXISTS (
           SELECT FROM unnest(o.ids, o.times, o.sources, o.keys) AS d (id, received_at, source_id, ordering_key)
           CROSS JOIN LATERAL (
               SELECT ordering_key, tenant FROM inbox_message WHERE (id, received_at) = (d.id, d.received_at) LIMIT 1
           ) AS m
           CROSS JOIN LATERAL (
               SELECT FROM inbox_message AS n
               CROSS JOIN LATERAL (
                   SELECT FROM outcome
                   WHERE (id, handler_id) = (n.id, h.id) AND result = 'DONE'
                     AND finished_at >= n.received_at - @slack::interval
                   UNION ALL
                   SELECT FROM delivery WHERE (id, handler_id) = (n.id, h.id) AND status || '' = 'PROCESSING'
                   LIMIT 1
               ) AS sent
               WHERE n.ordering_key = m.ordering_key AND n.id > d.id
                 AND n.source_id + 0 = d.source_id -- uses the index of the ordering keys
                 AND n.received_at >= d.received_at - @skew::interval
                 AND (d.ordering_key = m.ordering_key OR n.tenant = m.tenant)
               LIMIT 1
           ) AS newer)
FROM handler AS h
LEFT JOIN oldest AS o ON o.handler_id = h.id
WHERE h.id IN (SELECT handler_id FROM failed)
ORDER BY h.name`

// OfRetry returns the risks of retrying failed or parked deliveries. handlers are those of the deliveries.
func OfRetry(
	ctx context.Context, conn pg.Conn, snapshot *inbox.Snapshot, handlers []*inbox.Handler, failed []inbox.DeliveryID,
) (inbox.Risks, error) {
	if len(failed) == 0 {
		return inbox.Risks{}, nil
	}
	limited, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()

	rows, _ := conn.Query(limited, readRetry, pg.Planned, pgx.StrictNamedArgs{
		"ids":      pg.Column(failed, func(d *inbox.DeliveryID) int64 { return d.Message }),
		"handlers": pg.Column(failed, func(d *inbox.DeliveryID) int64 { return d.Handler }),
		"slack":    pg.LedgerSlack,
		"skew":     pg.ClockSkew,
	})
	var (
		name                        string
		timedOut, got200, overtaken bool
	)
	r := inbox.Risks{MayRepeat: make(map[string][]inbox.RepeatCause)}
	_, err := pgx.ForEachRow(rows, []any{&name, &timedOut, &got200, &overtaken}, func() error {
		if timedOut {
			r.MayRepeat[name] = append(r.MayRepeat[name], inbox.RepeatTimeout)
		}
		if got200 {
			r.MayRepeat[name] = append(r.MayRepeat[name], inbox.RepeatAnswered200)
		}
		if overtaken {
			r.MayOverwrite = append(r.MayOverwrite, name)
		}
		return nil
	})

	switch {
	case err == nil:
		return r, nil
	case limited.Err() != nil && ctx.Err() == nil:
		return OfUncheckedRetry(snapshot, handlers), nil
	}
	return inbox.Risks{}, fmt.Errorf("check the risks of a retry: %w", pg.MapError(err))
}

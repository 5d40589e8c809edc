package health

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/pg"
)

const (
	shareWindow = 3 * time.Minute
	shareSample = 5000 // messages

	typedHandlers = 20 // at most so many handlers have their types measured, which takes four statements each

	readClaims = `
SELECT handler_id, count(*) FILTER (WHERE retry_count > 0),
       coalesce(max(lease_until - claimed_at) FILTER (WHERE lease_until > now()), '0')
FROM delivery
WHERE status = 'PROCESSING' AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
  AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
GROUP BY handler_id`

	// readTimeouts samples the failed deliveries of each handler, in the index delivery_failed.
	readTimeouts = `
SELECT h.id FROM unnest(@handlers::bigint[]) AS h (id)
WHERE 'timeout' IN (
    SELECT last_class FROM delivery
    WHERE handler_id = h.id AND first_failed_at IS NOT NULL AND woken IS NULL AND status IN ('FAILED', 'WAITING')
    ORDER BY type_hash DESC, greatest(last_failed_at, asked_until) DESC LIMIT 200)`

	// readShares looks up what has become of the messages from @first on. If they are too many, it takes one out of
	// each step ids, at a varying offset, because keys often come in turns. A small sample says nothing about a share.
	// A delivery that waits in a lane shares the fate of the lane's head.
	readShares = `
WITH fate AS (
    SELECT m.id, step, f.*
    FROM (SELECT max(id) AS last, greatest(max(id) - @first, 0) / @sample + 1 AS step FROM inbox_message) AS span
    CROSS JOIN LATERAL (SELECT n - abs(hashint8(n) % step) AS id FROM generate_series(last, @first, -step) AS n) AS m
    CROSS JOIN LATERAL (
        SELECT handler_id, source_id, attempts > 1 AS missed, NULL::bigint AS stuck
        FROM outcome WHERE id = m.id AND finished_at BETWEEN @since AND @now AND result = 'DONE'
        UNION ALL
        SELECT d.handler_id, d.source_id, true, CASE WHEN head.received_at < @old THEN head.id END
        FROM delivery AS d
        CROSS JOIN LATERAL (
            SELECT id, received_at, last_class FROM delivery
            WHERE handler_id = d.handler_id AND id = coalesce((
                SELECT l.head FROM lane AS l WHERE d.status = 'WAITING'
                   AND (l.handler_id, l.source_id, l.ordering_key) = (d.handler_id, d.source_id, d.ordering_key)), d.id)
            LIMIT 1) AS head
        WHERE d.id = m.id AND head.last_class <> 'late'
        OFFSET 0 -- keeps it a lookup by id
    ) AS f
    LIMIT 10 * @sample
)
SELECT handler_id, count(*) FILTER (WHERE NOT missed), count(*) FILTER (WHERE missed), count(DISTINCT stuck)
FROM (SELECT *, min(id) FILTER (WHERE missed) OVER (PARTITION BY handler_id) AS began FROM fate
      WHERE handler_id = ANY (@handlers) AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))) AS f
WHERE id >= began
GROUP BY handler_id, step HAVING step = 1 OR count(*) >= 30`
)

// measureProgress sets v.Counts.Progress and v.Counts.Types. It reads recent messages only while a handler has several
// failed deliveries.
func measureProgress(ctx context.Context, pool pg.Pool, within *inbox.Reach, v *inbox.Vitals) error {
	if len(v.Handlers) == 0 {
		return nil
	}
	var (
		id       int64
		p        tally.Progress
		suspects []int64
	)
	all, args := make(map[int64]tally.Progress), pg.WithReach(within, pgx.StrictNamedArgs{})
	v.Counts.Progress = all
	rows, _ := pool.Query(ctx, readClaims, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&id, &p.Retrying, &p.LongestLease}, func() error { all[id] = p; return nil })
	for _, h := range v.Handlers {
		if h.Backlog[inbox.Failed].N+h.Backlog[inbox.ManualRequired].N+all[h.HandlerID].Retrying > 1 {
			suspects = append(suspects, h.HandlerID)
		}
	}
	if err != nil || suspects == nil {
		return err
	}
	rows, _ = pool.Query(ctx, readTimeouts, pg.Planned, pgx.StrictNamedArgs{"handlers": suspects})
	if _, err = pgx.ForEachRow(rows, []any{&id}, func() error {
		p := all[id]
		p.TimesOut = true
		all[id] = p
		return nil
	}); err != nil {
		return err
	}
	v.Counts.Types = make(map[int64]tally.Types, len(suspects))
	for _, handler := range suspects[:min(len(suspects), typedHandlers)] {
		if v.Counts.Types[handler], err = measureTypes(ctx, pool, handler, args["sources"].([]int64), v.At); err != nil {
			return err
		}
	}
	since := v.At.Add(-shareWindow)
	if args["first"], err = pg.FirstAt(ctx, pool, since); err != nil {
		return err
	}
	args["handlers"], args["sample"] = suspects, shareSample
	args["since"], args["old"], args["now"] = since, v.At.Add(-failureDelay), v.At
	rows, _ = pool.Query(ctx, readShares, pg.Planned, args)
	_, err = pgx.ForEachRow(rows, []any{&id, &p.Through, &p.Missed, &p.Stuck}, func() error {
		p.Retrying, p.LongestLease, p.TimesOut = all[id].Retrying, all[id].LongestLease, all[id].TimesOut
		all[id] = p
		return nil
	})
	return err
}

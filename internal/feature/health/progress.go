package health

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	shareWindow = 3 * time.Minute
	shareSample = 5000 // messages

	latestAttempts = 200 // of one handler in a backlog

	typedHandlers = 20 // at most so many handlers have their types measured, from up to 700 messages each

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
	// A delivery that waits in a lane shares the fate of the lane's head. A head only waits if it is untried, or if its
	// retry has been due since before @since.
	readShares = `
WITH fate AS (
    SELECT m.id, step, f.*
    FROM (SELECT max(id) AS last, greatest(max(id) - @first, 0) / @sample + 1 AS step FROM inbox_message) AS span
    CROSS JOIN LATERAL (SELECT n - abs(hashint8(n) % step) AS id FROM generate_series(last, @first, -step) AS n) AS m
    CROSS JOIN LATERAL (
        SELECT handler_id, source_id, attempts > 1 AS missed, false AS waits, NULL::bigint AS old_head
        FROM outcome WHERE id = m.id AND finished_at BETWEEN @since AND @now AND result = 'DONE'
        UNION ALL
        SELECT d.handler_id, d.source_id, head.failed, NOT head.failed,
               CASE WHEN head.received_at < @old THEN head.id END
        FROM delivery AS d
        CROSS JOIN LATERAL (
            SELECT id, received_at, last_class,
                   last_class IS NOT NULL
                   AND (status NOT IN ('PENDING', 'FAILED') OR next_retry_time >= @since) AS failed
            FROM delivery
            WHERE handler_id = d.handler_id AND id = coalesce((
                SELECT l.head FROM lane AS l WHERE d.status = 'WAITING'
                   AND (l.handler_id, l.source_id, l.ordering_key) = (d.handler_id, d.source_id, d.ordering_key)), d.id)
            LIMIT 1) AS head
        WHERE d.id = m.id AND head.last_class IS DISTINCT FROM 'late'
        OFFSET 0 -- keeps it a lookup by id
    ) AS f
    LIMIT 10 * @sample
)
SELECT handler_id, count(*) FILTER (WHERE counts AND NOT missed AND NOT waits), count(*) FILTER (WHERE missed),
       count(*) FILTER (WHERE counts AND waits), count(DISTINCT old_head) FILTER (WHERE missed),
       bool_or(waits AND old_head IS NOT NULL)
FROM (SELECT *, id >= min(id) FILTER (WHERE missed) OVER (PARTITION BY handler_id) AS counts FROM fate
      WHERE handler_id = ANY (@handlers) AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))) AS f
GROUP BY handler_id, step HAVING step = 1 OR count(*) FILTER (WHERE counts IS NOT FALSE) >= 30`

	// readLatestAttempts counts the successes and failures among each handler's latest attempts. It omits a failure that
	// only repeats an earlier one of its delivery, so the retries of a few bad messages don't add up. No index has the
	// handler, so it searches a limited number of all handlers' attempts.
	readLatestAttempts = `
SELECT handler_id, count(*) FILTER (WHERE class IS NULL), count(*) FILTER (WHERE class IS NOT NULL)
FROM (SELECT *, row_number() OVER (PARTITION BY handler_id ORDER BY finished_at DESC, id DESC) AS n
      FROM ((SELECT id, handler_id, source_id, finished_at, NULL AS class, 0 AS response_status
             FROM outcome WHERE finished_at BETWEEN @since AND @now AND result = 'DONE'
             ORDER BY finished_at DESC, id DESC LIMIT (SELECT 2 * @sample::integer))
            UNION ALL
            (SELECT id, handler_id, source_id, finished_at, class, response_status
             FROM attempt WHERE finished_at BETWEEN @since AND @now AND class <> 'late' AND NOT stale
             ORDER BY finished_at DESC, id DESC LIMIT (SELECT 2 * @sample::integer))
            ORDER BY finished_at DESC, id DESC LIMIT 2 * @sample) AS latest
      WHERE handler_id = ANY (@handlers) AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))) AS r
WHERE n <= @each AND (class IS NULL OR NOT EXISTS (
    SELECT FROM attempt AS a
    WHERE (a.id, a.handler_id) = (r.id, r.handler_id) AND a.finished_at > @since - interval '1 day'
      AND a.finished_at < r.finished_at AND (a.class, a.response_status) = (r.class, r.response_status)
    OFFSET 0))
GROUP BY handler_id`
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
	all := make(map[int64]tally.Progress)
	args := pg.WithReach(within, pgx.StrictNamedArgs{})
	v.Counts.Progress = all

	rows, _ := pool.Query(ctx, readClaims, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&id, &p.Retrying, &p.LongestLease}, func() error {
		all[id] = p
		return nil
	})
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

	typed := suspects[:min(len(suspects), typedHandlers)]
	if v.Counts.Types, err = measureTypes(ctx, pool, typed, args["sources"].([]int64), v.At); err != nil {
		return err
	}

	return measureShares(ctx, pool, args["sources"].([]int64), suspects, v)
}

// measureShares finds out how much gets through at the handlers. In a backlog, the recent messages haven't had their
// turn, so it also reads the latest attempts.
func measureShares(ctx context.Context, pool pg.Pool, sources, handlers []int64, v *inbox.Vitals) error {
	since := v.At.Add(-shareWindow)
	old := v.At.Add(-failureDelay)
	first, err := pg.FirstAt(ctx, pool, since)
	if err != nil {
		return err
	}

	var (
		id        int64
		read      tally.Progress
		waitsLong bool
		behind    []int64
	)
	all := v.Counts.Progress
	rows, _ := pool.Query(ctx, readShares, pg.Planned, pgx.StrictNamedArgs{
		"sources": sources, "handlers": handlers, "sample": shareSample,
		"first": first, "since": since, "old": old, "now": v.At,
	})
	fields := []any{&id, &read.Through, &read.Missed, &read.Waiting, &read.Stuck, &waitsLong}
	_, err = pgx.ForEachRow(rows, fields, func() error {
		p := all[id]
		p.Through = read.Through
		p.Missed = read.Missed
		p.Waiting = read.Waiting
		p.Stuck = read.Stuck
		all[id] = p
		if waitsLong {
			behind = append(behind, id)
		}
		return nil
	})
	for _, h := range v.Handlers {
		if !h.OldestDue.IsZero() && h.OldestDue.Before(old) && slices.Contains(handlers, h.HandlerID) {
			behind = append(behind, h.HandlerID)
		}
	}
	if err != nil || behind == nil {
		return err
	}

	rows, _ = pool.Query(ctx, readLatestAttempts, pg.Planned, pgx.StrictNamedArgs{
		"sources": sources, "handlers": behind, "sample": shareSample, "each": latestAttempts, "since": since, "now": v.At,
	})
	_, err = pgx.ForEachRow(rows, []any{&id, &read.Successes, &read.Failures}, func() error {
		p := all[id]
		p.Successes = read.Successes
		p.Failures = read.Failures
		all[id] = p
		return nil
	})
	return err
}

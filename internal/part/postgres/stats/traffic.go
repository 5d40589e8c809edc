package stats

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	// addTraffic adds counts to the history row of the current minute.
	addTraffic = `
INSERT INTO traffic AS t (minute, source_id, handler_id, accepted, refused, done, failed, parked)
SELECT date_trunc('minute', now()), c.*
FROM unnest(@sources::bigint[], @handlers::bigint[], @accepted::bigint[], @refused::bigint[], @done::bigint[],
            @failed::bigint[], @parked::bigint[]) AS c (source_id, handler_id, accepted, refused, done, failed, parked)
ORDER BY c.source_id, c.handler_id
ON CONFLICT (minute, source_id, handler_id) DO UPDATE
SET accepted = t.accepted + excluded.accepted, refused = t.refused + excluded.refused,
    done = t.done + excluded.done, failed = t.failed + excluded.failed, parked = t.parked + excluded.parked`

	addActivity = `
INSERT INTO handler_activity AS a (handler_id, attempted_at, done_at, failed_at, recent, unanswered)
SELECT handler_id, now(), CASE WHEN sum(done) > 0 THEN now() END,
       CASE WHEN btrim(max(recent), '` + inbox.AttemptDone + `') <> '' THEN now() END, max(recent),
       bool_or(unanswered)
FROM unnest(@handlers::bigint[], @done::bigint[], @recent::text[], @unanswered::boolean[])
     AS r (handler_id, done, recent, unanswered)
GROUP BY handler_id ORDER BY handler_id
ON CONFLICT (handler_id) DO UPDATE
SET attempted_at = now(), done_at = coalesce(excluded.done_at, a.done_at),
    failed_at = coalesce(excluded.failed_at, a.failed_at), recent = right(a.recent || excluded.recent, @most),
    unanswered = CASE WHEN excluded.recent = '' THEN a.unanswered ELSE excluded.unanswered END`

	removeTraffic = `DELETE FROM traffic WHERE minute < now() - @age::interval`

	readHistory = `
SELECT date_bin(@step, minute, @from) AS at, sum(accepted)::bigint, sum(refused)::bigint, sum(done)::bigint,
       sum(failed)::bigint, sum(parked)::bigint
FROM traffic
WHERE minute >= @from AND minute < @to
  AND (@source = 0 OR source_id = @source) AND (@handler = 0 OR handler_id = @handler)
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
  AND (@handlers::bigint[] IS NULL OR handler_id = 0 OR handler_id = ANY (@handlers))
GROUP BY 1 ORDER BY 1`

	// countRequests adds to the current minute's slot, and resets the slot first if it contains an older minute. There is
	// one slot more than the window has minutes, so a slot that is still being read is not reused.
	countRequests = `
INSERT INTO source_traffic AS t (source_id, slot, minute, accepted, refused, accepted_at)
SELECT c.source_id, extract(epoch FROM m.minute)::bigint / 60 % @slots, m.minute, c.accepted, c.refused,
       CASE WHEN c.accepted > 0 THEN now() END
FROM unnest(@sources::bigint[], @accepted::bigint[], @refused::bigint[]) AS c (source_id, accepted, refused)
CROSS JOIN (SELECT date_trunc('minute', now()) AS minute) AS m
ORDER BY c.source_id
ON CONFLICT (source_id, slot) DO UPDATE
SET accepted = excluded.accepted + CASE WHEN t.minute = excluded.minute THEN t.accepted ELSE 0 END,
    refused = excluded.refused + CASE WHEN t.minute = excluded.minute THEN t.refused ELSE 0 END,
    minute = excluded.minute, accepted_at = coalesce(excluded.accepted_at, t.accepted_at)`

	// readTraffic reads the messages only for a source whose counts say that it is silent or never accepted a request. An
	// instance that was killed may not have saved its last counts. Unreadable queue messages don't count as refused,
	// and neither a fetched message nor an unsigned notice counts as accepted: the webhook may still be broken.
	readTraffic = `
SELECT s.id, s.name, coalesce(t.accepted, 0), coalesce(t.refused, 0), greatest(t.accepted_at, m.received_at),
       now() - greatest(least(greatest(t.accepted_at, m.received_at, s.created_at), now()), 'epoch'),
       CASE WHEN s.enabled THEN s.silent_after ELSE '0' END, s.updated_at, q.id, q.refused_for, q.received_at,
       coalesce(q.received_at > greatest(t.accepted_at, m.received_at, s.updated_at), false),
       (SELECT count(*) FROM (SELECT received_at FROM quarantine
                              WHERE source_id = s.id AND refused_for NOT IN (@different, @disabled, @repeated)
                              ORDER BY id DESC LIMIT @run) AS r
        WHERE s.queue = '' AND r.received_at > greatest(t.accepted_at, m.received_at, '-infinity')),
       disabled.requests, disabled.last_at
FROM source AS s
CROSS JOIN LATERAL (
    SELECT count(*) AS requests, max(received_at) AS last_at FROM quarantine
    WHERE s.queue = '' AND source_id = s.id AND refused_for = @disabled
) AS disabled
CROSS JOIN LATERAL (
    SELECT sum(accepted) FILTER (WHERE minute > now() - @window::interval)::bigint AS accepted,
           sum(refused) FILTER (WHERE minute > now() - @window::interval)::bigint AS refused,
           max(accepted_at) AS accepted_at
    FROM source_traffic WHERE source_id = s.id
) AS t
LEFT JOIN LATERAL (
    SELECT CASE WHEN NOT ` + pg.IsFetched + ` AND NOT starts_with(message_id, @unverified)
                THEN received_at END AS received_at
    FROM inbox_message
    WHERE source_id = s.id AND received_at <= now()
      AND (t.accepted_at IS NULL OR s.silent_after > '0' AND t.accepted_at < now() - s.silent_after)
    ORDER BY id DESC LIMIT 1
) AS m ON true
LEFT JOIN LATERAL (
    SELECT id, refused_for, received_at FROM quarantine
    WHERE source_id = s.id AND refused_for NOT IN (@different, @disabled, @repeated) ORDER BY id DESC LIMIT 1
) AS q ON s.queue = ''
WHERE s.deleted_at IS NULL AND (s.enabled OR @disabled_too)
  AND (@sources::bigint[] IS NULL OR s.id = ANY (@sources))
ORDER BY s.name`
)

// CountRequests adds to the sources' counts of accepted and refused requests for the current minute.
func (db *DB) CountRequests(ctx context.Context, counts []inbox.Traffic) error {
	sources := pg.Column(counts, func(c *inbox.Traffic) int64 { return c.SourceID })
	accepted := pg.Column(counts, func(c *inbox.Traffic) int64 { return c.Accepted })
	refused := pg.Column(counts, func(c *inbox.Traffic) int64 { return c.Refused })
	none := make([]int64, len(counts))
	batch := &pgx.Batch{}
	batch.Queue(countRequests, pgx.StrictNamedArgs{
		"slots": int64(inbox.TrafficWindow/time.Minute) + 1, "sources": sources, "accepted": accepted, "refused": refused,
	})
	batch.Queue(addTraffic, pgx.StrictNamedArgs{
		"sources": sources, "handlers": none, "accepted": accepted, "refused": refused,
		"done": none, "failed": none, "parked": none,
	})
	batch.Queue(removeTraffic, pgx.StrictNamedArgs{"age": inbox.HistoryDays * 24 * time.Hour})
	if err := db.pool.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("count requests: %w", pg.MapError(err))
	}
	return nil
}

// CountResults adds to the counts of attempts for the current minute, and updates the handlers' activity.
func (db *DB) CountResults(ctx context.Context, results []inbox.Results) error {
	none := make([]int64, len(results))
	handlers := pg.Column(results, func(r *inbox.Results) int64 { return r.HandlerID })
	batch := &pgx.Batch{}
	batch.Queue(addTraffic, pgx.StrictNamedArgs{
		"sources":  pg.Column(results, func(r *inbox.Results) int64 { return r.SourceID }),
		"handlers": handlers, "accepted": none, "refused": none,
		"done":   pg.Column(results, func(r *inbox.Results) int64 { return r.Done }),
		"failed": pg.Column(results, func(r *inbox.Results) int64 { return r.Failed }),
		"parked": pg.Column(results, func(r *inbox.Results) int64 { return r.Parked }),
	})
	batch.Queue(addActivity, activityArgs(results))
	if err := db.pool.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("count results: %w", pg.MapError(err))
	}
	return nil
}

// NoteActivity updates the handlers' activity, without counting attempts.
func NoteActivity(ctx context.Context, conn pg.Conn, results []inbox.Results) error {
	_, err := conn.Exec(ctx, addActivity, activityArgs(results))
	return err
}

func activityArgs(results []inbox.Results) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"most":       inbox.RecentAttempts,
		"handlers":   pg.Column(results, func(r *inbox.Results) int64 { return r.HandlerID }),
		"done":       pg.Column(results, func(r *inbox.Results) int64 { return r.Done }),
		"recent":     pg.Column(results, func(r *inbox.Results) string { return r.Recent }),
		"unanswered": pg.Column(results, func(r *inbox.Results) bool { return r.Unanswered }),
	}
}

// History returns the counts of requests and attempts per interval, oldest first. Empty intervals are omitted.
func (db *DB) History(ctx context.Context, f inbox.HistoryFilter) ([]inbox.HistoryStep, error) {
	rows, _ := db.pool.Query(ctx, readHistory, pg.Planned, pg.WithReach(f.Within, pgx.StrictNamedArgs{
		"from": f.From, "to": f.To, "step": f.Step, "source": f.SourceID, "handler": f.HandlerID,
	}))
	steps, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (s inbox.HistoryStep, err error) {
		err = row.Scan(&s.At, &s.Accepted, &s.Refused, &s.Done, &s.Failed, &s.Parked)
		return s, err
	})
	if err != nil {
		return nil, fmt.Errorf("read the history: %w", pg.MapError(err))
	}
	return steps, nil
}

// SourceStats returns each enabled source's recently accepted and refused requests, across all instances.
func (db *DB) SourceStats(ctx context.Context, within *inbox.Reach) ([]inbox.SourceStats, error) {
	return db.sourceStats(ctx, within, false)
}

func (db *DB) sourceStats(ctx context.Context, within *inbox.Reach, disabledToo bool) ([]inbox.SourceStats, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{
		"window": inbox.TrafficWindow, "different": inbox.DifferentBody, "repeated": inbox.Repeated, "run": inbox.RefusedRun,
		"disabled": inbox.SourceDisabled, "unverified": providers.UnverifiedPrefix, "disabled_too": disabledToo,
	})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, readTraffic, pg.Planned, args)
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (s inbox.SourceStats, err error) {
		var (
			accepted, refused *time.Time
			request           *int64
			reason            *string
			latest            bool
		)
		err = row.Scan(&s.SourceID, &s.Source, &s.Accepted, &s.Refused, &accepted, &s.Quiet, &s.SilentAfter, &s.Changed,
			&request, &reason, &refused, &latest, &s.RefusedInARow, &s.Answers.WhileDisabled,
			pg.Nullable(&s.Answers.LastWhileDisabled))
		s.LastAccepted = pg.OrZero(accepted)
		s.LastRefused = pg.OrZero(refused)
		if latest {
			s.Refusal = &inbox.Refusal{Request: *request, For: *reason, At: *refused}
		}
		return s, err
	})
	if err == nil {
		list, err = health.ReadAnswers(ctx, db.pool, within, true, list)
	}
	if err != nil {
		return nil, fmt.Errorf("read the sources' traffic: %w", pg.MapError(err))
	}
	return list, nil
}

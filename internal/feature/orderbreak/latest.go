package orderbreak

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// jobsOfSuspect has the jobs j that have sent the suspect s.
	jobsOfSuspect = `
    job_delivery AS d CROSS JOIN LATERAL (SELECT * FROM job WHERE id = d.job_id LIMIT 1) AS j
    WHERE (d.id, d.handler_id) = (s.id, s.handler_id) AND j.action = 'replay'`

	// laterOfKey has the messages n that came after the message m with its key.
	//
	// The slack is added to n.received_at, so that no index matches that condition. Otherwise PostgreSQL may read the
	// whole primary key for each suspect. The price is a lookup in each older partition.
	laterOfKey = ofKey + afterM + ` AND n.received_at + @slack::interval >= m.received_at`

	// earlierOfKey has the messages that came before a fetched message m with its key, and may be newer. It keeps the last
	// 200. If there are more, it includes one more with before_gap. The inner limit ends the scan of a long key.
	earlierOfKey = `
    SELECT *, row_number() OVER (ORDER BY id DESC) > 200 FROM (
        SELECT * FROM (` + ofKey + `m.fetched_headers IS NOT NULL
              AND (n.ordering_key, n.id) < (m.ordering_key, m.id) AND n.ordering_key >= m.ordering_key
            ORDER BY n.ordering_key DESC, n.id DESC LIMIT 1000
        ) AS n
        WHERE (n.event_time >= m.event_time) IS NOT FALSE ORDER BY id DESC LIMIT 201
    ) AS earlier`

	// comparedWithM has the message m, those of earlierOfKey, and at most 200 later ones of its key. Those are the 100
	// newest, which the handler must get last, and the 100 that follow m, which it has most likely overwritten. If there
	// are more between them, the latter have before_gap, and include one more. Most keys are short, and need no second
	// scan.
	comparedWithM = `
    WITH newest AS MATERIALIZED (` + laterOfKey + ` ORDER BY n.ordering_key DESC, n.id DESC LIMIT 100)
    SELECT *, false AS before_gap FROM newest
    UNION ALL
    SELECT *, count(*) OVER () > 100 FROM (` + laterOfKey + `
          AND (SELECT count(*) FROM newest) = 100 AND n.id + 0 < (SELECT min(id) FROM newest)
        ORDER BY n.ordering_key, n.id LIMIT 101
    ) AS following
    UNION ALL` + earlierOfKey + `
    UNION ALL
    SELECT m.id, m.message_id, m.received_at, m.event_time, m.message_type, m.fetched_headers, false`

	// readLatest has the latest acceptance of each suspect m, and of the messages n that it is compared with. One
	// statement reads the deliveries and the job's cursor, so that it can't miss a message that the job is just
	// replaying. An automatic repair of 0.5.0 is no late acceptance.
	readLatest = `
SELECT s.no, n.id, n.message_id, n.event_time, n.received_at, n.message_type, n.fetched_headers, o.last_at,
       CASE WHEN n.id = s.id
             AND EXISTS (SELECT FROM ` + jobsOfSuspect + ` AND d.replay_no = o.last_no AND ` + isRepair + `)
            THEN o.first_at ELSE o.last_at END,
       o.first_end < o.last_at, n.before_gap,
       EXISTS (SELECT FROM erased_message WHERE id = n.id OFFSET 0),
       EXISTS (SELECT FROM delivery
               WHERE (id, handler_id) = (n.id, s.handler_id) AND status || '' <> 'MANUAL_REQUIRED' OFFSET 0),
       CASE WHEN n.id > running.cursor AND n.id < running.top THEN running.id ELSE 0 END
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @received::timestamptz[]))
     WITH ORDINALITY AS s (id, handler_id, received_at, no)
CROSS JOIN LATERAL (
    SELECT id, message_id, received_at, source_id, tenant, ordering_key, event_time, message_type,
           ` + fetchedHeaders + `
    FROM inbox_message WHERE id = s.id AND received_at = s.received_at LIMIT 1
) AS m
LEFT JOIN LATERAL (
    SELECT j.id, j.cursor, j.top FROM ` + jobsOfSuspect + ` AND j.status = 'running' ORDER BY j.id DESC LIMIT 1
) AS running ON true
CROSS JOIN LATERAL (` + comparedWithM + `
) AS n
CROSS JOIN LATERAL (
    SELECT max(finished_at) FILTER (WHERE ` + isAcceptance + `) AS last_at,
           max(replay_no) FILTER (WHERE ` + isAcceptance + `) AS last_no,
           min(finished_at) FILTER (WHERE ` + isAcceptance + `) AS first_at, min(finished_at) AS first_end
    FROM outcome AS o WHERE id = n.id AND handler_id = s.handler_id AND finished_at >= n.received_at - @slack
      AND NOT (n.id = s.id AND ` + isAutomatic + `)
) AS o
WHERE o.last_at IS NOT NULL`

	// forbidBitmaps makes readLatest and noteKeys stop at their limits. PostgreSQL expects a short key, so it would read
	// and sort all messages of a long one, for each suspect.
	forbidBitmaps = `SELECT set_config('enable_bitmapscan', 'off', true)`

	readReplays = `SELECT id, created_at, filter FROM job WHERE status = 'running' AND action = 'replay'`
)

// addLatest sets the latest acceptances of each suspect. A message is coming again if it has a delivery that isn't
// parked, or if a job that has replayed the suspect is still on its way to it.
func addLatest(ctx context.Context, conn pg.Conn, page []*suspect) error {
	rows, _ := conn.Query(ctx, readReplays, pg.Planned)
	replays, err := pgx.CollectRows(rows, pgx.RowToStructByPos[replay])
	if err != nil {
		return err
	}
	results := pg.SendKept(ctx, conn, func(batch *pgx.Batch) {
		batch.Queue(forbidBitmaps)
		batch.Queue(readLatest, pgx.StrictNamedArgs{
			"ids":      pg.Column(page, func(s **suspect) int64 { return (*s).Message }),
			"handlers": pg.Column(page, func(s **suspect) int64 { return (*s).Handler }),
			"received": pg.Column(page, func(s **suspect) time.Time { return (*s).ReceivedAt }),
			"slack":    pg.LedgerSlack,
		})
	})
	_, _ = results.Exec() // results returns any error again on the next read
	rows, _ = pg.BatchRows(results)
	var (
		a        acceptance
		no, job  int64
		isQueued bool
	)
	_, err = pgx.ForEachRow(rows, []any{
		&no, &a.Message, &a.MessageID, pg.Nullable(&a.EventTime), &a.ReceivedAt, &a.Type, (*[]byte)(&a.Fetched),
		&a.At, &a.BeforeRepair, &a.IsRepeat, &a.IsBeforeGap, &a.IsErased, &isQueued, &job,
	}, func() error {
		s := page[no-1]
		a.IsComing = isQueued || slices.ContainsFunc(replays, func(r replay) bool {
			return r.ID == job && r.maySelect(a)
		})
		s.latest = append(s.latest, a)
		return nil
	})
	for _, s := range page {
		s.latest = fromLate(s.Message, s.latest)
	}
	return err
}

// replay is a running job.
type replay struct {
	ID        int64
	CreatedAt time.Time
	Filter    inbox.Filter
}

// maySelect reports whether the job may send a message that the handler has accepted. It tests the conditions that
// usually leave out a part of a history. The effect of others, such as a text, shows when the job has got that far.
func (r *replay) maySelect(a acceptance) bool {
	f := &r.Filter
	isBefore := func(t, end time.Time) bool { return end.IsZero() || t.Before(end) }
	repeats := !f.Missed && f.HasStatus(inbox.Done) && !a.At.After(r.CreatedAt)
	return repeats && isBefore(a.ReceivedAt, f.To) && isBefore(a.At, f.DeliveredTo) &&
		(f.Messages == nil || slices.Contains(f.Messages, a.Message)) && !slices.Contains(f.Except, a.Message) &&
		(f.MessageType == "" || inbox.Match(f.MessageType, a.Type))
}

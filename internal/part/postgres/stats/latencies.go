package stats

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// sampleLatencies samples the newest outcomes of the window. A DONE outcome without a claim was set by an operator, not
// by the handler.
const sampleLatencies = `
SELECT handler_id, count(*) FILTER (WHERE replay_no = 0),
       percentile_disc(ARRAY [0.5, 0.95, 0.99])
           WITHIN GROUP (ORDER BY extract(epoch FROM finished_at - received_at)::float8) FILTER (WHERE replay_no = 0),
       count(duration),
       percentile_disc(ARRAY [0.5, 0.95, 0.99]) WITHIN GROUP (ORDER BY extract(epoch FROM duration)::float8)
FROM (SELECT handler_id, source_id, replay_no, received_at, claimed_at, finished_at, duration
      FROM outcome WHERE finished_at > now() - @window::interval AND finished_at <= now()
      ORDER BY finished_at DESC, id DESC LIMIT @sample) AS o
WHERE handler_id IS NOT NULL AND claimed_at IS NOT NULL AND isfinite(received_at)
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
  AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
GROUP BY handler_id`

// readLatencies sets the handlers' latencies.
func (db *DB) readLatencies(ctx context.Context, within *inbox.Reach, s *inbox.Stats) error {
	var (
		handler             int64
		deliveries, timed   int
		endToEnd, durations []float64
	)
	byID := statsByHandler(s)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"window": s.Window, "sample": statsSample})
	rows, _ := db.pool.Query(ctx, sampleLatencies, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&handler, &deliveries, &endToEnd, &timed, &durations}, func() error {
		if h := byID[handler]; h != nil {
			h.EndToEnd = percentiles(deliveries, endToEnd)
			h.Attempt = percentiles(timed, durations)
		}
		return nil
	})
	return err
}

// percentiles converts percentiles in seconds. It returns the zero value for an empty sample.
func percentiles(n int, seconds []float64) inbox.Percentiles {
	if n == 0 || len(seconds) != 3 {
		return inbox.Percentiles{}
	}
	duration := func(s float64) time.Duration { return time.Duration(s * float64(time.Second)).Round(time.Microsecond) }
	return inbox.Percentiles{Sample: n, P50: duration(seconds[0]), P95: duration(seconds[1]), P99: duration(seconds[2])}
}

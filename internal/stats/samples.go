package stats

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// sampleMessages samples the newest messages of the window, and counts them by source. @first is approximately the
// window's first id.
const sampleMessages = `
SELECT now(), coalesce(sum(n), 0)::bigint, min(oldest),
       array_agg(source_id) FILTER (WHERE seen), array_agg(n) FILTER (WHERE seen)
FROM (SELECT source_id, count(*) AS n, min(received_at) AS oldest,
             @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen
      FROM (SELECT received_at, source_id FROM inbox_message
            WHERE id >= @first AND received_at > now() - @window::interval
            ORDER BY id DESC LIMIT @sample) AS m
      GROUP BY source_id) AS s`

// sampleOutcomes samples the newest outcomes of the window, and marks those that the caller may see. A DONE outcome
// without a claim was set by an operator, not by the handler.
const sampleOutcomes = `
WITH ended AS MATERIALIZED (
    SELECT handler_id, result, claimed_at IS NOT NULL AND isfinite(received_at) AS tried, replay_no,
           received_at, finished_at, duration,
           (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
           AND (@handlers::bigint[] IS NULL OR handler_id IS NULL OR handler_id = ANY (@handlers)) AS seen
    FROM outcome WHERE finished_at > now() - @window::interval AND finished_at <= now()
    ORDER BY finished_at DESC, id DESC LIMIT @sample
)
SELECT seen, coalesce(handler_id, 0), min(finished_at), count(*), count(*) FILTER (WHERE result = 'DONE'),
       count(*) FILTER (WHERE result = 'DISCARDED'), count(*) FILTER (WHERE tried),
       count(*) FILTER (WHERE tried AND replay_no = 0),
       percentile_disc(ARRAY [0.5, 0.95, 0.99])
           WITHIN GROUP (ORDER BY extract(epoch FROM finished_at - received_at)::float8)
           FILTER (WHERE tried AND replay_no = 0),
       count(*) FILTER (WHERE tried AND duration IS NOT NULL),
       percentile_disc(ARRAY [0.5, 0.95, 0.99]) WITHIN GROUP (ORDER BY extract(epoch FROM duration)::float8)
           FILTER (WHERE tried AND duration IS NOT NULL)
FROM ended GROUP BY handler_id, seen`

// sampleAttempts samples the newest failed attempts of the window.
const sampleAttempts = `
SELECT seen, handler_id, min(finished_at), count(*)
FROM (SELECT handler_id, finished_at,
             (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
             AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)) AS seen
      FROM attempt
      WHERE finished_at > now() - @window::interval AND finished_at <= now()
      ORDER BY finished_at DESC, id DESC LIMIT @sample) AS a
GROUP BY handler_id, seen`

// sampleReceived sets the time and the rate of received messages. It returns each source's rate, by the source's id.
func (db *DB) sampleReceived(ctx context.Context, within *inbox.Reach, s *inbox.Stats) (map[int64]inbox.Rate, error) {
	var now time.Time
	if err := db.pool.QueryRow(ctx, `SELECT now()`).Scan(&now); err != nil {
		return nil, err
	}
	first, err := pg.FirstAt(ctx, db.pool, now.Add(-s.Window-pg.ClockSkew))
	if err != nil {
		return nil, err
	}
	var (
		oldest        *time.Time
		looked, total int
		sources       []int64
		counts        []int
	)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"first": first, "window": s.Window, "sample": statsSample})
	delete(args, "handlers")
	err = db.pool.QueryRow(ctx, sampleMessages, pg.Planned, args).Scan(&s.At, &looked, &oldest, &sources, &counts)
	if err != nil {
		return nil, err
	}
	sample := sampled{looked: looked, span: s.At.Sub(pg.OrZero(oldest))}
	bySource := make(map[int64]inbox.Rate, len(sources))
	for i, id := range sources {
		bySource[id] = sample.of(counts[i], s.Window)
		total += counts[i]
	}
	s.Received = sample.of(total, s.Window)
	return bySource, nil
}

// sampled describes a sample of the newest rows, which may cover the whole window.
type sampled struct {
	looked int
	span   time.Duration // from the oldest row of the sample until now
}

// of returns the rate that n rows of the sample correspond to.
func (a sampled) of(n int, window time.Duration) inbox.Rate {
	if a.looked < statsSample {
		return inbox.Rate{PerMinute: float64(n) / window.Minutes()}
	}
	return inbox.Rate{PerMinute: float64(n) / max(a.span, time.Millisecond).Minutes(), Estimated: true}
}

// sampleEnded sets the rates and latencies of outcomes and failed attempts.
func (db *DB) sampleEnded(ctx context.Context, within *inbox.Reach, s *inbox.Stats) error {
	type ended struct {
		seen                                              bool
		handler                                           int64
		first                                             time.Time
		all, done, discarded, tried, endToEndN, durations int
		endToEnd, duration                                []float64
	}
	args := pg.WithReach(within, pgx.StrictNamedArgs{"window": s.Window, "sample": statsSample})
	rows, _ := db.pool.Query(ctx, sampleOutcomes, pg.Planned, args)
	outcomes, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (e ended, err error) {
		err = row.Scan(&e.seen, &e.handler, &e.first, &e.all, &e.done, &e.discarded, &e.tried,
			&e.endToEndN, &e.endToEnd, &e.durations, &e.duration)
		return e, err
	})
	if err != nil {
		return err
	}
	rows, _ = db.pool.Query(ctx, sampleAttempts, pg.Planned, args)
	attempts, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (e ended, err error) {
		err = row.Scan(&e.seen, &e.handler, &e.first, &e.all)
		return e, err
	})
	if err != nil {
		return err
	}
	// The sample includes all rows. The sum includes only the rows that the caller may see.
	whole := func(list []ended) (seen []ended, sum int, sample sampled) {
		for _, e := range list {
			sample.looked += e.all
			sample.span = max(sample.span, s.At.Sub(e.first))
			if e.seen {
				seen, sum = append(seen, e), sum+e.all
			}
		}
		return seen, sum, sample
	}
	byID := statsByHandler(s)
	handler := func(id int64) *inbox.HandlerStats {
		if h := byID[id]; h != nil {
			return h
		}
		return &inbox.HandlerStats{} // no handler, or a deleted one
	}
	outcomes, all, sample := whole(outcomes)
	s.Ended = sample.of(all, s.Window)
	tried := 0
	for _, e := range outcomes {
		h := handler(e.handler)
		h.Done, h.Discarded = sample.of(e.done, s.Window), sample.of(e.discarded, s.Window)
		h.EndToEnd, h.Attempt = percentiles(e.endToEndN, e.endToEnd), percentiles(e.durations, e.duration)
		tried += e.tried
	}
	s.Attempts = sample.of(tried, s.Window)
	attempts, all, sample = whole(attempts)
	s.Failed = sample.of(all, s.Window)
	for _, e := range attempts {
		handler(e.handler).Failed = sample.of(e.all, s.Window)
	}
	s.Attempts.PerMinute += s.Failed.PerMinute
	s.Attempts.Estimated = s.Attempts.Estimated || s.Failed.Estimated
	return nil
}

// percentiles converts percentiles in seconds. It returns the zero value for an empty sample.
func percentiles(n int, seconds []float64) inbox.Percentiles {
	if n == 0 || len(seconds) != 3 {
		return inbox.Percentiles{}
	}
	duration := func(s float64) time.Duration { return time.Duration(s * float64(time.Second)).Round(time.Microsecond) }
	return inbox.Percentiles{Sample: n, P50: duration(seconds[0]), P95: duration(seconds[1]), P99: duration(seconds[2])}
}

package stats

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// countOutcomes counts the newest outcomes of the window, and marks those that the caller may see. A DONE outcome
	// without a claim was set by an operator, not by the handler. The limit is hidden from the planner, which could
	// otherwise sort the whole window in a partition without statistics.
	countOutcomes = `
SELECT coalesce(handler_id, 0),
       (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
       AND (@handlers::bigint[] IS NULL OR handler_id IS NULL OR handler_id = ANY (@handlers)),
       count(*), count(*) FILTER (WHERE result = 'DONE'), count(*) FILTER (WHERE result = 'DISCARDED'),
       count(*) FILTER (WHERE claimed_at IS NOT NULL AND isfinite(received_at))
FROM (SELECT handler_id, source_id, result, claimed_at, received_at
      FROM outcome WHERE finished_at > now() - @window::interval AND finished_at <= now()
      ORDER BY finished_at DESC LIMIT (SELECT @most::bigint)) AS o
GROUP BY 1, 2`

	// countFailures does the same for failed attempts.
	countFailures = `
SELECT handler_id,
       (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
       AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)),
       count(*)
FROM (SELECT handler_id, source_id
      FROM attempt WHERE finished_at > now() - @window::interval AND finished_at <= now()
      ORDER BY finished_at DESC LIMIT (SELECT @most::bigint)) AS a
GROUP BY 1, 2`

	// sumCounters sums the instances' counters of attempts. The window begins within a minute, which counts in part.
	sumCounters = `
SELECT handler_id, sum(done * part)::bigint, sum((failed + parked) * part)::bigint
FROM traffic
CROSS JOIN LATERAL least(extract(epoch FROM minute - (now() - @window::interval))::float8 / 60 + 1, 1) AS part
WHERE minute > now() - @window::interval - interval '1 minute' AND minute <= now() AND handler_id <> 0
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
  AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
GROUP BY handler_id`

	// countSampledUnhandled counts the sampled messages that reached no handler. They have no counter.
	countSampledUnhandled = `
SELECT count(*)
FROM unnest(@ids::bigint[]) AS m (id)
CROSS JOIN LATERAL (SELECT source_id FROM outcome
                    WHERE id = m.id AND handler_id IS NULL AND finished_at >= @from AND finished_at < @to LIMIT 1) AS o
WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)`
)

// ended is the number of a handler's outcomes and failed attempts in the window.
type ended struct {
	outcomes, done, discarded int64
	tried                     int64 // the outcomes of an attempt
	failed                    int64
}

// endedCounts has the counts of all handlers that the caller may see.
type endedCounts struct {
	byHandler map[int64]ended // 0 is for messages that reached no handler
	// The window has more rows than were counted.
	moreOutcomes, moreFailures bool
}

// readEnded sets the rates of outcomes and attempts.
//
// If the window has too many rows, their count is a lower bound, which other figures then raise. The rate of the newest
// rows can't replace it: in a burst, that is many times the window's average.
func (db *DB) readEnded(ctx context.Context, within *inbox.Reach, s *inbox.Stats) error {
	counts, err := db.countEnded(ctx, within, s)
	if err != nil {
		return err
	}
	if counts.moreOutcomes || counts.moreFailures {
		if err := db.raiseToCounters(ctx, within, s, counts); err != nil {
			return err
		}
	}
	if counts.moreOutcomes {
		if err := db.raiseUnhandled(ctx, within, s, counts); err != nil {
			return err
		}
	}

	var total ended
	byID := statsByHandler(s)
	for id, e := range counts.byHandler {
		total.outcomes += e.outcomes
		total.tried += e.tried
		total.failed += e.failed
		if h := byID[id]; h != nil {
			h.Done = average(e.done, s.Window, counts.moreOutcomes)
			h.Discarded = average(e.discarded, s.Window, counts.moreOutcomes)
			h.Failed = average(e.failed, s.Window, counts.moreFailures)
		}
	}
	s.Ended = average(total.outcomes, s.Window, counts.moreOutcomes)
	s.Failed = average(total.failed, s.Window, counts.moreFailures)
	s.Attempts = average(total.tried+total.failed, s.Window, counts.moreOutcomes || counts.moreFailures)
	return nil
}

// countEnded counts the newest outcomes and failed attempts of the window.
func (db *DB) countEnded(ctx context.Context, within *inbox.Reach, s *inbox.Stats) (*endedCounts, error) {
	var (
		handler, outcomes, failures int64
		seen                        bool
		row                         ended
	)
	byHandler := make(map[int64]ended)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"window": s.Window, "most": statsEnded})

	rows, _ := db.pool.Query(ctx, countOutcomes, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&handler, &seen, &row.outcomes, &row.done, &row.discarded, &row.tried},
		func() error {
			outcomes += row.outcomes
			if seen {
				byHandler[handler] = row
			}
			return nil
		})
	if err != nil {
		return nil, err
	}

	rows, _ = db.pool.Query(ctx, countFailures, pg.Planned, args)
	_, err = pgx.ForEachRow(rows, []any{&handler, &seen, &row.failed}, func() error {
		failures += row.failed
		if seen {
			e := byHandler[handler]
			e.failed = row.failed
			byHandler[handler] = e
		}
		return nil
	})
	return &endedCounts{
		byHandler: byHandler, moreOutcomes: outcomes == statsEnded, moreFailures: failures == statsEnded,
	}, err
}

// raiseToCounters raises the incomplete counts of attempts to the instances' counters.
func (db *DB) raiseToCounters(ctx context.Context, within *inbox.Reach, s *inbox.Stats, counts *endedCounts) error {
	var handler, done, failed int64
	rows, _ := db.pool.Query(ctx, sumCounters, pg.Planned, pg.WithReach(within, pgx.StrictNamedArgs{"window": s.Window}))
	_, err := pgx.ForEachRow(rows, []any{&handler, &done, &failed}, func() error {
		e := counts.byHandler[handler]
		if counts.moreOutcomes {
			uncounted := max(done-e.tried, 0)
			e.outcomes += uncounted
			e.done += uncounted
			e.tried += uncounted
		}
		if counts.moreFailures {
			e.failed = max(e.failed, failed)
		}
		counts.byHandler[handler] = e
		return nil
	})
	return err
}

// raiseUnhandled raises the count of messages that reached no handler to its estimate from a sample.
func (db *DB) raiseUnhandled(ctx context.Context, within *inbox.Reach, s *inbox.Stats, counts *endedCounts) error {
	sample, err := browse.SampleIDs(ctx, db.pool, s.At.Add(-s.Window), s.At)
	if err != nil {
		return err
	}

	var sampled int64
	args := pg.WithReach(within, pgx.StrictNamedArgs{"ids": sample.IDs, "from": sample.From, "to": sample.To})
	delete(args, "handlers")
	if err := db.pool.QueryRow(ctx, countSampledUnhandled, pg.Planned, args).Scan(&sampled); err != nil {
		return err
	}
	counts.byHandler[0] = ended{outcomes: max(counts.byHandler[0].outcomes, sampled*sample.Weight)}
	return nil
}

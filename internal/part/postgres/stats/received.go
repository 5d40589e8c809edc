package stats

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// countMessages counts the newest messages of the window by source, and marks the sources that the caller may see.
	// @first is approximately the window's first id.
	countMessages = `
SELECT source_id, count(*), @sources::bigint[] IS NULL OR source_id = ANY (@sources)
FROM (SELECT source_id FROM inbox_message
      WHERE id >= @first AND received_at > now() - @window::interval
      ORDER BY id DESC LIMIT @most) AS m
GROUP BY source_id`

	readSourceIDs = `SELECT id FROM source WHERE @sources::bigint[] IS NULL OR id = ANY (@sources)`
)

// readReceived sets the time and the rate of received messages. It returns each source's rate, by the source's id.
func (db *DB) readReceived(ctx context.Context, within *inbox.Reach, s *inbox.Stats) (map[int64]inbox.Rate, error) {
	if err := db.pool.QueryRow(ctx, `SELECT now()`).Scan(&s.At); err != nil {
		return nil, err
	}
	counts, complete, err := db.countReceived(ctx, within, s)
	if err == nil && !complete {
		counts, err = db.estimateReceived(ctx, within, s)
	}
	if err != nil {
		return nil, err
	}

	var total inbox.Count
	bySource := make(map[int64]inbox.Rate, len(counts))
	for _, c := range counts {
		bySource[c.SourceID] = average(c.N, s.Window, c.Estimated)
		total = total.Add(inbox.Count{N: c.N, Estimated: c.Estimated})
	}
	s.Received = average(total.N, s.Window, total.Estimated)
	return bySource, nil
}

// countReceived counts each source's messages in the window. The counts are incomplete if there are too many.
func (db *DB) countReceived(
	ctx context.Context, within *inbox.Reach, s *inbox.Stats,
) (counts []browse.MessageCount, complete bool, err error) {
	first, err := pg.FirstAt(ctx, db.pool, s.At.Add(-s.Window-pg.ClockSkew))
	if err != nil {
		return nil, false, err
	}

	var (
		count browse.MessageCount
		seen  bool
		read  int64
	)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"first": first, "window": s.Window, "most": statsSample})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, countMessages, pg.Planned, args)
	_, err = pgx.ForEachRow(rows, []any{&count.SourceID, &count.N, &seen}, func() error {
		read += count.N
		if seen {
			counts = append(counts, count)
		}
		return nil
	})
	return counts, read < statsSample, err
}

// estimateReceived estimates each source's messages in the window.
func (db *DB) estimateReceived(
	ctx context.Context, within *inbox.Reach, s *inbox.Stats,
) ([]browse.MessageCount, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, readSourceIDs, pg.Planned, args)
	sources, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, err
	}
	sample, err := browse.SampleIDs(ctx, db.pool, s.At.Add(-s.Window), s.At)
	if err != nil {
		return nil, err
	}
	return browse.EstimateMessages(ctx, db.pool, sample, sources, s.Window)
}

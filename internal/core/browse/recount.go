package browse

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// maxRecounted is the maximum number of rows that RecountHistory reads for one series.
const maxRecounted = 20_000

// recount counts the rows of each series per step. The last column is the number of rows that were read for the series.
const recount = `
WITH counted (series, at, source_id, handler_id, wanted) AS (
    (SELECT 'accepted', received_at, source_id, NULL::bigint,
            @source::bigint <> 0 OR source_id NOT IN (SELECT id FROM source WHERE name = @own)
     FROM inbox_message WHERE id >= @first AND id < @end AND received_at >= @from AND received_at < @to
     ORDER BY id LIMIT @most)
    UNION ALL
    (SELECT 'refused', received_at, source_id, NULL, true
     FROM quarantine WHERE received_at >= @from AND received_at < @to LIMIT @most)
    UNION ALL
    (SELECT 'done', finished_at, source_id, handler_id, result = 'DONE' AND claimed_at IS NOT NULL
     FROM outcome WHERE finished_at >= @from AND finished_at < @to ORDER BY finished_at LIMIT @most)
    UNION ALL
    (SELECT 'failed', finished_at, source_id, handler_id, NOT stale
     FROM attempt WHERE finished_at >= @from AND finished_at < @to ORDER BY finished_at LIMIT @most)
)
SELECT series, date_bin(@step, at, @from),
       count(*) FILTER (WHERE wanted AND (@source = 0 OR source_id = @source)
                          AND (@handler::bigint = 0 OR handler_id = @handler)
                          AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
                          AND (@handlers::bigint[] IS NULL OR handler_id IS NULL OR handler_id = ANY (@handlers))),
       (sum(count(*)) OVER (PARTITION BY series))::bigint
FROM counted GROUP BY 1, 2`

// RecountHistory replaces the counters in steps by the numbers of stored messages, quarantined requests, outcomes and
// attempts, which are what lists show. It returns the new steps and the names of the series that it has replaced. A
// series with too many rows isn't exact: the messages are then estimated, and the other series keep their counters.
func (db *DB) RecountHistory(
	ctx context.Context, f inbox.HistoryFilter, steps []inbox.HistoryStep,
) (recounted []inbox.HistoryStep, exact []string, err error) {
	first, err := pg.FirstAt(ctx, db.pool, f.From.Add(-pg.ClockSkew))
	var end int64
	if err == nil {
		end, err = pg.EndBefore(ctx, db.pool, f.To.Add(pg.ClockSkew))
	}
	if err != nil {
		return nil, nil, fmt.Errorf("recount the history: %w", pg.MapError(err))
	}
	rows, _ := db.pool.Query(ctx, recount, pg.Planned, pg.WithReach(f.Within, pgx.StrictNamedArgs{
		"first": first, "from": f.From, "to": f.To, "step": f.Step, "source": f.SourceID, "handler": f.HandlerID,
		"end": end, "own": inbox.OwnSource, "most": maxRecounted,
	}))
	counts, err := pgx.CollectRows(rows, pgx.RowToStructByPos[stepCount])
	if err != nil {
		return nil, nil, fmt.Errorf("recount the history: %w", pg.MapError(err))
	}
	exact = []string{"accepted", "refused", "done", "failed"}
	var dropped int64 // refused requests that the quarantine doesn't have; a flood must stay visible
	for _, s := range steps {
		dropped += s.Refused
	}
	for _, c := range counts {
		if c.Series == "refused" {
			dropped -= c.Rows
		}
		if c.Read == maxRecounted {
			exact = slices.DeleteFunc(exact, func(series string) bool { return series == c.Series })
		}
	}
	exact = slices.DeleteFunc(exact, func(series string) bool { return series == "refused" && dropped > 0 })
	steps = replaceCounts(steps, counts, exact)

	if slices.Contains(exact, "accepted") || f.HandlerID != 0 { // a handler's history has no messages
		return steps, exact, nil
	}
	steps, err = db.estimateAccepted(ctx, f, steps)
	if err != nil {
		return nil, nil, fmt.Errorf("estimate the history's messages: %w", pg.MapError(err))
	}
	return steps, exact, nil
}

// stepCount is a row of recount.
type stepCount struct {
	Series     string
	At         time.Time
	Rows, Read int64
}

// replaceCounts returns the steps that aren't empty, with the given series taken from counts.
func replaceCounts(steps []inbox.HistoryStep, counts []stepCount, series []string) []inbox.HistoryStep {
	field := func(s *inbox.HistoryStep, name string) *int64 {
		return map[string]*int64{"accepted": &s.Accepted, "refused": &s.Refused, "done": &s.Done, "failed": &s.Failed}[name]
	}
	steps = slices.Clone(steps)
	for i := range steps {
		for _, name := range series {
			*field(&steps[i], name) = 0
		}
		if slices.Contains(series, "failed") {
			steps[i].Parked = 0 // the ledger doesn't record which attempt parked a delivery
		}
	}
	for _, c := range counts {
		i, found := slices.BinarySearchFunc(steps, c.At, func(s inbox.HistoryStep, at time.Time) int {
			return s.At.Compare(at)
		})
		if !found {
			steps = slices.Insert(steps, i, inbox.HistoryStep{At: c.At})
		}
		if slices.Contains(series, c.Series) {
			*field(&steps[i], c.Series) += c.Rows
		}
	}
	return slices.DeleteFunc(steps, func(s inbox.HistoryStep) bool { return s == inbox.HistoryStep{At: s.At} })
}

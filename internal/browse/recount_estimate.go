package browse

import (
	"context"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// readChartedSources selects the sources whose messages recount counts.
const readChartedSources = `
SELECT id FROM source
WHERE (id = @source OR (@source = 0 AND name <> @own)) AND (@sources::bigint[] IS NULL OR id = ANY (@sources))`

// estimateAccepted replaces the counter of accepted requests by an estimate of the messages, because a request can
// have many messages, or only a duplicate. If both agree, it keeps the counter, which is more precise in each step.
func (db *DB) estimateAccepted(
	ctx context.Context, f inbox.HistoryFilter, steps []inbox.HistoryStep,
) ([]inbox.HistoryStep, error) {
	args := pg.WithReach(f.Within, pgx.StrictNamedArgs{"source": f.SourceID, "own": inbox.OwnSource})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, readChartedSources, pg.Planned, args)
	sources, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, err
	}
	sample, err := SampleIDs(ctx, db.pool, f.From, f.To)
	if err != nil {
		return nil, err
	}
	messages, err := EstimateMessages(ctx, db.pool, sample, sources, f.Step)
	if err != nil {
		return nil, err
	}

	isSampled := slices.ContainsFunc(messages, func(m MessageCount) bool { return m.Estimated })
	if isSampled && counterAgrees(steps, messages, sample.Weight) {
		return steps, nil
	}
	counts := pg.Column(messages, func(m *MessageCount) stepCount {
		return stepCount{Series: "accepted", At: m.At, Rows: m.N}
	})
	return replaceCounts(steps, counts, []string{"accepted"}), nil
}

// counterAgrees reports whether chance explains the difference between the counted requests and the sampled messages.
// It allows three standard deviations. For 60,000 requests and a weight of 16, that is 2,940.
func counterAgrees(steps []inbox.HistoryStep, messages []MessageCount, weight int64) bool {
	var requests, estimate int64
	for _, s := range steps {
		requests += s.Accepted
	}
	for _, m := range messages {
		estimate += m.N
	}
	deviation := math.Sqrt(float64(requests) * float64(weight))
	return math.Abs(float64(estimate-requests)) <= 3*deviation
}

package browse

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readChartedSources selects the sources whose messages recount counts, and the time before which retention may have
// deleted those of any of them.
const readChartedSources = `
SELECT coalesce(array_agg(id), '{}'), now() - make_interval(days => min(nullif(message_days, 0)))
FROM source
WHERE (id = @source OR (@source = 0 AND name <> @own)) AND (@sources::bigint[] IS NULL OR id = ANY (@sources))`

// estimateAccepted replaces the counter of accepted requests by an estimate of the messages, because a request can
// have many messages, or only a duplicate. If both agree, it keeps the counter, which is more precise in each step. It
// also keeps the counter of a step whose messages are no longer all stored.
func (db *DB) estimateAccepted(
	ctx context.Context, f inbox.HistoryFilter, steps []inbox.HistoryStep,
) ([]inbox.HistoryStep, error) {
	var (
		sources       []int64
		expiredBefore time.Time
	)
	args := pg.WithReach(f.Within, pgx.StrictNamedArgs{"source": f.SourceID, "own": inbox.OwnSource})
	delete(args, "handlers")
	err := db.pool.QueryRow(ctx, readChartedSources, pg.Planned, args).Scan(&sources, pg.Nullable(&expiredBefore))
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

	messages = withDeleted(messages, steps, expiredBefore)
	isSampled := slices.ContainsFunc(messages, func(m MessageCount) bool { return m.Estimated })
	if isSampled && counterAgrees(steps, messages, sample.Weight) {
		return steps, nil
	}
	counts := pg.Column(messages, func(m *MessageCount) stepCount {
		return stepCount{Series: "accepted", At: m.At, Rows: m.N}
	})
	return replaceCounts(steps, counts, []string{"accepted"}), nil
}

// withDeleted adds what the counters have beyond the stored messages, in the steps from which messages may have been
// deleted. Those begin before the oldest stored message, or before expiredBefore. The latter is needed because a parked
// message, or another source's, can outlast its day.
func withDeleted(messages []MessageCount, steps []inbox.HistoryStep, expiredBefore time.Time) []MessageCount {
	var oldest time.Time
	stored := make(map[int64]int64) // by the step's Unix time
	for _, m := range messages {
		stored[m.At.Unix()] += m.N
		if oldest.IsZero() || m.At.Before(oldest) {
			oldest = m.At
		}
	}

	for _, s := range steps {
		mayBeDeleted := oldest.IsZero() || s.At.Before(oldest) || s.At.Before(expiredBefore)
		if missing := s.Accepted - stored[s.At.Unix()]; mayBeDeleted && missing > 0 {
			messages = append(messages, MessageCount{At: s.At, N: missing})
		}
	}
	return messages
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

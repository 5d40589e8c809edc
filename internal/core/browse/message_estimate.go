package browse

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// The limits of the messages that EstimateMessages counts one by one: for all sources together, and the least for each.
const countedInAll, minCounted = 10_000, 10

// estimateMessages counts each source's newest messages, so that it doesn't miss a quiet source. It reads them as
// readRecentTypes does. If a source has more, it takes the older ones from the sample.
const estimateMessages = `
WITH newest AS MATERIALIZED (
    SELECT m.* FROM unnest(@sources::bigint[]) AS s (id)
    CROSS JOIN LATERAL (
        SELECT id, source_id, received_at FROM inbox_message
        WHERE source_id = ANY (ARRAY [s.id]) AND id >= @first AND id < @end
          AND received_at >= @from AND received_at < @to
        ORDER BY source_id DESC, id DESC LIMIT (SELECT @each::bigint)) AS m
), busy AS MATERIALIZED (
    SELECT source_id, min(id) AS oldest FROM newest GROUP BY source_id HAVING count(*) = @each
), sampled AS MATERIALIZED (
    SELECT id, source_id, received_at FROM inbox_message
    WHERE id = ANY (@ids) AND received_at >= @from AND received_at < @to
)
SELECT source_id, date_bin(@step, received_at, @from), sum(weight)::bigint, source_id IN (SELECT source_id FROM busy)
FROM (SELECT source_id, received_at, 1 AS weight FROM newest
      UNION ALL
      SELECT source_id, received_at, @weight::bigint FROM sampled JOIN busy USING (source_id) WHERE id < oldest) AS m
GROUP BY 1, 2`

// MessageCount is the number of messages that a source received in the step that begins at At.
type MessageCount struct {
	SourceID  int64
	At        time.Time
	N         int64
	Estimated bool
}

// EstimateMessages returns how many messages the sources received in each step of the sample's time range. The number
// of rows that it reads doesn't grow with the number of messages.
func EstimateMessages(
	ctx context.Context, conn pg.Conn, sample *IDSample, sources []int64, step time.Duration,
) ([]MessageCount, error) {
	if len(sources) == 0 {
		return nil, nil
	}
	rows, _ := conn.Query(ctx, estimateMessages, pg.Planned, pgx.StrictNamedArgs{
		"from": sample.From, "to": sample.To, "first": sample.First, "end": sample.End,
		"ids": sample.IDs, "weight": sample.Weight,
		"sources": sources, "each": max(countedInAll/len(sources), minCounted), "step": step,
	})
	return pgx.CollectRows(rows, pgx.RowToStructByPos[MessageCount])
}

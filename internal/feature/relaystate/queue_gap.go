package relaystate

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// saveQueueGap stores only the new part of a gap, because a gap is reported again after a takeover or a restart, and
// may have grown. It also deletes the source's gaps that are no longer reported.
const saveQueueGap = `
WITH expired AS (
    DELETE FROM queue_gap WHERE source_id = @source AND seen_at < now() - @shown::interval
)
INSERT INTO queue_gap (source_id, part, from_position, to_position)
SELECT @source, @part, known.up_to, @to
FROM (SELECT greatest(@from::bigint, max(to_position)) AS up_to FROM queue_gap
      WHERE source_id = @source AND part = @part AND from_position < @to) AS known
WHERE known.up_to < @to
ON CONFLICT DO NOTHING`

// SaveQueueGap records messages that a source's queue removed before they were read. Each is counted once.
func (db *DB) SaveQueueGap(ctx context.Context, sourceID int64, gap inbox.QueueGap) error {
	_, err := db.pool.Exec(ctx, saveQueueGap, pgx.StrictNamedArgs{
		"source": sourceID, "part": inbox.ValidText(gap.Part), "from": gap.From, "to": gap.To,
		"shown": inbox.QueueGapShown,
	})
	if err != nil {
		return fmt.Errorf("record a queue's gap: %w", pg.MapError(err))
	}
	return nil
}

// sumQueueGaps must be followed by the source's id.
const sumQueueGaps = `
SELECT coalesce(sum(to_position - from_position), 0)::bigint AS skipped, max(seen_at) AS skipped_at
FROM queue_gap WHERE seen_at >= now() - @shown::interval AND source_id = `

// SkippedMessages returns how many messages a source's queue removed unread within inbox.QueueGapShown.
func (db *DB) SkippedMessages(ctx context.Context, sourceID int64) (n int64, err error) {
	args := pgx.StrictNamedArgs{"source": sourceID, "shown": inbox.QueueGapShown}
	if err := db.pool.QueryRow(ctx, sumQueueGaps+"@source", args).Scan(&n, nil); err != nil {
		return 0, fmt.Errorf("count a queue's gaps: %w", pg.MapError(err))
	}
	return n, nil
}

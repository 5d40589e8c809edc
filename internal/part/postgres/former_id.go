package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readFormer finds the messages that an earlier release has stored under a different id.
const readFormer = `
SELECT f.no
FROM unnest(@nos::bigint[], @source_ids::bigint[], @message_ids::text[], @hashes::bytea[], @any_body::boolean[])
     AS f (no, source_id, message_id, body_hash, any_body)
CROSS JOIN LATERAL (
    SELECT body_hash FROM inbox_key WHERE source_id = f.source_id AND message_id = f.message_id LIMIT 1
) AS k
WHERE f.any_body OR k.body_hash = f.body_hash`

// takeFormerIDs replaces a message's id with its former id if the same body is stored under that id, which makes the
// message a duplicate. It queries the database only if some message has a former id. A former id that contains a
// secret matches any body. It is cleared afterwards, because these messages may be passed to handlers.
func takeFormerIDs(ctx context.Context, conn pg.Conn, batch []inbox.Message) error {
	var nos []int64
	for i := range batch {
		if batch[i].FormerID != "" {
			nos = append(nos, int64(i))
		}
	}
	if len(nos) == 0 {
		return nil
	}
	rows, _ := pg.QueryKept(ctx, conn, readFormer, pgx.StrictNamedArgs{
		"nos":         nos,
		"source_ids":  pg.Column(nos, func(no *int64) int64 { return batch[*no].SourceID }),
		"message_ids": pg.Column(nos, func(no *int64) string { return batch[*no].FormerID }),
		"hashes":      pg.Column(nos, func(no *int64) []byte { return batch[*no].BodyHash[:] }),
		"any_body":    pg.Column(nos, func(no *int64) bool { return batch[*no].FormerIDIsSecret }),
	})
	var no int64
	_, err := pgx.ForEachRow(rows, []any{&no}, func() error {
		batch[no].MessageID = batch[no].FormerID
		return nil
	})
	if err != nil {
		return err
	}
	for _, no := range nos {
		if m := &batch[no]; m.FormerIDIsSecret {
			m.FormerID = ""
			m.FormerIDIsSecret = false
		}
	}
	return nil
}

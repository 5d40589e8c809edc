package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// A business key is owned by the one message with that key that is delivered to handlers. inbox_biz_key has a row for
// it from the message's arrival until all of its deliveries are discarded. An unrouted message doesn't own its key, or
// the next message would be a duplicate of something that no handler received.
//
// To avoid deadlocks, transactions take and release business keys in primary key order.

const (
	// lockKeysOf serializes transactions that discard a message's last deliveries. Otherwise each would see the other's
	// delivery as unfinished. A replay takes the same lock.
	lockKeysOf = `
SELECT FROM inbox_biz_key WHERE id = ANY (@ids) ORDER BY scope, message_type, biz_key FOR UPDATE`

	// releaseKeys deletes the business keys of messages that have no unfinished, successful or superseded delivery.
	releaseKeys = `
DELETE FROM inbox_biz_key AS k
WHERE id = ANY (@ids)
  AND NOT EXISTS (SELECT FROM delivery AS d WHERE d.id = k.id OFFSET 0)
  AND NOT EXISTS (SELECT FROM outcome AS o
                  WHERE o.id = k.id AND (o.result = 'DONE' OR o.superseded_by IS NOT NULL)
                    AND o.finished_at >= k.received_at - @slack::interval)`
)

// releaseBizKeys releases the business keys of the messages whose last delivery this transaction has discarded.
func releaseBizKeys(ctx context.Context, tx pgx.Tx, messages []int64) error {
	tag, err := tx.Exec(ctx, lockKeysOf, pg.Planned, pgx.StrictNamedArgs{"ids": messages})
	if err == nil && tag.RowsAffected() > 0 {
		_, err = tx.Exec(ctx, releaseKeys, pg.Planned, pgx.StrictNamedArgs{"ids": messages, "slack": pg.LedgerSlack})
	}
	return err
}

// takeKeysAgain takes the business keys of replayed messages if they are free. It returns the messages whose key
// another message owns. The no-op update locks the key and returns its owner. A message that was stored as DUPLICATE
// is not returned, because the purpose of replaying it is to deliver it in addition to the owner.
const takeKeysAgain = `
WITH replayed AS MATERIALIZED (
    SELECT m.id, m.received_at, coalesce(m.biz_scope, m.source_id::text) AS scope, m.message_type, m.biz_key
    FROM inbox_message AS m
    WHERE m.id = ANY (@ids) AND m.received_at BETWEEN @first AND @last AND m.biz_key IS NOT NULL
), owned AS (
    INSERT INTO inbox_biz_key AS k (scope, message_type, biz_key, id, received_at)
    SELECT DISTINCT ON (scope, message_type, biz_key) scope, message_type, biz_key, id, received_at FROM replayed
    ORDER BY scope, message_type, biz_key, id
    ON CONFLICT (scope, message_type, biz_key) DO UPDATE SET id = k.id
    RETURNING *
)
SELECT r.id, h.id FROM replayed AS r JOIN owned AS h USING (scope, message_type, biz_key)
WHERE h.id <> r.id
  AND NOT EXISTS (SELECT FROM outcome AS o
                  WHERE o.id = r.id AND o.result = 'DUPLICATE' AND o.finished_at >= r.received_at - @slack::interval)`

// takeBizKeysAgain returns, for each message that could not get its business key, the message that owns the key.
func takeBizKeysAgain(ctx context.Context, tx pgx.Tx, messages pg.IDSpan) (map[int64]int64, error) {
	rows, _ := tx.Query(ctx, takeKeysAgain, pg.Planned, pgx.StrictNamedArgs{
		"ids": messages.IDs, "first": messages.First, "last": messages.Last, "slack": pg.LedgerSlack,
	})

	taken := make(map[int64]int64)
	var id, owner int64
	_, err := pgx.ForEachRow(rows, []any{&id, &owner}, func() error {
		taken[id] = owner
		return nil
	})
	return taken, err
}

package browse

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// maxRelated limits the messages that Related returns.
const maxRelated = 50

// readRelated finds the newest candidates of each key. It compares the key as a range, and sorts by it, so that only
// its index fits. With an equality, PostgreSQL may expect a common key, and read all messages by id.
const readRelated = `
SELECT m.id, m.received_at, true, 1
FROM (SELECT DISTINCT * FROM unnest(@sources::bigint[], @tenants::text[], @keys::text[])) AS k (source_id, tenant, key)
CROSS JOIN LATERAL (
    SELECT id, received_at FROM inbox_message
    WHERE ordering_key BETWEEN k.key AND k.key AND source_id = k.source_id AND coalesce(tenant, '') = k.tenant
      AND id <> ALL (@known)
    ORDER BY ordering_key DESC, id DESC LIMIT @limit) AS m`

// Related returns the newest other messages that have the source, tenant and ordering key of one of the given ones,
// with their deliveries and LookupValues. more is true if there are older ones.
func (db *DB) Related(
	ctx context.Context, to []*inbox.MessageState,
) (related []*inbox.MessageState, more bool, err error) {
	if len(to) == 0 {
		return nil, false, nil
	}

	var found []candidate
	batch := &pgx.Batch{}
	pg.QueueInIndexOrder(batch, readRelated, pgx.StrictNamedArgs{
		"sources": pg.Column(to, func(m **inbox.MessageState) int64 { return (*m).SourceID }),
		"tenants": pg.Column(to, func(m **inbox.MessageState) string { return (*m).Tenant }),
		"keys":    pg.Column(to, func(m **inbox.MessageState) string { return (*m).OrderingKey }),
		"known":   pg.Column(to, func(m **inbox.MessageState) int64 { return (*m).ID }),
		"limit":   maxRelated + 1,
	}).Query(func(rows pgx.Rows) (err error) {
		found, err = pgx.CollectRows(rows, scanCandidate)
		return err
	})
	err = db.pool.SendBatch(ctx, batch).Close()

	slices.SortFunc(found, func(a, b candidate) int { return cmp.Compare(b.id, a.id) })
	var newest pg.IDSpan
	for _, c := range found[:min(len(found), maxRelated)] {
		newest.Add(c.id, c.at)
	}
	if err == nil {
		related, err = MessagesOf(ctx, db.pool, newest)
	}
	if err == nil && len(related) > 0 {
		err = db.AddLookupValues(ctx, related)
	}
	if err != nil {
		return nil, false, fmt.Errorf("read related messages: %w", pg.MapError(err))
	}
	return related, len(found) > maxRelated, nil
}

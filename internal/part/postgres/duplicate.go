package postgres

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/erasure"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

const (
	readKeys = `
SELECT d.no, k.id, k.received_at, k.body_hash, k.query_hash, k.type_hash
FROM unnest(@nos::bigint[], @source_ids::bigint[], @message_ids::text[]) AS d (no, source_id, message_id)
CROSS JOIN LATERAL (
    SELECT id, received_at, body_hash, query_hash, type_hash FROM inbox_key
    WHERE source_id = d.source_id AND message_id = d.message_id LIMIT 1
) AS k`

	readFirstBodies = `
SELECT d.no, m.body
FROM unnest(@nos::bigint[], @ids::bigint[], @received::timestamptz[]) AS d (no, id, received_at)
CROSS JOIN LATERAL (SELECT body FROM inbox_message WHERE id = d.id AND received_at = d.received_at LIMIT 1) AS m`
)

// originalKey describes the stored message that has a duplicate's id.
type originalKey struct {
	no, id   int64 // no is the duplicate's index in its batch
	received time.Time
	hash     []byte
	query    []byte // the query's hash; nil if an earlier release stored the message
	typeHash []byte
}

// isZeroHash reports whether a body hash is that of a fetched message. It has none, because the provider's list has
// other bytes than its webhook, and no query.
func isZeroHash(hash []byte) bool { return bytes.Equal(hash, make([]byte, len(hash))) }

// hasOtherQuery reports whether the duplicate m has another query than its original.
func (f *originalKey) hasOtherQuery(m *inbox.Message) bool {
	// If the original's query is unknown, m is taken for a retry. A blank body or a derived id is no evidence of that.
	isRetry := f.query == nil && !m.HasBlankBody() && !m.Headers.IsDerived()
	if isRetry || isZeroHash(f.hash) || isZeroHash(m.BodyHash[:]) {
		return false
	}
	return !bytes.Equal(f.query, m.Headers.QueryHash())
}

// compareDuplicates sets each duplicate's ID to that of the original, and compares their bodies, queries and types.
// It is a separate statement because the insert's snapshot doesn't include keys that were committed while it waited. If
// the comparison fails, the messages are still duplicates, but their ID is 0.
func (db *DB) compareDuplicates(ctx context.Context, conn pg.Conn, batch []inbox.Message, stored []inbox.Stored) {
	if db.compare(ctx, conn, batch, stored) != nil {
		clearDuplicateIDs(stored)
	}
}

// clearDuplicateIDs clears the ids that the insert drew for duplicates, because no message was stored under them.
func clearDuplicateIDs(stored []inbox.Stored) {
	for i := range stored {
		if stored[i].Duplicate {
			stored[i] = inbox.Stored{Duplicate: true}
		}
	}
}

func (db *DB) compare(ctx context.Context, conn pg.Conn, batch []inbox.Message, stored []inbox.Stored) error {
	var (
		nos, sourceIDs []int64
		messageIDs     []string
	)
	for i := range stored {
		if stored[i].Duplicate {
			nos = append(nos, int64(i))
			sourceIDs = append(sourceIDs, batch[i].SourceID)
			messageIDs = append(messageIDs, batch[i].MessageID)
		}
	}
	if len(nos) == 0 {
		return nil
	}
	clearDuplicateIDs(stored)
	rows, _ := pg.QueryKept(ctx, conn, readKeys, pgx.StrictNamedArgs{
		"nos": nos, "source_ids": sourceIDs, "message_ids": messageIDs,
	})
	firsts, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (f originalKey, err error) {
		return f, row.Scan(&f.no, &f.id, &f.received, &f.hash, &f.query, &f.typeHash)
	})
	if err != nil {
		return err
	}
	if err := compareBodies(ctx, conn, batch, stored, firsts); err != nil {
		return err
	}
	for _, f := range firsts {
		if s := &stored[f.no]; !s.DifferentBody && f.hasOtherQuery(&batch[f.no]) {
			s.DifferentBody = true
			s.DifferentQuery = true
		}
	}
	if err := compareTypes(ctx, conn, batch, stored, firsts); err != nil {
		return err
	}
	if err := compareTenants(ctx, conn, batch, stored, firsts); err != nil {
		return err
	}
	return db.ignoreVersionResends(ctx, conn, batch, stored)
}

// compareTenants finds the duplicates with a derived id whose original has another tenant. Two shops can send the same
// body, such as for the deletion of their order 57. No signature need cover the tenant, so they are treated like
// another unsigned type.
func compareTenants(
	ctx context.Context, conn pg.Conn, batch []inbox.Message, stored []inbox.Stored, firsts []originalKey,
) error {
	var (
		suspects  []int64
		originals pg.IDSpan
	)
	for _, f := range firsts {
		if m, s := &batch[f.no], stored[f.no]; m.Tenant != "" && !s.DifferentBody && m.Headers.IsDerived() {
			suspects = append(suspects, f.no)
			originals.Add(s.ID, f.received)
		}
	}
	tenants, err := tenantsSince(ctx, conn, originals.IDs, originals.First) // compareTypes may have found later ones
	for _, no := range suspects {
		if tenant := tenants[stored[no].ID]; tenant != "" && tenant != batch[no].Tenant {
			stored[no].DifferentBody = true
			stored[no].OtherType = messagetype.Quarantine
		}
	}
	return err
}

func compareBodies(
	ctx context.Context, conn pg.Conn, batch []inbox.Message, stored []inbox.Stored, firsts []originalKey,
) error {
	var toCompare []originalKey // their hashes differ, but the decoded or compared parts may be equal
	for _, f := range firsts {
		m := &batch[f.no]
		stored[f.no].ID = f.id
		stored[f.no].DifferentBody = !isZeroHash(f.hash) && !bytes.Equal(f.hash, m.BodyHash[:])
		if stored[f.no].DifferentBody {
			toCompare = append(toCompare, f)
		}
	}
	if len(toCompare) == 0 {
		return nil
	}
	rows, _ := pg.QueryKept(ctx, conn, readFirstBodies, pgx.StrictNamedArgs{
		"nos":      pg.Column(toCompare, func(f *originalKey) int64 { return f.no }),
		"ids":      pg.Column(toCompare, func(f *originalKey) int64 { return f.id }),
		"received": pg.Column(toCompare, func(f *originalKey) time.Time { return f.received }),
	})
	var (
		no   int64
		body []byte
	)
	_, err := pgx.ForEachRow(rows, []any{&no, &body}, func() error {
		stored[no].DifferentBody = !batch[no].SameAs(body)
		return nil
	})
	if err != nil {
		return err
	}
	return erasure.IgnoreResends(ctx, conn, batch, stored)
}

// countDifferent locks the keys in the same order as all other statements, to avoid deadlocks.
const countDifferent = `
WITH other AS MATERIALIZED (
    SELECT k.source_id, k.message_id, d.count, d.stored
    FROM unnest(@source_ids::bigint[], @message_ids::text[], @counts::integer[], @stored::bigint[])
         AS d (source_id, message_id, count, stored)
    JOIN inbox_key AS k USING (source_id, message_id)
    ORDER BY k.source_id, k.message_id
    FOR UPDATE OF k
)
UPDATE inbox_key AS k
SET others = coalesce(k.others, 0) + o.count, other_at = CASE WHEN o.count > 0 THEN now() ELSE k.other_at END,
    other_stored = coalesce(nullif(o.stored, 0), k.other_stored)
FROM other AS o WHERE (k.source_id, k.message_id) = (o.source_id, o.message_id)`

// CountDifferentBodies records, for stored messages, that requests arrived with their ids but different bodies. Each
// message must appear in the list only once.
func (db *DB) CountDifferentBodies(ctx context.Context, list []inbox.DifferentBodies) error {
	if err := countDifferentBodies(ctx, db.pool, list); err != nil {
		return fmt.Errorf("count different bodies of %d messages: %w", len(list), pg.MapError(err))
	}
	return nil
}

func countDifferentBodies(ctx context.Context, conn pg.Conn, list []inbox.DifferentBodies) error {
	_, err := conn.Exec(ctx, countDifferent, pg.Planned, pgx.StrictNamedArgs{
		"source_ids":  pg.Column(list, func(d *inbox.DifferentBodies) int64 { return d.SourceID }),
		"message_ids": pg.Column(list, func(d *inbox.DifferentBodies) string { return d.MessageID }),
		"counts":      pg.Column(list, func(d *inbox.DifferentBodies) int32 { return int32(d.Count) }),
		"stored":      pg.Column(list, func(d *inbox.DifferentBodies) int64 { return d.Stored }),
	})
	return err
}

const readDifferent = `
SELECT coalesce(others, 0), coalesce(other_at, received_at), coalesce(other_stored, 0) FROM inbox_key
WHERE source_id = @source AND message_id = @message_id AND id = @id`

// differentBodies summarizes the requests that had the message's id but a different body. It also returns those that
// are still in quarantine, newest first.
func (db *DB) differentBodies(
	ctx context.Context, m *inbox.MessageState,
) (all inbox.DifferentBodies, kept []inbox.Quarantined, err error) {
	all = inbox.DifferentBodies{SourceID: m.SourceID, MessageID: m.MessageID}
	err = db.pool.QueryRow(ctx, readDifferent, pg.Planned, pgx.StrictNamedArgs{
		"source": m.SourceID, "message_id": m.MessageID, "id": m.ID,
	}).Scan(&all.Count, &all.LatestAt, &all.Stored)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) { // a message without a key is about to be deleted
		return all, nil, fmt.Errorf("read the count of different bodies: %w", pg.MapError(err))
	}
	if all.Count == 0 {
		return all, nil, nil
	}
	kept, err = quarantine.DifferentFrom(ctx, db.quarantineDB, &m.Message, timelineEntries)
	return all, kept, err
}

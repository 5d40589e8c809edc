package postgres

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// readTypes returns the messages that a duplicate may repeat: the one with its id, and those that were stored apart
// from that one with the same body and query. It omits those to which the duplicate's own rule has given another type.
// The range lets the primary key find the prefix; Danish and Norwegian sort "aa" after "z".
const readTypes = `
SELECT d.no, k.id, k.type_hash, m.message_type, m.headers
FROM unnest(@nos::bigint[], @source_ids::bigint[], @message_ids::text[], @prefixes::text[], @body_hashes::bytea[],
            @query_hashes::bytea[], @type_hashes::bytea[])
     AS d (no, source_id, message_id, prefix, body_hash, query_hash, type_hash)
CROSS JOIN LATERAL (
    SELECT id, received_at, type_hash FROM inbox_key WHERE source_id = d.source_id AND message_id = d.message_id
    UNION ALL
    SELECT id, received_at, type_hash FROM inbox_key
    WHERE source_id = d.source_id AND starts_with(message_id, d.prefix)
      AND message_id BETWEEN d.prefix || '0' AND greatest(d.prefix || 'g', d.prefix || repeat('a', 34))
      AND body_hash = d.body_hash AND coalesce(query_hash, '') = coalesce(d.query_hash, '')
    OFFSET 0
) AS k
LEFT JOIN LATERAL (
    SELECT message_type, headers FROM inbox_message WHERE id = k.id AND received_at = k.received_at LIMIT 1
) AS m ON true
WHERE k.type_hash = d.type_hash OR substring(d.type_hash FOR 4) = '\x00000000'
   OR substring(k.type_hash FOR 4) IS DISTINCT FROM substring(d.type_hash FOR 4)`

func typeHash(m *inbox.Message) []byte { return m.TypeRule.AppendHash(nil, m.MessageType) }

// storedType is what is left of a stored message's type.
type storedType struct {
	hash    []byte  // nil if its key has none
	name    *string // nil if the message has expired
	headers inbox.Headers
}

// compare reports whether the duplicate m has this type, and whether that is certain. Another rule may have given the
// same event another name, so the stored headers are read again with m's rule.
func (t *storedType) compare(m *inbox.Message) (same, certain bool) {
	switch read := m.TypeRule.Read; {
	case t.name != nil && *t.name == m.MessageType, bytes.HasSuffix(t.hash, typeHash(m)[messagetype.RuleIDSize:]):
		return true, true
	case read == nil && (t.name != nil || t.hash != nil):
		return false, false
	case t.name == nil || t.headers.IsErased():
		return !m.Headers.IsDerived(), false // the provider's own id is evidence of a retry
	default:
		query := m.Headers.Query()
		return read(t.headers, query, m.Body) == read(m.Headers, query, m.Body), true
	}
}

// verdictOnOtherType returns what happens to m if it differs from a stored message only in its type.
func verdictOnOtherType(m *inbox.Message) messagetype.Verdict {
	if r := m.TypeRule; r != nil && r.Trusted && (m.OwnMessage || (r.HashesBody && m.Headers.IsDerived())) {
		return messagetype.Deliver
	}
	return messagetype.Quarantine
}

// separateByType returns the copy of m that is stored beside a message of another type.
func separateByType(m *inbox.Message) inbox.Message {
	own, _, _ := m.Separate(inbox.Stored{OtherType: messagetype.Deliver})
	return own
}

// compareTypes sets OtherType for the duplicates that have their originals' bodies and queries. A retry with the
// original's type needs no statement.
func compareTypes(
	ctx context.Context, conn pg.Conn, batch []inbox.Message, stored []inbox.Stored, firsts []originalKey,
) error {
	var nos []int64
	for _, f := range firsts {
		m, s := &batch[f.no], &stored[f.no]
		isFetched := isZeroHash(f.hash) || isZeroHash(m.BodyHash[:])
		if m.TypeRule != nil && !s.DifferentBody && !isFetched && !bytes.Equal(f.typeHash, typeHash(m)) {
			nos = append(nos, f.no)
			s.DifferentBody = true
			s.OtherType = verdictOnOtherType(m)
		}
	}
	if len(nos) == 0 {
		return nil
	}
	rows, _ := pg.QueryKept(ctx, conn, readTypes, pgx.StrictNamedArgs{
		"nos":          nos,
		"source_ids":   pg.Column(nos, func(no *int64) int64 { return batch[*no].SourceID }),
		"message_ids":  pg.Column(nos, func(no *int64) string { return batch[*no].MessageID }),
		"body_hashes":  pg.Column(nos, func(no *int64) []byte { return batch[*no].BodyHash[:] }),
		"query_hashes": pg.Column(nos, func(no *int64) []byte { return batch[*no].Headers.QueryHash() }),
		"type_hashes":  pg.Column(nos, func(no *int64) []byte { return typeHash(&batch[*no]) }),
		"prefixes": pg.Column(nos, func(no *int64) string {
			id := separateByType(&batch[*no]).MessageID
			return id[:strings.LastIndexByte(id, '~')+1]
		}),
	})
	var (
		no, id int64
		t      storedType
	)
	_, err := pgx.ForEachRow(rows, []any{&no, &id, &t.hash, &t.name, (*[]byte)(&t.headers)}, func() error {
		if !stored[no].DifferentBody {
			return nil
		}
		if same, certain := t.compare(&batch[no]); same {
			stored[no] = inbox.Stored{ID: id, Duplicate: true}
		} else if !certain {
			stored[no].OtherType = messagetype.Quarantine
		}
		return nil
	})
	return err
}

// separateOrdered gives ordered messages their own ids before the insert, if they differ from an earlier message only
// in their type. Other messages get theirs after the commit, when the rest of their batch has overtaken them.
func (db *DB) separateOrdered(ctx context.Context, conn pg.Conn, batch []inbox.Message) error {
	needsOrder := func(m inbox.Message) bool {
		return verdictOnOtherType(&m) == messagetype.Deliver &&
			slices.ContainsFunc(m.Routes, func(r inbox.Route) bool { return r.InOrder || r.LatestOnly })
	}
	if len(batch) == 1 || !slices.ContainsFunc(batch, needsOrder) {
		return nil
	}
	probes := slices.Clone(batch)
	stored := make([]inbox.Stored, len(batch))
	for i := range batch {
		stored[i].Duplicate = needsOrder(batch[i])
	}
	if err := takeFormerIDs(ctx, conn, probes); err != nil {
		return err
	}
	if err := db.compare(ctx, conn, probes, stored); err != nil {
		return err
	}
	type key struct {
		source int64
		id     string
	}
	firsts := make(map[key]*inbox.Message, len(batch))
	for i, s := range stored {
		m := &probes[i]
		if first := firsts[key{m.SourceID, m.MessageID}]; first == nil {
			firsts[key{m.SourceID, m.MessageID}] = m
		} else if s.Duplicate && s.ID == 0 && differOnlyInType(first, m) { // the original is in this batch
			s.OtherType = messagetype.Deliver
		}
		if s.OtherType == messagetype.Deliver {
			batch[i] = separateByType(&batch[i])
		}
	}
	return nil
}

func differOnlyInType(a, b *inbox.Message) bool {
	return a.TypeRule == b.TypeRule && a.MessageType != b.MessageType && a.BodyHash == b.BodyHash &&
		bytes.Equal(a.Headers.QueryHash(), b.Headers.QueryHash())
}

package postgres

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/apiversion"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// At a source with the rule of package apiversion, a different body comes back as the copy that Message.Apart makes,
// as with any own_message. The insert of that copy decides whether it is stored, because only that transaction can
// keep out a concurrent body of the same version.

const (
	// keysOfEvents finds the first message with each id, and those that were stored apart from it. readTypes explains
	// the range.
	keysOfEvents = `
FROM unnest(@nos::bigint[], @source_ids::bigint[], @message_ids::text[]) AS d (no, source_id, message_id)
CROSS JOIN LATERAL (
    SELECT id, received_at, message_id FROM inbox_key WHERE source_id = d.source_id AND message_id = d.message_id
    UNION ALL
    SELECT id, received_at, message_id FROM inbox_key
    WHERE source_id = d.source_id AND starts_with(message_id, d.message_id || '~')
      AND message_id BETWEEN d.message_id || '~0'
                         AND greatest(d.message_id || '~g', d.message_id || '~' || repeat('a', 34))
    OFFSET 0
) AS k`

	readErasedEvents = `SELECT d.no` + keysOfEvents + `
WHERE EXISTS (SELECT FROM erased_message AS e WHERE e.id = k.id OFFSET 0)`

	readVersions = `SELECT d.no, k.id, k.message_id, m.body` + keysOfEvents + `
LEFT JOIN LATERAL (SELECT body FROM inbox_message WHERE id = k.id AND received_at = k.received_at LIMIT 1) AS m ON true`

	// lockVersions takes the numbers of the first messages.
	lockVersions = `
SELECT count(pg_advisory_xact_lock(hashtextextended('inboxd.versions', id)))
FROM (SELECT DISTINCT id FROM unnest(@ids::bigint[]) AS id ORDER BY id) AS ordered`
)

func eventArgs(batch []inbox.Message, nos []int64) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"nos":         nos,
		"source_ids":  pg.Column(nos, func(no *int64) int64 { return batch[*no].SourceID }),
		"message_ids": pg.Column(nos, func(no *int64) string { return eventID(&batch[*no]) }),
	}
}

// copySuffix is the length of what Message.Apart appends to an id.
const copySuffix = len("~") + 32

func isCopy(m *inbox.Message) bool {
	end := len(m.MessageID) - copySuffix
	return m.OwnMessage && end > 0 && m.MessageID[end] == '~' && m.Headers.DifferentFrom() != 0
}

// eventID returns a message's id without the suffix of a copy.
func eventID(m *inbox.Message) string {
	if isCopy(m) {
		return m.MessageID[:len(m.MessageID)-copySuffix]
	}
	return m.MessageID
}

func readEvent(body []byte) apiversion.Event {
	body, _ = inbox.DecodeBody(body, inbox.MaxUnpacked)
	return apiversion.Read(body)
}

// isOncePerVersion reports whether the rule applies to a message. It reads the body, so it is only for known ids.
func (db *DB) isOncePerVersion(m *inbox.Message) bool {
	source := db.snapshot().SourceByID(m.SourceID)
	return source != nil && apiversion.Selected(source.Provider, source.Settings) && !readEvent(m.Body).IsTest()
}

// isVersionOfEvent reports whether a different body under a message's id is the same event, and may be delivered.
func (db *DB) isVersionOfEvent(m *inbox.Message) bool {
	source := db.snapshot().SourceByID(m.SourceID)
	isOfSheet := source != nil && m.OwnMessage && apiversion.OnlyVersionsDiffer(source.Provider)
	return isOfSheet || db.isOncePerVersion(m)
}

// versionCopies returns the positions of the copies that need a new version.
func (db *DB) versionCopies(batch []inbox.Message) (nos []int64) {
	for i := range batch {
		if m := &batch[i]; isCopy(m) && db.isOncePerVersion(m) {
			nos = append(nos, int64(i))
		}
	}
	return nos
}

// storedEvent describes all messages of one event.
type storedEvent struct {
	numbers              []int64
	messageIDs, versions []string
}

func (e *storedEvent) add(messageID, version string) {
	e.messageIDs = append(e.messageIDs, messageID)
	e.versions = append(e.versions, version)
}

// refuseKnownVersions gives a copy its first message's id back, unless its version is new. The insert then reports it
// as a duplicate of that message. The batch's lanes must be locked already.
func refuseKnownVersions(ctx context.Context, tx pgx.Tx, p *params) error {
	batch, nos := p.messages, p.versionCopies
	if len(nos) == 0 {
		return nil
	}
	firstOf := func(no *int64) int64 { return batch[*no].Headers.DifferentFrom() }
	events := make(map[int64]*storedEvent, len(nos)) // by the first message's number
	for _, no := range nos {
		events[firstOf(&no)] = &storedEvent{}
	}
	if _, err := tx.Exec(ctx, lockVersions, pgx.StrictNamedArgs{"ids": pg.Column(nos, firstOf)}); err != nil {
		return err
	}
	var (
		no, number int64
		messageID  string
		body       []byte // empty if it has expired or was erased
	)
	rows, _ := pg.QueryKept(ctx, tx, readVersions, eventArgs(batch, nos))
	_, err := pgx.ForEachRow(rows, []any{&no, &number, &messageID, &body}, func() error {
		e := events[firstOf(&no)]
		e.numbers = append(e.numbers, number)
		e.add(messageID, readEvent(body).Version)
		return nil
	})
	if err != nil {
		return err
	}
	for _, no := range nos {
		m := &batch[no]
		e := events[firstOf(&no)]
		isRetry := slices.Contains(e.messageIDs, m.MessageID)
		firstIsGone := !slices.Contains(e.numbers, firstOf(&no))
		if isRetry || firstIsGone {
			continue
		}
		if version := readEvent(m.Body).Version; apiversion.IsNew(version, e.versions) {
			e.add(m.MessageID, version)
		} else {
			m.MessageID = eventID(m)
		}
	}
	p.encodeFor(p.statement)
	return nil
}

// ignoreVersionResends turns two kinds of different bodies into plain duplicates:
//   - A copy whose id is stored. The id has the body's hash, so they are equal even if the stored body has expired.
//   - Any body of an event of which a message was erased. Its query doesn't matter, since each endpoint has its own.
func (db *DB) ignoreVersionResends(
	ctx context.Context, conn pg.Conn, batch []inbox.Message, stored []inbox.Stored,
) error {
	var nos []int64
	for i, s := range stored {
		switch m := &batch[i]; {
		case !s.DifferentBody || !db.isVersionOfEvent(m):
		case isCopy(m) && !s.DifferentQuery && s.OtherType == messagetype.Same:
			stored[i].DifferentBody = false
		default:
			nos = append(nos, int64(i))
		}
	}
	if len(nos) == 0 {
		return nil
	}
	var no int64
	rows, _ := pg.QueryKept(ctx, conn, readErasedEvents, eventArgs(batch, nos))
	_, err := pgx.ForEachRow(rows, []any{&no}, func() error {
		stored[no] = inbox.Stored{ID: stored[no].ID, Duplicate: true}
		return nil
	})
	return err
}

package erasure

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// An erasure empties a message's row instead of deleting it, so the message keeps its place in lists and its timeline.
// It holds the lock of replays, and erases only messages without unfinished deliveries. An erased message therefore
// never has a delivery.

// EraseMessage erases a message, and all messages that have its id and a different body. With discard, it discards
// their unfinished deliveries. It returns ErrNotFound if the message doesn't exist. It returns ErrConflict and changes
// nothing if one of the messages has to be left, or if confirmed isn't nil and lacks something that would be erased.
func (db *DB) EraseMessage(
	ctx context.Context, by inbox.Actor, id int64, discard bool, confirmed *counted.Set,
) (inbox.ErasureReport, error) {
	e := eraser{by: by, discard: discard, allOrNothing: true, confirmed: confirmed}
	err := db.pool.Persist(ctx, func(conn pg.Session) error {
		return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return e.erase(ctx, tx, []int64{id}, nil) })
	})
	if err == nil && len(e.targets) == 0 {
		err = inbox.ErrNotFound
	}
	for _, item := range e.report.Messages {
		if err == nil && item.Left != "" {
			err = &inbox.ConflictError{Detail: fmt.Sprintf("Message %d can't be erased yet. %s", item.ID, item.Left)}
		}
	}
	if err == nil && e.hasNewMatches() {
		err = &inbox.ConflictError{
			Detail: "Nothing was erased, because the erasure now covers more than was counted. Check it, and confirm again.",
		}
	}
	if err != nil {
		return inbox.ErasureReport{}, fmt.Errorf("erase message %d: %w", id, err)
	}
	return e.report, nil
}

// PlanEraseMessage reports what EraseMessage would erase and leave now. It changes nothing.
func (db *DB) PlanEraseMessage(ctx context.Context, id int64, discard bool) (inbox.ErasureReport, error) {
	e := eraser{discard: discard}
	err := e.plan(ctx, db.pool, []int64{id}, nil)
	if err == nil && len(e.targets) == 0 {
		err = pgx.ErrNoRows
	}
	if err != nil {
		return inbox.ErasureReport{}, fmt.Errorf("plan the erasure of message %d: %w", id, pg.MapError(err))
	}
	e.report.Selection = e.selection(nil)
	return e.report, nil
}

// eraser erases a set of messages in one transaction.
type eraser struct {
	by           inbox.Actor
	job          int64 // the erasure's number; 0 for a single message
	discard      bool
	allOrNothing bool         // change nothing if a message has to be left
	confirmed    *counted.Set // if set, nothing else is erased
	except       []int64      // these messages stay, even if they have the id of an erased one

	targets  []*inbox.MessageState // the given messages and their relatives, with headers
	erasable []*inbox.MessageState // the targets that are not left
	covered  []counted.Item        // the erasable messages, and their unfinished deliveries
	report   inbox.ErasureReport
}

// lockErasures serializes erasures. Two of them could otherwise deadlock on a notice or a quarantined request.
const lockErasures = `SELECT pg_advisory_xact_lock(hashtextextended('inboxd.erase', 0))`

// erase erases the messages, and deletes the requests from the quarantine. It can be repeated after a rollback.
func (e *eraser) erase(ctx context.Context, tx pgx.Tx, messages, requests []int64) (err error) {
	if _, err := tx.Exec(ctx, lockErasures); err != nil {
		return err
	}
	if err := e.readTargets(ctx, tx, messages); err != nil {
		return err
	}
	if err := delivery.LockReplays(ctx, tx, numbersOf(e.targets)...); err != nil {
		return err
	}
	unfinished, err := unfinishedOf(ctx, tx, e.targets)
	if err != nil {
		return err
	}
	if !e.discard || len(unfinished) == 0 {
		return e.apply(ctx, tx, unfinished, requests)
	}
	ids := pg.Column(unfinished, func(d *unfinishedDelivery) inbox.DeliveryID { return d.DeliveryID })
	return delivery.InLanesOf(ctx, tx, ids, func() error {
		if unfinished, err = lockUnfinishedOf(ctx, tx, e.targets); err != nil {
			return err
		}
		return e.apply(ctx, tx, unfinished, requests)
	})
}

func (e *eraser) readTargets(ctx context.Context, conn pg.Conn, messages []int64) error {
	all, err := withRelatives(ctx, conn, messages)
	e.targets = slices.DeleteFunc(all, func(m *inbox.MessageState) bool { return slices.Contains(e.except, m.ID) })
	return err
}

// plan fills in the report that erase would produce. It takes no locks.
func (e *eraser) plan(ctx context.Context, conn pg.Conn, messages, requests []int64) (err error) {
	if err := e.readTargets(ctx, conn, messages); err != nil {
		return err
	}
	unfinished, err := unfinishedOf(ctx, conn, e.targets)
	if err != nil {
		return err
	}
	return e.decide(ctx, conn, unfinished, requests)
}

// readCopies finds the quarantined requests that have a message's id and a different body, or the message's own body.
// A provider sends the same body again after a refusal. Two kinds of request are no copies:
//   - One whose content is in its query; see isOnlyQuery.
//   - One that has the body of the message that it differs from, so that only its query differs. That body may be an
//     object in the request's batch. If the message is erased already, its key still has the body's hash.
//
// A kept path counts as a query.
const readCopies = `
WITH request AS NOT MATERIALIZED (
    SELECT *, query <> '' OR position(E'\n:path: '::bytea IN E'\n'::bytea || headers) > 0 AS has_query FROM quarantine
), related AS (
    SELECT id FROM request WHERE different_from && @ids::bigint[] AND (NOT has_query OR octet_length(body) > @blank)
    UNION
    SELECT q.id FROM inbox_message AS m JOIN request AS q ON q.source_id = m.source_id AND q.body = m.body
    WHERE m.id = ANY (@ids) AND octet_length(m.body) > 0
      AND (NOT q.has_query OR octet_length(q.body) > @blank AND q.different_from IS NULL)
)
SELECT unnest(@requests::bigint[])
UNION
SELECT q.id FROM related JOIN request AS q USING (id)
WHERE NOT EXISTS (
    SELECT FROM inbox_message AS m JOIN inbox_key AS k USING (source_id, message_id)
    WHERE m.id = ANY (q.different_from)
      AND (k.body_hash = substring(sha256(q.body) FOR 16)
           OR q.has_query AND substring(m.body FOR 1) IN ('{', '') AND position(m.body IN q.body) > 0)
)
ORDER BY 1`

// decide divides the targets into those that are erased and those that are left, and fills in the report.
func (e *eraser) decide(
	ctx context.Context, conn pg.Conn, unfinished []unfinishedDelivery, requests []int64,
) (err error) {
	e.erasable = nil
	e.covered = nil
	e.report = inbox.ErasureReport{}
	for _, m := range e.targets {
		item := inbox.ErasureItem{ID: m.ID, ReceivedAt: m.ReceivedAt, Source: m.Source, MessageType: m.MessageType}
		covered := []counted.Item{{ID: m.ID}}
		for _, d := range unfinished {
			if d.Message == m.ID {
				covered = append(covered, counted.Item{ID: m.ID, Handler: d.Handler})
				item.Unfinished++
				item.Left = cmp.Or(item.Left, e.obstacle(d))
			}
		}
		if item.Left == "" && !m.Erased() && !e.isConfirmed(covered) {
			e.report.NewMessages = append(e.report.NewMessages, m.ID)
			continue
		}
		if item.Left == "" {
			e.erasable = append(e.erasable, m)
			e.covered = append(e.covered, covered...)
		}
		if !m.Erased() {
			e.report.Messages = append(e.report.Messages, item)
		}
	}
	args := pgx.StrictNamedArgs{"ids": numbersOf(e.erasable), "requests": requests, "blank": maxBlankBody}
	rows, _ := conn.Query(ctx, readCopies, pg.Planned, args)
	requests, err = pgx.CollectRows(rows, pgx.RowTo[int64])
	for _, id := range requests {
		if e.isRequestConfirmed(id) {
			e.report.Quarantined = append(e.report.Quarantined, id)
		} else {
			e.report.NewRequests = append(e.report.NewRequests, id)
		}
	}
	return err
}

// obstacle returns why a delivery keeps its message from being erased, or "" if it can be discarded. A claimed delivery
// can't: its processor may not have read the body yet, and would send an empty one.
func (e *eraser) obstacle(d unfinishedDelivery) string {
	switch {
	case !e.discard:
		return fmt.Sprintf("Its delivery to %s is %s. Wait until it has finished, or discard unfinished deliveries too.",
			d.Name, d.Status.Word())
	case d.Status == inbox.Processing:
		return fmt.Sprintf("An attempt at %s is in flight. Try again when it has ended.", d.Name)
	}
	return ""
}

const (

	// emptyMessages also marks a message that retention has just removed, because the archive may have it.
	emptyMessages = `
WITH target AS (
    SELECT * FROM unnest(@ids::bigint[], @sources::bigint[], @headers::bytea[]) AS t (id, source_id, headers)
), marked AS (
    INSERT INTO erased_message (id) SELECT id FROM target ON CONFLICT DO NOTHING
), sent AS (
    DELETE FROM sent_body WHERE id = ANY (@ids)
), emptied AS (
    UPDATE inbox_message AS m SET body = '', content_type = '', headers = t.headers
    FROM target AS t WHERE m.id = t.id AND m.id = ANY (@ids) AND m.received_at BETWEEN @first AND @last
)
INSERT INTO audit (actor, token_id, action, object, source_id, message, reason, note, after)
SELECT @actor, @token, @action, id::text, source_id, id, @reason, @note, @after::jsonb
FROM target ORDER BY target.id`

	deleteRequests = `
WITH gone AS (DELETE FROM quarantine WHERE id = ANY (@ids) RETURNING id, source_id, refused_for, received_at)
INSERT INTO audit (actor, token_id, action, object, source_id, reason, note, before)
SELECT @actor, @token, @action, id::text, source_id, @reason, @note,
       jsonb_build_object('refused_for', refused_for, 'received_at', received_at)
FROM gone ORDER BY gone.id`
)

// apply makes the changes. The unfinished deliveries must be locked if they are to be discarded.
func (e *eraser) apply(ctx context.Context, tx pgx.Tx, unfinished []unfinishedDelivery, requests []int64) error {
	err := e.decide(ctx, tx, unfinished, requests)
	isPartial := len(e.erasable) < len(e.targets) || e.hasNewMatches()
	if err != nil || (e.allOrNothing && isPartial) {
		return err
	}
	if err := e.deleteRequests(ctx, tx); err != nil || len(e.erasable) == 0 {
		return err
	}
	ids := numbersOf(e.erasable)
	if e.discard {
		if err := delivery.DiscardErased(ctx, tx, e.by, ids); err != nil {
			return err
		}
	}
	if err := eraseAnswers(ctx, tx, ids); err != nil {
		return err
	}
	return e.empty(ctx, tx)
}

func (e *eraser) deleteRequests(ctx context.Context, tx pgx.Tx) error {
	if len(e.report.Quarantined) == 0 {
		return nil
	}
	args := pgx.StrictNamedArgs{"ids": e.report.Quarantined, "action": string(inbox.QuarantineDelete)}
	_, err := tx.Exec(ctx, deleteRequests, pg.Planned, pg.WithActor(e.by, args))
	return err
}

// empty removes the bodies, the headers and the bodies that were built for handlers, and writes the audit entries.
func (e *eraser) empty(ctx context.Context, tx pgx.Tx) error {
	var (
		span    pg.IDSpan
		sources []int64
		headers [][]byte
	)
	for _, m := range e.erasable {
		if !m.Erased() {
			span.Add(m.ID, m.ReceivedAt)
			sources = append(sources, m.SourceID)
			headers = append(headers, m.Headers.Erased())
		}
	}
	var after *string
	if e.job != 0 {
		after = new(fmt.Sprintf(`{"erasure": "%d"}`, e.job))
	}
	_, err := tx.Exec(ctx, emptyMessages, pg.Planned, pg.WithActor(e.by, pgx.StrictNamedArgs{
		"ids": span.IDs, "first": span.First, "last": span.Last, "sources": sources, "headers": headers,
		"action": string(inbox.MessageErase), "after": after,
	}))
	return err
}

func numbersOf(messages []*inbox.MessageState) []int64 {
	return pg.Column(messages, func(m **inbox.MessageState) int64 { return (*m).ID })
}

// unfinishedDelivery is a row of readUnfinishedOf.
type unfinishedDelivery struct {
	inbox.DeliveryID
	Name   string // the handler's
	Status inbox.Status
}

const (
	readUnfinishedOf = `
SELECT d.id, d.handler_id, h.name, d.status
FROM delivery AS d JOIN handler AS h ON h.id = d.handler_id
WHERE d.id = ANY (@ids) ORDER BY d.id, d.handler_id`

	// lockUnclaimed doesn't wait for claimed rows, which the statement that records results locks in any order.
	lockUnclaimed = `
SELECT id, handler_id FROM delivery WHERE id = ANY (@ids) AND status <> 'PROCESSING'
ORDER BY id, handler_id FOR UPDATE`
)

func unfinishedOf(ctx context.Context, conn pg.Conn, messages []*inbox.MessageState) ([]unfinishedDelivery, error) {
	rows, _ := conn.Query(ctx, readUnfinishedOf, pg.Planned, pgx.StrictNamedArgs{"ids": numbersOf(messages)})
	return pgx.CollectRows(rows, pgx.RowToStructByPos[unfinishedDelivery])
}

// lockUnfinishedOf is like unfinishedOf, but locks the deliveries. It reports one that it couldn't lock as PROCESSING,
// even if the attempt has just ended, because the delivery can be claimed again at any moment.
func lockUnfinishedOf(ctx context.Context, tx pgx.Tx, messages []*inbox.MessageState) ([]unfinishedDelivery, error) {
	rows, _ := tx.Query(ctx, lockUnclaimed, pg.Planned, pgx.StrictNamedArgs{"ids": numbersOf(messages)})
	locked, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.DeliveryID])
	if err != nil {
		return nil, err
	}
	unfinished, err := unfinishedOf(ctx, tx, messages)
	for i, d := range unfinished {
		if !slices.Contains(locked, d.DeliveryID) {
			unfinished[i].Status = inbox.Processing
		}
	}
	return unfinished, err
}

const (
	readTargets = `
SELECT m.id, m.received_at, m.source_id, s.name, m.message_id, m.message_type, m.headers, octet_length(m.body),
       (SELECT body_hash FROM inbox_key WHERE source_id = m.source_id AND message_id = m.message_id)
FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id
WHERE m.id = ANY (@ids) ORDER BY m.id`

	// readApart finds the ids that consist of a prefix and hexadecimal digits. LIKE can't use the primary key in most
	// collations, but a range can. Danish and Norwegian sort "aa" after "z".
	readApart = `
SELECT k.id FROM unnest(@sources::bigint[], @prefixes::text[]) AS p (source_id, prefix)
CROSS JOIN LATERAL (
    SELECT id FROM inbox_key
    WHERE source_id = p.source_id AND starts_with(message_id, p.prefix)
      AND message_id BETWEEN p.prefix || '0' AND greatest(p.prefix || 'g', p.prefix || repeat('a', 34))
    OFFSET 0
) AS k`
)

// withRelatives reads messages with their headers, in ascending order. It adds the messages that arrived with the same
// id and a different body.
func withRelatives(ctx context.Context, conn pg.Conn, ids []int64) ([]*inbox.MessageState, error) {
	given, err := readTargetsOf(ctx, conn, ids)
	if err != nil || len(given) == 0 {
		return nil, err
	}
	firstWithID := func(m **inbox.MessageState) int64 { return cmp.Or((*m).Headers.DifferentFrom(), (*m).ID) }
	firsts := pg.Column(given, firstWithID)
	rows, _ := conn.Query(ctx, readApart, pg.Planned, pgx.StrictNamedArgs{
		"sources":  pg.Column(given, func(m **inbox.MessageState) int64 { return (*m).SourceID }),
		"prefixes": pg.Column(given, func(m **inbox.MessageState) string { return (*m).ApartPrefix() }),
	})
	apart, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, err
	}
	all, err := readTargetsOf(ctx, conn, slices.Concat(ids, firsts, apart))
	// A relative with the body of a given message was stored for its other query, so it is another event.
	hasOtherQuery := func(m *inbox.MessageState) bool {
		return m.BodyHash != [16]byte{} && slices.ContainsFunc(given, func(g *inbox.MessageState) bool {
			return g.BodyHash == m.BodyHash && firstWithID(&g) == firstWithID(&m)
		})
	}
	// A provider's own id can look like one that inboxd has generated.
	return slices.DeleteFunc(all, func(m *inbox.MessageState) bool {
		return !slices.Contains(firsts, firstWithID(&m)) ||
			(!slices.Contains(ids, m.ID) && (isOnlyQuery(m) || hasOtherQuery(m)))
	}), err
}

// maxBlankBody is the size up to which a body such as {} or null says nothing.
const maxBlankBody = len("null")

// isOnlyQuery reports whether a message's content is in its query or path. If the id is derived from the body, all
// such messages of a source share it, although they are about different customers.
func isOnlyQuery(m *inbox.MessageState) bool {
	return m.BodySize <= maxBlankBody && m.Headers.Path()+m.Headers.Query() != ""
}

func readTargetsOf(ctx context.Context, conn pg.Conn, ids []int64) ([]*inbox.MessageState, error) {
	rows, _ := conn.Query(ctx, readTargets, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (*inbox.MessageState, error) {
		var (
			m    inbox.MessageState
			hash []byte
		)
		err := row.Scan(&m.ID, &m.ReceivedAt, &m.SourceID, &m.Source, &m.MessageID, &m.MessageType,
			(*[]byte)(&m.Headers), &m.BodySize, &hash)
		copy(m.BodyHash[:], hash)
		return &m, err
	})
}

const readErased = `SELECT id FROM erased_message WHERE id = ANY (@ids) ORDER BY id`

// ErasedAmong returns those of the message numbers whose messages were erased, even if they have expired since.
func (db *DB) ErasedAmong(ctx context.Context, ids []int64) ([]int64, error) {
	erased, err := erasedAmong(ctx, db.pool, ids)
	if err != nil {
		return nil, fmt.Errorf("look up erased messages: %w", pg.MapError(err))
	}
	return erased, nil
}

func erasedAmong(ctx context.Context, conn pg.Conn, ids []int64) ([]int64, error) {
	rows, _ := conn.Query(ctx, readErased, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	return pgx.CollectRows(rows, pgx.RowTo[int64])
}

// IgnoreResends clears DifferentBody for the duplicates of erased messages. Many providers change a few bytes
// when they resend, and the original is no longer there to compare, so the quarantine would get the erased data back.
// The exception is a source that gives different events the same id: dropping those would lose messages. Package
// postgres handles the sources whose separate messages are only API versions of one event.
func IgnoreResends(ctx context.Context, conn pg.Conn, batch []inbox.Message, stored []inbox.Stored) error {
	suspect := func(i int) bool {
		return stored[i].DifferentBody && (!batch[i].OwnMessage || batch[i].Headers.DifferentFrom() != 0)
	}
	var originals []int64
	for i := range stored {
		if suspect(i) {
			originals = append(originals, stored[i].ID)
		}
	}
	if len(originals) == 0 {
		return nil
	}
	erased, err := erasedAmong(ctx, conn, originals)
	for i := range stored {
		if suspect(i) && slices.Contains(erased, stored[i].ID) {
			stored[i].DifferentBody = false
		}
	}
	return err
}

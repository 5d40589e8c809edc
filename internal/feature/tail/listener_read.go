package tail

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
)

// maxListenerPage limits the bodies of a page, in bytes. A page with a single message can be larger.
const maxListenerPage = 8 << 20

// budgetWait is how long a page waits for memory. It is short, because a client takes silence for a dead connection.
const budgetWait = time.Second

// listenerTables replaces tailTables in the positions of listeners.
var listenerTables = []func(context.Context, *DB, inbox.Filter, tailView, *tailSpan) (tailPart, error){
	tailBackdated, tailMessages,
}

// ListenerMessages returns up to limit messages within reach that the listener wants, and that were committed after a
// position. TailFrom returns the first position. ListenerMessages fails with ErrRefused if the position is invalid, or
// belongs to another database. If ctx has a share of a budget, the page is limited to it, and may be empty.
func (db *DB) ListenerMessages(
	ctx context.Context, l *inbox.Listener, within *inbox.Reach, position string, limit int,
) (inbox.ListenerPage, error) {
	p, err := parseTailPosition(position)
	if err == nil && p.Span == nil {
		p.Span, err = db.nextSpan(ctx, p.Seen)
	}
	if err != nil {
		return inbox.ListenerPage{}, fmt.Errorf("read a listener's position: %w", err)
	}
	page, before, err := db.selectForListener(ctx, l, inbox.Filter{Within: within}, p, limit)
	if err == nil && len(page.Messages) > 0 {
		var n int
		if n, err = db.reserve(ctx, page.Messages); n < len(page.Messages) {
			p.Span = &before[n]
			page = inbox.ListenerPage{Messages: page.Messages[:n], Next: p.String(), More: n > 0}
		}
	}
	if err == nil {
		page.Messages, err = db.withPayloads(ctx, page.Messages)
	}
	if err != nil {
		return inbox.ListenerPage{}, fmt.Errorf("read a listener's messages: %w", pg.MapError(err))
	}
	return page, nil
}

// selectForListener reads the next part of a position's span, without payloads. It also returns the state of the span
// before each message.
func (db *DB) selectForListener(
	ctx context.Context, l *inbox.Listener, f inbox.Filter, p tailPosition, limit int,
) (page inbox.ListenerPage, before []tailSpan, err error) {
	size := 0
	for span := p.Span; span.Table < len(listenerTables); span.Table, span.After = span.Table+1, (tailRowKey{}) {
		part, err := listenerTables[span.Table](ctx, db, f, p.Seen, span)
		if err == nil {
			err = db.addItemTypes(ctx, l, part.events)
		}
		if err != nil {
			return page, nil, err
		}
		for _, e := range part.events {
			if !l.Wants(e.Message) {
				continue
			}
			size += e.Message.BodySize
			if n := len(page.Messages); n == limit || (n > 0 && size > maxListenerPage) {
				page.Next = p.String()
				page.More = true
				return page, before, nil
			}
			before = append(before, *span)
			page.Messages = append(page.Messages, e.Message)
			span.After = e.key
		}
		if part.full {
			span.After = part.last
			page.Next = p.String()
			page.More = true
			return page, before, nil
		}
	}
	page.Next = tailPosition{Seen: p.Span.Until}.String()
	return page, before, nil
}

// addItemTypes reads the item types of the messages that the listener may want for one of their items.
func (db *DB) addItemTypes(ctx context.Context, l *inbox.Listener, events []tailed) error {
	var undecided []*inbox.MessageState
	for _, e := range events {
		if l.NeedsItemTypes(e.Message) {
			undecided = append(undecided, e.Message)
		}
	}
	return browse.AddItemTypes(ctx, db.pool, db.itemTypes, undecided...)
}

// reserve takes the budget for the payloads of the first messages, and returns their number.
func (db *DB) reserve(ctx context.Context, messages []*inbox.MessageState) (int, error) {
	var span pg.IDSpan
	for _, m := range messages {
		span.Add(m.ID, m.ReceivedAt)
	}
	heads, err := browse.NewDB(db.pool).MessageHeads(ctx, span)
	if err != nil {
		return 0, err
	}
	sizes := pg.Column(span.IDs, func(id *int64) int { return heads[*id].BodySize + heads[*id].HeadersSize })
	ctx, cancel := context.WithTimeout(ctx, budgetWait)
	defer cancel()
	return budget.FromContext(ctx).Await(ctx, sizes), nil
}

// withPayloads adds headers and bodies to messages. It omits those that were erased or that retention has just removed.
func (db *DB) withPayloads(ctx context.Context, messages []*inbox.MessageState) ([]*inbox.MessageState, error) {
	found := messages[:0]
	for _, m := range messages {
		if err := browse.AddPayload(ctx, db.pool, m); err == nil && !m.Erased() {
			found = append(found, m)
		} else if err != nil && !errors.Is(err, pgx.ErrNoRows) {
			return nil, err
		}
	}
	return found, nil
}

// newlyAccepted finds the messages that were accepted from the quarantine, through their audit entries. The audit log
// has no index by time, so the search walks back to an entry that is a minute older than the span.
const newlyAccepted = `
SELECT id, message, n, wanted FROM (
    SELECT id, message, row_number() OVER (ORDER BY id) AS n, at >= @since AND` + tailNew + ` AS wanted
    FROM (SELECT id, message, at, xmin AS xid FROM audit
          WHERE id > greatest(@after::bigint, (SELECT id FROM audit WHERE at < @from::timestamptz - interval '1 minute'
                                               ORDER BY id DESC LIMIT 1))
            AND action = 'quarantine.accept' AND after ->> 'duplicate' = 'false'
          ORDER BY id LIMIT @step) AS step` + tailWriter + `
) AS c
WHERE wanted OR n = @step
ORDER BY n`

// tailBackdated reads the messages of a span that tailMessages misses. A message that is accepted from the quarantine
// gets the number and the time of its request, which are older than the span.
func tailBackdated(
	ctx context.Context, db *DB, f inbox.Filter, seen tailView, span *tailSpan,
) (part tailPart, err error) {
	rows, _ := db.pool.Query(ctx, newlyAccepted, pg.Planned, pgx.StrictNamedArgs{
		"until": span.Until.Snapshot, "seen": seen.Snapshot, "after": span.After.ID, "from": span.From.At,
		"since": seen.Since, "step": tailStep,
	})
	var (
		found          pg.IDSpan
		entries        = make(map[int64]int64) // the audit entry of each message
		entry, message int64
		no             int
		wanted         bool
	)
	_, err = pgx.ForEachRow(rows, []any{&entry, &message, &no, &wanted}, func() error {
		part.last = tailRowKey{ID: entry}
		part.full = no == tailStep
		if wanted {
			found.Add(message, time.Time{})
			entries[message] = entry
		}
		return nil
	})
	if err != nil {
		return part, err
	}
	messages, err := browse.MessagesOf(ctx, db.pool, found)
	for _, m := range messages {
		missed := m.ID <= span.From.ID || m.ReceivedAt.Before(seen.Since)
		if missed && f.Within.Source(m.SourceID) {
			part.events = append(part.events, tailed{inbox.TailEvent{Message: m}, tailRowKey{ID: entries[m.ID]}})
		}
	}
	slices.SortFunc(part.events, func(a, b tailed) int { return int(a.key.ID - b.key.ID) })
	return part, err
}

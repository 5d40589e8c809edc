package browse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The limits for one page of a search. Payloads have no index, so each must be read. The connection is released before
// the payloads are searched.
const (
	searchStep     = 1_000    // messages per step
	SearchPiece    = 4 << 20  // bytes of bodies in memory at a time, unless a single body is larger
	searchMessages = 50_000   // messages per page
	searchBytes    = 64 << 20 // bytes of bodies per page

	// A page searches no further message after this time.
	SearchTime = time.Second
)

// readPayloads looks up each message by id. readPayloadsNear scans a range of the index instead, which takes a seventh
// of the time if most ids in the range are wanted.
const (
	readPayloads = `
SELECT id, headers, body FROM inbox_message
WHERE id = ANY (@ids) AND received_at >= @from AND received_at <= @to`

	readPayloadsNear = `
SELECT id, headers, body FROM inbox_message
WHERE id >= @first AND id <= @last AND id + 0 = ANY (@ids) AND received_at >= @from AND received_at <= @to`
)

// timeAt returns when a message was received. If the message is gone, it uses the next message in the search's order.
const (
	timeAt        = `SELECT received_at FROM inbox_message WHERE id <= @id ORDER BY id DESC LIMIT 1`
	timeAtUpwards = `SELECT received_at FROM inbox_message WHERE id >= @id ORDER BY id LIMIT 1`
)

// SearchMessages returns a page of the messages that ListMessages would list and for which find returns true. The
// messages passed to find include their headers and bodies.
func (db *DB) SearchMessages(
	ctx context.Context, f inbox.Filter, find Find, after inbox.DeliveryID, limit int,
) (page inbox.Page[*inbox.MessageState], searched inbox.Searched, err error) {
	first, before := rangeAfter(f, after)
	searched.Messages, page.Next.Message, err = Scan(ctx, db.pool, f, first, before, limit, find,
		func(m *inbox.MessageState) bool {
			if f.Wants(m) {
				page.Items = append(page.Items, m)
			}
			return len(page.Items) == limit
		})
	if err == nil {
		searched.Until, err = db.searchedUntil(ctx, f, &page.Next)
	}
	if err != nil {
		return page, inbox.Searched{}, fmt.Errorf("search messages: %w", pg.MapError(err))
	}
	return page, searched, nil
}

// searchedUntil returns when the message at the cursor was received. It clears the cursor if all remaining messages
// were deleted.
func (db *DB) searchedUntil(ctx context.Context, f inbox.Filter, next *inbox.DeliveryID) (at time.Time, err error) {
	if next.Message == 0 {
		return at, nil
	}
	statement := timeAt
	if f.OldestFirst {
		statement = timeAtUpwards
	}
	err = db.pool.QueryRow(ctx, statement, pg.Planned, pgx.StrictNamedArgs{"id": next.Message}).Scan(&at)
	if errors.Is(err, pgx.ErrNoRows) {
		*next = inbox.DeliveryID{}
		err = nil
	}
	return at, err
}

// Scan is like Walk, but calls take only for the messages for which find returns true. It also returns how many
// messages it has searched. If find is nil, it reads no payloads.
func Scan(
	ctx context.Context, pool pg.Pool, f inbox.Filter, first, before int64, want int, find Find,
	take func(*inbox.MessageState) bool,
) (searched int, next int64, err error) {
	if find == nil {
		next, err = Walk(ctx, pool, f, first, before, want, take)
		return 0, next, err
	}
	s := search{db: NewDB(pool), filter: f, find: find, take: take, started: time.Now()}
	step := func(messages []*inbox.MessageState, rest int64, _ int, _ bool) (bool, error) {
		return s.step(ctx, messages, rest)
	}
	err = s.db.steps(ctx, f, first, before, searchStep, step)
	return s.Messages, s.next, err
}

// search is the state of one page of a search.
type search struct {
	db      *DB
	filter  inbox.Filter
	find    Find
	take    func(*inbox.MessageState) bool
	started time.Time

	next  int64 // the cursor; 0 at the end
	bytes int
	cut   bool // the page has reached SearchTime
	inbox.Searched
}

// Piece returns how many of the first messages have at most SearchPiece bytes of bodies together, but at least one.
func Piece(messages []*inbox.MessageState) (n, size int) {
	n, size = 1, messages[0].BodySize
	for n < len(messages) && size+messages[n].BodySize <= SearchPiece {
		size += messages[n].BodySize
		n++
	}
	return n, size
}

func (s *search) step(ctx context.Context, messages []*inbox.MessageState, rest int64) (more bool, err error) {
	for len(messages) > 0 {
		n, size := Piece(messages)
		if more, err := s.searchBatch(ctx, messages[:n]); err != nil || !more {
			return false, err
		}
		s.bytes += size
		messages = messages[n:]
		if !s.withinLimits() && len(messages) > 0 {
			return false, nil
		}
	}
	s.next = rest
	return s.withinLimits(), nil
}

func (s *search) withinLimits() bool {
	return s.Messages < searchMessages && s.bytes < searchBytes && time.Since(s.started) < SearchTime
}

// searchBatch searches a batch of messages. It returns false if the page is full or out of time.
func (s *search) searchBatch(ctx context.Context, piece []*inbox.MessageState) (more bool, err error) {
	if err := s.db.AddPayloads(ctx, piece); err != nil {
		return false, err
	}
	answers := s.answersTo(ctx, piece)
	looked := s.Messages
	if looked == 0 { // or a slow database would leave time for only one message on each page
		s.started = time.Now()
	}
	var found []*inbox.MessageState
	place := make(map[int64]int) // each match's position among the messages that the page has searched
	for i, m := range piece {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		yes, err := s.find(ctx, &m.Message, answers)
		if err != nil {
			return false, err
		}
		m.Headers = nil
		m.Body = nil
		s.Messages++
		s.next = m.ID
		if yes {
			found = append(found, m)
			place[m.ID] = looked + i + 1
		}
		if i < len(piece)-1 && time.Since(s.started) >= SearchTime {
			s.cut = true
			break
		}
	}
	if err := s.db.complete(ctx, s.filter, found); err != nil {
		return false, err
	}
	for _, m := range found {
		if s.take(m) {
			s.Messages = place[m.ID]
			s.next = m.ID
			return false, nil
		}
	}
	return !s.cut, nil
}

// AddPayloads reads the headers and bodies of messages. A message that was deleted in the meantime gets none.
func (db *DB) AddPayloads(ctx context.Context, messages []*inbox.MessageState) error {
	if len(messages) == 0 {
		return nil
	}
	var ids pg.IDSpan
	byID := make(map[int64]*inbox.MessageState, len(messages))
	for _, m := range messages {
		ids.Add(m.ID, m.ReceivedAt)
		byID[m.ID] = m
	}
	statement := readPayloads
	args := pgx.StrictNamedArgs{"ids": ids.IDs, "from": ids.First, "to": ids.Last}
	first := slices.Min(ids.IDs)
	last := slices.Max(ids.IDs)
	if last-first < 2*int64(len(ids.IDs)) {
		statement = readPayloadsNear
		args["first"] = first
		args["last"] = last
	}
	rows, _ := db.pool.Query(ctx, statement, pg.Planned, args)
	var (
		id            int64
		headers, body []byte
	)
	_, err := pgx.ForEachRow(rows, []any{&id, &headers, &body}, func() error {
		byID[id].Headers = headers
		byID[id].Body = body
		headers, body = nil, nil
		return nil
	})
	return pg.MapError(err)
}

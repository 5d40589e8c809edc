package erasure

import (
	"context"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file binds an erasure to what its dry run has counted: the messages, the deliveries that it would discard, and
// the quarantined requests. A request that is accepted meanwhile keeps its number, and so stays counted.

// selection returns what a dry run has counted.
func (e *eraser) selection(rest *counted.Rest) string {
	set := counted.Set{Action: counted.Erase, Items: slices.Clone(e.covered), Rest: rest}
	for _, id := range e.report.Quarantined {
		set.Items = append(set.Items, counted.Item{ID: id})
	}
	return set.String()
}

const readTop = `SELECT last_value + 1 FROM inbox_message_id WHERE (SELECT guard_sequences())`

// restAfter describes the matches that a dry run hasn't reached. It returns nil after the last page.
func (db *DB) restAfter(ctx context.Context, next *inbox.ErasureCursor) (*counted.Rest, error) {
	if next == nil {
		return nil, nil
	}
	rest := &counted.Rest{}
	if next.InMessages {
		rest.After = next.After
	}
	err := db.pool.QueryRow(ctx, readTop, pg.Planned).Scan(&rest.Top)
	return rest, err
}

const readSelection = `SELECT selection FROM erasure WHERE id = @id`

// parsedSelection is kept between the steps of an erasure. One of a million messages has 5,000 steps.
type parsedSelection struct {
	erasure int64
	text    string // is compared, because a failover can give an erasure's number to another one
	set     *counted.Set
}

// countedFor returns what an erasure is bound to, or nil. The column can be large, so only this reads it.
func (db *DB) countedFor(ctx context.Context, e *storedErasure) (*counted.Set, error) {
	if !e.bound {
		return nil, nil
	}
	var text string
	if err := db.pool.QueryRow(ctx, readSelection, pg.Planned, pgx.StrictNamedArgs{"id": e.ID}).Scan(&text); err != nil {
		return nil, err
	}
	if last := db.parsed.Load(); last != nil && last.text == text {
		return last.set, nil
	}

	set, err := counted.Parse(counted.Erase, text)
	if err == nil {
		db.parsed.Store(&parsedSelection{e.ID, text, set})
	}
	return set, err
}

// isConfirmed reports whether a message, which is the first item, may be erased with its unfinished deliveries.
func (e *eraser) isConfirmed(items []counted.Item) bool {
	if e.confirmed == nil || e.confirmed.Rest.Has(items[0].ID) {
		return true
	}
	return !slices.ContainsFunc(items, func(item counted.Item) bool { return !e.confirmed.Has(item) })
}

// isRequestConfirmed reports whether a request may be deleted. If counting has stopped early, any older request can be
// the copy of a message that wasn't reached.
func (e *eraser) isRequestConfirmed(id int64) bool {
	if e.confirmed == nil || e.confirmed.Has(counted.Item{ID: id}) {
		return true
	}
	return e.confirmed.Rest != nil && id < e.confirmed.Rest.Top
}

func (e *eraser) hasNewMatches() bool { return len(e.report.NewMessages)+len(e.report.NewRequests) > 0 }

// addNumbers adds the numbers that aren't listed yet, and returns how many those are. The list has a limit.
func addNumbers(listed, numbers []int64) (_ []int64, added int64) {
	listed = append([]int64{}, listed...)
	for _, number := range numbers {
		if slices.Contains(listed, number) {
			continue
		}
		added++
		if len(listed) < maxLeftMessages {
			listed = append(listed, number)
		}
	}
	return listed, added
}

// noteSkipped counts the confirmed messages that still have their content. Usually all are erased, so it looks for the
// messages themselves last.
const noteSkipped = `
UPDATE erasure
SET skipped = skipped + (SELECT count(*) FROM inbox_message
                         WHERE id = ANY (ARRAY(SELECT c.id FROM unnest(@ids::bigint[]) AS c (id)
                                               WHERE NOT EXISTS (SELECT FROM erased_message AS e WHERE e.id = c.id))))
WHERE id = @id`

// skippedPage is the number of messages in one statement, which limits its memory.
const skippedPage = 20_000

func countSkipped(ctx context.Context, tx pgx.Tx, e *storedErasure, confirmed *counted.Set) error {
	existed := confirmed.Between(math.MinInt64, e.top)
	ids := pg.Column(existed, func(item *counted.Item) int64 { return item.ID })
	for page := range slices.Chunk(slices.Compact(ids), skippedPage) {
		if _, err := tx.Exec(ctx, noteSkipped, pg.Planned, pgx.StrictNamedArgs{"id": e.ID, "ids": page}); err != nil {
			return err
		}
	}
	return nil
}

package browse

import (
	"context"
	"fmt"
	"math"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ListMessages returns the page of messages that follows the cursor after, in the order that the filter specifies.
func (db *DB) ListMessages(
	ctx context.Context, f inbox.Filter, after inbox.DeliveryID, limit int,
) (inbox.Page[*inbox.MessageState], error) {
	var page inbox.Page[*inbox.MessageState]
	first, before := rangeAfter(f, after)
	next, err := Walk(ctx, db.pool, f, first, before, limit+1, func(m *inbox.MessageState) bool {
		if f.Wants(m) {
			page.Items = append(page.Items, m)
		}
		return len(page.Items) > limit
	})
	if err != nil {
		return page, fmt.Errorf("list messages: %w", pg.MapError(err))
	}
	if len(page.Items) > limit {
		page.Items = page.Items[:limit]
		next = page.Items[limit-1].ID
	}
	page.Next = inbox.DeliveryID{Message: next}
	return page, nil
}

// rangeAfter returns the range of message ids, first <= id < before, that remains after the cursor.
func rangeAfter(f inbox.Filter, after inbox.DeliveryID) (first, before int64) {
	switch {
	case after.Message == 0:
		return 0, math.MaxInt64
	case f.OldestFirst:
		return after.Message + 1, math.MaxInt64
	}
	return 0, after.Message
}

// ListDeliveries returns the page of deliveries that follows the cursor after, newest message first.
func (db *DB) ListDeliveries(
	ctx context.Context, f inbox.Filter, after inbox.DeliveryID, limit int,
) (inbox.Page[inbox.DeliveryState], error) {
	page, _, err := db.SearchDeliveries(ctx, f, nil, after, limit)
	return page, err
}

// SearchDeliveries is like ListDeliveries, but lists only the deliveries of messages for which find returns true. find
// may be nil.
func (db *DB) SearchDeliveries(
	ctx context.Context, f inbox.Filter, find Find, after inbox.DeliveryID, limit int,
) (page inbox.Page[inbox.DeliveryState], searched inbox.Searched, err error) {
	before := after.Message
	want := limit + 1
	switch {
	case before == 0:
		before = math.MaxInt64
	case after.Handler != 0:
		before++ // this message has more deliveries to list
		want++   // or it has none, and the page mustn't need a second step for that
	}
	searched.Messages, page.Next.Message, err = Scan(ctx, db.pool, f, 0, before, want, find,
		func(m *inbox.MessageState) bool {
			for _, d := range m.Deliveries {
				seen := m.ID == after.Message && d.DeliveryID.Handler >= after.Handler
				if !seen && f.WantsDelivery(d) {
					page.Items = append(page.Items, d)
				}
			}
			return len(page.Items) > limit
		})
	if len(page.Items) > limit {
		page.Items = page.Items[:limit]
		page.Next = page.Items[limit-1].DeliveryID
	}
	if err == nil && find != nil {
		searched.Until, err = db.searchedUntil(ctx, f, &page.Next)
	}
	if err != nil {
		return page, searched, fmt.Errorf("list deliveries: %w", pg.MapError(err))
	}
	return page, searched, nil
}

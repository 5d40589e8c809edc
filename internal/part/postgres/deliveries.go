package postgres

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres/stats"
)

// SweepLanes checks a page of lanes and advances those that nothing blocks. That happens when a handler is changed to
// skip parked deliveries, or when a head has finished after a move or under a release without lanes. It returns the
// number of lanes advanced and the cursor for the next page. The zero Lane is the cursor before the first lane and
// after the last.
func (db *DB) SweepLanes(ctx context.Context, after inbox.Lane, page int) (moved int, next inbox.Lane, err error) {
	return delivery.Sweep(ctx, db.pool, after, page, db.hasLaneKeeper)
}

// BlockedKeys returns a page of a handler's ordering keys that are blocked by a failed delivery, sorted by source and
// key, and the cursor for the next page. The zero Lane is the cursor before the first key and after the last. A page
// can be short even though more pages follow.
func (db *DB) BlockedKeys(
	ctx context.Context, within *inbox.Reach, handler int64, after inbox.Lane, limit int,
) (keys []inbox.BlockedKey, next inbox.Lane, err error) {
	return delivery.BlockedKeys(ctx, db.pool, within, handler, after, limit)
}

// RetryEarly gives failed deliveries of a handler with pass_rejected an attempt before their retry is due. It returns
// the number of deliveries that it has changed. If that is page or more, further ones may be waiting.
func (db *DB) RetryEarly(ctx context.Context, handler int64, page int) (int, error) {
	return delivery.RetryEarly(ctx, db.pool, handler, page)
}

// Hasten makes up to most of a handler's deliveries due now, if they are waiting because the handler failed. It skips
// deliveries whose response status is in messages, and deliveries for which the handler chose the retry time. It scans
// one page after the given place, and returns the place to continue from, or zero after the last page.
func (db *DB) Hasten(
	ctx context.Context, handler int64, after inbox.Place, messages []int, most int,
) (next inbox.Place, err error) {
	return delivery.Hasten(ctx, db.pool, handler, after, messages, most)
}

// EndWaits makes the deliveries due whose latest attempts were these, and went to their handler's former URL.
func (db *DB) EndWaits(ctx context.Context, handler int64, failed []inbox.AttemptRef) error {
	return delivery.EndWaitsAfter(ctx, db.pool, handler, failed)
}

// Reclaim releases up to page expired claims. Each is recorded as a failed attempt of class lease_expired, so it uses
// up a retry, and the delivery is parked if none is left. delay returns a handler's backoff.
//
// Each full scan also resets stored times that are in the future.
func (db *DB) Reclaim(
	ctx context.Context, owner string, page int, delay func(handler int64, retryCount int) time.Duration,
) ([]inbox.Recorded, error) {
	moved, err := db.deliveries.Reclaim(ctx, owner, page, delay)
	if len(moved) == 0 {
		return nil, err
	}
	var (
		reclaimed []inbox.Recorded
		results   []inbox.Results
	)
	for id, status := range moved {
		reclaimed = append(reclaimed, inbox.Recorded{Status: status})
		if status != inbox.Discarded { // a repair
			results = append(results, inbox.Results{HandlerID: id.Handler, Recent: inbox.AttemptFailed, Unanswered: true})
		}
	}
	// Health must learn that these attempts have failed, but the reclaim doesn't depend on that.
	_ = stats.NoteActivity(ctx, db.pool, results)
	return reclaimed, err
}

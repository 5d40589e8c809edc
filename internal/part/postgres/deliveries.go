package postgres

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres/stats"
)

// These methods were released before internal/core/delivery took over their work.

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

// Claim claims up to Free ready deliveries for each Want, oldest due first, or with a tenant rate by turns. It also
// returns the database's time, because the bounds refer to that clock.
//
// After ErrUnavailable, the claims may have been committed. The next call releases them. If there is no next call,
// their leases expire.
func (db *DB) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	return db.deliveries.Claim(ctx, owner, token, wants)
}

// ClaimPending is like Claim, for a handler whose breaker is open. It claims the newest PENDING delivery, if there is
// one. With onlyProbe, it claims only a probe of pass_rejected.
func (db *DB) ClaimPending(
	ctx context.Context, owner string, token inbox.Token, want inbox.Want, onlyProbe bool,
) ([]inbox.Claim, time.Time, error) {
	return db.deliveries.ClaimPending(ctx, owner, token, want, onlyProbe)
}

// DueHandlers returns the handlers that have a delivery that is due.
func (db *DB) DueHandlers(ctx context.Context) ([]int64, error) {
	return db.deliveries.DueHandlers(ctx)
}

// Claims looks up the claims that workers refer to, and omits unknown ones. It also returns the database's time, unless
// none of the claims is current.
func (db *DB) Claims(
	ctx context.Context, refs []inbox.ClaimRef,
) (claims map[inbox.DeliveryID]inbox.StoredClaim, now time.Time, err error) {
	return db.deliveries.Claims(ctx, refs)
}

// ExtendLeases gives each claim a new lease that starts now. It returns the deliveries whose claim was already lost.
func (db *DB) ExtendLeases(
	ctx context.Context, refs []inbox.ClaimRef, lease time.Duration,
) (lost []inbox.DeliveryID, err error) {
	return db.deliveries.ExtendLeases(ctx, refs, lease)
}

// Overtaken returns the claimed deliveries that are late, because their handler has already accepted a message with
// the same ordering key and a later event time.
func (db *DB) Overtaken(
	ctx context.Context, claims []inbox.Claim, events []inbox.InOrder,
) (map[inbox.DeliveryID]inbox.Overtaken, error) {
	return db.deliveries.Overtaken(ctx, claims, events)
}

// Record stores each result if its claim is still valid, and reports the effect of each. It is safe to repeat after
// ErrUnavailable, because results that were already committed are recognized by their tokens.
func (db *DB) Record(ctx context.Context, owner string, results []inbox.Result) ([]inbox.Recorded, error) {
	return db.deliveries.Record(ctx, owner, results)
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

package postgres

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/orderbreak"
	"github.com/inboxd/inboxd/internal/retries"
)

// isEarly is true of a delivery d whose next or current attempt comes before its retry is due.
const isEarly = `(d.resume_at IS NOT NULL)`

// isSteered reports whether the rules of pass_rejected must see a result.
func (db *DB) isSteered(r inbox.Result) bool {
	return retries.Concerns(&r) && db.passesRejected(r.Handler)
}

func (db *DB) passesRejected(handler int64) bool {
	h := db.snapshot().Handler(handler)
	return h != nil && h.PassRejected
}

// recordAndSteer is recordAndSettle, followed by the rules of pass_rejected. After the commit, the caller must call
// FollowUp of steered, which may be nil.
func (db *DB) recordAndSteer(
	ctx context.Context, tx pgx.Tx, owner string, results []inbox.Result,
) (at map[inbox.DeliveryID]inbox.Status, steered *retries.Results, err error) {
	if concerned := slices.DeleteFunc(slices.Clone(results), func(r inbox.Result) bool {
		return !db.isSteered(r)
	}); len(concerned) > 0 {
		if steered, err = retries.NewDB(db.pool).Begin(ctx, tx, concerned); err != nil {
			return nil, nil, err
		}
	}
	if at, err = db.recordAndSettle(ctx, tx, owner, results); err != nil || steered == nil {
		return at, nil, err
	}
	if err := steered.Steer(ctx, tx, at); err != nil {
		return nil, nil, err
	}
	return at, steered, orderbreak.NotePassed(ctx, tx, steered.AcceptedLate())
}

// RetryEarly gives failed deliveries of a handler with pass_rejected an attempt before their retry is due. It returns
// the number of deliveries that it has changed. If that is page or more, further ones may be waiting.
func (db *DB) RetryEarly(ctx context.Context, handler int64, page int) (int, error) {
	rules := retries.NewDB(db.pool)
	n, err := rules.Sample(ctx, handler, page)
	review, errReview := rules.Review(ctx, []int64{handler})
	if review.More {
		n = max(n, page)
	}
	return n + review.Moved, errors.Join(err, errReview)
}

// Hasten makes up to most of a handler's deliveries due now, if they are waiting because the handler failed. It skips
// deliveries whose response status is in messages, and deliveries for which the handler chose the retry time. It scans
// one page after the given place, and returns the place to continue from, or zero after the last page.
func (db *DB) Hasten(
	ctx context.Context, handler int64, after inbox.Place, messages []int, most int,
) (next inbox.Place, err error) {
	return retries.NewDB(db.pool).Hasten(ctx, handler, after, messages, most)
}

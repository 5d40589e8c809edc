package delivery

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	// findTroubled has a row for each handler that has a lane with a failed delivery.
	findTroubled = `
SELECT h.id, first.review_at <= now()
FROM unnest(@handlers::bigint[]) AS h (id)
CROSS JOIN LATERAL (
    SELECT review_at FROM lane WHERE handler_id = h.id AND review_at IS NOT NULL ORDER BY review_at LIMIT 1
) AS first`

	lockDueLanes = `
SELECT handler_id, source_id, ordering_key FROM lane WHERE handler_id = @handler AND review_at <= now()
ORDER BY review_at LIMIT (SELECT @page::integer) FOR UPDATE SKIP LOCKED`

	reviewPage = 300 // lanes

	// While a lane has a failed delivery, its new messages wait for the next review. A first failure needs none
	// before its grace period is over.
	reviewTroubled = time.Second
	reviewQuiet    = 10 * time.Second
)

// troubled is a row of findTroubled.
type troubled struct {
	Handler int64
	Due     bool
}

// Reviewer applies the rules of pass_rejected to lanes when no result does, such as when their time to pass has come.
// It waits for no lane and no delivery: it skips what is locked.
type Reviewer struct {
	Pool pg.Pool

	rotation periodic.Rotation[troubled]
}

// Progress is the result of a review.
type Progress struct {
	Troubled bool // a lane has a failed delivery
	Moved    int  // deliveries, which may be due now
	More     bool // further lanes may be due
}

// Task returns the leader's task, which calls Review. It calls ready if deliveries may have become due.
func (r *Reviewer) Task(snapshot func() *inbox.Snapshot, ready func()) periodic.Task {
	step := func(ctx context.Context) (time.Duration, error) {
		var handlers []int64
		quiet := reviewQuiet
		for _, h := range snapshot().Handlers {
			if h.PassRejected && !h.Paused {
				handlers = append(handlers, h.ID)
				quiet = min(quiet, h.PassAfter)
			}
		}

		p, err := r.Review(ctx, handlers)
		if p.Moved > 0 {
			ready()
		}

		switch {
		case p.More && err == nil:
			return reviewTroubled / 10, nil
		case p.Troubled:
			return reviewTroubled, err
		}
		return max(quiet, reviewTroubled), err
	}

	return periodic.Task{Name: "lane_review", Timeout: time.Minute, Step: step}
}

// Review applies the rules to those lanes of the handlers that have changed, or whose time has come. Its calls must
// not be concurrent.
func (r *Reviewer) Review(ctx context.Context, handlers []int64) (p Progress, failed error) {
	if len(handlers) == 0 {
		return p, nil
	}

	var found []troubled
	failed = pg.KeepPlans(ctx, r.Pool, func(batch *pgx.Batch) {
		args := pgx.StrictNamedArgs{"handlers": handlers}
		pg.QueueInIndexOrder(batch, findTroubled, args).Query(func(rows pgx.Rows) (err error) {
			found, err = pgx.CollectRows(rows, pgx.RowToStructByPos[troubled])
			return err
		})
	})

	for h := range r.rotation.All(ctx, found) {
		p.Troubled = true
		if h.Due {
			failed = errors.Join(failed, r.reviewDue(ctx, h.Handler, &p))
		}
	}
	if failed != nil {
		return p, fmt.Errorf("review lanes with failed deliveries: %w", pg.MapError(failed))
	}
	return p, nil
}

func (r *Reviewer) reviewDue(ctx context.Context, handler int64, progress *Progress) error {
	return pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
		f, err := readDue(ctx, tx, handler)
		if err != nil {
			return err
		}

		var c decisions
		for _, l := range f.lanes {
			lane := l.rules()
			p := retries.Plan{}
			if l.canPlan() {
				p = lane.Plan(&f.handlers[handler].Handler, f.now)
			}
			c.store(l, lane, p, f.now)
		}

		progress.Moved += len(c.moves)
		progress.More = progress.More || len(f.lanes) == reviewPage
		return c.write(ctx, tx)
	})
}

// readDue locks and reads a page of the lanes whose review is due.
func readDue(ctx context.Context, tx pgx.Tx, handler int64) (*ruleFacts, error) {
	var lanes []inbox.Lane
	err := pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) {
		args := pgx.StrictNamedArgs{"handler": handler, "page": reviewPage}
		pg.QueueInIndexOrder(batch, lockDueLanes, args).Query(func(rows pgx.Rows) (err error) {
			lanes, err = pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Lane])
			return err
		})
	})
	if err != nil || len(lanes) == 0 {
		return &ruleFacts{}, err
	}

	stored := pg.Column(lanes, func(l *inbox.Lane) *storedLane { return &storedLane{Lane: *l} })
	return readFacts(ctx, tx, []int64{handler}, stored)
}

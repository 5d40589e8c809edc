package jobs

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Orphans are the unfinished deliveries of deleted handlers. The leader discards them after the deletion, and lets an
// attempt in flight end first. A replay of such a handler's discarded deliveries waits for that, so it misses none. Its
// dry run counts the orphans as discarded.

var unfinishedStatuses = []inbox.Status{
	inbox.Pending, inbox.Waiting, inbox.Processing, inbox.Failed, inbox.ManualRequired,
}

// findOrphans checks each group of statuses separately, so that each uses its partial index.
const findOrphans = `
SELECT EXISTS (
    SELECT FROM handler AS h
    CROSS JOIN LATERAL (
        SELECT FROM delivery WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
        UNION ALL SELECT FROM delivery WHERE handler_id = h.id AND status = 'WAITING'
        UNION ALL SELECT FROM delivery WHERE handler_id = h.id AND status = 'MANUAL_REQUIRED'
        UNION ALL SELECT FROM delivery WHERE handler_id = h.id AND status = 'PROCESSING'
        LIMIT 1
    ) AS d
    WHERE h.deleted_at IS NOT NULL AND (@handlers::bigint[] IS NULL OR h.id = ANY (@handlers)))`

// awaitsOrphans reports whether the job is to replay deliveries that the leader has yet to discard.
func (db *DB) awaitsOrphans(ctx context.Context, j *inbox.Job) (awaits bool, err error) {
	f := j.Filter
	movesDiscards := j.Action == inbox.JobReplay && f.Status == inbox.Discarded && j.ToHandler != 0
	if !movesDiscards || j.Cursor != 0 {
		return false, nil
	}

	var handlers []int64 // nil means all
	switch {
	case f.HandlerID != 0:
		handlers = []int64{f.HandlerID}
	case !f.Missed:
		return false, nil
	case f.Within != nil:
		handlers = f.Within.Handlers
	}
	err = db.pool.QueryRow(ctx, findOrphans, pg.Planned, pgx.StrictNamedArgs{"handlers": handlers}).Scan(&awaits)
	return awaits, err
}

// isDiscardedAtDeleted reports whether the delivery's handler no longer exists, and the delivery is or will be
// discarded.
func isDiscardedAtDeleted(d inbox.DeliveryState, registered []*inbox.Handler) bool {
	if d.Status.Finished() && d.Status != inbox.Discarded {
		return false
	}
	return !slices.ContainsFunc(registered, func(h *inbox.Handler) bool { return h.ID == d.DeliveryID.Handler })
}

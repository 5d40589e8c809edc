package tenants

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// shortenDelays gives waiting deliveries their handler's current delay, if it is shorter than theirs. It skips locked
// rows, but counts them. The orders select the partial indexes, and the UPDATE has no join, whatever the statistics.
const shortenDelays = `
WITH longer AS MATERIALIZED (
    SELECT d.id, d.handler_id
    FROM handler AS h
    CROSS JOIN LATERAL (
        (SELECT * FROM delivery WHERE handler_id = h.id AND status = 'PENDING' AND next_retry_time > now()
         ORDER BY next_retry_time, id)
        UNION ALL
        (SELECT * FROM delivery WHERE handler_id = h.id AND status = 'WAITING' ORDER BY source_id, ordering_key, id)
    ) AS d
    WHERE h.id = ANY (@handlers) AND d.claim_seq = 0 AND d.not_before > greatest(now(), d.received_at + h.delay)
    LIMIT @page
), shortened AS (
    UPDATE delivery AS d
    SET (not_before, next_retry_time) = (
        SELECT least(d.not_before, due),
               CASE WHEN d.status = 'PENDING' THEN least(d.next_retry_time, due) ELSE d.next_retry_time END
        FROM (SELECT greatest(now(), d.received_at + delay) AS due FROM handler WHERE id = d.handler_id) AS h)
    WHERE ctid = ANY (ARRAY (
        SELECT u.ctid FROM longer AS l CROSS JOIN LATERAL (
            SELECT ctid FROM delivery WHERE id = l.id AND handler_id = l.handler_id FOR UPDATE SKIP LOCKED
        ) AS u))
)
SELECT count(*) > 0 FROM longer`

// slowestInsert is how long after a handler's change an insert with the earlier delay may still commit.
const slowestInsert = time.Minute

// seenHandler is a version of a handler whose deliveries Upkeep checks for longer delays: until it finds none, and
// again after slowestInsert.
type seenHandler struct {
	updatedAt, seenAt time.Time
	checkedAt         time.Time // when a check last found none
}

func (s *seenHandler) needsCheck(now time.Time) bool {
	settled := s.seenAt.Add(slowestInsert)
	return s.checkedAt.IsZero() || s.checkedAt.Before(settled) && now.After(settled)
}

// applyDelays shortens a page of delays at the handlers that have changed, and reports whether there were any. The
// change itself doesn't do that, because a day's backlog is too large for one transaction.
func (u *Upkeep) applyDelays(ctx context.Context, handlers []*inbox.Handler) (more bool, err error) {
	if slices.Equal(handlers, u.settled) {
		return false, nil
	}
	if u.seen == nil {
		u.seen = make(map[int64]*seenHandler)
	}
	now, changed := time.Now(), []int64(nil)
	for _, h := range handlers {
		if s := u.seen[h.ID]; s == nil || !s.updatedAt.Equal(h.UpdatedAt) {
			u.seen[h.ID] = &seenHandler{updatedAt: h.UpdatedAt, seenAt: now}
			u.changedAt = now
		}
		if u.seen[h.ID].needsCheck(now) {
			changed = append(changed, h.ID)
		}
	}
	if len(changed) == 0 {
		if now.Sub(u.changedAt) > slowestInsert {
			u.settled = handlers
		}
		return false, nil
	}
	args := pgx.StrictNamedArgs{"handlers": changed, "page": page}
	if err := u.DB.pool.QueryRow(ctx, shortenDelays, pg.Planned, args).Scan(&more); err != nil {
		return false, fmt.Errorf("shorten delays: %w", pg.MapError(err))
	}
	if !more {
		for _, id := range changed {
			u.seen[id].checkedAt = now
		}
	}
	return more, nil
}

package tenants

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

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
	return s.checkedAt.IsZero() || (s.checkedAt.Before(settled) && now.After(settled))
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
	now := time.Now()
	changed := []int64(nil)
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
	if more, err = delivery.ShortenDelays(ctx, u.DB.pool, changed, page); err != nil {
		return false, fmt.Errorf("shorten delays: %w", pg.MapError(err))
	}
	if !more {
		for _, id := range changed {
			u.seen[id].checkedAt = now
		}
	}
	return more, nil
}

package api

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// risingSlots returns, by handler id, what the running instances have reported about their slots.
func (s *server) risingSlots(ctx context.Context, now time.Time) (map[int64][]tally.Rise, error) {
	running, err := health.NewDB(s.cfg.Store.Pool()).Running(ctx, now)
	if err != nil {
		return nil, fmt.Errorf("read the instances' slots: %w", pg.MapError(err))
	}
	return health.RisesOf(running), nil
}

func showSlots(rises []tally.Rise) *[]int {
	if len(rises) == 0 {
		return nil
	}
	slots := pg.Column(rises, func(r *tally.Rise) int { return r.Slots })
	slices.Sort(slots)
	return &slots
}

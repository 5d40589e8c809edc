package lanerepair

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/core/sourcekeys"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// prepareLimit is short, because requests wait for the new snapshot.
const prepareLimit = time.Second

// Mover keeps an instance from sending messages that would overtake misplaced ones. That matters at its start, when a
// handler is resumed after an upgrade, and when a source gets its first tenant key.
type Mover struct {
	Keeper *Keeper

	version    int64                          // of the last snapshot that Prepare got
	unfinished atomic.Pointer[inbox.Snapshot] // the snapshot whose move is left to Finish
}

// Prepare moves the misplaced deliveries of a new snapshot, and returns the snapshot to use. If the move is slow or
// fails, the affected handlers are paused in that snapshot until Finish has succeeded. Calls must not overlap.
func (m *Mover) Prepare(ctx context.Context, loaded *inbox.Snapshot) *inbox.Snapshot {
	if loaded.Version != m.version {
		m.version = loaded.Version
		ctx, cancel := context.WithTimeout(ctx, prepareLimit)
		defer cancel()
		if m.unfinished.Load() != nil || m.move(ctx, loaded) != nil { // Finish reports an error that lasts
			m.unfinished.Store(loaded)
		}
	}
	if m.unfinished.Load() == nil {
		return loaded
	}
	return m.withPauses(loaded)
}

// Task returns the task that calls Finish. Every instance runs it, because Prepare has paused handlers in that
// instance's own snapshot.
func (m *Mover) Task() periodic.Task {
	return periodic.Task{Name: "lane_move", Every: time.Second, Timeout: taskLimit, Do: m.Finish}
}

// Finish completes the move that Prepare has left, if any.
func (m *Mover) Finish(ctx context.Context) error {
	snapshot := m.unfinished.Load()
	if snapshot == nil {
		return nil
	}
	err := m.move(ctx, snapshot)
	if err == nil {
		m.unfinished.CompareAndSwap(snapshot, nil)
	}
	return err
}

func (m *Mover) move(ctx context.Context, snapshot *inbox.Snapshot) error {
	misplaced, err := m.Keeper.misplaced(ctx, snapshot, findMisplaced)
	if err != nil {
		return err
	}
	return m.Keeper.rebuildAll(ctx, snapshot, misplaced)
}

// withPauses returns a copy of the snapshot, in which the handlers that may have misplaced deliveries are paused.
func (m *Mover) withPauses(loaded *inbox.Snapshot) *inbox.Snapshot {
	sources := slices.DeleteFunc(slices.Clone(loaded.Sources), func(s *inbox.Source) bool {
		return m.Keeper.Deliveries.Keys.OfSource(s).Lanes == sourcekeys.Plain
	})
	paused := *loaded
	paused.Handlers = slices.Clone(loaded.Handlers)
	for i, h := range loaded.Handlers {
		orders := func(s *inbox.Source) bool { return h.SubscribesTo(s.Name) && h.Orders(m.Keeper.Deliveries.Keys.Fit(s)) }
		if slices.ContainsFunc(sources, orders) {
			paused.Handlers[i] = new(*h)
			paused.Handlers[i].Paused = true
		}
	}
	return paused.Follow(loaded)
}

package expression

import (
	"context"
	"runtime"
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
)

// largeBody is the size from which reading a body needs so much memory that only a few are read concurrently.
const largeBody = 64 << 10

// gate limits concurrent evaluations, so that the expensive ones of one owner don't delay those of another. An owner is
// a source or a handler. It is safe for concurrent use.
type gate struct {
	perOwner int
	turns    sync.Map // a semaphore of the size perOwner for each owner's id

	// large is a semaphore for evaluations on large bodies. One owner can't take all of it, and has at most perOwner
	// places in its queue.
	large chan struct{}
}

func newGate(perOwner int) *gate {
	return &gate{perOwner: perOwner, large: make(chan struct{}, max(2*perOwner, runtime.GOMAXPROCS(0)))}
}

// pass calls evaluate when it is the owner's turn. If ctx ends before that, it returns ctx.Err().
func (g *gate) pass(ctx context.Context, owner int64, m *inbox.Message, evaluate func()) error {
	turn, ok := g.turns.Load(owner)
	if !ok {
		turn, _ = g.turns.LoadOrStore(owner, make(chan struct{}, g.perOwner))
	}
	if err := acquire(ctx, turn.(chan struct{})); err != nil {
		return err
	}
	defer func() { <-turn.(chan struct{}) }()
	if len(m.Body) >= largeBody || inbox.IsEncoded(m.Body) {
		if err := acquire(ctx, g.large); err != nil {
			return err
		}
		defer func() { <-g.large }()
	}
	evaluate()
	return nil
}

func acquire(ctx context.Context, semaphore chan struct{}) error {
	select {
	case semaphore <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

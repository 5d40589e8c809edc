// Package startgate keeps an instance from using its database until the work of --migrate and --apply has ended.
//
// A closed gate makes each statement fail, as in an outage. So no part of the instance needs a rule of its own:
// requests go to the spool or get 503, and nothing is claimed.
package startgate

import (
	"context"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// ErrClosed is the error of a statement that a gate has refused. It matches periodic.ErrSkipped, so a background task
// that gets it hasn't failed.
var ErrClosed error = skipped{
	dberr.New("this instance doesn't use the database until --migrate and --apply have ended; see its log"),
}

// Patience is how long a request that needs the database waits for a closed gate. The server must read the request's
// body afterwards, within 30 s of its arrival.
const Patience = 20 * time.Second

type skipped struct{ error }

func (s skipped) Unwrap() []error { return []error{s.error, periodic.ErrSkipped} }

// Gate is closed at first, and opens once. A nil Gate is open.
type Gate struct {
	once   sync.Once
	opened chan struct{} // closed by Open
}

// New returns a closed gate.
func New() *Gate { return &Gate{opened: make(chan struct{})} }

// Open opens the gate, unless it is open.
func (g *Gate) Open() { g.once.Do(func() { close(g.opened) }) }

// Closed reports whether Open is yet to be called.
func (g *Gate) Closed() bool {
	if g == nil {
		return false
	}
	select {
	case <-g.opened:
		return false
	default:
		return true
	}
}

// Await waits until a gate that isn't nil opens. It returns false if ctx is done first.
func (g *Gate) Await(ctx context.Context) bool {
	select {
	case <-g.opened:
		return true
	case <-ctx.Done():
		return false
	}
}

// Check returns ErrClosed if the gate is closed, unless ctx has a pass.
func (g *Gate) Check(ctx context.Context) error {
	if g.Closed() && ctx.Value(passKey{}) == nil {
		return ErrClosed
	}
	return nil
}

type (
	gateKey struct{}
	passKey struct{}
)

// With returns a context whose gate guards the connection pools that are opened with it.
func With(ctx context.Context, g *Gate) context.Context { return context.WithValue(ctx, gateKey{}, g) }

// Of returns the context's gate, or nil.
func Of(ctx context.Context) *Gate {
	g, _ := ctx.Value(gateKey{}).(*Gate)
	return g
}

// WithPass returns a context whose statements pass a closed gate.
func WithPass(ctx context.Context) context.Context { return context.WithValue(ctx, passKey{}, true) }

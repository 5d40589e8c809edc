package gateway

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/core/copyhold"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file keeps an instance from acting on the outside world until it knows that its database isn't a held copy.

const (
	holdCheckEvery   = 500 * time.Millisecond
	holdCheckTimeout = 3 * time.Second
	// undecidedAtMost is how long a restored dump may wait for proof that it is a copy.
	undecidedAtMost = 55 * time.Second
)

// checkHold reads the mark, and sets g.active if the instance may act.
func (g *Gateway) checkHold(ctx context.Context) (copyhold.Mark, error) {
	if g.active.Load() {
		return copyhold.Mark{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, holdCheckTimeout)
	defer cancel()
	mark, err := copyhold.Read(ctx, g.db.Pool())
	if err == nil && mark == (copyhold.Mark{}) && !g.gate.Closed() { // the check of the spool passes the gate
		g.active.Store(true)
		if g.processor != nil {
			g.processor.Wake()
		}
	}
	return mark, err
}

// awaitActive returns when the instance may act, or stops.
func (g *Gateway) awaitActive(ctx context.Context) {
	var (
		deadline time.Time
		logged   string
	)
	warn := func(err error, message string) {
		if message != logged && ctx.Err() == nil {
			logged = message
			g.cfg.Log.Warn().Err(err).Msg(message)
		}
	}
	for {
		mark, err := g.checkHold(ctx)
		switch {
		case g.active.Load():
			return
		case mark.HeldBy != "":
			warn(nil, "the database is held as a copy, so this instance sends and fetches nothing; see inboxd doctor")
		case mark.Undecided:
			if deadline.IsZero() {
				deadline = time.Now().Add(undecidedAtMost)
				warn(nil, "the database was restored from a dump; if it is a copy, stop and run inboxd copy hold")
			}
			err = g.decideRestore(ctx, deadline)
		}
		if err != nil && !errors.Is(err, startgate.ErrClosed) {
			warn(err, "nothing is sent until the database can be read")
		}
		if !periodic.Sleep(ctx, holdCheckEvery) {
			return
		}
	}
}

// decideRestore holds a restored dump if another database is at work on its spool. Before the deadline, it may leave
// the decision open.
func (g *Gateway) decideRestore(ctx context.Context, deadline time.Time) error {
	watching, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	heldBy := ""
	switch {
	case watching.Err() != nil:
	case g.spool != nil:
		other, err := g.spool.OtherAtWork(watching)
		if err != nil {
			return err
		}
		if other != "" {
			heldBy = copyhold.BySpool
		}
	case !g.hasRole("ingest"): // if there is a spool, an instance with that role watches it
		spools, err := health.SpoolReports(watching, g.db.Pool())
		if err != nil || slices.ContainsFunc(spools, func(s tally.Spool) bool { return s.InUse }) {
			return err
		}
	}
	ctx, cancel = context.WithTimeout(ctx, holdCheckTimeout)
	defer cancel()
	return copyhold.Decide(ctx, g.db.Pool(), heldBy)
}

// whileActive adds the hold to a condition.
func (g *Gateway) whileActive(condition func() bool) func() bool {
	return func() bool { return g.active.Load() && condition() }
}

// heldPuller gives workers nothing while the instance isn't active.
type heldPuller struct {
	api.Puller
	active func() bool
}

func (p heldPuller) Pull(ctx context.Context, h *inbox.Handler, limit int, wait time.Duration) ([]inbox.Pulled, error) {
	for ; !p.active(); wait -= holdCheckEvery {
		if !periodic.Sleep(ctx, holdCheckEvery) || wait < holdCheckEvery {
			return nil, nil
		}
	}
	return p.Puller.Pull(ctx, h, limit, wait)
}

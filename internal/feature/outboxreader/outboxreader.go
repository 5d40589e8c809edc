// Package outboxreader keeps a second reader from draining an outbox. Readers share nothing but the outbox's tables, so
// they recognize each other by the lease in outbox_relay. docs/design/decisions-relay.md has the rules and their
// reasons.
package outboxreader

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The problem of an outbox begins with one of these texts if the outbox has a second reader.
const (
	Held    = "another installation was reading this outbox first"
	Shared  = "another installation is reading this outbox too"
	Standby = "an older source has the same outbox"
)

// ErrWait means that it is too early to tell whether the source may read. That is no fault.
var ErrWait = errors.New("the source is watching for another reader")

// inboxTimeout leaves most of a relay's turn for the outbox.
const inboxTimeout = 3 * time.Second

// Outbox is the part of an outbox's store that involves its lease.
type Outbox interface {
	ReadLease(ctx context.Context) (owner string, expires, now time.Time, err error)
	Lead(ctx context.Context, owner string, length time.Duration) (term int64, err error)
	Yield(ctx context.Context, owner string) error
	Claim(ctx context.Context, owner string, token inbox.Token, wants []inbox.Want) ([]inbox.Claim, time.Time, error)
	Check(ctx context.Context) error
}

// Guard stands before an Outbox, and names the reader in its lease. Admit must succeed before the first claim. Admit,
// Check and Lead must be called from one goroutine.
type Guard struct {
	outbox Outbox
	db     pg.Conn // the inbox
	watch  watch
	owner  atomic.Pointer[string] // set once, by the first Admit that succeeds

	other     string // the instance of another installation that was last seen at work
	inboxDown bool
	term      int64
}

// NewGuard returns the Guard of a source on an instance.
func NewGuard(outbox Outbox, db pg.Conn, source int64, instance string) *Guard {
	return &Guard{outbox: outbox, db: db, watch: watch{instance: instance, source: source}}
}

// Admit returns nil if the source may read for now. It may take the lease, for the given length.
func (g *Guard) Admit(ctx context.Context, length time.Duration) error {
	owner, expires, now, err := g.outbox.ReadLease(ctx)
	if err != nil {
		return err
	}
	l := lease{parseOwner(owner), expires, now}
	v, s, err := g.decide(ctx, l)
	g.inboxDown = err != nil
	if g.inboxDown {
		if g.watch.reading && g.owner.Load() != nil {
			return nil
		}
		return err
	}
	if g.watch.renewals > 0 {
		g.other = l.owner.Instance
	}
	switch v {
	case wait:
		return ErrWait
	case hold:
		return &inbox.SecondReaderError{Reader: inbox.ReaderCameFirst, Text: Held}
	case standBy:
		return &inbox.SecondReaderError{Reader: inbox.ReaderIsOlder, Text: Standby + ", namely " + s.OwnerSource}
	case read, take:
	}
	g.owner.CompareAndSwap(nil, new(formatOwner(identity{
		Instance: g.watch.instance, Source: g.watch.source, Run: s.Run, ReadBefore: s.ReadBefore,
	})))
	if v == take {
		if err = g.outbox.Yield(ctx, owner); err == nil {
			_, err = g.Lead(ctx, "", length)
		}
	}
	return err
}

// decide stores a verdict that must outlast this instance.
func (g *Guard) decide(ctx context.Context, l lease) (v verdict, s standing, err error) {
	ctx, cancel := context.WithTimeout(ctx, inboxTimeout)
	defer cancel()
	if s, err = readStanding(ctx, g.db, g.watch.source, l.owner); err != nil {
		return wait, s, err
	}
	v = g.watch.see(l, &s)
	switch {
	case v == hold && !s.Held:
		err = saveHeld(ctx, g.db, g.watch.source)
	case g.watch.reading && (!s.Admitted || s.Held):
		err = saveAdmitted(ctx, g.db, g.watch.source)
	}
	return v, s, err
}

// Check also reports an outbox that two installations read.
func (g *Guard) Check(ctx context.Context) error {
	if g.watch.shared() {
		text := fmt.Sprintf("%s, on the instance %.100q", Shared, g.other)
		return &inbox.SecondReaderError{Reader: inbox.ReaderShares, Text: text}
	}
	return g.outbox.Check(ctx)
}

// Lead doesn't renew the lease while the inbox is down. The instance can't relay then, and it must not keep out the
// instances of a database that replaces its own.
func (g *Guard) Lead(ctx context.Context, _ string, length time.Duration) (term int64, err error) {
	if !g.inboxDown {
		g.term, err = g.outbox.Lead(ctx, *g.owner.Load(), length)
	}
	return g.term, err
}

// Yield releases the lease that Lead has taken.
func (g *Guard) Yield(ctx context.Context, _ string) error {
	return g.outbox.Yield(ctx, *g.owner.Load())
}

// Claim claims tasks under the name in the lease.
func (g *Guard) Claim(
	ctx context.Context, _ string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	return g.outbox.Claim(ctx, *g.owner.Load(), token, wants)
}

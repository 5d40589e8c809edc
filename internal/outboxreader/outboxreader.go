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

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
	"github.com/inboxd/inboxd/internal/relaystate"
	"github.com/inboxd/inboxd/outbox/tasks"
)

// ErrWait means that it is too early to tell whether the source may read. That is no fault.
var ErrWait = errors.New("the source is watching for another reader")

// inboxTimeout leaves most of a relay's turn for the outbox.
const inboxTimeout = 3 * time.Second

type outbox interface {
	tasks.Store
	tasks.Checker
	ReadLease(ctx context.Context) (owner string, expires, now time.Time, err error)
}

// Store is an outbox whose lease names its reader. Admit must succeed before the first claim. Admit, Check and Lead
// must be called from one goroutine.
type Store struct {
	outbox
	db    pg.Conn // the inbox
	watch watch
	owner atomic.Pointer[string] // set once, by the first Admit that succeeds

	other     string // the instance of another installation that was last seen at work
	inboxDown bool
	term      int64
}

// Open is like tasks.Open.
func Open(ctx context.Context, source *inbox.Source, db pg.Conn, instance string) (*Store, error) {
	store, err := tasks.Open(ctx, source)
	if err != nil {
		return nil, err
	}
	return &Store{outbox: store.(outbox), db: db, watch: watch{instance: instance, source: source.ID}}, nil
}

// Admit returns nil if the source may read for now. It may take the lease, for the given length.
func (s *Store) Admit(ctx context.Context, length time.Duration) error {
	owner, expires, now, err := s.ReadLease(ctx)
	if err != nil {
		return err
	}
	l := lease{parseOwner(owner), expires, now}
	v, standing, err := s.decide(ctx, l)
	if s.inboxDown = err != nil; s.inboxDown {
		if s.watch.reading && s.owner.Load() != nil {
			return nil
		}
		return err
	}
	if s.watch.renewals > 0 {
		s.other = l.owner.Instance
	}
	switch v {
	case wait:
		return ErrWait
	case hold:
		return errors.New(relaystate.OutboxHeld)
	case standBy:
		return fmt.Errorf("%s, namely %s", relaystate.OutboxStandby, standing.OwnerSource)
	case read, take:
	}
	s.owner.CompareAndSwap(nil, new(formatOwner(relaystate.OutboxReader{
		Instance: s.watch.instance, Source: s.watch.source, Run: standing.Run, ReadBefore: standing.ReadBefore,
	})))
	if v == take {
		if err = s.outbox.Yield(ctx, owner); err == nil {
			_, err = s.Lead(ctx, "", length)
		}
	}
	return err
}

// decide stores a verdict that must outlast this instance.
func (s *Store) decide(ctx context.Context, l lease) (v verdict, standing relaystate.OutboxStanding, err error) {
	ctx, cancel := context.WithTimeout(ctx, inboxTimeout)
	defer cancel()
	if standing, err = relaystate.ReadOutboxStanding(ctx, s.db, s.watch.source, l.owner); err != nil {
		return wait, standing, err
	}
	switch v = s.watch.see(l, &standing); {
	case v == hold && !standing.Held:
		err = relaystate.HoldOutbox(ctx, s.db, s.watch.source)
	case s.watch.reading && (!standing.Admitted || standing.Held):
		err = relaystate.AdmitOutbox(ctx, s.db, s.watch.source)
	}
	return v, standing, err
}

// Check also reports an outbox that two installations read.
func (s *Store) Check(ctx context.Context) error {
	if s.watch.shared() {
		return fmt.Errorf("%s, on the instance %.100q", relaystate.OutboxShared, s.other)
	}
	return s.outbox.Check(ctx)
}

// Lead doesn't renew the lease while the inbox is down. The instance can't relay then, and it must not keep out the
// instances of a database that replaces its own.
func (s *Store) Lead(ctx context.Context, _ string, length time.Duration) (term int64, err error) {
	if !s.inboxDown {
		s.term, err = s.outbox.Lead(ctx, *s.owner.Load(), length)
	}
	return s.term, err
}

// Yield releases the lease that Lead has taken.
func (s *Store) Yield(ctx context.Context, _ string) error {
	return s.outbox.Yield(ctx, *s.owner.Load())
}

// Claim claims tasks under the name in the lease.
func (s *Store) Claim(
	ctx context.Context, _ string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	return s.outbox.Claim(ctx, *s.owner.Load(), token, wants)
}

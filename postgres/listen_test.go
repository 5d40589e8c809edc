package postgres_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// listenerReader follows a listener's messages from page to page.
type listenerReader struct {
	*fixture
	listener inbox.Listener
	within   *inbox.Reach
	position string
}

func (f *fixture) listen(t *testing.T, since time.Time, types ...string) *listenerReader {
	t.Helper()
	position, err := f.TailFrom(t.Context(), since)
	if err != nil {
		t.Fatal(err)
	}
	return &listenerReader{fixture: f, position: position, listener: inbox.Listener{
		Sources: []string{"*"}, MessageTypes: types,
	}}
}

// want reads all new messages, in pages of two.
func (r *listenerReader) want(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for more := true; more; {
		page, err := r.ListenerMessages(t.Context(), &r.listener, r.within, r.position, 2)
		if err != nil || len(page.Messages) > 2 {
			t.Fatalf("ListenerMessages = %d messages, %v", len(page.Messages), err)
		}
		for _, m := range page.Messages {
			got = append(got, m.MessageID)
		}
		r.position, more = page.Next, page.More
	}
	if !slices.Equal(got, want) {
		t.Errorf("the listener received %q, want %q", got, want)
	}
}

func TestListenerMessages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	since := time.Now().Add(-time.Hour)
	f.insert(t, f.message("before"))
	all, paid, outside := f.listen(t, time.Time{}, "*"), f.listen(t, time.Time{}, "pa*"), f.listen(t, since, "*")
	outside.within = &inbox.Reach{Sources: []int64{}}

	slow, err := f.pool.Begin(t.Context())
	if err == nil {
		defer func() { _ = slow.Rollback(t.Context()) }()
		err = f.storeIn(t.Context(), slow, "slow")
	}
	if err != nil {
		t.Fatal(err)
	}
	unrouted := f.message("unrouted")
	unrouted.MessageType, unrouted.Routes = "shipped", nil
	f.insert(t, f.message("a"), unrouted, f.message("b"), f.keyed("fact", "k"))
	f.insert(t, f.keyed("repeated fact", "k"))
	all.want(t, "a", "unrouted", "b", "fact")
	if err := slow.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	all.want(t, "slow")
	all.want(t)
	paid.want(t, "slow", "a", "b", "fact")
	outside.want(t)
	f.listen(t, since, "paid").want(t, "before", "slow", "a", "b", "fact")
}

// A message from the quarantine gets a number that the listener has already passed.
func TestListenerReceivesAcceptedRequests(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var requests []int64
	for range 4 {
		requests = append(requests, f.quarantine(t, inbox.Quarantined{SourceID: f.source, RefusedFor: "signature_mismatch"}))
	}
	f.insert(t, f.message("later"))
	f.exec(t, `UPDATE inbox_message SET received_at = received_at - interval '1 hour'`)
	reader := f.listen(t, time.Time{}, "*")
	for i, id := range requests {
		messages := []inbox.Message{f.message(fmt.Sprint("accepted ", min(i, 2)))} // the last is a duplicate
		if _, err := f.Accept(t.Context(), inbox.Actor{Name: "test"}, f.version, id, messages); err != nil {
			t.Fatal(err)
		}
	}
	reader.want(t, "accepted 0", "accepted 1", "accepted 2")
	reader.want(t)
}

func TestListenerLifecycle(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	actor := func(name string) inbox.Actor {
		token := &inbox.OperatorToken{Name: name, Role: inbox.RoleOperate, Scope: inbox.Everything()}
		if _, err := f.CreateToken(t.Context(), inbox.Actor{Name: "test"}, token); err != nil {
			t.Fatal(err)
		}
		return inbox.Actor{Name: name, TokenID: token.ID}
	}
	ann, bob := actor("ann"), actor("bob")
	for _, name := range []string{"killed", "running", "stopped"} {
		l := &inbox.Listener{Name: name, Sources: []string{"shop"}, MessageTypes: []string{"*"}}
		if _, err := f.CreateListener(t.Context(), ann, l, time.Time{}); err != nil {
			t.Fatal(err)
		}
	}
	_, err := f.RenewListener(t.Context(), bob, "running")
	if deleted := f.DeleteListener(t.Context(), bob, "running"); !errors.Is(err, inbox.ErrNotFound) ||
		!errors.Is(deleted, inbox.ErrNotFound) {
		t.Errorf("with another token, RenewListener = %v and DeleteListener = %v, want ErrNotFound", err, deleted)
	}

	f.exec(t, `UPDATE listener SET polled_at = now() - interval '1 hour'`)
	_, err = f.RenewListener(t.Context(), ann, "running")
	if err := errors.Join(err, f.DeleteListener(t.Context(), ann, "stopped")); err != nil {
		t.Fatal(err)
	}
	if got, err := f.ListListeners(t.Context()); err != nil || len(got) != 1 || got[0].Owner != "ann" {
		t.Errorf("ListListeners = %+v, %v, want the running listener", got, err)
	}
	if expired, err := f.ExpireListeners(t.Context()); expired != 1 || err != nil {
		t.Errorf("ExpireListeners = %d, %v, want 1", expired, err)
	}
	var got []string
	for _, e := range f.audit(t, inbox.AuditFilter{Within: &inbox.Reach{Sources: []int64{f.source}}}) {
		got = append(got, fmt.Sprint(e.Actor.Name, " ", e.Action, " ", e.Object))
	}
	want := []string{
		"inboxd listener.expire killed", "ann listener.delete stopped",
		"ann listener.create stopped", "ann listener.create running", "ann listener.create killed",
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("the audit log has %q, want %q", got, want)
	}
}

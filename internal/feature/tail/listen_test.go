package tail_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestListenerMessages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	since := time.Now().Add(-time.Hour)
	f.MustInsert(t, f.NewMessage("before"))
	all := f.Listen(t, time.Time{}, "*")
	paid := f.Listen(t, time.Time{}, "pa*")
	outside := f.Listen(t, since, "*")
	outside.Within = &inbox.Reach{Sources: []int64{}}

	slow, err := f.Pool.Begin(t.Context())
	if err == nil {
		defer func() { _ = slow.Rollback(t.Context()) }()
		err = f.storeIn(t.Context(), slow, "slow")
	}
	if err != nil {
		t.Fatal(err)
	}
	unrouted := f.NewMessage("unrouted")
	unrouted.MessageType = "shipped"
	unrouted.Routes = nil
	f.MustInsert(t, f.NewMessage("a"), unrouted, f.NewMessage("b"), f.Keyed("fact", "k"))
	f.MustInsert(t, f.Keyed("repeated fact", "k"))
	all.Want(t, "a", "unrouted", "b", "fact")
	if err := slow.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	all.Want(t, "slow")
	all.Want(t)
	paid.Want(t, "slow", "a", "b", "fact")
	outside.Want(t)
	f.Listen(t, since, "paid").Want(t, "before", "slow", "a", "b", "fact")
}

// A message from the quarantine gets a number that the listener has already passed.
func TestListenerReceivesAcceptedRequests(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var requests []int64
	for range 4 {
		requests = append(requests,
			f.MustQuarantine(t, inbox.Quarantined{SourceID: f.SourceID, RefusedFor: "signature_mismatch"}))
	}
	f.MustInsert(t, f.NewMessage("later"))
	f.Exec(t, `UPDATE inbox_message SET received_at = received_at - interval '1 hour'`)
	reader := f.Listen(t, time.Time{}, "*")
	for i, id := range requests {
		messages := []inbox.Message{f.NewMessage(fmt.Sprint("accepted ", min(i, 2)))} // the last is a duplicate
		if _, err := f.Accept(t.Context(), inbox.Actor{Name: "test"}, f.Version, id, messages); err != nil {
			t.Fatal(err)
		}
	}
	reader.Want(t, "accepted 0", "accepted 1", "accepted 2")
	reader.Want(t)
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
	ann := actor("ann")
	bob := actor("bob")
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

	f.Exec(t, `UPDATE listener SET polled_at = now() - interval '1 hour'`)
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
	for _, e := range f.AuditEntries(t, inbox.AuditFilter{Within: &inbox.Reach{Sources: []int64{f.SourceID}}}) {
		got = append(got, fmt.Sprint(e.Actor.Name, " ", e.Action, " ", e.Object))
	}
	want := []string{
		"inboxd listener.expire killed", "ann listener.delete stopped",
		"ann listener.create stopped", "ann listener.create running", "ann listener.create killed",
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the audit log has %q, want %q", got, want)
	}
}

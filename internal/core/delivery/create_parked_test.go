package delivery_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func stopped(m inbox.Message) inbox.Message {
	m.Routes[0].Stopped = "it takes too long"
	m.Routes[0].Hold = &inbox.Hold{Owner: storetest.Owner, Token: storetest.NewToken(), Lease: storetest.Lease}
	return m
}

// TestStoppedIsParked is the transition "create parked": the delivery is parked with the reason, reported once, and
// can be retried.
func TestStoppedIsParked(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Subscribe(t, string(inbox.NoticeParked))
	id := inbox.DeliveryID{Message: f.MustInsert(t, stopped(f.NewMessage("1")))[0].ID, Handler: f.HandlerID}
	f.MustInsert(t, stopped(f.NewMessage("1"))) // a duplicate
	want := storetest.Row{Status: "MANUAL_REQUIRED", Attempts: 1, Due: "never", Class: "request"}
	if got := f.ReadRow(t, id); got != want {
		t.Fatalf("the delivery is %+v, want %+v", got, want)
	}
	if notices := f.Notices(t); len(notices) != 1 || !strings.Contains(notices[0].Text, "it takes too long") {
		t.Errorf("the notices are %+v, want one with the reason", notices)
	}
	seq := f.Value(t, `SELECT claim_seq FROM delivery WHERE id = $1`, id.Message)
	if _, err := f.Retry(t.Context(), storetest.Operator, id, seq); err != nil {
		t.Fatalf("Retry = %v", err)
	}
	if claims := f.MustClaim(t, 10); len(claims) != 1 || claims[0].DeliveryID != id {
		t.Errorf("claimed %+v, want the delivery", claims)
	}
	f.CheckClean(t)
}

// TestStoppedKeepsOrder: a stopped delivery blocks its lane like any parked one, if the handler asks for that.
func TestStoppedKeepsOrder(t *testing.T) {
	t.Parallel()
	for parked, want := range map[inbox.WhenParked][3]string{
		inbox.WhenParkedBlock: {"MANUAL_REQUIRED WAITING", "DONE MANUAL_REQUIRED WAITING", "DONE PENDING WAITING"},
		inbox.WhenParkedSkip:  {"MANUAL_REQUIRED PENDING", "DONE MANUAL_REQUIRED PENDING", "DONE PENDING WAITING"},
	} {
		f := newFixture(t)
		f.KeepOrder(t, parked)
		f.MustInsert(t, f.Ordered("a1", "a"))
		first := f.MustClaim(t, 1)[0]
		id := f.MustInsert(t, stopped(f.Ordered("a2", "a")), f.Ordered("a3", "a"))[0].ID
		f.MustInsert(t, stopped(f.Ordered("b1", "b")), f.Ordered("b2", "b"))
		f.MustRecord(t, storetest.Done(first))
		got := [3]string{f.LaneStatuses(t, "b"), f.LaneStatuses(t, "a")}
		f.CheckClean(t)
		seq := f.Value(t, `SELECT claim_seq FROM delivery WHERE id = $1`, id)
		_, err := f.Retry(t.Context(), storetest.Operator, inbox.DeliveryID{Message: id, Handler: f.HandlerID}, seq)
		got[2] = f.LaneStatuses(t, "a")
		if got != want || err != nil {
			t.Errorf("%s: as the first, as the second and after a retry: %q, %v, want %q", parked, got, err, want)
		}
	}
}

package postgres_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
)

// storeSent stores a claim's body, and reports whether the claim was current.
func (f *fixture) storeSent(t *testing.T, c inbox.Claim, body string) bool {
	t.Helper()
	ref := inbox.ClaimRef{DeliveryID: c.DeliveryID, Token: c.Token}
	stored, err := f.StoreSent(t.Context(), []inbox.SentBody{{ClaimRef: ref, Body: []byte(body)}})
	if err != nil {
		t.Fatal(err)
	}
	return len(stored) == 1
}

// TestSentBodies: each attempt in the timeline has its own body, and attempts with the same body share a row.
func TestSentBodies(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	id := f.MustInsert(t, f.NewMessage("m1"))[0].ID
	long := strings.Repeat("x", inbox.MaxSentPreview+1)
	var claims []inbox.Claim
	for _, body := range []string{"first", "", "first", long} {
		c := f.MustClaim(t, 1)[0]
		if len(claims) > 0 && f.storeSent(t, claims[0], "too late") {
			t.Error("the body of an ended claim was stored during another claim")
		}
		if body != "" && !f.storeSent(t, c, body) {
			t.Fatal("the body of a current claim wasn't stored")
		}
		result := inbox.Result{Claim: c, Verdict: inbox.VerdictRetry, Uncounted: true, Class: inbox.ClassStatus}
		if body == long {
			result = inbox.Result{Claim: c, Verdict: inbox.VerdictDone}
		}
		f.MustRecord(t, result)
		claims = append(claims, c)
		if f.storeSent(t, c, "too late") {
			t.Error("the body of an ended claim was stored")
		}
	}
	if n := f.Value(t, `SELECT count(*) FROM sent_body`); n != 2 {
		t.Errorf("%d bodies are stored, want 2", n)
	}
	timeline, err := f.Timeline(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range timeline.Events {
		if e.SentBody != nil || e.Kind == inbox.EventFailed {
			got = append(got, fmt.Sprintf("%s %.5s %d/%d", e.Kind, e.SentBody, len(e.SentBody), e.SentSize))
		}
	}
	want := []string{"failed first 5/5", "failed  0/0", "failed first 5/5", "done xxxxx 4096/4097"}
	if !slices.Equal(got, want) {
		t.Errorf("the timeline has %q, want %q", got, want)
	}
	for seq, want := range map[int64]string{0: long, claims[0].ClaimSeq: "first", claims[1].ClaimSeq: ""} {
		body, err := f.SentBody(t.Context(), claims[0].DeliveryID, seq)
		if string(body) != want || errors.Is(err, inbox.ErrNotFound) != (want == "") {
			t.Errorf("SentBody(%d) = %.10q, %v, want %.10q", seq, body, err, want)
		}
	}
}

// TestSentBodiesExpire: a body stays exactly as long as its message.
func TestSentBodiesExpire(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("done"), f.NewMessage("parked"))
	claims := f.MustClaim(t, 2)
	f.storeSent(t, claims[0], "done")
	f.storeSent(t, claims[1], "parked")
	f.MustRecord(t, inbox.Result{Claim: claims[0], Verdict: inbox.VerdictDone},
		inbox.Result{Claim: claims[1], Verdict: inbox.VerdictPermanent, Class: inbox.ClassStatus})
	f.Age(t, 40)
	f.Retain(t)
	f.MustSweep(t, retention.SweptSent, 1)
	if got := f.Texts(t, `SELECT convert_from(body, 'UTF8') FROM sent_body`); !slices.Equal(got, []string{"parked"}) {
		t.Errorf("the bodies %q are left, want that of the parked delivery", got)
	}
}

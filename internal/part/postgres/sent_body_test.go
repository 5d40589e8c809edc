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

// TestTransformHidesHandler: earlier releases claim nothing for a URL that names a function that they don't have.
func TestTransformHidesHandler(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const url, masked = "https://user:password@erp.example/in", "https://***@erp.example/in"
	change := func(edit func(*inbox.Handler)) {
		t.Helper()
		_, err := f.ChangeHandler(t.Context(), inbox.Actor{Name: "test"}, "books", func(h *inbox.Handler) error {
			edit(h)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	want := func(after, column, resolved string) {
		t.Helper()
		if got := f.Texts(t, `SELECT url FROM handler`)[0]; got != column {
			t.Errorf("after %s, earlier releases read the URL %s, want %s", after, got, column)
		}
		h, err := f.Handler(t.Context(), "books")
		if err != nil {
			t.Fatal(err)
		}
		h = f.ResolveHandler(h)
		if h.URL != resolved || h.SecretFault != "" {
			t.Errorf("after %s, the URL is %q with the fault %q, want %q", after, h.URL, h.SecretFault, resolved)
		}
	}
	change(func(h *inbox.Handler) { h.URL = url })
	change(func(h *inbox.Handler) { h.Transform = "{}" })
	want("adding a transform", "func:(upgrade)"+masked, url)
	change(func(h *inbox.Handler) { h.Paused = true })
	want("another change", "func:(upgrade)"+masked, url)
	change(func(h *inbox.Handler) { h.Transform = "" })
	want("removing the transform", masked, url)
	change(func(h *inbox.Handler) { h.Transform = "{}" })
	f.Exec(t, `UPDATE handler SET url = 'https://other.example'`)
	want("a change by an earlier release", "func:(upgrade)https://other.example", "https://other.example")
	change(func(h *inbox.Handler) {
		h.URL = url
		h.Transform = ""
		h.AsProvider = true
	})
	want("setting as_provider", "func:(upgrade)func:(upgrade)"+masked, url)
	f.Exec(t, `UPDATE handler SET url = $1`, "func:(upgrade)"+masked) // as the release with transforms writes it back
	want("a change by the release with transforms", "func:(upgrade)func:(upgrade)"+masked, url)
	change(func(h *inbox.Handler) { h.AsProvider = false })
	want("removing as_provider", masked, url)
	fifth := strings.Repeat("func:(upgrade)", 5) + masked
	change(func(h *inbox.Handler) { h.CheckAnswer = true })
	want("setting check_answer", fifth, url)
	change(func(h *inbox.Handler) { h.CheckAnswer = false })
	f.Exec(t, `UPDATE source SET keep_path = true`)
	change(func(h *inbox.Handler) { h.Sources = []string{"*"} })
	want("keep_path at one of all sources", masked, url)
	f.Exec(t, `UPDATE handler SET sources = ARRAY(SELECT name FROM source)`)
	want("naming a source with keep_path", fifth, url)
	f.Exec(t, `UPDATE source SET keep_path = false`)
	want("removing keep_path", masked, url)
	change(func(h *inbox.Handler) {
		h.URL = ""
		h.Pull = true
	})
	want("making it a pull handler", "func:(pull)", "")
}

package delivery_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestTransitions walks the tables of docs/design/states.md: each event from each status
// that it can meet, with its guards. Each row starts from a delivery that was just claimed.
func TestTransitions(t *testing.T) {
	for _, test := range []struct {
		name string
		do   func(t *testing.T, f *fixture, c inbox.Claim)
		want storetest.Row
	}{
		{
			"claim: PENDING is claimed", func(*testing.T, *fixture, inbox.Claim) {},
			storetest.Row{Status: "PROCESSING", Due: "now"},
		},
		{"claim: FAILED is claimed when it is due", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Failed(c))
			if again := f.MustClaim(t, 1); len(again) != 0 {
				t.Errorf("a delivery due in a minute was claimed")
			}
			f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
			again := f.MustClaim(t, 1)
			if len(again) != 1 || again[0].ClaimSeq <= c.ClaimSeq || again[0].Token == c.Token || again[0].RetryCount != 1 {
				t.Errorf("claimed again as %+v, want a new token, a higher fence and retry 1", again)
			}
		}, storetest.Row{Status: "PROCESSING", RetryCount: 1, Attempts: 1, Due: "now", Class: "status"}},
		{"claim: PROCESSING can't be claimed", func(t *testing.T, f *fixture, _ inbox.Claim) {
			if again := f.MustClaim(t, 1); len(again) != 0 {
				t.Errorf("claimed what is claimed")
			}
		}, storetest.Row{Status: "PROCESSING", Due: "now"}},
		{"finish: success ends it", func(t *testing.T, f *fixture, c inbox.Claim) {
			if got := f.MustRecord(t, storetest.Done(c))[0]; got.Status != inbox.Done || got.Stale {
				t.Errorf("Record = %+v, want DONE", got)
			}
		}, storetest.Row{Status: "DONE", Due: "never"}},
		{"fail: a failure with retries left", func(t *testing.T, f *fixture, c inbox.Claim) {
			if got := f.MustRecord(t, storetest.Failed(c))[0]; got.Status != inbox.Failed {
				t.Errorf("Record = %+v, want FAILED", got)
			}
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Due: "1m0s", Class: "status"}},
		{"fail: the last retry may still be used", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Failed(f.SetRetries(t, c, 1)))
		}, storetest.Row{Status: "FAILED", RetryCount: 2, Attempts: 2, Due: "1m0s", Class: "status"}},
		{"fail: a trial that fails costs no retry", func(t *testing.T, f *fixture, c inbox.Claim) {
			trial := storetest.Failed(f.SetRetries(t, c, 2))
			trial.Uncounted = true
			if got := f.MustRecord(t, trial)[0]; got.Status != inbox.Failed {
				t.Errorf("Record = %+v, want FAILED", got)
			}
		}, storetest.Row{Status: "FAILED", RetryCount: 2, Attempts: 3, Due: "1m0s", Class: "status"}},
		{"excuse: an excused failure needs no retry", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Exec(t, `UPDATE delivery SET max_retry_count = 0`)
			r := storetest.Failed(c)
			r.Excused = true
			r.AskedFor = time.Minute
			f.MustRecord(t, r)
		}, storetest.Row{Status: "PENDING", Attempts: 1, Due: "1m0s", Class: "status"}},
		{"park: a failure with none left", func(t *testing.T, f *fixture, c inbox.Claim) {
			if got := f.MustRecord(t, storetest.Failed(f.SetRetries(t, c, 2)))[0]; got.Status != inbox.ManualRequired {
				t.Errorf("Record = %+v, want MANUAL_REQUIRED", got)
			}
		}, storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Attempts: 3, Due: "never", Class: "status"}},
		{"park: a permanent failure", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
		}, storetest.Row{Status: "MANUAL_REQUIRED", Attempts: 1, Due: "never", Class: "status"}},
		{"park: parked is not claimed", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			if again := f.MustClaim(t, 1); len(again) != 0 {
				t.Errorf("claimed what is parked")
			}
		}, storetest.Row{Status: "MANUAL_REQUIRED", Attempts: 1, Due: "never", Class: "status"}},
		{"release: released before its first attempt", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Release(c))
		}, storetest.Row{Status: "PENDING", Due: "now"}},
		{"release: released before a retry", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Release(f.SetRetries(t, c, 1)))
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Due: "now", Class: "status"}},
		{"reclaim: reclaimed with retries left", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			if got := f.MustReclaim(t); len(got) != 1 || got[0].Status != inbox.Failed {
				t.Errorf("Reclaim = %+v, want one FAILED", got)
			}
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Due: "1m0s", Class: "lease_expired"}},
		{"reclaim: a lease that holds is not reclaimed", func(t *testing.T, f *fixture, _ inbox.Claim) {
			if got := f.MustReclaim(t); len(got) != 0 {
				t.Errorf("Reclaim = %+v, want none", got)
			}
		}, storetest.Row{Status: "PROCESSING", Due: "now"}},
		{"reclaim and park: reclaimed with none left", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.SetRetries(t, c, 2)
			f.Expire(t, c)
			f.MustReclaim(t)
		}, storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Attempts: 3, Due: "never", Class: "lease_expired"}},
		{"reclaim and park: reclaimed too old for its next attempt", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Exec(t, `UPDATE handler SET max_age = '59 s'`) // the backoff is a minute
			f.Expire(t, c)
			f.MustReclaim(t)
		}, storetest.Row{Status: "MANUAL_REQUIRED", Attempts: 1, Due: "never", Class: "lease_expired"}},
		{"reclaim: reclaimed young enough for it", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Exec(t, `UPDATE handler SET max_age = '1 h'`)
			f.Expire(t, c)
			f.MustReclaim(t)
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Due: "1m0s", Class: "lease_expired"}},
		{"ignore stale: success after a reclaim changes nothing", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			f.MustReclaim(t)
			if got := f.MustRecord(t, storetest.Done(c))[0]; !got.Stale {
				t.Errorf("Record = %+v, want stale", got)
			}
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Stale: 1, Due: "1m0s"}},
		{"ignore stale: a failure after another claim changes nothing", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			f.MustReclaim(t)
			f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
			f.MustClaim(t, 1)
			if got := f.MustRecord(t, storetest.Failed(c))[0]; !got.Stale {
				t.Errorf("Record = %+v, want stale", got)
			}
		}, storetest.Row{Status: "PROCESSING", RetryCount: 1, Attempts: 1, Stale: 1, Due: "now", Class: "status"}},
		{"ignore stale: success after the other's success changes nothing", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			f.MustReclaim(t)
			f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
			f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
			if got := f.MustRecord(t, storetest.Done(c))[0]; !got.Stale {
				t.Errorf("Record = %+v, want stale", got)
			}
		}, storetest.Row{Status: "DONE", RetryCount: 1, Attempts: 1, Stale: 1, Due: "never"}},
		{"ignore stale: a stale write-back is told once", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			f.MustReclaim(t)
			f.MustRecord(t, storetest.Done(c))
			if got := f.MustRecord(t, storetest.Done(c))[0]; !got.Stale {
				t.Errorf("Record = %+v, want stale", got)
			}
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Stale: 1, Due: "1m0s"}},
		{"ignore stale: success written twice is a success", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Done(c))
			if got := f.MustRecord(t, storetest.Done(c))[0]; got.Stale || got.Status != inbox.Done {
				t.Errorf("Record = %+v, want DONE", got)
			}
		}, storetest.Row{Status: "DONE", Due: "never"}},
		{"ignore stale: a failure written twice counts once", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Failed(c))
			if got := f.MustRecord(t, storetest.Failed(c))[0]; got.Stale {
				t.Errorf("Record = %+v, want FAILED", got)
			}
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Due: "1m0s", Class: "status"}},
		{"ignore stale: a late release changes nothing", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			f.MustReclaim(t)
			f.MustRecord(t, storetest.Release(c))
		}, storetest.Row{Status: "FAILED", RetryCount: 1, Attempts: 1, Due: "1m0s", Class: "lease_expired"}},
		{"discard orphan: a deleted handler's delivery is discarded", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Failed(c))
			f.discardOrphans(t, 1)
		}, storetest.Row{Status: "DISCARDED", Attempts: 1, Due: "never", Class: "status"}},
		{"discard orphan: a parked one too", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			f.discardOrphans(t, 1)
		}, storetest.Row{Status: "DISCARDED", Attempts: 1, Due: "never", Class: "status"}},
		{"discard orphan: one under way is left to its processor", func(t *testing.T, f *fixture, c inbox.Claim) {
			f.discardOrphans(t, 0)
			f.MustRecord(t, storetest.Done(c))
		}, storetest.Row{Status: "DONE", Due: "never"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.MustInsert(t, f.NewMessage("m1"))
			claims := f.MustClaim(t, 1)
			if len(claims) != 1 {
				t.Fatalf("claimed %d deliveries, want 1", len(claims))
			}
			test.do(t, f, claims[0])
			got := f.ReadRow(t, claims[0].DeliveryID)
			if test.want.Class == "" {
				got.Class = ""
			}
			if got != test.want {
				t.Errorf("got  %+v\nwant %+v", got, test.want)
			}
			f.CheckClean(t)
		})
	}
}

func (f *fixture) discardOrphans(t *testing.T, want int) {
	t.Helper()
	f.Exec(t, `UPDATE handler SET deleted_at = now()`)
	n, err := f.DiscardOrphans(t.Context(), 100)
	if err != nil || n != want {
		t.Errorf("DiscardOrphans = %d, %v, want %d", n, err, want)
	}
}

func TestIngestTransitions(t *testing.T) {
	t.Parallel()
	f := newFixture(t)

	// Create: the key is won.
	first := f.MustInsert(t, f.NewMessage("m1"))[0]
	if first.Duplicate || first.ID == 0 {
		t.Fatalf("Insert = %+v, want a new row", first)
	}
	if got := f.ReadRow(t, inbox.DeliveryID{
		Message: first.ID, Handler: f.HandlerID,
	}); got != (storetest.Row{Status: "PENDING", Due: "now"}) {
		t.Errorf("got %+v, want PENDING and due", got)
	}

	// Drop repeat: the message already exists. It is sent again with the same body and with a different one.
	if again := f.MustInsert(t, f.NewMessage("m1"))[0]; again != (inbox.Stored{ID: first.ID, Duplicate: true}) {
		t.Errorf("Insert = %+v, want a duplicate of %d", again, first.ID)
	}
	other := f.NewMessage("m1")
	other.Body = []byte("another body")
	other.BodyHash = [16]byte{1}
	if again := f.MustInsert(t, other)[0]; again != (inbox.Stored{ID: first.ID, Duplicate: true, DifferentBody: true}) {
		t.Errorf("Insert = %+v, want a duplicate of %d with another body", again, first.ID)
	}

	// Mark unrouted: no handler subscribes.
	lonely := f.NewMessage("m2")
	lonely.Routes = nil
	stored := f.MustInsert(t, lonely)[0]
	var status string
	err := f.Pool.QueryRow(t.Context(), `SELECT status FROM delivery_status WHERE id = $1`, stored.ID).Scan(&status)
	if err != nil || status != "UNROUTED" {
		t.Errorf("status = %q, %v, want UNROUTED", status, err)
	}
	f.CheckClean(t)
}

func TestClaimsSideBySide(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var messages []inbox.Message
	for i := range 200 {
		messages = append(messages, f.NewMessage(fmt.Sprint("m", i)))
	}
	f.MustInsert(t, messages...)
	type page struct {
		claims []inbox.Claim
		err    error
	}
	pages := make(chan page, 4)
	for i := range cap(pages) {
		go func() {
			token := inbox.Token{0: byte(i + 1), 6: 0x40, 8: 0x80}
			claims, _, err := f.Claim(context.Background(), storetest.Owner, token, []inbox.Want{
				{HandlerID: f.HandlerID, Free: 50, Lease: storetest.Lease},
			})
			pages <- page{claims, err}
		}()
	}
	var all []inbox.Claim
	seen := make(map[inbox.DeliveryID]bool)
	for range cap(pages) {
		p := <-pages
		if p.err != nil {
			t.Fatal(p.err)
		}
		for _, c := range p.claims {
			if seen[c.DeliveryID] {
				t.Errorf("%s was claimed twice", c.DeliveryID)
			}
			seen[c.DeliveryID] = true
			all = append(all, c)
		}
	}
	for _, c := range f.MustClaim(t, 200) {
		seen[c.DeliveryID] = true
		all = append(all, c)
	}
	if len(seen) != 200 {
		t.Errorf("claimed %d, want all 200", len(seen))
	}
	found, err := f.Messages(t.Context(), all)
	if err != nil || len(found) != 200 {
		t.Fatalf("Messages = %d, %v, want 200", len(found), err)
	}
	for _, m := range found {
		if string(m.Body) != "body of "+m.MessageID {
			t.Errorf("message %s has the body %q", m.MessageID, m.Body)
		}
	}
	f.CheckClean(t)
}

// TestWholeSchedule takes a thousand deliveries through every retry. The database's clock decides, so the test
// simulates time by moving the due times.
func TestWholeSchedule(t *testing.T) {
	t.Parallel()
	const (
		rows       = 1000
		maxRetries = 5
	)
	f := newFixture(t)
	var messages []inbox.Message
	for i := range rows {
		m := f.NewMessage(fmt.Sprint("m", i))
		m.Routes[0].MaxRetryCount = maxRetries
		messages = append(messages, m)
	}
	f.MustInsert(t, messages...)
	backoff := inbox.Backoff{Base: time.Second, Cap: 10 * time.Second}
	for attempt := range maxRetries + 1 {
		claims := f.MustClaim(t, rows+1)
		if len(claims) != rows {
			t.Fatalf("attempt %d: claimed %d, want %d", attempt+1, len(claims), rows)
		}
		results := make([]inbox.Result, len(claims))
		for i, c := range claims {
			if c.RetryCount != attempt {
				t.Fatalf("attempt %d: %s has used %d retries", attempt+1, c.DeliveryID, c.RetryCount)
			}
			results[i] = storetest.Failed(c)
			results[i].Delay = backoff.Jittered(c.RetryCount)
		}
		f.MustRecord(t, results...)
		if n := f.Value(t, `SELECT count(*) FROM delivery WHERE next_retry_time <= now()`); n != 0 {
			t.Errorf("attempt %d: %d deliveries are due in the past", attempt+1, n)
		}
		if early := f.MustClaim(t, rows); len(early) != 0 {
			t.Fatalf("attempt %d: %d were claimed before they were due", attempt+1, len(early))
		}
		f.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED'`)
	}
	if n := f.Value(t,
		`SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED' AND retry_count = 5`); n != rows {
		t.Errorf("%d parked with all retries used, want %d", n, rows)
	}
	if n := f.Value(t, `SELECT count(*) FROM attempt`); n != rows*(maxRetries+1) {
		t.Errorf("%d attempts, want the planned %d", n, rows*(maxRetries+1))
	}
	f.CheckClean(t)
}

// TestStoredAsClaimed: a delivery can be stored already claimed by its processor, with or without business keys, and
// then proceeds normally. A duplicate gets no delivery.
func TestStoredAsClaimed(t *testing.T) {
	f := newFixture(t)
	second := f.AddHandler(t, "stock")
	f.ReadVersion(t)
	hold := &inbox.Hold{Owner: storetest.Owner, Token: storetest.NewToken(), Lease: storetest.Lease}
	for _, bizKey := range []string{"", "order 1"} {
		m := f.NewMessage("m" + bizKey)
		m.BizKey = bizKey
		m.Routes[0].Hold = hold
		m.Routes = append(m.Routes, inbox.Route{HandlerID: second, MaxRetryCount: 2})
		batch := []inbox.Message{f.NewMessage("other" + bizKey), m, m}
		batch[2].Routes = slices.Clone(m.Routes)
		stored := f.MustInsert(t, batch...)
		claimed := batch[1].Routes[0]
		if claimed.ClaimSeq == 0 || batch[1].Routes[1].ClaimSeq != 0 || batch[0].Routes[0].ClaimSeq != 0 ||
			batch[2].Routes[0].ClaimSeq != 0 {
			t.Fatalf("business key %q: claims are %+v; want one, of the first route of the second message", bizKey, batch)
		}
		id := inbox.DeliveryID{Message: stored[1].ID, Handler: f.HandlerID}
		if got := f.ReadRow(t, id); got.Status != "PROCESSING" {
			t.Errorf("business key %q: the delivery is %s, want PROCESSING", bizKey, got.Status)
		}
		for _, c := range f.MustClaim(t, 10) {
			if c.DeliveryID == id {
				t.Errorf("business key %q: claimed twice", bizKey)
			}
		}
		recorded := f.MustRecord(t, storetest.Done(inbox.Claim{
			DeliveryID: id, SourceID: f.SourceID, Token: hold.Token, ClaimSeq: claimed.ClaimSeq,
			ReceivedAt: batch[1].ReceivedAt, MaxRetryCount: 2,
		}))
		if recorded[0].Stale || recorded[0].Status != inbox.Done {
			t.Errorf("business key %q: Record = %+v, want DONE", bizKey, recorded)
		}
	}
}

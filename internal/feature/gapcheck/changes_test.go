package gapcheck_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

const day = 24 * time.Hour

// TestRaisedKeyDays: the keys that were deleted under the previous limit don't come back.
func TestRaisedKeyDays(t *testing.T) {
	t.Parallel()
	for name, days := range map[string]int{"longer": 20, "unlimited": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, "stripe")
			w.Add(2, w.ago(5*day), time.Minute, "") // their keys are gone
			w.Add(2, w.ago(day), time.Minute, "")
			w.post(2, 3)
			w.change(func(s *inbox.Source) {
				s.Retention = inbox.Retention{MessageDays: 3, OutcomeDays: 3, KeyDays: 3}
				s.OnGap = inbox.OnGapStore
			})
			w.backdate(10 * day)
			w.change(func(s *inbox.Source) { s.Retention.KeyDays = 10 })
			w.change(func(s *inbox.Source) { s.Retention.KeyDays = days }) // must not lower the limit
			w.lead()
			if c := w.expect(w.scheduled(1), counts{Listed: 2, Stored: 1}); !strings.Contains(c.Note, "window was 3 days") {
				t.Errorf("the note is %q, want the previous key_days", c.Note)
			}
			w.run(inbox.GapCheck{Since: w.ago(8 * day), Store: true}, counts{Listed: 2})
		})
	}
}

// TestChangedIDs: Paddle's variants give the same event different ids.
func TestChangedIDs(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "paddle")
	w.Add(3, w.ago(time.Hour), time.Minute, "")
	w.post(0, 3)
	w.backdate(day)
	planned := inbox.GapCheck{Cause: inbox.GapByOperator, Store: true, Until: w.now.Add(5 * time.Minute)}
	w.state().Plan(&planned, w.source, 30*day)
	planned.Since = w.ago(20 * time.Minute) // so close to the change that the margin for a queued check would allow it
	w.Add(1, w.ago(10*time.Minute), 0, "")
	w.post(3, 4)
	w.change(func(s *inbox.Source) {
		s.Variant = "notifications"
		s.OnGap = inbox.OnGapStore
	})

	// A request that has read the source before the change creates its check after it.
	late, err := w.db.CreateGapCheck(t.Context(), operator, &planned)
	check(t, err)
	w.lead()
	if c := w.expect(w.await(late.ID), counts{}); !strings.Contains(c.Note, "other ids") {
		t.Errorf("the note is %q, want the change of ids", c.Note)
	}
	w.expect(w.scheduled(1), counts{})
	w.expectFetched(nil)
}

// TestSourceChanges shows which changes cancel checks, forget the checked span, and limit later checks.
func TestSourceChanges(t *testing.T) {
	t.Parallel()
	type source = inbox.Source
	settings := func(text string) func(*source) { return func(s *source) { s.Settings = json.RawMessage(text) } }
	w := newWorld(t, "stripe")
	w.Add(1, w.ago(time.Hour), 0, "")
	w.post(0, 1)
	for _, c := range []struct {
		name            string
		edit            func(*source)
		forgets, limits bool
	}{
		{"nothing", func(*source) {}, false, false},
		{"the same key", func(s *source) { s.APIKey = w.Key() }, false, false},
		{"other settings", settings(`{"ordering_key": "{json:id}"}`), false, false},
		{"key_days of a young source", func(s *source) { s.Retention.KeyDays = 0 }, false, false},
		{"key", func(s *source) { s.APIKey = "another key" }, true, false},
		{"items", settings(`{"items": {"split": false}}`), false, true},
		{"message_id", settings(`{"items": {"split": false}, "message_id": "{json:x}"}`), false, true},
		{"api_config", func(s *source) { s.APIConfig["site"] = "other" }, true, false},
		{"config", settings(`{"items": {"split": false}, "message_id": "{json:x}", "config": {"a": "b"}}`), true, false},
		{"variant", func(s *source) { s.Variant = "other" }, false, true},
		{"provider", func(s *source) { s.Provider = "square" }, true, true},
		{"provider without messages", func(s *source) {
			w.exec(`DELETE FROM inbox_key`)
			s.Provider = "stripe"
		}, true, false},
	} {
		w.exec(`UPDATE source SET comparable_from = NULL`)
		w.exec(`DELETE FROM gap_check`)
		w.change(func(*source) {})
		id := w.start(inbox.GapCheck{Since: w.ago(time.Hour)})
		w.exec(`UPDATE gap_state SET checked_from = $1, checked_until = $2`, w.ago(day), w.ago(time.Hour))
		w.change(c.edit)
		g := w.state()
		stored := w.snapshots.Current().Source("shop")
		forgets := g.CheckedFrom.IsZero() && g.CheckedUntil.IsZero()
		limits := !stored.ComparableFrom.IsZero()
		cancelled := w.read(id).Status == inbox.JobCancelled
		if forgets != c.forgets || limits != c.limits || cancelled != (c.forgets || c.limits) {
			t.Errorf("%s: forgets = %t, limits = %t, cancelled = %t; want %t, %t, %t", c.name, forgets, limits, cancelled,
				c.forgets, c.limits, c.forgets || c.limits)
		}
	}
}

// TestTypeCountsLater: the events that earlier checks have ignored are compared again, if they are still within reach.
func TestTypeCountsLater(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "stripe")
	w.Add(1, w.ago(50*day), 0, "charge.refunded") // before the source
	w.Add(2, w.ago(5*day), time.Minute, "invoice.paid")
	w.Add(1, w.ago(3*day), 0, "customer.created")
	w.Add(2, w.ago(30*time.Hour), time.Minute, "charge.refunded")
	w.Add(1, w.ago(5*time.Hour), 0, "invoice.paid")
	w.Add(1, w.ago(time.Minute), 0, "charge.refunded")
	w.backdate(40 * day)
	w.lead()
	w.expect(w.scheduled(1), counts{Listed: 6, Other: 6})
	expectIgnored := func(want time.Time) {
		t.Helper()
		if got := w.state().IgnoredFrom(w.source); !got.Equal(want) {
			t.Fatalf("IgnoredFrom = %s, want %s", got, want)
		}
	}
	expectIgnored(time.Time{})

	// The first webhook arrives. The next check learns its type, and the one after it goes back.
	w.post(7, 8)
	w.exec(`UPDATE gap_state SET scheduled_at = now() - interval '1 hour'`)
	w.expect(w.scheduled(2), counts{})
	expectIgnored(w.Time(4))
	w.exec(`UPDATE gap_state SET scheduled_at = now() - interval '5 minutes'`)
	w.expect(w.scheduled(3), counts{Listed: 3, Missing: 2, New: 2, Other: 1})
	expectIgnored(time.Time{})

	// The first check began at the limit of the list, which has moved since. But the ignored event is within reach.
	w.change(func(s *inbox.Source) { s.GapTypes = []string{"customer.*"} })
	w.expect(w.scheduled(4), counts{Listed: 4, Missing: 3, New: 1, Other: 1})
	expectIgnored(time.Time{})
	if !w.state().SkippedFrom.IsZero() {
		t.Errorf("the state is %+v, want nothing skipped", w.state())
	}

	w.change(func(s *inbox.Source) {
		s.GapTypes = []string{"invoice.*"}
		s.Retention = inbox.Retention{MessageDays: 2, OutcomeDays: 2, KeyDays: 2}
	})
	c := w.expect(w.scheduled(5), counts{Listed: 1, Missing: 1, New: 1})
	expectIgnored(time.Time{})
	if g := w.state(); !g.SkippedFrom.Equal(w.Time(1)) || !g.SkippedUntil.Equal(c.Since) {
		t.Errorf("the state is %+v, want the time from %s to %s skipped", g, w.Time(1), c.Since)
	}
}

// TestLastSourceDeleted: no later turn would delete the rows, because the runner is idle without a source.
func TestLastSourceDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "stripe")
	w.Add(2, w.ago(time.Hour), time.Minute, "")
	w.post(0, 1)
	w.backdate(day)
	w.lead()
	w.expect(w.scheduled(1), counts{Listed: 2, Missing: 1, New: 1})
	var blocked atomic.Bool
	w.OnRequest(func(r *http.Request) {
		blocked.Store(true)
		<-r.Context().Done()
	})
	w.start(inbox.GapCheck{})
	w.eventually("the check runs", blocked.Load)

	check(t, w.db.DeleteSource(t.Context(), operator, "shop", true))
	check(t, w.snapshots.Refresh(t.Context()))
	w.eventually("the source's rows are deleted", func() bool {
		var left bool
		check(t, w.pool.QueryRow(t.Context(), `SELECT EXISTS (
			SELECT FROM gap_state UNION ALL SELECT FROM gap_check UNION ALL
			SELECT FROM gap_event UNION ALL SELECT FROM gap_type)`).Scan(&left))
		return !left
	})
}

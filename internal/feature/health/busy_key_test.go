package health_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestKeyThatFallsBehind gives one key a backlog. The app has just accepted its first message.
func TestKeyThatFallsBehind(t *testing.T) {
	t.Parallel()
	const all = `UPDATE delivery SET `
	const (
		steady = all + `received_at = now() - (31 - id) * interval '4 s'`
		burst  = all + `received_at = now() - interval '70 s'`
	)
	for name, test := range map[string]struct {
		messages int
		sql      string
		head     func(inbox.Claim) inbox.Result
		inFlight bool
		before   inbox.HealthState
		behind   bool
	}{
		"messages keep coming":    {messages: 30, sql: steady, behind: true},
		"its head is in flight":   {messages: 30, sql: steady, inFlight: true, behind: true},
		"a short burst":           {messages: 30, sql: burst},
		"a long burst":            {messages: 30, sql: all + `received_at = now() - interval '6 min'`, behind: true},
		"it is still catching up": {messages: 30, sql: burst, before: inbox.HealthDegraded, behind: true},
		"only spaced messages":    {messages: 8, sql: all + `received_at = now() - interval '6 min'`},
		"a delay has just ended":  {messages: 30, sql: steady + `, not_before = now()`},
		"a replay of old ones":    {messages: 30, sql: steady + `, replayed_at = now()`},
		"its head was rejected":   {messages: 30, sql: steady, head: answers(500)},
		"its head is parked":      {messages: 30, sql: steady, head: storetest.Permanent},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			f.KeepOrder(t, inbox.WhenParkedBlock)
			messages := make([]inbox.Message, test.messages)
			for n := range messages {
				messages[n] = f.Ordered(fmt.Sprint("m", n), "orders")
			}
			f.MustInsert(t, messages...)
			f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
			if test.head != nil {
				f.MustRecord(t, test.head(f.MustClaim(t, 1)[0]))
			}
			if test.inFlight {
				f.MustClaim(t, 1)
			}
			f.Exec(t, test.sql)
			defer f.Exec(t, all+`received_at = (SELECT m.received_at FROM inbox_message AS m WHERE m.id = delivery.id)`)

			v, err := f.Vitals(t.Context(), nil)
			if err != nil {
				t.Fatal(err)
			}
			facts := health.HandlerFacts{
				HandlerStats: v.Handlers[0], Progress: v.Counts.Progress[f.HandlerID],
				DoneAt: v.At,
			}
			h := &inbox.Handler{ID: f.HandlerID, Timeout: time.Hour} // a shorter lease would seem to have been extended
			verdict := health.Handler(h, &facts, v.At, inbox.HealthRecord{State: test.before})
			if behind := verdict.Cause == health.KeyBehind; behind != test.behind {
				t.Errorf("the key is behind: %t, want %t; the facts are %+v", behind, test.behind, facts)
			}
			if test.behind && (facts.BusyKey.Behind != 28 || verdict.Trouble.Severity != "warning") {
				t.Errorf("%d wait, and the trouble is %+v; want 28 and a warning", facts.BusyKey.Behind, verdict.Trouble)
			}
			if key := progress(t, f, &inbox.Reach{Sources: []int64{f.SourceID + 1}}).BusyKey; key.Head != 0 {
				t.Errorf("another source's team sees %+v", key)
			}
		})
	}
}

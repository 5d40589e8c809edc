package health_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestHandlerInABacklog gives a handler 400 keys whose first messages have been due for ten minutes. The app answers
// some of them, and then each key gets a new message.
func TestHandlerInABacklog(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		attempts, percent, retries    int // percent of the attempts are rejected
		afterOutage, unordered, quiet bool
		want                          health.Cause
	}{
		"accepts 97%":                         {attempts: 200, percent: 3, want: health.Behind},
		"accepts 97%, after an outage":        {attempts: 200, percent: 3, afterOutage: true, want: health.Behind},
		"accepts 90%, and retries add up":     {attempts: 100, percent: 10, retries: 10, want: health.Behind},
		"accepts 30%":                         {attempts: 200, percent: 70, want: health.AttemptsFail},
		"accepts 30%, after an outage":        {attempts: 200, percent: 70, afterOutage: true, want: health.AttemptsFail},
		"accepts 30%, without order":          {attempts: 200, percent: 70, unordered: true, want: health.AttemptsFail},
		"accepts 30%, and nothing more comes": {attempts: 200, percent: 70, quiet: true, want: health.AttemptsFail},
		"nothing is attempted":                {want: health.Stalled},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			if !test.unordered {
				f.KeepOrder(t, inbox.WhenParkedBlock)
			}
			insert := func(prefix string) {
				messages := make([]inbox.Message, 400)
				for n := range messages {
					messages[n] = f.NewMessage(fmt.Sprint(prefix, n))
					if !test.unordered {
						messages[n] = f.Ordered(fmt.Sprint(prefix, n), fmt.Sprint(n))
					}
				}
				f.MustInsert(t, messages...)
			}
			answer := func(n int, result func(int, inbox.Claim) inbox.Result) {
				var results []inbox.Result
				for i, c := range f.MustClaim(t, n) {
					results = append(results, result(i, c))
				}
				f.MustRecord(t, results...)
			}
			insert("old")
			if test.afterOutage {
				answer(400, func(_ int, c inbox.Claim) inbox.Result { return answers(503)(c) })
				f.Exec(t, `UPDATE attempt SET finished_at = finished_at - interval '10 min'`)
			}
			f.Exec(t, `UPDATE inbox_message SET received_at = received_at - interval '10 min'`)
			f.Exec(t, `UPDATE delivery SET received_at = received_at - interval '10 min',
				next_retry_time = now() - interval '10 min'`)
			if test.attempts > 0 {
				answer(test.attempts, func(i int, c inbox.Claim) inbox.Result {
					if i*37%100 < test.percent {
						return answers(500)(c)
					}
					return storetest.Done(c)
				})
			}
			for range test.retries {
				f.Exec(t, `UPDATE delivery SET next_retry_time = now() - interval '1 h' WHERE status = 'FAILED'`)
				answer(test.attempts*test.percent/100, func(_ int, c inbox.Claim) inbox.Result { return answers(500)(c) })
			}
			if !test.quiet {
				insert("new")
			}
			// The keys that the app has reached are as far behind as the others.
			f.Exec(t, `UPDATE delivery SET next_retry_time = now() - interval '9 min' WHERE status = 'PENDING'`)

			v, err := f.Vitals(t.Context(), nil)
			if err != nil {
				t.Fatal(err)
			}
			facts := health.HandlerFacts{HandlerStats: v.Handlers[0], Progress: v.Counts.Progress[f.HandlerID]}
			if test.attempts > 0 {
				facts.Activity = inbox.Activity{At: v.At, DoneAt: v.At, FailedAt: v.At, Recent: "+-+"}
			}
			h := &inbox.Handler{ID: f.HandlerID, Timeout: 30 * time.Second}
			got := health.Handler(h, &facts, v.At, inbox.HealthRecord{})
			if got.Cause != test.want {
				t.Fatalf("the cause is %d, want %d; the progress is %+v", got.Cause, test.want, facts.Progress)
			}
			later := v.At.Add(time.Minute)
			if test.attempts > 0 {
				facts.At = later
				facts.DoneAt = later
				facts.FailedAt = later
			}
			trouble := health.Handler(h, &facts, later, inbox.HealthRecord{State: got.State, Wait: got.Wait}).Trouble
			if pages := trouble.Severity == "critical" && !trouble.Unproven; pages != (test.want != health.Behind) {
				t.Errorf("a minute later, the trouble is %+v", trouble)
			}
		})
	}
}

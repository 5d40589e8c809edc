package jobs_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// attempt stores a message, and records the result of its first attempt.
func (f *fixture) attempt(t *testing.T, m inbox.Message, result func(inbox.Claim) inbox.Result) int64 {
	t.Helper()
	id := f.MustInsert(t, m)[0].ID
	f.MustRecord(t, result(f.MustClaim(t, 1)[0]))
	return id
}

func (f *fixture) risks(t *testing.T, action inbox.JobAction, messages ...int64) inbox.Risks {
	t.Helper()
	filter := inbox.Filter{Status: inbox.Done, Messages: messages} // MustPlanJob sets the status of other actions
	return f.MustPlanJob(t, inbox.Job{Action: action, Filter: filter}).Risks
}

func TestARetryMayOverwriteOnlyWhatHasOvertakenIt(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.KeepOrder(t, inbox.WhenParkedSkip)
	want := func(when string, r inbox.Risks, handlers ...string) {
		t.Helper()
		if !slices.Equal(r.MayOverwrite, handlers) {
			t.Errorf("%s: MayOverwrite = %v, want %v", when, r.MayOverwrite, handlers)
		}
	}

	before := f.attempt(t, f.Ordered("before", "a"), storetest.Done)
	first := f.attempt(t, f.Ordered("first", "a"), storetest.Permanent)
	f.attempt(t, f.Ordered("of another key", "b"), storetest.Done)
	second := f.attempt(t, f.Ordered("second", "a"), storetest.Permanent)
	want("nothing newer was accepted", f.risks(t, inbox.JobRetry, first, second))
	want("a replay", f.risks(t, inbox.JobReplay, before), "books")

	f.MustInsert(t, f.Ordered("newer", "a"))
	want("a newer one waits", f.risks(t, inbox.JobRetry, first))
	claim := f.MustClaim(t, 1)[0]
	want("a newer one is in flight", f.risks(t, inbox.JobRetry, first), "books")
	f.MustRecord(t, storetest.Done(claim))
	want("a newer one was accepted", f.risks(t, inbox.JobRetry, first), "books")
	want("a discard", f.risks(t, inbox.JobDiscard, first))

	last := f.attempt(t, f.Ordered("last", "a"), storetest.Permanent)
	want("only the last one", f.risks(t, inbox.JobRetry, last))
	want("the last one and an older one", f.risks(t, inbox.JobRetry, second, last), "books")

	f.Exec(t, `UPDATE delivery SET last_class = 'late' WHERE id = $1`, first)
	want("a late one", f.risks(t, inbox.JobRetry, first))
}

func TestARetryMayRepeatWork(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	refused := f.attempt(t, f.NewMessage("refused"), storetest.Permanent)
	slow := f.attempt(t, f.NewMessage("slow"), storetest.Permanent)
	odd := f.attempt(t, f.NewMessage("odd"), storetest.Permanent)
	// Only a stored attempt shows the timeout, and only the delivery shows the 200, as after retention.
	f.Exec(t, `UPDATE attempt SET class = 'timeout' WHERE id = $1`, slow)
	f.Exec(t, `UPDATE delivery SET last_response_status = 200 WHERE id = $1`, odd)

	for name, test := range map[string]struct {
		messages []int64
		want     []inbox.RepeatCause
	}{
		"a refusal":          {[]int64{refused}, nil},
		"an earlier timeout": {[]int64{refused, slow}, []inbox.RepeatCause{inbox.RepeatTimeout}},
		"the status 200":     {[]int64{odd}, []inbox.RepeatCause{inbox.RepeatAnswered200}},
		"both":               {[]int64{slow, odd}, []inbox.RepeatCause{inbox.RepeatTimeout, inbox.RepeatAnswered200}},
	} {
		if got := f.risks(t, inbox.JobRetry, test.messages...).MayRepeat["books"]; !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: MayRepeat = %v, want %v", name, got, test.want)
		}
	}
}

func TestADryRunThatStopsEarlyAssumesTheWorst(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.AddHandler(t, "other")
	f.ReadVersion(t)
	f.ParkMany(t, "m", 600)

	plan := f.MustPlanJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{HandlerID: f.HandlerID}, PlanTime: 1})
	want := map[string][]inbox.RepeatCause{"books": {inbox.RepeatUnchecked}}
	if !plan.AtLeast || !reflect.DeepEqual(plan.Risks.MayRepeat, want) {
		t.Errorf("AtLeast = %t and MayRepeat = %v, want true and %v", plan.AtLeast, plan.Risks.MayRepeat, want)
	}
}

package relaystate_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/relaystate"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestQueueRefusal(t *testing.T) {
	t.Parallel()
	const cause = "the key can't be used"
	f := storetest.New(t)
	ctx := t.Context()
	refusals := relaystate.NewDB(f.DB.Pool())
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	sources, err := f.Sources(ctx)
	must(err)
	source := (&inbox.Snapshot{Sources: sources}).SourceByID(f.SourceID)
	want := func(when, wantCause string) (problem string) {
		t.Helper()
		got, err := refusals.QueueRefusal(ctx, source.ID)
		must(err)
		_, problem, err = f.QueueLease(ctx, source.ID, "a", time.Hour)
		must(err)
		if got != wantCause || !strings.HasSuffix(problem, wantCause) || (wantCause == "" && problem != "") {
			t.Errorf("%s, the refusal is %q and the problem %q, want %q", when, got, problem, wantCause)
		}
		return problem
	}
	want("at first", "")
	must(refusals.SaveQueueRefusal(ctx, source, cause))
	for _, state := range []inbox.QueueState{{Problem: "down"}, {Problem: "down"}, {CountError: "slow"}, {Lag: 3}} {
		_, err = f.SaveQueueState(ctx, source.ID, state)
		must(err)
		if got := want("after a report", cause); strings.Count(got, "down") != strings.Count(state.Problem, "down") {
			t.Errorf("after the report %+v, the problem is %q", state, got)
		}
	}
	must(refusals.EndQueueRefusal(ctx, source.ID))
	want("after its end", "")

	must(refusals.SaveQueueRefusal(ctx, source, cause))
	want("just after a count", cause)
	_, err = f.ChangeSource(ctx, inbox.Actor{Name: "ann"}, source.Name, func(*inbox.Source, time.Time) error {
		return nil
	})
	must(err)
	want("after a change", "")
	must(refusals.SaveQueueRefusal(ctx, source, cause))
	want("after a report of the former reader", "")

	f.Exec(t, `UPDATE queue_state SET problem = 'messages were refused, and none has been stored since: ' || $1`, cause)
	_, err = f.SaveQueueState(ctx, source.ID, inbox.QueueState{})
	must(err)
	want("after a refusal that 0.4.7 has stored, and a count", cause)
}

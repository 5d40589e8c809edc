package health_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func progress(t *testing.T, f *storetest.Fixture, within *inbox.Reach) tally.Progress {
	t.Helper()
	v, err := f.Vitals(t.Context(), within)
	if err != nil {
		t.Fatal(err)
	}
	return v.Counts.Progress[f.HandlerID]
}

func TestProgress(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	f.KeepOrder(t, inbox.WhenParkedBlock)
	for n, result := range []func(inbox.Claim) inbox.Result{
		storetest.Done, storetest.Permanent, storetest.Done, storetest.Permanent, storetest.Done, nil,
	} {
		f.MustInsert(t, f.Ordered(fmt.Sprint("m", n), fmt.Sprint(n)))
		if c := f.MustClaim(t, 1)[0]; result != nil {
			f.MustRecord(t, result(c))
		}
	}
	f.MustInsert(t, f.Ordered("behind a failure", "1"), f.Ordered("behind an attempt", "5"))
	f.Exec(t, `UPDATE outcome SET attempts = 2 WHERE ordering_key = '4'`)
	f.Exec(t, `UPDATE delivery SET retry_count = 1, lease_until = claimed_at + '1 h' WHERE status = 'PROCESSING'`)
	f.Exec(t, `UPDATE delivery SET received_at = received_at - interval '40 s'`)
	defer f.Exec(t, `UPDATE delivery SET received_at = received_at + interval '40 s'`)
	want := tally.Progress{
		Retrying: 1, LongestLease: time.Hour, Through: 1, Missed: 4, Waiting: 2, Stuck: 2, Successes: 3, Failures: 2,
	}
	if got := progress(t, f, nil); got != want {
		t.Errorf("the progress is %+v, want %+v", got, want)
	}
	if got := progress(t, f, &inbox.Reach{Sources: []int64{f.SourceID + 1}}); got != (tally.Progress{}) {
		t.Errorf("another source's team sees %+v", got)
	}
}

func TestProgressSeesTimeouts(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	for n, class := range []inbox.Class{inbox.ClassStatus, inbox.ClassStatus, inbox.ClassTimeout} {
		f.MustInsert(t, f.NewMessage(fmt.Sprint("m", n)))
		failed := storetest.Failed(f.MustClaim(t, 1)[0])
		failed.Class = class
		failed.Delay = time.Hour
		f.MustRecord(t, failed)
		if got := progress(t, f, nil).TimesOut; got != (class == inbox.ClassTimeout) {
			t.Errorf("after a failure of the class %s, TimesOut is %t", class, got)
		}
	}
}

// Every second message fails, and every second one is in the sample.
func TestProgressOfManyMessages(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	messages := make([]inbox.Message, 6000)
	for n := range messages {
		messages[n] = f.NewMessage(fmt.Sprint(n))
	}
	f.MustInsert(t, messages...)
	f.Exec(t, `UPDATE delivery SET status = 'FAILED', last_class = 'status' WHERE id % 2 = 0`)
	if got := progress(t, f, nil).Missed; got < 1300 || got > 1700 {
		t.Errorf("%d messages of the sample were missed, want about 1500", got)
	}
}

func TestFailingTypes(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	for n, step := range []struct {
		messageType string
		result      func(inbox.Claim) inbox.Result
		want        string
	}{
		{"unknown", answers(400), "{[] false [] [] false}"},
		{"paid", storetest.Done, "{[] false [] [] false}"},
		{"unknown", answers(400), "{[unknown] true [unknown] [1] false}"},
		{"paid", answers(400), "{[unknown paid] false [unknown] [1] false}"},
		{"shipped", storetest.Done, "{[unknown paid] true [unknown] [1] false}"},
		{"unknown", answers(500), "{[unknown paid] true [] [1] false}"}, // the app's database may be down
	} {
		m := f.NewMessage(fmt.Sprint(n))
		m.MessageType = step.messageType
		f.MustInsert(t, m)
		result := step.result(f.MustClaim(t, 1)[0])
		result.Delay = time.Hour
		f.MustRecord(t, result)
		v, err := f.Vitals(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(v.Counts.Types[f.HandlerID]); got != step.want {
			t.Errorf("after message %d, the types are %s, want %s", n, got, step.want)
		}
	}
}

// answers returns a failure with the status.
func answers(status int) func(inbox.Claim) inbox.Result {
	return func(c inbox.Claim) inbox.Result {
		r := storetest.Failed(c)
		r.ResponseStatus, r.Error, r.Delay = status, fmt.Sprint("answered ", status), time.Hour
		return r
	}
}

func TestTheUsualAnswerIsNamed(t *testing.T) {
	t.Parallel()
	for usual, statuses := range map[int][]int{500: {500, 500, 429}, 429: {429, 429, 500}} {
		f := storetest.New(t)
		for n, status := range statuses {
			f.MustInsert(t, f.NewMessage(fmt.Sprint(n)))
			f.MustRecord(t, answers(status)(f.MustClaim(t, 1)[0]))
		}
		v, err := f.Vitals(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		named, throttled := v.Failures[0].Error, v.Counts.Types[f.HandlerID].Throttled
		if named != fmt.Sprint("answered ", usual) || throttled != (usual == 429) {
			t.Errorf("after %v, the failure is %q, and Throttled is %t", statuses, named, throttled)
		}
	}
}

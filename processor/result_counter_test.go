package processor

import (
	"context"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

type fakeResults struct {
	err    error
	sum    inbox.Results
	recent string
}

func (f *fakeResults) CountResults(_ context.Context, results []inbox.Results) error {
	if f.err != nil {
		return f.err
	}
	for _, n := range results {
		f.sum.Done, f.sum.Failed, f.sum.Parked = f.sum.Done+n.Done, f.sum.Failed+n.Failed, f.sum.Parked+n.Parked
		f.recent += n.Recent
	}
	return nil
}

// A report that the store rejects is repeated the next time. An event that changed nothing is never reported.
func TestTallyOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	store := &fakeResults{err: inbox.ErrUnavailable}
	counted := &newRecorder(Config{Results: store}).resultCounter
	done := inbox.Result{Verdict: inbox.VerdictDone}
	released := inbox.Result{Verdict: inbox.VerdictRelease}
	retried := inbox.Result{Verdict: inbox.VerdictRetry}
	counted.add([]inbox.Result{done, done, released, retried},
		[]inbox.Recorded{{Status: inbox.Done}, {Stale: true}, {Status: inbox.Pending}, {Status: inbox.Failed}})
	_ = counted.flush(t.Context())
	counted.add([]inbox.Result{retried}, []inbox.Recorded{{Status: inbox.ManualRequired}})
	store.err = nil
	_ = counted.flush(t.Context())
	_ = counted.flush(t.Context())
	if want := (inbox.Results{Done: 1, Failed: 1, Parked: 1}); store.sum != want {
		t.Errorf("the store was told of %+v, want %+v", store.sum, want)
	}
}

func TestTallyKeepsTheOrderOfRecentResults(t *testing.T) {
	t.Parallel()
	store := &fakeResults{err: inbox.ErrUnavailable}
	counted := &newRecorder(Config{Results: store}).resultCounter
	add := func(status inbox.Status, source int64, retries, answer int) {
		result := inbox.Result{
			Verdict: inbox.VerdictRetry, Class: inbox.ClassStatus, ResponseStatus: answer,
			SourceID:   source,
			RetryCount: retries,
		}
		counted.add([]inbox.Result{result}, []inbox.Recorded{{Status: status}})
	}
	for range inbox.RecentAttempts {
		add(inbox.Done, 1, 0, 200)
	}
	add(inbox.Failed, 2, 0, 500)
	_ = counted.flush(t.Context())
	add(inbox.Done, 1, 0, 200)
	add(inbox.Failed, 2, 1, 500) // the handler refuses the same message again
	add(inbox.Failed, 2, 2, 503)
	store.err = nil
	_ = counted.flush(t.Context())
	if want := "++++++++++++++++-+r-"; store.recent != want {
		t.Errorf("the recent results are %s, want %s", store.recent, want)
	}
}

package leader

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
)

// slowSecond is a database on which the second handler uses up the time of each run.
type slowSecond struct {
	Store
	served []int64
}

func (f *slowSecond) RetryEarly(ctx context.Context, handler int64, _ int) (int, error) {
	if handler == 2 {
		<-ctx.Done()
	}
	if ctx.Err() == nil {
		f.served = append(f.served, handler)
	}
	return 0, ctx.Err()
}

func TestASlowHandlerStarvesNoOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &slowSecond{}
		snapshot := &inbox.Snapshot{}
		for id := range int64(4) {
			h := &inbox.Handler{ID: id + 1}
			h.PassRejected = true
			snapshot.Handlers = append(snapshot.Handlers, h)
		}
		l := New(Config{Store: f, Snapshots: fixed{snapshot}, Registerer: prometheus.NewRegistry()})
		for range 3 {
			ctx, cancel := context.WithTimeout(t.Context(), turnTimeout)
			if _, err := l.retryEarly(ctx); err == nil {
				t.Error("a run that has met its time limit reports no error")
			}
			cancel()
		}
		if want := []int64{1, 3, 4, 1, 3, 4, 1}; !slices.Equal(f.served, want) {
			t.Errorf("three runs served the handlers %v, want %v", f.served, want)
		}
	})
}

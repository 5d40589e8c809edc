package processor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A change of a handler's URL ends the waits of the failures that it finds in the database. It can't find an attempt
// that is in flight, a result that isn't committed yet, or an attempt of an instance that hasn't loaded the change. So
// each instance remembers its recent failures, and ends their waits when it sees the new URL.

// WaitStore ends the waits that a handler's former URL has caused.
type WaitStore interface {
	// EndWaits makes the deliveries due whose latest attempts were these. It is safe to repeat.
	EndWaits(ctx context.Context, handler int64, failed []inbox.AttemptRef) error
}

// rememberFailures must exceed the time from a change's search for failures until this instance has loaded the change.
// That is a second or two, but an apply commits only after its last handler.
const rememberFailures = time.Minute

// hasNewURL reports whether a handler's URL has changed. is may be nil, if the handler was deleted.
func hasNewURL(was, is *inbox.Handler) bool {
	return is != nil && is != was && is.WholeURL() != was.WholeURL()
}

// failure is a failed attempt whose result is committed.
type failure struct {
	inbox.AttemptRef
	recordedAt time.Time
}

// recentFailures has the failures of this instance, oldest first, by the version of the handler that they went to.
type recentFailures struct {
	mu sync.Mutex
	of map[*inbox.Handler][]failure
}

// add remembers the failures among committed results.
func (f *recentFailures) add(results []inbox.Result) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.of == nil {
		f.of = make(map[*inbox.Handler][]failure)
	}

	now := time.Now()
	for i := range results {
		if r := &results[i]; r.SentTo != nil {
			attempt := inbox.AttemptRef{Message: r.Message, ClaimSeq: r.ClaimSeq}
			f.of[r.SentTo] = append(f.of[r.SentTo], failure{attempt, now})
		}
	}
}

// atFormerURLs returns the attempts that went to a former URL. It forgets the other failures when they are old.
func (f *recentFailures) atFormerURLs(current *inbox.Snapshot) map[*inbox.Handler][]inbox.AttemptRef {
	f.mu.Lock()
	defer f.mu.Unlock()

	found := make(map[*inbox.Handler][]inbox.AttemptRef)
	oldest := time.Now().Add(-rememberFailures)
	for h, failures := range f.of {
		if hasNewURL(h, current.Handler(h.ID)) {
			for _, failed := range failures {
				found[h] = append(found[h], failed.AttemptRef)
			}
			continue
		}

		old, _ := slices.BinarySearchFunc(failures, oldest, func(failed failure, t time.Time) int {
			return failed.recordedAt.Compare(t)
		})
		f.drop(h, old)
	}
	return found
}

// forget removes the oldest n failures of a handler.
func (f *recentFailures) forget(h *inbox.Handler, n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.drop(h, n)
}

// drop is like forget, for a caller that has the lock.
func (f *recentFailures) drop(h *inbox.Handler, n int) {
	f.of[h] = f.of[h][n:]
	if len(f.of[h]) == 0 {
		delete(f.of, h)
	}
}

// endFormerWaits ends the waits after this instance's failures at former URLs. After an error, they stay for the next
// call.
func (p *Processor) endFormerWaits(ctx context.Context) error {
	failures := &p.recorder.failures

	var errs []error
	for h, failed := range failures.atFormerURLs(p.cfg.Snapshots.Current()) {
		if err := p.cfg.Waits.EndWaits(ctx, h.ID, failed); err != nil {
			errs = append(errs, err)
			continue
		}
		failures.forget(h, len(failed))
	}
	return errors.Join(errs...)
}

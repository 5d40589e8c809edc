package processor

import (
	"context"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ResultStore sums the counts of attempt results from all instances.
type ResultStore interface {
	CountResults(ctx context.Context, results []inbox.Results) error
}

const (
	resultFlushInterval = 5 * time.Second // how often an instance writes its counts to the store
	resultFlushTimeout  = 5 * time.Second
)

// resultCounter counts recorded results in memory and periodically writes the counts to the store. If the instance is
// killed, the counts since the last write are lost.
type resultCounter struct {
	store ResultStore

	mu     sync.Mutex
	counts map[[2]int64]*inbox.Results // by source id and handler id
	recent map[int64]recentResults     // by handler id
}

// recentResults are a handler's latest results, in the format of inbox.Activity.
type recentResults struct {
	letters    []byte
	unanswered bool
}

// add counts the results of a recorded batch.
func (t *resultCounter) add(batch []inbox.Result, recorded []inbox.Recorded) {
	if t.store == nil {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	for i, rec := range recorded {
		if rec.Stale || batch[i].Verdict == inbox.VerdictRelease {
			continue
		}

		n := t.entry(batch[i].SourceID, batch[i].DeliveryID.Handler)
		switch rec.Status {
		case inbox.Done:
			n.Done++
		case inbox.ManualRequired:
			n.Parked++
		default:
			n.Failed++
		}

		unanswered := rec.Status != inbox.Done && !retries.Classify(&batch[i]).IsAnswer()
		t.appendRecent(n.HandlerID, resultLetter(&batch[i], rec.Status), unanswered)
	}
}

// resultLetter returns the letter that represents an attempt in the handler's recent results.
func resultLetter(r *inbox.Result, status inbox.Status) string {
	switch {
	case status == inbox.Done:
		return inbox.AttemptDone
	case r.Class == inbox.ClassLate:
		return "" // nothing was sent
	case retries.Classify(r).IsAnswer() && (r.RetryCount > 0 || r.Early):
		return inbox.AttemptRefused
	}
	return inbox.AttemptFailed
}

// appendRecent appends letters to a handler's recent results. The caller must lock t.mu.
func (t *resultCounter) appendRecent(handler int64, results string, unanswered bool) {
	if results == "" {
		return
	}

	if t.recent == nil {
		t.recent = make(map[int64]recentResults)
	}
	letters := append(t.recent[handler].letters, results...)
	t.recent[handler] = recentResults{letters[max(len(letters)-inbox.RecentAttempts, 0):], unanswered}
}

// entry returns the counts for a source and handler, and creates them if necessary. The caller must lock t.mu.
func (t *resultCounter) entry(source, handler int64) *inbox.Results {
	key := [2]int64{source, handler}
	n := t.counts[key]
	if n == nil {
		n = &inbox.Results{SourceID: source, HandlerID: handler}
		t.counts[key] = n
	}
	return n
}

// flush writes the counts to the store. If that fails, it keeps them for the next flush.
func (t *resultCounter) flush(ctx context.Context) error {
	t.mu.Lock()
	counts := make([]inbox.Results, 0, len(t.counts))
	for _, n := range t.counts {
		n.Recent = string(t.recent[n.HandlerID].letters)
		n.Unanswered = t.recent[n.HandlerID].unanswered
		delete(t.recent, n.HandlerID)
		counts = append(counts, *n)
	}
	clear(t.counts)
	t.mu.Unlock()
	if len(counts) == 0 {
		return nil
	}

	err := t.store.CountResults(ctx, counts)
	if err == nil {
		return nil
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	for _, n := range counts {
		sum := t.entry(n.SourceID, n.HandlerID)
		sum.Done += n.Done
		sum.Failed += n.Failed
		sum.Parked += n.Parked

		newer := t.recent[n.HandlerID]
		delete(t.recent, n.HandlerID)
		t.appendRecent(n.HandlerID, n.Recent, n.Unanswered)
		t.appendRecent(n.HandlerID, string(newer.letters), newer.unanswered)
	}
	return err
}

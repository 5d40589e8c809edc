package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

var errDifferentRefused = fmt.Errorf("%w: can't quarantine a request with a different body", inbox.ErrUnavailable)

// differentWriter commits records with different bodies to the quarantine. They are authentic and will be acknowledged,
// so the quarantine's limits don't apply. Callers that arrive during a commit share the next one. So a flood needs only
// one connection, and leaves the others to the flushers.
type differentWriter struct {
	cfg  *Config
	turn chan struct{} // has a value while one of the callers is writing

	mu      sync.Mutex // guards waiting
	waiting []*differentWrite
}

// differentWrite is one call of commit.
type differentWrite struct {
	records []inbox.Quarantined
	done    chan error // gets the result; buffered
}

// commit returns nil once the records are stored. timeout limits the wait for another caller's commit, and ctx's
// cancellation is ignored.
func (w *differentWriter) commit(ctx context.Context, records []inbox.Quarantined, timeout <-chan time.Time) error {
	if len(records) == 0 {
		return nil
	}
	if w.cfg.Quarantine == nil {
		return errNoQuarantine
	}

	own := &differentWrite{records, make(chan error, 1)}
	w.mu.Lock()
	w.waiting = append(w.waiting, own)
	w.mu.Unlock()

	for {
		select {
		case err := <-own.done:
			return err
		case <-timeout:
			w.withdraw(own)
			return errCommitTimeout
		case w.turn <- struct{}{}:
			if len(own.done) == 0 {
				w.writeWaiting(context.WithoutCancel(ctx))
			}
			<-w.turn
		}

		if len(own.done) > 0 {
			return <-own.done
		}
	}
}

func (w *differentWriter) withdraw(own *differentWrite) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting = slices.DeleteFunc(w.waiting, func(other *differentWrite) bool { return other == own })
}

// writeWaiting stores the records of the callers that have waited longest, and gives each the result.
func (w *differentWriter) writeWaiting(ctx context.Context) {
	w.mu.Lock()
	var (
		writes  []*differentWrite
		records []inbox.Quarantined
	)
	for len(w.waiting) > 0 && w.batchLength(records) == len(records) {
		writes = append(writes, w.waiting[0])
		records = append(records, w.waiting[0].records...)
		w.waiting = slices.Delete(w.waiting, 0, 1)
	}
	w.mu.Unlock()

	var err error
	for len(records) > 0 && err == nil {
		n := w.batchLength(records)
		err = w.store(ctx, records[:n])
		records = records[n:]
	}
	for _, write := range writes {
		write.done <- err
	}
}

// batchLength returns how many of the first records fit into one commit. The first always does.
func (w *differentWriter) batchLength(records []inbox.Quarantined) int {
	bytes := 0
	for n := range records {
		bytes += len(records[n].Body)
		if n == w.cfg.BatchRows || bytes > w.cfg.BatchBytes {
			return max(n, 1)
		}
	}
	return len(records)
}

// store gives each commit its own timeout. With a shared one, a large batch could time out on every retry.
func (w *differentWriter) store(ctx context.Context, records []inbox.Quarantined) error {
	ctx, cancel := context.WithTimeout(ctx, w.cfg.CommitTimeout)
	defer cancel()

	err := w.cfg.Quarantine.QuarantineDifferent(ctx, records...)
	if errors.Is(err, inbox.ErrRefused) {
		return errDifferentRefused // not ErrRefused: a 422 would blame the message, which is valid
	}
	return err
}

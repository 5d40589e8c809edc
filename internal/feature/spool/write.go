package spool

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	fileBytes = 1 << 20 // a file takes no more requests at this size
	writers   = 4       // files that are written concurrently

	// Each file costs a write, a read and a deletion. So that taking in outruns live traffic, an instance begins a file
	// with fewer than manyRequests only after a gap. The first request after a quiet time doesn't wait.
	manyRequests = 32
	bucketGap    = 100 * time.Millisecond
	folderGap    = 10 * time.Millisecond

	// nextTry is when a second try to write a file begins, and doubles with each try. A store that has lost a node may
	// leave one connection hanging, and answer on the next. The earlier try goes on, because the store may only be busy.
	nextTry  = 2 * time.Second
	tries    = 4
	tryPause = 50 * time.Millisecond
)

var (
	errStopped = errors.New("the instance is shutting down")
	errLate    = errors.New("the spool didn't confirm the write in time")
)

// write is a request that waits for its file.
type write struct {
	request *Request
	gap     time.Duration // after the previous file
	done    chan error
}

// Write returns nil when the request is durably stored. It waits for at most limit. After an error the request may
// still be stored. The caller must not change it any more.
func (s *Spool) Write(r *Request, limit time.Duration) error {
	if err := s.refusal(); err != nil {
		return err
	}
	s.noteTrouble()

	w := &write{r, s.gap(limit), make(chan error, 1)}
	timeout := time.NewTimer(limit)
	defer timeout.Stop()

	select {
	case s.writes <- w:
	case <-s.stopped:
		return errStopped
	case <-timeout.C:
		return errLate
	}

	select {
	case err := <-w.done:
		return err
	case <-timeout.C:
		return errLate
	}
}

// gap is longer in a slow bucket, which may be slow because it gets too many files.
func (s *Spool) gap(limit time.Duration) time.Duration {
	if s.cfg.isFolder() {
		return folderGap
	}
	return max(bucketGap, min(s.callTime(), slowestCall, limit/5))
}

// runWriter groups the waiting requests into files.
func (s *Spool) runWriter(ctx context.Context) {
	var (
		running  sync.WaitGroup
		ended    = make(chan struct{}, writers)
		inFlight int
		batch    []*write
		size     int
		gap      time.Duration // the shortest of the batch
		began    time.Time     // the previous file
	)
	defer running.Wait()
	defer close(s.stopped)

	for {
		var gapEnds <-chan time.Time
		switch rest := gap - time.Since(began); {
		case len(batch) == 0 || inFlight == writers:
		case rest > 0 && len(batch) < manyRequests && size < fileBytes:
			gapEnds = time.After(rest)
		default:
			writes := batch
			running.Go(func() {
				s.writeFile(ctx, writes)
				ended <- struct{}{}
			})
			inFlight++
			batch = nil
			size = 0
			began = time.Now()
		}

		more := s.writes
		if size >= fileBytes {
			more = nil
		}
		select {
		case w := <-more:
			if len(batch) == 0 || w.gap < gap {
				gap = w.gap
			}
			batch = append(batch, w)
			size += w.request.size()
		case <-gapEnds:
		case <-ended:
			inFlight--
		case <-ctx.Done():
			finish(batch, errStopped)
			return
		}
	}
}

func finish(writes []*write, err error) {
	for _, w := range writes {
		w.done <- err
	}
}

func (s *Spool) writeFile(ctx context.Context, writes []*write) {
	requests := make([]*Request, len(writes))
	for i, w := range writes {
		requests[i] = w.request
	}

	content, err := encode(s.cfg.Keys, ofRequests, requests)
	if err == nil {
		// The machine's clock orders the files. The estimate of the database's clock jitters by milliseconds.
		at := time.Now()
		// Each try has its own name, because a store may lock the name for a try that hangs. If that try succeeds later,
		// its requests are duplicates.
		name := func() string { return nameOf(waitingFolder, at, newID(), len(requests), len(content)) }
		err = s.putPatiently(ctx, name, content)
	}

	s.setBroken(err)
	if err != nil {
		finish(writes, fmt.Errorf("write to the spool: %w", err))
		return
	}

	s.bytes.Add(int64(len(content)))
	s.metrics.written.Add(float64(len(requests)))
	s.used.Store(true)
	s.noteTrouble()

	finish(writes, nil)
	signal(s.wake)
}

func (s *Spool) putPatiently(ctx context.Context, name func() string, content []byte) (err error) {
	defer s.timeCall(time.Now())
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	results := make(chan error, tries)
	for try := range tries {
		running.Go(func() { results <- s.cfg.Store.Put(ctx, name(), content) })

		var late <-chan time.Time
		if !s.cfg.isFolder() { // there, a second try would wait for the same disk
			late = time.After(nextTry << try * time.Duration(1+len(content)/(8*fileBytes)))
		}
		select {
		case err = <-results:
			if err == nil || !periodic.Sleep(ctx, tryPause) {
				return err
			}
		case <-late:
			err = errLate
		}
	}
	return err
}

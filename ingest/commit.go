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

// Store is the database access that ingest needs.
type Store interface {
	// Insert commits the batch in one transaction, and reports for each message whether it was stored or is a duplicate.
	// The batch succeeds or fails as a whole. After inbox.ErrStaleSnapshot or inbox.ErrRefused, nothing was written.
	// After any other error, the batch may or may not have been committed.
	Insert(ctx context.Context, version int64, batch []inbox.Message) ([]inbox.Stored, error)
}

// Snapshots provides the current sources and handlers.
type Snapshots interface {
	Current() *inbox.Snapshot
	Refresh(ctx context.Context) error
	// Hold refreshes the snapshot, and blocks changes to sources and handlers until release is called.
	Hold(ctx context.Context) (release func(), err error)
}

// Express is called before messages are stored. It may set Hold on their routes, so that the insert also claims those
// deliveries. The returned function is called exactly once with the result of the insert, or with nil if the insert
// failed or its outcome is unknown.
type Express func(snapshot *inbox.Snapshot, messages []inbox.Message) (stored func([]inbox.Stored))

func noExpress(*inbox.Snapshot, []inbox.Message) func([]inbox.Stored) { return func([]inbox.Stored) {} }

// errIntakeFull means that the limit on the number or the memory of waiting requests is reached.
var errIntakeFull = fmt.Errorf("the intake is full: %w", inbox.ErrUnavailable)

// errCommitTimeout means that the commit didn't finish before the request had to be answered.
var errCommitTimeout = fmt.Errorf("wait for the commit: %w: %w", inbox.ErrUnavailable, context.DeadlineExceeded)

// submission contains the messages of one request, or of one batch from an outbox or queue, while they wait for a
// commit. They are committed in one transaction unless the submission is large; see submitLarge.
type submission struct {
	source   *inbox.Source
	messages []inbox.Message
	version  int64 // version of the snapshot that was used to route the messages
	bytes    int
	spooled  bool   // it comes from the spool
	retryKey string // see retryKey; only a Recheck sets it

	// The flusher sets stored and err, and then closes done. Other goroutines must not access them before that.
	stored []inbox.Stored
	err    error
	done   chan struct{}
}

// committer groups submissions into shared transactions (group commit). It uses no timer: an idle flusher takes the
// waiting submissions immediately. So a single request is not delayed, and batches grow when commits get slower.
//
// While a batch is in flight, the next batch starts only when it is at least as large and has at least
// minConcurrentRows messages, or is full. The database can then execute one batch while it commits another. Without
// this rule, the second flusher would take each new request alone and batches would stay small.
type committer struct {
	cfg     Config
	metrics *metrics

	large         largeSubmissions
	largePartSlot chan struct{} // a semaphore; one part of a large submission is committed at a time

	mu       sync.Mutex
	changed  *sync.Cond    // signals changes to the fields below
	waiting  []*submission // in order of arrival
	rows     int           // number of messages in waiting
	inFlight int           // number of messages that are being committed
	closed   bool          // no more submissions will arrive
}

func newCommitter(cfg Config, m *metrics) *committer {
	c := &committer{cfg: cfg, metrics: m, largePartSlot: make(chan struct{}, 1)}
	c.changed = sync.NewCond(&c.mu)
	return c
}

// minConcurrentRows is the smallest batch that gets its own statement while another statement is in flight. For a
// smaller batch it is cheaper to wait for the other commit.
const minConcurrentRows = 64

// errReroute returns a submission to its submitter to be routed again. Sources or handlers have changed, so handlers'
// expressions must be evaluated again. Doing that in a flusher would delay other submissions.
var errReroute = errors.New("the messages must be routed again")

// errChanging means that routing was retried maxReroutes times because sources or handlers kept changing.
var errChanging = fmt.Errorf("%w: sources and handlers change faster than they can be read", inbox.ErrUnavailable)

// submit waits until s is committed or refused, or until timeout fires. After a timeout it returns errCommitTimeout,
// the commit continues, and s.done is closed when it ends. After any inbox.ErrUnavailable, s may or may not be
// committed.
//
// submit deliberately takes no context. net/http cancels a request's context when the sender closes its half of the
// connection, which doesn't mean that the sender has withdrawn the message. So inboxd stores some messages whose
// senders get no answer, or a 503. These senders retry, and the retry is a duplicate.
func (c *committer) submit(s *submission, timeout <-chan time.Time) ([]inbox.Stored, error) {
	if c.isLarge(s) {
		return c.submitLarge(s, timeout)
	}

	for range maxReroutes {
		s.done = make(chan struct{})
		s.err = nil
		if !c.enqueue(s) {
			return nil, errIntakeFull
		}

		select {
		case <-s.done:
			if !errors.Is(s.err, errReroute) {
				return s.stored, s.err
			}
			s.route(c.cfg.Snapshots.Current())
		case <-timeout:
			return nil, errCommitTimeout
		}
	}

	return nil, fmt.Errorf("route a request: %w", errChanging)
}

func (c *committer) enqueue(s *submission) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	if len(c.waiting) >= c.cfg.IntakeCount {
		return false
	}

	c.waiting = append(c.waiting, s)
	c.rows += len(s.messages)
	if c.mayFlush() {
		c.changed.Signal()
	}
	return true
}

// withdraw removes a submission that no flusher has taken yet, and reports whether it did.
func (c *committer) withdraw(s *submission) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	at := slices.Index(c.waiting, s)
	if at < 0 {
		return false
	}

	c.waiting = slices.Delete(c.waiting, at, at+1)
	c.rows -= len(s.messages)
	return true
}

// run commits batches until ctx is done and no submission is waiting. All submitters must have stopped by then.
func (c *committer) run(ctx context.Context) {
	stop := context.AfterFunc(ctx, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.closed = true
		c.changed.Broadcast()
	})
	defer stop()

	// Don't cancel a commit that has started: its submitters are still waiting for the result.
	commitCtx := context.WithoutCancel(ctx)
	var wg sync.WaitGroup
	for range c.cfg.Flushers {
		wg.Go(func() {
			for batch, rows := c.next(); rows > 0; batch, rows = c.next() {
				c.flush(commitCtx, batch)
				c.flushed(rows)
			}
		})
	}
	wg.Wait()
}

func (c *committer) mayFlush() bool {
	return c.rows > 0 && (c.inFlight == 0 || c.rows >= min(max(c.inFlight, minConcurrentRows), c.cfg.BatchRows))
}

// next waits until a batch may be flushed and removes it from the queue. It returns zero rows when the committer is
// closed and empty.
func (c *committer) next() (batch []*submission, rows int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for !c.mayFlush() && !(c.closed && c.rows == 0) {
		c.changed.Wait()
	}

	n, bytes := 0, 0
	for _, s := range c.waiting {
		if n > 0 && (rows+len(s.messages) > c.cfg.BatchRows || bytes+s.bytes > c.cfg.BatchBytes) {
			break
		}
		n++
		rows += len(s.messages)
		bytes += s.bytes
	}

	batch = c.waiting[:n:n]
	c.waiting = c.waiting[n:]
	c.rows -= rows
	c.inFlight += rows

	if c.mayFlush() {
		c.changed.Signal()
	}
	return batch, rows
}

// flushed notes that a batch with the given number of rows is no longer in flight.
func (c *committer) flushed(rows int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.inFlight -= rows
	if c.mayFlush() || c.closed {
		c.changed.Broadcast()
	}
}

// maxReroutes limits how often a batch is routed again because sources or handlers have changed. A change takes
// milliseconds, so a batch meets several changes only if they are made continuously.
const maxReroutes = 10

// reroutesBeforeLock is how often a batch is routed again before it blocks further changes to sources and handlers.
const reroutesBeforeLock = 2

// flush commits a batch and completes each of its submissions. If the database refuses a row, flush splits the batch
// in halves until the refused submission is alone, so that all others are committed.
func (c *committer) flush(ctx context.Context, batch []*submission) {
	stored, err := c.insert(ctx, batch)
	if errors.Is(err, errReroute) {
		batch = c.returnForReroute(batch)
		if len(batch) > 0 {
			c.flush(ctx, batch)
		}
		return
	}
	if errors.Is(err, inbox.ErrRefused) && len(batch) > 1 {
		c.flush(ctx, batch[:len(batch)/2])
		c.flush(ctx, batch[len(batch)/2:])
		return
	}

	if err == nil {
		distribute(stored, batch)
	}

	fresh := false // whether the batch created unclaimed deliveries
	for _, s := range batch {
		s.err = err
		for i := range s.stored {
			fresh = fresh || (!s.stored[i].Duplicate && slices.ContainsFunc(s.messages[i].Routes, unclaimed))
		}
	}

	// Wake the processors before the submitters. On a busy machine, handlers would otherwise be called only after the
	// next batch.
	if fresh {
		c.cfg.Committed()
	}

	for _, s := range batch {
		close(s.done)
	}
}

// distribute gives each submission its part of the batch's result.
func distribute(stored []inbox.Stored, batch []*submission) {
	for _, s := range batch {
		n := len(s.messages)
		s.stored = stored[:n:n]
		stored = stored[n:]
	}
}

func unclaimed(r inbox.Route) bool { return r.ClaimSeq == 0 }

// returnForReroute completes the submissions that their submitters must route again, and returns the rest of the
// batch.
func (c *committer) returnForReroute(batch []*submission) []*submission {
	snapshot := c.cfg.Snapshots.Current()
	return slices.DeleteFunc(batch, func(s *submission) bool {
		if !s.needsExpressions(snapshot) {
			return false
		}

		s.err = errReroute
		close(s.done)
		return true
	})
}

func (c *committer) insert(ctx context.Context, batch []*submission) ([]inbox.Stored, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.CommitTimeout)
	defer cancel()

	express := c.cfg.Express
	if slices.ContainsFunc(batch, func(s *submission) bool { return s.spooled }) {
		express = noExpress // a processor takes the time of an express claim from its message
	}

	var rows []inbox.Message
	for try := range maxReroutes {
		snapshot := c.cfg.Snapshots.Current()
		rows = rows[:0]
		for _, s := range batch {
			if s.needsExpressions(snapshot) {
				return nil, errReroute
			}
			if s.version != snapshot.Version {
				s.route(snapshot)
			}
			rows = append(rows, s.messages...)
		}

		c.metrics.batchSize.Observe(float64(len(rows)))
		report := express(snapshot, rows)
		stored, err := c.cfg.Store.Insert(ctx, snapshot.Version, rows)
		report(stored)
		if !errors.Is(err, inbox.ErrStaleSnapshot) {
			return stored, err
		}

		if try == reroutesBeforeLock {
			release, err := c.cfg.Snapshots.Hold(ctx)
			if err != nil {
				return nil, err
			}
			defer release() // the next try is the last, because nothing can change until then
		} else if err := c.cfg.Snapshots.Refresh(ctx); err != nil {
			return nil, err
		}
	}

	return nil, fmt.Errorf("route a batch: %w", errChanging)
}

// route determines the handlers of each message.
func (s *submission) route(snapshot *inbox.Snapshot) {
	s.version = snapshot.Version
	for i := range s.messages {
		snapshot.Route(s.source, &s.messages[i])
	}
}

// needsExpressions reports whether the submission was routed with a different snapshot, and routing it with this
// snapshot requires evaluating expressions.
func (s *submission) needsExpressions(snapshot *inbox.Snapshot) bool {
	return s.version != snapshot.Version && slices.ContainsFunc(s.messages, func(m inbox.Message) bool {
		return snapshot.Asks(s.source.Name, &m)
	})
}

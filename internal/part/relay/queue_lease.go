package relay

import (
	"context"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/part/queue"
)

const (
	leaseLength = 5 * time.Second // the longest that another instance waits after a crash
	leasePoll   = time.Second     // interval for renewing the lease, and for checking whether it is free
	// handOverAfter is how long reads may fail before the instance releases the lease, because another instance may be
	// able to reach the broker. It must exceed the 16 s that a RabbitMQ reader may wait before it subscribes.
	handOverAfter = 20 * time.Second
)

// QueueStore stores the leases and gaps of queue sources, which all instances share.
type QueueStore interface {
	// QueueLease reports whether the lease is free for owner to take. It also returns the last problem that the current
	// reader reported.
	QueueLease(
		ctx context.Context, sourceID int64, owner string, length time.Duration,
	) (free bool, problem string, err error)
	// TakeQueueLease takes or renews the lease. It returns false while another instance has it.
	TakeQueueLease(ctx context.Context, sourceID int64, owner string, length time.Duration) (bool, error)
	ReleaseQueueLease(ctx context.Context, sourceID int64, owner string) error
	// SoleConsumer returns the note of a queue.Sharing. Only the lease's owner can change it.
	SoleConsumer(ctx context.Context, sourceID int64) (bool, error)
	SetSoleConsumer(ctx context.Context, sourceID int64, owner string, sole bool) error

	// SaveQueueGap records a range of messages that the queue removed unread. It is safe to repeat.
	SaveQueueGap(ctx context.Context, sourceID int64, gap inbox.QueueGap) error
	// SkippedMessages returns the total number of messages in the recent gaps.
	SkippedMessages(ctx context.Context, sourceID int64) (int64, error)
}

// readWithLease waits for the source's lease. Then it reads until the lease is lost or reads have failed for
// handOverAfter.
func (r *reader) readWithLease(ctx context.Context) {
	if !r.awaitLease(ctx) {
		r.queue.Close()
		return
	}
	if _, failed := r.queue.(unopened); failed {
		r.open() // the cause may have been fixed while this instance waited
	}
	r.connectNote()
	leased, end := context.WithCancel(ctx)
	var renewal sync.WaitGroup
	renewal.Go(func() {
		defer end()
		r.renewLease(leased)
	})
	r.read(leased, handOverAfter)
	r.queue.Close() // close before releasing the lease, so that the next reader finds the queue free
	end()
	renewal.Wait()

	releasing, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*leasePoll)
	defer cancel()
	if err := r.cfg.Queues.ReleaseQueueLease(releasing, r.source.ID, r.cfg.Owner); err != nil {
		r.log.Warn().Err(err).Msg("can't release the queue's lease; the next reader waits until it expires")
	}
	r.metrics.forgetCounts(r.source.Name)
	periodic.Sleep(ctx, 2*leasePoll) // give the other instances the first chance to take the lease
}

// connectNote gives a queue.Sharing its note.
func (r *reader) connectNote() {
	sharing, needed := r.queue.(queue.Sharing)
	if !needed {
		return
	}
	sharing.NoteSoleConsumer(
		func(ctx context.Context) (bool, error) { return r.cfg.Queues.SoleConsumer(ctx, r.source.ID) },
		func(ctx context.Context, sole bool) error {
			return r.cfg.Queues.SetSoleConsumer(ctx, r.source.ID, r.cfg.Owner, sole)
		})
}

// awaitLease returns true once this instance has the lease, or false when ctx is done. While it waits, it reports the
// current reader's problem as its own, so that a standby instance doesn't look healthy while nothing is being read.
func (r *reader) awaitLease(ctx context.Context) bool {
	var failed time.Time // time of the last database error
	for ; ctx.Err() == nil; periodic.Sleep(ctx, leasePoll) {
		timeout, cancel := context.WithTimeout(ctx, leaseLength)
		free, problem, err := r.cfg.Queues.QueueLease(timeout, r.source.ID, r.cfg.Owner, leaseLength)
		taken := false
		// Every lease expires during a database outage, so give its owner time to renew it afterwards. A takeover would
		// return the owner's messages to the broker, which counts that as a redelivery.
		if err == nil && free && time.Since(failed) > leaseLength {
			taken, err = r.cfg.Queues.TakeQueueLease(timeout, r.source.ID, r.cfg.Owner, leaseLength)
		}
		cancel()
		if taken {
			r.log.Info().Msg("this instance reads the queue")
			return true
		}
		if err != nil {
			failed = time.Now()
			problem = err.Error()
		}
		r.setProblem(ctx, problem)
		r.metrics.setUp(r.source.Name, problem == "")
	}
	return false
}

// renewLease renews the lease until another instance has taken it or ctx is done. While the database is unreachable
// the reader keeps its messages, because no other instance could store them either.
func (r *reader) renewLease(ctx context.Context) {
	for periodic.Sleep(ctx, leasePoll) {
		timeout, cancel := context.WithTimeout(ctx, leaseLength)
		renewed, err := r.cfg.Queues.TakeQueueLease(timeout, r.source.ID, r.cfg.Owner, leaseLength)
		cancel()
		if err == nil && !renewed {
			r.log.Warn().Msg("the lease on the queue expired, and another instance has taken it")
			return
		}
	}
}

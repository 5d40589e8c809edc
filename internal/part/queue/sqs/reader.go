package sqs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// fewReceives is the lowest maxReceiveCount that leaves room for a few restarts.
const fewReceives = 5

// reader keeps the messages that it has received hidden until they are deleted. It receives none while a batch is
// unsettled, because each receive brings a message closer to the dead-letter queue.
//
// SQS hands out a FIFO group's messages from the oldest on, and only while none of them is hidden. So the order in
// which the answers arrive keeps each group's order, however many polls and instances read.
type reader struct {
	*client
	log zerolog.Logger

	closed  chan struct{} // closed by Close
	closing sync.Once
	warning sync.Once
	tasks   sync.WaitGroup // the polls and keepHidden
	changed chan struct{}  // signals that a poll has ended

	mu        sync.Mutex
	unsettled []*message // in the order of their arrival
	handed    int        // how many of them the last Next has returned
	undeleted []*message // settled, but their deletion has failed
	reached   bool       // the queue has answered since the last failure
	failure   error      // of a poll, until Next returns it
	polls     polls
}

var _ queue.Balanced = (*reader)(nil)

// message is a received message. It is never modified.
type message struct {
	inbox.QueueMessage
	size       int
	receipt    *string
	receivedAt time.Time
}

// Reader implements queue.Driver.
func (Driver) Reader(cfg queue.Config) (queue.Reader, error) {
	c, err := newClient(cfg)
	if err != nil {
		return nil, err
	}
	r := &reader{
		client: c, log: cfg.Logger.With().Str("queue", c.Name).Logger(),
		closed: make(chan struct{}), changed: make(chan struct{}, 1), polls: polls{wanted: 1},
	}
	r.tasks.Go(r.keepHidden)
	return r, nil
}

func (r *reader) Balanced() {}

// IsRefusal implements queue.Refusable. SQS needs the KMS key only for a poll that finds a message.
func (r *reader) IsRefusal(err error) bool { return errors.Is(err, errKMS) }

func (r *reader) Next(ctx context.Context, n int) ([]inbox.QueueMessage, error) {
	if err := r.prepare(ctx); err != nil {
		return nil, err
	}
	for {
		if batch, err := r.take(n); len(batch) > 0 || err != nil {
			return batch, err
		}
		select {
		case <-r.changed:
		case <-r.closed:
		case <-ctx.Done():
			return nil, ctx.Err() // the polls go on; see poll
		}
	}
}

// prepare repeats the deletions that have failed. Before the first poll and after a failed one, it asks for the queue's
// settings, because a poll that waits can't be told from a server that doesn't answer.
func (r *reader) prepare(ctx context.Context) error {
	ctx, cancel := r.untilClosed(ctx, callTime, 0)
	defer cancel()
	if err := r.deleteSettled(ctx); err != nil {
		return err
	}
	r.mu.Lock()
	ready := r.reached || len(r.unsettled) > 0
	r.mu.Unlock()
	if ready {
		return nil
	}
	attributes, err := r.attributes(ctx, types.QueueAttributeNameAll)
	if err != nil {
		return err
	}
	// Only an outage of the database would show that this right is missing. SQS rejects the receipt in any case.
	if err := r.hide(ctx, []*message{{receipt: new("check-of-the-right")}}, hiddenFor); errors.Is(err, errDenied) {
		return err
	}
	r.warning.Do(func() { r.warnOfFewReceives(attributes["RedrivePolicy"]) })
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reached = true
	return nil
}

func (r *reader) warnOfFewReceives(redrivePolicy string) {
	var policy struct{ MaxReceiveCount json.Number }   // a number, or a string with one
	_ = json.Unmarshal([]byte(redrivePolicy), &policy) // it is empty without a dead-letter queue
	if limit, err := policy.MaxReceiveCount.Int64(); err == nil && limit < fewReceives {
		r.log.Warn().Int64("max_receive_count", limit).Msg("restarts of inboxd can move messages to the dead-letter " +
			"queue; raise the queue's maxReceiveCount to 10 or more")
	}
}

// take returns up to n unsettled messages, if there are any, and starts the polls for the next ones.
func (r *reader) take(n int) (batch []inbox.QueueMessage, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	select {
	case <-r.closed:
		return nil, errClosed
	default:
	}
	if r.failure != nil && len(r.unsettled) == 0 {
		err = r.failure
		r.failure = nil
		r.reached = false
		return nil, err
	}
	if r.handed == 0 && r.failure == nil {
		r.startPolls()
	}
	for size := 0; len(batch) < min(n, len(r.unsettled)) && size < queue.BatchBytes; {
		next := r.unsettled[len(batch)]
		batch = append(batch, next.QueueMessage)
		size += next.size
	}
	r.handed = len(batch)
	return batch, nil
}

func (r *reader) Settle(ctx context.Context) error {
	r.mu.Lock()
	r.undeleted = append(r.undeleted, r.unsettled[:r.handed]...)
	r.unsettled = slices.Delete(r.unsettled, 0, r.handed)
	r.handed = 0
	r.mu.Unlock()
	return r.deleteSettled(ctx)
}

// Hold does nothing. keepHidden works by the clock, because a commit may hang for longer than a message is hidden.
func (r *reader) Hold(context.Context) error { return nil }

// State returns the estimates of SQS, which can lag by a minute. Only CloudWatch knows the oldest message's age.
func (r *reader) State(ctx context.Context) (state inbox.QueueState, err error) {
	names := []types.QueueAttributeName{"ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"}
	attributes, err := r.attributes(ctx, names...)
	if err != nil {
		return state, err
	}
	for _, name := range names {
		n, err := strconv.ParseInt(attributes[string(name)], 10, 64)
		if err != nil {
			return state, fmt.Errorf("%s doesn't report %s", r.Endpoint.Host, name)
		}
		state.Lag += n
	}
	return state, nil
}

// Close makes the unsettled messages visible again, so that the next reader needn't wait for them.
func (r *reader) Close() {
	r.closing.Do(func() {
		r.mu.Lock()
		close(r.closed) // under the lock, so that no poll starts afterwards
		r.mu.Unlock()
		r.tasks.Wait()
		ctx, cancel := context.WithTimeout(context.Background(), closeTime)
		defer cancel()
		_ = r.hide(ctx, r.hidden(), 0) // otherwise they become visible after hiddenFor
		r.transport.CloseIdleConnections()
	})
}

// untilClosed returns a context that ends after limit, or grace after the reader was closed.
func (r *reader) untilClosed(ctx context.Context, limit, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	go func() {
		select {
		case <-r.closed:
			time.AfterFunc(grace, cancel)
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

var _ queue.Refusable = (*reader)(nil)

package rabbit

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	takeoverPoll  = 200 * time.Millisecond // the interval between counts; the server doesn't report departures
	takeoverPolls = 10                     // the number of polls before Next reports that it is waiting

	// lostConsumerTime is how long the server keeps a silent consumer, plus a margin.
	lostConsumerTime = 3*readerHeartbeat + time.Second
)

// takeover is a reader's progress in replacing the previous reader of its queue.
//
// Quorum queues ignore the exclusive flag, so the reader counts the consumers before and after it subscribes. A queue
// removes a lost consumer and requeues its messages in one step, and redelivers them first, in order.
type takeover struct {
	blindSince time.Time // when the server first refused to count
	crowded    bool      // another consumer existed after this one had subscribed
	mayShare   bool      // no other consumer can be the previous reader; see sharing
	refused    bool      // the queue has refused an exclusive consumer, as a classic queue with a consumer does
	done       bool
}

// isReading reports whether the reader has taken over the queue and still has its consumer.
func (r *reader) isReading() bool { return r.takeover.done && r.consumer.subscribed() }

// waitError is a temporary obstacle to a takeover. The reader counts again soon.
type waitError struct{ error }

// consume returns once the reader has a consumer that can't overtake another consumer's messages.
func (r *reader) consume(ctx context.Context) error {
	for polls := 1; ; polls++ {
		err := r.takeOver(ctx)
		if _, waits := errors.AsType[waitError](err); !waits || polls == takeoverPolls {
			return err
		}
		select {
		case <-time.After(takeoverPoll):
		case <-ctx.Done():
			return err
		}
	}
}

func (r *reader) takeOver(ctx context.Context) error {
	if c := r.consumer; c != nil && (c.IsClosed() || (c.channel != nil && !c.subscribed())) {
		r.Logger.Warn().Str("queue", r.queue).Msg("the consumer was lost, and the server requeues its messages")
		r.drop()
	}
	// A consumer subscribes only once, even if its channel has closed just now. Otherwise it would pair new messages
	// with the properties of undelivered ones.
	if r.consumer == nil || r.consumer.channel == nil {
		if err := r.subscribe(ctx); err != nil {
			return err
		}
	}
	if r.takeover.done || !r.exclusive {
		return nil
	}
	switch consumers, err := r.countConsumers(ctx); {
	case err != nil && !errors.Is(err, errCantCount):
		return err
	case consumers > 1 && r.takeover.mayShare:
		r.Logger.Warn().Str("queue", r.queue).Int("consumers", consumers).
			Msg("the queue has other consumers, so the source gets only a part of its messages")
	case consumers > 1:
		// Requeue this consumer's messages only after the other consumer's, so that they stay behind them.
		r.takeover.crowded = true
		return r.otherConsumer()
	case r.takeover.crowded:
		r.drop()
		return r.otherConsumer()
	default:
		if err := r.sharing.note(ctx, true); err != nil {
			return err
		}
	}
	r.takeover.done = true
	return nil
}

func (r *reader) subscribe(ctx context.Context) (err error) {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if r.consumer == nil {
		if r.consumer, err = r.joining.get(ctx, r.address, r.newConsumer); err != nil {
			return err
		}
	}
	if r.exclusive {
		if err := r.checkAlone(ctx); err != nil {
			return err
		}
	}
	err = r.consumer.within(ctx, func() error { return r.consumer.subscribe(r.queue, r.exclusive) })
	switch serverErr, ok := errors.AsType[*amqp.Error](err); {
	case ok && strings.Contains(serverErr.Reason, "rabbit_stream_queue"):
		return fmt.Errorf("queue %q is a stream, which inboxd can't read without skipping messages: bind a quorum "+
			"queue to the same exchange and read that", r.queue)
	case ok && strings.Contains(serverErr.Reason, "in exclusive use"):
		r.takeover.refused = true // don't try again beside a consumer: each refusal is an error in the server's log
		return waitError{fmt.Errorf("queue %q refuses an exclusive consumer: it has another consumer, or it has a "+
			"single active consumer and its URL needs exclusive=false", r.queue)}
	}
	return r.explain(err)
}

// checkAlone returns nil if the queue has no consumer whose unacknowledged messages must be read first.
func (r *reader) checkAlone(ctx context.Context) (err error) {
	if r.takeover.mayShare, err = r.sharing.allowed(ctx); err != nil {
		return err
	}
	consumers, err := r.countConsumers(ctx)
	if errors.Is(err, errCantCount) {
		if r.takeover.blindSince.IsZero() {
			r.takeover.blindSince = time.Now()
		}
		if time.Since(r.takeover.blindSince) < lostConsumerTime {
			return fmt.Errorf("%w, so inboxd waits %v for an earlier consumer to time out", err, lostConsumerTime)
		}
		return nil
	}
	if consumers > 0 && (!r.takeover.mayShare || r.takeover.refused) {
		return r.otherConsumer()
	}
	return err
}

// countConsumers queries twice if all counts are 0, because a quorum queue also reports zeros while its leader is
// down.
func (r *reader) countConsumers(ctx context.Context) (int, error) {
	declared, err := r.inspect(ctx)
	if err == nil && declared.Consumers == 0 && declared.Messages == 0 {
		declared, err = r.inspect(ctx)
	}
	return declared.Consumers, err
}

func (r *reader) otherConsumer() error {
	return waitError{fmt.Errorf("queue %q has another consumer, whose messages must not be overtaken: inboxd waits "+
		"until it has left or timed out. To share the queue without order, add exclusive=false to its URL", r.queue)}
}

package sqs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"github.com/aws/aws-sdk-go-v2/aws"
	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// eagerCalls is the number of calls that may be in flight with fewer than ten messages. Further writes wait for the
// next call and share it, because AWS charges by the call.
const eagerCalls = 2

// writer joins concurrent writes into calls.
type writer struct {
	*client

	mu      sync.Mutex
	waiting []*write
	calls   int // in flight
}

// write is a message whose caller waits for the result.
type write struct {
	entry   types.SendMessageBatchRequestEntry
	size    int
	givenUp <-chan struct{} // closed when the caller no longer waits
	result  chan error      // has room for the one result
}

// Writer implements queue.Driver.
func (Driver) Writer(cfg queue.Config) (queue.Writer, error) {
	c, err := newClient(cfg)
	if err != nil {
		return nil, err
	}
	return &writer{client: c}, nil
}

func (w *writer) Write(ctx context.Context, m *queue.Outgoing) error {
	entry, size, err := encode(m, w.FIFO())
	if err != nil {
		return err
	}
	own := &write{entry: entry, size: size, givenUp: ctx.Done(), result: make(chan error, 1)}
	w.change(func() { w.waiting = append(w.waiting, own) })
	select {
	case err := <-own.result:
		return w.checkSize(ctx, size, err)
	case <-ctx.Done():
	}
	unanswered := &failure{why: fmt.Errorf("%s doesn't answer: %w", w.Endpoint.Host, ctx.Err())}
	w.change(func() {
		if at := slices.Index(w.waiting, own); at >= 0 {
			w.waiting = slices.Delete(w.waiting, at, at+1)
			unanswered.kind = queue.ErrNotSent
		}
	})
	return unanswered
}

// change runs update under the lock, and then starts the calls that have become possible.
func (w *writer) change(update func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	update()
	for (len(w.waiting) > 0 && w.calls < eagerCalls) || (len(w.waiting) >= callMessages && w.calls < maxCalls) {
		w.calls++
		go w.call(w.takeBatch())
	}
}

// takeBatch removes the writes for one call from those that wait. No two are of one group, because the first could
// fail alone.
func (w *writer) takeBatch() (batch []*write) {
	size := 0
	w.waiting = slices.DeleteFunc(w.waiting, func(next *write) bool {
		sameGroup := func(taken *write) bool { return w.FIFO() && *taken.entry.MessageGroupId == *next.entry.MessageGroupId }
		if len(batch) == callMessages || size+next.size > callBytes || slices.ContainsFunc(batch, sameGroup) {
			return false
		}
		batch = append(batch, next)
		size += next.size
		return true
	})
	return batch
}

// call sends a batch, for as long as one of its callers waits.
func (w *writer) call(batch []*write) {
	defer w.change(func() { w.calls-- })
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		defer cancel()
		for _, each := range batch {
			select {
			case <-each.givenUp:
			case <-ctx.Done():
			}
		}
	}()
	w.send(ctx, batch)
}

// send gives each write its result.
func (w *writer) send(ctx context.Context, batch []*write) {
	in := &sdk.SendMessageBatchInput{QueueUrl: w.url}
	for i, each := range batch {
		each.entry.Id = entryID(i)
		in.Entries = append(in.Entries, each.entry)
	}
	out, err := w.api.SendMessageBatch(ctx, in)
	if ctx.Err() != nil {
		return // nobody waits
	}
	if err != nil {
		err = w.explain(err, "SendMessage")
	}
	oneMayBeAtFault := len(batch) > 1 && (errors.Is(err, queue.ErrRefused) || errors.Is(err, errInvalid))
	for _, each := range batch {
		switch {
		case oneMayBeAtFault:
			w.send(ctx, []*write{each})
		case err != nil:
			each.result <- err
		default:
			each.result <- w.resultOf(out, each.entry.Id)
		}
	}
}

// resultOf returns nil only if the answer confirms the entry.
func (w *writer) resultOf(out *sdk.SendMessageBatchOutput, id *string) error {
	for _, confirmed := range out.Successful {
		if aws.ToString(confirmed.Id) == *id {
			return nil
		}
	}
	unconfirmed := fmt.Errorf("the answer of %s doesn't confirm the message", w.Endpoint.Host)
	return cmp.Or(w.explainEntry(out.Failed, id, "SendMessage"), unconfirmed)
}

// checkSize finds out whether a rejected message exceeds the queue's own limit, for which SQS has no code. The limit is
// read only then, so that it is never out of date.
func (w *writer) checkSize(ctx context.Context, size int, err error) error {
	if !errors.Is(err, errInvalid) {
		return err
	}
	attributes, _ := w.attributes(ctx, "MaximumMessageSize") // without it, the message is retried
	if limit, _ := strconv.Atoi(attributes["MaximumMessageSize"]); limit > 0 && size > limit {
		return tooLarge(size, limit)
	}
	return err
}

// Check reads the queue's attributes, and sends a batch without messages. A server rejects that batch, but may check
// the right to send first.
func (w *writer) Check(ctx context.Context) error {
	_, err := w.attributes(ctx, "QueueArn")
	if err == nil {
		empty := &sdk.SendMessageBatchInput{QueueUrl: w.url, Entries: []types.SendMessageBatchRequestEntry{}}
		if _, err = w.api.SendMessageBatch(ctx, empty); err == nil {
			return nil
		}
		if err = w.explain(err, "SendMessage"); !errors.Is(err, queue.ErrNotSent) {
			return nil
		}
	}
	if errors.Is(err, errDenied) || errors.Is(err, errInvalid) {
		return errors.Unwrap(err) // with ErrNotSent, deliveries would wait for a call that they don't need
	}
	if errors.Is(err, queue.ErrUnroutable) {
		return err
	}
	return &failure{queue.ErrNotSent, err}
}

// Close leaves the calls in flight to end with their writes.
func (w *writer) Close() { w.transport.CloseIdleConnections() }

package sqs

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

const (
	hiddenFor   = 20 * time.Second // and so the longest wait of a message after a crash
	extendEvery = 5 * time.Second
)

// hidden returns the messages that were received and aren't deleted.
func (r *reader) hidden() []*message {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Concat(r.undeleted, r.unsettled)
}

// keepHidden extends the messages' time until the reader is closed. A message whose extension fails stays with the
// reader. At worst another instance receives it too, and the inbox recognizes the duplicate.
func (r *reader) keepHidden() {
	tick := time.Tick(extendEvery)
	failing := false
	for {
		select {
		case <-r.closed:
			return
		case <-tick:
		}
		old := slices.DeleteFunc(r.hidden(), func(m *message) bool { return time.Since(m.receivedAt) < extendEvery/2 })
		ctx, cancel := r.untilClosed(context.Background(), extendEvery, closeTime)
		err := r.hide(ctx, old, hiddenFor)
		cancel()
		if err != nil && !failing {
			r.log.Warn().Err(err).Msg("can't keep messages hidden until they are stored; another instance may get them too")
		}
		failing = err != nil
	}
}

// hide makes messages visible again after d.
func (r *reader) hide(ctx context.Context, messages []*message, d time.Duration) error {
	change := func(part []*message) ([]types.BatchResultErrorEntry, error) {
		in := &sdk.ChangeMessageVisibilityBatchInput{QueueUrl: r.url}
		for i, m := range part {
			in.Entries = append(in.Entries, types.ChangeMessageVisibilityBatchRequestEntry{
				Id: entryID(i), ReceiptHandle: m.receipt, VisibilityTimeout: int32(d.Seconds()),
			})
		}
		out, err := r.api.ChangeMessageVisibilityBatch(ctx, in)
		if err != nil {
			return nil, err
		}
		return out.Failed, nil
	}
	return cmp.Or(r.inCalls(messages, "ChangeMessageVisibility", change)...)
}

// deleteSettled deletes the settled messages. It keeps those for which another try can help. The others have an
// outdated receipt, and may come again as duplicates.
func (r *reader) deleteSettled(ctx context.Context) error {
	r.mu.Lock()
	settled := r.undeleted
	r.mu.Unlock()
	errs := r.inCalls(settled, "DeleteMessage", func(part []*message) ([]types.BatchResultErrorEntry, error) {
		in := &sdk.DeleteMessageBatchInput{QueueUrl: r.url}
		for i, m := range part {
			in.Entries = append(in.Entries, types.DeleteMessageBatchRequestEntry{Id: entryID(i), ReceiptHandle: m.receipt})
		}
		out, err := r.api.DeleteMessageBatch(ctx, in)
		if err != nil {
			return nil, err
		}
		return out.Failed, nil
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	r.undeleted = nil
	for i, err := range errs {
		if err != nil && !errors.Is(err, errInvalid) {
			r.undeleted = append(r.undeleted, settled[i])
		}
	}
	return cmp.Or(errs...)
}

// inCalls makes concurrent calls for ten messages each, and returns the error of each message.
func (r *reader) inCalls(
	messages []*message, right string, call func([]*message) ([]types.BatchResultErrorEntry, error),
) []error {
	var calls sync.WaitGroup
	errs := make([]error, len(messages))
	for first := 0; first < len(messages); first += callMessages {
		calls.Go(func() {
			part := messages[first:min(first+callMessages, len(messages))]
			failed, err := call(part)
			for i := range part {
				if err != nil {
					errs[first+i] = r.explain(err, right)
				} else {
					errs[first+i] = r.explainEntry(failed, entryID(i), right)
				}
			}
		})
	}
	calls.Wait()
	return errs
}

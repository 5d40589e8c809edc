package sqs

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/inboxd/inboxd/internal/part/queue"
)

const (
	// An idle reader makes 6 polls a minute. With the relay's 12 calls of State, that is 18 calls.
	idleWait = 10 * time.Second
	// busyWait isn't 0, for which the SDK sends nothing, so that the queue's own wait would apply.
	busyWait = time.Second

	callTime  = 10 * time.Second // the limit of a call, in addition to its wait
	closeTime = 2 * time.Second

	maxUnsettled = 2 * maxCalls * callMessages
)

// polls adapts the number of concurrent polls to the backlog.
type polls struct {
	wanted, running int
	// lost has the ids of the polls whose answers may have been lost. For such an id, a FIFO queue returns the same
	// messages again, instead of leaving their groups blocked.
	lost []*string
}

// adapt takes the number and the size of the messages in an answer.
func (p *polls) adapt(messages, size int) {
	switch {
	case messages >= callMessages/2:
		p.wanted++
	case messages > 0:
		p.wanted--
	default:
		p.wanted /= 2
	}
	p.wanted = max(1, min(p.wanted, maxCalls, queue.BatchBytes/max(size, 1)))
}

func (p *polls) nextID() (id *string) {
	if len(p.lost) == 0 {
		return new(rand.Text())
	}
	id = p.lost[0]
	p.lost = p.lost[1:]
	return id
}

// startPolls polls if no message is at hand. With a backlog, it also polls ahead. The caller must lock r.mu.
func (r *reader) startPolls() {
	size, wait, backlog := 0, idleWait, r.polls.wanted > 1
	for _, m := range r.unsettled {
		size += m.size
	}
	if size >= queue.BatchBytes || (len(r.unsettled) > 0 && !backlog) {
		return
	}
	if backlog {
		wait = busyWait
	}
	for r.polls.running < r.polls.wanted && len(r.unsettled)+r.polls.running*callMessages < maxUnsettled {
		r.polls.running++
		id := r.polls.nextID()
		r.tasks.Go(func() { r.poll(id, wait) })
	}
}

// poll receives once. It outlives the call of Next that has started it, because SQS goes on with a poll that its client
// has abandoned, and hides and counts what it finds.
func (r *reader) poll(id *string, wait time.Duration) {
	received, err := r.receive(id, wait)
	r.mu.Lock()
	defer r.mu.Unlock()
	total := 0
	for i := range received {
		m, size := decode(&received[i])
		r.unsettled = append(r.unsettled, &message{m, size, received[i].ReceiptHandle, time.Now()})
		total += size
	}
	if err != nil && !errors.Is(err, errInvalid) {
		r.polls.lost = append(r.polls.lost, id)
	}
	if len(received) > 0 || !r.IsRefusal(r.failure) { // a concurrent poll without messages must not hide a refusal
		r.failure = err
	}
	r.polls.running--
	r.polls.adapt(len(received), total)
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

func (r *reader) receive(id *string, wait time.Duration) ([]types.Message, error) {
	var grace time.Duration
	if wait == busyWait {
		grace = closeTime // it would take the messages that Close makes visible
	}
	ctx, cancel := r.untilClosed(context.Background(), wait+callTime, grace)
	defer cancel()
	in := &sdk.ReceiveMessageInput{
		QueueUrl: r.url, MaxNumberOfMessages: callMessages, MessageAttributeNames: []string{"All"},
		WaitTimeSeconds: int32(wait.Seconds()), VisibilityTimeout: int32(hiddenFor.Seconds()),
	}
	if r.FIFO() { // the group of a standard queue is a tenant, and no ordering key
		in.MessageSystemAttributeNames = []types.MessageSystemAttributeName{"MessageGroupId"}
		in.ReceiveRequestAttemptId = id
	}
	earliestEnd := time.After(wait / 2)
	out, err := r.api.ReceiveMessage(ctx, in)
	if err != nil {
		return nil, r.explain(err, "ReceiveMessage")
	}
	if len(out.Messages) == 0 { // a server that doesn't wait must not be called in a tight loop
		select {
		case <-earliestEnd:
		case <-r.closed:
		}
	}
	return out.Messages, nil
}

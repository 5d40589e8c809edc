package relay

import (
	"context"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// queueLink is a queue.Reader whose broker needs no lease.
type queueLink struct {
	queue.Balanced // only for the methods that the test doesn't reach
	*link
	batch []*task // what Next has returned
}

func (l *queueLink) Next(ctx context.Context, _ int) ([]inbox.QueueMessage, error) {
	if !periodic.Sleep(ctx, time.Second) {
		return nil, ctx.Err()
	}
	waiting, err := call(ctx, l.link, "queue read", func() []*task {
		return slices.DeleteFunc(slices.Clone(l.tasks), func(t *task) bool { return t.finished })
	})

	l.batch = waiting[:min(len(waiting), 3)]
	var batch []inbox.QueueMessage
	for _, t := range l.batch {
		batch = append(batch, inbox.QueueMessage{Body: []byte(t.name)})
	}
	return batch, err
}

func (l *queueLink) Settle(ctx context.Context) error {
	batch := l.batch
	return l.do(ctx, "queue settle", func() {
		for _, t := range batch {
			t.finished = true
		}
	})
}

func (l *queueLink) Hold(ctx context.Context) error { return l.do(ctx, "queue hold", func() {}) }
func (*queueLink) Close()                           {}

func (*queueLink) State(context.Context) (state inbox.QueueState, _ error) { return state, nil }

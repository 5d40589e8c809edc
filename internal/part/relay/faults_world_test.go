package relay

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/faults"
)

// task is an event in an outbox or a queue. The first letter of its name is its ordering key, and "-" means none.
type task struct {
	name     string
	token    inbox.Token
	leaseEnd time.Time // zero unless it is claimed
	finished bool      // it is done, parked or acknowledged, so nobody reads it again
}

func (t *task) track() int64 {
	if t.name[0] == '-' {
		return inbox.PlainTasks
	}
	return inbox.OrderedTasks
}

const refusedTask = "a-refused"

// world has an outbox or a queue, and an inbox. It outlasts the processes.
type world struct {
	mu       sync.Mutex // guards all fields
	tasks    []*task    // numbered from 1
	stored   []string
	leader   string
	term     int64
	leaseEnd time.Time
}

func (w *world) isFinished() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !slices.ContainsFunc(w.tasks, func(t *task) bool { return !t.finished })
}

// link is what one process sees of the world. Each of its calls may fail.
type link struct {
	*world
	process *faults.Process
}

func call[T any](ctx context.Context, l *link, name string, effect func() T) (T, error) {
	return faults.Call(ctx, l.process, name, func() (T, error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		return effect(), nil
	})
}

func (l *link) do(ctx context.Context, name string, effect func()) error {
	_, err := call(ctx, l, name, func() any {
		effect()
		return nil
	})
	return err
}

func (l *link) store(ctx context.Context, names []string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second) // as ingest does
	defer cancel()
	return l.do(ctx, "inbox commit", func() {
		for _, name := range names {
			if !slices.Contains(l.stored, name) {
				l.stored = append(l.stored, name)
			}
		}
	})
}

func (l *link) Accept(ctx context.Context, _ *inbox.Source, messages []inbox.Message) ([]inbox.Stored, error) {
	var names []string
	for _, m := range messages {
		names = append(names, m.MessageID)
	}
	if slices.Contains(names, refusedTask) {
		return nil, inbox.ErrRefused
	}
	return make([]inbox.Stored, len(messages)), l.store(ctx, names)
}

func (l *link) Take(ctx context.Context, _ *inbox.Source, batch []inbox.QueueMessage) error {
	var names []string
	for _, m := range batch {
		names = append(names, string(m.Body))
	}
	return l.store(ctx, names)
}

package gateway

import (
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/part/forward"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/part/queue"
)

const (
	backlogTimeout = 30 * time.Second
	subscribeTime  = 3 * time.Second
)

// QueueBacklog counts the unread messages in the queue of a source without credentials. It acknowledges none.
func QueueBacklog(ctx context.Context, db *postgres.DB, s *inbox.Source) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, backlogTimeout)
	defer cancel()
	forwarder := forward.New(forward.Config{})
	defer forwarder.Close()
	reader, err := new(Settings).queueDrivers().open(s, forwarder, queue.Config{
		Dial: egress.New(egress.Policy{}).DialContext, Instance: newOwner(), Logger: zerolog.Nop(),
	})
	if err != nil {
		return 0, err
	}
	defer reader.Close()
	if err := setOwner(reader, s, db); err != nil {
		return 0, err
	}

	if _, isOwned := reader.(queue.Owned); isOwned {
		// The broker counts only for a consumer, which the first read creates.
		reading, stop := context.WithTimeout(ctx, subscribeTime)
		defer stop()
		if _, err := reader.Next(reading, 1); err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return 0, err
		}
	}
	state, err := reader.State(ctx)
	if err == nil && state.CountError != "" {
		err = errors.New(state.CountError)
	}
	return state.Lag, err
}

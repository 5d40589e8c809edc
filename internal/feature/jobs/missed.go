package jobs

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// planMissedTime limits the dry run of a replay of missed messages, which runs whenever a handler is created.
const planMissedTime = 3 * time.Second

const readSourceNames = `SELECT id, name FROM source WHERE deleted_at IS NULL ORDER BY id`

// missedFilter narrows a filter to the sources that the handler subscribes to, so that no other messages are read.
func (db *DB) missedFilter(ctx context.Context, f inbox.Filter, h *inbox.Handler) (inbox.Filter, error) {
	reach := inbox.Reach{Sources: []int64{}}
	if f.Within != nil {
		reach.Handlers = f.Within.Handlers
	}
	var (
		id   int64
		name string
	)
	rows, _ := db.pool.Query(ctx, readSourceNames, pg.Planned)
	_, err := pgx.ForEachRow(rows, []any{&id, &name}, func() error {
		if h.SubscribesTo(name) && f.Within.Source(id) {
			reach.Sources = append(reach.Sources, id)
		}
		return nil
	})
	f.Within = &reach
	return f, err
}

// missedItems returns a first delivery to the handler if the handler subscribes to the message and has never had it. A
// message with a duplicate business key is skipped, as it is on arrival.
func (db *DB) missedItems(ctx context.Context, m *inbox.MessageState, h *inbox.Handler) ([]inbox.JobItem, error) {
	had := func(d inbox.DeliveryState) bool { return d.DeliveryID.Handler == h.ID }
	if m.DupOf != 0 || slices.ContainsFunc(m.Deliveries, had) {
		return nil, nil
	}
	subscribed, stopped, err := db.registry.Subscribers(ctx, m, []*inbox.Handler{h})
	// Free the memory: a step has hundreds of messages.
	m.Headers = nil
	m.Body = nil
	if err != nil || len(subscribed) == 0 {
		return nil, err
	}
	return []inbox.JobItem{{
		HandlerID: h.ID, ReplayNo: inbox.NeverHad, OrderingKey: db.deliveries.Keys.LaneAt(h, &m.Message),
		Stopped: stopped[inbox.DeliveryID{Message: m.ID, Handler: h.ID}],
	}}, nil
}

// wasDiscardedAtDeleted reports whether the message has a discarded delivery to a handler that no longer exists. No
// filter can name that handler if a new one has its name.
func wasDiscardedAtDeleted(m *inbox.MessageState, registered []*inbox.Handler) bool {
	return slices.ContainsFunc(m.Deliveries, func(d inbox.DeliveryState) bool {
		return isDiscardedAtDeleted(d, registered)
	})
}

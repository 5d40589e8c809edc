package postgres

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// WithExpressions sets the evaluator for handlers' expressions. Without it, no handler may have an expression.
func WithExpressions(e browse.Expressions) Option { return func(db *DB) { db.expressions = e } }

// Items returns the reader for a source's messages, or nil if their items never have other types.
func (db *DB) Items(sourceID int64) inbox.ItemReader { return db.sourceKeys.Of(sourceID).Items }

// Message returns a message with its headers, body, item types and deliveries, or ErrNotFound.
func (db *DB) Message(ctx context.Context, id int64) (*inbox.MessageState, error) {
	m, err := db.browseDB.Message(ctx, id)
	if err != nil {
		return nil, err
	}
	if items := db.Items(m.SourceID); items != nil {
		m.ItemTypes = items.Types(&m.Message)
	}
	return m, nil
}

// subscribers returns the handlers whose subscription matches a stored message, and those whose expression was stopped.
// stopped has the reasons of the latter. It reads the message's headers and body only if the result depends on them.
func (db *DB) subscribers(
	ctx context.Context, conn pg.Conn, m *inbox.MessageState, registered []*inbox.Handler,
) (subscribed []*inbox.Handler, stopped map[inbox.DeliveryID]string, _ error) {
	needsItemTypes := func(h *inbox.Handler) bool {
		return h.SubscribesTo(m.Source) && !h.Selects(m)
	}
	if slices.ContainsFunc(registered, needsItemTypes) {
		if err := browse.AddItemTypes(ctx, conn, db.Items, m); err != nil {
			return nil, nil, err
		}
	}

	asks := false
	for _, h := range registered {
		if h.Selects(m) {
			subscribed = append(subscribed, h)
			asks = asks || h.Expression != ""
		}
	}
	if !asks {
		return withoutSkipping(m, subscribed, nil), nil, nil
	}
	source, err := db.sourceByID(ctx, conn, m.SourceID)
	if err != nil {
		return nil, nil, err
	}
	if err := browse.AddPayload(ctx, conn, m); errors.Is(err, pgx.ErrNoRows) {
		return nil, nil, nil // the message was deleted concurrently
	} else if err != nil {
		return nil, nil, err
	}
	answers := inbox.Ask(db.expressions, db.Items(m.SourceID), source, &m.Message, subscribed)
	stopped = make(map[inbox.DeliveryID]string)
	subscribed = slices.DeleteFunc(subscribed, func(h *inbox.Handler) bool {
		answer, asked := answers[h.ID]
		if answer.Stopped {
			stopped[inbox.DeliveryID{Message: m.ID, Handler: h.ID}] = answer.Failure
		}
		return asked && !answer.Yes && !answer.Stopped
	})
	return withoutSkipping(m, subscribed, stopped), stopped, nil
}

// withoutSkipping removes the handlers that leave a message to another one, as on its arrival.
func withoutSkipping(
	m *inbox.MessageState, subscribed []*inbox.Handler, stopped map[inbox.DeliveryID]string,
) []*inbox.Handler {
	receivers := slices.DeleteFunc(slices.Clone(subscribed), func(h *inbox.Handler) bool {
		return stopped[inbox.DeliveryID{Message: m.ID, Handler: h.ID}] != ""
	})
	return slices.DeleteFunc(subscribed, func(h *inbox.Handler) bool { return h.Skips(&m.Message, receivers) })
}

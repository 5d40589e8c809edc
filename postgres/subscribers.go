package postgres

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
)

// WithExpressions sets the evaluator for handlers' expressions. Without it, no handler may have an expression.
func WithExpressions(e inbox.Expressions) Option { return func(db *DB) { db.expressions = e } }

// subscribers returns the handlers whose subscription matches a stored message, and those whose expression was stopped.
// stopped has the reasons of the latter. It reads the message's headers and body only if an expression needs them.
func (db *DB) subscribers(
	ctx context.Context, conn pg.Conn, m *inbox.MessageState, registered []*inbox.Handler,
) (subscribed []*inbox.Handler, stopped map[inbox.DeliveryID]string, _ error) {
	asks := false
	for _, h := range registered {
		if h.Subscribes(m.Source, m.MessageType) {
			subscribed = append(subscribed, h)
			asks = asks || h.Expression != ""
		}
	}
	if !asks {
		return subscribed, nil, nil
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
	answers := inbox.Ask(db.expressions, source, &m.Message, subscribed)
	stopped = make(map[inbox.DeliveryID]string)
	return slices.DeleteFunc(subscribed, func(h *inbox.Handler) bool {
		answer, asked := answers[h.ID]
		if answer.Stopped {
			stopped[inbox.DeliveryID{Message: m.ID, Handler: h.ID}] = answer.Failure
		}
		return asked && !answer.Yes && !answer.Stopped
	}), stopped, nil
}

package gateway

import (
	"cmp"
	"context"

	"github.com/inboxd/inboxd/internal/feature/outboxreader"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/relay"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
)

// guardedOutbox is an outbox whose lease and claims go through a Guard. The store is embedded one level deeper, so the
// Guard's methods replace its own.
type guardedOutbox struct {
	*outboxreader.Guard
	unguarded
}

type unguarded struct{ tasks.Store }

func (g *Gateway) openOutbox(ctx context.Context, s *inbox.Source) (relay.Store, error) {
	limited := *s
	limited.BodyLimit = cmp.Or(s.BodyLimit, g.cfg.Settings.BodyLimit)
	store, err := tasks.Open(ctx, &limited)
	if err != nil {
		return nil, err
	}
	guard := outboxreader.NewGuard(store, g.db.Pool(), s.ID, g.owner)
	return guardedOutbox{guard, unguarded{store}}, nil
}

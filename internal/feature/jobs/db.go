// Package jobs runs operators' actions on many deliveries: it stores a job, selects its deliveries page by page,
// changes them, and reports the outcome.
package jobs

import (
	"context"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// Registry is what jobs need of the registered handlers.
type Registry interface {
	// Handlers returns the handlers that are not deleted.
	Handlers(ctx context.Context) ([]*inbox.Handler, error)
	// Subscribers returns those of the handlers whose subscription matches a stored message, or whose expression was
	// stopped. stopped has the reasons of the latter.
	Subscribers(
		ctx context.Context, m *inbox.MessageState, handlers []*inbox.Handler,
	) (subscribed []*inbox.Handler, stopped map[inbox.DeliveryID]string, err error)
	// RequestTrials makes the handlers' open breakers send a trial now. nil means all handlers.
	RequestTrials(ctx context.Context, handlers []int64)
}

// DB runs the SQL of jobs.
type DB struct {
	pool       pg.Pool
	keys       *seal.Keyring
	reader     browse.Reader
	registry   Registry
	deliveries *delivery.Store
	tallies    jobTallies
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool, keys *seal.Keyring, reader browse.Reader, deliveries *delivery.Store, registry Registry) *DB {
	return &DB{pool: pool, keys: keys, reader: reader, deliveries: deliveries, registry: registry}
}

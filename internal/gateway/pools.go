package gateway

import (
	"context"

	"github.com/inboxd/inboxd/internal/lib/poolshare"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

func (f *Settings) poolSizes() poolshare.Sizes { return poolshare.Plan(f.Connections, f.Flushers) }

// connect opens a separate connection pool.
func (g *Gateway) connect(ctx context.Context, connections int, options ...postgres.Option) (*postgres.DB, error) {
	if g.db != nil {
		options = append(options, postgres.Beside(g.db))
	}
	db, err := postgres.Open(ctx, g.cfg.DatabaseURL, connections, options...)
	if err != nil {
		return nil, err
	}
	g.closers = append(g.closers, db.Close)
	return db, nil
}

// openShares opens the pools besides that for messages. The options are for the API and the leader.
func (g *Gateway) openShares(ctx context.Context, options []postgres.Option) error {
	sizes := g.cfg.Settings.poolSizes()
	work, err := g.connect(ctx, sizes.Work)
	if err != nil {
		return err
	}
	g.leaderDB = work.Share(sizes.Leader, options...)
	slow := work.Share(sizes.Work - 1) // lists and maintenance can take minutes, and must leave the leader a connection
	g.adminDB = slow.Share(sizes.Admin, options...)
	g.maintenanceDB = slow.Share(sizes.Maintenance)
	g.checksDB, err = g.connect(ctx, sizes.Checks)
	return err
}

package gateway

import (
	"context"

	"github.com/inboxd/inboxd/postgres"
)

// An instance has three pools, so that a slow list delays neither a commit nor a probe:
//   - one for messages, whose size is --connections
//   - one for other work, of which the API, the leader and its slow tasks each have a share
//   - one for the readiness check and the instance's reports
//
// LISTEN and the spool's probe each have a connection of their own.
const (
	adminConnections       = 4 // also for jobs and erasures
	leaderConnections      = 2
	maintenanceConnections = 2 // for retention, archiving and VACUUM
)

// poolSizes are the limits that follow from --connections.
type poolSizes struct{ flushers, work, admin, maintenance, checks int }

// poolSizes gives each user its full share, unless --connections is too low for each part of a message's path to have a
// connection of its own. The instance then needs only six further ones.
func (f *Settings) poolSizes() poolSizes {
	if f.Connections < f.Flushers+MinConnections {
		// A flusher may need a second connection, to read a changed snapshot. No share can fill the pool for work.
		return poolSizes{flushers: min(f.Flushers, f.Connections-1), work: 3, admin: 2, maintenance: 1, checks: 1}
	}
	return poolSizes{
		flushers: f.Flushers, work: adminConnections + leaderConnections + maintenanceConnections,
		admin: adminConnections, maintenance: maintenanceConnections, checks: 2,
	}
}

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
	work, err := g.connect(ctx, sizes.work)
	if err != nil {
		return err
	}
	g.adminDB, g.leaderDB = work.Share(sizes.admin, options...), work.Share(leaderConnections, options...)
	g.maintenanceDB = work.Share(sizes.maintenance)
	g.checksDB, err = g.connect(ctx, sizes.checks)
	return err
}

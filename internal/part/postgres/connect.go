package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/dsn"
)

// connectTimeout limits one connection attempt, so that a host that drops packets can't block a flusher. A
// connect_timeout in the URL overrides it.
const connectTimeout = 3 * time.Second

// poolModes has the values of the URL's parameter pool_mode.
var poolModes = map[string]sessionKind{"": sessionsUnknown, "session": sessionsOwn, "transaction": sessionsShared}

// parseURL parses a connection string in any format that package dsn supports, and returns what its pool_mode says
// about sessions. name is the default application_name. Its errors never quote the string.
func parseURL(url, name string) (*pgxpool.Config, sessionKind, error) {
	cfg, err := dsn.ParsePostgreSQL(url)
	if err != nil {
		return nil, 0, fmt.Errorf("read the database URL: %w", err)
	}
	params := cfg.ConnConfig.RuntimeParams
	kind, known := poolModes[params[dsn.PoolMode]]
	if !known {
		return nil, 0, errors.New("read the database URL: the parameter pool_mode must be session or transaction")
	}
	delete(params, dsn.PoolMode)
	params["application_name"] = cmp.Or(params["application_name"], name)
	cfg.ConnConfig.ConnectTimeout = cmp.Or(cfg.ConnConfig.ConnectTimeout, connectTimeout)
	return cfg, kind, nil
}

// beforeConnect configures each new connection before it is opened.
func (db *DB) beforeConnect(ctx context.Context, cfg *pgx.ConnConfig) error {
	if err := dsn.Refresh(ctx, cfg, db.password); err != nil {
		return err
	}
	db.server.route(cfg)
	if db.pooled() && cfg.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement {
		cfg.DefaultQueryExecMode = pg.Planned
	}
	if name := db.announced.Load(); name != nil && cfg.RuntimeParams["application_name"] == sessionName {
		cfg.RuntimeParams["application_name"] = *name
	}
	return nil
}

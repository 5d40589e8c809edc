package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/dsn"
)

// A benchmark empties tables and finishes deliveries without sending them. So it works only in databases that
// createDatabase has made for it.

// databasePrefix begins the name of each such database.
const databasePrefix = "inboxd_bench_"

// databaseTimeout limits the creation and the removal of a database, which an interrupt doesn't cancel.
const databaseTimeout = 5 * time.Minute

// createDatabase creates an empty database with a random name on the server, and returns its URL and a function that
// drops it. The database that serverURL names stays unchanged.
func createDatabase(ctx context.Context, serverURL string) (databaseURL string, drop func() error, err error) {
	cfg, err := dsn.ParsePostgreSQL(serverURL)
	if err != nil {
		return "", nil, err
	}
	to, err := url.Parse(cfg.ConnString())
	if err != nil {
		return "", nil, errors.New("--database-url must be a URL, such as postgres://user@host/database")
	}
	name := databasePrefix + strings.ToLower(rand.Text())
	to.Path = "/" + name

	if err := execUninterrupted(ctx, serverURL, `CREATE DATABASE `+name); err != nil {
		return "", nil, fmt.Errorf("create a database for the benchmark, which needs a role with CREATEDB: %w", err)
	}
	drop = func() error {
		if err := execUninterrupted(ctx, serverURL, `DROP DATABASE `+name+` WITH (FORCE)`); err != nil {
			return fmt.Errorf("drop the benchmark's database %s: %w", name, err)
		}
		return nil
	}

	if err := checkLeadsTo(ctx, to.String(), name); err != nil {
		return "", nil, errors.Join(err, drop())
	}
	return to.String(), drop, nil
}

// execUninterrupted runs a statement to its end, so that an interrupt leaves no database behind.
func execUninterrupted(ctx context.Context, serverURL, statement string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), databaseTimeout)
	defer cancel()
	conn, err := pgx.Connect(ctx, serverURL)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)

	_, err = conn.Exec(ctx, statement)
	return err
}

// checkLeadsTo fails unless the URL connects to the named database. A pooler may map every name to one database.
func checkLeadsTo(ctx context.Context, databaseURL, name string) error {
	conn, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))

	var reached string
	if err := conn.QueryRow(ctx, `SELECT current_database()`).Scan(&reached); err != nil {
		return fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	if reached != name {
		return fmt.Errorf("a connection to the benchmark's database %s leads to %s; give --database-url the address "+
			"of PostgreSQL itself, not that of a pooler", name, reached)
	}
	return nil
}

// childDatabase is the flag with which a benchmark passes its database to a child process.
type childDatabase struct {
	DatabaseURL string `type:"url" required:""`
}

// Validate refuses the database of an installation.
func (c *childDatabase) Validate() error {
	cfg, err := dsn.ParsePostgreSQL(c.DatabaseURL)
	if err != nil || !strings.HasPrefix(cfg.ConnConfig.Database, databasePrefix) {
		return errors.New("--database-url must name a database that a benchmark has created")
	}
	return nil
}

package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/feature/migrationwait"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// upgrade applies the pending migrations.
type upgrade struct {
	url     string
	say     func(wait string) // gets what a long migration waits for
	isEmpty func()            // is called if the database has no tables yet; may be nil
}

func (u upgrade) run(ctx context.Context) error {
	var before int64
	readSchema := func() (err error) {
		before, err = appliedSchema(ctx, u.url)
		return err
	}
	if err := u.watch(ctx, migrationwait.AnyCause, readSchema); err != nil {
		return err
	}

	causes := migrationwait.AnyCause
	if before == 0 {
		causes = migrationwait.OnlyBlockers // all migrations run, so they often take long
		if u.isEmpty != nil {
			u.isEmpty()
		}
	}
	return u.watch(ctx, causes, func() error { return postgres.Migrate(ctx, u.url) })
}

// watch runs a step, and says what it waits for. The watcher connects only if the step is slow, and has disconnected
// before the next step.
func (u upgrade) watch(ctx context.Context, causes migrationwait.Causes, step func() error) error {
	db, err := postgres.Open(ctx, u.url, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	defer periodic.Start(ctx, zerolog.Nop(), migrationwait.Task(db.Pool(), causes, u.say))()
	return step()
}

// appliedSchema returns the database's schema version. It closes its connection, because a pooler may have only one
// session, which the migration needs next.
func appliedSchema(ctx context.Context, url string) (int64, error) {
	db, err := postgres.Open(ctx, url, 1)
	if err != nil {
		return 0, err
	}
	defer db.Close()
	schema, err := db.Schema(ctx)
	if cause, ok := errors.AsType[*dberr.Error](err); ok && cause.MissingOrDenied() {
		return 0, nil // Migrate creates the table, or fails and prints the repair of ownership
	}
	if err != nil {
		return 0, fmt.Errorf("migrate the database: %w", err)
	}
	return schema.Applied, nil
}

package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/core/sourcekeys"
	"github.com/inboxd/inboxd/internal/feature/migrationwait"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// upgrade applies the pending migrations.
type upgrade struct {
	url     string
	sheets  func() (*providers.Catalog, error)
	say     func(wait string) // gets what a long migration waits for
	isEmpty func()            // is called if the database has no tables yet; may be nil
}

// run returns what the operator must know while older instances run.
func (u upgrade) run(ctx context.Context) (warnings []string, err error) {
	var before int64
	readSchema := func() (err error) {
		before, err = appliedSchema(ctx, u.url)
		return err
	}
	if err := u.watch(ctx, migrationwait.AnyCause, readSchema); err != nil {
		return nil, err
	}

	causes := migrationwait.AnyCause
	if before == 0 {
		causes = migrationwait.OnlyBlockers // all migrations run, so they often take long
		if u.isEmpty != nil {
			u.isEmpty()
		}
	}
	if err := u.watch(ctx, causes, func() error { return postgres.Migrate(ctx, u.url) }); err != nil {
		return nil, err
	}

	changed := sourcekeys.ChangedSince(before)
	if changed == sourcekeys.Plain {
		return nil, nil
	}
	catalog, err := u.sheets()
	if err != nil {
		return nil, err
	}
	db, err := postgres.Open(ctx, u.url, 1)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	sources, err := db.Sources(ctx)
	if err != nil {
		return nil, err
	}
	handlers, err := db.Handlers(ctx)
	return sourcekeys.UpgradeWarnings(changed, catalog, sources, handlers), err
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

package program

import (
	"context"

	"github.com/inboxd/inboxd/internal/lanes"
	"github.com/inboxd/inboxd/postgres"
	"github.com/inboxd/inboxd/providers"
)

// upgradeSchema applies the pending migrations, and returns what the operator must know while older instances run.
func upgradeSchema(
	ctx context.Context, url string, sheets func() (*providers.Catalog, error),
) (warnings []string, err error) {
	db, err := postgres.Open(ctx, url, 1)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	before, _ := db.Schema(ctx) // a new database has none, and Migrate reports all other errors
	changed := lanes.ChangedSince(before.Applied)
	if err := postgres.Migrate(ctx, url); err != nil || changed == lanes.Plain {
		return nil, err
	}
	catalog, err := sheets()
	if err != nil {
		return nil, err
	}
	sources, err := db.Sources(ctx)
	if err != nil {
		return nil, err
	}
	handlers, err := db.Handlers(ctx)
	return lanes.UpgradeWarnings(changed, catalog, sources, handlers), err
}

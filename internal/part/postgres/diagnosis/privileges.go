package diagnosis

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/dbobjects"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/grants"
	"github.com/inboxd/inboxd/migrations"
)

// Inventory lists the objects that inboxd's migrations create. The schema may also contain other objects.
var Inventory = sync.OnceValue(func() *dbobjects.Inventory {
	in, _ := dbobjects.Read(migrations.FS) // embedded files can't fail to be read
	return in
})

// readExposedOutboxes returns the exposures that relays have reported.
const readExposedOutboxes = `
SELECT s.name, true, o.exposed_to, o.revoke_sql
FROM outbox_state AS o JOIN source AS s ON s.id = o.source_id
WHERE s.deleted_at IS NULL AND s.enabled AND s.provider = @provider AND o.exposed_to <> ''
ORDER BY s.name`

// Exposures returns the roles that have unexpected privileges on inboxd's objects, on an outbox or on inbox_seen.
func (db *DB) Exposures(ctx context.Context) ([]inbox.Exposure, error) {
	list, err := db.exposures(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the privileges on tables: %w", pg.MapError(err))
	}
	return list, nil
}

func (db *DB) exposures(ctx context.Context) ([]inbox.Exposure, error) {
	rows, _ := db.pool.Query(ctx, readExposedOutboxes, pgx.StrictNamedArgs{"provider": inbox.ProviderOutbox})
	ofSources, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Exposure])
	if err != nil {
		return nil, err
	}
	own, err := Inventory().Find(ctx, db.pool)
	if err != nil {
		return nil, err
	}
	// Services may share inboxd's database. Their outboxes count even if no source reads them yet.
	ofServices := grants.Objects{InAnySchema: []string{"outbox_task", "outbox_relay", "inbox_seen"}}
	var list []inbox.Exposure
	for _, objects := range []grants.Objects{own.Objects, ofServices} {
		var found grants.Found
		batch := &pgx.Batch{}
		objects.Queue(batch, &found)
		if err := db.pool.SendBatch(ctx, batch).Close(); err != nil {
			return nil, err
		}
		known := slices.ContainsFunc(ofSources, func(e inbox.Exposure) bool { return e.Revoke == found.Revoke })
		if found.Roles != "" && !known {
			list = append(list, inbox.Exposure{Outbox: !objects.Private, Roles: found.Roles, Revoke: found.Revoke})
		}
	}
	return append(list, ofSources...), nil
}

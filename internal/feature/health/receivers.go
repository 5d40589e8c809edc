package health

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// anyReceives runs before a migration, so it must work with the schemas and reports of earlier releases.
const anyReceives = `
SELECT EXISTS (SELECT FROM instance
               WHERE reported_at > now() - $1::interval AND state @> '{"ready": true, "roles": ["ingest"]}')`

// AnyReceives reports whether a running instance with the role ingest reaches the database, and isn't shutting down.
func (db *DB) AnyReceives(ctx context.Context) (receives bool, _ error) {
	if err := db.pool.QueryRow(ctx, anyReceives, liveFor).Scan(&receives); err != nil {
		return false, fmt.Errorf("look for instances that store webhooks: %w", pg.MapError(err))
	}
	return receives, nil
}

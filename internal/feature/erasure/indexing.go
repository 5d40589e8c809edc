package erasure

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// After a change of a source's lookup keys, a key finds only the messages that have been indexed again. An erasure by
// key would miss the others, so it waits.

const (
	waitsForIndexing = "It waits until the stored messages are indexed by their source's lookup keys."

	noteIndexing = `
UPDATE erasure SET error = @error
WHERE id = @id AND status = 'running'
  AND EXISTS (SELECT FROM lookup_indexing WHERE finished_at IS NULL AND (@source::bigint = 0 OR source_id = @source))`
)

// awaitIndexing is called before an erasure's first step, and reports whether that step must wait.
func (db *DB) awaitIndexing(ctx context.Context, e *storedErasure) (wait bool, err error) {
	if e.Filter.Key == "" {
		return false, nil
	}
	args := pgx.StrictNamedArgs{"id": e.ID, "source": e.Filter.SourceID, "error": waitsForIndexing}
	tag, err := db.pool.Exec(ctx, noteIndexing, pg.Planned, args)
	return tag.RowsAffected() > 0, err
}

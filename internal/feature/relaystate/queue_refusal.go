package relaystate

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// refusalLabel marks the last part of a queue's problem as a refusal, which neither a count nor another problem
	// replaces. Stored rows have these words, so they must not change.
	refusalLabel = `messages were refused, and none has been stored since: `

	// storedRefusal is that part of the row q, or NULL.
	storedRefusal = `substring(q.problem FROM '` + refusalLabel + `.*')`
)

// IsRefusal reports whether a queue's stored problem is a refusal, and nothing else.
func IsRefusal(problem string) bool { return strings.HasPrefix(problem, refusalLabel) }

const readRefusal = `
SELECT coalesce((SELECT substring(problem FROM '` + refusalLabel + `(.*)')
                 FROM queue_state WHERE source_id = @source), '')`

// QueueRefusal returns why a source's queue has refused its messages, or "".
func (db *DB) QueueRefusal(ctx context.Context, sourceID int64) (cause string, err error) {
	if err := db.pool.QueryRow(ctx, readRefusal, pgx.StrictNamedArgs{"source": sourceID}).Scan(&cause); err != nil {
		return "", fmt.Errorf("read a queue's refusal: %w", pg.MapError(err))
	}
	return cause, nil
}

// saveRefusal locks the source, so that a concurrent change either prevents the refusal or ends it.
const saveRefusal = `
INSERT INTO queue_state (source_id, problem)
SELECT id, @problem FROM source WHERE id = @source AND updated_at = @updated FOR SHARE
ON CONFLICT (source_id) DO UPDATE SET problem = excluded.problem`

// SaveQueueRefusal stores a refusal, unless the source has been changed since it was loaded.
func (db *DB) SaveQueueRefusal(ctx context.Context, source *inbox.Source, cause string) error {
	_, err := db.pool.Exec(ctx, saveRefusal, pgx.StrictNamedArgs{
		"source": source.ID, "updated": source.UpdatedAt, "problem": refusalLabel + inbox.ValidText(cause),
	})
	if err != nil {
		return fmt.Errorf("store a queue's refusal: %w", pg.MapError(err))
	}
	return nil
}

const endRefusal = `
UPDATE queue_state AS q SET problem = '' WHERE source_id = @source AND ` + storedRefusal + ` IS NOT NULL`

// EndQueueRefusal removes a source's refusal. It writes nothing if there is none.
func (db *DB) EndQueueRefusal(ctx context.Context, sourceID int64) error {
	return EndRefusal(ctx, db.pool, sourceID)
}

// EndRefusal is EndQueueRefusal within the caller's transaction.
func EndRefusal(ctx context.Context, conn pg.Conn, sourceID int64) error {
	if _, err := conn.Exec(ctx, endRefusal, pgx.StrictNamedArgs{"source": sourceID}); err != nil {
		return fmt.Errorf("end a queue's refusal: %w", pg.MapError(err))
	}
	return nil
}

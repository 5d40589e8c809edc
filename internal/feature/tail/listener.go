package tail

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// listenerColumns are the columns that scanListener reads from the table with the alias l.
const listenerColumns = `l.name, l.sources, l.message_types, l.target, l.token_id,
    (SELECT name FROM token WHERE id = l.token_id), l.created_at, l.polled_at, now() - l.polled_at`

func scanListener(row pgx.CollectableRow) (*inbox.Listener, error) {
	var l inbox.Listener
	err := row.Scan(
		&l.Name, &l.Sources, &l.MessageTypes, &l.Target, &l.TokenID, &l.Owner, &l.CreatedAt, &l.PolledAt, &l.Idle)
	return &l, err
}

// listListeners omits expired listeners, because the leader removes them only periodically.
const listListeners = `
SELECT ` + listenerColumns + ` FROM listener AS l WHERE l.polled_at > now() - @lifetime::interval ORDER BY l.name`

// ListListeners returns the listeners that haven't expired, sorted by name.
func (db *DB) ListListeners(ctx context.Context) ([]*inbox.Listener, error) {
	rows, _ := db.pool.Query(ctx, listListeners, pgx.StrictNamedArgs{"lifetime": inbox.ListenerLifetime})
	listeners, err := pgx.CollectRows(rows, scanListener)
	if err != nil {
		return nil, fmt.Errorf("read listeners: %w", pg.MapError(err))
	}
	return listeners, nil
}

const insertListener = `
INSERT INTO listener AS l (name, token_id, sources, message_types, target)
VALUES (@name, @token, @sources, @types, @target)
ON CONFLICT DO NOTHING
RETURNING ` + listenerColumns

// CreateListener stores a listener for the actor's token, and returns it. since is recorded in the audit log unless it
// is zero. CreateListener fails with ErrNameTaken if a listener has the name.
func (db *DB) CreateListener(
	ctx context.Context, by inbox.Actor, l *inbox.Listener, since time.Time,
) (created *inbox.Listener, err error) {
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, insertListener, pgx.StrictNamedArgs{
			"name": l.Name, "token": by.TokenID, "sources": l.Sources, "types": l.MessageTypes, "target": l.Target,
		})
		if created, err = pgx.CollectExactlyOneRow(rows, scanListener); err != nil {
			return err
		}
		after := auditedListener(created)
		if !since.IsZero() {
			after["since"] = since.UTC()
		}
		return auditListener(ctx, tx, by, created, pg.Change{Action: inbox.ListenerCreate, After: after})
	})
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("create listener %q: %w", l.Name, inbox.ErrNameTaken)
	}
	if err != nil {
		return nil, fmt.Errorf("create listener %q: %w", l.Name, pg.MapError(err))
	}
	return created, nil
}

const renewListener = `
UPDATE listener AS l SET polled_at = now() WHERE name = @name AND token_id = @token RETURNING ` + listenerColumns

// RenewListener records a poll, and returns the listener. It fails with ErrNotFound unless the actor's token has a
// listener with this name.
func (db *DB) RenewListener(ctx context.Context, by inbox.Actor, name string) (*inbox.Listener, error) {
	rows, _ := db.pool.Query(ctx, renewListener, pgx.StrictNamedArgs{"name": name, "token": by.TokenID})
	l, err := pgx.CollectExactlyOneRow(rows, scanListener)
	if err != nil {
		return nil, fmt.Errorf("renew listener %q: %w", name, pg.MapError(err))
	}
	return l, nil
}

const deleteListener = `DELETE FROM listener AS l WHERE name = @name AND token_id = @token RETURNING ` + listenerColumns

// DeleteListener fails with ErrNotFound unless the actor's token has a listener with this name.
func (db *DB) DeleteListener(ctx context.Context, by inbox.Actor, name string) error {
	args := pgx.StrictNamedArgs{"name": name, "token": by.TokenID}
	deleted, err := db.removeListeners(ctx, by, inbox.ListenerDelete, deleteListener, args)
	if err == nil && deleted == 0 {
		err = inbox.ErrNotFound
	}
	if err != nil {
		return fmt.Errorf("delete listener %q: %w", name, err)
	}
	return nil
}

const expireListeners = `
DELETE FROM listener AS l WHERE polled_at <= now() - @lifetime::interval RETURNING ` + listenerColumns

// ExpireListeners deletes the listeners that haven't polled for inbox.ListenerLifetime, and returns their number.
func (db *DB) ExpireListeners(ctx context.Context) (int, error) {
	args := pgx.StrictNamedArgs{"lifetime": inbox.ListenerLifetime}
	expired, err := db.removeListeners(ctx, pg.SystemActor, inbox.ListenerExpire, expireListeners, args)
	if err != nil {
		return 0, fmt.Errorf("expire listeners: %w", err)
	}
	return expired, nil
}

// removeListeners runs a DELETE statement, and writes an audit entry for each listener that it returns.
func (db *DB) removeListeners(
	ctx context.Context, by inbox.Actor, action inbox.Action, statement string, args pgx.StrictNamedArgs,
) (int, error) {
	var removed []*inbox.Listener
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) (err error) {
		rows, _ := tx.Query(ctx, statement, args)
		if removed, err = pgx.CollectRows(rows, scanListener); err != nil {
			return err
		}
		for _, l := range removed {
			if err := auditListener(ctx, tx, by, l, pg.Change{Action: action, Before: auditedListener(l)}); err != nil {
				return err
			}
		}
		return nil
	})
	return len(removed), pg.MapError(err)
}

func auditedListener(l *inbox.Listener) map[string]any {
	return map[string]any{"owner": l.Owner, "sources": l.Sources, "message_types": l.MessageTypes, "to": l.Target}
}

const readSourceID = `SELECT coalesce((SELECT id FROM source WHERE name = @name AND deleted_at IS NULL), 0)`

// auditListener writes an audit entry. If the listener has exactly one source, the entry belongs to that source, so
// that an admin who is limited to the source sees it.
func auditListener(ctx context.Context, tx pgx.Tx, by inbox.Actor, l *inbox.Listener, c pg.Change) error {
	c.Object = l.Name
	if len(l.Sources) == 1 {
		if err := tx.QueryRow(ctx, readSourceID, pgx.StrictNamedArgs{"name": l.Sources[0]}).Scan(&c.Source); err != nil {
			return err
		}
	}
	return pg.Audit(ctx, tx, by, c)
}

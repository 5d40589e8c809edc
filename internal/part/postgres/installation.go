package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// WithInstallation makes snapshots load only from a database with this installation name. A database that has neither a
// name nor a message gets the name. For any other database, Refresh and Run return an *inbox.InvalidError. An empty
// name accepts every database.
func WithInstallation(name string) Option { return func(db *DB) { db.installation = name } }

const (
	// anyUnnamedMessage also looks at the keys, which outlive their messages.
	anyUnnamedMessage = `
SELECT installation = '' AND (EXISTS (SELECT FROM inbox_key) OR EXISTS (SELECT FROM inbox_message))
FROM snapshot_version`

	// The new version makes every instance load the name before it stores a message.
	setInstallation = `
UPDATE snapshot_version SET installation = @name, version = version + 1 WHERE installation = ''`

	// awaitInserts waits for the statements that have compared the old version, and blocks new ones. It locks the
	// version first, because the caller of Snapshots.Hold inserts while it holds that row.
	awaitInserts = `SELECT FROM snapshot_version FOR UPDATE; LOCK TABLE inbox_key IN SHARE MODE`
)

// nameInstallation stores the name of WithInstallation in a database whose name is another or empty.
func (db *DB) nameInstallation(ctx context.Context, stored string) error {
	if stored != "" {
		return &inbox.InvalidError{Field: "--installation-name", Detail: fmt.Sprintf(
			"is %q, but the database belongs to the installation %q, and a name can't be changed: "+
				"check --database-url, or remove the setting to use the stored name", db.installation, stored)}
	}
	// Check before locking, so that a wrong setting doesn't hold up the running instances.
	if err := db.refuseLateName(ctx, db.pool); err != nil {
		return err
	}
	if db.readOnlyOK {
		return errors.New("the database has no installation name yet, and a read-only instance doesn't store one")
	}
	return pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, awaitInserts); err != nil {
			return err
		}
		if err := db.refuseLateName(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, setInstallation, pgx.StrictNamedArgs{"name": db.installation})
		return err
	})
}

func isWrongName(err error) bool {
	_, wrong := errors.AsType[*inbox.InvalidError](err)
	return wrong
}

// refuseLateName returns an error if the database has a message but no name. With a name, the message's next attempt
// would have another webhook-id, and its handler would not recognise it.
func (db *DB) refuseLateName(ctx context.Context, conn pg.Conn) error {
	var late bool
	if err := conn.QueryRow(ctx, anyUnnamedMessage, pg.Planned).Scan(&late); err != nil || !late {
		return err
	}
	return &inbox.InvalidError{Field: "--installation-name", Detail: fmt.Sprintf(
		"is %q, but the database already has messages without a name, whose webhook-ids must not change: "+
			"remove the setting; a name can be set only before the first message", db.installation)}
}

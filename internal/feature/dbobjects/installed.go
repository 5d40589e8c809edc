package dbobjects

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/grants"
)

// Installed describes inboxd's objects in a database. It is zero before the first migration.
type Installed struct {
	grants.Objects
	Database, Schema string
	Role             string // the role that has asked
	Owner            string // the owner of inbox_message
}

// Querier is a connection or a pool.
type Querier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

const (
	// readInstallation also lists detached partitions, which retention drops later. Such a table has a partition's name
	// and the parent's first columns. It lacks those that a migration has added since.
	readInstallation = `
SELECT current_database(), n.nspname, current_user, pg_get_userbyid(m.relowner),
       coalesce(has_table_privilege(to_regclass('goose_db_version'), 'SELECT'), false),
       ARRAY (SELECT c.relname::text
              FROM pg_class AS c JOIN pg_class AS p ON p.relnamespace = n.oid AND p.relname = left(c.relname, -9)
              WHERE c.relnamespace = n.oid AND c.relkind = 'r' AND NOT c.relispartition
                AND c.relname ~ '^(inbox_message|outcome|attempt)_[0-9]{8}$'
                AND NOT EXISTS (SELECT attname FROM pg_attribute
                                WHERE attrelid = p.oid AND attnum <= 8 AND NOT attisdropped
                                EXCEPT SELECT attname FROM pg_attribute WHERE attrelid = c.oid))
FROM pg_class AS m JOIN pg_namespace AS n ON n.oid = m.relnamespace
WHERE m.oid = to_regclass('inbox_message') AND m.relkind = 'p'`

	readVersion = `SELECT coalesce(max(version_id), 0) FROM goose_db_version WHERE is_applied`
)

// Find returns the objects of the migrations that the database has applied. A name that only a pending migration has
// isn't inboxd's yet. If the role may not read the applied migrations, all names count, also the dropped ones.
func (in *Inventory) Find(ctx context.Context, db Querier) (Installed, error) {
	found := Installed{Private: true}
	var versionReadable bool
	var names []string
	err := db.QueryRow(ctx, readInstallation, pgx.QueryExecModeExec).
		Scan(&found.Database, &found.Schema, &found.Role, &found.Owner, &versionReadable, &names)
	if errors.Is(err, pgx.ErrNoRows) {
		return Installed{}, nil
	}
	var version int64
	if err == nil && versionReadable {
		err = db.QueryRow(ctx, readVersion, pgx.QueryExecModeExec).Scan(&version)
	}
	if err != nil {
		return Installed{}, err
	}
	for _, o := range in.objects {
		exists := o.created <= version && version < o.dropped
		if exists || !versionReadable {
			names = append(names, o.name)
		}
	}
	for _, name := range names {
		found.Names = append(found.Names, pgx.Identifier{found.Schema}.Sanitize()+"."+name)
	}
	return found, nil
}

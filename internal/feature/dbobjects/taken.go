package dbobjects

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

const (
	hasVersions = `SELECT coalesce(has_table_privilege(to_regclass('goose_db_version'), 'SELECT'), false)`

	// readTaken finds nothing once the first migration is applied.
	readTaken = `
SELECT coalesce(current_schema(), ''),
       ARRAY (SELECT c.relname::text FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = c.relnamespace
              WHERE n.nspname = current_schema() AND c.relname = ANY ($1::text[])
                AND NOT EXISTS (SELECT FROM pg_class WHERE oid = to_regclass('inbox_message') AND relkind = 'p')
              ORDER BY 1)`

	dedicatedSchema = `
    CREATE ROLE inboxd LOGIN PASSWORD '…';
    GRANT inboxd TO current_user;
    CREATE SCHEMA inboxd AUTHORIZATION inboxd;`
)

// CheckNamesFree returns an error if inboxd isn't installed yet, and another program uses one of its names. The
// migrations would stop halfway, or mix their versions with that program's.
func (in *Inventory) CheckNamesFree(ctx context.Context, db Querier) error {
	var (
		readable     bool
		version      int64
		schema       string
		names, taken []string
	)
	// The version is read first. If another instance has just migrated, readTaken then sees its tables.
	err := db.QueryRow(ctx, hasVersions, pgx.QueryExecModeExec).Scan(&readable)
	if err == nil && readable {
		err = db.QueryRow(ctx, readVersion, pgx.QueryExecModeExec).Scan(&version)
	}
	for _, o := range in.objects {
		if o.name != "goose_db_version" || version > 0 { // an interrupted first migration leaves it without a version
			names = append(names, o.name)
		}
	}
	if err == nil {
		err = db.QueryRow(ctx, readTaken, pgx.QueryExecModeExec, names).Scan(&schema, &taken)
	}
	if err != nil || len(taken) == 0 {
		return err
	}
	return &TakenError{Schema: schema, Names: taken}
}

// TakenError lists another program's objects that have names of inboxd's.
type TakenError struct {
	Schema string
	Names  []string
}

func (e *TakenError) Error() string {
	return fmt.Sprintf("the schema %s already has %s, and inboxd needs that name too. Nothing was created. Give "+
		"inboxd its own role and schema, and connect as that role:%s",
		e.Schema, strings.Join(e.Names, " and "), dedicatedSchema)
}

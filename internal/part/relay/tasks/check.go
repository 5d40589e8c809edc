package tasks

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// noRelayRow is common after only the schema was copied, or after all tables were truncated.
const noRelayRow = "outbox_relay has no row, so no instance can become the leader and events with an ordering key " +
	"wait; run INSERT INTO outbox_relay (owner) VALUES ('')"

// readTables finds the commands for which row-level security may hide rows. PostgreSQL shows a row if any permissive
// policy and all restrictive policies allow it. Only the expression true is certain to allow all rows. Setting
// row_security to off would be simpler, but PostgreSQL would then reject even a table whose policy is true.
const readTables = `
SELECT c.relname::text, c.relpersistence = 'u', coalesce((
           SELECT string_agg(command.name, ', ' ORDER BY command.code)
           FROM (VALUES ('r', 'SELECT'), ('w', 'UPDATE'), ('d', 'DELETE')) AS command (code, name)
           WHERE row_security_active(c.oid) AND (command.code <> 'd' OR c.oid = @task::text::regclass) AND NOT (
               SELECT coalesce(bool_or(allows) FILTER (WHERE polpermissive), false)
                      AND coalesce(bool_and(allows) FILTER (WHERE NOT polpermissive), true)
               FROM pg_policy, LATERAL (SELECT pg_get_expr(polqual, polrelid) = 'true') AS policy (allows)
               WHERE polrelid = c.oid AND polcmd::text IN ('*', command.code) AND EXISTS (
                   SELECT FROM unnest(polroles) AS r WHERE CASE r WHEN 0 THEN true ELSE pg_has_role(r, 'USAGE') END))
       ), '')
FROM pg_class AS c WHERE c.oid IN (@task::text::regclass, @relay::text::regclass) ORDER BY c.relname DESC`

// Check returns the first fault of the outbox, or nil. The relay can still process the rows that it sees.
func (s *pgStore) Check(ctx context.Context) error {
	tables, err := collect(ctx, s, s.pool, readTables, pgx.StrictNamedArgs{
		"task": s.names.Replace("outbox_task"), "relay": s.names.Replace("outbox_relay"),
	}, pgx.RowToStructByPos[struct {
		Name     string
		Unlogged bool
		Hidden   string
	}])
	if err != nil {
		return s.fail("check the tables", err)
	}
	for _, table := range tables {
		switch {
		case table.Hidden != "":
			return fmt.Errorf("row-level security may hide rows of %[1]s from the relay (%[2]s), and their events would "+
				"wait forever; give the relay's role BYPASSRLS, or a policy FOR ALL USING (true) on %[1]s and no restrictive "+
				"policy", table.Name, table.Hidden)
		case table.Unlogged:
			return fmt.Errorf("%[1]s is unlogged, so a crash or a failover empties it; "+
				"run ALTER TABLE %[1]s SET LOGGED", table.Name)
		}
	}
	rows, err := collect(ctx, s, s.pool, `SELECT true FROM outbox_relay`, nil, pgx.RowTo[bool])
	if err != nil {
		return s.fail("check the tables", err)
	}
	if len(rows) == 0 {
		return errors.New(noRelayRow)
	}
	_, err = s.Messages(ctx, nil) // uses columns and privileges that a claim doesn't need
	return err
}

// mysqlTables finds a table whose engine has no transactions.
const mysqlTables = `
SELECT t.table_name, t.engine
FROM information_schema.tables AS t JOIN information_schema.engines AS e ON e.engine = t.engine
WHERE t.table_schema = coalesce(nullif(?, ''), database()) AND t.table_name IN ('outbox_task', 'outbox_relay')
  AND e.transactions = 'NO'`

// Check returns the first fault of the outbox, or nil. The relay can still process the rows that it sees.
func (s *mysqlStore) Check(ctx context.Context) error {
	var (
		table, engine    string
		readOnly, hasRow bool
	)
	err := s.query(ctx, s.db, func(row *sql.Rows) error { return row.Scan(&table, &engine) }, mysqlTables, s.schema)
	if err == nil {
		err = s.query(ctx, s.db, func(row *sql.Rows) error { return row.Scan(&readOnly, &hasRow) },
			`SELECT concat(@@read_only) NOT IN ('0', 'OFF'), EXISTS (SELECT * FROM outbox_relay LIMIT 1)`)
	}
	switch {
	case err != nil:
		return s.fail("check the tables", err)
	case table != "":
		return fmt.Errorf("%[1]s has the engine %[2]s, which has no transactions, so events may be lost, or relayed "+
			"although they were rolled back; run ALTER TABLE %[1]s ENGINE = InnoDB", table, engine)
	case readOnly: // an administrator's writes would still succeed, so no claim would fail
		return errors.New("the server is read-only, so it is probably a replica; use the URL of the primary")
	case !hasRow:
		return errors.New(noRelayRow)
	}
	_, err = s.Messages(ctx, nil) // uses columns and privileges that a claim doesn't need
	return err
}

package diagnosis

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/migrations"
)

const (
	durabilityColumns = `
       current_setting('synchronous_commit'), current_setting('fsync')::boolean,
       current_setting('full_page_writes')::boolean, coalesce(current_setting('neon.timeline_id', true), '') <> ''`

	latestMigration = `coalesce((SELECT max(version_id) FROM goose_db_version WHERE is_applied), 0)`

	// readSystem requires a migrated database, as the API does anyway.
	readSystem = `
SELECT now(), current_setting('server_version'), ` + durabilityColumns + `,
       ` + latestMigration + `,
       owner, term, CASE WHEN isfinite(expires_at) THEN expires_at ELSE 'epoch' END
FROM leader`

	// readInstances scans the claims, whose number the handlers' concurrency limits keep small.
	readInstances = `
SELECT owner, count(*)
FROM (SELECT coalesce(owner, '') AS owner FROM delivery WHERE status = 'PROCESSING' LIMIT @cap) AS d
GROUP BY owner ORDER BY owner`

	// readTables lists every table in the schema of the table leader. Row counts are estimates: the larger of the last
	// ANALYZE or VACUUM and the live statistics.
	readTables = `
SELECT c.relname, c.relkind = 'p', coalesce(p.relname, ''),
       greatest(c.reltuples, pg_stat_get_live_tuples(c.oid), 0)::bigint,
       CASE WHEN c.relkind = 'p' THEN 0 ELSE pg_total_relation_size(c.oid) END,
       coalesce(pg_get_expr(c.relpartbound, c.oid) = 'DEFAULT', false),
       b.bounds[1]::timestamptz, b.bounds[2]::timestamptz
FROM pg_class AS c
LEFT JOIN pg_inherits AS i ON i.inhrelid = c.oid
LEFT JOIN pg_class AS p ON p.oid = i.inhparent
CROSS JOIN LATERAL (
    SELECT regexp_match(pg_get_expr(c.relpartbound, c.oid), 'FROM \(''([^'']+)''\) TO \(''([^'']+)''\)') AS bounds
) AS b
WHERE c.relkind IN ('r', 'p') AND c.relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'leader'::regclass)
ORDER BY p.relname IS NOT NULL, c.relname`

	// readOldest finds the holder of this database's oldest snapshot, other than this session. It omits the query text,
	// which may contain a payload.
	readOldest = `
SELECT kind, name, age, coalesce(open, '0'), pid
FROM (
    SELECT 'session' AS kind, concat_ws(' ', nullif(application_name, ''), 'pid ' || pid) AS name,
           greatest(age(backend_xmin), age(backend_xid)) AS age, now() - xact_start AS open, pid
    FROM pg_stat_activity
    WHERE pid <> pg_backend_pid() AND (backend_xmin IS NOT NULL OR backend_xid IS NOT NULL)
      AND (datname = current_database() OR datname IS NULL) AND backend_type <> 'autovacuum worker'
    UNION ALL
    SELECT 'prepared transaction', gid, age(transaction), now() - prepared, 0
    FROM pg_prepared_xacts WHERE database = current_database()
    UNION ALL
    SELECT 'replication slot', slot_name, age(xmin), NULL, 0
    FROM pg_replication_slots WHERE xmin IS NOT NULL -- catalog_xmin affects only system tables
) AS h
ORDER BY age DESC, open DESC NULLS LAST LIMIT 1`
)

// maxClaims is where readInstances stops counting.
const maxClaims = 60_000

// System returns the state of the instances and the database.
func (db *DB) System(ctx context.Context) (*inbox.System, error) {
	s, err := db.system(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the system's state: %w", pg.MapError(err))
	}
	return s, nil
}

func (db *DB) system(ctx context.Context) (*inbox.System, error) {
	s := &inbox.System{}
	err := db.pool.QueryRow(ctx, readSystem).Scan(&s.At, &s.PostgreSQL,
		&s.Durability.SynchronousCommit, &s.Durability.Fsync, &s.Durability.FullPageWrites, &s.Durability.Neon,
		&s.Schema.Applied, &s.Leader.Owner, &s.Leader.Term, &s.Leader.ExpiresAt)
	if err != nil {
		return nil, err
	}
	s.Schema.Known = migrations.Latest()

	rows, _ := db.pool.Query(ctx, readInstances, pg.Planned, pgx.StrictNamedArgs{"cap": maxClaims})
	if s.Instances, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (i inbox.Instance, err error) {
		err = row.Scan(&i.Owner, &i.Claims.N)
		return i, err
	}); err != nil {
		return nil, err
	}
	if s.Leader.ExpiresAt.After(s.At) {
		i := slices.IndexFunc(s.Instances, func(i inbox.Instance) bool { return i.Owner == s.Leader.Owner })
		if i < 0 {
			i = 0
			s.Instances = slices.Insert(s.Instances, 0, inbox.Instance{Owner: s.Leader.Owner})
		}
		s.Instances[i].Leading = true
	}

	if s.Tables, err = db.tables(ctx); err != nil {
		return nil, err
	}
	if s.Schema.Applied >= s.Schema.Known { // the doctor must be able to report an old schema
		if s.Reports, err = health.NewDB(db.pool).Running(ctx, s.At); err != nil {
			return nil, err
		}
		if s.Spools, err = health.SpoolReports(ctx, db.pool); err != nil {
			return nil, err
		}
	}
	s.Oldest, err = db.oldestHolder(ctx)
	return s, err
}

// Schema returns the latest migration of the database and of this build.
func (db *DB) Schema(ctx context.Context) (s inbox.Schema, err error) {
	s.Known = migrations.Latest()
	if err := db.pool.QueryRow(ctx, `SELECT `+latestMigration).Scan(&s.Applied); err != nil {
		return s, fmt.Errorf("read the schema's version: %w", pg.MapError(err))
	}
	return s, nil
}

// Durability returns the PostgreSQL settings that determine what a crash can lose.
func (db *DB) Durability(ctx context.Context) (d inbox.Durability, err error) {
	err = db.pool.QueryRow(ctx, `SELECT `+durabilityColumns).
		Scan(&d.SynchronousCommit, &d.Fsync, &d.FullPageWrites, &d.Neon)
	if err != nil {
		return d, fmt.Errorf("read the settings of the database: %w", pg.MapError(err))
	}
	return d, nil
}

func (db *DB) oldestHolder(ctx context.Context) (*inbox.Holder, error) {
	rows, _ := db.pool.Query(ctx, readOldest, pg.Planned)
	holders, err := pgx.CollectRows(rows, pgx.RowToAddrOfStructByPos[inbox.Holder])
	if err != nil || len(holders) == 0 {
		return nil, err
	}
	return holders[0], nil
}

// tables returns the tables with their partitions. Partitions without a range come first.
func (db *DB) tables(ctx context.Context) (tables []inbox.Table, err error) {
	rows, err := db.pool.Query(ctx, readTables, pg.Planned)
	if err != nil {
		return nil, err
	}
	var (
		p           inbox.Partition
		partitioned bool
		parent      string
		from, to    *time.Time
	)
	scans := []any{&p.Name, &partitioned, &parent, &p.Rows.N, &p.Bytes, &p.Default, &from, &to}
	_, err = pgx.ForEachRow(rows, scans, func() error {
		p.Rows.Estimated = true
		p.From = pg.OrZero(from)
		p.To = pg.OrZero(to)
		i := slices.IndexFunc(tables, func(t inbox.Table) bool { return t.Name == parent })
		if parent == "" || i < 0 {
			t := inbox.Table{Name: p.Name, Rows: p.Rows, Bytes: p.Bytes}
			if partitioned {
				t.Rows.N = 0 // summed from the partitions below
			}
			tables = append(tables, t)
			return nil
		}
		t := &tables[i]
		t.Rows.N += p.Rows.N
		t.Bytes += p.Bytes
		if p.To.After(t.Until) {
			t.Until = p.To
		}
		t.Partitions = append(t.Partitions, p)
		return nil
	})
	for i := range tables {
		slices.SortStableFunc(tables[i].Partitions, func(a, b inbox.Partition) int { return a.From.Compare(b.From) })
	}
	return tables, err
}

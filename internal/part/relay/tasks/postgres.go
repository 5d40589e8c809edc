package tasks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/grants"
)

// pgStore implements Store for PostgreSQL.
type pgStore struct {
	pool      *pgxpool.Pool
	sourceID  int64
	bodyLimit int64
	names     *strings.Replacer // qualifies the table names with the schema

	mu    sync.Mutex
	polls map[int64]*pollState // by track; guarded by mu

	term       int64
	expired    time.Time // all claims that expired before this time were released; zero forces a full scan
	fullScanAt time.Time // the time of the last full scan, by Go's clock
}

func openPostgreSQL(
	ctx context.Context, at *dsn.DSN, source *inbox.Source, settings inbox.OutboxSettings,
) (Store, error) {
	// Qualify the table names instead of setting search_path, which a pooler may reject.
	settings.Schema = cmp.Or(settings.Schema, at.Schema)
	at.Schema = ""
	cfg, err := at.PostgreSQL()
	if err != nil {
		return nil, badURL(err)
	}
	cfg.MaxConns = connections
	cfg.ConnConfig.ConnectTimeout = cmp.Or(cfg.ConnConfig.ConnectTimeout, connectTimeout)
	// Plan each statement every time. A plan that was cached while the table was empty would scan all of it later.
	cfg.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	if cfg.ConnConfig.RuntimeParams["application_name"] == "" {
		cfg.ConnConfig.RuntimeParams["application_name"] = "inboxd"
	}
	cfg.ConnConfig.RuntimeParams["client_encoding"] = "UTF8" // the default is the database's encoding
	delete(cfg.ConnConfig.RuntimeParams, dsn.PoolMode)       // the relay never relies on its session
	cfg.BeforeConnect = func(ctx context.Context, cfg *pgx.ConnConfig) error { return dsn.Refresh(ctx, cfg, nil) }
	pool, err := pgxpool.NewWithConfig(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("open the pool of an outbox: %w", err)
	}
	s := &pgStore{
		pool: pool, sourceID: source.ID, bodyLimit: source.BodyLimit,
		names: strings.NewReplacer(), polls: make(map[int64]*pollState),
	}
	if settings.Schema != "" {
		schema := pgx.Identifier{settings.Schema}.Sanitize() + "."
		s.names = strings.NewReplacer("outbox_task", schema+"outbox_task", "outbox_relay", schema+"outbox_relay")
	}
	return s, nil
}

// Close implements Store.
func (s *pgStore) Close() { s.pool.Close() }

// querier is a pool or a transaction.
type querier interface {
	SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults
}

// collect runs a statement on the tables of the source's schema, with the relay's settings, and returns its rows.
func collect[T any](
	ctx context.Context, s *pgStore, conn querier, statement string, args pgx.StrictNamedArgs, scan pgx.RowToFunc[T],
) (all []T, err error) {
	batch := newBatch(plainSettings)
	batch.Queue(s.names.Replace(statement), args).Query(func(rows pgx.Rows) (err error) {
		all, err = pgx.CollectRows(rows, scan)
		return err
	})
	err = conn.SendBatch(ctx, batch).Close()
	return all, err
}

// one is like collect, for a statement that returns one row. It returns pgx.ErrNoRows if there is none.
func one[T any](
	ctx context.Context, s *pgStore, statement string, args pgx.StrictNamedArgs, scan pgx.RowToFunc[T],
) (first T, err error) {
	all, err := collect(ctx, s, s.pool, statement, args, scan)
	if err != nil || len(all) == 0 {
		return first, cmp.Or(err, pgx.ErrNoRows)
	}
	return all[0], nil
}

// fail converts err to an error of package inbox, with advice for the operator. It resets the pool after a read-only
// error, because after a failover the connections may still lead to the old server.
func (s *pgStore) fail(what string, err error) error {
	if errors.Is(err, pgx.ErrNoRows) {
		return inbox.ErrNotFound
	}
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok && pgErr.Code == "25006" {
		s.pool.Reset()
	}
	return fmt.Errorf("%s: %w", what, dberr.Retryable(inbox.ErrUnavailable, pgAdvice.Explain(err)))
}

var pgAdvice = dberr.Advice{
	Schema: "the outbox tables are missing or outdated: check the source's schema setting, or create the tables with " +
		"the service's outbox.Migrate or outbox/schema.sql",
	Rights: "the role needs SELECT, UPDATE and DELETE on outbox_task, SELECT and UPDATE on outbox_relay, and USAGE " +
		"on their schema",
}

// takeLead also takes over a lease that ends later than a new one would, which happens after PostgreSQL's clock was
// set back.
const takeLead = `
UPDATE outbox_relay
SET owner = @owner, expires_at = now() + @lease::interval,
    term = CASE WHEN owner = @owner AND expires_at >= now() THEN term ELSE term + 1 END
WHERE owner = @owner OR expires_at < now() OR expires_at > now() + @lease::interval + interval '1 second'
RETURNING term`

// Lead implements Store.
func (s *pgStore) Lead(ctx context.Context, owner string, lease time.Duration) (term int64, err error) {
	term, err = one(ctx, s, takeLead, pgx.StrictNamedArgs{"owner": owner, "lease": lease}, pgx.RowTo[int64])
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return 0, s.fail("acquire the leader lease", err)
	}
	if term != s.term {
		s.forget() // the previous leader may have released tasks
		s.term = term
	}
	return term, nil
}

// Yield implements Store.
func (s *pgStore) Yield(ctx context.Context, owner string) error {
	_, err := collect(ctx, s, s.pool, `UPDATE outbox_relay SET expires_at = '-infinity' WHERE owner = @owner`,
		pgx.StrictNamedArgs{"owner": owner}, pgx.RowTo[int64])
	if err != nil {
		return s.fail("release the leader lease", err)
	}
	return nil
}

// ReadLease returns the leader lease's last owner, its end and the database's time. A missing row counts as released.
func (s *pgStore) ReadLease(ctx context.Context) (owner string, expires, now time.Time, err error) {
	const read = `
SELECT coalesce(max(owner), ''), ` + clampTime + `coalesce(max(expires_at), 'epoch'))), now() FROM outbox_relay`
	owner, err = one(ctx, s, read, nil, func(row pgx.CollectableRow) (owner string, err error) {
		err = row.Scan(&owner, &expires, &now)
		return owner, err
	})
	if err != nil {
		err = s.fail("read the leader lease", err)
	}
	return owner, expires, now, err
}

// OrderedClaimed implements Store.
func (s *pgStore) OrderedClaimed(ctx context.Context) (bool, error) {
	claimed, err := one(ctx, s, `
SELECT EXISTS (
    SELECT FROM outbox_task
    WHERE status = 'PROCESSING' AND ordering_key IS NOT NULL
      AND coalesce(lease_until, finished_at) >= (SELECT CASE WHEN @bound <= now() THEN @bound ELSE '-infinity' END)
)`,
		pgx.StrictNamedArgs{"bound": timestamp(s.expired)}, pgx.RowTo[bool])
	if err != nil {
		return false, s.fail("find claimed tasks", err)
	}
	return claimed, nil
}

// deleteFinished uses an array, because PostgreSQL may run a subquery again for each row of the table.
const deleteFinished = `
DELETE FROM outbox_task WHERE id = ANY (ARRAY (
    SELECT id FROM outbox_task WHERE status = 'SUCCESS' AND coalesce(lease_until, finished_at) < now() - @keep::interval
    ORDER BY coalesce(lease_until, finished_at) LIMIT @page
    FOR UPDATE SKIP LOCKED))
RETURNING id`

// Sweep implements Store.
func (s *pgStore) Sweep(ctx context.Context, keep time.Duration, page int) (int, error) {
	ids, err := collect(ctx, s, s.pool, deleteFinished, pgx.StrictNamedArgs{"keep": keep, "page": page},
		pgx.RowTo[int64])
	if err != nil {
		return 0, s.fail("delete finished tasks", err)
	}
	return len(ids), nil
}

// countTasks counts through the partial indexes, and stops at @cap.
const countTasks = `
SELECT now(), ready.n, ` + clampTime + `ready.due)), parked.n, ` + clampTime + `parked.oldest))
FROM (SELECT count(*) AS n, min(due) AS due FROM (
          SELECT t.due FROM unnest(ARRAY [false, true]) AS track (ordered)
          CROSS JOIN LATERAL (
              SELECT next_retry_time AS due FROM outbox_task
              WHERE (ordering_key IS NOT NULL) = track.ordered AND status IN ('INIT', 'FAILED')
                AND next_retry_time <= now()
              ORDER BY next_retry_time, id LIMIT @cap
          ) AS t
          UNION ALL -- expired claims that can't be released also count as pending
          (SELECT coalesce(lease_until, finished_at) FROM outbox_task
           WHERE status = 'PROCESSING' AND coalesce(lease_until, finished_at) <= now() ORDER BY 1 LIMIT @cap)
      ) AS owed) AS ready,
     (SELECT count(*) AS n, min(created_at) AS oldest
      FROM (SELECT created_at FROM outbox_task WHERE status = 'MANUAL_REQUIRED'
            ORDER BY coalesce(lease_until, finished_at), id LIMIT @cap) AS t) AS parked`

// State implements Store.
func (s *pgStore) State(ctx context.Context, limit int) (inbox.OutboxState, error) {
	args := pgx.StrictNamedArgs{"cap": limit}
	state, err := one(ctx, s, countTasks, args, func(row pgx.CollectableRow) (o inbox.OutboxState, err error) {
		var due, oldest *time.Time
		err = row.Scan(&o.At, &o.Pending.N, &due, &o.Parked.N, &oldest)
		if o.Pending.N > 0 { // without rows, clampTime yields its upper limit instead of NULL
			o.OldestDue = *due
		}
		if o.Parked.N > 0 {
			o.OldestParked = *oldest
		}
		o.Pending.AtLeast = o.Pending.N >= int64(limit)
		o.Parked.AtLeast = o.Parked.N >= int64(limit)
		return o, err
	})
	if err != nil {
		return inbox.OutboxState{}, s.fail("count tasks", err)
	}
	if state.ExposedTo, state.Revoke, err = s.exposure(ctx); err != nil {
		return inbox.OutboxState{}, s.fail("read the privileges on the tables", err)
	}
	return state, nil
}

// exposure returns the roles that have unexpected privileges on the tables, and the SQL that revokes them.
func (s *pgStore) exposure(ctx context.Context) (roles, revoke string, err error) {
	tables := grants.Objects{
		Names:       []string{s.names.Replace("outbox_task"), s.names.Replace("outbox_relay")},
		InAnySchema: []string{"inbox_seen"}, // inboxd has no other connection to a receiver's database
	}
	var found grants.Found
	batch := newBatch(plainSettings)
	tables.Queue(batch, &found)
	err = s.pool.SendBatch(ctx, batch).Close()
	return found.Roles, found.Revoke, err
}

const (
	readParked = `
SELECT id, message_id::text, left(message_type, 513),
       coalesce(left(biz_key, 513), ''), coalesce(left(ordering_key, 513), ''),
       ` + clampTime + `created_at)), retry_count, coalesce(left(last_error, 1000), ''), octet_length(body)
FROM outbox_task WHERE status = 'MANUAL_REQUIRED' AND coalesce(lease_until, finished_at) IS NULL AND id > @after
ORDER BY coalesce(lease_until, finished_at), id LIMIT @limit`

	retryParked = `
UPDATE outbox_task SET status = 'INIT', retry_count = 0, next_retry_time = clock_timestamp()
WHERE id = @id AND status = 'MANUAL_REQUIRED' RETURNING id`

	discardParked = `DELETE FROM outbox_task WHERE id = @id AND status = 'MANUAL_REQUIRED' RETURNING id`
)

// Parked implements Store.
func (s *pgStore) Parked(ctx context.Context, after int64, limit int) ([]inbox.OutboxTask, error) {
	list, err := collect(ctx, s, s.pool, readParked, pgx.StrictNamedArgs{"after": after, "limit": limit},
		pgx.RowToStructByPos[inbox.OutboxTask])
	if err != nil {
		return nil, s.fail("list parked tasks", err)
	}
	return list, nil
}

// Retry implements Store.
func (s *pgStore) Retry(ctx context.Context, id int64) error { return s.end(ctx, retryParked, id) }

// Discard implements Store.
func (s *pgStore) Discard(ctx context.Context, id int64) error { return s.end(ctx, discardParked, id) }

func (s *pgStore) end(ctx context.Context, statement string, id int64) error {
	if _, err := one(ctx, s, statement, pgx.StrictNamedArgs{"id": id}, pgx.RowTo[int64]); err != nil {
		return s.fail("change a parked task", err)
	}
	return nil
}

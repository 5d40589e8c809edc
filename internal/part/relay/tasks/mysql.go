package tasks

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/dsn"
)

// mysqlStore implements Store for MySQL and MariaDB. It searches for tasks without locks, and then locks them by id. A
// locking search takes fifty times as long while an old snapshot keeps deleted rows alive. FORCE INDEX is used
// wherever the optimizer could turn a list of ids into a full table scan.
type mysqlStore struct {
	db        *sql.DB
	sourceID  int64
	bodyLimit int64
	schema    string            // the database that contains the tables; "" for the URL's database
	names     *strings.Replacer // qualifies the table names with the database
}

// The values of the column place. For an unfinished task, place is the track's id plus an offset.
const (
	placeUnknown    = 0 // the status is invalid
	placeLater      = 2 // offset for a delayed task
	placeProcessing = 4 // offset for a claimed task
	placeSuccess    = 7
	placeParked     = 8
)

func openMySQL(at *dsn.DSN, source *inbox.Source, settings inbox.OutboxSettings) (Store, error) {
	connector, err := mysqlConnector(at, settings.Schema)
	if err != nil {
		return nil, badURL(err)
	}
	session := mysqlSession{Connector: connector, at: at, database: settings.Schema}
	s := &mysqlStore{
		db: sql.OpenDB(session), sourceID: source.ID, bodyLimit: source.BodyLimit,
		schema: settings.Schema, names: strings.NewReplacer(),
	}
	s.db.SetMaxOpenConns(connections)
	s.db.SetMaxIdleConns(connections)
	s.db.SetConnMaxIdleTime(30 * time.Second) // before wait_timeout
	if settings.Schema != "" {
		database := "`" + strings.ReplaceAll(settings.Schema, "`", "``") + "`."
		s.names = strings.NewReplacer(
			"outbox_task ", database+"outbox_task ", "outbox_relay ", database+"outbox_relay ")
	}
	return s, nil
}

// mysqlConnector returns a connector for the URL. It uses database if the URL names none.
func mysqlConnector(at *dsn.DSN, database string) (driver.Connector, error) {
	cfg, err := at.MySQL(database)
	if err != nil {
		return nil, err
	}
	cfg.Timeout = cmp.Or(cfg.Timeout, connectTimeout)
	cfg.AllowAllFiles = false    // otherwise the server could request any local file
	cfg.InterpolateParams = true // otherwise each statement takes two round trips
	cfg.Logger = &mysql.NopLogger{}
	for name, value := range mysqlLimits {
		if cfg.Params[name] == "" {
			err = errors.Join(err, cfg.Apply(mysql.AddParam(name, value)))
		}
	}
	connector, connectorErr := mysql.NewConnector(cfg)
	if errors.Join(err, connectorErr) != nil {
		return nil, errors.New("the MySQL driver rejects a parameter of the URL, such as collation: remove it")
	}
	return dberr.Connector(connector), nil
}

// Close implements Store.
func (s *mysqlStore) Close() { _ = s.db.Close() }

// transact runs f in a transaction. It retries after a deadlock, a lock timeout or a broken connection. After any
// error it closes the connection, which also rolls back. This matters after a failover, when the connection may still
// lead to the old, read-only server.
func (s *mysqlStore) transact(ctx context.Context, what string, f func(tx *sql.Conn) error) error {
	for tries := 1; ; tries++ {
		err := s.transactOnce(ctx, f)
		if err == nil || errors.Is(err, inbox.ErrNotFound) {
			return err
		}
		myErr, ok := errors.AsType[*mysql.MySQLError](err)
		again := errors.Is(err, driver.ErrBadConn) || (ok && (myErr.Number == 1213 || myErr.Number == 1205))
		if !again || tries == 3 {
			return s.fail(what, err)
		}
	}
}

func (s *mysqlStore) transactOnce(ctx context.Context, f func(tx *sql.Conn) error) error {
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	err = s.exec(ctx, conn, `START TRANSACTION`)
	if err == nil {
		err = f(conn)
	}
	if err == nil {
		err = s.exec(ctx, conn, `COMMIT`)
	}
	if err != nil {
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return err
}

func (s *mysqlStore) exec(ctx context.Context, tx *sql.Conn, statement string, args ...any) error {
	_, err := tx.ExecContext(ctx, s.names.Replace(statement), args...)
	return err
}

// mysqlQuerier is a *sql.DB or a *sql.Conn.
type mysqlQuerier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// query runs a statement and calls each for every row.
func (s *mysqlStore) query(
	ctx context.Context, conn mysqlQuerier, each func(row *sql.Rows) error, statement string, args ...any,
) error {
	rows, err := conn.QueryContext(ctx, s.names.Replace(statement), args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if err := each(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}

// ids runs a query and returns the ids that it selects.
func (s *mysqlStore) ids(ctx context.Context, statement string, args ...any) (ids []int64, err error) {
	err = s.query(ctx, s.db, func(row *sql.Rows) error {
		var id int64
		err := row.Scan(&id)
		ids = append(ids, id)
		return err
	}, statement, args...)
	return ids, err
}

// list formats ids for an IN clause, which must not be empty.
func list(ids []int64) string {
	if len(ids) == 0 {
		return "NULL"
	}
	texts := make([]string, len(ids))
	for i, id := range ids {
		texts[i] = strconv.FormatInt(id, 10)
	}
	return strings.Join(texts, ",")
}

// micros returns SQL that reads a time as microseconds since 1970, regardless of the session's time zone. An invalid
// time, such as 0000-00-00, becomes NULL.
func micros(column string) string { return `timestampdiff(MICROSECOND, '1970-01-01', ` + column + `)` }

// timeOf converts the result of micros to a time.
func timeOf(t sql.Null[int64]) time.Time {
	if !t.Valid {
		return time.Time{}
	}
	return time.UnixMicro(t.V)
}

// fail wraps err as an ErrUnavailable with advice for the operator. It returns nil if err is nil.
func (s *mysqlStore) fail(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, dberr.Retryable(inbox.ErrUnavailable, mysqlAdvice.Explain(err)))
}

var mysqlAdvice = dberr.Advice{
	Schema: "the outbox tables are missing or outdated: create the tables with outbox/schema.mysql.sql",
	Rights: "the user needs SELECT, UPDATE and DELETE on outbox_task, and SELECT and UPDATE on outbox_relay",
}

// mysqlLead also takes over a lease that ends later than a new one would, which happens after the database's clock was
// set back. Each assignment sees the earlier ones, so term must come first.
const mysqlLead = `
UPDATE outbox_relay SET
    term = last_insert_id(IF(owner = ? AND expires_at >= utc_timestamp(6), term, term + 1)),
    owner = ?, expires_at = utc_timestamp(6) + INTERVAL ? MICROSECOND
WHERE owner = ? OR expires_at < utc_timestamp(6) OR expires_at > utc_timestamp(6) + INTERVAL ? MICROSECOND`

// Lead implements Store.
func (s *mysqlStore) Lead(ctx context.Context, owner string, lease time.Duration) (term int64, err error) {
	err = s.transact(ctx, "acquire the leader lease", func(tx *sql.Conn) error {
		term = 0
		result, err := tx.ExecContext(ctx, s.names.Replace(mysqlLead),
			owner, owner, lease.Microseconds(), owner, (lease + time.Second).Microseconds())
		if err != nil {
			return err
		}
		if changed, err := result.RowsAffected(); err != nil || changed == 0 {
			return err
		}
		term, err = result.LastInsertId()
		return err
	})
	return term, err
}

// Yield implements Store.
func (s *mysqlStore) Yield(ctx context.Context, owner string) error {
	return s.transact(ctx, "release the leader lease", func(tx *sql.Conn) error {
		return s.exec(ctx, tx, `UPDATE outbox_relay SET expires_at = '1970-01-01' WHERE owner = ?`, owner)
	})
}

// ReadLease returns the leader lease's last owner, its end and the database's time. A missing row counts as released.
func (s *mysqlStore) ReadLease(ctx context.Context) (owner string, expires, now time.Time, err error) {
	var end, at sql.Null[int64]
	err = s.query(ctx, s.db, func(row *sql.Rows) error { return row.Scan(&owner, &end, &at) }, `
SELECT coalesce(max(owner), ''), `+micros(`max(expires_at)`)+`, `+micros(`utc_timestamp(6)`)+` FROM outbox_relay AS r`)
	return owner, timeOf(end), timeOf(at), s.fail("read the leader lease", err)
}

// Sweep implements Store.
func (s *mysqlStore) Sweep(ctx context.Context, keep time.Duration, page int) (int, error) {
	ids, err := s.ids(ctx, `
SELECT id FROM outbox_task WHERE place = ? AND due < utc_timestamp(6) - INTERVAL ? MICROSECOND
ORDER BY due, id LIMIT ?`, placeSuccess, keep.Microseconds(), page)
	if err != nil || len(ids) == 0 {
		return 0, s.fail("find finished tasks", err)
	}
	return len(ids), s.transact(ctx, "delete finished tasks", func(tx *sql.Conn) error {
		return s.delete(ctx, tx, ids)
	})
}

func (s *mysqlStore) delete(ctx context.Context, tx *sql.Conn, ids []int64) error {
	return s.exec(ctx, tx, `DELETE t FROM outbox_task AS t FORCE INDEX (PRIMARY) WHERE t.id IN (`+list(ids)+`)`)
}

// mysqlCount counts tasks. A task without a delay counts as due from the time it was written.
var mysqlCount = `
SELECT ` + micros(`utc_timestamp(6)`) + `, ready.n, (
           SELECT ` + micros(`min(due)`) + ` FROM (
               (SELECT created_at AS due FROM outbox_task WHERE place = 1 AND due IS NULL ORDER BY id LIMIT 1)
               UNION ALL
               (SELECT created_at FROM outbox_task WHERE place = 2 AND due IS NULL ORDER BY id LIMIT 1)
               UNION ALL
               (SELECT min(due) FROM outbox_task WHERE place = 3 AND due <= utc_timestamp(6))
               UNION ALL
               (SELECT min(due) FROM outbox_task WHERE place = 4 AND due <= utc_timestamp(6))
               UNION ALL
               (SELECT min(due) FROM outbox_task WHERE place IN (5, 6) AND due <= utc_timestamp(6))
           ) AS first
       ), parked.n, ` + micros(`parked.oldest`) + `
FROM (SELECT count(*) AS n FROM (
          SELECT id FROM outbox_task WHERE place IN (1, 2) AND due IS NULL
                                        OR place IN (3, 4, 5, 6) AND due <= utc_timestamp(6) LIMIT ?
      ) AS t) AS ready,
     (SELECT count(*) AS n, min(created_at) AS oldest FROM (
          SELECT created_at FROM outbox_task WHERE place = 8 ORDER BY due, id LIMIT ?
      ) AS t) AS parked`

// State implements Store.
func (s *mysqlStore) State(ctx context.Context, limit int) (state inbox.OutboxState, err error) {
	err = s.query(ctx, s.db, func(row *sql.Rows) error {
		var now, due, oldest sql.Null[int64]
		err := row.Scan(&now, &state.Pending.N, &due, &state.Parked.N, &oldest)
		state.At = timeOf(now)
		state.OldestDue = timeOf(due)
		state.OldestParked = timeOf(oldest)
		state.Pending.AtLeast = state.Pending.N >= int64(limit)
		state.Parked.AtLeast = state.Parked.N >= int64(limit)
		return err
	}, mysqlCount, limit, limit)
	return state, s.fail("count tasks", err)
}

// Parked implements Store.
func (s *mysqlStore) Parked(ctx context.Context, after int64, limit int) (parked []inbox.OutboxTask, err error) {
	err = s.query(ctx, s.db, func(row *sql.Rows) error {
		var (
			t       inbox.OutboxTask
			written sql.Null[int64]
		)
		err := row.Scan(&t.ID, &t.MessageID, &t.MessageType, &t.BizKey, &t.OrderingKey, &written, &t.RetryCount,
			&t.LastError, &t.BodySize)
		t.CreatedAt = timeOf(written)
		parked = append(parked, t)
		return err
	}, `
SELECT id, message_id, message_type, coalesce(biz_key, ''), coalesce(ordering_key, ''), `+micros(`created_at`)+`,
       retry_count, coalesce(left(last_error, 1000), ''), length(body)
FROM outbox_task WHERE place = ? AND due IS NULL AND id > ? ORDER BY id LIMIT ?`, placeParked, after, limit)
	return parked, s.fail("list parked tasks", err)
}

// Retry implements Store.
func (s *mysqlStore) Retry(ctx context.Context, id int64) error {
	return s.end(ctx, `UPDATE outbox_task SET status = 'INIT', retry_count = 0, next_retry_time = utc_timestamp(6)`, id)
}

// Discard implements Store.
func (s *mysqlStore) Discard(ctx context.Context, id int64) error {
	return s.end(ctx, `DELETE FROM outbox_task `, id)
}

func (s *mysqlStore) end(ctx context.Context, statement string, id int64) error {
	return s.transact(ctx, "change a parked task", func(tx *sql.Conn) error {
		statement = s.names.Replace(statement) + ` WHERE id = ? AND status = 'MANUAL_REQUIRED'`
		result, err := tx.ExecContext(ctx, statement, id)
		if err != nil {
			return err
		}
		changed, err := result.RowsAffected()
		if err == nil && changed == 0 {
			return inbox.ErrNotFound
		}
		return err
	})
}

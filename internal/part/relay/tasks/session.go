package tasks

import (
	"context"
	"database/sql/driver"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/dsn"
)

// The database belongs to a service, which also controls its session defaults. This file sets the ones that the relay
// depends on. A read-only default is not overridden, because operators set it to stop all writers.

// pgSettings apply to one transaction only, because a pooler may give the connection to the service next. Times and
// bytes use the binary format, so DateStyle, TimeZone and bytea_output don't matter.
//
// The relay's contexts limit its statements. The timeouts here clean up after a relay that hangs. With row_security
// off, even a policy that allows all rows would make statements fail.
const pgSettings = `
       set_config('statement_timeout', '1min', true), set_config('lock_timeout', '0', true),
       set_config('idle_in_transaction_session_timeout', '1min', true), set_config('row_security', 'on', true)`

// plainSettings is the statement that applies pgSettings and no others.
var plainSettings = pg.Evaluate(pgSettings)

// readCommitted must be the first statement of its transaction, and applies only to it. If the service's default were
// serializable, the relay's and the service's transactions would cause each other's serialization failures.
const readCommitted = `SET transaction_isolation = 'read committed'`

// newBatch starts a batch with a statement that includes pgSettings, which therefore need no extra round trip.
func newBatch(settings string) *pgx.Batch {
	batch := &pgx.Batch{}
	batch.Queue(readCommitted)
	batch.Queue(settings)
	return batch
}

// mysqlLimits are set unless the URL overrides them. They keep a statement from waiting for locks longer than the
// relay waits for its result, and they end the transaction of a relay that has disappeared.
var mysqlLimits = map[string]string{"innodb_lock_wait_timeout": "3", "lock_wait_timeout": "3", "wait_timeout": "60"}

// mysqlSettings run on each new connection, after the server's init_connect and the URL's parameters. The relay's
// statements use only UTC, so time_zone doesn't matter.
//   - Without autocommit, a query would open a transaction, and its snapshot would hide all later events.
//   - A strict sql_mode would refuse to update a row that has a zero date.
//   - sql_big_selects disables max_join_size.
//   - The first executable comment is for MySQL, the second for MariaDB. MariaDB would turn a list of 1000 ids into a
//     join, which may read and lock rows that aren't in the list.
//   - READ COMMITTED takes no gap locks, which would block the service's INSERTs.
var mysqlSettings = []string{
	`SET NAMES utf8mb4 COLLATE utf8mb4_bin`,
	`SET autocommit = 1, completion_type = 'NO_CHAIN', sql_mode = '', sql_safe_updates = 0, sql_big_selects = 1,
    sql_select_limit = 18446744073709551615
    /*!80000 , max_execution_time = 0 */ /*M! , max_statement_time = 0, in_predicate_conversion_threshold = 0 */`,
	`SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED`,
}

// mysqlSession is a connector that applies mysqlSettings to each new connection. It configures the driver again for
// each one, because that reads the current certificates.
type mysqlSession struct {
	driver.Connector // has the first certificates
	at               *dsn.DSN
	database         string
}

// Connect implements driver.Connector.
func (s mysqlSession) Connect(ctx context.Context) (driver.Conn, error) {
	connector, err := mysqlConnector(s.at, s.database)
	if err != nil {
		connector = s.Connector // a file is being replaced, or has been removed
	}
	conn, err := connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	for _, statement := range mysqlSettings {
		if _, err := conn.(driver.ExecerContext).ExecContext(ctx, statement, nil); err != nil {
			return nil, errors.Join(err, conn.Close())
		}
	}
	return conn, nil
}

// Package dberr turns errors of PostgreSQL, PgBouncer, MySQL, MariaDB and the network into a sentence with the cause
// and the fix.
//
// A sentence contains the server's error code and nothing else from the error, because servers quote rows in their
// messages and drivers quote the connection string.
package dberr

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
)

// Advice has the sentences that depend on what the database is used for.
type Advice struct {
	Schema string // for a table or a column that is missing
	Rights string // for a privilege that is missing
}

// Error is an explained error. Its text is safe to log and to show to an operator.
type Error struct {
	state    string // PostgreSQL's SQLSTATE
	text     string
	err      error
	rejected bool
	poolFull bool
	badLogin bool
}

// New returns an error whose text is already safe.
func New(text string) error { return &Error{text: text} }

// ErrNoSession means that a new connection's first statement got no response in time.
var ErrNoSession error = &Error{poolFull: true, text: "the connection was accepted but got no session in time: if " +
	"the URL leads to a pooler, its pool is full or it can't reach PostgreSQL; otherwise the server is overloaded"}

// Rejected reports whether the server was available, and refused a statement for a reason that waiting won't remove.
func (e *Error) Rejected() bool { return e.rejected }

// MissingOrDenied reports whether PostgreSQL lacks a table, or the role lacks a privilege.
func (e *Error) MissingOrDenied() bool { return e.state == "42P01" || e.state == "42501" }

// PoolFull reports whether a connection has waited in vain for a session of a pooler.
func (e *Error) PoolFull() bool { return e.poolFull }

// Retryable wraps cause so that it matches unavailable, the error after which callers keep their work and retry. The
// text begins with that of unavailable, unless the server has rejected a statement.
func Retryable(unavailable, cause error) error {
	if e, ok := errors.AsType[*Error](cause); ok && e.rejected {
		unavailable = rejection{unavailable}
	}
	return fmt.Errorf("%w: %w", unavailable, cause)
}

type rejection struct{ matches error }

func (rejection) Error() string   { return "the database rejected a statement" }
func (r rejection) Unwrap() error { return r.matches }

func (e *Error) Error() string { return e.text }

// Unwrap returns the error of the network or the context, if Wrap has kept it. Its text is not safe to show.
func (e *Error) Unwrap() error { return e.err }

// Wrap returns an *Error if err comes from the server, from the network or from an attempt to connect. It returns any
// other error unchanged. A server's error is not kept in the chain.
func (a Advice) Wrap(err error) error {
	if _, done := errors.AsType[*Error](err); done || err == nil {
		return err
	}
	_, postgres := errors.AsType[*pgconn.ConnectError](err)
	_, other := errors.AsType[*connectError](err)
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		sentence := a.postgres(e, postgres)
		return &Error{
			text:     fmt.Sprintf("%s (SQLSTATE %s)", sentence, sqlState(e)),
			rejected: !postgres && rejectsStatement(e), poolFull: sentence == poolerFull, badLogin: refusesLogin(e),
			state: e.Code,
		}
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		sentence := a.mysql(e, other)
		return &Error{text: fmt.Sprintf("%s (error %d)", sentence, e.Number), rejected: !other && sentence == unexpected}
	}
	text := connectionFailure(err)
	switch {
	case postgres:
		text = connectFailure(err, postgresWords)
	case other:
		text = connectFailure(err, mysqlWords)
	case text == "":
		return err
	}
	return &Error{text: text, err: err}
}

// Explain is like Wrap, for a database that belongs to another service. It replaces every error and keeps none in the
// chain.
func (a Advice) Explain(err error) *Error {
	if e, ok := errors.AsType[*Error](a.Wrap(err)); ok {
		explained := *e
		explained.err = nil
		return &explained
	}
	if errors.Is(err, context.Canceled) {
		return &Error{text: "the request was canceled"}
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return &Error{text: fmt.Sprintf("the driver can't read the server's response (%T): check the tables' column types",
		err)}
}

// Connector marks a MySQL connector's errors as connection errors. The driver's errors don't show that.
func Connector(c driver.Connector) driver.Connector { return connector{c} }

type connector struct{ driver.Connector }

func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, &connectError{err}
	}
	return conn, nil
}

type connectError struct{ error }

func (e *connectError) Unwrap() error { return e.error }

// Sentences for both engines.
const (
	badPassword = "the server refuses the user or password: check both in the URL, where % in a password is " +
		"written as %25"
	noDatabase = "the database that the URL names does not exist: check the name, or create the database"
	readOnly   = "the server is read-only: point the URL at the primary, or make the database writable"
	tooMany    = "the server has too many connections: raise the limit of the server or the user, or close other " +
		"connections"
	diskFull    = "the server's disk is full: free or add space"
	noMemory    = "the server is out of memory: see its log"
	deadlock    = "the server ended the transaction because of a conflict with another: try again"
	lockTimeout = "a lock was not granted in time: look for a long transaction that holds it"
	badSetting  = "the server does not accept a parameter of the URL as a setting: correct or remove the parameter"
	unexpected  = "the server reports an error: its log has the details"
)

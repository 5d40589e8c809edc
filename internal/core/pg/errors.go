package pg

import (
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
)

// Fault classifies an error from PostgreSQL by what the caller should do about it.
type Fault int

// The results of Diagnose.
const (
	// FaultUnavailable means that the server is unreachable, read-only or overloaded, that it rejects a statement for an
	// unknown reason, or that the connection broke and the result of the commit is unknown.
	FaultUnavailable Fault = iota
	FaultRefused           // the row itself is invalid; a retry can't help
	FaultTransient         // deadlock, serialization failure or timeout; a retry may help
	FaultNoPartition       // the day's partition doesn't exist
	FaultNameTaken
	FaultPooler // a pooler has switched the session; retry without prepared statements
)

// Diagnose classifies err by its SQLSTATE. An unknown error is FaultUnavailable, which is the safe choice: a sender
// that retries loses nothing, but a sender that gets a final answer might.
func Diagnose(err error) Fault {
	pgErr, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return FaultUnavailable
	}
	switch pgErr.Code {
	case "23514":
		if pgErr.ConstraintName == "" {
			return FaultNoPartition // PostgreSQL has no specific code for a missing partition
		}
		return FaultRefused
	case "23505":
		if pgErr.ConstraintName == "source_name" || pgErr.ConstraintName == "handler_name" ||
			pgErr.ConstraintName == "token_name_key" {
			return FaultNameTaken
		}
		if strings.HasSuffix(pgErr.ConstraintName, "_pkey") {
			return FaultUnavailable // a sequence is behind, which is not the row's fault
		}
		return FaultRefused
	case "2200H":
		return FaultUnavailable // a sequence is exhausted
	case "42P05", "26000":
		return FaultPooler
	case "40001", "40P01", "55P03", "57014":
		return FaultTransient
	case "54000":
		return FaultRefused // an index row that is too large
	}
	switch pgErr.Code[:2] {
	case "22", "23":
		return FaultRefused
	}
	return FaultUnavailable
}

// MapError converts a pgx error to an error of package inbox. It keeps the SQLSTATE and the constraint name. It drops
// the server's message and detail, because they can quote a row.
//
// An unknown SQL error matches inbox.ErrUnavailable, so that callers keep their work and retry. But its text says that
// the statement was rejected, and so does dberr.Error.Rejected.
func MapError(err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, pgx.ErrNoRows) {
		return inbox.ErrNotFound
	}
	cause := Explain(err)
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok && pgErr.ConstraintName != "" {
		cause = fmt.Errorf("%s: %w", pgErr.ConstraintName, cause)
	}
	switch Diagnose(err) {
	case FaultRefused:
		return fmt.Errorf("%w: %w", inbox.ErrRefused, cause)
	case FaultNameTaken:
		return fmt.Errorf("%w: %w", inbox.ErrNameTaken, cause)
	}
	return dberr.Retryable(inbox.ErrUnavailable, cause)
}

// Advice says how to fix the errors of inboxd's own database.
var Advice = dberr.Advice{
	Schema: "inboxd's tables are missing or out of date: run `inboxd migrate up`, or check the database in the URL",
	Rights: "the role lacks a privilege: it must own inboxd's tables, and have CREATE on their schema",
}

// Explain converts a server or network error to one that states the cause and how to fix it.
func Explain(err error) error {
	if address := dberr.Address(err); address != "" {
		return fmt.Errorf("%s: %w", address, Advice.Wrap(err))
	}
	return Advice.Wrap(err)
}

// LockRefused reports whether a statement didn't get a lock, because of a timeout or a deadlock. Schema changes and
// retention can't always lock tables in the order that queries use.
func LockRefused(err error) bool {
	pgErr, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (pgErr.Code == "55P03" || pgErr.Code == "40P01")
}

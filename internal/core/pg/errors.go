package pg

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/inbox"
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
	FaultDoubtful // a constraint or a function has failed, for this row or for every row
	FaultPooler   // a pooler has switched the session; retry without prepared statements
)

// Diagnose classifies err by its SQLSTATE. An unknown error is FaultUnavailable, which is the safe choice: a sender
// that retries loses nothing, but a sender that gets a final answer might.
func Diagnose(err error) Fault {
	pgErr, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return FaultUnavailable
	}
	switch {
	case pgErr.Code == "23514" && pgErr.ConstraintName == "":
		return FaultNoPartition // PostgreSQL has no specific code for a missing partition
	case pgErr.Code == "23505" && slices.Contains(uniqueNames, pgErr.ConstraintName):
		return FaultNameTaken
	case pgErr.Code == "42P05", pgErr.Code == "26000":
		return FaultPooler
	case slices.Contains([]string{"40001", "40P01", "55P03", "57014"}, pgErr.Code):
		return FaultTransient
	case blamesRow(pgErr):
		return FaultRefused
	case mayBlameRow(pgErr):
		return FaultDoubtful
	}
	return FaultUnavailable
}

// uniqueNames are the constraints on names that operators choose.
var uniqueNames = []string{"source_name", "handler_name", "token_name_key"}

// rowStates are the SQLSTATEs that only a value of the row can cause. Others of the classes 22 and 23 can fail every
// row: a sequence that is exhausted or behind, an invalid setting, or a column or key that somebody has added.
var rowStates = []string{
	"22001", // text that is too long
	"22003", // a number that is out of range
	"22007", // an invalid time
	"22008", // a time that is out of range
	"22009", // an invalid time zone
	"22015", // an interval that is out of range
	"2201B", // an invalid regular expression
	"22021", // NUL, or bytes that aren't UTF-8
	"22025", // an invalid escape
	"22P02", // text that doesn't fit its type, such as invalid JSON
	"22P05", // a character that the database's encoding or jsonb lacks
	"23514", // a CHECK
}

// sizeRoutines are the functions of PostgreSQL that report a value as too large, with SQLSTATE 54000. The server
// uses that code also when it refuses all writes before a wraparound, or when a table is full.
var sizeRoutines = []string{
	"index_form_tuple", "index_form_tuple_context", "_bt_check_third_page", // an index row
	"RelationGetBufferForTuple", // a table row
	"enlargeStringInfo",         // a text of over 1 GB
}

// blamesRow reports whether the row itself has caused an error, so that other rows can succeed and a retry can't.
func blamesRow(e *pgconn.PgError) bool {
	switch {
	case e.ConstraintName == "message_erased":
		return true // raised by a trigger of inboxd
	case e.SeverityUnlocalized == "FATAL":
		return false // the session has failed
	case strings.Contains(e.Where, "PL/pgSQL"):
		return false // a function has failed on its own rows; translations keep the language's name
	case e.Code == "54000":
		return slices.Contains(sizeRoutines, e.Routine)
	}
	return slices.Contains(rowStates, e.Code)
}

// mayBlameRow reports whether an error is about values, and doesn't come from a sequence that is exhausted or behind.
func mayBlameRow(e *pgconn.PgError) bool {
	isAboutValues := strings.HasPrefix(e.Code, "22") || strings.HasPrefix(e.Code, "23")
	isTakenID := strings.HasSuffix(e.ConstraintName, "_pkey") || e.ConstraintName == "inbox_biz_key_message"
	return isAboutValues && !isTakenID && e.Code != "2200H" && e.SeverityUnlocalized != "FATAL"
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

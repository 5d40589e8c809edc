// Package copyhold stores the mark that keeps a copy of the database from acting as production. An instance reads the
// mark until it finds that the database isn't held, so a hold never stops an instance that is already at work.
package copyhold

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// The values of Mark.HeldBy.
const (
	ByOperator = "operator"
	BySpool    = "spool" // another database was seen at work on the spool
)

// Mark is the row of copy_hold.
type Mark struct {
	HeldBy    string // "" if the database isn't held
	Undecided bool   // it is a restored dump, which may be a copy or the new production
}

// ErrOldSchema means that the database has no table for the mark.
var ErrOldSchema = errors.New("the database's schema is too old for a hold; run inboxd migrate up on it first")

const (
	undecided = `(writer = xmin) IS NOT TRUE`
	readMark  = `SELECT coalesce(max(held_by), ''), bool_or(` + undecided + `) IS TRUE FROM copy_hold`
	setMark   = `
INSERT INTO copy_hold (held_by, writer) VALUES ($1, pg_current_xact_id()::xid)
ON CONFLICT (one) DO UPDATE SET held_by = excluded.held_by, writer = excluded.writer`
	decide = `
UPDATE copy_hold SET held_by = $1, writer = pg_current_xact_id()::xid WHERE held_by = '' AND ` + undecided
)

// Read returns the mark.
func Read(ctx context.Context, conn pg.Conn) (m Mark, err error) {
	err = conn.QueryRow(ctx, readMark).Scan(&m.HeldBy, &m.Undecided)
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok && pgErr.Code == "42P01" {
		return m, ErrOldSchema
	}
	if err != nil {
		return m, fmt.Errorf("read whether the database is held: %w", pg.MapError(err))
	}
	return m, nil
}

// Warning returns the sentences for an operator if the database is known to be held, and otherwise "".
func Warning(ctx context.Context, conn pg.Conn) string {
	if m, _ := Read(ctx, conn); m.HeldBy == "" {
		return ""
	}
	return "This database is held as a copy, so nothing is delivered. If it is production, " +
		audience.Choose(ctx, "the overview", "inboxd doctor") + " says how to lift the hold."
}

// Decide holds a restored dump, or lets it work if heldBy is "". Only the first decision after a restore counts.
func Decide(ctx context.Context, conn pg.Conn, heldBy string) error {
	if _, err := conn.Exec(ctx, decide, heldBy); err != nil {
		return fmt.Errorf("record whether the restored database is a copy: %w", pg.MapError(err))
	}
	return nil
}

// Hold holds the database until Lift is called. It refuses a database that instances are using.
func Hold(ctx context.Context, pool pg.Pool, by inbox.Actor) error {
	m, err := Read(ctx, pool)
	if err == nil && m.HeldBy == "" {
		err = checkUnused(ctx, pool)
	}
	if err != nil {
		return err
	}
	return set(ctx, pool, by, "copy.hold", ByOperator)
}

// Lift ends a hold, and reports whether there was one.
func Lift(ctx context.Context, pool pg.Pool, by inbox.Actor) (wasHeld bool, err error) {
	m, err := Read(ctx, pool)
	if err != nil || m.HeldBy == "" {
		return false, err
	}
	return true, set(ctx, pool, by, "copy.lift", "")
}

// Adopted records that the database has replaced the spool's owner. An operator's hold stays.
func Adopted(ctx context.Context, pool pg.Pool, by inbox.Actor) error {
	m, err := Read(ctx, pool)
	switch {
	case errors.Is(err, ErrOldSchema):
		return nil
	case err != nil:
		return err
	case m.HeldBy == BySpool:
		return set(ctx, pool, by, "copy.lift", "")
	}
	return Decide(ctx, pool, "")
}

func set(ctx context.Context, pool pg.Pool, by inbox.Actor, action inbox.Action, heldBy string) error {
	return pg.MapError(pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		var database string
		if err := tx.QueryRow(ctx, setMark+` RETURNING current_database()`, heldBy).Scan(&database); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{Action: action, Object: database})
	}))
}

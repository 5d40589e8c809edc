package spool

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/copyhold"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Pool is a pool of connections.
type Pool interface {
	Pool() pg.Pool
	// Ready fails if the database can't commit.
	Ready(ctx context.Context) error
	// AwaitBreak is Database.AwaitBreak.
	AwaitBreak(ctx context.Context, d time.Duration) error
}

// DB implements Database with the table spool.
type DB struct {
	Watched Pool   // has one connection, which only the probe uses
	Shared  Pool   // the one that commits requests
	URL     string // of both

	reported atomic.Pointer[string] // the id of the spool that this instance has measured
}

const probeTimeout = 2 * time.Second

const (
	announce  = `UPDATE spool SET used_at = now() WHERE id IN (SELECT id FROM spool ORDER BY id FOR UPDATE)`
	readInUse = `
SELECT ` + pg.TryCommit + `,
       EXISTS (SELECT FROM spool WHERE used_at BETWEEN now() - interval '5 s' AND now() + interval '5 s'),
       EXISTS (SELECT FROM spool WHERE id = $1 AND NOT in_use)`
	// An instance that leaves a spool doesn't know of the others. They correct its report.
	stillInUse = `UPDATE spool SET in_use = true WHERE id = $1`
)

// AwaitBreak implements Database.
func (db *DB) AwaitBreak(ctx context.Context, d time.Duration) error {
	return db.Watched.AwaitBreak(ctx, d)
}

// Probe implements Database. The database may refuse the probe's connection while the others work. That isn't an
// outage, but the instance could miss a short one, so it counts as a sign of trouble.
func (db *DB) Probe(ctx context.Context, used bool) (inUse bool, err error) {
	if inUse, err = db.probe(ctx, db.Watched, used); err != nil {
		_, err = db.probe(ctx, db.Shared, used)
		return true, err
	}
	return inUse, nil
}

func (db *DB) probe(ctx context.Context, pool Pool, used bool) (inUse bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	if used {
		_, err = pool.Pool().Exec(ctx, announce)
	}

	id := db.reported.Load()
	commits := false
	left := false
	if err == nil {
		err = pool.Pool().QueryRow(ctx, readInUse, id).Scan(&commits, &inUse, &left)
	}

	if commits && left {
		_, err = pool.Pool().Exec(ctx, stillInUse, id)
	}

	if err != nil {
		return false, fmt.Errorf("ask whether the spool is in use: %w", pg.MapError(err))
	}
	if !commits { // Ready explains that, and looks for a new primary
		return true, pool.Ready(ctx)
	}
	return inUse, nil
}

// takeLease also takes over a lease that ends later than a new one would, which happens after the clock was set back.
const takeLease = `
INSERT INTO spool AS s (id, owner, lease_until) VALUES (@id, @owner, now() + @lease::interval)
ON CONFLICT (id) DO UPDATE SET owner = excluded.owner, lease_until = excluded.lease_until
WHERE s.owner = excluded.owner OR s.lease_until < now() OR s.lease_until > excluded.lease_until + ` + pg.ClockSlack

// Lease implements Database.
func (db *DB) Lease(ctx context.Context, id, owner string, d time.Duration) (bool, error) {
	tag, err := db.Shared.Pool().Exec(ctx, takeLease, pgx.StrictNamedArgs{"id": id, "owner": owner, "lease": d})
	if err != nil {
		return false, fmt.Errorf("acquire the spool's lease: %w", pg.MapError(err))
	}
	return tag.RowsAffected() > 0, nil
}

// report converts the instance's times to the database's clock. A spool gains when it is empty, or when the age of its
// oldest file has fallen. The statement also forgets the spools that were left empty.
const report = `
WITH forgotten AS (
    DELETE FROM spool
    WHERE id <> @id AND files + held_files = 0 AND NOT in_use AND measured_at < now() - interval '1 hour'
)
INSERT INTO spool AS s (id, location, instance, measured_at, files, requests, bytes, max_bytes, oldest_at, held_files,
                        held_requests, error, in_use)
VALUES (@id, @location, @instance, now() - @took::interval, @files, @requests, @bytes, @max_bytes,
        CASE WHEN @files::bigint > 0 THEN now() - @age::interval END, @held_files, @held_requests, @error, @in_use)
ON CONFLICT (id) DO UPDATE
SET (location, instance, measured_at, files, requests, bytes, max_bytes, oldest_at, held_files, held_requests, error) =
    (excluded.location, excluded.instance, excluded.measured_at, excluded.files, excluded.requests, excluded.bytes,
     excluded.max_bytes, excluded.oldest_at, excluded.held_files, excluded.held_requests, excluded.error),
    in_use = excluded.in_use,
    gained_at = CASE WHEN excluded.measured_at - excluded.oldest_at >= s.measured_at - s.oldest_at
                     THEN s.gained_at ELSE now() END
WHERE s.measured_at < excluded.measured_at OR s.measured_at > now()`

// Report implements Database.
func (db *DB) Report(ctx context.Context, s *tally.Spool, began time.Time) error {
	db.reported.Store(new(s.ID))
	_, err := db.Shared.Pool().Exec(ctx, report, pgx.StrictNamedArgs{
		"id": s.ID, "location": s.Location, "instance": s.Instance, "took": time.Since(began), "files": s.Files,
		"requests": s.Requests, "bytes": s.Bytes, "max_bytes": s.MaxBytes, "age": s.Age(time.Now()),
		"held_files": s.HeldFiles, "held_requests": s.HeldRequests, "error": s.Error, "in_use": s.InUse,
	})
	if err != nil {
		return fmt.Errorf("report the spool's size: %w", pg.MapError(err))
	}

	return copyhold.Decide(ctx, db.Shared.Pool(), "") // only the owner reports, so this database is no copy
}

// The actions of operators, as the audit log names them.
const (
	actionAdopt   inbox.Action = "spool.adopt"
	actionDismiss inbox.Action = "spool.dismiss"
)

// Adopt makes a spool belong to this database, unless another one is seen at work on it.
func (db *DB) Adopt(ctx context.Context, f Files, by inbox.Actor) error {
	if other, err := f.otherAtWork(ctx, db); other != "" {
		return fmt.Errorf("the database at %q is still using the spool, and would refuse requests in an outage without "+
			"it; stop its instances first, or give this one its own --spool", other)
	} else if err != nil && !errors.Is(err, errDamagedOwner) {
		return err
	}

	identity, err := f.identify(ctx, db)
	if err == nil {
		err = f.setOwner(ctx, identity)
	}
	if err == nil {
		err = copyhold.Adopted(ctx, db.Shared.Pool(), by)
	}
	if err != nil {
		return err
	}

	return pg.AuditAlone(ctx, db.Shared.Pool(), by, pg.Change{Action: actionAdopt, Object: f.Store.String()})
}

// Dismiss forgets a spool, until an instance measures it again. It returns the spool's URL.
func (db *DB) Dismiss(ctx context.Context, id string, by inbox.Actor) (location string, _ error) {
	err := pgx.BeginFunc(ctx, db.Shared.Pool(), func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, `DELETE FROM spool WHERE id = $1 RETURNING location`, id).Scan(&location); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{Action: actionDismiss, Object: location})
	})
	if errors.Is(err, pgx.ErrNoRows) {
		return "", fmt.Errorf("no spool has the id %q; inboxd doctor prints the command with the id", id)
	}
	return location, pg.MapError(err)
}

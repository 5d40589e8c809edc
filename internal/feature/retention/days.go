package retention

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// Retention drops a day's partition if it has expired for all sources, and deletes rows if it has expired for only
// some. Both lock the partition exclusively while they check for unfinished deliveries and remove the rest. A replay
// reads the message in its own transaction, so either it commits first and is seen, or it finds no message. The
// messages in kept_message are treated like those of unfinished deliveries.

// These limit how long retention can block the readers of an old day.
const (
	dayLockWait  = 250 * time.Millisecond // for a partition's lock; later statements queue behind it
	dayLockLimit = 5 * time.Second
)

// readExpiredDays lists the days with expired rows. Messages come first, so that none is left without its outcomes.
// Attempts and outcomes are kept a day longer, because finished_at may precede received_at (pg.LedgerSlack). A source
// that was deleted before a day has no messages in it. A source that was created after it may have some, if they were
// imported.
//
// An app's table may have a partition's name. So a detached partition is recognised by its parent's first columns. It
// lacks those that a migration has added since.
const readExpiredDays = `
WITH day AS (
    SELECT left(c.relname, -9) AS parent, c.relname AS name, to_date(right(c.relname, 8), 'YYYYMMDD') AS day,
           i.inhrelid IS NOT NULL AS attached, coalesce(i.inhdetachpending, false) AS detaching
    FROM pg_class AS c LEFT JOIN pg_inherits AS i ON i.inhrelid = c.oid
    JOIN pg_class AS p ON (p.relnamespace, p.relname) = (c.relnamespace, left(c.relname, -9))
    WHERE c.relkind = 'r' AND c.relname ~ '^(inbox_message|outcome|attempt)_[0-9]{8}$'
      AND c.relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'leader'::regclass)
      AND coalesce(i.inhparent = p.oid, NOT EXISTS (
              SELECT attname FROM pg_attribute WHERE attrelid = p.oid AND attnum <= 8 AND NOT attisdropped
              EXCEPT SELECT attname FROM pg_attribute WHERE attrelid = c.oid))
), rule AS (
    SELECT s.id, t.parent, s.deleted_at IS NOT NULL AS deleted,
           CASE WHEN t.parent = 'inbox_message' THEN (s.deleted_at AT TIME ZONE 'UTC')::date + 1 END AS last,
           CASE WHEN t.parent = 'inbox_message' THEN nullif(s.message_days, 0)
                ELSE nullif(s.outcome_days, 0) + 1 END AS days
    FROM source AS s CROSS JOIN unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS t (parent)
), ruled AS (
    SELECT d.*, r.id AS source_id, coalesce(d.day + 1 + r.days <= (now() AT TIME ZONE 'UTC')::date, false) AS past,
           coalesce(e.again_at, '-infinity') AS again_at, r.deleted
    FROM day AS d
    LEFT JOIN rule AS r ON r.parent = d.parent AND coalesce(r.last >= d.day, true)
    LEFT JOIN partition_expiry AS e ON (e.partition, e.source_id) = (d.name, r.id)
    WHERE d.day < (now() AT TIME ZONE 'UTC')::date - 1
), expired AS (
    SELECT parent, name, day, attached, detaching,
           bool_and(source_id IS NULL OR past AND free) AS whole,
           coalesce(array_agg(source_id) FILTER (WHERE past AND again_at <= now()), '{}') AS sources,
           CASE WHEN bool_and((past OR deleted) AND free) AND bool_or(past)
                THEN array_agg(source_id) FILTER (WHERE NOT past) END AS deleted
    FROM ruled CROSS JOIN LATERAL (SELECT again_at <= now() OR again_at = 'infinity') AS f (free)
    GROUP BY parent, name, day, attached, detaching
)
SELECT parent, name, day, whole, sources, attached, detaching, NULL::bigint[], deleted FROM expired
WHERE whole OR sources <> '{}' OR NOT attached OR detaching OR deleted IS NOT NULL
ORDER BY parent <> 'inbox_message', day, parent`

// ExpiredDays lists the daily partitions with expired rows: those of messages first, and oldest first.
func (db *DB) ExpiredDays(ctx context.Context) ([]ExpiredDay, error) {
	rows, _ := db.pool.Query(ctx, readExpiredDays, pg.Planned)
	listed, err := pgx.CollectRows(rows, pgx.RowToStructByPos[listedDay])
	if err != nil {
		return nil, fmt.Errorf("list expired partitions: %w", pg.MapError(err))
	}
	days := make([]ExpiredDay, 0, len(listed))
	for _, day := range listed {
		if err := db.releaseFromDeleted(ctx, &day); err != nil {
			return nil, fmt.Errorf("look for deleted sources in %s: %w", day.Partition, pg.MapError(err))
		}
		if day.Whole || len(day.Sources) > 0 || !day.Attached || day.Detaching {
			days = append(days, day.ExpiredDay)
		}
	}
	return days, nil
}

const (
	limitDayLock = `SELECT set_config('lock_timeout', @wait, true), set_config('statement_timeout', @limit, true)`

	// keepUnfinished starts from the unfinished deliveries and looks up their rows, which are a tiny part of the
	// partition.
	keepUnfinished = `
INSERT INTO kept
SELECT r.*
FROM (SELECT id FROM delivery WHERE id BETWEEN (SELECT min(id) FROM %[1]s) AND (SELECT max(id) FROM %[1]s)
      UNION SELECT id FROM %[3]s AS k WHERE id BETWEEN (SELECT min(id) FROM %[1]s) AND (SELECT max(id) FROM %[1]s)
      UNION SELECT unnest(@keep::bigint[])) AS d
CROSS JOIN LATERAL (SELECT * FROM %[1]s WHERE id = d.id OFFSET 0) AS r
LIMIT %[2]d`

	countRows = `
SELECT count(*), count(*) FILTER (WHERE EXISTS (SELECT FROM delivery AS d WHERE d.id = r.id OFFSET 0)
                                     OR EXISTS (SELECT FROM %[3]s AS k WHERE k.id = r.id OFFSET 0))
FROM (SELECT id FROM %[1]s LIMIT %[2]d) AS r`

	markExpired = `
INSERT INTO partition_expiry (partition, source_id, again_at)
SELECT @partition, s.id, coalesce(now() + @after::interval, 'infinity')
FROM unnest(@sources::bigint[]) AS s (id)
ORDER BY s.id
ON CONFLICT (partition, source_id) DO UPDATE SET again_at = excluded.again_at`
)

// RemoveDay removes a partition that has expired for all sources. If it has rows of unfinished deliveries, the
// partition stays with only those rows, and kept is their number. RemoveDay returns ErrBusy if another session is
// using the partition, and ErrUnfinished if there are too many such rows. Nothing is removed in those cases.
//
// It can be interrupted at any point and resumed. It empties the partition, then detaches it, then drops it. It never
// drops a partition that has rows.
func (db *DB) RemoveDay(ctx context.Context, day *ExpiredDay) (kept int64, err error) {
	if kept, err = db.removeDay(ctx, day); err != nil {
		return 0, fmt.Errorf("remove %s: %w", day.Partition, busyOr(err))
	}
	return kept, nil
}

func (db *DB) removeDay(ctx context.Context, day *ExpiredDay) (kept int64, err error) {
	table := quoteName(day.Table)
	partition := quoteName(day.Partition)
	if day.Attached && !day.Detaching {
		if kept, err = db.emptyDay(ctx, day); err != nil || kept > 0 {
			return kept, err
		}
	}
	if day.Attached {
		// Neither form blocks the readers of other days. Neither can run inside a transaction.
		how := "CONCURRENTLY"
		if day.Detaching {
			how = "FINALIZE"
		}
		if err := db.pool.ExecAlone(ctx, `ALTER TABLE `+table+` DETACH PARTITION `+partition+` `+how); err != nil {
			return 0, err
		}
	}
	return 0, db.withDayLocked(ctx, partition, func(tx pgx.Tx) error {
		var rows int64
		if err := tx.QueryRow(ctx, `SELECT count(*) FROM (SELECT FROM `+partition+` LIMIT 1) AS r`).Scan(&rows); err != nil {
			return err
		}
		if rows > 0 { // a quarantined request was accepted after the partition was emptied
			attach := fmt.Sprintf(`ALTER TABLE %s ATTACH PARTITION %s FOR VALUES FROM ('%s') TO ('%s')`,
				table, partition, day.Day.Format(utcDay), day.Day.AddDate(0, 0, 1).Format(utcDay))
			_, err := tx.Exec(ctx, attach)
			return err
		}
		if _, err := tx.Exec(ctx, `DROP TABLE `+partition); err != nil {
			return err
		}
		args := pgx.StrictNamedArgs{"partition": day.Partition}
		_, err := tx.Exec(ctx, `DELETE FROM partition_expiry WHERE partition = @partition`, args)
		return err
	})
}

// utcDay is the time format of a partition's bounds.
const utcDay = "2006-01-02 00:00:00+00"

// emptyDay removes all rows except those of unfinished deliveries, by truncating the partition. It checks without a
// lock first, because a partition that has only such rows is listed again on every pass.
func (db *DB) emptyDay(ctx context.Context, day *ExpiredDay) (kept int64, err error) {
	partition := quoteName(day.Partition)
	var rows int64
	count := fmt.Sprintf(countRows, partition, MaxUnfinished+1, keptIn(day))
	if err := db.pool.QueryRow(ctx, count).Scan(&rows, &kept); err != nil || rows == kept {
		return kept, err
	}
	err = db.withDayLocked(ctx, partition, func(tx pgx.Tx) error {
		if err := stillExpired(ctx, tx, day); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `CREATE TEMP TABLE kept (LIKE `+partition+`) ON COMMIT DROP`); err != nil {
			return err
		}
		keep := fmt.Sprintf(keepUnfinished, partition, MaxUnfinished+1, keptIn(day))
		tag, err := tx.Exec(ctx, keep, pg.Planned, pgx.StrictNamedArgs{"keep": day.Keep})
		kept = tag.RowsAffected()
		if err != nil {
			return err
		}
		if kept > MaxUnfinished {
			return ErrUnfinished
		}
		if _, err := tx.Exec(ctx, `TRUNCATE `+partition); err != nil || kept == 0 {
			return err
		}
		if _, err := tx.Exec(ctx, `INSERT INTO `+partition+` SELECT * FROM kept`); err != nil {
			return err
		}
		return markDay(ctx, tx, day, new(time.Duration))
	})
	return kept, err
}

// withDayLocked runs a transaction that has an exclusive lock on a partition. It fails quickly if it can't get the
// lock.
func (db *DB) withDayLocked(ctx context.Context, partition string, run func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, limitDayLock, pgx.StrictNamedArgs{
			"wait": fmt.Sprint(dayLockWait.Milliseconds()), "limit": fmt.Sprint(dayLockLimit.Milliseconds()),
		})
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `LOCK TABLE ONLY `+partition+` IN ACCESS EXCLUSIVE MODE`); err != nil {
			return err
		}
		return run(tx)
	})
}

const readRestored = `
SELECT EXISTS (SELECT FROM partition_expiry
               WHERE partition = @partition AND again_at > now() AND again_at < 'infinity'
                 AND (@whole OR source_id = ANY (@sources)))`

// stillExpired returns ErrBusy if rows of the day were restored after it was listed, which may be hours ago.
func stillExpired(ctx context.Context, tx pgx.Tx, day *ExpiredDay) error {
	restored := false
	args := pgx.StrictNamedArgs{"partition": day.Partition, "whole": day.Whole, "sources": day.Sources}
	err := tx.QueryRow(ctx, readRestored, args).Scan(&restored)
	if err == nil && restored {
		err = ErrBusy
	}
	return err
}

// markDay records that the day's remaining rows for its sources belong to unfinished deliveries, and when to check
// them again. after is nil if no rows remain.
func markDay(ctx context.Context, tx pgx.Tx, day *ExpiredDay, after *time.Duration) error {
	args := pgx.StrictNamedArgs{"partition": day.Partition, "sources": day.Sources, "after": after}
	_, err := tx.Exec(ctx, markExpired, args)
	return err
}

func quoteName(name string) string { return pgx.Identifier{name}.Sanitize() }

// busyOr returns ErrBusy for a lock or statement timeout, and maps all other errors.
func busyOr(err error) error {
	if errors.Is(err, ErrUnfinished) || errors.Is(err, ErrBusy) {
		return err
	}
	pgErr, ok := errors.AsType[*pgconn.PgError](err)
	if errors.Is(err, context.DeadlineExceeded) || pg.LockRefused(err) || (ok && pgErr.Code == "57014") {
		return ErrBusy
	}
	return pg.MapError(err)
}

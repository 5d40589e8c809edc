package retention

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// sweepBlocks is the number of table blocks (8 KiB each) per page of a sweep.
const sweepBlocks = 256

const (
	readBlocks = `SELECT pg_relation_size(to_regclass(@table)) / current_setting('block_size')::bigint`

	// inBlocks limits a page of a sweep to a range of table blocks, which needs no index.
	inBlocks = `ctid >= ('(' || @from::bigint || ',0)')::tid AND ctid < ('(' || @to::bigint || ',0)')::tid`

	countExpired = `SELECT count(*) FROM %s WHERE ` + inBlocks + ` AND source_id = ANY (@sources)`

	// OFFSET 0 keeps the subquery a lookup. As a join, it could read all deliveries for each row.
	sweepDay = `
DELETE FROM %s AS r
WHERE ` + inBlocks + ` AND source_id = ANY (@sources)
  AND NOT EXISTS (SELECT FROM delivery AS d WHERE d.id = r.id OFFSET 0)
  AND NOT EXISTS (SELECT FROM %s AS k WHERE k.id = r.id OFFSET 0)
  AND id <> ALL (coalesce(@keep::bigint[], '{}'))`
)

// unfinishedAgain is how long until the rows that a sweep kept for unfinished deliveries are checked again.
const unfinishedAgain = 24 * time.Hour

// SweepDay deletes one page of the rows of the day's sources, except those of unfinished deliveries. It returns
// ErrBusy if another session is using the partition.
func (db *DB) SweepDay(ctx context.Context, day *ExpiredDay, sweep *Sweep) error {
	partition := quoteName(day.Partition)
	err := db.withDayLocked(ctx, partition, func(tx pgx.Tx) error {
		if err := stillExpired(ctx, tx, day); err != nil {
			return err
		}
		args := pgx.NamedArgs{"sources": day.Sources, "keep": day.Keep}
		last, err := nextBlocks(ctx, tx, partition, sweep, args)
		if err != nil {
			return err
		}
		var past int64
		if err := tx.QueryRow(ctx, fmt.Sprintf(countExpired, partition), pg.Planned, args).Scan(&past); err != nil {
			return err
		}
		tag, err := tx.Exec(ctx, fmt.Sprintf(sweepDay, partition, keptIn(day)), pg.Planned, args)
		if err != nil {
			return err
		}
		sweep.Deleted += tag.RowsAffected()
		sweep.Kept += past - tag.RowsAffected()
		sweep.Done = last
		if !last {
			return nil
		}
		if sweep.Kept > 0 {
			return markDay(ctx, tx, day, new(unfinishedAgain))
		}
		return markDay(ctx, tx, day, nil)
	})
	if err != nil {
		return fmt.Errorf("delete rows of %s: %w", day.Partition, busyOr(err))
	}
	return nil
}

// nextBlocks advances a sweep by one page, adds the page's bounds to args, and reports whether it is the last page.
func nextBlocks(
	ctx context.Context, tx pgx.Tx, table string, sweep *Sweep, args pgx.NamedArgs,
) (last bool, err error) {
	var blocks int64
	if err := tx.QueryRow(ctx, readBlocks, pgx.StrictNamedArgs{"table": table}).Scan(&blocks); err != nil {
		return false, err
	}
	args["from"] = sweep.Next
	sweep.Next += sweepBlocks
	args["to"] = sweep.Next
	return sweep.Next >= blocks, nil
}

// sweeps has two statements for each swept table: one checks whether any row has expired, and one deletes the expired
// rows of a page. The latter uses no join and no index, so that two concurrent leaders delete in the same order.
var sweeps = map[SweptTable]sweepStatements{
	// A key is deleted only after its message, so it outlives all unfinished deliveries. Its business key is deleted
	// with it.
	SweptKeys: {`
SELECT EXISTS (SELECT FROM source WHERE key_days > 0 AND created_at < now() - make_interval(days => key_days))`, `
WITH gone AS (
    DELETE FROM inbox_key AS k
    WHERE ` + inBlocks + ` AND ` + pastRetention("k", "key_days") + `
      AND (SELECT true FROM inbox_message AS m WHERE m.id = k.id AND m.received_at = k.received_at) IS NULL
    RETURNING id
), fact AS (
    SELECT id FROM inbox_biz_key WHERE id IN (SELECT id FROM gone) ORDER BY scope, message_type, biz_key FOR UPDATE
), freed AS (
    DELETE FROM inbox_biz_key WHERE id IN (SELECT id FROM fact)
)
SELECT count(*) FROM gone`},

	SweptSent:   sweepAfterMessages(SweptSent),
	SweptLookup: sweepAfterMessages(SweptLookup),
	SweptStates: sweepAfterMessages(SweptStates),

	SweptAudit: {`
SELECT coalesce((SELECT at < now() - make_interval(days => @days) FROM audit ORDER BY id LIMIT 1), false)`, `
WITH gone AS (DELETE FROM audit WHERE ` + inBlocks + ` AND at < now() - make_interval(days => @days) RETURNING id)
SELECT count(*) FROM gone`},

	SweptLate: {`
SELECT EXISTS (SELECT FROM last_delivered WHERE day < (now() AT TIME ZONE 'UTC')::date - @days::integer)`, `
WITH gone AS (
    DELETE FROM last_delivered
    WHERE ` + inBlocks + ` AND day < (now() AT TIME ZONE 'UTC')::date - @days::integer
    RETURNING id
)
SELECT count(*) FROM gone`},

	// The job's counts are reduced to match the remaining rows.
	SweptMoves: {oldJobs, `
WITH gone AS (
    DELETE FROM job_delivery AS d
    WHERE ` + inBlocks + ` AND (SELECT finished_at FROM job WHERE id = d.job_id) < now() - make_interval(days => @days)
    RETURNING job_id
), counted AS (
    SELECT job_id, count(*) AS n FROM gone GROUP BY job_id
), told AS (
    UPDATE job AS j SET moved = moved - n, selected = selected - n FROM counted AS c WHERE j.id = c.job_id
)
SELECT count(*) FROM gone`},

	SweptSkips: {oldJobs, `
WITH gone AS (
    DELETE FROM job_skipped AS s
    WHERE ` + inBlocks + ` AND (SELECT finished_at FROM job WHERE id = s.job_id) < now() - make_interval(days => @days)
    RETURNING job_id
)
SELECT count(*) FROM gone`},

	SweptJobs: {oldJobs, `
WITH gone AS (
    DELETE FROM job WHERE ` + inBlocks + ` AND moved = 0 AND finished_at < now() - make_interval(days => @days)
      AND NOT EXISTS (SELECT FROM job_skipped WHERE job_id = job.id)
    RETURNING id
)
SELECT count(*) FROM gone`},
}

type sweepStatements struct{ worthwhile, page string }

// sweepAfterMessages returns the statements for a table whose rows are deleted when their message is gone.
func sweepAfterMessages(table SweptTable) sweepStatements {
	return sweepStatements{`
SELECT EXISTS (SELECT FROM source WHERE message_days > 0) AND EXISTS (SELECT FROM ` + string(table) + `)`, `
WITH gone AS (
    DELETE FROM ` + string(table) + ` AS s
    WHERE ` + inBlocks + ` AND ` + pastRetention("s", "message_days") + `
      AND (SELECT true FROM inbox_message AS m WHERE m.id = s.id AND m.received_at = s.received_at) IS NULL
    RETURNING id
)
SELECT count(*) FROM gone`}
}

// pastRetention is the condition that a row is older than the days in a column of its source. The shortest period of
// all sources is read only once, and spares most rows the lookup of their own source.
func pastRetention(row, days string) string {
	return fmt.Sprintf(`
received_at < (SELECT now() - make_interval(days => min(%[2]s)) FROM source WHERE %[2]s > 0) AND
received_at < (SELECT now() - make_interval(days => %[2]s) FROM source WHERE id = %[1]s.source_id AND %[2]s > 0)`,
		row, days)
}

const oldJobs = `SELECT EXISTS (SELECT FROM job WHERE finished_at < now() - make_interval(days => @days))`

// Sweep deletes the rows older than days from the next page of a table. Keys, sent bodies and lookup values use
// their source's retention instead.
func (db *DB) Sweep(ctx context.Context, table SweptTable, days int, sweep *Sweep) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		args := pgx.NamedArgs{"days": days}
		if sweep.Next == 0 {
			worthwhile := false
			row := tx.QueryRow(ctx, sweeps[table].worthwhile, pg.Planned, args)
			if err := row.Scan(&worthwhile); err != nil || !worthwhile {
				sweep.Done = err == nil
				return err
			}
		}
		last, err := nextBlocks(ctx, tx, string(table), sweep, args)
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `SET LOCAL inboxd.expiring = 'on'`); err != nil { // required to delete audit rows
			return err
		}
		var deleted int64
		if err := tx.QueryRow(ctx, sweeps[table].page, pg.Planned, args).Scan(&deleted); err != nil {
			return err
		}
		sweep.Deleted += deleted
		sweep.Done = last
		return nil
	})
	if err != nil {
		return fmt.Errorf("delete old rows of %s: %w", table, pg.MapError(err))
	}
	return nil
}

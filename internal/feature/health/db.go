package health

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// DB stores tallies, the instances' reports and incidents.
type DB struct{ pool pg.Pool }

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool} }

const (
	seriesGap   = 2 * time.Minute     // a series of refusals ends if a request was taken, and none was refused this long
	keptFor     = 24 * time.Hour      // a series that has ended
	skipsKept   = 7 * 24 * time.Hour  // skipped messages that nobody delivers
	historyKept = 90 * 24 * time.Hour // closed incidents
)

const (
	// lockReports serializes the reports, which would otherwise lock rows in different orders. A batch doesn't wait for
	// its client, so a frozen instance can't keep the lock.
	lockReports = `SELECT pg_advisory_xact_lock('tally'::regclass::oid::bigint)`

	addTaken = `
UPDATE tally AS t
SET taken = t.taken + c.n,
    in_a_row = least(t.in_a_row, CASE WHEN c.last_at > t.last_at THEN 0 WHEN c.last_at > t.first_at THEN 1 END)
FROM unnest(@sources::bigint[], @n::bigint[], @last::timestamptz[]) AS c (source_id, n, last_at)
WHERE t.source_id = c.source_id AND (t.in_a_row > 0 OR t.last_at > now() - @gap::interval)`

	isUnkept = `starts_with(t.kind, '` + tally.UnkeptPrefix + `')`

	// addTallies continues a series or begins a new one. Messages that were skipped, had another body or weren't kept
	// still wait for an operator, so their series go on until Tidy ends them. So does that of unsigned requests.
	addTallies = `
INSERT INTO tally (source_id, handler_id, kind, total, first_at, last_at, in_a_row, share, many_since, reason, detail,
                   sample)
SELECT c.source_id, c.handler_id, c.kind, c.total + coalesce(t.total, 0), least(c.first_at, t.first_at),
       greatest(c.last_at, t.last_at),
       c.in_a_row + CASE WHEN c.in_a_row = c.total THEN coalesce(t.in_a_row, 0) ELSE 0 END,
       s.share, CASE WHEN s.share >= @many THEN coalesce(t.many_since, c.first_at) END, c.reason, c.detail, c.sample
FROM unnest(@sources::bigint[], @handlers::bigint[], @kinds::text[], @totals::bigint[], @first::timestamptz[],
            @last::timestamptz[], @in_a_row::bigint[], @taken::bigint[], @reasons::text[], @details::text[],
            @samples::bigint[])
     AS c (source_id, handler_id, kind, total, first_at, last_at, in_a_row, taken, reason, detail, sample)
LEFT JOIN tally AS t ON (t.source_id, t.handler_id, t.kind) = (c.source_id, c.handler_id, c.kind)
     AND (t.in_a_row > 0 OR t.last_at > c.first_at - @gap::interval OR t.kind IN ('different', 'skipped', 'unsigned')
          OR ` + isUnkept + `)
CROSS JOIN LATERAL (SELECT c.total::real / (c.total + greatest(t.taken, c.taken)) AS share) AS own
CROSS JOIN LATERAL (SELECT (own.share + coalesce(t.share, own.share)) / 2 AS share) AS s
ON CONFLICT (source_id, handler_id, kind) DO UPDATE
SET total = excluded.total, first_at = excluded.first_at, last_at = excluded.last_at, in_a_row = excluded.in_a_row,
    taken = 0, share = excluded.share, many_since = excluded.many_since, reason = excluded.reason,
    detail = excluded.detail, sample = excluded.sample`

	saveInstance = `
INSERT INTO instance (name, reported_at, state) VALUES (@name, now(), @state)
ON CONFLICT (name) DO UPDATE SET reported_at = excluded.reported_at, state = excluded.state`

	readInstances = `SELECT name, reported_at, state FROM instance ORDER BY name`

	// readInstancesBriefly omits the tasks that aren't failing. They are nine tenths of a report, and no problem
	// depends on them, or on the keys.
	readInstancesBriefly = `
SELECT name, reported_at,
       (state - 'keys') || jsonb_build_object('tasks', (
           SELECT jsonb_object_agg(key, value) FROM jsonb_each(state -> 'tasks') WHERE value ? 'failing_since'
       )) AS state
FROM instance ORDER BY name`
)

// Report implements ReportStore. It uses no table of messages, so it works while those are locked.
func (db *DB) Report(
	ctx context.Context, self *tally.Instance, counts tally.Batch, many float64,
) (instances []tally.Instance, err error) {
	batch := &pgx.Batch{}
	if sources := slices.Collect(maps.Keys(counts.Taken)); len(sources)+len(counts.Tallies) > 0 {
		batch.Queue(lockReports)
		batch.Queue(addTaken, pgx.StrictNamedArgs{
			"sources": sources, "gap": seriesGap,
			"n":    pg.Column(sources, func(id *int64) int64 { return counts.Taken[*id].N }),
			"last": pg.Column(sources, func(id *int64) time.Time { return counts.Taken[*id].Last }),
		})
	}

	if keys := slices.Collect(maps.Keys(counts.Tallies)); len(keys) > 0 {
		list := pg.Column(keys, func(k *tally.Key) tally.Tally { return counts.Tallies[*k] })
		batch.Queue(addTallies, pgx.StrictNamedArgs{
			"many": many, "gap": seriesGap,
			"sources":  pg.Column(keys, func(k *tally.Key) int64 { return k.SourceID }),
			"handlers": pg.Column(keys, func(k *tally.Key) int64 { return k.HandlerID }),
			"kinds":    pg.Column(keys, func(k *tally.Key) string { return string(k.Kind) }),
			"taken":    pg.Column(keys, func(k *tally.Key) int64 { return counts.Taken[k.SourceID].N }),
			"totals":   pg.Column(list, func(t *tally.Tally) int64 { return t.Total }),
			"first":    pg.Column(list, func(t *tally.Tally) time.Time { return t.First }),
			"last":     pg.Column(list, func(t *tally.Tally) time.Time { return t.Last }),
			"in_a_row": pg.Column(list, func(t *tally.Tally) int64 { return t.InARow }),
			"reasons":  pg.Column(list, func(t *tally.Tally) string { return inbox.ErrorText(t.Reason) }),
			"details":  pg.Column(list, func(t *tally.Tally) string { return inbox.ErrorText(t.Detail) }),
			"samples":  pg.Column(list, func(t *tally.Tally) int64 { return t.Sample }),
		})
	}

	batch.Queue(saveInstance, pgx.StrictNamedArgs{"name": self.Name, "state": encode(self)})
	batch.Queue(readInstancesBriefly).Query(func(rows pgx.Rows) (err error) {
		instances, err = pgx.CollectRows(rows, scanInstance)
		return err
	})

	if err := db.pool.SendBatch(ctx, batch).Close(); err != nil {
		return nil, fmt.Errorf("report to the database: %w", pg.MapError(err))
	}
	return instances, nil
}

// Running returns the reports of the instances that are running at the time now.
func (db *DB) Running(ctx context.Context, now time.Time) ([]tally.Instance, error) {
	rows, _ := db.pool.Query(ctx, readInstances)
	instances, err := pgx.CollectRows(rows, scanInstance)
	return live(instances, now), err
}

// Leave implements ReportStore.
func (db *DB) Leave(ctx context.Context, name string) error {
	_, err := db.pool.Exec(ctx, `DELETE FROM instance WHERE name = $1`, name)
	return pg.MapError(err)
}

// CountDiscards adds deliveries that tx has discarded because their handlers were deleted.
func CountDiscards(ctx context.Context, tx pgx.Tx, deliveries []inbox.DeliveryID) error {
	_, err := tx.Exec(ctx, `
INSERT INTO tally AS t (source_id, handler_id, kind, total, first_at, last_at)
SELECT 0, id, 'discarded', count(*), now(), now() FROM unnest($1::bigint[]) AS id GROUP BY id ORDER BY id
ON CONFLICT (source_id, handler_id, kind) DO UPDATE SET total = t.total + excluded.total, last_at = now()`,
		pg.Planned, pg.Column(deliveries, func(d *inbox.DeliveryID) int64 { return d.Handler }))
	return err
}

// tidyTallies removes the tallies that are over.
//   - Other bodies are over when the quarantine has none of them.
//   - Skipped messages are over when the only one has been delivered, or a job has delivered the latest. They are also
//     over when the missed messages were replayed after a change of the handler. Its new expression may not select the
//     latest one.
const tidyTallies = `
DELETE FROM tally AS t
WHERE CASE kind
    WHEN 'different' THEN last_at < now() - @settle::interval AND NOT EXISTS (
        SELECT FROM quarantine WHERE source_id = t.source_id AND refused_for = @different AND NOT held)
    WHEN 'skipped' THEN last_at < now() - @skips::interval
        OR (total = 1 AND EXISTS (SELECT FROM delivery WHERE id = t.sample AND handler_id = t.handler_id))
        OR (total = 1 AND EXISTS (SELECT FROM outcome WHERE id = t.sample AND handler_id = t.handler_id
                                                        AND finished_at > t.last_at - interval '1 hour'))
        OR EXISTS (SELECT FROM job_delivery WHERE id = t.sample AND handler_id = t.handler_id)
        OR EXISTS (SELECT FROM job AS j JOIN handler AS h ON h.id = j.to_handler
                   WHERE h.id = t.handler_id AND j.status = 'done' AND j.filter @> '{"Missed": true}'
                     AND h.updated_at BETWEEN t.last_at AND j.created_at)
    WHEN 'discarded' THEN last_at < now() - @discards::interval
    ELSE last_at < now() - @kept::interval AND (in_a_row = 0 OR kind = 'unstored' OR ` + isUnkept + `)
    END
    OR EXISTS (SELECT FROM source WHERE id = t.source_id AND deleted_at IS NOT NULL)`

// Tidy removes what health no longer needs. It reads the tables of messages only for the tallies that ask for that.
func (db *DB) Tidy(ctx context.Context) error {
	var found bool
	if err := db.pool.QueryRow(ctx, `SELECT EXISTS (SELECT FROM tally)`).Scan(&found); err != nil || !found {
		return pg.MapError(err)
	}

	_, err := db.pool.Exec(ctx, tidyTallies, pg.Planned, pgx.StrictNamedArgs{
		"settle": reportLag, "different": inbox.DifferentBody, "skips": skipsKept, "kept": keptFor,
		"discards": reviewedFor + keptFor, // they must outlast the review of their incident, which closes later
	})
	return pg.MapError(err)
}

// Expire removes old incidents, and the instances that have been silent for long.
func (db *DB) Expire(ctx context.Context) error {
	batch := &pgx.Batch{}
	batch.Queue(`DELETE FROM incident WHERE settled AND closed_at < now() - $1::interval`, historyKept)
	batch.Queue(`DELETE FROM instance WHERE reported_at < now() - $1::interval`, silentFor)
	return pg.MapError(db.pool.SendBatch(ctx, batch).Close())
}

package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/gapcheck"
	"github.com/inboxd/inboxd/internal/health"
	"github.com/inboxd/inboxd/internal/orderbreak"
	"github.com/inboxd/inboxd/internal/pg"
	"github.com/inboxd/inboxd/internal/quarantine"
	"github.com/inboxd/inboxd/internal/relaystate"
)

// Vitals takes the measurements for the health of the sources and handlers that within allows. No count scans a whole
// backlog.
func (db *DB) Vitals(ctx context.Context, within *inbox.Reach) (*inbox.Vitals, error) {
	v := &inbox.Vitals{}
	// Read the records first. If they were newer than the measurements, stalled work would seem to have progressed.
	for _, read := range []func(context.Context, *inbox.Reach, *inbox.Vitals) error{
		db.readHealthRecords, db.measureHandlers, db.measurePolls, db.measureSources, db.readUnrouted, db.measureGaps,
		db.measureCounts,
	} {
		if err := read(ctx, within, v); err != nil {
			return nil, fmt.Errorf("measure health: %w", pg.MapError(err))
		}
	}
	return v, nil
}

func (db *DB) measureGaps(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) error {
	return gapcheck.Measure(ctx, db.gapDB, within, v)
}

func (db *DB) measureCounts(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) (err error) {
	if v.Counts.OrderBreaks, err = orderbreak.Measure(ctx, db.pool, within); err != nil {
		return err
	}
	if v.Counts.Acceptable, err = quarantine.CountPassing(ctx, db.pool); err != nil {
		return err
	}
	return health.Measure(ctx, db.pool, within, v)
}

const (
	readLed = `
SELECT now(), coalesce((SELECT expires_at > now() FROM leader), false),
       coalesce((SELECT unrouted_error FROM leader), '')`

	readHealthRecords = `
SELECT source_id, handler_id, state, since, wait_since, wait_count, wait_oldest, announced, changed_at
FROM health
WHERE CASE WHEN handler_id = 0 THEN @sources::bigint[] IS NULL OR source_id = ANY (@sources)
           ELSE @handlers::bigint[] IS NULL OR handler_id = ANY (@handlers) END`
)

func (db *DB) readHealthRecords(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) error {
	var (
		r                     inbox.HealthRecord
		wait, oldest, changed *time.Time
	)
	v.Records = make(map[inbox.Subject]inbox.HealthRecord)
	rows, _ := db.pool.Query(ctx, readHealthRecords, pg.WithReach(within, pgx.StrictNamedArgs{}))
	_, err := pgx.ForEachRow(rows,
		[]any{&r.SourceID, &r.HandlerID, &r.State, &r.Since, &wait, &r.Wait.Count, &oldest, &r.Announced, &changed},
		func() error {
			r.Wait.Since, r.Wait.Oldest, r.ChangedAt = pg.OrZero(wait), pg.OrZero(oldest), pg.OrZero(changed)
			v.Records[r.Subject] = r
			return nil
		})
	if err != nil {
		return err
	}
	return db.pool.QueryRow(ctx, readLed).Scan(&v.At, &v.Led, &v.UnroutedError)
}

// readBusyHandlers finds the handlers that have unfinished deliveries. It reads one entry per handler from each
// partial index, so thousands of idle handlers cost nothing.
var readBusyHandlers = `
WITH RECURSIVE ` + firstPerHandler("ready", "handler_id", "status IN ('PENDING', 'FAILED')") + `,
` + firstPerHandler("waiting", "handler_id", "status = 'WAITING'") + `,
` + firstPerHandler("parked", "handler_id", "status = 'MANUAL_REQUIRED'") + `
SELECT handler_id
FROM (TABLE ready UNION TABLE waiting UNION TABLE parked
      UNION SELECT handler_id FROM delivery WHERE status = 'PROCESSING') AS busy
WHERE @handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)
ORDER BY handler_id`

const readActivity = `
SELECT handler_id, attempted_at, done_at, failed_at, recent, unanswered FROM handler_activity
WHERE @handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)`

// measureHandlers omits from v.Handlers the handlers that have no unfinished deliveries and no open breaker.
func (db *DB) measureHandlers(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) error {
	args := pg.WithReach(within, pgx.StrictNamedArgs{})
	busy := &inbox.Reach{Sources: args["sources"].([]int64)}
	delete(args, "sources")
	rows, _ := db.pool.Query(ctx, readBusyHandlers, pg.Planned, args)
	var err error
	if busy.Handlers, err = pgx.AppendRows([]int64{}, rows, pgx.RowTo[int64]); err != nil {
		return err
	}
	breakers, err := breakersOf(ctx, db.pool)
	if err != nil {
		return err
	}
	for id := range breakers {
		if within.Handler(id) {
			busy.Handlers = append(busy.Handlers, id)
		}
	}
	if len(busy.Handlers) > 0 {
		if err := db.measureBacklogs(ctx, busy, breakers, v); err != nil {
			return err
		}
	}
	var (
		id           int64
		a            inbox.Activity
		done, failed *time.Time
	)
	v.Activity = make(map[int64]inbox.Activity)
	rows, _ = db.pool.Query(ctx, readActivity, args)
	_, err = pgx.ForEachRow(rows, []any{&id, &a.At, &done, &failed, &a.Recent, &a.Unanswered}, func() error {
		a.DoneAt, a.FailedAt = pg.OrZero(done), pg.OrZero(failed)
		v.Activity[id] = a
		return nil
	})
	return err
}

func (db *DB) measureBacklogs(
	ctx context.Context, busy *inbox.Reach, breakers map[int64]handlerBreaker, v *inbox.Vitals,
) error {
	list, err := db.readWaiting(ctx, busy)
	if err != nil {
		return err
	}
	v.Counts.OldestWaiting = make(map[int64]time.Time, len(list))
	for _, w := range list {
		v.Counts.OldestWaiting[w.HandlerID] = w.oldest
		if b, open := breakers[w.HandlerID]; open {
			w.OpenBreaker = &b.OpenBreaker
		}
		v.Handlers = append(v.Handlers, w.HandlerStats)
		if w.blocked > 0 && !w.Deleted {
			v.Parking = append(v.Parking,
				inbox.ParkingPlace{Place: inbox.PlaceBlocked, Handler: w.Handler, Count: inbox.Count{N: w.blocked}})
		}
	}
	v.Failures, err = db.LatestFailures(ctx, busy)
	return err
}

func (db *DB) measureSources(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) (err error) {
	if v.Sources, err = db.SourceStats(ctx, within); err != nil {
		return err
	}
	if v.Outboxes, err = relaystate.OutboxStates(ctx, db.pool, within); err != nil {
		return err
	}
	if v.Queues, err = db.QueueStates(ctx, within); err != nil {
		return err
	}
	quarantined, err := db.countQuarantine(ctx, within)
	v.Parking = append(v.Parking, quarantined...)
	return err
}

const (
	saveHealth = `
INSERT INTO health (source_id, handler_id, state, since, wait_since, wait_count, wait_oldest, announced, changed_at)
SELECT * FROM unnest(@sources::bigint[], @handlers::bigint[], @states::text[], @since::timestamptz[],
    @wait_since::timestamptz[], @wait_count::bigint[], @wait_oldest::timestamptz[], @announced::text[],
    @changed::timestamptz[])
ORDER BY 1, 2
ON CONFLICT (source_id, handler_id) DO UPDATE
SET state = excluded.state, since = excluded.since, wait_since = excluded.wait_since, wait_count = excluded.wait_count,
    wait_oldest = excluded.wait_oldest, announced = excluded.announced, changed_at = excluded.changed_at`

	forgetHealth = `
DELETE FROM health WHERE (source_id, handler_id) IN (SELECT * FROM unnest(@sources::bigint[], @handlers::bigint[]))`
)

// SaveHealth stores the records that have changed, and removes those of deleted sources and handlers.
func (db *DB) SaveHealth(ctx context.Context, changed []inbox.HealthRecord, deleted []inbox.Subject) error {
	type record = inbox.HealthRecord
	batch := &pgx.Batch{}
	batch.Queue(saveHealth, pgx.StrictNamedArgs{
		"sources":     pg.Column(changed, func(r *record) int64 { return r.SourceID }),
		"handlers":    pg.Column(changed, func(r *record) int64 { return r.HandlerID }),
		"states":      pg.Column(changed, func(r *record) string { return string(r.State) }),
		"since":       pg.Column(changed, func(r *record) time.Time { return r.Since }),
		"wait_since":  pg.Column(changed, func(r *record) *time.Time { return pg.OrNullTime(r.Wait.Since) }),
		"wait_count":  pg.Column(changed, func(r *record) int64 { return r.Wait.Count }),
		"wait_oldest": pg.Column(changed, func(r *record) *time.Time { return pg.OrNullTime(r.Wait.Oldest) }),
		"announced":   pg.Column(changed, func(r *record) string { return string(r.Announced) }),
		"changed":     pg.Column(changed, func(r *record) *time.Time { return pg.OrNullTime(r.ChangedAt) }),
	})
	batch.Queue(forgetHealth, pgx.StrictNamedArgs{
		"sources":  pg.Column(deleted, func(s *inbox.Subject) int64 { return s.SourceID }),
		"handlers": pg.Column(deleted, func(s *inbox.Subject) int64 { return s.HandlerID }),
	})
	if err := db.pool.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("store health: %w", pg.MapError(err))
	}
	return nil
}

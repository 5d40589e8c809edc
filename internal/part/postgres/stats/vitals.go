package stats

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/gapcheck"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/feature/relaystate"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Vitals takes the measurements for the health of the sources and handlers that within allows. No count scans a whole
// backlog.
func (db *DB) Vitals(ctx context.Context, within *inbox.Reach) (*inbox.Vitals, error) {
	return db.vitals(ctx, within, within)
}

// HandlerVitals is like Vitals, but measures no source. within still limits the sources whose deliveries count.
func (db *DB) HandlerVitals(ctx context.Context, within *inbox.Reach) (*inbox.Vitals, error) {
	subjects := &inbox.Reach{Sources: []int64{}}
	if within != nil {
		subjects.Handlers = within.Handlers
	}
	return db.vitals(ctx, subjects, within)
}

// vitals measures the sources and handlers in subjects, and counts only the deliveries that within allows.
func (db *DB) vitals(ctx context.Context, subjects, within *inbox.Reach) (*inbox.Vitals, error) {
	type step struct {
		read  func(context.Context, *inbox.Reach, *inbox.Vitals) error
		reach *inbox.Reach
	}
	v := &inbox.Vitals{}
	// Read the records first. If they were newer than the measurements, stalled work would seem to have progressed.
	for _, s := range []step{
		{db.readHealthRecords, subjects},
		{db.measureHandlers, within},
		{db.measurePolls, within},
		{db.measureSources, subjects},
		{db.measureCounts, within},
	} {
		if err := s.read(ctx, s.reach, v); err != nil {
			return nil, fmt.Errorf("measure health: %w", pg.MapError(err))
		}
	}
	return v, nil
}

func (db *DB) measureCounts(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) (err error) {
	if v.Counts.OrderBreaks, err = orderbreak.Measure(ctx, db.pool, within); err != nil {
		return err
	}
	if v.Counts.Swaps, err = orderbreak.MeasureSwaps(ctx, db.pool, within); err != nil {
		return err
	}
	return health.Measure(ctx, db.pool, within, v)
}

// readBusyHandlers finds the handlers that have unfinished deliveries. It reads one entry per handler from each
// partial index, so thousands of idle handlers cost nothing.
var readBusyHandlers = `
WITH RECURSIVE ` + pg.FirstPerHandler("ready", "handler_id", "status IN ('PENDING', 'FAILED')") + `,
` + pg.FirstPerHandler("waiting", "handler_id", "status = 'WAITING'") + `,
` + pg.FirstPerHandler("parked", "handler_id", "status = 'MANUAL_REQUIRED'") + `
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
	breakers, err := db.core.OpenBreakers(ctx)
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
		a.DoneAt = pg.OrZero(done)
		a.FailedAt = pg.OrZero(failed)
		v.Activity[id] = a
		return nil
	})
	return err
}

func (db *DB) measureBacklogs(
	ctx context.Context, busy *inbox.Reach, breakers map[int64]inbox.OpenBreaker, v *inbox.Vitals,
) error {
	list, err := db.readWaiting(ctx, busy)
	if err != nil {
		return err
	}
	v.Counts.OldestWaiting = make(map[int64]time.Time, len(list))
	for _, w := range list {
		v.Counts.OldestWaiting[w.HandlerID] = w.oldest
		if b, open := breakers[w.HandlerID]; open {
			w.OpenBreaker = &b
		}
		v.Handlers = append(v.Handlers, w.HandlerStats)
		if w.blocked > 0 && !w.Deleted {
			v.Parking = append(v.Parking,
				inbox.ParkingPlace{Place: inbox.PlaceBlocked, Handler: w.Handler, Count: inbox.Count{N: w.blocked}})
		}
	}
	failures, err := db.readFailures(ctx, busy)
	if err != nil {
		return err
	}
	v.Failures = latestFailures(failures)
	v.Counts.Dropped, err = db.droppedParameters(ctx, failures)
	return err
}

func (db *DB) measureSources(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) (err error) {
	if within != nil && within.Sources != nil && len(within.Sources) == 0 {
		return nil
	}

	if v.Sources, err = db.SourceStats(ctx, within); err != nil {
		return err
	}
	if v.Sources, err = health.ReadAnswers(ctx, db.pool, within, false, v.Sources); err != nil { // of disabled sources
		return err
	}
	if v.Outboxes, err = relaystate.OutboxStates(ctx, db.pool, within); err != nil {
		return err
	}
	if v.Queues, err = relaystate.NewDB(db.pool).QueueStates(ctx, within); err != nil {
		return err
	}
	quarantined, err := db.countQuarantine(ctx, within)
	if err != nil {
		return err
	}
	v.Parking = append(v.Parking, quarantined...)
	if v.Counts.Acceptable, err = quarantine.CountPassing(ctx, db.pool, within); err != nil {
		return err
	}
	if err := db.readUnrouted(ctx, within, v); err != nil {
		return err
	}
	return gapcheck.Measure(ctx, gapcheck.NewDB(db.pool), within, v)
}

const readPolls = `
SELECT handler_id, least(polled_at, now()) FROM handler_poll
WHERE @handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)`

// measurePolls adds the time of each handler's latest poll to v.Activity.
func (db *DB) measurePolls(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) error {
	args := pg.WithReach(within, pgx.StrictNamedArgs{})
	delete(args, "sources")
	var (
		id int64
		at time.Time
	)
	rows, _ := db.pool.Query(ctx, readPolls, args)
	_, err := pgx.ForEachRow(rows, []any{&id, &at}, func() error {
		a := v.Activity[id]
		a.PolledAt = at
		v.Activity[id] = a
		return nil
	})
	return err
}

package postgres

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
	"github.com/inboxd/inboxd/internal/relaystate"
)

// The limits of the statistics. A count that reaches its limit reports that it did.
const (
	statsSample  = 10_000 // the newest messages, outcomes and attempts of the window, each
	statsBacklog = 60_000 // deliveries in total, shared equally among the handlers
	statsLeast   = 200    // the minimum share of a handler
	statsRefused = 5_000  // quarantined requests in total; each source gets at least statsLeast
)

// expiredGrace is how long a lease must have been expired before it is reported. The leader normally releases it
// within seconds, or 15 s after becoming the leader.
const expiredGrace = time.Minute

// sampleMessages samples the newest messages of the window, and counts them by source. @first is approximately the
// window's first id.
const sampleMessages = `
SELECT now(), coalesce(sum(n), 0)::bigint, min(oldest),
       array_agg(source_id) FILTER (WHERE seen), array_agg(n) FILTER (WHERE seen)
FROM (SELECT source_id, count(*) AS n, min(received_at) AS oldest,
             @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen
      FROM (SELECT received_at, source_id FROM inbox_message
            WHERE id >= @first AND received_at > now() - @window::interval
            ORDER BY id DESC LIMIT @sample) AS m
      GROUP BY source_id) AS s`

// sampleOutcomes samples the newest outcomes of the window, and marks those that the caller may see. A DONE outcome
// without a claim was set by an operator, not by the handler.
const sampleOutcomes = `
WITH ended AS MATERIALIZED (
    SELECT handler_id, result, claimed_at IS NOT NULL AND isfinite(received_at) AS tried, replay_no,
           received_at, finished_at, duration,
           (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
           AND (@handlers::bigint[] IS NULL OR handler_id IS NULL OR handler_id = ANY (@handlers)) AS seen
    FROM outcome WHERE finished_at > now() - @window::interval AND finished_at <= now()
    ORDER BY finished_at DESC, id DESC LIMIT @sample
)
SELECT seen, coalesce(handler_id, 0), min(finished_at), count(*), count(*) FILTER (WHERE result = 'DONE'),
       count(*) FILTER (WHERE result = 'DISCARDED'), count(*) FILTER (WHERE tried),
       count(*) FILTER (WHERE tried AND replay_no = 0),
       percentile_disc(ARRAY [0.5, 0.95, 0.99])
           WITHIN GROUP (ORDER BY extract(epoch FROM finished_at - received_at)::float8)
           FILTER (WHERE tried AND replay_no = 0),
       count(*) FILTER (WHERE tried AND duration IS NOT NULL),
       percentile_disc(ARRAY [0.5, 0.95, 0.99]) WITHIN GROUP (ORDER BY extract(epoch FROM duration)::float8)
           FILTER (WHERE tried AND duration IS NOT NULL)
FROM ended GROUP BY handler_id, seen`

// sampleAttempts samples the newest failed attempts of the window.
const sampleAttempts = `
SELECT seen, handler_id, min(finished_at), count(*)
FROM (SELECT handler_id, finished_at,
             (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
             AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)) AS seen
      FROM attempt
      WHERE finished_at > now() - @window::interval AND finished_at <= now()
      ORDER BY finished_at DESC, id DESC LIMIT @sample) AS a
GROUP BY handler_id, seen`

// readWaiting counts each handler's unfinished deliveries through the partial indexes. Each count stops at the
// handler's share, except the count of claims, which concurrency limits keep small. Rows that the caller may not see
// are scanned but not counted.
//
// With ANY, only the index delivery_parked provides the order of parked deliveries. With handler_id = h.id, PostgreSQL
// may choose the primary key instead, and read all of it for each handler that has none.
const readWaiting = `
WITH claimed AS MATERIALIZED (
    SELECT handler_id, count(*) AS n, count(*) FILTER (WHERE lease_until < now() - @grace::interval) AS expired,
           min(lease_until) FILTER (WHERE lease_until < now() - @grace::interval) AS oldest
    FROM (SELECT handler_id, lease_until, source_id FROM delivery WHERE status = 'PROCESSING' LIMIT @cap) AS d
    WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)
    GROUP BY handler_id
), share AS MATERIALIZED (
    SELECT greatest(@least::bigint, @cap / greatest(count(*), 1)) AS n FROM handler
)
SELECT h.id, h.name, h.paused, h.deleted_at IS NOT NULL,
       ready.pending, ready.failed, ready.looked >= share.n, ready.due, ready.oldest,
       coalesce(claimed.n, 0), coalesce(claimed.expired, 0), claimed.oldest, waiting.n, waiting.looked >= share.n,
       passed.n, passed.looked >= share.n,
       parked.n, parked.looked >= share.n, parked.oldest, parked.blocked, parked.oldest_blocked
FROM share
CROSS JOIN handler AS h
LEFT JOIN claimed ON claimed.handler_id = h.id
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE seen AND status = 'PENDING') AS pending,
           count(*) FILTER (WHERE seen AND status = 'FAILED') AS failed,
           min(next_retry_time) FILTER (WHERE seen AND next_retry_time <= now()) AS due,
           min(received_at) FILTER (WHERE seen) AS oldest
    FROM (SELECT ` + pg.ShownStatus + ` AS status, next_retry_time, received_at,
                 @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen
          FROM delivery
          WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
          ORDER BY next_retry_time, id LIMIT share.n) AS d
) AS ready
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)) AS n
    FROM (SELECT source_id FROM delivery WHERE handler_id = h.id AND status = 'WAITING' LIMIT share.n) AS d
) AS waiting
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)) AS n
    FROM (SELECT source_id FROM delivery
          WHERE waiting.looked > 0 AND handler_id = h.id AND ` + pg.IsPassed + ` LIMIT share.n) AS d
) AS passed
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE seen) AS n, min(received_at) FILTER (WHERE seen) AS oldest,
           count(*) FILTER (WHERE seen AND head) AS blocked,
           min(received_at) FILTER (WHERE seen AND head) AS oldest_blocked
    FROM (SELECT received_at, @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen,
                 CASE WHEN ordering_key IS NOT NULL THEN EXISTS (
                     SELECT FROM lane AS l
                     WHERE (l.handler_id, l.source_id, l.ordering_key)
                           = (h.id, delivery.source_id, delivery.ordering_key)
                       AND l.head = delivery.id) END AS head
          FROM delivery WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED'
          ORDER BY handler_id, id LIMIT share.n) AS d
) AS parked
WHERE @handlers::bigint[] IS NULL OR h.id = ANY (@handlers)
ORDER BY h.name, h.id`

// waiting is a handler's row of readWaiting.
type waiting struct {
	inbox.HandlerStats
	oldest, oldestExpired time.Time
	blocked               int64 // ordering keys that a parked delivery blocks
	oldestBlocked         time.Time
}

func (w waiting) empty() bool {
	for _, c := range w.Backlog {
		if c.N > 0 {
			return false
		}
	}
	return true
}

// readWaiting omits deleted handlers that have no unfinished deliveries.
func (db *DB) readWaiting(ctx context.Context, within *inbox.Reach) ([]waiting, error) {
	rows, _ := db.pool.Query(ctx, readWaiting, pg.Planned, pg.WithReach(within, pgx.StrictNamedArgs{
		"cap": statsBacklog, "least": statsLeast, "grace": expiredGrace,
	}))
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (w waiting, err error) {
		var (
			pending, failed, claims, expired, waits, passed, parked int64
			manyReady, manyWait, manyPassed, manyParked             bool
			due, oldest, oldestExpired, oldestParked                *time.Time
			oldestBlocked                                           *time.Time
		)
		err = row.Scan(&w.HandlerID, &w.Handler, &w.Paused, &w.Deleted, &pending, &failed, &manyReady, &due, &oldest,
			&claims, &expired, &oldestExpired, &waits, &manyWait, &passed, &manyPassed,
			&parked, &manyParked, &oldestParked, &w.blocked, &oldestBlocked)
		w.Backlog = map[inbox.Status]inbox.Count{
			inbox.Pending:        {N: pending, AtLeast: manyReady},
			inbox.Failed:         {N: failed + passed, AtLeast: manyReady || manyPassed},
			inbox.Processing:     {N: claims, AtLeast: claims >= statsBacklog},
			inbox.Waiting:        {N: max(waits-passed, 0), AtLeast: manyWait},
			inbox.ManualRequired: {N: parked, AtLeast: manyParked},
		}
		w.ExpiredLease = inbox.Count{N: expired}
		w.OldestDue, w.OldestParked = pg.OrZero(due), pg.OrZero(oldestParked)
		w.oldest, w.oldestExpired = pg.OrZero(oldest), pg.OrZero(oldestExpired)
		w.oldestBlocked = pg.OrZero(oldestBlocked)
		return w, err
	})
	return slices.DeleteFunc(list, func(w waiting) bool { return w.Deleted && w.empty() }), err
}

// Stats returns statistics for the sources and handlers that within allows. Rates and latencies cover the last window.
func (db *DB) Stats(ctx context.Context, within *inbox.Reach, window time.Duration) (*inbox.Stats, error) {
	s, err := db.stats(ctx, within, window)
	if err != nil {
		return nil, fmt.Errorf("read statistics: %w", pg.MapError(err))
	}
	return s, nil
}

func (db *DB) stats(ctx context.Context, within *inbox.Reach, window time.Duration) (*inbox.Stats, error) {
	s := &inbox.Stats{Window: window}
	received, err := db.sampleReceived(ctx, within, s)
	if err != nil {
		return nil, err
	}
	list, err := db.readWaiting(ctx, within)
	if err != nil {
		return nil, err
	}
	s.Backlog = make(map[inbox.Status]inbox.Count)
	for _, w := range list {
		s.Handlers = append(s.Handlers, w.HandlerStats)
		for status, n := range w.Backlog {
			s.Backlog[status] = s.Backlog[status].Add(n)
			s.Unfinished = s.Unfinished.Add(n)
		}
	}
	if s.Unfinished.AtLeast && within == nil {
		// The count hit its limit, so PostgreSQL's estimate of the total is more accurate.
		estimate, err := db.estimateRows(ctx, "delivery")
		if err != nil {
			return nil, err
		}
		if estimate > s.Unfinished.N {
			s.Unfinished = inbox.Count{N: estimate, Estimated: true}
		}
	}
	if err := db.sampleEnded(ctx, within, s); err != nil {
		return nil, err
	}
	if s.Sources, err = db.SourceStats(ctx, within); err != nil {
		return nil, err
	}
	for i := range s.Sources {
		s.Sources[i].Received = received[s.Sources[i].SourceID]
	}
	if s.Outboxes, err = relaystate.OutboxStates(ctx, db.pool, within); err != nil {
		return nil, err
	}
	if s.Queues, err = db.QueueStates(ctx, within); err != nil {
		return nil, err
	}
	handlers, err := db.busyHandlers(ctx, list)
	if err != nil {
		return nil, err
	}
	byID := statsByHandler(s)
	for _, h := range handlers {
		if stats := byID[h.ID]; stats != nil {
			stats.OpenBreaker = h.OpenBreaker
		}
	}
	s.Parking, err = db.parking(ctx, within, handlers, list)
	return s, err
}

var readHandlersOf = `SELECT ` + handlerColumns + `
WHERE deleted_at IS NULL AND id IN (SELECT unnest(@ids::bigint[]) UNION SELECT handler_id FROM breaker)`

// busyHandlers returns the handlers that have a backlog or an open breaker. Decrypting the secrets of thousands of
// idle handlers would take longer than all the counting.
func (db *DB) busyHandlers(ctx context.Context, list []waiting) ([]*inbox.Handler, error) {
	var ids []int64
	for _, w := range list {
		if !w.empty() {
			ids = append(ids, w.HandlerID)
		}
	}
	rows, _ := db.pool.Query(ctx, readHandlersOf, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	return pgx.CollectRows(rows, db.scanHandler)
}

func statsByHandler(s *inbox.Stats) map[int64]*inbox.HandlerStats {
	byID := make(map[int64]*inbox.HandlerStats, len(s.Handlers))
	for i := range s.Handlers {
		byID[s.Handlers[i].HandlerID] = &s.Handlers[i]
	}
	return byID
}

// sampleReceived sets the time and the rate of received messages. It returns each source's rate, by the source's id.
func (db *DB) sampleReceived(ctx context.Context, within *inbox.Reach, s *inbox.Stats) (map[int64]inbox.Rate, error) {
	var now time.Time
	if err := db.pool.QueryRow(ctx, `SELECT now()`).Scan(&now); err != nil {
		return nil, err
	}
	first, err := pg.FirstAt(ctx, db.pool, now.Add(-s.Window-pg.ClockSkew))
	if err != nil {
		return nil, err
	}
	var (
		oldest        *time.Time
		looked, total int
		sources       []int64
		counts        []int
	)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"first": first, "window": s.Window, "sample": statsSample})
	delete(args, "handlers")
	err = db.pool.QueryRow(ctx, sampleMessages, pg.Planned, args).Scan(&s.At, &looked, &oldest, &sources, &counts)
	if err != nil {
		return nil, err
	}
	sample := sampled{looked: looked, span: s.At.Sub(pg.OrZero(oldest))}
	bySource := make(map[int64]inbox.Rate, len(sources))
	for i, id := range sources {
		bySource[id] = sample.of(counts[i], s.Window)
		total += counts[i]
	}
	s.Received = sample.of(total, s.Window)
	return bySource, nil
}

// sampled describes a sample of the newest rows, which may cover the whole window.
type sampled struct {
	looked int
	span   time.Duration // from the oldest row of the sample until now
}

// of returns the rate that n rows of the sample correspond to.
func (a sampled) of(n int, window time.Duration) inbox.Rate {
	if a.looked < statsSample {
		return inbox.Rate{PerMinute: float64(n) / window.Minutes()}
	}
	return inbox.Rate{PerMinute: float64(n) / max(a.span, time.Millisecond).Minutes(), Estimated: true}
}

// sampleEnded sets the rates and latencies of outcomes and failed attempts.
func (db *DB) sampleEnded(ctx context.Context, within *inbox.Reach, s *inbox.Stats) error {
	type ended struct {
		seen                                              bool
		handler                                           int64
		first                                             time.Time
		all, done, discarded, tried, endToEndN, durations int
		endToEnd, duration                                []float64
	}
	args := pg.WithReach(within, pgx.StrictNamedArgs{"window": s.Window, "sample": statsSample})
	rows, _ := db.pool.Query(ctx, sampleOutcomes, pg.Planned, args)
	outcomes, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (e ended, err error) {
		err = row.Scan(&e.seen, &e.handler, &e.first, &e.all, &e.done, &e.discarded, &e.tried,
			&e.endToEndN, &e.endToEnd, &e.durations, &e.duration)
		return e, err
	})
	if err != nil {
		return err
	}
	rows, _ = db.pool.Query(ctx, sampleAttempts, pg.Planned, args)
	attempts, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (e ended, err error) {
		err = row.Scan(&e.seen, &e.handler, &e.first, &e.all)
		return e, err
	})
	if err != nil {
		return err
	}
	// The sample includes all rows. The sum includes only the rows that the caller may see.
	whole := func(list []ended) (seen []ended, sum int, sample sampled) {
		for _, e := range list {
			sample.looked += e.all
			sample.span = max(sample.span, s.At.Sub(e.first))
			if e.seen {
				seen, sum = append(seen, e), sum+e.all
			}
		}
		return seen, sum, sample
	}
	byID := statsByHandler(s)
	handler := func(id int64) *inbox.HandlerStats {
		if h := byID[id]; h != nil {
			return h
		}
		return &inbox.HandlerStats{} // no handler, or a deleted one
	}
	outcomes, all, sample := whole(outcomes)
	s.Ended = sample.of(all, s.Window)
	tried := 0
	for _, e := range outcomes {
		h := handler(e.handler)
		h.Done, h.Discarded = sample.of(e.done, s.Window), sample.of(e.discarded, s.Window)
		h.EndToEnd, h.Attempt = percentiles(e.endToEndN, e.endToEnd), percentiles(e.durations, e.duration)
		tried += e.tried
	}
	s.Attempts = sample.of(tried, s.Window)
	attempts, all, sample = whole(attempts)
	s.Failed = sample.of(all, s.Window)
	for _, e := range attempts {
		handler(e.handler).Failed = sample.of(e.all, s.Window)
	}
	s.Attempts.PerMinute += s.Failed.PerMinute
	s.Attempts.Estimated = s.Attempts.Estimated || s.Failed.Estimated
	return nil
}

// percentiles converts percentiles in seconds. It returns the zero value for an empty sample.
func percentiles(n int, seconds []float64) inbox.Percentiles {
	if n == 0 || len(seconds) != 3 {
		return inbox.Percentiles{}
	}
	duration := func(s float64) time.Duration { return time.Duration(s * float64(time.Second)).Round(time.Microsecond) }
	return inbox.Percentiles{Sample: n, P50: duration(seconds[0]), P95: duration(seconds[1]), P99: duration(seconds[2])}
}

// countQuarantine counts each source's oldest quarantined requests. A deleted source's requests stay until they
// expire. Queue messages are counted separately, because they never expire.
const countQuarantine = `
WITH share AS MATERIALIZED (SELECT greatest(@least::bigint, @cap / greatest(count(*), 1)) AS n FROM source)
SELECT q.place, s.name, q.n, q.looked >= share.n, q.oldest
FROM share
CROSS JOIN source AS s
CROSS JOIN LATERAL (
    SELECT @refused AS place, count(*) AS looked, count(*) FILTER (WHERE NOT held) AS n,
           min(received_at) FILTER (WHERE NOT held) AS oldest
    FROM (SELECT received_at, held FROM quarantine WHERE source_id = s.id ORDER BY id LIMIT share.n) AS r
    UNION ALL
    SELECT @held, count(*), count(*), min(received_at)
    FROM (SELECT received_at FROM quarantine WHERE source_id = s.id AND held ORDER BY id LIMIT share.n) AS h
) AS q
WHERE q.n > 0 AND (@sources::bigint[] IS NULL OR s.id = ANY (@sources))
ORDER BY s.name, s.id`

func (db *DB) countQuarantine(ctx context.Context, within *inbox.Reach) ([]inbox.ParkingPlace, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{
		"cap": statsRefused, "least": statsLeast, "refused": inbox.PlaceQuarantine, "held": inbox.PlaceQueueHeld,
	})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, countQuarantine, pg.Planned, args)
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (p inbox.ParkingPlace, err error) {
		err = row.Scan(&p.Place, &p.Source, &p.Count.N, &p.Count.AtLeast, &p.Oldest)
		return p, err
	})
}

// Parking lists the non-empty places where messages, deliveries or requests wait for an operator.
func (db *DB) Parking(ctx context.Context) ([]inbox.ParkingPlace, error) {
	list, err := db.readWaiting(ctx, nil)
	var (
		handlers []*inbox.Handler
		places   []inbox.ParkingPlace
	)
	if err == nil {
		handlers, err = db.busyHandlers(ctx, list)
	}
	if err == nil {
		places, err = db.parking(ctx, nil, handlers, list)
	}
	if err != nil {
		return nil, fmt.Errorf("count the items that wait for an operator: %w", pg.MapError(err))
	}
	return places, nil
}

func (db *DB) parking(
	ctx context.Context, within *inbox.Reach, handlers []*inbox.Handler, list []waiting,
) (places []inbox.ParkingPlace, err error) {
	sources, err := db.Sources(ctx)
	if err != nil {
		return nil, err
	}
	add := func(place, handler string, count inbox.Count, oldest time.Time) {
		if count.N > 0 {
			places = append(places, inbox.ParkingPlace{Place: place, Handler: handler, Count: count, Oldest: oldest})
		}
	}
	cantSign := make(map[int64]bool, len(handlers))
	for _, h := range handlers {
		cantSign[h.ID] = h.SecretFault != ""
	}
	for _, w := range list {
		ready := inbox.Count{
			N: w.Backlog[inbox.Pending].N + w.Backlog[inbox.Failed].N, AtLeast: w.Backlog[inbox.Pending].AtLeast,
		}
		unsent := ready.Add(w.Backlog[inbox.Waiting])
		add(inbox.PlaceParked, w.Handler, w.Backlog[inbox.ManualRequired], w.OldestParked)
		add(inbox.PlaceLeaseExpired, w.Handler, w.ExpiredLease, w.oldestExpired)
		if w.Deleted {
			add(inbox.PlaceHandlerDeleted, w.Handler, unsent, w.oldest)
			continue
		}
		blocked := inbox.Count{N: w.blocked, AtLeast: w.Backlog[inbox.ManualRequired].AtLeast}
		add(inbox.PlaceBlocked, w.Handler, blocked, w.oldestBlocked)
		if w.Paused {
			add(inbox.PlacePaused, w.Handler, unsent, w.oldest)
		}
		if cantSign[w.HandlerID] {
			add(inbox.PlaceHandlerSecret, w.Handler, unsent, w.oldest)
		}
	}
	unrouted, err := db.countUnrouted(ctx, within)
	if err != nil {
		return nil, err
	}
	var (
		lost   inbox.Count
		oldest time.Time
	)
	for _, u := range unrouted {
		if lost = lost.Add(u.Count); oldest.IsZero() || u.Oldest.Before(oldest) {
			oldest = u.Oldest
		}
	}
	add(inbox.PlaceUnrouted, "", lost, oldest)
	refused, err := db.countQuarantine(ctx, within)
	if err != nil {
		return nil, err
	}
	places = append(places, refused...)
	outboxes, err := relaystate.OutboxStates(ctx, db.pool, within)
	if err != nil {
		return nil, err
	}
	for _, o := range outboxes {
		if o.Problem != "" {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceOutboxAway, Source: o.Source})
		}
		if o.Parked.N > 0 {
			places = append(places, inbox.ParkingPlace{
				Place: inbox.PlaceOutboxParked, Source: o.Source, Count: o.Parked, Oldest: o.OldestParked,
			})
		}
	}
	queues, err := db.QueueStates(ctx, within)
	if err != nil {
		return nil, err
	}
	for _, q := range queues {
		if q.Problem != "" {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceQueueAway, Source: q.Source})
		}
	}
	for _, s := range sources {
		if !within.Source(s.ID) {
			continue
		}
		if !s.Enabled {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceSourceDisabled, Source: s.Name})
		}
		if s.SecretFault != "" {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceSourceSecret, Source: s.Name})
		}
	}
	slices.SortStableFunc(places, func(a, b inbox.ParkingPlace) int { return cmp.Compare(a.Place, b.Place) })
	return places, nil
}

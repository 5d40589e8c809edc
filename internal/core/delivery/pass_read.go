package delivery

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The fragments of readTroubledLanes. Each reads a bounded range of one index. Its ORDER BY has more columns than it
// needs, so that no other index can provide the order, whatever the statistics say.
const (
	waitsInLane  = `handler_id = l.handler_id AND source_id = l.source_id AND status = 'WAITING'`
	hasFailed    = `first_failed_at IS NOT NULL AND type_hash IS NOT NULL`
	failedInLane = waitsInLane + ` AND ordering_key = l.ordering_key AND ` + hasFailed

	// headAndEnded doesn't lock a head in flight, because a worker could then not extend its lease.
	headAndEnded = `
    SELECT d.*, 0 AS scanned FROM unnest(ARRAY [l.head, g.ended]) AS given (id)
    CROSS JOIN LATERAL (
        SELECT * FROM (SELECT * FROM delivery WHERE ` + isGiven + ` AND status || '' <> 'PROCESSING'
                       LIMIT 1 FOR UPDATE SKIP LOCKED) AS idle
        UNION ALL
        (SELECT * FROM delivery WHERE ` + isGiven + ` AND status || '' = 'PROCESSING' LIMIT 1)
    ) AS d WHERE d.ordering_key = l.ordering_key AND (d.id = l.head OR d.status = 'WAITING')`
	isGiven = `id = given.id AND handler_id = l.handler_id`

	// firstUntried finds the delivery that blocks the lane. It also returns a failed one that the rules haven't seen,
	// and the last one that it may scan.
	firstUntried = `
    SELECT * FROM (
        SELECT *, row_number() OVER (ORDER BY ordering_key, id) AS scanned FROM (
            SELECT * FROM delivery
            WHERE ` + waitsInLane + ` AND ordering_key <= l.ordering_key
              AND (ordering_key, id) >= (l.ordering_key, greatest(l.next, l.untried))
            ORDER BY ordering_key, id LIMIT (SELECT @scan::integer)
        ) AS d
    ) AS d
    WHERE NOT (` + hasFailed + `) OR scanned = @scan
       OR last_response_status = 429 AND last_failure = ANY (@answers::text[]) AND retry_count <= @throttled_retries
    LIMIT 2`

	// oldestAndNext reads the failed deliveries at the lane's start, after the passed ones, and after the one whose
	// attempt has ended.
	oldestAndNext = `
    SELECT d.*, 0 FROM unnest(ARRAY [0, l.passed_by, g.ended]) AS after (id) CROSS JOIN LATERAL (
        SELECT * FROM delivery
        WHERE ` + failedInLane + ` AND (type_hash, id) > (` + seen + `, after.id) AND type_hash <= ` + seen + `
        ORDER BY type_hash, id LIMIT 2
    ) AS d`

	dueFirst = `
    SELECT *, 0 FROM delivery WHERE ` + failedInLane + ` ORDER BY woken, resume_at NULLS FIRST LIMIT 10`
)

// readTroubledLanes reads what the rules need of locked lanes. It locks each head, because a claim doesn't lock the
// lane.
const readTroubledLanes = `
SELECT g.no, coalesce(l.head, 0), coalesce(l.passed_by, 0), coalesce(l.untried, 0), l.spaced_until,
       d.scanned, ` + rowColumns + `
FROM unnest((SELECT @handlers::bigint[]), (SELECT @sources::bigint[]), (SELECT @keys::text[]),
            (SELECT @ended::bigint[])) WITH ORDINALITY AS g (handler_id, source_id, ordering_key, ended, no)
CROSS JOIN LATERAL (
    SELECT * FROM lane
    WHERE (handler_id, source_id, ordering_key) = (g.handler_id, g.source_id, g.ordering_key) LIMIT 1
) AS l
CROSS JOIN LATERAL (
    (` + headAndEnded + `) UNION ALL (` + firstUntried + `) UNION ALL (` + oldestAndNext + `)
    UNION ALL (` + dueFirst + `)
) AS d`

// laneScan is how many of a lane's deliveries one read may scan.
const laneScan = 1000

// readHandlers assumes that a handler without any activity works, because a processor need not report its results.
const readHandlers = `
SELECT now(), h.id, h.pass_rejected, h.pass_after, h.updated_at, h.rate_limit, h.tenant_rate,
       CASE WHEN a.handler_id IS NULL THEN now() ELSE a.done_at END, t.recovered_at
FROM handler AS h
LEFT JOIN handler_activity AS a ON a.handler_id = h.id
LEFT JOIN handler_turn AS t ON t.handler_id = h.id
WHERE h.id = ANY (@handlers::bigint[])`

// storedLane is a locked lane, with what has been read of it.
type storedLane struct {
	inbox.Lane
	ended         *endedAttempt // nil in a review
	head, untried int64
	passedBy      int64
	spacedUntil   time.Time
	rows          []*ruleRow // sorted by number
	found         int        // the number of rows from firstUntried
	scannedTo     int64      // the last of them
	scanIsFull    bool
}

// storedHandler is a row of readHandlers.
type storedHandler struct {
	retries.Handler
	passRejected bool
}

// ruleFacts is what has been read in one transaction.
type ruleFacts struct {
	now      time.Time
	handlers map[int64]*storedHandler
	lanes    []*storedLane
}

// readFacts reads handlers, and locked lanes of theirs. It drops the lanes that no longer exist.
func readFacts(ctx context.Context, tx pgx.Tx, handlers []int64, lanes []*storedLane) (*ruleFacts, error) {
	f := &ruleFacts{lanes: lanes}
	args := pg.LaneArgs(pg.Column(lanes, func(l **storedLane) inbox.Lane { return (*l).Lane }))
	args["scan"] = laneScan
	args["throttled_retries"] = retries.ThrottledRetries
	args["answers"] = pg.Column(retries.Answers, func(f *retries.Failure) string { return string(*f) })
	args["ended"] = pg.Column(lanes, func(l **storedLane) int64 { return pg.OrZero((*l).ended).ID })

	err := pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) {
		batch.Queue(readHandlers, pgx.StrictNamedArgs{"handlers": handlers}).Query(f.scanHandlers)
		batch.Queue(readTroubledLanes, args).Query(f.scanLanes)
	})

	f.lanes = slices.DeleteFunc(f.lanes, func(l *storedLane) bool { return len(l.rows) == 0 })
	for _, l := range f.lanes {
		slices.SortFunc(l.rows, func(a, b *ruleRow) int { return cmp.Compare(a.ID, b.ID) })
		l.rows = slices.CompactFunc(l.rows, func(a, b *ruleRow) bool { return a.ID == b.ID })
	}

	return f, err
}

func (f *ruleFacts) scanLanes(rows pgx.Rows) error {
	var (
		no, scanned             int
		head, passedBy, untried int64
		spacedUntil             time.Time
		r                       ruleRow
	)

	fields := append([]any{&no, &head, &passedBy, &untried, pg.Nullable(&spacedUntil), &scanned}, r.fields()...)
	_, err := pgx.ForEachRow(rows, fields, func() error {
		l := f.lanes[no-1]
		l.spacedUntil = spacedUntil
		l.head = head
		l.passedBy = passedBy
		l.untried = untried
		l.rows = append(l.rows, new(r.complete()))

		if scanned > 0 {
			l.found++
			l.scannedTo = r.ID
			l.scanIsFull = scanned == laneScan
		}
		return nil
	})
	return err
}

func (f *ruleFacts) scanHandlers(rows pgx.Rows) error {
	f.handlers = make(map[int64]*storedHandler)
	for rows.Next() {
		var (
			id               int64
			h                storedHandler
			rate, tenantRate float64
		)
		err := rows.Scan(&f.now, &id, &h.passRejected, &h.PassAfter, &h.ChangedAt, &rate, &tenantRate,
			pg.Nullable(&h.AcceptedAt), pg.Nullable(&h.RecoveredAt))
		if err != nil {
			return err
		}

		for _, rate := range []float64{rate, tenantRate} {
			if rate > 0 {
				h.RateWait += time.Duration(min(1/rate, 1e6) * float64(time.Second))
			}
		}

		if h.RecoveredAt.After(f.now.Add(time.Minute)) { // the database's clock was ahead
			h.RecoveredAt = time.Time{}
		}
		if h.ChangedAt.After(f.now) { // no check would count until then
			h.ChangedAt = time.Time{}
		}

		f.handlers[id] = &h
	}
	return rows.Err()
}

func (l *storedLane) hasFailures() bool { return slices.ContainsFunc(l.rows, (*ruleRow).HasFailed) }

// row returns nil if the delivery wasn't read.
func (l *storedLane) row(id int64) *ruleRow {
	if at := slices.IndexFunc(l.rows, func(r *ruleRow) bool { return r.ID == id }); at >= 0 {
		return l.rows[at]
	}
	return nil
}

// rules returns the lane as the rules see it.
func (l *storedLane) rules() *retries.Lane {
	deliveries := pg.Column(l.rows, func(r **ruleRow) retries.Delivery { return (*r).Delivery })
	return &retries.Lane{PassedBy: l.passedBy, SpacedUntil: l.spacedUntil, Deliveries: deliveries}
}

// firstBlocking returns a number below which all deliveries have failed and may be passed. complete is false if the
// read has ended before it found the delivery that blocks the lane.
func (l *storedLane) firstBlocking() (id int64, complete bool) {
	id = max(l.untried, l.rows[len(l.rows)-1].ID+1)
	complete = true
	if l.scanIsFull || l.found == 2 {
		id, complete = l.scannedTo+1, false
	}

	lane := retries.Lane{PassedBy: l.passedBy}
	at := slices.IndexFunc(l.rows, func(r *ruleRow) bool { return lane.IsBlockedBy(&r.Delivery) })
	if at >= 0 && l.rows[at].ID < id {
		return l.rows[at].ID, true
	}
	return id, complete
}

package tasks

import (
	"context"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// claimReady claims the oldest due tasks of each track, starting at the track's lower bound, in the same way as inboxd
// claims deliveries.
//
// A row from a slow transaction may already be older than the bound when it becomes visible. So the statement receives
// the transactions that were running at the previous poll, each with its earliest possible write time. If one of them
// has ended, the scan starts at that time. Thus no row is missed, and no row that was written after the slow commit
// overtakes it. The relay never waits for a slow transaction, but each claim transfers a list of transactions. One of
// the unlisted transactions has ended if the snapshot's xmax has passed the first of them (see postgres_poll.go).
//
// Ordered tasks are claimed only by the leader, only if its lease outlasts the claims, and only if no new row needs
// repair (see postgres_repair.go). If the lease forbids the scan, the list of transactions is NULL.
//
// PostgreSQL describes each column in each result, even if no task is due. So a task's fields share one column.
// Its counts get the schema's defaults if the service's table allows NULL there.
const claimReady = `
WITH running AS MATERIALIZED (
    SELECT *
    FROM unnest(@running_tracks::bigint[], @running::text[]::xid8[], @listed::boolean[], @running_since::timestamptz[],
                @running_ids::bigint[]) AS r (track, xid, listed, since, id)
    WHERE CASE WHEN listed THEN pg_visible_in_snapshot(xid, pg_current_snapshot()) ELSE xid < ` + xmax + ` END
), fresh AS MATERIALIZED (
    SELECT behind.id AS behind, t.*, @lease::interval IS NULL
           OR EXISTS (SELECT FROM outbox_relay WHERE owner = @owner AND expires_at >= now() + @lease) AS may
    FROM (SELECT least(@seen::bigint, min(id)) AS id FROM running WHERE track = @ordered) AS behind
    CROSS JOIN LATERAL (
        SELECT coalesce(bool_or(odd) OR count(*) = @page, false) AS odd, max(id) AS last
        FROM (SELECT id, ` + needsRepair + ` AS odd FROM outbox_task
              WHERE @examine AND id > behind.id ORDER BY id LIMIT @page) AS t
    ) AS t
), track AS MATERIALIZED (
    SELECT w.track, w.lease,
           CASE WHEN w.track <> @ordered OR (SELECT may AND NOT odd FROM fresh) THEN w.free ELSE 0 END AS free,
           -- A bound in the future means that the clock was set back.
           CASE WHEN w.bound > now() THEN '-infinity'
                ELSE least(w.bound, (SELECT min(r.since) FROM running AS r WHERE r.track = w.track)) END AS bound
    FROM unnest(@tracks::bigint[], @free::integer[], @bounds::timestamptz[], @leases::interval[])
         AS w (track, free, bound, lease)
), ready AS (
    SELECT t.id, track.track, track.lease
    FROM track
    CROSS JOIN LATERAL (
        SELECT id FROM outbox_task
        WHERE (ordering_key IS NOT NULL) = (track.track = @ordered) AND status IN ('INIT', 'FAILED')
          AND next_retry_time BETWEEN track.bound AND now() AND (track.track <> @ordered OR id <= coalesce(@upto, id))
        ORDER BY next_retry_time, id LIMIT track.free
        FOR UPDATE SKIP LOCKED
    ) AS t
), claimed AS (
    UPDATE outbox_task AS t
    SET status = 'PROCESSING', claim_token = @token, claimed_at = now(), lease_until = now() + r.lease,
        retry_count = coalesce(t.retry_count, 0)
    FROM ready AS r WHERE t.id = ANY (ARRAY [r.id])
    RETURNING t.id, r.track, t.created_at, t.next_retry_time, t.retry_count, t.max_retry_count
)
SELECT now(), CASE WHEN f.may THEN ` + runningTransactions + ` END AS xids,
       CASE WHEN f.odd THEN f.behind END, f.last,
       CASE WHEN c.id IS NOT NULL THEN ROW (
           c.id::bigint, c.track, ` + clampTime + `c.created_at)), ` + clampTime + `c.next_retry_time)),
           c.retry_count::bigint, coalesce(c.max_retry_count, 20)::bigint
       ) END AS task
FROM fresh AS f LEFT JOIN claimed AS c ON true
ORDER BY c.next_retry_time, c.id`

// claimedTask is the column task of claimReady. It implements pgtype.CompositeIndexScanner.
type claimedTask struct {
	inbox.Claim
	found bool // false if the statement has claimed nothing
}

func (t *claimedTask) ScanNull() error {
	t.found = false
	return nil
}

func (t *claimedTask) ScanIndex(i int) any {
	t.found = true
	return [...]any{&t.Message, &t.Handler, &t.ReceivedAt, &t.NextRetryTime, &t.RetryCount, &t.MaxRetryCount}[i]
}

// clampTime limits a timestamp to the range that time.Time and JSON support. Follow it with the column name and two
// closing parentheses.
const clampTime = `greatest('0001-01-02Z', least('9999-12-30Z', `

// claimSettings runs before a claim, in the same transaction.
//
// Bitmap scans are disabled because an ANALYZE during an uncommitted backlog sees many pages and no rows. Until the
// next ANALYZE, each claim would then fetch and sort the whole backlog instead of reading the start of the index.
//
// The claim commits synchronously, which also flushes all earlier commits before the events are relayed. Otherwise a
// service that commits asynchronously could lose data in a crash after its event was published.
var claimSettings = pg.Evaluate(pgSettings + `,
       set_config('enable_bitmapscan', 'off', true),
       set_config('synchronous_commit', coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'on'), true)`)

// Claim implements Store.
func (s *pgStore) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	claims, now, repairFrom, err := s.claim(ctx, owner, token, wants, nil)
	if err != nil || repairFrom == nil {
		return claims, now, err
	}
	upto, err := s.repair(ctx, *repairFrom)
	if err != nil {
		upto = math.MaxInt64 // the service may forbid the repair; then claim the rows as they are
	}
	ordered := slices.DeleteFunc(slices.Clone(wants), func(w inbox.Want) bool { return w.HandlerID != inbox.OrderedTasks })
	more, later, _, err := s.claim(ctx, owner, token, ordered, &upto)
	if err != nil {
		return claims, now, err
	}
	return append(claims, more...), later, nil
}

// claim claims tasks. If upto is set, it claims ordered tasks only up to that id, which has been checked. Otherwise it
// checks the new tasks itself. If any needs repair, it claims no ordered task and returns the id after which the
// repair must start.
func (s *pgStore) claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want, upto *int64,
) (claims []inbox.Claim, now time.Time, repairFrom *int64, err error) {
	var (
		tracks, runningTracks, runningIDs []int64
		free                              []int32
		bounds, runningSince              []pgtype.Timestamptz
		leases                            []time.Duration
		running                           []string
		listed                            []bool
		orderedLease                      *time.Duration // nil unless ordered tasks are wanted
	)
	for _, w := range wants {
		l := s.pollState(w.HandlerID)
		bound := timestamp(w.Bound)
		if l.again {
			bound = timestamp(time.Time{})
		}
		if w.HandlerID == inbox.OrderedTasks {
			orderedLease = &w.Lease
		}
		tracks = append(tracks, w.HandlerID)
		free = append(free, int32(w.Free))
		bounds = append(bounds, bound)
		leases = append(leases, w.Lease)
		for r, since := range l.running {
			runningTracks = append(runningTracks, w.HandlerID)
			running = append(running, strconv.FormatInt(r.first, 10))
			listed = append(listed, r.unlisted == 0)
			runningSince = append(runningSince, since.at)
			runningIDs = append(runningIDs, since.id)
		}
	}
	var (
		xids   []string // nil if the lease has forbidden the scan
		behind *int64   // set if a task after that id needs repair
		last   *int64
		task   = claimedTask{SourceID: s.sourceID, Token: token}
	)
	claim := func() error {
		if task.found {
			claims = append(claims, task.Claim)
		}
		return nil
	}
	known := s.pollState(inbox.OrderedTasks)
	seen := known.seen
	batch := newBatch(claimSettings)
	batch.Queue(s.names.Replace(claimReady), pgx.StrictNamedArgs{
		"tracks": tracks, "free": free, "bounds": bounds, "leases": leases,
		"token": uuid(token), "owner": owner, "ordered": inbox.OrderedTasks, "lease": orderedLease,
		"running_tracks": runningTracks, "running": running, "listed": listed,
		"running_since": runningSince, "running_ids": runningIDs,
		"examine": orderedLease != nil && upto == nil, "seen": seen, "looked": known.at,
		"page": repairPageSize, "upto": upto,
	}).Query(func(rows pgx.Rows) error {
		_, err := pgx.ForEachRow(rows, []any{&now, &xids, &behind, &last, &task}, claim)
		return err
	})
	if err := s.pool.SendBatch(ctx, batch).Close(); err != nil {
		return nil, time.Time{}, nil, s.fail("claim tasks", err)
	}
	if xids == nil {
		s.pollState(inbox.OrderedTasks).again = true // the caller moves its bound as if it had found nothing
		return claims, now, nil, nil
	}
	stillRunning, err := parseTransactions(xids)
	if err != nil {
		return nil, time.Time{}, nil, s.fail("claim tasks", err)
	}

	for _, id := range []*int64{last, upto} {
		if id != nil {
			seen = max(seen, *id)
		}
	}
	for _, w := range wants {
		if behind != nil && w.HandlerID == inbox.OrderedTasks {
			repairFrom = behind
			continue // nothing was claimed from this track
		}
		l := s.pollState(w.HandlerID)
		l.again = false
		l.done(now, stillRunning, seen)
	}
	return claims, now, repairFrom, nil
}

// pollState returns the state of a track. The caller must hold s.mu.
func (s *pgStore) pollState(track int64) *pollState {
	l := s.polls[track]
	if l == nil {
		l = &pollState{at: timestamp(time.Time{}), seen: firstID}
		s.polls[track] = l
	}
	return l
}

// rescanOrdered makes the next poll of ordered tasks ignore its lower bound.
func (s *pgStore) rescanOrdered() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pollState(inbox.OrderedTasks).again = true
}

// forget discards the poll state of the ordered tasks, so that the next poll starts from the beginning.
func (s *pgStore) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.polls, inbox.OrderedTasks)
	s.pollState(inbox.OrderedTasks).again = true // ignore the lower bound
}

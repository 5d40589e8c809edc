package delivery

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// PostgreSQL's clock may be ahead for a while, for example when a host boots with a wrong time or a standby takes
// over. Leases and retry times that were stored then would last too long once the clock is corrected. So a time that
// is impossibly far in the future counts as expired. Statements that read a leader lease or a rate limit check this
// themselves. Where the check would slow down every claim, the leader resets such times instead (resetFutureTimes).

// longestLease is the lease of a handler with the maximum timeout.
var longestLease = (&inbox.Handler{Timeout: 10 * time.Minute}).Lease()

const (
	// latestNow is the latest time that may have been the present when it was stored. now() would be the start of the
	// transaction, which may have waited for a lock since.
	latestNow = `statement_timestamp() + ` + pg.ClockSlack

	// delayEnd is the end of the delay of a delivery d. It is NULL if that was counted from a future time.
	delayEnd = `CASE WHEN d.received_at <= ` + latestNow + ` THEN d.not_before END`

	// expiredProbe ends the series of a delivery d that is a probe, as expireProbes does.
	expiredProbe = `CASE WHEN d.probe_until IS NOT NULL THEN 'epoch'::timestamptz END`

	// resetFutureClaims gives claims with a future time a fresh lease. It doesn't release them, because their processors
	// may still be working.
	resetFutureClaims = `
WITH ahead AS (
    SELECT id, handler_id FROM delivery
    WHERE status = 'PROCESSING' AND lease_until > now()
      AND (claimed_at > ` + latestNow + ` OR lease_until > now() + @longest::interval)
    ORDER BY lease_until DESC LIMIT @page
    FOR UPDATE SKIP LOCKED
)
UPDATE delivery AS d SET claimed_at = least(d.claimed_at, now()), lease_until = now() + h.timeout + @margin::interval
FROM ahead AS a JOIN handler AS h ON h.id = a.handler_id
WHERE d.id = ANY (ARRAY [a.id]) AND d.handler_id = ANY (ARRAY [a.handler_id])`

	anyFutureOutcome = `SELECT EXISTS (SELECT FROM outcome WHERE finished_at > ` + latestNow + `)`

	// ResetFuturePending makes PENDING deliveries with a future time due now, unless they wait for their delay or for
	// an older state. It also ends a spacing that is longer than any can be, even before a FAILED delivery. If the lane
	// is locked, its next head gets the wrong time too, and a later call ends that.
	//
	// The index doesn't separate them from FAILED deliveries, and a handler that is down has many of those in the
	// future. So it reads only a few rows per handler. resetAllFuturePending reads more, and runs only if the clock was
	// ahead. The limits are constants, because PostgreSQL would otherwise plan for all rows.
	ResetFuturePending    = pendingAhead + `100` + makeDue
	resetAllFuturePending = pendingAhead + `10000` + makeDue

	pendingAhead = `
WITH ahead AS MATERIALIZED (
    SELECT d.*
    FROM handler AS h
    CROSS JOIN LATERAL (
        SELECT id, handler_id, status, received_at, not_before, next_retry_time, state_key, source_id, ordering_key
        FROM delivery
        WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED') AND next_retry_time > ` + latestNow + `
        ORDER BY next_retry_time DESC, id DESC LIMIT `
	makeDue = `
    ) AS d
    WHERE CASE WHEN d.ordering_key IS NOT NULL AND d.next_retry_time = ` + pg.SpacedUntil + `
          THEN d.next_retry_time > ` + latestSpacing + `
          ELSE d.status = 'PENDING'
           AND (d.next_retry_time <= d.not_before AND d.received_at <= ` + latestNow + `) IS NOT TRUE
           AND (d.state_key IS NULL OR d.next_retry_time > now() + ` + stateWaitSQL + ` + ` + pg.ClockSlack + `) END
), unspaced AS (
    UPDATE lane SET spaced_until = NULL
    WHERE ctid = ANY (ARRAY (
        SELECT l.ctid FROM ahead AS a CROSS JOIN LATERAL (
            SELECT ctid FROM lane
            WHERE (handler_id, source_id, ordering_key) = (a.handler_id, a.source_id, a.ordering_key)
              AND spaced_until > ` + latestSpacing + `
            LIMIT 1 FOR UPDATE SKIP LOCKED
        ) AS l))
)
UPDATE delivery AS d
SET next_retry_time = now(), not_before = ` + delayEnd + `, probe_until = ` + expiredProbe + `
FROM ahead AS a WHERE d.id = ANY (ARRAY [a.id]) AND d.handler_id = ANY (ARRAY [a.handler_id])
  AND d.status || '' = a.status`

	latestSpacing = `now() + ` + maxSpacingSQL + ` + ` + pg.ClockSlack

	resetFutureBreakers = `
UPDATE breaker SET seen_at = now(), opened_at = least(opened_at, now()) WHERE seen_at > ` + latestNow

	resetFutureTraffic = `
UPDATE source_traffic SET minute = date_trunc('minute', now()), accepted_at = least(accepted_at, now())
WHERE minute > ` + latestNow + ` OR accepted_at > ` + latestNow

	// resetFutureActivity keeps a success from counting as recent for hours, which would hide that the handler fails.
	resetFutureActivity = `
UPDATE handler_activity
SET attempted_at = least(attempted_at, now()),
    done_at = CASE WHEN done_at > now() THEN now() ELSE done_at END,
    failed_at = CASE WHEN failed_at > now() THEN now() ELSE failed_at END
WHERE handler_id = ANY (ARRAY (
    SELECT handler_id FROM handler_activity WHERE greatest(attempted_at, done_at, failed_at) > ` + latestNow + `
    FOR UPDATE SKIP LOCKED))`

	// resetFutureTallies lets a finding about refused requests end, because its incident would hide the next one.
	resetFutureTallies = `
UPDATE tally
SET first_at = least(first_at, now()), last_at = now(),
    many_since = CASE WHEN many_since > now() THEN now() ELSE many_since END
WHERE ctid = ANY (ARRAY (SELECT ctid FROM tally WHERE last_at > now() + @skew::interval FOR UPDATE SKIP LOCKED))`
)

// resetPage is the maximum number of claims that one call to resetFutureTimes resets.
const resetPage = 10_000

// resetFutureTimes resets stored times that are impossibly far in the future. Usually there are none.
func (s *Store) resetFutureTimes(ctx context.Context) error {
	s.expiry.mu.Lock()
	defer s.expiry.mu.Unlock()

	wasAhead, failures, err := s.resetFirstFutureTimes(ctx)
	if err == nil && wasAhead {
		err = pg.KeepPlans(ctx, s.Pool, func(batch *pgx.Batch) {
			batch.Queue(indexOnlySettings)
			batch.Queue(resetAllFuturePending)
		})
	}

	if err == nil && failures != s.expiry.failuresReset {
		var done bool
		done, err = s.restartFutureFailed(ctx)
		if done {
			s.expiry.failuresReset = failures
		}
	}
	if err != nil {
		return fmt.Errorf("reset times that are in the future: %w", pg.MapError(err))
	}
	return nil
}

// resetFirstFutureTimes resets what is cheap to find. It reports whether there is a sign that the clock was ahead, and
// how many failed attempts have a future time.
func (s *Store) resetFirstFutureTimes(ctx context.Context) (wasAhead bool, failures int64, err error) {
	err = pg.KeepPlans(ctx, s.Pool, func(batch *pgx.Batch) {
		batch.Queue(indexOnlySettings)
		batch.Queue(resetFutureClaims, pgx.StrictNamedArgs{
			"longest": longestLease, "margin": (&inbox.Handler{}).Lease(), "page": resetPage,
		})
		batch.Queue(anyFutureOutcome).QueryRow(func(row pgx.Row) error { return row.Scan(&wasAhead) })
		batch.Queue(countFutureFailures).QueryRow(func(row pgx.Row) error { return row.Scan(&failures) })
		batch.Queue(ResetFuturePending).Exec(func(tag pgconn.CommandTag) error {
			wasAhead = wasAhead || tag.RowsAffected() > 0
			return nil
		})
		batch.Queue(resetFutureBreakers)
		batch.Queue(resetFutureTraffic)
		batch.Queue(resetFutureActivity)
		batch.Queue(resetFutureTallies, pgx.StrictNamedArgs{"skew": pg.ClockSkew}) // instances estimate these times
	})
	return wasAhead || failures > 0, failures, err
}

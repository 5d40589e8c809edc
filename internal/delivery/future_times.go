package delivery

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// PostgreSQL's clock may be ahead for a while, for example when a host boots with a wrong time or a standby takes
// over. Leases and retry times that were stored then would last too long once the clock is corrected. So a time that
// is impossibly far in the future counts as expired. Statements that read a leader lease or a rate limit check this
// themselves. Where the check would slow down every claim, the leader resets such times instead (resetFutureTimes).

// longestLease is the lease of a handler with the maximum timeout.
var longestLease = (&inbox.Handler{Timeout: 10 * time.Minute}).Lease()

const (
	// resetFutureClaims gives claims with a future time a fresh lease. It doesn't release them, because their processors
	// may still be working.
	resetFutureClaims = `
WITH ahead AS (
    SELECT id, handler_id FROM delivery
    WHERE status = 'PROCESSING' AND lease_until > now()
      AND (claimed_at > now() + ` + pg.ClockSlack + ` OR lease_until > now() + @longest::interval)
    ORDER BY lease_until DESC LIMIT @page
    FOR UPDATE SKIP LOCKED
)
UPDATE delivery AS d SET claimed_at = least(d.claimed_at, now()), lease_until = now() + h.timeout + @margin::interval
FROM ahead AS a JOIN handler AS h ON h.id = a.handler_id
WHERE d.id = ANY (ARRAY [a.id]) AND d.handler_id = ANY (ARRAY [a.handler_id])`

	// anyFutureResult reports whether any result was recorded with a future time.
	anyFutureResult = `
SELECT EXISTS (SELECT FROM outcome WHERE finished_at > now() + ` + pg.ClockSlack + `)
    OR EXISTS (SELECT FROM attempt WHERE finished_at > now() + ` + pg.ClockSlack + `)`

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
        WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED') AND next_retry_time > now() + ` + pg.ClockSlack + `
        ORDER BY next_retry_time DESC, id DESC LIMIT `
	makeDue = `
    ) AS d
    WHERE CASE WHEN d.ordering_key IS NOT NULL AND d.next_retry_time = ` + pg.SpacedUntil + `
          THEN d.next_retry_time > ` + latestSpacing + `
          ELSE d.status = 'PENDING'
           AND (d.next_retry_time <= d.not_before AND d.received_at <= now() + ` + pg.ClockSlack + `) IS NOT TRUE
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
UPDATE delivery AS d SET next_retry_time = now()
FROM ahead AS a WHERE d.id = ANY (ARRAY [a.id]) AND d.handler_id = ANY (ARRAY [a.handler_id])
  AND d.status || '' = a.status`

	latestSpacing = `now() + ` + maxSpacingSQL + ` + ` + pg.ClockSlack

	// resetFutureFailed restarts the backoff of deliveries whose failure was recorded with a future time. It finds them
	// in the table attempt, which is never updated, so it skips the failures up to @reset_until.
	resetFutureFailed = `
WITH ahead AS MATERIALIZED (
    SELECT id, handler_id, max(finished_at) AS at
    FROM (SELECT id, handler_id, finished_at FROM attempt
          WHERE finished_at > now() + ` + pg.ClockSlack + ` AND finished_at > @reset_until ORDER BY finished_at) AS a
    GROUP BY id, handler_id
), rescheduled AS (
    UPDATE delivery AS d SET next_retry_time = now() + (d.next_retry_time - a.at)
    FROM ahead AS a
    WHERE d.id = ANY (ARRAY [a.id]) AND d.handler_id = ANY (ARRAY [a.handler_id])
      AND d.status || '' = 'FAILED' AND d.next_retry_time >= a.at
)
SELECT coalesce(max(at), @reset_until) FROM ahead`

	resetFutureBreakers = `
UPDATE breaker SET seen_at = now(), opened_at = least(opened_at, now()) WHERE seen_at > now() + ` + pg.ClockSlack

	resetFutureTraffic = `
UPDATE source_traffic SET minute = date_trunc('minute', now()), accepted_at = least(accepted_at, now())
WHERE minute > now() + ` + pg.ClockSlack + ` OR accepted_at > now() + ` + pg.ClockSlack
)

// resetPage is the maximum number of claims that one call to resetFutureTimes resets.
const resetPage = 10_000

// resetFutureTimes resets stored times that are impossibly far in the future. Usually there are none.
func (s *Store) resetFutureTimes(ctx context.Context) error {
	s.expiry.mu.Lock()
	defer s.expiry.mu.Unlock()
	resetUntil, ahead := s.expiry.resetUntil, false
	err := pg.KeepPlans(ctx, s.Pool, func(batch *pgx.Batch) {
		batch.Queue(indexOnlySettings)
		batch.Queue(resetFutureClaims, pgx.StrictNamedArgs{
			"longest": longestLease, "margin": (&inbox.Handler{}).Lease(), "page": resetPage,
		})
		batch.Queue(anyFutureResult).QueryRow(func(row pgx.Row) error { return row.Scan(&ahead) })
		batch.Queue(ResetFuturePending).Exec(func(tag pgconn.CommandTag) error {
			ahead = ahead || tag.RowsAffected() > 0
			return nil
		})
		batch.Queue(resetFutureFailed, pgx.StrictNamedArgs{"reset_until": resetUntil}).QueryRow(func(row pgx.Row) error {
			return row.Scan(&resetUntil)
		})
		batch.Queue(resetFutureBreakers)
		batch.Queue(resetFutureTraffic)
	})
	if err == nil && ahead {
		err = pg.KeepPlans(ctx, s.Pool, func(batch *pgx.Batch) {
			batch.Queue(indexOnlySettings)
			batch.Queue(resetAllFuturePending)
		})
	}
	if err != nil {
		return fmt.Errorf("reset times that are in the future: %w", pg.MapError(err))
	}
	s.expiry.resetUntil = resetUntil
	return nil
}

package delivery

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ClaimReady claims the oldest ready deliveries of each handler that has free slots, starting at the handler's lower
// bound. Without the bound, the scan would start among the dead index entries of all earlier deliveries. SKIP LOCKED
// lets processors claim concurrently. LIMIT inside LATERAL locks exactly the rows that are returned. The statement
// returns a row with now() even if nothing is ready. It reads the installation's name, because the instance's snapshot
// may be older than the name and the first message.
const ClaimReady = `
WITH ready AS (
    SELECT d.id, d.handler_id, h.lease
    FROM unnest(@handlers::bigint[], @free::integer[], @bounds::timestamptz[], @leases::interval[])
         AS h (id, free, bound, lease)
    CROSS JOIN LATERAL (
        SELECT id, handler_id FROM delivery
        WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
          AND next_retry_time BETWEEN h.bound AND now()
        ORDER BY next_retry_time, id LIMIT h.free
        FOR UPDATE SKIP LOCKED
    ) AS d
)` + claimThese

// claimThese ends a statement that has chosen and locked deliveries in the CTE ready.
const claimThese = claimReadyRows + `0` + fromClaimed

// claimReadyRows and fromClaimed surround the last column, which is inbox.Claim.Behind.
const claimReadyRows = `, claimed AS (
    UPDATE delivery AS d
    SET status = 'PROCESSING', claim_token = @token, claim_seq = nextval('claim_fence'), claimed_at = now(),
        lease_until = now() + r.lease, owner = @owner
    FROM ready AS r WHERE d.id = ANY (ARRAY [r.id]) AND d.handler_id = r.handler_id
    RETURNING d.id, d.handler_id, d.source_id, d.received_at, d.next_retry_time, d.retry_count,
              d.max_retry_count, d.replay_no, d.claim_seq, d.ordering_key, ` + isEarly + ` AS early, d.probe_until,
              d.first_failed_at, d.excused, d.repair, d.last_failure
)
SELECT now(), id, handler_id, source_id, received_at, next_retry_time, retry_count, max_retry_count, replay_no,
       claim_seq, ordering_key, (SELECT installation FROM snapshot_version WHERE one), early IS TRUE, probe_until,
       first_failed_at, ` + pg.WasExcused + `, ` + wasWidespread + `, repair IS TRUE, `

const fromClaimed = `
FROM (SELECT) AS one LEFT JOIN claimed AS d ON true
ORDER BY next_retry_time, id`

// claimSettings runs before a claim, in the same transaction. The plan is cached; see pg.KeepPlans. Bitmap scans are
// disabled because they would fetch and sort the whole backlog for each claim. PostgreSQL prefers them after an
// ANALYZE that ran during an uncommitted backlog and saw many pages but no rows. Sorts are disabled because
// those statistics can also make a scan of the whole primary key look cheapest, if that index has fewer levels. They
// last until the next ANALYZE, often for a minute.
//
// Without synchronous standbys, the commit doesn't wait for the disk. If a crash loses the claim, the delivery is
// claimed again with a higher fence.
//
// With synchronous standbys, the commit waits. A message whose own commit was never confirmed is visible on the
// primary, and must not reach a handler while a failover could lose it. Confirming the claim also confirms all earlier
// commits.
var claimSettings = pg.Evaluate(`
       set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
       set_config('enable_sort', 'off', true), set_config('plan_cache_mode', 'force_generic_plan', true),
       guard_sequences(),
       CASE WHEN current_setting('synchronous_standby_names') = '' THEN set_config('synchronous_commit', 'off', true)
            ELSE ` + pg.FlushThis + ` END`)

// Claim claims up to Free ready deliveries for each Want, oldest due first, or with a tenant rate by turns. It also
// returns the database's time, because the bounds refer to that clock.
//
// After ErrUnavailable, the claims may have been committed. The next call releases them. If there is no next call,
// their leases expire.
func (s *Store) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	var byTenant []tenantClaim
	if hasRate := func(w inbox.Want) bool { return w.TenantRate > 0 }; slices.ContainsFunc(wants, hasRate) {
		var err error
		rated := slices.DeleteFunc(slices.Clone(wants), func(w inbox.Want) bool { return !hasRate(w) })
		if byTenant, err = s.chooseTenants(ctx, rated); err != nil {
			return nil, time.Time{}, fmt.Errorf("claim deliveries: %w", pg.MapError(err))
		}
		wants = slices.DeleteFunc(slices.Clone(wants), hasRate)
	}

	var (
		handlers = make([]int64, len(wants))
		free     = make([]int32, len(wants))
		bounds   = make([]pgtype.Timestamptz, len(wants))
		leases   = make([]time.Duration, len(wants))
	)
	for i, w := range wants {
		handlers[i] = w.HandlerID
		free[i] = int32(w.Free)
		leases[i] = w.Lease
		bounds[i] = pgtype.Timestamptz{Time: w.Bound, Valid: true}
		if w.Bound.IsZero() {
			bounds[i] = pgtype.Timestamptz{InfinityModifier: pgtype.NegativeInfinity, Valid: true}
		}
	}

	return s.runClaim(ctx, token, func(batch *pgx.Batch, read func(pgx.Rows) error) {
		for i := range byTenant {
			byTenant[i].queue(batch, owner, uuidOf(token)).Query(read)
		}
		batch.Queue(ClaimReady, pgx.StrictNamedArgs{
			"handlers": handlers, "free": free, "bounds": bounds, "leases": leases, "token": uuidOf(token), "owner": owner,
		}).Query(read)
	})
}

// runClaim runs the statements that queue adds. Each must end with claimThese, and pass its rows to read.
func (s *Store) runClaim(
	ctx context.Context, token inbox.Token, queue func(batch *pgx.Batch, read func(pgx.Rows) error),
) ([]inbox.Claim, time.Time, error) {
	found := claimRows{token: token}

	batch := &pgx.Batch{}
	batch.Queue(claimSettings)
	failed := s.failedClaims.take()
	if len(failed) > 0 {
		batch.Queue(releaseFailedClaims, pgx.StrictNamedArgs{"tokens": failed})
	}
	queue(batch, found.read)

	if err := s.Pool.SendBatch(ctx, batch).Close(); err != nil {
		s.failedClaims.add(append(failed, uuidOf(token))...)
		return nil, time.Time{}, fmt.Errorf("claim deliveries: %w", pg.MapError(err))
	}

	return found.claims, found.now, nil
}

// claimRows collects the rows of statements that end with claimThese.
type claimRows struct {
	token  inbox.Token
	claims []inbox.Claim
	now    time.Time
}

func (found *claimRows) read(rows pgx.Rows) error {
	var (
		id, handler, source, seq           *int64
		received, due, probeUntil          *time.Time
		retryCount, maxRetryCount, replays *int
		orderingKey                        *string
		installation                       string
		failingSince                       time.Time
		early, wasExcused, repair          bool
		wasWidespread                      bool
		behind                             int
	)

	_, err := pgx.ForEachRow(rows, []any{
		&found.now, &id, &handler, &source, &received, &due, &retryCount, &maxRetryCount, &replays, &seq, &orderingKey,
		&installation, &early, &probeUntil, pg.Nullable(&failingSince), &wasExcused, &wasWidespread, &repair, &behind,
	}, func() error {
		if id != nil {
			found.claims = append(found.claims, inbox.Claim{
				Message: *id, Handler: *handler, SourceID: *source, Token: found.token,
				ClaimSeq: *seq, ReceivedAt: *received, NextRetryTime: *due, RetryCount: *retryCount,
				MaxRetryCount: *maxRetryCount, ReplayNo: *replays, Installation: installation, Early: early,
				ProbeUntil: pg.OrZero(probeUntil), OrderingKey: pg.OrZero(orderingKey),
				FailingFor: found.now.Sub(cmp.Or(failingSince, found.now)), WasExcused: wasExcused,
				WasWidespread: wasWidespread, Behind: behind, Repair: repair,
			})
		}
		return nil
	})
	return err
}

// readDueHandlers finds the handlers whose earliest ready delivery is due.
var readDueHandlers = `
WITH RECURSIVE ` + pg.FirstPerHandler("ready", "handler_id, next_retry_time", "status IN ('PENDING', 'FAILED')") + `
SELECT handler_id FROM ready WHERE next_retry_time <= now()`

// DueHandlers returns the handlers that have a delivery that is due.
func (s *Store) DueHandlers(ctx context.Context) ([]int64, error) {
	rows, _ := s.Pool.Query(ctx, readDueHandlers, pg.Planned)
	due, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, fmt.Errorf("find handlers with due deliveries: %w", pg.MapError(err))
	}
	return due, nil
}

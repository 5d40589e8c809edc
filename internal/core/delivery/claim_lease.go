package delivery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readCurrentClaims looks up each delivery by its primary key.
const readCurrentClaims = `
SELECT now(), d.*
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]))
     AS r (id, handler_id, token)
CROSS JOIN LATERAL (
    SELECT id, handler_id, claim_token, source_id, claim_seq, replay_no, retry_count, max_retry_count, received_at,
           claimed_at, coalesce(ordering_key, ''), ` + isEarly + `, probe_until, coalesce(first_failed_at, claimed_at),
           repair IS TRUE, ` + wasWidespread + `
    FROM delivery AS d WHERE id = r.id AND handler_id = r.handler_id LIMIT 1
) AS d
WHERE d.claim_token = r.token`

// readEndedClaims finds claims in the ledgers. A released claim leaves no row there.
const readEndedClaims = `
SELECT r.id, r.handler_id, r.token, e.*
FROM unnest(@ids::bigint[], @handlers::bigint[], @tokens::uuid[]) AS r (id, handler_id, token)
CROSS JOIN LATERAL (
    SELECT 'DONE', source_id, claim_seq, replay_no, greatest(attempts - 1, 0) FROM outcome
    WHERE id = r.id AND handler_id = r.handler_id AND claim_token = r.token
    UNION ALL
    SELECT 'FAILED', source_id, claim_seq, replay_no, retry_count FROM attempt
    WHERE id = r.id AND handler_id = r.handler_id AND claim_token = r.token
    LIMIT 1
) AS e`

// Claims looks up the claims that workers refer to, and omits unknown ones. It also returns the database's time, unless
// none of the claims is current.
func (s *Store) Claims(
	ctx context.Context, refs []inbox.ClaimRef,
) (claims map[inbox.DeliveryID]inbox.StoredClaim, now time.Time, err error) {
	claims = make(map[inbox.DeliveryID]inbox.StoredClaim, len(refs))
	var (
		c     inbox.StoredClaim
		token pgtype.UUID
	)
	add := func() error {
		c.Token = token.Bytes
		claims[c.DeliveryID] = c
		return nil
	}

	c.Status = inbox.Processing
	err = pg.KeepPlans(ctx, s.Pool, func(batch *pgx.Batch) {
		batch.Queue(readCurrentClaims, pg.ClaimArgs(refs)).Query(func(rows pgx.Rows) error {
			var failingSince time.Time
			_, err := pgx.ForEachRow(rows, []any{
				&now, &c.Message, &c.Handler, &token, &c.SourceID, &c.ClaimSeq, &c.ReplayNo, &c.RetryCount,
				&c.MaxRetryCount, &c.ReceivedAt, &c.ClaimedAt, &c.OrderingKey, &c.Early, pg.Nullable(&c.ProbeUntil),
				&failingSince, &c.Repair, &c.WasWidespread,
			}, func() error {
				c.FailingFor = c.ClaimedAt.Sub(failingSince)
				return add()
			})
			return err
		})
	})

	if err == nil && len(claims) < len(refs) {
		ended := slices.DeleteFunc(slices.Clone(refs), func(r inbox.ClaimRef) bool {
			_, current := claims[r.DeliveryID]
			return current
		})
		c = inbox.StoredClaim{}
		rows, _ := s.Pool.Query(ctx, readEndedClaims, pg.Planned, pg.ClaimArgs(ended))
		_, err = pgx.ForEachRow(rows, []any{
			&c.Message, &c.Handler, &token, &c.Status, &c.SourceID, &c.ClaimSeq, &c.ReplayNo, &c.RetryCount,
		}, add)
	}
	if err != nil {
		return nil, now, fmt.Errorf("look up %d claims: %w", len(refs), pg.MapError(err))
	}
	return claims, now, nil
}

// extendLeases also renews a lease that has expired, as long as the leader hasn't reclaimed the delivery. It skips
// locked rows, whose claim is about to end: waiting for them could deadlock with the statement that records them.
const extendLeases = `
WITH claim AS (
    SELECT * FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]))
                  AS r (id, handler_id, token)
), locked AS (
    SELECT d.id, d.handler_id FROM claim AS r
    CROSS JOIN LATERAL (
        SELECT id, handler_id FROM delivery
        WHERE id = r.id AND handler_id = r.handler_id AND claim_token = r.token LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
), extended AS (
    UPDATE delivery AS d SET lease_until = now() + @lease::interval
    FROM locked AS l WHERE d.id = ANY (ARRAY [l.id]) AND d.handler_id = l.handler_id
)
SELECT r.id, r.handler_id FROM claim AS r
WHERE r.token IS DISTINCT FROM (SELECT claim_token FROM delivery WHERE id = r.id AND handler_id = r.handler_id)`

// ExtendLeases gives each claim a new lease that starts now. It returns the deliveries whose claim was already lost.
func (s *Store) ExtendLeases(
	ctx context.Context, refs []inbox.ClaimRef, lease time.Duration,
) (lost []inbox.DeliveryID, err error) {
	args := pg.ClaimArgs(refs)
	args["lease"] = lease

	err = pg.KeepPlans(ctx, s.Pool, func(batch *pgx.Batch) {
		batch.Queue(extendLeases, args).Query(func(rows pgx.Rows) (err error) {
			lost, err = pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.DeliveryID])
			return err
		})
	})
	if err != nil {
		return nil, fmt.Errorf("extend %d leases: %w", len(refs), pg.MapError(err))
	}

	return lost, nil
}

package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// claimPending looks only at the deliveries that became due last, because the failed ones pile up during an outage.
const claimPending = `
WITH ready AS (
    SELECT d.id, d.handler_id, @lease::interval AS lease
    FROM (SELECT * FROM (SELECT id, status, probe_until FROM delivery
                         WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED') AND next_retry_time <= now()
                         ORDER BY next_retry_time DESC, id DESC LIMIT 1000) AS latest
          WHERE status = 'PENDING' AND (probe_until IS NOT NULL OR NOT @only_probe::boolean) LIMIT 1) AS chosen
    CROSS JOIN LATERAL (
        SELECT * FROM delivery WHERE id = chosen.id AND handler_id = @handler LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
    WHERE d.status = 'PENDING' AND d.next_retry_time <= now()
)` + claimThese

// ClaimPending is like Claim, for a handler whose breaker is open. It claims the newest PENDING delivery, if there is
// one. With onlyProbe, it claims only a probe of pass_rejected.
func (s *Store) ClaimPending(
	ctx context.Context, owner string, token inbox.Token, want inbox.Want, onlyProbe bool,
) ([]inbox.Claim, time.Time, error) {
	return s.runClaim(ctx, token, func(batch *pgx.Batch, read func(pgx.Rows) error) {
		batch.Queue(claimPending, pgx.StrictNamedArgs{
			"handler": want.HandlerID, "lease": want.Lease, "only_probe": onlyProbe, "token": uuidOf(token), "owner": owner,
		}).Query(read)
	})
}

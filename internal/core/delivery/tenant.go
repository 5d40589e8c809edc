package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// ReadyByTenant is the condition of the index delivery_tenant. PostgreSQL can't derive that of delivery_ready from it.
// It would otherwise prefer that index after an ANALYZE during a burst, and read the whole burst for each other
// tenant.
const ReadyByTenant = `status || '' IN ('PENDING', 'FAILED')`

// TenantWalk is a recursive CTE with the name walk. It has the tenants of the handler @handler from @from on that have
// ready deliveries, each with its earliest due time. It reads one index entry for each.
const TenantWalk = `walk AS (
    (SELECT tenant, next_retry_time AS due FROM delivery
     WHERE handler_id = @handler AND tenant >= @from AND ` + ReadyByTenant + `
     ORDER BY tenant, next_retry_time LIMIT 1)
    UNION ALL
    SELECT next.* FROM walk CROSS JOIN LATERAL (
        SELECT tenant, next_retry_time FROM delivery
        WHERE handler_id = @handler AND tenant > walk.tenant AND ` + ReadyByTenant + `
        ORDER BY tenant, next_retry_time LIMIT 1
    ) AS next
)`

const assignTenants = `
UPDATE delivery AS d
SET tenant = coalesce((SELECT tenant FROM inbox_message WHERE id = d.id AND received_at = d.received_at LIMIT 1), '')
WHERE ctid = ANY (ARRAY (
    SELECT u.ctid FROM unnest(@ids::bigint[]) AS g (id) CROSS JOIN LATERAL (
        SELECT ctid FROM delivery WHERE id = g.id AND handler_id = @handler AND tenant IS NULL FOR UPDATE SKIP LOCKED
    ) AS u))
RETURNING d.tenant`

// AssignTenants gives deliveries the tenants of their messages, and returns those. The insert and the replay do that
// themselves, so this is for deliveries that are older than the handler's rate or come from an earlier release.
func AssignTenants(ctx context.Context, conn pg.Conn, handler int64, messages []int64) ([]string, error) {
	if len(messages) == 0 {
		return nil, nil
	}
	rows, _ := conn.Query(ctx, assignTenants, pg.Planned, pgx.StrictNamedArgs{"handler": handler, "ids": messages})
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

package lanerepair

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/sourcekeys"
	"github.com/inboxd/inboxd/internal/inbox"
)

// suspect is a lane that looked wrong while it wasn't locked. Its row may be missing.
type suspect struct {
	inbox.Lane
	Loose []int64 // deliveries that neither wait in it nor are its head, so that no index finds them by the key
}

// ofLane looks up the lane of a delivery d. A join could read all lanes for each delivery, if the statistics are from a
// time when there were none.
const ofLane = ` FROM lane WHERE (handler_id, source_id, ordering_key) = (d.handler_id, d.source_id, d.ordering_key)`

// findStranded finds the waiting deliveries that their lane won't reach, and those that are sent without being the
// head. A waiting delivery without any key gets the empty one.
const findStranded = `
WITH suspect AS MATERIALIZED (
    SELECT handler_id, source_id, ordering_key, loose
    FROM (SELECT handler_id, source_id, ordering_key, CASE WHEN ordering_key IS NULL THEN id END AS loose, min(id) AS id
          FROM delivery WHERE status = 'WAITING' GROUP BY 1, 2, 3, 4) AS d
    WHERE ((SELECT next` + ofLane + `) <= d.id) IS NOT TRUE
    UNION ALL
    SELECT handler_id, source_id, ordering_key, NULL FROM lane AS l WHERE ` + delivery.HeadLost + `
    UNION ALL
    SELECT d.* FROM handler AS h CROSS JOIN LATERAL (
        SELECT handler_id, source_id, ordering_key, id FROM delivery
        WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED') ORDER BY next_retry_time, id
    ) AS d
    WHERE ` + pg.HasOrder + ` AND d.ordering_key IS NOT NULL
      AND (SELECT head` + ofLane + `) IS DISTINCT FROM d.id
)
SELECT handler_id, source_id, coalesce(ordering_key, ''), array_agg(loose) FILTER (WHERE loose IS NOT NULL)
FROM suspect WHERE (SELECT deleted_at IS NULL FROM handler WHERE id = handler_id)
GROUP BY 1, 2, 3 ORDER BY 1, 2, 3`

func (k *Keeper) stranded(ctx context.Context) (found []suspect, err error) {
	err = pg.KeepPlans(ctx, k.Pool, func(batch *pgx.Batch) {
		pg.QueueInIndexOrder(batch, findStranded).Query(func(rows pgx.Rows) (err error) {
			found, err = pgx.CollectRows(rows, pgx.RowToStructByPos[suspect])
			return err
		})
	})
	return found, err
}

const (
	hasTenant = `strpos(ordering_key, ` + pg.TenantMarkSQL + `) > 0`

	findMisplaced = `
SELECT handler_id, source_id, ordering_key, NULL::bigint[] FROM lane
WHERE CASE WHEN ` + hasTenant + ` THEN source_id = ANY (@shared)
           ELSE source_id = ANY (@per_tenant) AND tenants_known IS NOT TRUE END`

	// A parked delivery may have no row in lane, but a retry sends it to the lane of its key.
	findMisplacedParked = `
SELECT handler_id, source_id, ordering_key, array_agg(id) FROM delivery AS d
WHERE status = 'MANUAL_REQUIRED' AND ordering_key IS NOT NULL
  AND CASE WHEN ` + hasTenant + ` THEN source_id = ANY (@shared)
           WHEN source_id = ANY (@per_tenant)
           THEN (SELECT tenant <> '' FROM inbox_message WHERE id = d.id AND received_at = d.received_at) END
GROUP BY 1, 2, 3`
)

// misplaced runs a search for misplaced deliveries, unless no source can have any.
func (k *Keeper) misplaced(ctx context.Context, snapshot *inbox.Snapshot, search string) ([]suspect, error) {
	sources := make(map[sourcekeys.LaneRule][]int64)
	for _, source := range snapshot.Sources {
		if source.TenantKey != "" {
			rule := k.Deliveries.Keys.OfSource(source).Lanes
			sources[rule] = append(sources[rule], source.ID)
		}
	}
	if len(sources[sourcekeys.Shared])+len(sources[sourcekeys.PerTenant]) == 0 {
		return nil, nil
	}
	rows, _ := k.Pool.Query(ctx, search+" ORDER BY 1, 2, 3", pg.Planned,
		pgx.StrictNamedArgs{"shared": sources[sourcekeys.Shared], "per_tenant": sources[sourcekeys.PerTenant]})
	found, err := pgx.CollectRows(rows, pgx.RowToStructByPos[suspect])
	if err != nil {
		return nil, fmt.Errorf("find misplaced deliveries: %w", pg.MapError(err))
	}
	return found, nil
}

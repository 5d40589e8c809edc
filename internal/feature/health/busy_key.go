package health

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file finds an ordering key that gets messages faster than the handler accepts them one at a time. Each of its
// deliveries is due only for a moment, so no other measurement shows the wait.

const (
	// busyKeyLeast is how many deliveries must wait behind a key's head. Spacing alone can keep six waiting.
	busyKeyLeast = 10

	busyKeyHeads = 200  // the ready deliveries of a handler that are searched, beside those in flight
	busyKeyCap   = 1000 // the count of a key's deliveries stops here

	// waitStart is when a delivery began to wait: at its arrival, at its replay, or at the end of its delay.
	waitStart = `least(greatest(received_at, replayed_at, not_before), now())`

	// behindHead has the untried deliveries of a head's lane. The range leaves only the index delivery_waiting.
	behindHead = `
        FROM delivery
        WHERE handler_id = h.id AND source_id = head.source_id AND status = 'WAITING' AND first_failed_at IS NULL
          AND (ordering_key, id) > (head.ordering_key, 0) AND ordering_key <= head.ordering_key`

	// readBusyKeys finds each handler's untried head that has waited longest, among those with enough deliveries behind
	// them. It reads no lane until a head has waited since @old, and counts only one.
	readBusyKeys = `
WITH claimed AS MATERIALIZED (
    SELECT handler_id, id, source_id, ordering_key, last_class, ` + waitStart + ` AS since
    FROM delivery WHERE status = 'PROCESSING'
)
SELECT h.id, head.id, head.since, newest.since, behind.n
FROM unnest(@handlers::bigint[]) AS h (id)
CROSS JOIN LATERAL (
    SELECT * FROM (
        SELECT * FROM (
            SELECT * FROM claimed WHERE handler_id = h.id
            UNION ALL
            (SELECT handler_id, id, source_id, ordering_key, last_class, ` + waitStart + `
             FROM delivery WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
             ORDER BY next_retry_time, id LIMIT @heads)) AS d
        WHERE ordering_key IS NOT NULL AND last_class IS NULL AND since <= @old
          AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
        ORDER BY since, id OFFSET 0) AS head
    WHERE EXISTS (SELECT ` + behindHead + ` ORDER BY ordering_key, id OFFSET @least::integer - 1)
    ORDER BY since, id LIMIT 1) AS head
CROSS JOIN LATERAL (
    SELECT ` + waitStart + ` AS since ` + behindHead + ` ORDER BY ordering_key DESC, id DESC LIMIT 1) AS newest
CROSS JOIN LATERAL (
    SELECT count(*) AS n FROM (SELECT ` + behindHead + ` ORDER BY ordering_key, id LIMIT @cap) AS d) AS behind`
)

// measureBusyKeys sets BusyKey in v.Counts.Progress. It runs no statement unless enough deliveries wait in lanes.
func measureBusyKeys(ctx context.Context, pool pg.Pool, within *inbox.Reach, v *inbox.Vitals) error {
	var handlers []int64
	for _, h := range v.Handlers {
		if waiting := h.Backlog[inbox.Waiting]; waiting.N >= busyKeyLeast || waiting.AtLeast {
			handlers = append(handlers, h.HandlerID)
		}
	}
	if handlers == nil {
		return nil
	}

	args := pg.WithReach(within, pgx.StrictNamedArgs{
		"old": v.At.Add(-patience), "least": busyKeyLeast, "heads": busyKeyHeads, "cap": busyKeyCap,
	})
	args["handlers"] = handlers

	var (
		id  int64
		key tally.BusyKey
	)
	rows, _ := pool.Query(ctx, readBusyKeys, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&id, &key.Head, &key.Since, &key.Newest, &key.Behind}, func() error {
		key.AtLeast = key.Behind >= busyKeyCap
		p := v.Counts.Progress[id]
		p.BusyKey = key
		v.Counts.Progress[id] = p
		return nil
	})
	return err
}

// longBurst is how long the messages of a burst may wait behind their key.
const longBurst = 5 * time.Minute

// keyIsBehind reports whether a key's messages wait long for their turn, although its head hasn't failed.
//
// Suppose that the app takes 1 s. If a key gets three messages a second, it is behind after 90 s, when they wait for a
// minute. If it gets 100 at once, it isn't, because that backlog ends by itself.
func (v *Verdict) keyIsBehind(h *inbox.Handler, key tally.BusyKey) bool {
	if v.overdue(key.Since, longBurst+h.PullEvery) {
		return true
	}

	keepsGrowing := key.Newest.Sub(key.Since) >= patience
	wasDegraded := v.before.State == inbox.HealthDegraded // the finding must last until the key has caught up
	return h.TenantRate == 0 && v.overdue(key.Since, patience+h.PullEvery) && (keepsGrowing || wasDegraded)
}

package health

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// readFailed samples a handler's failed deliveries. It takes those that are due first, and the newest, which may wait
// in a lane.
const readFailed = `
SELECT id, source_id, received_at, first_failed_at, coalesce(last_response_status, 0)
FROM ((SELECT * FROM delivery WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED')
       ORDER BY next_retry_time, id LIMIT 100)
      UNION ALL
      (SELECT * FROM delivery ORDER BY id DESC LIMIT 300)) AS d
WHERE handler_id = @handler AND first_failed_at IS NOT NULL
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))`

// measureTypes compares the types that fail at a handler with those that it has accepted.
func measureTypes(
	ctx context.Context, conn pg.Conn, handler int64, sources []int64, now time.Time,
) (tally.Types, error) {
	var (
		id, source           int64
		from                 []int64
		receivedAt, failedAt time.Time
		status               int
		messages             pg.IDSpan
	)
	firstFailed := make(map[int64]time.Time)
	statuses := make(map[int64]int)

	rows, _ := conn.Query(ctx, readFailed, pg.Planned, pgx.StrictNamedArgs{"handler": handler, "sources": sources})
	if _, err := pgx.ForEachRow(rows, []any{&id, &source, &receivedAt, &failedAt, &status}, func() error {
		messages.Add(id, receivedAt)
		from = append(from, source)
		firstFailed[id] = failedAt
		statuses[id] = status
		return nil
	}); err != nil || len(firstFailed) == 0 {
		return tally.Types{}, err
	}

	types, err := browse.MessageTypes(ctx, conn, messages)
	if err != nil {
		return tally.Types{}, err
	}
	accepted, err := browse.LatestAccepted(ctx, conn, handler, sources, now.Add(-24*time.Hour))

	failures := make(map[string]int)
	usual := len(accepted) > 0
	inDoubt := make(map[string]bool)
	outlasted := make(map[string]bool)
	throttled := 0
	for id, messageType := range types {
		failures[messageType]++
		worked := slices.ContainsFunc(accepted, func(a browse.Accepted) bool { return a.Type == messageType })
		if worked && firstFailed[id].After(accepted[0].At) {
			usual = false
		}
		if worked || (statuses[id] != http.StatusBadRequest && statuses[id] != http.StatusUnprocessableEntity) {
			inDoubt[messageType] = true
		}
		if len(accepted) > 0 && accepted[0].At.After(firstFailed[id]) {
			outlasted[messageType] = true
		}
		if statuses[id] == http.StatusTooManyRequests {
			throttled++
		}
	}

	mostFirst := func(a, b string) int { return cmp.Or(cmp.Compare(failures[b], failures[a]), cmp.Compare(a, b)) }
	failing := slices.SortedFunc(maps.Keys(failures), mostFirst)
	unwanted := slices.DeleteFunc(slices.Clone(failing), func(t string) bool { return inDoubt[t] || !outlasted[t] })
	return tally.Types{
		Failing: failing, OnlyUsual: usual, Unwanted: unwanted, Throttled: 2*throttled > len(types),
		Sources: slices.Compact(slices.Sorted(slices.Values(from))),
	}, err
}

package browse

import (
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// These statements find the newest candidate messages by delivery status, by the outcomes UNROUTED and DUPLICATE, or
// by source. Each returns id, received_at, whether the candidate matches, and the number of rows scanned for it.
const (
	// parkedAtHandler has the parked deliveries of the handler h. See readWaiting for why it uses ANY.
	parkedAtHandler = `
        FROM delivery
        WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED' AND id < @before AND id >= @first`

	// walkParked merges each handler's newest parked deliveries, because the index is ordered by handler.
	//
	// A whole step from each of 200 handlers would be 200 times too much, so a sample first narrows the range of ids.
	// The handler with the newest delivery gives a whole step to it, the second half a step, the third a third, and so on.
	// If the sample has a step of messages within a range, all deliveries have at least as many there.
	walkParked = `
WITH ranked AS MATERIALIZED (
    SELECT h.id, row_number() OVER (ORDER BY d.id DESC) AS rank
    FROM handler AS h
    CROSS JOIN LATERAL (SELECT id` + parkedAtHandler + ` ORDER BY handler_id DESC, id DESC LIMIT 1) AS d
    WHERE (@handler::bigint = 0 OR h.id = @handler) AND (@handlers::bigint[] IS NULL OR h.id = ANY (@handlers))
), sample AS (
    SELECT DISTINCT d.id
    FROM ranked AS h
    CROSS JOIN LATERAL (
        SELECT id` + parkedAtHandler + `
        ORDER BY handler_id DESC, id DESC LIMIT @step::bigint / h.rank + 1) AS d
    ORDER BY d.id DESC LIMIT @step
), span AS MATERIALIZED (
    SELECT CASE count(*) WHEN @step THEN min(id) ELSE @first END AS lowest,
           CASE count(*) WHEN @step THEN max(id) ELSE @before END AS highest
    FROM sample
)
SELECT d.id, d.received_at, bool_or((@sources::bigint[] IS NULL OR d.source_id = ANY (@sources)) AND d.of_cause), 1
FROM span
CROSS JOIN ranked AS h
CROSS JOIN LATERAL (
    SELECT id, received_at, source_id, ` + ofCause + ` AS of_cause` + parkedAtHandler + `
      AND id BETWEEN span.lowest AND span.highest
    ORDER BY handler_id DESC, id DESC LIMIT @step
) AS d
GROUP BY d.id, d.received_at
ORDER BY d.id DESC LIMIT @step`

	// walkProcessing reads all claims. The handlers' concurrency limits keep their number small.
	walkProcessing = `
WITH claimed AS MATERIALIZED (SELECT id, handler_id, source_id, received_at FROM delivery WHERE status = 'PROCESSING')
SELECT DISTINCT id, received_at, true, 1 FROM claimed
WHERE id < @before AND id >= @first AND (@handler::bigint = 0 OR handler_id = @handler)
  AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
ORDER BY id DESC LIMIT @step`

	// walkUndelivered finds the messages that reached no handler on arrival. UNROUTED and DUPLICATE each have an index. A
	// filter by handler matches none of these messages.
	walkUndelivered = `
SELECT id, received_at, @sources::bigint[] IS NULL OR source_id = ANY (@sources), 1 FROM outcome
WHERE result = @status AND id < @before AND id >= @first AND @handler::bigint = 0
ORDER BY id DESC LIMIT @step`

	// walkUnfinished scans all unfinished deliveries, because the indexes of PENDING, FAILED and WAITING are not ordered
	// by id.
	walkUnfinished = `
SELECT id, received_at,
       bool_or(status = ANY (@statuses) AND (@handler::bigint = 0 OR handler_id = @handler)
               AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
               AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
               AND ` + ofCause + `),
       count(*)
FROM (SELECT id, handler_id, source_id, received_at, ` + pg.ShownStatus + ` AS status, last_class, last_response_status
      FROM delivery WHERE id < @before AND id >= @first ORDER BY id DESC LIMIT @step) AS d
GROUP BY id, received_at
ORDER BY id DESC`

	// walkSources merges each source's newest messages, for a caller who may see only some sources. A scan by id would
	// also read all messages of the other sources.
	walkSources = `
SELECT m.id, m.received_at, true, 1
FROM unnest(@sources::bigint[]) AS s (id)
CROSS JOIN LATERAL (
    SELECT id, received_at FROM inbox_message
    WHERE source_id = s.id AND id < @before AND id >= @first AND received_at >= @from AND received_at < @to
    ORDER BY id DESC LIMIT @step
) AS m
ORDER BY m.id DESC LIMIT @step`
)

// statusStatement returns the statement that finds messages by status. It also sets w.step for that statement.
func statusStatement(w *walkArgs) (string, pgx.StrictNamedArgs) {
	args := pg.WithReach(w.within, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "step": w.step, "handler": w.handler,
	})
	switch {
	case len(w.also) > 0: // only the primary key orders several statuses together
	case w.status == inbox.ManualRequired:
		if w.lastClass != "" || w.lastStatus != 0 {
			w.step = liveStep // only some of the rows will match
			args["step"] = w.step
		}
		return walkParked, causeArgs(w, args)
	case w.status == inbox.Processing:
		return walkProcessing, args
	case w.status == inbox.Unrouted || w.status == inbox.Duplicate:
		delete(args, "handlers")
		args["status"] = string(w.status)
		return walkUndelivered, args
	}
	w.step = liveStep
	args["statuses"] = append([]inbox.Status{w.status}, w.also...)
	args["step"] = w.step
	return walkUnfinished, causeArgs(w, args)
}

func sourceStatement(w *walkArgs) (string, pgx.StrictNamedArgs) {
	return walkSources, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "step": w.step, "sources": w.within.Sources,
		"from": pg.OrInfinity(w.from, pgtype.NegativeInfinity), "to": pg.OrInfinity(w.to, pgtype.Infinity),
	}
}

package browse

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	causesParked = 50_000 // the total number of deliveries counted, shared equally among the handlers
	causesLeast  = 1_000  // the minimum share of a handler

	causesExamples = 20 // the number of deliveries per cause whose message types are read
)

const (
	// lastClass and lastStatus together are the cause of a delivery's failure.
	lastClass  = `coalesce(last_class, 'unknown')`
	lastStatus = `coalesce(last_response_status, 0)`

	// ofCause compares the cause with a filter.
	ofCause = `(@last_class::text = '' OR ` + lastClass + ` = @last_class)
               AND (@last_status::int = 0 OR ` + lastStatus + ` = greatest(@last_status, 0))`
)

// causeArgs adds the arguments for ofCause.
func causeArgs(w *walkArgs, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["last_class"] = string(w.lastClass)
	args["last_status"] = w.lastStatus
	return args
}

const (
	// readCauses counts the newest parked deliveries of each handler by cause.
	readCauses = `
WITH holding AS MATERIALIZED (
    SELECT id, name FROM handler AS h
    WHERE deleted_at IS NULL AND (@handler::bigint = 0 OR id = @handler)
      AND (@handlers::bigint[] IS NULL OR id = ANY (@handlers))
      AND EXISTS (SELECT FROM delivery WHERE handler_id = h.id AND status = 'MANUAL_REQUIRED')
), share AS MATERIALIZED (
    SELECT greatest(@least::bigint, @cap / greatest(count(*), 1)) AS n FROM holding
)
SELECT h.name, h.id, c.class, c.response_status, c.n, c.looked >= share.n, c.oldest, c.newest, c.latest
FROM share
CROSS JOIN holding AS h
CROSS JOIN LATERAL (
    SELECT class, response_status, count(*) FILTER (WHERE seen) AS n, sum(count(*)) OVER () AS looked,
           min(received_at) FILTER (WHERE seen) AS oldest, max(received_at) FILTER (WHERE seen) AS newest,
           max(id) FILTER (WHERE seen) AS latest
    FROM (SELECT id, received_at, ` + lastClass + ` AS class, ` + lastStatus + ` AS response_status,
                 @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen
          FROM delivery WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED' -- as in readWaiting
          ORDER BY handler_id DESC, id DESC LIMIT share.n) AS d
    GROUP BY class, response_status
) AS c
WHERE c.n > 0
ORDER BY h.name, c.n DESC, c.class, c.response_status`

	// readExamples finds the newest deliveries of each cause among the next @next parked deliveries.
	readExamples = `
SELECT c.no, d.id, coalesce(d.last_error, '')
FROM unnest((SELECT @numbers::int[]), (SELECT @ids::bigint[]), (SELECT @handler_ids::bigint[]),
            (SELECT @classes::text[]), (SELECT @statuses::int[])) AS c (no, id, handler_id, class, response_status)
CROSS JOIN LATERAL (
    SELECT id, last_error
    FROM (SELECT id, source_id, last_error, last_class, last_response_status FROM delivery
          WHERE handler_id = c.handler_id AND status = 'MANUAL_REQUIRED' AND id <= c.id
          ORDER BY id DESC LIMIT @next) AS d
    WHERE ` + lastClass + ` = c.class AND ` + lastStatus + ` = c.response_status
      AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
    LIMIT @examples
) AS d
ORDER BY c.no, d.id DESC`

	readLastAnswers = `
SELECT DISTINCT ON (id, handler_id) id, handler_id, response_body
FROM attempt WHERE id = ANY (@ids) AND finished_at >= @since AND NOT stale
ORDER BY id, handler_id, claim_seq DESC`

	readTypes = `SELECT id, message_type FROM inbox_message WHERE id = ANY (@ids) AND received_at >= @since`
)

// ParkedCauses groups parked deliveries by handler and cause, most frequent cause first. A handler of 0 means all.
func (db *DB) ParkedCauses(ctx context.Context, within *inbox.Reach, handler int64) ([]inbox.ParkedCause, error) {
	rows, _ := db.pool.Query(ctx, readCauses, pg.Planned, pg.WithReach(within, pgx.StrictNamedArgs{
		"handler": handler, "cap": causesParked, "least": causesLeast,
	}))
	causes, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (c inbox.ParkedCause, err error) {
		err = row.Scan(&c.Handler, &c.Example.Handler, &c.Class, &c.ResponseStatus, &c.Count.N, &c.Count.AtLeast,
			&c.Oldest, &c.Newest, &c.Example.Message)
		return c, err
	})
	if err == nil && len(causes) > 0 {
		err = db.describeCauses(ctx, within, causes)
	}
	if err != nil {
		return nil, fmt.Errorf("read why deliveries are parked: %w", pg.MapError(err))
	}
	return causes, nil
}

// describeCauses adds details from a few example deliveries of each cause. It uses separate statements with known ids.
// A single statement would be planned for all partitions and take seconds to compile.
func (db *DB) describeCauses(ctx context.Context, within *inbox.Reach, causes []inbox.ParkedCause) error {
	numbers := make([]int32, len(causes))
	since := causes[0].Oldest
	for i, c := range causes {
		numbers[i] = int32(i)
		if c.Oldest.Before(since) {
			since = c.Oldest
		}
	}
	latest := pg.Column(causes, func(c *inbox.ParkedCause) int64 { return c.Example.Message })
	args := pg.WithReach(within, pgx.StrictNamedArgs{
		"numbers": numbers, "ids": latest,
		"handler_ids": pg.Column(causes, func(c *inbox.ParkedCause) int64 { return c.Example.Handler }),
		"classes":     pg.Column(causes, func(c *inbox.ParkedCause) string { return string(c.Class) }),
		"statuses":    pg.Column(causes, func(c *inbox.ParkedCause) int32 { return int32(c.ResponseStatus) }),
		"next":        causesLeast, "examples": causesExamples,
	})
	delete(args, "handlers")
	var (
		no    int
		id    int64
		text  string
		ids   []int64
		known = make(map[int64][]int) // the causes for which each message is an example
	)
	rows, _ := db.pool.Query(ctx, readExamples, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&no, &id, &text}, func() error {
		if id == causes[no].Example.Message {
			causes[no].LastError = text
		}
		ids = append(ids, id)
		known[id] = append(known[id], no)
		return nil
	})
	if err != nil {
		return err
	}
	rows, _ = db.pool.Query(ctx, readTypes, pg.Planned, pgx.StrictNamedArgs{"ids": ids, "since": since})
	_, err = pgx.ForEachRow(rows, []any{&id, &text}, func() error {
		for _, no := range known[id] {
			if at, found := slices.BinarySearch(causes[no].MessageTypes, text); !found {
				causes[no].MessageTypes = slices.Insert(causes[no].MessageTypes, at, text)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	var (
		example inbox.DeliveryID
		answer  []byte
	)
	args = pgx.StrictNamedArgs{"ids": latest, "since": since.Add(-pg.LedgerSlack)}
	rows, _ = db.pool.Query(ctx, readLastAnswers, pg.Planned, args)
	_, err = pgx.ForEachRow(rows, []any{&example.Message, &example.Handler, &answer}, func() error {
		for i := range causes {
			if causes[i].Example == example {
				causes[i].ResponseBody = slices.Clone(answer)
			}
		}
		return nil
	})
	return err
}

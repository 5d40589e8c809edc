package bench

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

const (
	quietMessages = 120       // half of them are DONE at the quiet handler, and half are FAILED
	quietBehind   = 1_000_000 // newer messages that only other handlers get, if the database has that many
	fullPage      = 50        // the API's default limit
)

// fillQuietHandler does nothing if an earlier benchmark has registered the handler.
const fillQuietHandler = `
WITH h AS (
    INSERT INTO handler (name, url, sources, message_types, secrets, concurrency, timeout, max_retry_count,
                         backoff_base, backoff_cap, paused)
    VALUES ('quiet', 'http://127.0.0.1:9/', '{bench}', '{quiet}', '{whsec_YmVuY2htYXJrYmVuY2htYXJr}', 10, '10 s', 5,
            '1 s', '1 min', true)
    ON CONFLICT (name) WHERE deleted_at IS NULL DO NOTHING RETURNING id
), m AS (
    SELECT m.id, h.id AS handler_id, source_id, received_at FROM inbox_message AS m, h
    WHERE m.id > @after AND m.id <= @last
), failed AS (
    INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, retry_count, status,
                          claim_seq, last_error, last_class, last_response_status)
    SELECT id, handler_id, source_id, received_at, received_at, 5, 1, 'FAILED', id, 'answered 500', 'status', 500
    FROM m WHERE id % 2 = 1
)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, claim_seq, attempts,
                     max_retry_count, response_status, duration, result)
SELECT id, handler_id, source_id, received_at, received_at + interval '40 ms', received_at + interval '10 ms', id, 1,
       5, 200, interval '30 ms', 'DONE'
FROM m WHERE id % 2 = 0`

// addQuietHandler registers a handler whose few deliveries are behind the messages of the other handlers.
func addQuietHandler(ctx context.Context, conn *pgx.Conn, rows int) error {
	last := max(rows-quietBehind, quietMessages)
	args := pgx.StrictNamedArgs{"after": last - quietMessages, "last": last}
	if _, err := conn.Exec(ctx, fillQuietHandler, args); err != nil {
		return fmt.Errorf("add the quiet handler: %w", err)
	}
	return nil
}

// quietPaths are lists of the quiet handler that have more than a page.
var quietPaths = []string{
	"/deliveries?handler=quiet", "/deliveries?handler=quiet&status=DONE", "/deliveries?handler=quiet&status=FAILED",
	"/messages?handler=quiet", "/messages?handler=quiet&status=DONE",
	"/messages?handler=quiet&status=FAILED,MANUAL_REQUIRED",
}

// quietFigures also returns the size of the shortest first page, because an empty page can be fast too.
func quietFigures(runs []listsRun) []figure {
	slowest, fewest := 0.0, fullPage
	for _, run := range runs {
		if slices.Contains(quietPaths, run.name) {
			slowest = max(slowest, run.median)
			fewest = min(fewest, run.items)
		}
	}
	return []figure{
		measured("lists: slowest first page of a quiet handler, median", slowest, "ms").atMost(200),
		measured("lists: shortest first page of a quiet handler", float64(fewest), "items").atLeast(fullPage),
	}
}

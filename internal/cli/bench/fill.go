package bench

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"
)

const (
	fillBatch = 50_000 // messages inserted per statement
	fillSize  = 300    // bytes of a body
)

// fillStatements generate messages that span seven days. Of every 1000 messages, 1 is UNROUTED, 5 are PENDING, 1 is
// FAILED and 1 is parked. One in 100,000 is DISCARDED, and the rest are DONE. One in 20 has a failed attempt. Handlers
// and sources are assigned round-robin. Each business key and each ordering key has three messages.
var fillStatements = []string{
	`
INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, event_time, biz_key,
                           ordering_key, content_type, headers, body)
SELECT n, now() - interval '7 days' * (1 - n / @rows::float8),
       s.ids[1 + (n + n / 1000) % cardinality(s.ids)], 'evt_' || md5(n::text),
       CASE n % 7 WHEN 0 THEN 'refund.created' WHEN 1 THEN 'order.updated' ELSE 'payment.succeeded' END, NULL,
       'order ' || n / 3, 'cart ' || n / 3, 'application/json', 'User-Agent: bench',
       convert_to(repeat(md5(n::text), @size / 32 + 1), 'UTF8')
FROM generate_series(@first::bigint, @last::bigint) AS n,
     (SELECT array_agg(id ORDER BY id) AS ids FROM source) AS s`,
	`
INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash)
SELECT source_id, message_id, id, received_at, decode(md5(id::text), 'hex')
FROM inbox_message WHERE id BETWEEN @first AND @last`,
	`
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count,
                      retry_count, status, claim_seq, last_error, last_class, last_response_status)
SELECT id, h.ids[1 + (id + id / 1000) % cardinality(h.ids)], source_id, received_at, received_at, 5,
       CASE WHEN id % 1000 = 6 THEN 1 ELSE 0 END,
       CASE id % 1000 WHEN 6 THEN 'FAILED' WHEN 7 THEN 'MANUAL_REQUIRED' ELSE 'PENDING' END, id, 'answered 500',
       'status', 500
FROM inbox_message, (SELECT array_agg(id ORDER BY id) AS ids FROM handler) AS h
WHERE id BETWEEN @first AND @last AND id % 1000 BETWEEN 1 AND 7`,
	`
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, claim_seq, attempts,
                     max_retry_count, response_status, duration, result)
SELECT id, CASE WHEN id % 1000 > 0 THEN h.ids[1 + (id + id / 1000) % cardinality(h.ids)] END, source_id,
       received_at, received_at + interval '40 ms',
       received_at + interval '10 ms', id, 1, 5, 200, interval '30 ms',
       CASE WHEN id % 1000 = 0 THEN 'UNROUTED' WHEN id % 100000 = 8 THEN 'DISCARDED' ELSE 'DONE' END
FROM inbox_message, (SELECT array_agg(id ORDER BY id) AS ids FROM handler) AS h
WHERE id BETWEEN @first AND @last AND id % 1000 NOT BETWEEN 1 AND 7`,
	`
INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count,
                     response_status, duration, class, error, response_body)
SELECT id, h.ids[1 + (id + id / 1000) % cardinality(h.ids)], source_id, received_at + interval '20 ms', id,
       gen_random_uuid(), 0, 0,
       CASE WHEN id % 40 = 6 THEN 500 ELSE 0 END, interval '10 ms',
       CASE WHEN id % 40 = 6 THEN 'status' ELSE 'timeout' END, 'no answer', 'oops'
FROM inbox_message, (SELECT array_agg(id ORDER BY id) AS ids FROM handler) AS h
WHERE id BETWEEN @first AND @last AND id % 20 = 6`,
	fillLookupValues,
}

// fillMessages generates the rows inside the database, over two connections. It reuses the rows of an earlier
// benchmark if they exist. Some of the rows belong to the source "bench".
func fillMessages(ctx context.Context, databaseURL string, rows int, log io.Writer) error {
	started := time.Now()
	conn, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	var exists bool
	err = conn.QueryRow(ctx, `
SELECT EXISTS (SELECT FROM inbox_message WHERE id = $1::bigint AND message_id = 'evt_' || md5($1::bigint::text))`,
		rows).Scan(&exists)
	if err != nil || exists {
		return err
	}
	if err := register(ctx, conn, "http://127.0.0.1:9/", 10, true); err != nil {
		return err
	}
	for _, statement := range []string{
		`TRUNCATE inbox_key, inbox_message, delivery, outcome, attempt, lookup_value`,
		`SELECT make_partition(t, (now() AT TIME ZONE 'UTC')::date + d)
FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS t, generate_series(-8, 14) AS d`,
		`INSERT INTO source (name, provider) SELECT 'bench-' || n, 'none' FROM generate_series(1, 5) AS n
ON CONFLICT (name) WHERE deleted_at IS NULL DO NOTHING`,
		`INSERT INTO handler (name, url, sources, message_types, secrets, concurrency, timeout, max_retry_count,
                     backoff_base, backoff_cap, paused)
SELECT 'bench-' || n, 'http://127.0.0.1:9/', '{bench-*}', '{*}', '{whsec_YmVuY2htYXJrYmVuY2htYXJr}', 10, '10 s', 5,
       '1 s', '1 min', n = 1
FROM generate_series(1, 4) AS n ON CONFLICT (name) WHERE deleted_at IS NULL DO NOTHING`,
	} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return fmt.Errorf("prepare the tables: %w", err)
		}
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(2)
	for first := 1; first <= rows; first += fillBatch {
		group.Go(func() error {
			conn, err := pgx.Connect(groupCtx, databaseURL)
			if err != nil {
				return err
			}
			defer conn.Close(context.WithoutCancel(ctx))
			if _, err := conn.Exec(groupCtx, `SET synchronous_commit = off`); err != nil {
				return err
			}
			args := pgx.NamedArgs{"first": first, "last": min(first+fillBatch-1, rows), "rows": rows, "size": fillSize}
			for _, statement := range fillStatements {
				if _, err := conn.Exec(groupCtx, statement, args); err != nil {
					return fmt.Errorf("insert messages from number %d: %w", first, err)
				}
			}
			if (first-1)%(20*fillBatch) == 0 {
				fmt.Fprintf(log, "filling: %d of %d\n", first-1, rows)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for _, statement := range []string{
		`SELECT setval('inbox_message_id', (SELECT max(id) FROM inbox_message))`, `VACUUM ANALYZE`,
	} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return fmt.Errorf("vacuum the tables: %w", err)
		}
	}
	if err := checkpoint(ctx, conn); err != nil {
		return err
	}
	fmt.Fprintf(log, "filled with %d messages in %s\n", rows, time.Since(started).Round(time.Second))
	return nil
}

// addIdleHandlers registers handlers that get none of the messages.
func addIdleHandlers(ctx context.Context, conn *pgx.Conn, n int) error {
	_, err := conn.Exec(ctx, `
INSERT INTO handler (name, url, sources, message_types, secrets, concurrency, timeout, max_retry_count,
                     backoff_base, backoff_cap)
SELECT 'idle-' || n, 'http://127.0.0.1:9/', '{bench}', ARRAY ['idle.' || n], '{whsec_YmVuY2htYXJrYmVuY2htYXJr}', 10,
       '10 s', 5, '1 s', '1 min'
FROM generate_series(1, $1::int) AS n ON CONFLICT (name) WHERE deleted_at IS NULL DO NOTHING`, n)
	if err != nil {
		return fmt.Errorf("register idle handlers: %w", err)
	}
	return nil
}

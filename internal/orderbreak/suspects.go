package orderbreak

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/pg"
	"github.com/inboxd/inboxd/providers"
)

// The table order_break has the deliveries by which inboxd may have broken an order. The leader examines them until the
// order is right, so a finding ends by itself after the replay.

const (
	notePassed = `
INSERT INTO order_break (id, handler_id, source_id, received_at)
SELECT * FROM unnest(@ids::bigint[], @handlers::bigint[], @sources::bigint[], @received::timestamptz[])
ON CONFLICT DO NOTHING`

	// noteQuarantined omits a delivery if no other message of its key has arrived since.
	noteQuarantined = `
INSERT INTO order_break (id, handler_id, source_id, received_at)
SELECT d.id, d.handler_id, d.source_id, d.received_at
FROM delivery AS d
CROSS JOIN LATERAL (SELECT * FROM inbox_message WHERE id = d.id AND received_at = d.received_at LIMIT 1) AS m
CROSS JOIN LATERAL (` + ofKey + afterM + ` AND n.id <> ALL (@ids) ORDER BY n.ordering_key, n.id LIMIT 1) AS n
WHERE d.id = ANY (@ids::bigint[]) AND d.ordering_key IS NOT NULL
ON CONFLICT DO NOTHING`
)

// NotePassed notes deliveries that later ones have passed, when they are accepted or an operator retries them.
func NotePassed(ctx context.Context, tx pgx.Tx, late []inbox.Claim) error {
	if len(late) == 0 {
		return nil
	}
	_, err := tx.Exec(ctx, notePassed, pgx.StrictNamedArgs{
		"ids":      pg.Column(late, func(c *inbox.Claim) int64 { return c.Message }),
		"handlers": pg.Column(late, func(c *inbox.Claim) int64 { return c.Handler }),
		"sources":  pg.Column(late, func(c *inbox.Claim) int64 { return c.SourceID }),
		"received": pg.Column(late, func(c *inbox.Claim) time.Time { return c.ReceivedAt }),
	})
	return err
}

// NoteQuarantined notes the ordered deliveries of messages that have just left the quarantine.
func NoteQuarantined(ctx context.Context, tx pgx.Tx, messages []int64) error {
	_, err := tx.Exec(ctx, noteQuarantined, pg.Planned, pgx.StrictNamedArgs{"ids": messages})
	return err
}

const (
	readSuspects = `
SELECT id, handler_id, source_id, received_at, noted_at < now() - @kept::interval,
       EXISTS (SELECT FROM delivery WHERE id = b.id AND handler_id = b.handler_id)
FROM order_break AS b ORDER BY examined_at NULLS FIRST LIMIT @page`

	// readNewest has the newest messages of the key, because the handler must get those last.
	readNewest = `
SELECT n.id, o.handler_id, n.event_time, n.received_at, max(o.finished_at), min(o.finished_at)
FROM ` + givenMessage + `
CROSS JOIN LATERAL (
    (` + ofKey + afterM + ` ORDER BY n.ordering_key DESC, n.id DESC LIMIT 100)
    UNION ALL
    SELECT m.id, m.received_at, m.event_time
) AS n` + acceptances + `
WHERE o.handler_id = @handler GROUP BY 1, 2, 3, 4 ORDER BY 1`

	dropSuspect   = `DELETE FROM order_break WHERE id = @id AND handler_id = @handler`
	updateSuspect = `
UPDATE order_break
SET examined_at = now(), resend = coalesce(@resend::bigint[], '{}'),
    broken_at = coalesce(broken_at, CASE WHEN @resend IS NOT NULL THEN now() END)
WHERE id = @id AND handler_id = @handler`

	page    = 200
	keptFor = 7 * 24 * time.Hour

	// The task gets 2% of the time, within these pauses.
	shortestPause = 10 * time.Second
	longestPause  = time.Minute
)

type suspect struct {
	Message, Handler, Source int64
	ReceivedAt               time.Time
	Expired, Unfinished      bool
}

// toResend reads the messages' bodies only if the order seems broken.
func (s *suspect) toResend(ctx context.Context, conn pg.Conn, keys OwnKeys) ([]int64, error) {
	latest, err := readAcceptances(ctx, conn, readNewest, s.Message, s.ReceivedAt, &s.Handler)
	if err != nil || toResend(s.Message, latest) == nil {
		return nil, err
	}
	err = addOwnKeys(ctx, conn, keys(s.Source), latest)
	return toResend(s.Message, latest), err
}

// Task returns the leader's task, which calls Examine.
func Task(pool pg.Pool, sheets *providers.Catalog, snapshot func() *inbox.Snapshot) periodic.Task {
	step := func(ctx context.Context) (time.Duration, error) {
		started := time.Now()
		err := Examine(ctx, pool, OwnKeysOf(sheets, snapshot().Sources))
		return min(max(shortestPause, 50*time.Since(started)), longestPause), err
	}
	return periodic.Task{Name: "order_breaks", Timeout: time.Minute, Step: step}
}

// Examine works out what to send again for a page of noted deliveries, and forgets those that are in order.
func Examine(ctx context.Context, pool pg.Pool, keys OwnKeys) error {
	rows, _ := pool.Query(ctx, readSuspects, pg.Planned, pgx.StrictNamedArgs{"kept": keptFor, "page": page})
	suspects, err := pgx.CollectRows(rows, pgx.RowToStructByPos[suspect])
	batch := &pgx.Batch{}
	for _, s := range suspects {
		var resend []int64
		if resend, err = s.toResend(ctx, pool, keys); err != nil {
			break
		}
		args := pgx.StrictNamedArgs{"id": s.Message, "handler": s.Handler}
		if s.Expired || resend == nil && !s.Unfinished {
			batch.Queue(dropSuspect, args)
		} else {
			args["resend"] = resend
			batch.Queue(updateSuspect, args)
		}
	}
	if err == nil && batch.Len() > 0 {
		err = pool.SendBatch(ctx, batch).Close()
	}
	if err != nil {
		return fmt.Errorf("examine breaks of order: %w", pg.MapError(err))
	}
	return nil
}

const (
	readBreaks = `
SELECT handler_id, id, broken_at, resend FROM order_break
WHERE resend <> '{}' AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
ORDER BY broken_at DESC, id DESC LIMIT 1000`

	readOfHandler = `
SELECT id, handler_id, source_id, received_at FROM order_break
WHERE handler_id = @handler AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
ORDER BY broken_at DESC NULLS LAST, id DESC LIMIT 1000`

	mostResent = 500 // the limit of the filter by numbers
)

// withResent adds the messages of one object to a sorted list. It leaves all of them out if the list would get too
// long, because a part of them would end in a stale state.
func withResent(list, resend []int64) (_ []int64, fits bool) {
	if both := slices.Compact(slices.Sorted(slices.Values(slices.Concat(list, resend)))); len(both) <= mostResent {
		return both, true
	}
	return list, false
}

// ToResend returns the messages that restore a handler's order now. Unlike Measure, it doesn't rely on the leader's
// latest examination.
func ToResend(
	ctx context.Context, conn pg.Conn, keys OwnKeys, within *inbox.Reach, handler int64,
) (messages []int64, err error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{"handler": handler})
	delete(args, "handlers")
	rows, _ := conn.Query(ctx, readOfHandler, pg.Planned, args)
	suspects, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (s suspect, err error) {
		err = row.Scan(&s.Message, &s.Handler, &s.Source, &s.ReceivedAt)
		return s, err
	})
	for i := 0; i < len(suspects) && len(messages) < mostResent && err == nil; i++ {
		var resend []int64
		resend, err = suspects[i].toResend(ctx, conn, keys)
		messages, _ = withResent(messages, resend)
	}
	if err != nil {
		return nil, fmt.Errorf("choose the messages that restore the order: %w", pg.MapError(err))
	}
	return messages, nil
}

// Measure returns the known breaks of order, by handler.
func Measure(ctx context.Context, conn pg.Conn, within *inbox.Reach) (map[int64]tally.OrderBreaks, error) {
	var (
		handler, late int64
		at            time.Time
		resend        []int64
	)
	all := make(map[int64]tally.OrderBreaks)
	rows, _ := conn.Query(ctx, readBreaks, pg.WithReach(within, pgx.StrictNamedArgs{}))
	_, err := pgx.ForEachRow(rows, []any{&handler, &late, &at, &resend}, func() error {
		b, known := all[handler]
		if !known {
			b = tally.OrderBreaks{Latest: late, At: at}
		}
		b.Count++
		var fits bool
		b.Resend, fits = withResent(b.Resend, resend)
		b.More = b.More || !fits
		all[handler] = b
		return nil
	})
	return all, err
}

package orderbreak

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	inSources = `(@sources::bigint[] IS NULL OR source_id = ANY (@sources))`

	// readBreaks reads a handler's replays last, so that they can't hide a break that opens an incident. It also has
	// the breaks that automatic repairs have caused.
	readBreaks = withHandlers + `
SELECT * FROM (
    SELECT h.handler, b.id, b.broken_at, b.replayed, b.resend, b.withheld_state, b.withheld_reason, false AS by_repair
    FROM h CROSS JOIN LATERAL (
        SELECT * FROM order_break WHERE handler_id = h.handler AND resend <> '{}' AND ` + inSources + `
        ORDER BY replayed, broken_at DESC, id DESC LIMIT @most
    ) AS b
    UNION ALL
    SELECT handler_id, id, broken_at, false, '{}', overwritten, @met_repair, true FROM (` + harmfulRepairs + `) AS p
) AS b
WHERE @handlers::bigint[] IS NULL OR handler = ANY (@handlers)
ORDER BY broken_at DESC, id DESC`

	readTypes = `SELECT DISTINCT source_id, message_type FROM inbox_message WHERE id = ANY (@ids)`

	readIsFetched = `SELECT EXISTS (SELECT FROM inbox_message WHERE id = @id AND ` + pg.IsFetched + `)`

	maxCounted = 1000 // of one handler
	maxResent  = 500  // the limit of the filter by numbers
)

// Measure returns the known breaks of order, by handler.
func Measure(ctx context.Context, conn pg.Conn, within *inbox.Reach) (map[int64]tally.OrderBreaks, error) {
	var (
		handler, late, withheld int64
		at                      time.Time
		replayed, byRepair      bool
		resend                  []int64
		reason                  Reason
	)
	all := make(map[int64]tally.OrderBreaks)
	args := pgx.StrictNamedArgs{"most": maxCounted, "kept": keptFor, "met_repair": string(metRepair)}
	rows, _ := conn.Query(ctx, readBreaks, pg.Planned, pg.WithReach(within, args))
	columns := []any{&handler, &late, &at, &replayed, &resend, &withheld, &reason, &byRepair}
	_, err := pgx.ForEachRow(rows, columns, func() error {
		b, known := all[handler]
		if !known {
			b.Latest = late
			b.Last = at
		}
		if b.At.IsZero() && !replayed {
			b.At = at
		}
		if slices.Contains(resend, unlisted) {
			b.TooLong = min(cmp.Or(b.TooLong, late), late)
		}
		if b.Withheld == 0 {
			b.Withheld = withheld
			b.Obstacle = reason.Explain()
		}
		if b.Repair == 0 && byRepair {
			b.Repair = late
		}

		b.Count++
		var fits bool
		b.Resend, fits = withResent(b.Resend, resend)
		b.AtLeast = b.Count >= maxCounted
		b.More = b.More || !fits || b.AtLeast
		all[handler] = b
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := addTypes(ctx, conn, all); err != nil {
		return nil, err
	}
	return all, markFetched(ctx, conn, all)
}

// markFetched sets TooLongIsFetched, which decides what the operator can do about a long key.
func markFetched(ctx context.Context, conn pg.Conn, all map[int64]tally.OrderBreaks) error {
	for handler, b := range all {
		if b.TooLong == 0 {
			continue
		}
		args := pgx.StrictNamedArgs{"id": b.TooLong}
		if err := conn.QueryRow(ctx, readIsFetched, pg.Planned, args).Scan(&b.TooLongIsFetched); err != nil {
			return err
		}
		all[handler] = b
	}
	return nil
}

// addTypes sets Types, which say whether a repair repeats facts.
func addTypes(ctx context.Context, conn pg.Conn, all map[int64]tally.OrderBreaks) (err error) {
	for handler, b := range all {
		rows, _ := conn.Query(ctx, readTypes, pg.Planned, pgx.StrictNamedArgs{"ids": b.Resend})
		if b.Types, err = pgx.CollectRows(rows, pgx.RowToStructByPos[tally.SourceType]); err != nil {
			return err
		}
		all[handler] = b
	}
	return nil
}

// withResent adds the messages of one object to a sorted list. It leaves all of them out if the list would get too
// long, because a part of them would end in a stale state.
func withResent(list, resend []int64) (_ []int64, fits bool) {
	both := slices.Compact(slices.Sorted(slices.Values(slices.Concat(list, resend))))
	both = slices.DeleteFunc(both, func(message int64) bool { return message == unlisted })
	if len(both) <= maxResent {
		return both, true
	}
	return list, false
}

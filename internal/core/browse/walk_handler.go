package browse

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// No index of all deliveries begins with the handler, because it would slow down every write. But the primary key of
// delivery and the index outcome_delivery have it as their second column, so PostgreSQL passes over the entries of
// other handlers without reading their rows. LIMIT doesn't count those entries, so a window of ids bounds each
// statement. The first window is small, because a busy handler fills a step from it with any plan.
//
// Behind more than maxSkipped messages, a quiet handler's first page is empty and has a cursor. The lists of attempts
// and outcomes are ordered by time, so they still read the rows of other handlers.
const (
	firstWindow   = 4_000 // ids
	windowsBy     = 8     // the factor by which each window grows
	largestWindow = 500_000
	maxSkipped    = 1_250_000 // ids per step; a step that scans them all costs maxWalked
)

// walkHandler finds the messages that have a delivery to a handler. It doesn't consult the handler's subscription,
// which may have changed, and which a replay can ignore. The outcome of an earlier run can make a message a candidate,
// although its status has changed since. If one message fills the step, its matching row may be unread.
const walkHandler = `
SELECT id, min(received_at),
       bool_or((@statuses::text[] IS NULL OR status = ANY (@statuses))
               AND (@source::bigint = 0 OR source_id = @source)) OR count(*) = @step,
       count(*)
FROM ((SELECT id, received_at, source_id, ` + pg.ShownStatus + ` AS status FROM delivery
       WHERE @unfinished AND handler_id = @handler AND id < @before AND id >= @first
       ORDER BY id DESC LIMIT @step)
      UNION ALL
      (SELECT id, received_at, source_id, result FROM outcome
       WHERE @finished AND handler_id = @handler AND id < @before AND id >= @first
       ORDER BY id DESC LIMIT @step)
      ORDER BY id DESC LIMIT @step) AS d
GROUP BY id
ORDER BY id DESC`

// storedRange returns the lowest and the highest id of the messages in a range, or zeros if it has none.
const storedRange = `
SELECT coalesce((SELECT id FROM inbox_message WHERE id < @before AND id >= @first ORDER BY id LIMIT 1), 0),
       coalesce((SELECT id FROM inbox_message WHERE id < @before AND id >= @first ORDER BY id DESC LIMIT 1), 0)`

// stepHandler is like step, for the messages that have a delivery to the filter's handler. It scans one window after
// the other, until it has the candidates for a page.
func (db *DB) stepHandler(
	ctx context.Context, w walkArgs,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	var (
		found   []candidate
		skipped int64
	)
	w.step = MessageStep
	for left, size := w, int64(firstWindow); ; size = min(windowsBy*size, largestWindow) {
		window, end, err := db.nextWindow(ctx, left, size)
		if err != nil {
			return nil, 0, 0, err
		}
		more, full, cost, err := db.candidates(ctx, window, walkHandler, handlerArgs(window), true)
		if err != nil {
			return nil, 0, 0, err
		}
		found = append(found, more...)
		looked += cost
		if full != 0 {
			rest = full
			break
		}
		rest = end
		skipped += size
		if rest == 0 || len(found) >= min(w.want, MessageStep) || skipped >= maxSkipped {
			break
		}
		left.continueAfter(rest)
	}
	messages, err = db.readCandidates(ctx, w, found)
	return messages, rest, looked + int(skipped*maxWalked/maxSkipped), err
}

// nextWindow narrows a scan to size ids. The window begins at the next stored message, because ids can have large
// gaps. rest is the id to continue from, or 0 if the window has the last message.
func (db *DB) nextWindow(ctx context.Context, w walkArgs, size int64) (window walkArgs, rest int64, err error) {
	var lowest, highest int64
	args := pgx.StrictNamedArgs{"first": w.first, "before": w.before}
	err = db.pool.QueryRow(ctx, storedRange, pg.Planned, args).Scan(&lowest, &highest)
	w.first = lowest
	w.before = highest + 1
	switch {
	case highest-lowest < size:
	case w.up:
		w.before = lowest + size
		rest = lowest + size - 1
	default:
		w.first = w.before - size
		rest = w.before - size
	}
	return w, rest, err
}

// handlerArgs lets walkHandler omit a table that has none of the statuses.
func handlerArgs(w walkArgs) pgx.StrictNamedArgs {
	var statuses []inbox.Status
	if w.status != "" {
		statuses = append([]inbox.Status{w.status}, w.also...)
	}
	return pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "step": w.step, "handler": w.handler, "source": w.source,
		"statuses":   statuses,
		"finished":   statuses == nil || slices.ContainsFunc(statuses, inbox.Status.Finished),
		"unfinished": statuses == nil || slices.ContainsFunc(statuses, isUnfinished),
	}
}

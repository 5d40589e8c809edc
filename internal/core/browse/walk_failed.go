package browse

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// failedOnly reports whether the filter matches only deliveries that have a failed attempt.
func failedOnly(f inbox.Filter) bool {
	return f.ErrorClass != "" || f.ResponseStatus >= inbox.LeastFailed
}

// failedMatch adds the arguments for the condition on failed attempts in walkFailed and readFailed.
func failedMatch(f inbox.Filter, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["class"] = string(f.ErrorClass)
	args["response_status"] = 0
	if f.ResponseStatus >= inbox.LeastFailed || f.AnyAttempt {
		args["response_status"] = f.ResponseStatus
	}
	return args
}

// walkFailed scans the failed attempts by message id. Attempts before @since belong to messages that are older than
// the filter's time range.
const walkFailed = `
SELECT id, max(finished_at),
       bool_or((@class::text = '' OR class = @class)
               AND (@response_status::int = 0 OR response_status = @response_status)
               AND (@handler::bigint = 0 OR handler_id = @handler)
               AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
               AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))),
       count(*)
FROM (SELECT id, handler_id, source_id, finished_at, class, response_status FROM attempt
      WHERE id < @before AND id >= @first AND finished_at >= @since
      ORDER BY id DESC LIMIT @step) AS a
GROUP BY id
ORDER BY id DESC`

// stepFailed is like step, for messages with a failed attempt that matches the filter.
func (db *DB) stepFailed(
	ctx context.Context, w walkArgs, f inbox.Filter,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	since := pgtype.Timestamptz{InfinityModifier: pgtype.NegativeInfinity, Valid: true}
	if !f.From.IsZero() {
		since = pg.OrInfinity(f.From.Add(-pg.LedgerSlack), pgtype.NegativeInfinity)
	}
	w.step = liveStep
	return db.stepByLaterEvent(ctx, w, walkFailed, failedMatch(f, pg.WithReach(w.within, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "handler": w.handler, "since": since, "step": w.step,
	})))
}

// stepByLaterEvent is like step, for a statement that returns the time of a later event instead of the time of
// receipt.
func (db *DB) stepByLaterEvent(
	ctx context.Context, w walkArgs, statement string, args pgx.StrictNamedArgs,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	candidates, rest, looked, err := db.candidates(ctx, w, statement, args, true)
	if err != nil || len(candidates) == 0 {
		return nil, rest, looked, err
	}
	var last time.Time
	for _, c := range candidates {
		w.ids = append(w.ids, c.id)
		if c.at.After(last) {
			last = c.at
		}
	}
	// A message is received before any of its events, so this prunes the partitions of later days.
	last = last.Add(pg.LedgerSlack)
	if w.to.IsZero() || w.to.After(last) {
		w.to = last
	}
	w.step = len(w.ids)
	messages, _, _, err = stepMessages(ctx, db.pool, w)
	return messages, rest, looked, err
}

// readFailed also reads the attempts that finished a delivery, if @any is set. readDeliveries explains the range.
const readFailed = `
SELECT id, handler_id FROM attempt
WHERE id = ANY (@ids) AND id BETWEEN @lowest AND @highest AND finished_at >= @since
  AND (@class::text = '' OR class = @class) AND (@response_status::int = 0 OR response_status = @response_status)
UNION
SELECT id, handler_id FROM outcome
WHERE @any AND id = ANY (@ids) AND id BETWEEN @lowest AND @highest AND finished_at >= @since
  AND response_status = @response_status`

// keepFailed removes the deliveries that have no attempt that matches the filter.
func (db *DB) keepFailed(ctx context.Context, f inbox.Filter, messages []*inbox.MessageState) error {
	args := failedMatch(f, ledgerRange(messages))
	args["any"] = f.AnyAttempt && !failedOnly(f)
	return db.keepDeliveries(ctx, messages, readFailed, args)
}

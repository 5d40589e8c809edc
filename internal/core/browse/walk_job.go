package browse

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// walkChosen scans the deliveries that a job has changed or skipped, by message id. readChosen reads them for given
// messages. Without their range, it would scan all deliveries of the job for each page.
const (
	walkChosen = `
SELECT id, max(at),
       bool_or((@handler::bigint = 0 OR handler_id = @handler)
               AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))),
       count(*)
FROM (SELECT id, handler_id, at FROM job_delivery
      WHERE job_id = @job AND NOT @skipped AND id < @before AND id >= @first
      UNION ALL
      SELECT id, handler_id, at FROM job_skipped
      WHERE job_id = @job AND @skipped AND id < @before AND id >= @first
      ORDER BY id DESC LIMIT @step) AS j
GROUP BY id
ORDER BY id DESC`

	readChosen = `
SELECT id, handler_id FROM job_delivery
WHERE job_id = @job AND NOT @skipped AND id = ANY (@ids) AND id BETWEEN @lowest AND @highest
UNION ALL
SELECT id, handler_id FROM job_skipped
WHERE job_id = @job AND @skipped AND id = ANY (@ids) AND id BETWEEN @lowest AND @highest`
)

// stepChosen is like step, for messages with deliveries that the filter's job has changed or skipped.
func (db *DB) stepChosen(
	ctx context.Context, w walkArgs, f inbox.Filter,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	args := pg.WithReach(w.within, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "handler": w.handler, "job": f.Job, "skipped": f.Skipped, "step": w.step,
	})
	delete(args, "sources")
	return db.stepByLaterEvent(ctx, w, walkChosen, args)
}

// keepChosen removes the deliveries that the filter's job has not changed or, with f.Skipped, has not skipped.
func (db *DB) keepChosen(ctx context.Context, f inbox.Filter, messages []*inbox.MessageState) error {
	ids := pg.Column(messages, func(m **inbox.MessageState) int64 { return (*m).ID })
	return db.keepDeliveries(ctx, messages, readChosen, pgx.StrictNamedArgs{
		"job": f.Job, "skipped": f.Skipped, "ids": ids, "lowest": slices.Min(ids), "highest": slices.Max(ids),
	})
}

// keepDeliveries removes the deliveries that a statement doesn't return.
func (db *DB) keepDeliveries(
	ctx context.Context, messages []*inbox.MessageState, statement string, args pgx.StrictNamedArgs,
) error {
	rows, _ := db.pool.Query(ctx, statement, pg.Planned, args)
	kept, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.DeliveryID])
	if err != nil {
		return err
	}
	for _, m := range messages {
		m.Keep(func(id inbox.DeliveryID) bool { return slices.Contains(kept, id) })
	}
	return nil
}

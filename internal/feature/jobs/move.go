package jobs

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const linkMoved = `
INSERT INTO job_delivery (job_id, id, handler_id, claim_seq, replay_no)
SELECT @job, * FROM unnest(@ids::bigint[], @handlers::bigint[], @seqs::bigint[], @replays::integer[])`

// move applies the job's action to the selected deliveries that are unchanged, and links those to the job.
func (db *DB) move(ctx context.Context, tx pgx.Tx, j *inbox.Job, messages []inbox.JobMessage) (int, error) {
	moved, err := db.act(ctx, tx, j, messages)
	if err != nil || len(moved) == 0 {
		return 0, err
	}
	_, err = tx.Exec(ctx, linkMoved, pgx.StrictNamedArgs{
		"job":      j.ID,
		"ids":      pg.Column(moved, func(d *delivery.Changed) int64 { return d.Message }),
		"handlers": pg.Column(moved, func(d *delivery.Changed) int64 { return d.Handler }),
		"seqs":     pg.Column(moved, func(d *delivery.Changed) int64 { return d.ClaimSeq }),
		"replays":  pg.Column(moved, func(d *delivery.Changed) int32 { return d.ReplayNo }),
	})
	return len(moved), err
}

func (db *DB) act(
	ctx context.Context, tx pgx.Tx, j *inbox.Job, messages []inbox.JobMessage,
) ([]delivery.Changed, error) {
	request := delivery.Request{By: j.By, Job: j.ID}
	switch j.Action {
	case inbox.JobRetry:
		return db.deliveries.Retry(ctx, tx, request, shownOf(messages))
	case inbox.JobDone:
		return delivery.End(ctx, tx, request, shownOf(messages), endsFrom(j), inbox.Done)
	case inbox.JobDiscard:
		return delivery.End(ctx, tx, request, shownOf(messages), endsFrom(j), inbox.Discarded)
	}
	ids, _ := deliveriesOf(messages)
	if err := delivery.LockReplays(ctx, tx, ids...); err != nil {
		return nil, err
	}
	selection := &delivery.Selection{At: j.CreatedAt, ByFilter: j.Filter.Messages == nil}
	// With targets, the filter has the statuses of messages.
	if j.Targets == nil && !slices.Contains(j.Filter.Also, inbox.Discarded) {
		selection.Result = j.Filter.Status
	}
	replay := delivery.Replay{Request: request, Targets: targetsOf(messages), Selection: selection}
	created, _, err := db.deliveries.Replay(ctx, tx, replay)
	return created, err
}

// endsFrom returns the statuses that a selected delivery must still have when a done or discard reaches it.
func endsFrom(j *inbox.Job) []inbox.Status {
	return append([]inbox.Status{inbox.ManualRequired}, scanFilter(j).Also...)
}

func shownOf(messages []inbox.JobMessage) (shown []delivery.Shown) {
	for _, m := range messages {
		for _, item := range m.Items {
			id := inbox.DeliveryID{Message: m.ID, Handler: item.HandlerID}
			shown = append(shown, delivery.Shown{DeliveryID: id, ClaimSeq: item.ClaimSeq, ReceivedAt: m.ReceivedAt})
		}
	}
	return shown
}

func targetsOf(messages []inbox.JobMessage) (targets []delivery.Target) {
	for _, m := range messages {
		for _, item := range m.Items {
			targets = append(targets, delivery.Target{
				Message: m.ID, Handler: item.HandlerID, ReceivedAt: m.ReceivedAt,
				SourceID: m.SourceID, Lane: item.OrderingKey, Stopped: item.Stopped, ReplayNo: int32(item.ReplayNo),
			})
		}
	}
	return targets
}

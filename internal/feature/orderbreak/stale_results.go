package orderbreak

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file reports the repairs that have ended, whichever instance or release has sent them.

const (
	// settleRepairs gives a result to the repairs whose deliveries have finished in the usual way.
	settleRepairs = `
UPDATE repair AS p
SET ended_at = now(), result = CASE WHEN EXISTS (
        SELECT FROM outcome
        WHERE (id, handler_id, replay_no) = (p.id, p.handler_id, p.replay_no) AND ` + isAcceptance + `
          AND finished_at >= p.created_at - @slack::interval OFFSET 0
    ) THEN 'accepted' ELSE 'discarded' END
WHERE NOT counted AND result IS NULL
  AND NOT EXISTS (SELECT FROM delivery WHERE (id, handler_id, replay_no) = (p.id, p.handler_id, p.replay_no) OFFSET 0)`

	readAnyUncounted = `SELECT EXISTS (SELECT FROM repair WHERE NOT counted)`

	// readUnannounced has the same repair for a handler until that is marked, so a repeated notice has the same id.
	readUnannounced = `
SELECT DISTINCT ON (handler_id) id, handler_id, replay_no FROM repair AS p
WHERE NOT counted AND result = 'accepted'
  AND NOT EXISTS (SELECT FROM repair
                  WHERE handler_id = p.handler_id AND announced AND created_at > now() - @every::interval)
ORDER BY handler_id, ended_at, id`

	markAnnounced = `UPDATE repair SET announced = true WHERE (id, handler_id, replay_no) = (@id, @handler, @replay_no)`

	countRepairs = `UPDATE repair SET counted = true WHERE NOT counted AND result IS NOT NULL RETURNING handler_id, result`

	// forgetRepairs keeps a row as long as its message, whose timeline and replays need it.
	forgetRepairs = `
DELETE FROM repair AS p
WHERE counted AND created_at < now() - @every::interval
  AND NOT EXISTS (SELECT FROM inbox_message WHERE id = p.id AND received_at = p.received_at OFFSET 0)`

	noticeEvery = 7 * 24 * time.Hour
)

// reportResults sends the notices that are due, and counts the results.
func (r *Repairer) reportResults(ctx context.Context) error {
	var hasWork bool
	err := r.cfg.Pool.QueryRow(ctx, readAnyUncounted, pg.Planned).Scan(&hasWork)
	if err == nil && !hasWork {
		return nil
	}

	if err == nil {
		_, err = r.cfg.Pool.Exec(ctx, settleRepairs, pg.Planned, pgx.StrictNamedArgs{"slack": pg.LedgerSlack})
	}
	if err == nil {
		err = r.announce(ctx)
	}
	if err == nil {
		err = r.count(ctx)
	}
	if err != nil {
		return fmt.Errorf("report the results of repairs: %w", pg.MapError(err))
	}
	return nil
}

type repairID struct {
	inbox.DeliveryID
	ReplayNo int
}

func (r *Repairer) announce(ctx context.Context) error {
	rows, _ := r.cfg.Pool.Query(ctx, readUnannounced, pg.Planned, pgx.StrictNamedArgs{"every": noticeEvery})
	firsts, err := pgx.CollectRows(rows, pgx.RowToStructByPos[repairID])
	if err != nil {
		return err
	}

	for _, first := range firsts {
		h := r.cfg.Snapshot().Handler(first.Handler)
		if h == nil {
			continue
		}
		if err := r.cfg.Tell(ctx, noticeOf(h, first)); err != nil {
			return err
		}

		args := pgx.StrictNamedArgs{"id": first.Message, "handler": first.Handler, "replay_no": first.ReplayNo}
		if _, err := r.cfg.Pool.Exec(ctx, markAnnounced, pg.Planned, args); err != nil {
			return err
		}
	}
	return nil
}

func noticeOf(h *inbox.Handler, first repairID) inbox.Notice {
	return inbox.Notice{
		ID:   fmt.Sprintf("%s/%s/%d", inbox.NoticeHandlerRepaired, first.DeliveryID, first.ReplayNo),
		Type: inbox.NoticeHandlerRepaired, Handler: h.Name, Deliveries: []string{first.String()},
		Text: fmt.Sprintf("The handler %s had accepted an older event after message %s, which is the newest state of its "+
			"object. inboxd has sent that message again. An app that skips known event IDs ignores this repair, so check "+
			"that object in your app. Further repairs send no notice for a week.",
			h.Name, inbox.FormatMessage(first.Message)),
	}
}

func (r *Repairer) count(ctx context.Context) error {
	var (
		handler int64
		result  string
	)
	rows, _ := r.cfg.Pool.Query(ctx, countRepairs, pg.Planned)
	_, err := pgx.ForEachRow(rows, []any{&handler, &result}, func() error {
		if h := r.cfg.Snapshot().Handler(handler); h != nil {
			r.repairs.WithLabelValues(h.Name, result).Inc()
		}
		return nil
	})
	return err
}

func (r *Repairer) forgetOld(ctx context.Context) error {
	if _, err := r.cfg.Pool.Exec(ctx, forgetRepairs, pg.Planned, pgx.StrictNamedArgs{"every": noticeEvery}); err != nil {
		return fmt.Errorf("remove the repairs of removed messages: %w", pg.MapError(err))
	}
	return nil
}

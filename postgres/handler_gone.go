package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/pg"
)

const (
	// acceptedRecently scans the newest outcomes of all handlers, because outcomes have no index by handler. A
	// quiet handler's may not be among them. Its activity is written seconds late, so it serves only for long times.
	acceptedRecently = `
SELECT EXISTS (
    SELECT FROM (
        SELECT handler_id, result FROM outcome WHERE finished_at > now() - @within::interval
        ORDER BY finished_at DESC LIMIT 10000
    ) AS latest WHERE handler_id = @id AND result = 'DONE')
    OR EXISTS (SELECT FROM handler_activity
               WHERE handler_id = @id AND @pass_rejected::boolean AND done_at > now() - @within::interval)`

	pauseGone = `
UPDATE handler SET paused = true, pause_reason = @reason, updated_at = now()
WHERE id = @id AND updated_at = @updated AND NOT paused AND deleted_at IS NULL
RETURNING updated_at`
)

// PauseGone pauses a handler that has asked for no more messages, and sends a notice. It doesn't pause the handler if
// it has changed since h was read, or has accepted a message from any instance during the last within. It reports
// whether the caller should stop sending to the handler.
func (db *DB) PauseGone(
	ctx context.Context, h *inbox.Handler, within time.Duration, reason string,
) (gone bool, err error) {
	var accepted bool
	args := pgx.StrictNamedArgs{"id": h.ID, "within": within, "pass_rejected": h.PassRejected}
	err = db.pool.QueryRow(ctx, acceptedRecently, pg.Planned, args).Scan(&accepted)
	if err != nil || accepted {
		return false, pg.MapError(err)
	}
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		var at time.Time
		args := pgx.StrictNamedArgs{"id": h.ID, "updated": h.UpdatedAt, "reason": reason}
		if err := tx.QueryRow(ctx, pauseGone, args).Scan(&at); err != nil {
			return err
		}
		was := *h
		was.URL = inbox.MaskURL(h.URL, h.Credentials) // a handler from the snapshot has its complete URL
		paused := was
		paused.Paused = true
		by := pg.SystemActor
		by.Reason = reason
		err := pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.HandlerChange, Object: h.Name, Handler: h.ID,
			Before: auditHandler(&was, h.SecretInfo, h.Credentials),
			After:  auditHandler(&paused, h.SecretInfo, h.Credentials),
		})
		if err != nil {
			return err
		}
		db.notify(ctx, tx, inbox.Notice{
			ID:   fmt.Sprintf("%s/%d/%s", inbox.NoticeHandlerPaused, h.ID, at.UTC().Format(time.RFC3339Nano)),
			Type: inbox.NoticeHandlerPaused, Handler: h.Name,
			Text: fmt.Sprintf("%s is paused because %s. Its messages wait until you run inboxd handlers resume %s. If the "+
				"response was only about one message, add 410 to the handler's permanent statuses.", h.Name, reason, h.Name),
		})
		return nil
	})
	if errors.Is(err, pgx.ErrNoRows) {
		return true, nil // another instance or an operator changed it first
	}
	if err != nil {
		return false, fmt.Errorf("pause handler %q: %w", h.Name, pg.MapError(err))
	}
	return true, nil
}

package orderbreak

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	actionDismiss inbox.Action = "handler.dismiss_order"

	// dismissBreaks also ends the note on the provider's swaps.
	dismissBreaks = `
WITH breaks AS (
    DELETE FROM order_break
    WHERE handler_id = @handler AND broken_at <= coalesce(@until, now()) AND ` + inSources + `
    RETURNING id
), repairs AS (
    UPDATE repair SET broken_at = NULL, review_at = NULL
    WHERE handler_id = @handler AND broken_at <= coalesce(@until, now()) AND ` + inSources + `
    RETURNING id
), keys AS (
    DELETE FROM stale_key
    WHERE handler_id = @handler AND by_provider AND noted_at <= coalesce(@until, now()) AND ` + inSources + `
    RETURNING id
)
SELECT (SELECT count(*) FROM breaks) + (SELECT count(DISTINCT id) FROM repairs) + (SELECT count(*) FROM keys)`
)

// Dismiss stops reporting a handler's breaks that were found up to a time, or up to now if it is zero. It returns their
// number.
func Dismiss(
	ctx context.Context, pool pg.Pool, by inbox.Actor, within *inbox.Reach, h *inbox.Handler, until time.Time,
) (n int64, err error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{"handler": h.ID, "until": pg.OrNullTime(until)})
	delete(args, "handlers")

	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, lockSuspects); err != nil {
			return err
		}
		if err := tx.QueryRow(ctx, dismissBreaks, pg.Planned, args).Scan(&n); err != nil {
			return err
		}

		after := map[string]any{"messages": n}
		return pg.Audit(ctx, tx, by, pg.Change{Action: actionDismiss, Object: h.Name, Handler: h.ID, After: after})
	})
	if err != nil {
		return 0, fmt.Errorf("dismiss breaks of order: %w", pg.MapError(err))
	}
	return n, nil
}

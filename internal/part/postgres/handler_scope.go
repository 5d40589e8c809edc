package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// hasForeignDeliveries checks each group of statuses separately, so that each uses its partial index.
const hasForeignDeliveries = `
SELECT EXISTS (SELECT FROM delivery WHERE handler_id = @handler AND source_id <> ALL (@sources)
                                      AND status IN ('PENDING', 'FAILED'))
    OR EXISTS (SELECT FROM delivery WHERE handler_id = @handler AND source_id <> ALL (@sources)
                                      AND status = 'PROCESSING')
    OR EXISTS (SELECT FROM delivery WHERE handler_id = @handler AND source_id <> ALL (@sources)
                                      AND status = 'WAITING')
    OR EXISTS (SELECT FROM delivery WHERE handler_id = @handler AND source_id <> ALL (@sources)
                                      AND status = 'MANUAL_REQUIRED')`

// errForeignDeliveries rejects a change to a handler that still has deliveries from a source that the token can't
// access. A new URL would send another team's messages elsewhere, and a pause or a deletion would block them.
var errForeignDeliveries = &inbox.ConflictError{
	Detail: "The handler has unfinished deliveries from sources that the token isn't for. Wait until they have " +
		"finished, or use a token that includes these sources.",
}

// checkDeliveriesInReach returns an error if the handler has unfinished deliveries from sources that the actor can't
// see.
func checkDeliveriesInReach(ctx context.Context, conn pg.Conn, by inbox.Actor, handler int64) error {
	if by.Within == nil || by.Within.Sources == nil {
		return nil
	}
	// Most handlers have no deliveries at all. An apply would otherwise send thousands of ids for each of them.
	for _, allowed := range [][]int64{{}, by.Within.Sources} {
		var has bool
		args := pgx.StrictNamedArgs{"handler": handler, "sources": allowed}
		if err := conn.QueryRow(ctx, hasForeignDeliveries, pg.Planned, args).Scan(&has); err != nil {
			return fmt.Errorf("check for deliveries from other sources: %w", pg.MapError(err))
		}
		if !has {
			return nil
		}
	}
	return errForeignDeliveries
}

package orderbreak

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const readSwaps = `
SELECT handler_id, id, obstacle FROM stale_key
WHERE by_provider AND (given_up OR noted_at < now() - @patience::interval AND obstacle <> '') AND ` + inSources + `
  AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
ORDER BY noted_at DESC LIMIT @most`

const maxSwaps = 10_000 // of all handlers

// MeasureSwaps returns the provider's swaps that inboxd hasn't repaired, by handler.
func MeasureSwaps(ctx context.Context, conn pg.Conn, within *inbox.Reach) (map[int64]tally.Swaps, error) {
	var (
		handler int64
		latest  tally.Swaps
	)
	all := make(map[int64]tally.Swaps)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"patience": patience, "most": maxSwaps})
	rows, _ := conn.Query(ctx, readSwaps, pg.Planned, args)
	read, err := pgx.ForEachRow(rows, []any{&handler, &latest.State, &latest.Obstacle}, func() error {
		s, known := all[handler]
		if !known {
			s = latest
		}
		s.Count++
		all[handler] = s
		return nil
	})

	for handler, s := range all {
		s.AtLeast = read.RowsAffected() == maxSwaps
		all[handler] = s
	}
	return all, err
}

package orderbreak

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const readSwaps = `
SELECT handler_id, source_id, id, noted_at FROM stale_key
WHERE by_provider AND ` + inSources + `
  AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
ORDER BY noted_at DESC LIMIT @most`

const maxSwaps = 10_000 // of all handlers

// MeasureSwaps returns the provider's swaps that have overwritten a state, by handler.
func MeasureSwaps(ctx context.Context, conn pg.Conn, within *inbox.Reach) (map[int64]tally.Swaps, error) {
	var (
		handler, source int64
		latest          tally.Swaps
	)
	all := make(map[int64]tally.Swaps)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"most": maxSwaps})
	rows, _ := conn.Query(ctx, readSwaps, pg.Planned, args)
	read, err := pgx.ForEachRow(rows, []any{&handler, &source, &latest.State, &latest.Last}, func() error {
		s, known := all[handler]
		if !known {
			s = latest
		}
		s.Count++
		if !slices.Contains(s.Sources, source) {
			s.Sources = append(s.Sources, source)
		}
		all[handler] = s
		return nil
	})

	for handler, s := range all {
		s.AtLeast = read.RowsAffected() == maxSwaps
		all[handler] = s
	}
	return all, err
}

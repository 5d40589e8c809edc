package browse

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// A source counts as keyless if it has at least minKeySample messages, and its latest maxKeySample have no key.
const minKeySample, maxKeySample = 10, 100

// readKeyless has the form of readRecentTypes, for the same reasons. It ignores test events, because a sheet's sample
// doesn't show what the provider sends.
const readKeyless = `
SELECT s.id FROM unnest(@sources::bigint[]) AS s (id)
WHERE (SELECT count(*) >= @least AND count(ordering_key) = 0
       FROM (SELECT ordering_key, headers FROM inbox_message WHERE source_id = ANY (ARRAY [s.id])
             ORDER BY source_id DESC, id DESC LIMIT (SELECT @each::integer)) AS m
       WHERE NOT ` + pg.IsTest + `)`

// KeylessSources returns those of the sources whose latest messages all lack an ordering key.
func KeylessSources(ctx context.Context, conn pg.Conn, sources []int64) ([]int64, error) {
	args := pgx.StrictNamedArgs{"sources": sources, "least": minKeySample, "each": maxKeySample}
	rows, _ := conn.Query(ctx, readKeyless, pg.Planned, args)
	keyless, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, fmt.Errorf("read the recent ordering keys: %w", pg.MapError(err))
	}
	return keyless, nil
}

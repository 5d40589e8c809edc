package stats

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

// parameterRefusals are the statuses with which apps answer if a parameter is missing. A failure has 200 if the app
// has reported it in the body.
var parameterRefusals = []int{200, 400, 401, 403, 404, 422, 500}

// readRefusedHeaders is a separate statement, so that a lock on the messages delays health only if an app refuses one.
const readRefusedHeaders = `
SELECT f.handler_id, m.source_id, m.headers
FROM unnest(@handlers::bigint[], @ids::bigint[], @received::timestamptz[]) AS f (handler_id, id, received_at)
CROSS JOIN LATERAL (
    SELECT source_id, headers FROM inbox_message WHERE id = f.id AND received_at = f.received_at LIMIT 1
) AS m
ORDER BY f.id`

// droppedParameters returns, by handler id, what is missing in the query of a message that the handler has refused.
func (db *DB) droppedParameters(ctx context.Context, failures []failure) (map[int64]tally.Dropped, error) {
	refused := slices.DeleteFunc(slices.Clone(failures), func(f failure) bool {
		return !slices.Contains(parameterRefusals, f.ResponseStatus)
	})
	if len(refused) == 0 {
		return nil, nil
	}
	rows, _ := db.pool.Query(ctx, readRefusedHeaders, pg.Planned, pgx.StrictNamedArgs{
		"handlers": pg.Column(refused, func(f *failure) int64 { return f.HandlerID }),
		"ids":      pg.Column(refused, func(f *failure) int64 { return f.Message }),
		"received": pg.Column(refused, func(f *failure) time.Time { return f.ReceivedAt }),
	})
	var (
		handler, source int64
		headers         []byte
	)
	dropped := map[int64]tally.Dropped{}
	_, err := pgx.ForEachRow(rows, []any{&handler, &source, &headers}, func() error {
		var names []string
		for _, remark := range inbox.Headers(headers).Remarks() {
			if name, ok := providers.DroppedParameter(remark); ok {
				names = append(names, name)
			}
		}
		if names != nil {
			dropped[handler] = tally.Dropped{SourceID: source, Names: names}
		}
		return nil
	})
	return dropped, err
}

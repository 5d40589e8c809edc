package affected

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"

	"github.com/dustin/go-humanize/english"
)

// maxCounted limits each count, so that a large backlog doesn't delay a change.
const maxCounted = 10_000

// backlog is the unfinished deliveries of a handler.
type backlog struct {
	Handler             string
	AsProvider, Ordered bool
	Source              string // "" for all sources
	Deleted             bool   // the source
	Subscribed          bool   // the handler still has the source
	N                   int64

	// These settings of the source decide the kind of its key.
	Provider, Variant string
	Settings          []byte
	Queue             string
}

// changesOrder reports whether a change of the handler turns the order of the backlog's source on or off.
func (b backlog) changesOrder(catalog *providers.Catalog, before, after *inbox.Handler) bool {
	source := &inbox.Source{Provider: b.Provider, Variant: b.Variant, Settings: b.Settings, Queue: b.Queue}
	if catalog.KeyFit(source) == inbox.WideKey {
		return before.Orders(inbox.WideKey) != after.Orders(inbox.WideKey)
	}
	return before.HasOrder() != after.HasOrder()
}

// String returns a sentence with the number of deliveries.
func (b backlog) String() string {
	from := ""
	if b.Source != "" {
		from = " from the source " + b.Source
	}
	return fmt.Sprintf("The handler %s has %s%s.",
		b.Handler, count(b.N, "unfinished delivery", "unfinished deliveries"), from)
}

func count(n int64, one, many string) string {
	text := english.Plural(int(n), one, many)
	if n >= maxCounted {
		return "at least " + text
	}
	return text
}

const (
	selectBacklog = `
SELECT h.name, h.as_provider, d.ordered, s.name, s.deleted_at IS NOT NULL,
       h.sources && ARRAY [s.name, '*'], d.n, s.provider, s.variant, s.settings, s.queue`

	ofSource = selectBacklog + `
FROM source AS s
JOIN handler AS h ON h.deleted_at IS NULL AND (@handlers::bigint[] IS NULL OR h.id = ANY (@handlers))
 AND (h.sources && ARRAY [s.name, '*'] OR h.id IN (SELECT handler_id FROM signed_backlog WHERE source_id = @source))
CROSS JOIN LATERAL (
    SELECT count(*) AS n, count(ordering_key) > 0 AS ordered
    FROM (SELECT ordering_key FROM ` + pg.UnfinishedOfH + ` AS d WHERE source_id = s.id LIMIT @most) AS d
) AS d
WHERE s.id = @source AND d.n > 0 ORDER BY h.name`

	ofHandler = selectBacklog + `
FROM handler AS h
CROSS JOIN LATERAL (
    SELECT source_id, count(*) AS n, count(ordering_key) > 0 AS ordered
    FROM (SELECT source_id, ordering_key FROM ` + pg.UnfinishedOfH + ` AS d LIMIT @most) AS d
    GROUP BY source_id
) AS d
JOIN source AS s ON s.id = d.source_id
WHERE h.id = @handler ORDER BY s.name, s.id`

	// expired counts whole days, as retention does.
	expired = `
SELECT count(*) FROM (
    SELECT FROM inbox_message
    WHERE source_id = @source
      AND received_at < ((now() AT TIME ZONE 'UTC')::date - @days::integer)::timestamp AT TIME ZONE 'UTC'
    LIMIT @most
) AS m`
)

func backlogsOfSource(ctx context.Context, conn pg.Conn, within *inbox.Reach, source int64) ([]backlog, error) {
	var handlers []int64
	if within != nil {
		handlers = within.Handlers
	}
	return readBacklogs(ctx, conn, ofSource, pgx.StrictNamedArgs{"source": source, "handlers": handlers})
}

func backlogsOfHandler(ctx context.Context, conn pg.Conn, handler int64) ([]backlog, error) {
	return readBacklogs(ctx, conn, ofHandler, pgx.StrictNamedArgs{"handler": handler})
}

func readBacklogs(ctx context.Context, conn pg.Conn, statement string, args pgx.StrictNamedArgs) ([]backlog, error) {
	args["most"] = maxCounted
	rows, _ := conn.Query(ctx, statement, pg.Planned, args)
	backlogs, err := pgx.CollectRows(rows, pgx.RowToStructByPos[backlog])
	return backlogs, pg.MapError(err)
}

func countExpired(ctx context.Context, conn pg.Conn, source int64, days int) (n int64, err error) {
	args := pgx.StrictNamedArgs{"source": source, "days": days, "most": maxCounted}
	err = conn.QueryRow(ctx, expired, pg.Planned, args).Scan(&n)
	return n, pg.MapError(err)
}

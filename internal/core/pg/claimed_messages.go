package pg

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// readMessages looks up each message by its primary key. LATERAL with LIMIT keeps the planner from scanning a
// partition that has no statistics yet. The range of days is part of the text, so that the cached plan has only their
// partitions. With parameters, PostgreSQL would plan each time, which takes five times as long as reading a message.
const readMessages = `
SELECT m.*
FROM unnest((SELECT @ids::bigint[]), (SELECT @received::timestamptz[])) AS wanted (id, received_at)
CROSS JOIN LATERAL (
    SELECT %s FROM inbox_message
    WHERE id = wanted.id AND received_at = wanted.received_at
      AND received_at >= '%s 00:00Z' AND received_at < '%s 00:00Z' LIMIT 1
) AS m`

// QueryMessages reads columns of the claimed messages. There must be at least one claim.
func QueryMessages(ctx context.Context, conn Conn, columns string, claims []inbox.Claim) (pgx.Rows, error) {
	return QueryMessagesWith(ctx, conn, columns, pgx.StrictNamedArgs{}, claims)
}

// QueryMessagesWith is like QueryMessages, for columns that have arguments. It adds its own arguments to args.
func QueryMessagesWith(
	ctx context.Context, conn Conn, columns string, args pgx.StrictNamedArgs, claims []inbox.Claim,
) (pgx.Rows, error) {
	ids := make([]int64, len(claims))
	received := make([]time.Time, len(claims))
	for i, c := range claims {
		ids[i] = c.Message
		received[i] = c.ReceivedAt
	}
	first := slices.MinFunc(received, time.Time.Compare).UTC()
	last := slices.MaxFunc(received, time.Time.Compare).UTC()
	from := first.Format(time.DateOnly)
	to := last.AddDate(0, 0, 1).Format(time.DateOnly)
	args["ids"] = ids
	args["received"] = received
	return QueryKept(ctx, conn, fmt.Sprintf(readMessages, columns, from, to), args)
}

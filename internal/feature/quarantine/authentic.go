package quarantine

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

// authenticReasons are those for which a request is quarantined after it has passed verification.
var authenticReasons = []string{
	inbox.DifferentBody, inbox.SourceDisabled, inbox.Repeated, RefusedByDatabase, tally.TooManyItems,
	string(providers.MalformedBody), string(providers.NoMessageID),
}

const countAuthentic = `
SELECT count(*) FROM quarantine WHERE source_id = @source AND (refused_for = ANY (@reasons) OR held OR passes)`

// CountAuthentic counts a source's quarantined requests that are known to come from its sender: those that were
// verified, those that the Reviewer found to pass now, and messages from a queue. Anybody can have sent the others.
func CountAuthentic(ctx context.Context, conn pg.Conn, source int64) (n int64, err error) {
	args := pgx.StrictNamedArgs{"source": source, "reasons": authenticReasons}
	if err := conn.QueryRow(ctx, countAuthentic, pg.Planned, args).Scan(&n); err != nil {
		return 0, fmt.Errorf("count authentic requests in the quarantine: %w", pg.MapError(err))
	}
	return n, nil
}

package copyhold

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// watchTime covers two reports of an instance.
const watchTime = 12 * time.Second

// readUse returns the latest report, and whether an instance may be connected. Behind a pooler, it may share this very
// session, so a recent report counts too.
const readUse = `
SELECT coalesce(i.name, ''), coalesce(i.reported_at::text, ''), others OR (i.reported_at > now() - $1::interval) IS TRUE
FROM (SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()))
     AS sessions (others)
LEFT JOIN (SELECT * FROM instance ORDER BY reported_at DESC LIMIT 1) AS i ON true`

// checkUnused fails if an instance reports while it watches. A stored report proves nothing, because a copy has those
// of production. A session alone doesn't either, because it may be an app's, or one that a pooler keeps.
func checkUnused(ctx context.Context, conn pg.Conn) error {
	var first *string
	for began := time.Now(); ; {
		var (
			instance, at string
			mayBeUsed    bool
		)
		if err := conn.QueryRow(ctx, readUse, watchTime).Scan(&instance, &at, &mayBeUsed); err != nil {
			return fmt.Errorf("look for running instances: %w", pg.MapError(err))
		}
		if first == nil {
			first = &at
		}
		switch {
		case at != *first && instance != "":
			return fmt.Errorf("the instance %q is using this database, so it may be production; check the URL, or stop "+
				"the copy's instances first", instance)
		case !mayBeUsed || time.Since(began) > watchTime:
			return nil
		case !periodic.Sleep(ctx, time.Second):
			return ctx.Err()
		}
	}
}

package pg

import (
	"context"
	"fmt"
)

// Limit is a limit on the number of connections.
type Limit struct {
	Name    string
	Allowed int
}

// readConnectionLimit follows PostgreSQL, where -1 means no limit, and only max_connections limits a superuser.
const readConnectionLimit = `
SELECT name, allowed
FROM pg_roles AS r, pg_database AS d, LATERAL (VALUES
    ('the CONNECTION LIMIT of the role', CASE WHEN NOT rolsuper THEN rolconnlimit END),
    ('the CONNECTION LIMIT of the database', CASE WHEN NOT rolsuper THEN datconnlimit END),
    ('max_connections',
     current_setting('max_connections')::integer - current_setting('superuser_reserved_connections')::integer)
) AS l (name, allowed)
WHERE r.rolname = session_user AND d.datname = current_database() AND allowed >= 0
ORDER BY allowed LIMIT 1`

// ConnectionLimit returns the lowest of the server's limits for the session's role. It can't see that of a pooler.
func ConnectionLimit(ctx context.Context, conn Conn) (l Limit, err error) {
	if err = conn.QueryRow(ctx, readConnectionLimit, Planned).Scan(&l.Name, &l.Allowed); err != nil {
		return l, fmt.Errorf("read the limit on connections: %w", MapError(err))
	}
	return l, nil
}

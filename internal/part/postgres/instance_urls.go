package postgres

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// maxSessionName is the length to which PostgreSQL truncates application_name.
const maxSessionName = 63

// listenerName returns the application_name of an instance's sessions. A command on the same machine uses it to find
// the instance's public listener.
func listenerName(url, host string) string {
	name := "inboxd at " + url + " on " + host
	return name[:min(len(name), maxSessionName)]
}

// Announce puts this instance's public listener into the application_name of all future sessions, unless the database
// URL sets that name.
func (db *DB) Announce(url, host string) { db.announced.Store(new(listenerName(url, host))) }

// readListeners considers only sessions of the same role, because any client can choose any application_name.
const readListeners = `
SELECT DISTINCT application_name, split_part(application_name, ' ', 3) FROM pg_stat_activity
WHERE datname = current_database() AND usename = current_user AND application_name LIKE 'inboxd at http%' ORDER BY 1`

// Listeners returns the URLs of the public listeners of the instances that run on a host.
func (db *DB) Listeners(ctx context.Context, host string) (urls []string, err error) {
	rows, _ := db.pool.Query(ctx, readListeners, pg.Planned)
	var name, url string
	_, err = pgx.ForEachRow(rows, []any{&name, &url}, func() error {
		if name == listenerName(url, host) && !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("find running instances: %w", pg.MapError(err))
	}
	return urls, nil
}

package quarantine

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// trimSources shares a source's limits equally among the reasons, and keeps the newest requests of each. So a flood
	// of one reason can't evict the requests of another. Requests to a disabled source are authentic, and have the
	// whole limits to themselves.
	trimSources = `
WITH kept AS (
    SELECT id, source_id, size, refused_for = @disabled AS disabled,
           greatest(row_number() OVER newest / @count::float8, sum(size) OVER newest / @bytes::float8) AS share
    FROM (SELECT id, source_id, refused_for,
                 octet_length(body) + octet_length(headers) + coalesce(octet_length(sealed), 0) AS size
          FROM quarantine WHERE source_id = ANY (@sources) AND NOT held AND ` + isRefused + `) AS q
    WINDOW newest AS (PARTITION BY source_id, refused_for ORDER BY id DESC)
), counted AS (
    SELECT id, row_number() OVER fair AS n, sum(size) OVER fair AS bytes
    FROM kept WINDOW fair AS (PARTITION BY source_id, disabled ORDER BY share, id DESC)
)
DELETE FROM quarantine AS q USING counted AS c
WHERE q.id = c.id AND (c.n > @count OR c.bytes > @bytes) AND q.` + isRefused

	// trimOld checks the reason again when it deletes, as trimSources does, because Accept may change it meanwhile.
	trimOld = `
DELETE FROM quarantine
WHERE ` + isRefused + ` AND id = ANY (ARRAY (
    SELECT id FROM quarantine WHERE ` + isRefused + ` AND NOT held AND received_at < now() - @age::interval
    ORDER BY received_at LIMIT @page))`

	// trimDifferent gives acknowledged requests the retention of their source's messages.
	trimDifferent = `
DELETE FROM quarantine
WHERE id = ANY (ARRAY (
    SELECT q.id FROM source AS s
    CROSS JOIN LATERAL (SELECT id FROM quarantine
                        WHERE source_id = s.id AND ` + isDifferent + ` AND NOT held
                          AND received_at < now() - make_interval(days => s.message_days)
                        ORDER BY received_at LIMIT @page) AS q
    WHERE s.message_days > 0
    LIMIT @page))`
)

// trimPage is the number of requests that one statement deletes or re-encrypts.
const trimPage = 1000

// TrimQuarantine deletes the given sources' refused requests that exceed the limits, and every source's requests that
// have expired.
func (db *DB) TrimQuarantine(ctx context.Context, sources []int64, limits inbox.QuarantineLimits) error {
	var err error
	if len(sources) > 0 {
		_, err = db.pool.Exec(ctx, trimSources, pg.Planned, pgx.StrictNamedArgs{
			"sources": sources, "count": limits.Count, "bytes": limits.Bytes, "disabled": inbox.SourceDisabled,
		})
	}
	if err == nil {
		err = db.deletePages(ctx, trimOld, pgx.StrictNamedArgs{"page": trimPage, "age": limits.Age})
	}
	if err == nil {
		err = db.deletePages(ctx, trimDifferent, pgx.StrictNamedArgs{"page": trimPage})
	}
	if err != nil {
		return fmt.Errorf("trim the quarantine: %w", pg.MapError(err))
	}
	return nil
}

// deletePages repeats a statement until it deletes less than a page.
func (db *DB) deletePages(ctx context.Context, statement string, args pgx.StrictNamedArgs) error {
	for {
		tag, err := db.pool.Exec(ctx, statement, pg.Planned, args)
		if err != nil || tag.RowsAffected() < trimPage {
			return err
		}
	}
}

package orderbreak

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const readMessages = `
SELECT m.id, m.content_type, m.headers, m.body
FROM unnest(@ids::bigint[], @received::timestamptz[]) AS g (id, received_at)
CROSS JOIN LATERAL (SELECT * FROM inbox_message WHERE id = g.id AND received_at = g.received_at LIMIT 1) AS m`

// addOwnKeys sets the own keys of the messages that are close in time to another, or swapped with it.
func addOwnKeys(ctx context.Context, conn pg.Conn, ownKey func(*inbox.Message) string, all []acceptance) error {
	wanted := slices.DeleteFunc(slices.Clone(all), func(a acceptance) bool {
		return !slices.ContainsFunc(all, func(b acceptance) bool {
			return a.Message != b.Message && (areTogether(a, b) || wereSentSwapped(a, b))
		})
	})
	if ownKey == nil || len(wanted) == 0 {
		return nil
	}
	var m inbox.Message
	rows, _ := conn.Query(ctx, readMessages, pg.Planned, pgx.StrictNamedArgs{
		"ids":      pg.Column(wanted, func(a *acceptance) int64 { return a.Message }),
		"received": pg.Column(wanted, func(a *acceptance) time.Time { return a.ReceivedAt }),
	})
	_, err := pgx.ForEachRow(rows, []any{&m.ID, &m.ContentType, (*[]byte)(&m.Headers), &m.Body}, func() error {
		all[slices.IndexFunc(all, func(a acceptance) bool { return a.Message == m.ID })].OwnKey = ownKey(&m)
		return nil
	})
	return err
}

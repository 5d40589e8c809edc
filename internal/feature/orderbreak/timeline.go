package orderbreak

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// ofKey has the messages n with the key of the message m. Its callers give a range on (ordering_key, id), so that
	// only the index of ordering keys provides the order. A message without a tenant may be any tenant's.
	ofKey = `
        SELECT id, message_id, received_at, event_time, message_type, ` + fetchedHeaders + ` FROM inbox_message AS n
        WHERE n.source_id + 0 = m.source_id AND (nullif(n.tenant, '') <> nullif(m.tenant, '')) IS NOT TRUE AND `
	afterM = `(n.ordering_key, n.id) > (m.ordering_key, m.id) AND n.ordering_key <= m.ordering_key`

	// fetchedHeaders is a column that is NULL unless a gap check has stored the message.
	fetchedHeaders = `CASE WHEN ` + pg.IsFetched + ` THEN headers END AS fetched_headers`

	// isAcceptance is true of an outcome that the handler has answered. An operator's DONE has no claim.
	isAcceptance = `result = 'DONE' AND claim_token IS NOT NULL`

	readNeighbours = `
SELECT n.id, n.message_id, o.handler_id, n.event_time, n.received_at, n.fetched_headers, o.finished_at, o.is_automatic
FROM (SELECT * FROM inbox_message WHERE id = @id AND received_at = @received_at) AS m
CROSS JOIN LATERAL (
    (` + ofKey + afterM + ` ORDER BY n.ordering_key, n.id LIMIT 200)
    UNION ALL
    (` + ofKey + `(n.ordering_key, n.id) <= (m.ordering_key, m.id) AND n.ordering_key >= m.ordering_key
     ORDER BY n.ordering_key DESC, n.id DESC LIMIT 200)
) AS n
CROSS JOIN LATERAL (
    SELECT handler_id, finished_at, ` + isAutomatic + ` AS is_automatic FROM outcome AS o
    WHERE id = n.id AND finished_at >= n.received_at - @slack::interval AND ` + isAcceptance + ` OFFSET 0
) AS o`
)

// Explain adds to each acceptance in a timeline whether the handler had accepted a newer message of the object before.
// It compares the 200 messages of the ordering key on each side.
func Explain(ctx context.Context, conn pg.Conn, t *inbox.Timeline) error {
	unexplained := func(e inbox.Event) bool { return e.Kind == inbox.EventDone && e.Detail == "" }
	if t.Message.OrderingKey == "" || !slices.ContainsFunc(t.Events, unexplained) {
		return nil
	}
	rows, _ := conn.Query(ctx, readNeighbours, pg.Planned, pgx.StrictNamedArgs{
		"id": t.Message.ID, "received_at": t.Message.ReceivedAt, "slack": pg.LedgerSlack,
	})
	all, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (a acceptance, err error) {
		err = row.Scan(&a.Message, &a.MessageID, &a.Handler, pg.Nullable(&a.EventTime), &a.ReceivedAt,
			(*[]byte)(&a.Fetched), &a.At, &a.IsAutomatic)
		return a, err
	})
	if err != nil {
		return fmt.Errorf("compare the order of messages: %w", pg.MapError(err))
	}
	for i, e := range t.Events {
		own := slices.IndexFunc(all, func(a acceptance) bool {
			return a.Message == t.Message.ID && a.Handler == e.Delivery.Handler && a.At.Equal(e.At)
		})
		if unexplained(e) && own >= 0 {
			t.Events[i].Detail = explain(all[own], all)
		}
	}
	return nil
}

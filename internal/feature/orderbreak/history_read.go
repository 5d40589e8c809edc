package orderbreak

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// maxEvents limits the messages that are read of a key, and of a customer.
const maxEvents = 200

const (
	// eventColumns are those of a message n and its acceptances o that scanEvent reads.
	eventColumns = `n.id, n.message_id, n.message_type, n.event_time, n.received_at, n.source_id,
       coalesce(n.ordering_key, ''), n.content_type, n.headers, n.body, ` + pg.IsFetched + `,
       o.first_at, o.last_at, EXISTS (SELECT FROM erased_message WHERE id = n.id OFFSET 0),
       EXISTS (SELECT FROM delivery
               WHERE (id, handler_id) = (n.id, @handler)
                 AND (status || '' <> 'MANUAL_REQUIRED'
                      OR (SELECT when_parked FROM handler WHERE id = @handler) <> 'skip') OFFSET 0)`

	// withAcceptances joins the acceptances o of a message n.
	withAcceptances = `
CROSS JOIN LATERAL (
    SELECT min(finished_at) AS first_at, max(finished_at) AS last_at FROM outcome
    WHERE id = n.id AND handler_id = @handler AND finished_at >= n.received_at - @slack::interval
      AND ` + isAcceptance + `
) AS o`

	// readKey has the newest messages n with the key of the message m. The range on (ordering_key, id) leaves only the
	// index of ordering keys to provide the order. A message without a tenant may be any tenant's.
	readKey = `
SELECT ` + eventColumns + `
FROM (SELECT source_id, tenant, ordering_key FROM inbox_message
      WHERE id = @id AND received_at = @received_at LIMIT 1) AS m
CROSS JOIN LATERAL (
    SELECT * FROM inbox_message AS n
    WHERE (n.ordering_key, n.id) > (m.ordering_key, 0) AND n.ordering_key <= m.ordering_key
      AND n.source_id + 0 = m.source_id AND (nullif(n.tenant, '') <> nullif(m.tenant, '')) IS NOT TRUE
    ORDER BY n.ordering_key DESC, n.id DESC LIMIT @most
) AS n` + withAcceptances

	// readSource also checks that the key's own messages can be found by their customer. If they can't, neither can the
	// customer's others: a release without the sheet's lookup keys has stored them, or the sheet lacks that key. An
	// indexing goes from the newest message to the oldest.
	readSource = `
SELECT EXISTS (SELECT FROM gap_check WHERE source_id = @source AND status = 'running' AND store),
       @customer::text <> '' AND EXISTS (
           SELECT FROM lookup_indexing
           WHERE source_id = @source AND finished_at IS NULL AND (reached < @since) IS NOT TRUE),
       EXISTS (SELECT FROM unnest(@indexed::bigint[]) AS e (id)
               WHERE NOT EXISTS (SELECT FROM lookup_value WHERE id = e.id AND value = @customer OFFSET 0))`

	// readCustomer also goes by the ordering key, because a lookup value that equals it may not be stored. No index
	// matches its other conditions, or PostgreSQL might read the whole primary key.
	readCustomer = `
SELECT ` + eventColumns + `
FROM ((SELECT id, received_at FROM lookup_value
       WHERE value = @customer AND source_id = @source AND received_at >= @since ORDER BY id DESC LIMIT @most)
      UNION
      (SELECT id, received_at FROM inbox_message
       WHERE (ordering_key, id) > (@customer::text, 0) AND ordering_key <= @customer
         AND source_id + 0 = @source AND received_at + interval '0' >= @since
       ORDER BY ordering_key DESC, id DESC LIMIT @most)) AS found
CROSS JOIN LATERAL (
    SELECT * FROM inbox_message WHERE id = found.id AND received_at = found.received_at LIMIT 1
) AS n` + withAcceptances + `
WHERE found.id <> ALL (@known::bigint[])`
)

// keyRef names an ordering key at a handler, by any message that has the key.
type keyRef struct {
	handler, message int64
	receivedAt       time.Time // the message's
}

// readHistory fetches the newest events of a key. sheet is that of its source.
func readHistory(ctx context.Context, conn pg.Conn, sheet *providers.States, key keyRef) (history, error) {
	h := history{sheet: sheet, handler: key.handler}
	rows, _ := pg.QueryKept(ctx, conn, readKey, pgx.StrictNamedArgs{
		"handler": key.handler, "id": key.message, "received_at": key.receivedAt,
		"most": maxEvents + 1, "slack": pg.LedgerSlack,
	})
	events, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (event, error) {
		e, m, err := scanEvent(row, sheet)
		h.source = m.SourceID
		h.orderingKey = m.OrderingKey
		return e, err
	})

	slices.Reverse(events)
	h.events = events
	h.isTruncated = len(events) > maxEvents
	return h, err
}

// readDecisions decides about the overwritten states of a key. It reads their surroundings only if there are any.
func readDecisions(ctx context.Context, conn pg.Conn, h history, again []int64) ([]decision, error) {
	overwrites := h.overwrites(again)
	if len(overwrites) == 0 {
		return nil, nil
	}

	// That is the oldest state of the newest object. The states of other objects are withheld because of it.
	around, err := readSurroundings(ctx, conn, h, overwrites[0].state)
	if err != nil {
		return nil, err
	}
	return h.decide(around, again), nil
}

// readSurroundings fetches the facts about the source, and about the customer since the day before a state.
func readSurroundings(ctx context.Context, conn pg.Conn, h history, state event) (around surroundings, err error) {
	since := state.Time.Add(-planChange)

	var indexed []int64
	for _, e := range h.events {
		hasValue := e.Customer != "" && e.Customer == state.Customer && e.Customer != h.orderingKey
		if hasValue && e.ReceivedAt.After(since) {
			indexed = append(indexed, e.Message)
		}
	}
	var lacksValues bool
	err = conn.QueryRow(ctx, readSource, pg.Planned, pgx.StrictNamedArgs{
		"source": h.source, "customer": state.Customer, "since": since, "indexed": indexed,
	}).Scan(&around.hasGapCheck, &around.isIndexing, &lacksValues)
	if err != nil || state.Customer == "" {
		return around, err
	}

	rows, _ := pg.QueryKept(ctx, conn, readCustomer, pgx.StrictNamedArgs{
		"source": h.source, "customer": state.Customer, "since": since, "most": maxEvents + len(h.events) + 1,
		"handler": h.handler, "slack": pg.LedgerSlack,
		"known": pg.Column(h.events, func(e *event) int64 { return e.Message }),
	})
	found, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (event, error) {
		e, _, err := scanEvent(row, h.sheet)
		return e, err
	})
	around.isIncomplete = lacksValues || len(found) > maxEvents

	// Lemon Squeezy counts customers and orders alike, so a value may be another object's id.
	around.ofCustomer = slices.DeleteFunc(found, func(e event) bool { return e.Customer != state.Customer })
	return around, err
}

// scanEvent reads eventColumns.
func scanEvent(row pgx.CollectableRow, sheet *providers.States) (e event, m inbox.Message, err error) {
	var isFetched bool
	err = row.Scan(
		&m.ID, &m.MessageID, &m.MessageType, pg.Nullable(&m.EventTime), &m.ReceivedAt, &m.SourceID,
		&m.OrderingKey, &m.ContentType, (*[]byte)(&m.Headers), &m.Body, &isFetched,
		pg.Nullable(&e.FirstAcceptedAt), pg.Nullable(&e.AcceptedAt), &e.IsErased, &e.IsQueued,
	)
	if err != nil {
		return e, m, err
	}

	e.Subject = sheet.Read(&m)
	e.Message = m.ID
	e.MessageID = m.MessageID
	e.Type = m.MessageType
	e.Time = m.EventTime
	e.ReceivedAt = m.ReceivedAt
	e.IsState = sheet.Carries(m.MessageType)
	if isFetched {
		e.Fetched = m.Headers
	}
	return e, m, nil
}

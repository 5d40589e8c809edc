package neweststate

import (
	"context"
	"fmt"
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
       now(), o.first_claim, o.first_at, o.last_at, coalesce(o.first_end < o.last_at, false),
       EXISTS (SELECT FROM erased_message WHERE id = n.id OFFSET 0),
       EXISTS (SELECT FROM delivery
               WHERE (id, handler_id) = (n.id, @handler)
                 AND (status || '' <> 'MANUAL_REQUIRED'
                      OR (SELECT when_parked FROM handler WHERE id = @handler) <> 'skip') OFFSET 0)`

	// withAcceptances joins the acceptances o of a message n. An operator's DONE has no claim, and is no acceptance.
	withAcceptances = `
CROSS JOIN LATERAL (
    SELECT min(claimed_at) FILTER (WHERE result = 'DONE' AND claim_token IS NOT NULL) AS first_claim,
           min(finished_at) FILTER (WHERE result = 'DONE' AND claim_token IS NOT NULL) AS first_at,
           max(finished_at) FILTER (WHERE result = 'DONE' AND claim_token IS NOT NULL) AS last_at,
           min(finished_at) AS first_end
    FROM outcome WHERE id = n.id AND handler_id = @handler AND finished_at >= n.received_at - @slack::interval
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

// Key names an ordering key at a handler, by any message that has the key.
type Key struct {
	Handler, Message int64
	ReceivedAt       time.Time // the message's
}

// Read fetches the facts of a key. states are those of its source, and may be nil. If the key is in order, Read leaves
// out the facts about the customer and the source. again is as in Request.
func Read(ctx context.Context, conn pg.Conn, states *providers.States, key Key, again ...int64) (Facts, error) {
	return read(ctx, conn, states, key, func(f Facts) Event {
		return Decide(f, Request{ByOperator: true, Again: again}).State
	})
}

// ReadAttempt fetches the facts for Review. key must have the message that the repair has sent.
func ReadAttempt(ctx context.Context, conn pg.Conn, states *providers.States, key Key) (Facts, error) {
	return read(ctx, conn, states, key, func(f Facts) Event {
		repeated, _ := f.event(key.Message)
		return repeated
	})
}

// read fetches the events of a key, and the surroundings of the state that choose returns.
func read(
	ctx context.Context, conn pg.Conn, states *providers.States, key Key, choose func(Facts) Event,
) (Facts, error) {
	r := reader{conn: conn, handler: key.Handler, States: states}
	if states == nil || states.KeyChosen {
		return r.Facts, nil
	}

	err := r.readKey(ctx, key)
	if err == nil {
		err = r.readSurroundings(ctx, choose(r.Facts))
	}
	if err != nil {
		return Facts{}, fmt.Errorf("read the events with the key of message %d: %w", key.Message, pg.MapError(err))
	}
	return r.Facts, nil
}

type reader struct {
	Facts

	conn            pg.Conn
	handler, source int64
	orderingKey     string
}

func (r *reader) readKey(ctx context.Context, key Key) error {
	rows, _ := pg.QueryKept(ctx, r.conn, readKey, pgx.StrictNamedArgs{
		"handler": key.Handler, "id": key.Message, "received_at": key.ReceivedAt,
		"most": maxEvents + 1, "slack": pg.LedgerSlack,
	})
	events, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (e Event, err error) {
		m, err := r.scanEvent(row, &e)
		r.source = m.SourceID
		r.orderingKey = m.OrderingKey
		return e, err
	})
	slices.Reverse(events)
	r.Events = events
	r.IsIncomplete = len(events) == 0 || len(events) > maxEvents
	return err
}

// readSurroundings adds the facts about the source, and about the customer of a state, which may be zero.
func (r *reader) readSurroundings(ctx context.Context, state Event) error {
	if state.Message == 0 {
		return nil
	}
	since := state.Time.Add(-planChange)

	var indexed []int64
	for _, e := range r.Events {
		hasValue := e.Customer != "" && e.Customer == state.Customer && e.Customer != r.orderingKey
		if hasValue && e.ReceivedAt.After(since) {
			indexed = append(indexed, e.Message)
		}
	}
	var lacksValues bool
	err := r.conn.QueryRow(ctx, readSource, pg.Planned, pgx.StrictNamedArgs{
		"source": r.source, "customer": state.Customer, "since": since, "indexed": indexed,
	}).Scan(&r.HasGapCheck, &r.IsIndexing, &lacksValues)
	if err != nil || state.Customer == "" {
		return err
	}

	rows, _ := pg.QueryKept(ctx, r.conn, readCustomer, pgx.StrictNamedArgs{
		"source": r.source, "customer": state.Customer, "since": since, "most": maxEvents + len(r.Events) + 1,
		"handler": r.handler, "slack": pg.LedgerSlack,
		"known": pg.Column(r.Events, func(e *Event) int64 { return e.Message }),
	})
	found, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (e Event, err error) {
		_, err = r.scanEvent(row, &e)
		return e, err
	})
	r.IsIncomplete = r.IsIncomplete || lacksValues || len(found) > maxEvents

	// Lemon Squeezy counts customers and orders alike, so a value may be another object's id.
	r.OfCustomer = slices.DeleteFunc(found, func(e Event) bool { return e.Customer != state.Customer })
	return err
}

// scanEvent reads eventColumns into e.
func (r *reader) scanEvent(row pgx.CollectableRow, e *Event) (inbox.Message, error) {
	var (
		m         inbox.Message
		isFetched bool
	)
	columns := []any{
		&m.ID, &m.MessageID, &m.MessageType, pg.Nullable(&m.EventTime), &m.ReceivedAt, &m.SourceID,
		&m.OrderingKey, &m.ContentType, (*[]byte)(&m.Headers), &m.Body, &isFetched,
		&r.Now, pg.Nullable(&e.FirstClaimedAt), pg.Nullable(&e.FirstAcceptedAt), pg.Nullable(&e.AcceptedAt),
		&e.IsRepeat, &e.IsErased, &e.IsQueued,
	}
	if err := row.Scan(columns...); err != nil {
		return m, err
	}

	e.Subject = r.States.Read(&m)
	e.Message = m.ID
	e.MessageID = m.MessageID
	e.Type = m.MessageType
	e.Time = m.EventTime
	e.ReceivedAt = m.ReceivedAt
	e.IsState = r.States.Carries(m.MessageType)
	if isFetched {
		e.Fetched = m.Headers
	}
	return m, nil
}

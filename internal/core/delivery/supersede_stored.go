package delivery

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The insert gives a delivery its state key. This file reads the key from the stored message for all other deliveries:
// replays, and those that are older than the handler's latest_only or come from an earlier release.

// storedState is a stored message as the state of an object at a handler.
type storedState struct {
	ObjectID
	state
	lane string // the lane that a new delivery would join
	had  bool   // the handler has, or has had, a delivery of the message
}

func objectsOf(states []storedState) []ObjectID {
	return pg.Column(states, func(st *storedState) ObjectID { return st.ObjectID })
}

const (
	givenMessages = `
FROM unnest(@ids::bigint[], @handlers::bigint[], @received::timestamptz[]) AS g (id, handler_id, received_at)
JOIN handler AS h ON h.id = g.handler_id AND h.latest_only
CROSS JOIN LATERAL (
    SELECT * FROM inbox_message
    WHERE id = g.id AND received_at = g.received_at AND received_at BETWEEN @first AND @last
      AND message_type = ANY (h.message_types) AND ordering_key IS NOT NULL LIMIT 1
) AS m`

	readStates = `
SELECT h.id, CASE h.ordering WHEN h.auto_ordering THEN 'auto' ELSE h.ordering END,
       EXISTS (SELECT FROM delivery WHERE id = m.id AND handler_id = h.id OFFSET 0)
           OR EXISTS (SELECT FROM outcome WHERE id = m.id AND handler_id = h.id OFFSET 0),
       m.id, m.received_at, m.event_time, m.source_id, m.message_type, m.ordering_key, coalesce(m.tenant, ''),
       m.content_type, m.headers, m.body` + givenMessages

	// readAcceptedSiblings finds what the handler has accepted among the last messages with the same ordering key.
	readAcceptedSiblings = `
SELECT s.id, k.handler_id, s.received_at
FROM (SELECT DISTINCT g.handler_id, m.source_id, m.message_type, m.ordering_key` + givenMessages + `) AS k
CROSS JOIN LATERAL (
    SELECT id, received_at, source_id, message_type FROM inbox_message
    WHERE ordering_key = k.ordering_key ORDER BY id DESC LIMIT 200
) AS s
WHERE (s.source_id, s.message_type) = (k.source_id, k.message_type)
  AND EXISTS (SELECT FROM outcome WHERE id = s.id AND handler_id = k.handler_id AND claim_token IS NOT NULL OFFSET 0)`

	setStateKeys = `
UPDATE delivery AS d SET state_key = g.state_key, event_at = g.event_at
FROM unnest(@ids::bigint[], @handlers::bigint[], @keys::bytea[], @event_times::timestamptz[])
     AS g (id, handler_id, state_key, event_at)
WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id AND d.state_key IS NULL`
)

func messageArgs(deliveries []Ref) pgx.StrictNamedArgs {
	received := pg.Column(deliveries, func(d *Ref) time.Time { return d.ReceivedAt })
	return pgx.StrictNamedArgs{
		"ids":      pg.Column(deliveries, func(d *Ref) int64 { return d.Message }),
		"handlers": pg.Column(deliveries, func(d *Ref) int64 { return d.Handler }),
		"received": received,
		"first":    slices.MinFunc(received, time.Time.Compare), "last": slices.MaxFunc(received, time.Time.Compare),
	}
}

// statesOf returns the states among deliveries, which needn't exist. It omits erased messages.
func (s *Store) statesOf(ctx context.Context, conn pg.Conn, deliveries []Ref) ([]storedState, error) {
	if len(deliveries) == 0 {
		return nil, nil
	}

	var (
		states []storedState
		m      inbox.Message
		h      inbox.Handler
		had    bool
	)
	rows, _ := conn.Query(ctx, readStates, pg.Planned, messageArgs(deliveries))
	_, err := pgx.ForEachRow(rows, []any{
		&h.ID, &h.Ordering, &had, &m.ID, &m.ReceivedAt, pg.Nullable(&m.EventTime), &m.SourceID, &m.MessageType,
		&m.OrderingKey, &m.Tenant, &m.ContentType, (*[]byte)(&m.Headers), &m.Body,
	}, func() error {
		id := ObjectID{h.ID, m.SourceID, s.Keys.StateKey(&m)}
		st := storedState{ObjectID: id, id: m.ID, receivedAt: m.ReceivedAt, eventAt: m.EventTime, had: had}
		st.lane = s.Keys.LaneAt(&h, &m)

		if st.key != "" && !m.Headers.IsErased() {
			states = append(states, st)
		}
		return nil
	})
	return states, err
}

// inObjects locks the objects of deliveries, calls run, which creates or retries them, and settles the objects. Their
// lanes must be locked.
func (s *Store) inObjects(ctx context.Context, tx pgx.Tx, deliveries []Ref, run func() error) error {
	states, err := s.statesOf(ctx, tx, deliveries)
	if err != nil {
		return err
	}

	if err := lockObjects(ctx, tx, objectsOf(states)); err != nil {
		return err
	}
	if err := s.recallAccepted(ctx, tx, states); err != nil {
		return err
	}

	if err := run(); err != nil {
		return err
	}

	if err := storeStateKeys(ctx, tx, states); err != nil {
		return err
	}
	return s.settle(ctx, tx, objectsOf(states), nil)
}

func storeStateKeys(ctx context.Context, tx pgx.Tx, states []storedState) error {
	if len(states) == 0 {
		return nil
	}

	args := pgx.StrictNamedArgs{
		"ids":         pg.Column(states, func(st *storedState) int64 { return st.id }),
		"handlers":    pg.Column(states, func(st *storedState) int64 { return st.handler }),
		"keys":        pg.Column(states, func(st *storedState) []byte { return []byte(st.key) }),
		"event_times": timeColumn(states, func(st *storedState) time.Time { return st.eventAt }),
	}
	return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) { batch.Queue(setStateKeys, args) })
}

// recallAccepted searches the ledger for the accepted states of locked objects that have none. The handler may have
// accepted one before it had latest_only, or from an earlier release.
func (s *Store) recallAccepted(ctx context.Context, tx pgx.Tx, states []storedState) error {
	states = slices.DeleteFunc(slices.Clone(states), func(st storedState) bool { return !st.had })
	if len(states) == 0 {
		return nil
	}

	objects, _, err := loadObjects(ctx, tx, objectsOf(states))
	if err != nil {
		return err
	}

	var unknown []Ref
	for _, st := range states {
		if objects[st.ObjectID].accepted.id == 0 {
			unknown = append(unknown, Ref{Message: st.id, Handler: st.handler, ReceivedAt: st.receivedAt})
		}
	}
	if len(unknown) == 0 {
		return nil
	}

	rows, _ := tx.Query(ctx, readAcceptedSiblings, pg.Planned, messageArgs(unknown))
	siblings, err := pgx.CollectRows(rows, pgx.RowToStructByPos[Ref])
	if err != nil {
		return err
	}
	accepted, err := s.statesOf(ctx, tx, siblings)
	if err != nil {
		return err
	}

	for _, st := range accepted {
		if o := objects[st.ObjectID]; o != nil {
			o.accepted = newer(o.accepted, st.state)
		}
	}

	var changes objectChanges
	for _, o := range objects {
		changes.objects = append(changes.objects, *o)
	}
	return changes.write(ctx, tx)
}

// StateKeys returns a key for each delivery to which latest_only applies. It is equal for the states of one object.
func (s *Store) StateKeys(ctx context.Context, deliveries []Ref) (map[inbox.DeliveryID]string, error) {
	states, err := s.statesOf(ctx, s.Pool, deliveries)
	keys := make(map[inbox.DeliveryID]string, len(states))
	for _, st := range states {
		keys[inbox.DeliveryID{Message: st.id, Handler: st.handler}] = st.key
	}
	return keys, err
}

const forgetStates = `DELETE FROM latest_state WHERE handler_id = @handler`

// ForgetStates must run when latest_only is turned on. What the handler accepted while it was off isn't in the table.
func ForgetStates(ctx context.Context, tx pgx.Tx, handler int64) error {
	_, err := tx.Exec(ctx, forgetStates, pg.Planned, pgx.StrictNamedArgs{"handler": handler})
	return err
}

package delivery

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Replay asks for new deliveries of stored messages.
type Replay struct {
	Request
	Targets   []Target
	Selection *Selection // nil unless the targets were selected in an earlier transaction

	automatic bool // no operator has asked for it, so a newer state may supersede it
}

// Target is a delivery that a replay is to create.
type Target struct {
	Ref
	SourceID int64
	Lane     string // the key of its lane; "" if the handler keeps no order
	Stopped  string // for a first delivery: why the handler's expression was stopped, so that it is parked
	ReplayNo int32  // with a Selection: that of the selected outcome, or inbox.NeverHad
}

// Selection says how a job has selected its targets. A target that has run since, or was erased, is skipped.
type Selection struct {
	At     time.Time
	Result inbox.Status // of the selected outcomes; "" for any
	// ByFilter is set unless the operator has named the messages. With latest_only, a newer state may then supersede a
	// message that the handler never had.
	ByFilter bool
}

// lockReplays locks in order of id, to avoid deadlocks.
const lockReplays = `
SELECT count(pg_advisory_xact_lock(hashtextextended('inboxd.replay', id)))
FROM (SELECT DISTINCT id FROM unnest(@ids::bigint[]) AS id ORDER BY id) AS ordered`

// LockReplays serializes the replays and erasures of messages. Otherwise two replays could read the same latest
// outcome, and give two runs the same replay_no.
func LockReplays(ctx context.Context, tx pgx.Tx, messages ...int64) error {
	_, err := tx.Exec(ctx, lockReplays, pg.Planned, pgx.StrictNamedArgs{"ids": messages})
	return err
}

// Replay creates the deliveries, except where one is still unfinished or the handler was deleted. It also skips a
// message whose business key another message has now; keyOwners has that owner. The caller must call LockReplays first.
func (s *Store) Replay(
	ctx context.Context, tx pgx.Tx, r Replay,
) (created []Changed, keyOwners map[int64]int64, err error) {
	messages := r.messages()
	refs := pg.Column(r.Targets, func(t *Target) Ref { return t.Ref })

	create := func() (err error) {
		if keyOwners, err = takeBizKeysAgain(ctx, tx, messages); err != nil {
			return err
		}

		r.Targets = slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool { return keyOwners[t.Message] != 0 })
		if created, err = r.insert(ctx, tx); err != nil {
			return err
		}

		if err := s.ParkStopped(ctx, tx, r.stopped()); err != nil {
			return err
		}

		return releaseBizKeys(ctx, tx, messages.IDs) // of the messages that were skipped
	}

	err = InLanes(ctx, tx, r.lanes(), func() error { return s.inObjects(ctx, tx, refs, create) })
	return created, keyOwners, err
}

// isAsSelected is true of a target t whose latest outcome o is still the one that a job has selected.
const isAsSelected = `
        CASE t.replay_no WHEN @never_had THEN o.handler_id IS NULL
             ELSE o.replay_no = t.replay_no AND @result IN ('', o.result) AND o.finished_at <= @selected_at END
        AND NOT EXISTS (SELECT FROM erased_message AS e WHERE e.id = t.id OFFSET 0)`

// insertReplay continues the numbering of the handler's latest outcome, or of the outcome that says that the message
// reached no handler. A handler that never had the message has neither. A repair of 0.5.0 may have used a higher number
// without an outcome, and a receiver would skip that number's id. A message that the statement sees can't be removed,
// because the transaction has locked its partition.
const insertReplay = `
WITH target AS (
    SELECT *
    FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @replays::integer[]),
                (SELECT @sources::bigint[]), (SELECT @received::timestamptz[]), (SELECT @keys::text[]))
         AS t (id, handler_id, replay_no, source_id, received_at, ordering_key)
), ended AS (
    SELECT t.id, t.handler_id, t.source_id, t.received_at, greatest(o.claim_seq, p.claim_seq, 0) AS claim_seq,
           h.max_retry_count, greatest(o.replay_no, p.replay_no, 0) AS replay_no,
           nullif(t.ordering_key, '') AS ordering_key,
           CASE WHEN @by_filter::boolean THEN o.result <> 'UNROUTED' ELSE NOT @automatic::boolean END AS requested,
           CASE WHEN h.tenant_rate > 0 THEN coalesce(m.tenant, '') END AS tenant
    FROM target AS t
    JOIN handler AS h ON h.id = t.handler_id AND h.deleted_at IS NULL
    CROSS JOIN LATERAL (
        SELECT tenant FROM inbox_message
        WHERE id = t.id AND received_at = t.received_at AND received_at BETWEEN @first AND @last LIMIT 1
    ) AS m
    LEFT JOIN LATERAL (
        SELECT * FROM outcome AS o
        WHERE o.id = t.id AND (o.handler_id = t.handler_id OR o.handler_id IS NULL) AND o.finished_at >= @since
        ORDER BY o.handler_id NULLS LAST, o.replay_no DESC LIMIT 1
    ) AS o ON true
    LEFT JOIN LATERAL (
        SELECT * FROM repair WHERE (id, handler_id) = (t.id, t.handler_id) ORDER BY replay_no DESC LIMIT 1
    ) AS p ON true
    WHERE (NOT @selected::boolean OR ` + isAsSelected + `)
      AND NOT EXISTS (SELECT FROM delivery AS d WHERE (d.id, d.handler_id) = (t.id, t.handler_id) OFFSET 0)
), created AS (
    INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, claim_seq, max_retry_count,
                          replay_no, status, ordering_key, requested, tenant, replayed_at)
    SELECT id, handler_id, source_id, received_at, CASE WHEN ordering_key IS NULL THEN now() ELSE 'infinity' END,
           claim_seq, max_retry_count, replay_no + 1,
           CASE WHEN ordering_key IS NULL THEN 'PENDING' ELSE 'WAITING' END, ordering_key, requested, tenant, now()
    FROM ended
    RETURNING *
), audited AS (
    INSERT INTO audit (actor, token_id, action, object, source_id, handler_id, message, job_id, reason, note, after)
    SELECT @actor, @token, @action, id || '.' || handler_id, source_id, handler_id, id, @job::bigint, @reason, @note,
           jsonb_build_object('status', status, 'replay_no', replay_no)
    FROM created
)
SELECT ` + changedColumns + ` FROM created`

// insert has the statement planned each time, so that its plan omits the partitions of other days.
func (r *Replay) insert(ctx context.Context, tx pgx.Tx) ([]Changed, error) {
	messages := r.messages()
	selection := pg.OrZero(r.Selection)

	rows, _ := tx.Query(ctx, insertReplay, pg.Planned, r.auditArgs(inbox.DeliveryReplay, pgx.StrictNamedArgs{
		"ids":      messages.IDs,
		"handlers": pg.Column(r.Targets, func(t *Target) int64 { return t.Handler }),
		"replays":  pg.Column(r.Targets, func(t *Target) int32 { return t.ReplayNo }),
		"sources":  pg.Column(r.Targets, func(t *Target) int64 { return t.SourceID }),
		"received": pg.Column(r.Targets, func(t *Target) time.Time { return t.ReceivedAt }),
		"keys":     pg.Column(r.Targets, func(t *Target) string { return t.Lane }),

		"first": messages.First, "last": messages.Last, "since": messages.First.Add(-pg.LedgerSlack),
		"selected": r.Selection != nil, "selected_at": selection.At, "result": string(selection.Result),
		"by_filter": selection.ByFilter, "never_had": inbox.NeverHad, "automatic": r.automatic,
	}))
	return pgx.CollectRows(rows, pgx.RowToStructByPos[Changed])
}

// messages returns the message of each target.
func (r *Replay) messages() (span pg.IDSpan) {
	for _, t := range r.Targets {
		span.Add(t.Message, t.ReceivedAt)
	}
	return span
}

func (r *Replay) lanes() (lanes []inbox.Lane) {
	for _, t := range r.Targets {
		if t.Lane != "" {
			lanes = append(lanes, inbox.Lane{HandlerID: t.Handler, SourceID: t.SourceID, OrderingKey: t.Lane})
		}
	}
	return lanes
}

func (r *Replay) stopped() map[inbox.DeliveryID]string {
	reasons := make(map[inbox.DeliveryID]string)
	for _, t := range r.Targets {
		if t.Stopped != "" {
			reasons[t.ID()] = t.Stopped
		}
	}
	return reasons
}

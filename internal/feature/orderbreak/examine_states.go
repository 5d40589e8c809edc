package orderbreak

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/neweststate"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/providers"
)

const readRepairIsComing = `
SELECT @noted_at > now() - @patience::interval AND EXISTS (
    SELECT FROM outcome AS o JOIN stale_key AS k USING (handler_id, source_id, ordering_key)
    WHERE (o.id, o.handler_id, o.finished_at) = (@id, @handler, @noted_at) AND NOT k.given_up)`

// judgeByStates corrects the state of a broken suspect whose sheet lists types that carry only a state. The newest
// state restores its order, without the messages between them.
func (s *suspect) judgeByStates(ctx context.Context, conn pg.Conn, states *providers.States) error {
	if states == nil || s.state != broken {
		return nil
	}

	key := neweststate.Key{Handler: s.Handler, Message: s.Message, ReceivedAt: s.ReceivedAt}
	facts, err := neweststate.Read(ctx, conn, states, key)
	if err != nil {
		return err
	}
	if facts.IsRestored(s.Message, s.resend) {
		s.state = inOrder
		s.resend = nil
		return nil
	}

	s.withheld = firstWithheld(neweststate.DecideAll(facts, neweststate.Request{ByOperator: true}))
	if s.IsReported {
		return nil
	}

	var isComing bool
	err = conn.QueryRow(ctx, readRepairIsComing, pg.Planned, pgx.StrictNamedArgs{
		"id": s.Message, "handler": s.Handler, "noted_at": s.NotedAt, "patience": patience,
	}).Scan(&isComing)
	if isComing {
		s.state = repairPending
	}
	return err
}

// firstWithheld returns the first decision that waiting won't change to a repair, or a zero one.
func firstWithheld(decisions []neweststate.Decision) neweststate.Decision {
	for _, d := range decisions {
		if d.Reason != neweststate.Send && !d.Reason.IsTemporary() {
			return d
		}
	}
	return neweststate.Decision{}
}

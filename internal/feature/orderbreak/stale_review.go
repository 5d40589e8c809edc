package orderbreak

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/neweststate"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/providers"
)

// This file finds the breaks that repairs have caused. They are only reported, so no repair starts another. They stay
// in the table repair, because a leader of 0.4.7 would delete them from order_break.

const (
	// repairColumns are the fields of an endedRepair p. The ended_at of an accepted one is only when the leader saw it.
	repairColumns = `id, handler_id, replay_no, source_id, received_at, created_at,
       coalesce((SELECT max(finished_at) FROM outcome
                 WHERE (id, handler_id, replay_no) = (p.id, p.handler_id, p.replay_no) AND p.result = 'accepted'
                   AND finished_at >= p.created_at - @slack::interval), ended_at),
       result = 'accepted', unanswered, coalesce(broken_at < now() - @kept::interval, false)`

	readUnreviewed = `
SELECT ` + repairColumns + ` FROM repair AS p
WHERE review_at IS NOT NULL AND result IS NOT NULL ORDER BY review_at LIMIT @most`

	// storeReview leaves a dismissed break alone.
	storeReview = `
UPDATE repair
SET review_at = CASE WHEN @again::boolean THEN now() END,
    broken_at = CASE WHEN @is_broken::boolean THEN coalesce(broken_at, now()) END,
    resend = coalesce(@resend::bigint[], '{}'), withheld_state = @withheld_state, withheld_reason = @withheld_reason
WHERE (id, handler_id, replay_no) = (@id, @handler, @replay_no) AND review_at IS NOT NULL`

	maxReviewed = 5000 // of one turn
)

// endedRepair is a row of repair that has a result.
type endedRepair struct {
	Message, Handler                     int64
	ReplayNo                             int
	Source                               int64
	ReceivedAt, CreatedAt, EndedAt       time.Time
	IsAccepted, IsUnanswered, HasExpired bool
}

func readRepairs(ctx context.Context, conn pg.Conn, sql string, args pgx.StrictNamedArgs) ([]endedRepair, error) {
	args["slack"] = pg.LedgerSlack
	args["kept"] = keptFor
	rows, _ := conn.Query(ctx, sql, pg.Planned, args)
	return pgx.CollectRows(rows, pgx.RowToStructByPos[endedRepair])
}

// reviewAll reviews the repairs that have ended. unfinished is true if its turn ends before the last.
func reviewAll(ctx context.Context, conn pg.Conn, sheets *Sheets) (unfinished bool, err error) {
	ended, err := readRepairs(ctx, conn, readUnreviewed, pgx.StrictNamedArgs{"most": maxReviewed})
	if err != nil {
		return false, fmt.Errorf("read the repairs that have ended: %w", pg.MapError(err))
	}

	started := time.Now()
	for _, p := range ended {
		if time.Since(started) > longestTurn {
			return true, err
		}

		harm, reviewErr := p.review(ctx, conn, sheets.states(p.Source))
		if reviewErr == nil {
			reviewErr = p.store(ctx, conn, harm)
		}
		if reviewErr != nil { // one repair must not hide the harm of the others
			err = fmt.Errorf("review the repair of message %d: %w", p.Message, pg.MapError(reviewErr))
		}
	}
	return len(ended) == maxReviewed, err
}

// review returns the harm that the repair may have done. again has the facts that an operator sends again.
func (p *endedRepair) review(
	ctx context.Context, conn pg.Conn, states *providers.States, again ...int64,
) (neweststate.Harm, error) {
	mayBeStored := p.IsAccepted || p.IsUnanswered
	if !mayBeStored || p.HasExpired {
		return neweststate.Harm{}, nil
	}

	key := neweststate.Key{Handler: p.Handler, Message: p.Message, ReceivedAt: p.ReceivedAt}
	facts, err := neweststate.ReadAttempt(ctx, conn, states, key)
	if err != nil {
		return neweststate.Harm{}, err
	}
	attempt := neweststate.Attempt{
		Message: p.Message, CreatedAt: p.CreatedAt, EndedAt: p.EndedAt, IsUnanswered: p.IsUnanswered,
	}
	return neweststate.Review(facts, attempt, again...), nil
}

func (p *endedRepair) store(ctx context.Context, conn pg.Conn, harm neweststate.Harm) error {
	var resend []int64
	for _, e := range harm.Overwritten {
		resend = append(resend, e.Message)
	}
	for _, d := range harm.Decisions {
		resend = append(resend, d.State.Message)
	}

	isBroken := len(harm.Overwritten) > 0
	withheld := firstWithheld(harm.Decisions)
	_, err := conn.Exec(ctx, storeReview, pg.Planned, pgx.StrictNamedArgs{
		"id": p.Message, "handler": p.Handler, "replay_no": p.ReplayNo,
		"again": isBroken || harm.MayGrow, "is_broken": isBroken, "resend": resend,
		"withheld_state": withheld.State.Message, "withheld_reason": string(withheld.Reason),
	})
	return err
}

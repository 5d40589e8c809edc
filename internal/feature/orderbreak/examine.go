package orderbreak

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// A suspect is examined again and again until its order is right, so a finding ends by itself after the repair.

const (
	// suspectColumns are the stored fields of a suspect. Only a break that has been reported expires.
	suspectColumns = `id, handler_id, source_id, received_at, noted_at, examined_at IS NULL AS is_new,
       broken_at IS NOT NULL AS is_reported,
       broken_at IS NOT NULL AND greatest(broken_at, noted_at) < now() - @kept::interval AS has_expired`

	// withHandlers lists the handlers that have suspects, without reading all rows.
	withHandlers = `
WITH RECURSIVE h (handler) AS (
    (SELECT handler_id FROM order_break ORDER BY handler_id LIMIT 1)
    UNION ALL
    SELECT next.* FROM h CROSS JOIN LATERAL (
        SELECT handler_id FROM order_break WHERE handler_id > h.handler ORDER BY handler_id LIMIT 1
    ) AS next
)`

	// readNext has the suspects that have waited longest for an examination. The handlers take turns, so that a large
	// replay to one of them doesn't delay the reports of the others.
	readNext = withHandlers + `
SELECT ` + suspectColumns + `
FROM h CROSS JOIN LATERAL (
    SELECT *, row_number() OVER () AS turn
    FROM (SELECT * FROM order_break WHERE handler_id = h.handler ORDER BY examined_at NULLS FIRST LIMIT @page) AS b
) AS b
ORDER BY turn, examined_at NULLS FIRST LIMIT @page`

	// isUnchanged is false of a suspect that was accepted again during its examination.
	isUnchanged = `id = @id AND handler_id + 0 = @handler AND noted_at = @noted_at`

	dropSuspect   = `DELETE FROM order_break WHERE ` + isUnchanged
	keepSuspect   = `UPDATE order_break SET examined_at = now() WHERE ` + isUnchanged
	reportSuspect = `
UPDATE order_break
SET examined_at = now(), resend = @resend, broken_at = coalesce(broken_at, now()),
    withheld_state = @withheld_state, withheld_reason = @withheld_reason,
    replayed = CASE WHEN broken_at IS NULL THEN @replayed ELSE replayed END
WHERE ` + isUnchanged

	examinePage = 200

	// unlisted stands in the column resend for the needed messages that are too many to list. No message has this number.
	unlisted = 0
)

// suspect is a row of order_break: a delivery that its handler may have accepted after a newer message.
type suspect struct {
	Message, Handler, Source      int64
	ReceivedAt, NotedAt           time.Time
	IsNew, IsReported, HasExpired bool

	latest  []acceptance // see toResend
	verdict verdict
	resend  []int64 // set if the order is broken; it may begin with unlisted

	withheld decision // about an overwritten state that an operator's repair doesn't send; may be zero
}

// verdict is the result of an examination.
type verdict int

const (
	inOrder verdict = iota
	// All the messages that restore the order are on their way, as in a replay of a whole history.
	repairPending
	broken
)

func readSuspects(ctx context.Context, conn pg.Conn, sql string, args pgx.StrictNamedArgs) ([]*suspect, error) {
	args["kept"] = keptFor
	rows, _ := pg.QueryKept(ctx, conn, sql, args)
	return pgx.CollectRows(rows, pgx.RowToAddrOfStructByPos[suspect])
}

// examineAll examines page after page, until one has nothing new. unfinished is true if its turn ends before that.
func examineAll(ctx context.Context, conn pg.Conn, sheets *Sheets) (unfinished bool, err error) {
	for started := time.Now(); time.Since(started) < longestTurn; {
		page, err := readSuspects(ctx, conn, readNext, pgx.StrictNamedArgs{"page": examinePage})
		if err == nil {
			err = examine(ctx, conn, sheets, page)
		}
		if err != nil {
			return false, fmt.Errorf("examine breaks of order: %w", pg.MapError(err))
		}
		if len(page) < examinePage || !slices.ContainsFunc(page, (*suspect).changed) {
			return false, nil
		}
	}
	return true, nil
}

func (s *suspect) changed() bool {
	return s.IsNew || s.verdict == inOrder || (s.verdict == broken && !s.IsReported)
}

// examine sets the verdict of each suspect, and stores it. It forgets those that are in order.
func examine(ctx context.Context, conn pg.Conn, sheets *Sheets, page []*suspect) error {
	if len(page) == 0 {
		return nil
	}
	if err := addLatest(ctx, conn, page); err != nil {
		return err
	}
	for _, s := range page {
		s.judge()
		if err := s.judgeByBodies(ctx, conn, sheets); err != nil {
			return err
		}
	}
	return pg.KeepPlans(ctx, conn, func(batch *pgx.Batch) {
		batch.Queue(lockSuspects)
		for _, s := range page {
			s.store(batch)
		}
	})
}

// judge sets the verdict. A break that has been reported stays so until the handler has accepted its repair.
func (s *suspect) judge() {
	resend := toResend(s.Message, s.latest)
	isMissing := func(a acceptance) bool { return !a.IsComing && slices.Contains(resend, a.Message) }
	switch {
	case resend == nil || s.HasExpired:
		s.verdict = inOrder
		s.resend = nil
	case s.IsReported || slices.ContainsFunc(s.latest, isMissing):
		s.verdict = broken
		s.resend = s.safeToResend(resend)
	default:
		s.verdict = repairPending
		s.resend = nil
	}
}

// judgeByBodies corrects the verdict by the objects of the messages, which only their bodies tell. A broken order may
// need fewer messages, or none. A fetched message may be older than a state of its own second.
func (s *suspect) judgeByBodies(ctx context.Context, conn pg.Conn, sheets *Sheets) error {
	isFetched := len(s.latest) > 0 && s.latest[0].isFetched()
	if s.verdict != broken && !isFetched {
		return nil
	}

	if s.verdict == broken {
		if err := addOwnKeys(ctx, conn, sheets.OwnKey(s.Source), s.latest); err != nil {
			return err
		}
		s.latest = withoutHarmful(s.latest)
		s.judge()
	}
	return s.judgeByStates(ctx, conn, sheets.states(s.Source))
}

// safeToResend returns resend, unless it has messages before a gap. Those would overwrite the states of the messages in
// the gap, so unlisted takes their place. The newest messages are still sent, until the handler has accepted them.
func (s *suspect) safeToResend(resend []int64) []int64 {
	isBeforeGap := func(a acceptance) bool { return a.IsBeforeGap }
	isNeededBeforeGap := func(a acceptance) bool { return a.IsBeforeGap && slices.Contains(resend, a.Message) }
	if !slices.ContainsFunc(s.latest, isNeededBeforeGap) {
		return resend
	}
	newest := slices.DeleteFunc(slices.Clone(s.latest), isBeforeGap)
	return slices.Insert(toResend(s.Message, newest), 0, unlisted)
}

func (s *suspect) store(batch *pgx.Batch) {
	args := pgx.StrictNamedArgs{"id": s.Message, "handler": s.Handler, "noted_at": s.NotedAt}
	switch s.verdict {
	case inOrder:
		batch.Queue(dropSuspect, args)
	case repairPending:
		batch.Queue(keepSuspect, args)
	case broken:
		args["resend"] = s.resend
		args["replayed"] = s.latest[0].IsRepeat
		args["withheld_state"] = s.withheld.state.Message
		args["withheld_reason"] = string(s.withheld.obstacle)
		batch.Queue(reportSuspect, args)
	}
}

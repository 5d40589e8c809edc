package orderbreak

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/neweststate"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/providers"
)

// This file adds the conditions on the handler to the decision of neweststate.

const (
	// DefaultCalm is the usual Config.Calm.
	DefaultCalm = 5 * time.Second

	// maxRepairs ends a series of withdrawn repairs, such as when two instances have different sheets.
	maxRepairs = 10
)

// pauseAfter has the pause after each failure of a repair but the last, which is the third.
var pauseAfter = []time.Duration{15 * time.Second, time.Minute}

// step is what the leader does about a key.
type step int

const (
	forget step = iota
	giveUp
	wait
	waitBriefly
	send
)

// plan is the next step for a key.
type plan struct {
	neweststate.Decision

	step     step
	obstacle string // a clause for people, unless the step is send or forget
}

// circumstances is what a repair depends on besides the key's events.
type circumstances struct {
	now         time.Time
	calmFrom    time.Time // when the latest late acceptance is old enough
	subscribes  bool      // the handler's filters still take the state
	breakerOpen bool

	// These describe the repairs of the state since the latest late acceptance.
	ended, failed int
	lastFailedAt  time.Time
	wasDiscarded  bool
}

// nextStep is the rule. Before an attempt, only its steps forget and giveUp and the decision's reason count.
func nextStep(h *inbox.Handler, d neweststate.Decision, c circumstances) (step, string) {
	switch {
	case d.State.Message == 0, d.Reason == neweststate.BeforeUpgrade:
		return forget, d.Reason.Explain()
	case d.Reason != neweststate.Send && !d.Reason.IsTemporary():
		return giveUp, d.Reason.Explain()
	case !h.RepairStates:
		return giveUp, "the handler isn't set to restore the newest state"
	case !c.subscribes:
		return giveUp, "the handler no longer subscribes to that state"
	case c.wasDiscarded:
		return giveUp, "an operator has discarded the repair"
	case c.failed > len(pauseAfter):
		return giveUp, "the repair has failed three times"
	case c.ended >= maxRepairs:
		return giveUp, "the repair was withdrawn too often"
	case d.Reason.IsTemporary():
		return wait, d.Reason.Explain()
	case h.Paused:
		return wait, "the handler is paused"
	case c.breakerOpen:
		return wait, "the handler's breaker is open"
	case c.failed > 0 && c.now.Before(c.lastFailedAt.Add(pauseAfter[c.failed-1])):
		return waitBriefly, "the repair has failed"
	case c.now.Before(c.calmFrom):
		return waitBriefly, "the handler has just accepted an older event"
	}
	return send, ""
}

const (
	readSince = `SELECT coalesce((SELECT repairs_from FROM order_sweep), now())`

	readCircumstances = `
SELECT EXISTS (SELECT FROM breaker WHERE handler_id = @handler AND seen_at > now() - ` + pg.BreakerSeen + `),
       count(result), count(*) FILTER (WHERE result = 'failed'), max(ended_at) FILTER (WHERE result = 'failed'),
       coalesce(bool_or(result = 'discarded'), false)
FROM repair WHERE (id, handler_id) = (@id, @handler) AND created_at > @late_at`

	readForExpression = `
SELECT message_id, event_time, coalesce(biz_key, ''), ordering_key, content_type, headers, body
FROM inbox_message WHERE id = @id AND received_at = @received_at`
)

// Checker decides about repairs. It is safe for concurrent use.
type Checker struct {
	pool     pg.Pool
	snapshot func() *inbox.Snapshot
	sheets   *Sheets
	calm     time.Duration
}

// NewChecker returns the Checker for an instance's processor.
func NewChecker(pool pg.Pool, catalog *providers.Catalog, snapshot func() *inbox.Snapshot) *Checker {
	sheets := newSheets(catalog, func() []*inbox.Source { return snapshot().Sources })
	return &Checker{pool: pool, snapshot: snapshot, sheets: sheets}
}

// plan reads the facts of a key, and returns its next step. attempting is the message whose repair is claimed, or 0.
func (ch *Checker) plan(
	ctx context.Context, conn pg.Conn, source int64, key neweststate.Key, attempting int64,
) (p plan, err error) {
	h := ch.snapshot().Handler(key.Handler)
	if h == nil || h.Ordering != inbox.OrderingKey {
		return plan{step: forget, obstacle: "the handler keeps no order"}, nil
	}

	request := neweststate.Request{Attempting: attempting}
	if err := conn.QueryRow(ctx, readSince).Scan(&request.Since); err != nil {
		return p, err
	}
	facts, err := neweststate.Read(ctx, conn, ch.sheets.states(source), key)
	if err != nil {
		return p, err
	}
	p.Decision = neweststate.Decide(facts, request)

	c := circumstances{now: facts.Now}
	if p.Reason == neweststate.Send || p.Reason.IsTemporary() {
		if c.subscribes, err = ch.subscribes(ctx, conn, h, source, p.State); err != nil {
			return p, err
		}
		if err := c.read(ctx, conn, h, p.Decision, ch.calm); err != nil {
			return p, err
		}
	}

	p.step, p.obstacle = nextStep(h, p.Decision, c)
	return p, nil
}

func (c *circumstances) read(
	ctx context.Context, conn pg.Conn, h *inbox.Handler, d neweststate.Decision, calm time.Duration,
) error {
	lateAt := instant.Latest(pg.Column(d.Late, func(e *neweststate.Event) time.Time { return e.AcceptedAt })...)
	c.calmFrom = lateAt.Add(calm)

	args := pgx.StrictNamedArgs{"id": d.State.Message, "handler": h.ID, "late_at": lateAt}
	return conn.QueryRow(ctx, readCircumstances, pg.Planned, args).
		Scan(&c.breakerOpen, &c.ended, &c.failed, pg.Nullable(&c.lastFailedAt), &c.wasDiscarded)
}

// subscribes reports whether the handler would get the state if it arrived now. An operator may have changed its
// filters, or taken the source away.
func (ch *Checker) subscribes(
	ctx context.Context, conn pg.Conn, h *inbox.Handler, sourceID int64, state neweststate.Event,
) (bool, error) {
	snapshot := ch.snapshot()
	source := snapshot.SourceByID(sourceID)
	if source == nil || !h.Subscribes(source.Name, state.Type) {
		return false, nil
	}
	if h.Expression == "" {
		return true, nil
	}

	m := inbox.Message{ID: state.Message, SourceID: sourceID, MessageType: state.Type, ReceivedAt: state.ReceivedAt}
	args := pgx.StrictNamedArgs{"id": m.ID, "received_at": m.ReceivedAt}
	err := conn.QueryRow(ctx, readForExpression, pg.Planned, args).Scan(&m.MessageID, pg.Nullable(&m.EventTime),
		&m.BizKey, &m.OrderingKey, &m.ContentType, (*[]byte)(&m.Headers), &m.Body)
	if err != nil {
		return false, err
	}
	return inbox.Ask(snapshot.Expressions, source, &m, []*inbox.Handler{h})[h.ID].Yes, nil
}

// Obstacle returns why a claimed repair must not be sent now, or "". The processor calls it before the attempt.
func (ch *Checker) Obstacle(ctx context.Context, c inbox.Claim) (string, error) {
	key := neweststate.Key{Handler: c.Handler, Message: c.Message, ReceivedAt: c.ReceivedAt}
	p, err := ch.plan(ctx, ch.pool, c.SourceID, key, c.Message)
	switch {
	case err != nil:
		return "", pg.MapError(err)
	case p.Reason != neweststate.Send, p.step == forget, p.step == giveUp:
		return p.obstacle, nil
	case p.State.Message != c.Message:
		return neweststate.NotNewest.Explain(), nil
	}
	return "", nil
}

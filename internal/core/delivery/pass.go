package delivery

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// With pass_rejected, a later delivery of a lane may pass one that keeps failing. The rules of internal/core/retries
// choose the lane's head, after each result that concerns them and in the leader's reviews. A head that is sent out of
// order is a probe. If it fails, it waits in its lane again. A passed delivery stays in the lane, and is still retried.

// concernsRules reports whether the rules of pass_rejected must see a result.
func (s *Store) concernsRules(r inbox.Result) bool {
	return retries.Concerns(&r) && !dropsRepair(r) && s.passesRejected(r.Handler)
}

func (s *Store) passesRejected(handler int64) bool {
	h := s.Snapshot().Handler(handler)
	return h != nil && h.PassRejected
}

// readEnded needs no lock, because only the result of a claim changes these columns.
const readEnded = `
SELECT r.no, d.claimed_at, ` + rowColumns + `
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]))
     WITH ORDINALITY AS r (id, handler_id, token, no)
CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = r.id AND handler_id = r.handler_id LIMIT 1) AS d
WHERE d.claim_token = r.token`

// endedAttempt is an attempt whose result is being recorded.
type endedAttempt struct {
	retries.Attempt
	result *inbox.Result
}

// EndedAttempts are the attempts of a batch of results that concern the rules.
type EndedAttempts []*endedAttempt

// ReadAttempts must run in the transaction that records the results, before it writes them.
func ReadAttempts(ctx context.Context, tx pgx.Tx, results []inbox.Result) (all EndedAttempts, err error) {
	if len(results) == 0 {
		return nil, nil
	}

	var (
		no        int
		claimedAt time.Time
		stored    ruleRow
	)
	add := func() error {
		r := stored.complete()
		result := &results[no-1]
		all = append(all, &endedAttempt{
			result:   result,
			Delivery: r.Delivery, Began: claimedAt, Ended: claimedAt.Add(result.Duration), Probe: r.probe,
		})
		return nil
	}

	rows, _ := pg.QueryKept(ctx, tx, readEnded, claimArgs(results))
	_, err = pgx.ForEachRow(rows, append([]any{&no, &claimedAt}, stored.fields()...), add)
	return all, err
}

// among drops the attempts whose results were stale.
func (all EndedAttempts) among(recorded Statuses) EndedAttempts {
	return slices.DeleteFunc(all, func(e *endedAttempt) bool { return recorded[e.result.DeliveryID] == "" })
}

// ApplyRules stores recoveries, and plans the next step of each lane. The results must be written, and their lanes
// locked and advanced.
func (all EndedAttempts) ApplyRules(ctx context.Context, tx pgx.Tx) error {
	if len(all) == 0 {
		return nil
	}

	var lanes []*storedLane
	for _, e := range all {
		if e.result.OrderingKey != "" {
			lanes = append(lanes, &storedLane{Lane: e.result.Lane(), ended: e})
		}
	}
	f, err := readFacts(ctx, tx, pg.Column(all, func(e **endedAttempt) int64 { return (*e).result.Handler }), lanes)
	if err != nil {
		return err
	}

	var c decisions
	for _, e := range all {
		if e.result.Verdict == inbox.VerdictDone && f.handlers[e.result.Handler].Accepted(&e.Attempt, f.now) {
			c.recovered = append(c.recovered, e.result.Handler)
		}
	}
	for _, l := range f.lanes {
		c.afterAttempt(l, &f.handlers[l.HandlerID].Handler, f.now)
	}

	slices.Sort(c.recovered)
	return c.write(ctx, tx)
}

func (c *decisions) afterAttempt(l *storedLane, h *retries.Handler, now time.Time) {
	lane := l.rules()
	e := l.ended

	if e.result.Verdict == inbox.VerdictDone && lane.Accepted(&e.Attempt) {
		c.passes = append(c.passes, pgx.StrictNamedArgs{
			"actor": pg.SystemActor.Name, "handler": l.HandlerID, "source": l.SourceID, "key": l.OrderingKey, "by": e.ID,
		})
	}

	var p retries.Plan
	switch {
	case !l.canPlan():
	case e.result.Verdict == inbox.VerdictRetry:
		p = lane.AfterFailure(h, &e.Attempt, now)
	default:
		p = lane.Plan(h, now)
	}

	c.store(l, lane, p, now)
}

// wakeOthers spreads recoveries, after the commit. It ignores errors: the leader's samples do the same work, only
// later, and report them.
func (all EndedAttempts) wakeOthers(ctx context.Context, pool pg.Pool) {
	recovered := make(map[int64]int) // by handler
	for _, e := range all {
		if e.result.Verdict == inbox.VerdictDone && e.WakesOthers() {
			recovered[e.result.Handler]++
		}
	}

	for handler, n := range recovered {
		_ = wakeLatest(ctx, pool, handler, min(n*retries.WakeEach, reviewPage))
	}
}

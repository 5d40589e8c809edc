package processor

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// The deliveries of a pull handler are claimed by the same loop as all others, but only while a poll waits for them.
// After the hand-out, a claim exists only in the database. So it uses no slot, it survives the instance, and the worker
// can report its result to any instance.
//
// A worker that never answers uses no memory or connection either. But a report needs one more query, which reads the
// claim from the delivery's row, and its result is recorded before the response. A poll's lost response costs a retry,
// and the handler's concurrency doesn't apply.

// PullStore is what pull handlers need of the database.
type PullStore interface {
	// Claims looks up claims, and omits unknown ones. It returns the database's time if any claim is current.
	Claims(ctx context.Context, refs []inbox.ClaimRef) (map[inbox.DeliveryID]inbox.StoredClaim, time.Time, error)
	// ExtendLeases gives each claim a new lease that starts now, and returns the deliveries whose claim was lost.
	ExtendLeases(ctx context.Context, refs []inbox.ClaimRef, lease time.Duration) ([]inbox.DeliveryID, error)
	// NotePolls stores that workers of the handlers are active now.
	NotePolls(ctx context.Context, handlers []int64) error
	// MessageHeads returns the sizes, ordering keys and event times of messages, without loading their bodies.
	MessageHeads(ctx context.Context, messages pg.IDSpan) (map[int64]browse.Head, error)
}

// Signer gives pulled deliveries their headers.
type Signer interface {
	// Sign sets the Header of each delivery. It fails if a secret of the handler can't be used.
	Sign(h *inbox.Handler, deliveries []inbox.Pulled) error
}

// minWait is how long a poll waits at least. It leaves time for a claim, and limits the rate of empty answers.
const minWait = time.Second

// Pull waits for up to limit deliveries of a pull handler, and returns them claimed. It returns none if wait has passed
// or the processor stops. The caller must release deliveries that it can't pass on, by Report.
func (p *Processor) Pull(ctx context.Context, h *inbox.Handler, limit int, wait time.Duration) ([]inbox.Pulled, error) {
	waiting := &poll{limit: limit, share: budget.FromContext(ctx), answer: make(chan pollAnswer, 1)}
	only, err := p.polls.add(h, waiting)
	if err != nil {
		return nil, err
	}
	if only { // otherwise the claim loop already claims for this handler
		p.Wake()
	}

	started := time.Now()
	stopped := p.stopped
	timeout := time.NewTimer(max(wait, minWait))
	defer timeout.Stop()
	for {
		select {
		case a := <-waiting.answer:
			return a.deliveries, a.err
		case <-stopped:
			stopped = nil
			timeout.Reset(minWait - time.Since(started))
			continue
		case <-timeout.C:
		case <-ctx.Done():
		}

		if p.polls.remove(h.ID, waiting) {
			return nil, nil
		}
		a := <-waiting.answer
		return a.deliveries, a.err
	}
}

// handOut gives the batch's claims of a pull handler to the waiting polls, and releases the remaining claims.
func (p *Processor) handOut(workCtx context.Context, b *batch, h *inbox.Handler, messages map[int64]*inbox.Message) {
	var deliveries []inbox.Pulled
	for _, c := range b.claims {
		if c.Handler != h.ID {
			continue
		}
		if r, ok := p.admit(workCtx, b, &c, messages[c.Message]); !ok {
			p.traceUnsent(b, &r, messages[c.Message])
			p.finish(b, r)
			continue
		}
		deliveries = append(deliveries, inbox.Pulled{Claim: c, Source: b.sourceName(c), Content: messages[c.Message]})
	}

	if h.BuildsBody() {
		deliveries = p.outgoingPulled(workCtx, b, deliveries)
	}

	traced := p.traceHandOut(h, deliveries)
	if err := p.cfg.Signer.Sign(h, deliveries); err != nil {
		for _, d := range deliveries {
			r := inbox.Result{
				Claim: d.Claim, Verdict: inbox.VerdictRetry, Class: inbox.ClassRequest, Error: err.Error(),
				Delay: h.Backoff.Jittered(d.RetryCount),
			}
			p.countAttempt(b, h, &r)
			p.finish(b, r)
		}
		traced.end(0, inbox.Result{Verdict: inbox.VerdictRetry, Class: inbox.ClassRequest})
		deliveries, traced = nil, nil
	}

	state := b.states[h.ID]
	if generation, ok := b.generations[h.ID]; ok && len(deliveries) > 0 {
		state.breaker.handedOut(generation, deliveries[0].Claim)
	}

	rest := p.polls.answer(h.ID, deliveries)
	traced.end(len(deliveries)-len(rest), inbox.Result{Verdict: inbox.VerdictRelease})
	for _, d := range rest {
		p.finish(b, inbox.Result{Claim: d.Claim, Verdict: inbox.VerdictRelease})
	}

	state.slotQueue.outstanding.Add(int64(len(rest) - len(deliveries)))
	if p.polls.demand(h.ID) > 0 {
		p.Wake()
	}
}

// Extend gives the claims of a pull handler a new lease that starts now. It returns the deliveries whose claim was
// already lost.
func (p *Processor) Extend(ctx context.Context, h *inbox.Handler, refs []inbox.ClaimRef) ([]inbox.DeliveryID, error) {
	ctx, end, err := p.beginWorkerCall(ctx, h)
	if err != nil {
		return nil, err
	}
	defer end()
	return p.cfg.Pulls.ExtendLeases(ctx, refs, h.Lease())
}

// beginWorkerCall waits until a worker's call may use the database. The limit keeps many workers from taking all
// connections, which ingest needs too.
func (p *Processor) beginWorkerCall(ctx context.Context, h *inbox.Handler) (_ context.Context, end func(), _ error) {
	p.polls.touch(h)
	select {
	case p.workerCalls <- struct{}{}:
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	}

	// A worker that hangs up must not cancel the statement: its work is done.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	return ctx, func() { cancel(); <-p.workerCalls }, nil
}

// noteWorkers stores which handlers have active workers, and follows the trials of their breakers.
func (p *Processor) noteWorkers(ctx context.Context) error {
	handlers := p.polls.toNote(time.Now())
	if len(handlers) == 0 && !periodic.Failing(ctx, "workers") { // only a statement can end a failure
		return nil
	}

	if err := p.cfg.Pulls.NotePolls(ctx, handlers); err != nil {
		return err
	}
	return p.followTrials(ctx, handlers)
}

var waitingPolls = prometheus.NewDesc("inboxd_polls_waiting",
	"Polls of workers that wait for deliveries in this instance, by pull handler.", []string{"handler"}, nil)

// PollMetrics returns the collector of the gauge inboxd_polls_waiting.
func (p *Processor) PollMetrics() prometheus.Collector { return pollCollector{&p.polls} }

type pollCollector struct{ polls *polls }

func (c pollCollector) Describe(to chan<- *prometheus.Desc) { to <- waitingPolls }

func (c pollCollector) Collect(to chan<- prometheus.Metric) {
	for handler, n := range c.polls.counts() {
		to <- prometheus.MustNewConstMetric(waitingPolls, prometheus.GaugeValue, float64(n), handler)
	}
}

package processor

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Report records the results of a pull handler's worker, and returns after the commit. It returns the deliveries whose
// claim was lost; their results change nothing. It is safe to repeat. Each delivery may occur only once in reports.
func (p *Processor) Report(ctx context.Context, h *inbox.Handler, reports []inbox.Report) ([]inbox.DeliveryID, error) {
	ctx, end, err := p.beginWorkerCall(ctx, h)
	if err != nil {
		return nil, err
	}
	defer end()

	refs := make([]inbox.ClaimRef, len(reports))
	for i, r := range reports {
		refs[i] = r.ClaimRef
	}

	b := &batch{snapshot: p.cfg.Snapshots.Current(), claimedAt: time.Now()}
	claims, now, err := p.cfg.Pulls.Claims(ctx, refs)
	if err != nil {
		return nil, err
	}
	b.now = now

	var lost []inbox.DeliveryID
	results := make([]inbox.Result, 0, len(reports))
	for _, report := range reports {
		if c, known := claims[report.DeliveryID]; known {
			results = append(results, resultOf(h, report, c, now))
		} else {
			lost = append(lost, report.DeliveryID)
		}
	}
	if len(results) == 0 {
		return lost, nil
	}

	p.traceReports(ctx, b, h, results, claims)
	if err := p.applyPolicy(ctx, b, h, results, claims); err != nil {
		return nil, err
	}

	recorded, err := p.cfg.Store.Record(ctx, p.cfg.Owner, results)
	if err != nil {
		return nil, err
	}
	return append(lost, p.countReported(b, h, results, recorded, claims)...), nil
}

// resultOf converts a worker's report. A retry without a time is a failure of the worker, which counts for the breaker.
// A retry with a time and a permanent failure are the worker's decision about one message, like the header
// inbox-result of a pushed delivery.
func resultOf(h *inbox.Handler, report inbox.Report, c inbox.StoredClaim, now time.Time) inbox.Result {
	r := inbox.Result{Claim: c.Claim, Verdict: report.Verdict, ResponseStatus: report.ResponseStatus}
	if c.Status == inbox.Processing {
		r.Duration = max(now.Sub(c.ClaimedAt), 0)
	}

	word := "retry"
	switch {
	case r.Verdict == inbox.VerdictDone, r.Verdict == inbox.VerdictRelease:
		return r
	case r.Verdict == inbox.VerdictPermanent:
		r.Class = inbox.ClassResult
		word = "permanent"
	case report.RetryAfter != nil:
		r.Class = inbox.ClassResult
		r.Delay = min(*report.RetryAfter, inbox.MaxRetryAfter)
	case !report.RetryAt.IsZero():
		r.Class = inbox.ClassResult
		r.Delay = max(min(report.RetryAt.Sub(now), inbox.MaxRetryAfter), 0)
	case report.ResponseStatus != 0:
		r.Class = inbox.ClassStatus
		r.Delay = h.Backoff.Jittered(c.RetryCount)
	default:
		r.Class = inbox.ClassFunction
		r.Delay = h.Backoff.Jittered(c.RetryCount)
	}
	if r.Class == inbox.ClassResult {
		r.AskedFor = r.Delay
	}

	r.Error = "the worker reported " + word
	if report.Reason != "" {
		r.Error = inbox.ErrorText(r.Error + ": " + report.Reason)
	}
	return r
}

// applyPolicy applies the handler's breaker, maximum age and tracking of late messages to the results of current
// claims.
func (p *Processor) applyPolicy(
	ctx context.Context, b *batch, h *inbox.Handler, results []inbox.Result,
	claims map[inbox.DeliveryID]inbox.StoredClaim,
) error {
	var messages map[int64]*inbox.Message
	if h.Late == inbox.LateMark || h.Late == inbox.LateHold {
		var done []inbox.Claim
		for _, r := range results {
			if r.Verdict == inbox.VerdictDone && claims[r.DeliveryID].Status == inbox.Processing {
				done = append(done, r.Claim)
			}
		}
		var err error
		if messages, err = p.eventsOf(ctx, done); err != nil {
			return fmt.Errorf("read the event times of finished deliveries: %w", err)
		}
	}

	breaker := p.breakerOf(h.ID)
	for i := range results {
		r := &results[i]
		if claims[r.DeliveryID].Status != inbox.Processing {
			continue
		}

		if breaker != nil && h.Breaker.Failures > 0 && breaker.reported(h.Breaker, r) {
			p.logBreaker(breaker, h.Name, r)
			p.Wake()
		}

		p.observeReport(h, r)
		switch r.Verdict {
		case inbox.VerdictDone:
			r.InOrder = h.InOrder(messages[r.Message])
		case inbox.VerdictRetry:
			b.limitAge(h, r)
		}
	}
	return nil
}

// observeReport sets the result's OthersFail. Another instance may have handed the delivery out, so the acceptances
// count up to the report.
func (p *Processor) observeReport(h *inbox.Handler, r *inbox.Result) {
	p.mu.Lock()
	state := p.handlers[h.ID]
	p.mu.Unlock()
	if state == nil || !h.PassRejected {
		return
	}

	state.limitMu.Lock()
	defer state.limitMu.Unlock()
	state.outage.Observe(r, state.outage.LastAccepted(), time.Now())
}

// countReported updates the metrics and the handler's health, and returns the deliveries whose claim was lost. A
// repeated report counts only once.
func (p *Processor) countReported(
	b *batch, h *inbox.Handler, results []inbox.Result, recorded []inbox.Recorded,
	claims map[inbox.DeliveryID]inbox.StoredClaim,
) (lost []inbox.DeliveryID) {
	n, due := 0, false
	for i, r := range results {
		switch {
		case recorded[i].Stale:
			lost = append(lost, r.DeliveryID)
		case claims[r.DeliveryID].Status != inbox.Processing:
			continue
		case r.Verdict == inbox.VerdictRelease:
			due = true
		default:
			p.countAttempt(b, h, &r)
		}

		results[n], recorded[n] = r, recorded[i]
		n++
	}

	p.recorder.count(results[:n], recorded[:n])
	if due {
		p.Wake()
	}
	return lost
}

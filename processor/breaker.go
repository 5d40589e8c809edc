package processor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

// BreakerStore shares the state of circuit breakers between instances.
type BreakerStore interface {
	// ReportBreakers replaces the stored list of the instance's open breakers. It returns the ids of the handlers whose
	// breakers may close, because another instance has reached the handler successfully.
	ReportBreakers(ctx context.Context, owner string, open []inbox.OpenBreaker) (closed []int64, err error)
	// AllowTrials returns the handlers at which this instance may make a trial attempt now. No other instance gets a
	// trial at such a handler until its pause is over. pauses is keyed by handler id.
	AllowTrials(ctx context.Context, pauses map[int64]time.Duration) (handlers []int64, err error)
	// TrialRequests returns the time of each trial request for the instance's open breakers, by handler id. It first
	// deletes the requests in failed, whose trials have failed. An operator's retry at an open breaker makes such a
	// request, so that the retry doesn't wait for the end of the pause.
	TrialRequests(ctx context.Context, owner string, failed map[int64]time.Time) (map[int64]time.Time, error)
	// ClaimPending is like Store.Claim, for an attempt that goes past an open breaker.
	ClaimPending(
		ctx context.Context, owner string, token inbox.Token, want inbox.Want, onlyProbe bool,
	) ([]inbox.Claim, time.Time, error)
}

// HasteStore moves the retries of a handler's failed deliveries forward to now.
type HasteStore interface {
	// Hasten scans the handler's waiting deliveries in due order, starting after the given position. It makes a delivery
	// due now if the handler was to blame for its failure, and changes no more deliveries than the limit most. messages
	// lists the HTTP statuses that blame the message instead. Hasten returns the position to continue from, or the zero
	// Place at the end.
	Hasten(
		ctx context.Context, handler int64, after inbox.Place, messages []int, most int,
	) (next inbox.Place, err error)
}

// breaker is a circuit breaker. It stops deliveries to a failing handler, so that they wait instead of using up their
// retries. While it is open, one instance at a time makes a single trial attempt, with a pause between trials. The
// first trial in which the handler doesn't fail closes the breaker on all instances.
//
// The zero breaker is closed.
type breaker struct {
	passRejected atomic.Bool // the handler's setting

	mu       sync.Mutex // guards all other fields
	settings inbox.Breaker
	url      string // of the handler, when the attempts in recent were made
	recent   []bool // ring buffer of the latest attempts; true means failed
	next     int    // index in recent for the next attempt
	failures int    // number of failures in recent

	open     bool
	reason   string             // error of the latest failed attempt
	cause    inbox.FailureCause // of that attempt
	trialAt  time.Time          // earliest time of the next trial
	tryUntil time.Time          // this instance may start a trial until then; zero if it has no permission
	trying   bool
	trial    inbox.ClaimRef // the trial of a pull handler, once a worker has it

	// These are used with pass_rejected.
	newestAccepted int64     // the highest number among the messages that the handler has accepted
	untriedAt      time.Time // when the next message may go past the open breaker
	probeUntil     time.Time // until when a probe may follow the latest failure

	requested     time.Time // time of the latest trial request from an operator that was accepted
	requestFailed bool      // the requested trial has failed

	// generation increases with each state change and each trial. An attempt from an earlier generation may have
	// started minutes ago, so its result doesn't affect the breaker.
	generation int
}

// follow closes the breaker if the handler has a new URL, about which the former one's failures say nothing.
func (b *breaker) follow(url string) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.url != url {
		b.url = url
		b.reset(false)
	}
}

// slots returns how many of the handler's free slots the breaker allows to be used.
func (b *breaker) slots(free int, settings inbox.Breaker) int {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.settings != settings {
		b.settings = settings
		b.reset(false)
	}

	switch {
	case !b.open:
		return free
	case b.trying || !time.Now().Before(b.tryUntil):
		return 0
	}
	return 1
}

// trialDue reports whether the breaker is open and its pause is over, so that the instance should ask for a trial.
func (b *breaker) trialDue() bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	now := time.Now()
	needsTrial := b.open && !b.trying
	if !needsTrial {
		return false
	}

	pauseIsOver := !now.Before(b.trialAt)
	hasPermission := now.Before(b.tryUntil)
	return pauseIsOver && !hasPermission
}

// allow permits this instance to start a trial within the next pause.
func (b *breaker) allow() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.tryUntil = time.Now().Add(b.settings.Pause)
}

// claimed notes that deliveries were claimed. It returns the generation to pass to finished with their results.
func (b *breaker) claimed() int {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.open && !time.Now().Before(b.tryUntil) {
		return b.generation - 1 // the breaker opened during the claim, so these deliveries are not trials
	}

	b.trying = b.open
	b.trial = inbox.ClaimRef{}
	return b.generation
}

// opened reports whether the breaker has opened since the given generation.
func (b *breaker) opened(generation int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.open && generation != b.generation && generation != pastGeneration
}

// reset starts a new generation and clears the history of attempts.
func (b *breaker) reset(open bool) {
	b.open = open
	b.trying = false
	b.tryUntil = time.Time{}
	b.recent = make([]bool, max(b.settings.Failures, b.settings.Attempts))
	b.next = 0
	b.failures = 0
	b.generation++
}

func (b *breaker) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.reset(false)
}

// finished updates the breaker with the result of a claim from the given generation. If the result is a failed trial,
// it is marked so that it doesn't count as a retry. finished reports whether the breaker opened or closed.
func (b *breaker) finished(generation int, r *inbox.Result) (changed bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	failed, known := b.blamesHandler(r)
	if r.Verdict == inbox.VerdictDone && b.passRejected.Load() {
		b.newestAccepted = max(b.newestAccepted, r.Message)
	}
	if b.open && r.OrderingKey != "" {
		b.probeUntil = time.Now().Add(time.Second)
	}

	switch {
	case generation == pastGeneration:
		return known && b.finishedPast(r, failed)
	case generation != b.generation:
		if _, asked := retries.AskedFor(r, b.passRejected.Load()); failed && !asked && !b.open {
			r.Delay = 0 // the handler has recovered since the attempt began
		}
		return false
	case !known, failed && !b.open && retries.IsRepeat(r, b.newestAccepted):
		b.trying = false
		return false
	case b.open && !failed:
		b.reset(false)
		return true
	case b.open:
		r.Uncounted = true
		b.requestFailed = !b.requested.IsZero()
		b.fail(r)
		return false
	}

	if b.recent[b.next] {
		b.failures--
	}
	if failed {
		b.failures++
	}
	b.recent[b.next] = failed
	b.next = (b.next + 1) % len(b.recent)

	if b.failures < b.settings.Failures {
		return false
	}
	b.fail(r)
	return true
}

// fail opens the breaker and starts the pause before the next trial.
func (b *breaker) fail(r *inbox.Result) {
	b.reset(true)
	b.reason = r.Error
	b.cause = r.Cause
	b.trialAt = time.Now().Add(b.settings.Pause)
	b.untriedAt = time.Now().Add(retries.UntriedEvery)
}

// isOpen reports whether the breaker is open. If it is, why describes the latest failed attempt.
func (b *breaker) isOpen() (why inbox.OpenBreaker, open bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return inbox.OpenBreaker{Reason: b.reason, Cause: b.cause}, b.open
}

// blamesHandler reports whether a result shows a problem with the handler rather than with one message. known is false
// if nothing was sent, so that the result says nothing about the handler.
func (b *breaker) blamesHandler(r *inbox.Result) (failed, known bool) {
	if r.Verdict == inbox.VerdictRelease || r.Verdict == inbox.VerdictDone {
		return false, r.Verdict == inbox.VerdictDone
	}
	failure := retries.Classify(r)
	return r.Verdict == inbox.VerdictRetry && failure.BlamesHandler(b.passRejected.Load()), failure != retries.NotSent
}

// logBreaker logs that the result opened or closed a breaker.
func (p *Processor) logBreaker(b *breaker, handler string, r *inbox.Result) {
	if _, open := b.isOpen(); open {
		p.cfg.Logger.Warn().Str("handler", handler).Str("class", string(r.Class)).
			Int("response_status", r.ResponseStatus).Func(spans.Log(r.Traceparent)).
			Msg("a breaker opened: deliveries to the handler wait, except for periodic trials")
		return
	}
	p.cfg.Logger.Info().Str("handler", handler).Func(spans.Log(r.Traceparent)).Msg("a breaker closed")
}

const (
	breakersEvery  = time.Second      // report interval while a breaker is open
	breakersRepeat = 10 * time.Second // report interval while all breakers are closed

	maxHastened = 5000 // deliveries per handler that one call of Hasten makes due
)

// breakersTask stores which breakers are open, for operators and other instances.
// The last report is not removed at shutdown, because the handler may still be failing after a restart.
func (p *Processor) breakersTask() periodic.Task {
	var (
		reported   []int64
		reportedAt time.Time
		recovered  = make(map[int64]inbox.Place) // by handler whose breaker has closed: where Hasten continues
	)

	report := func(ctx context.Context) error {
		failed := p.askForTrials(ctx)

		open, anyBreaker := p.openBreakers()
		if len(open)+len(reported)+len(recovered) == 0 && (!anyBreaker || time.Since(reportedAt) < breakersRepeat) {
			return failed
		}

		for i := range open {
			open[i].Told = slices.Contains(reported, open[i].HandlerID)
		}
		timeout, cancel := context.WithTimeout(ctx, ClaimTimeout)
		closed, err := p.cfg.Breakers.ReportBreakers(timeout, p.cfg.Owner, open)
		cancel()
		if err != nil {
			return err
		}

		for _, id := range reported {
			recovered[id] = inbox.Place{}
		}
		for _, b := range open {
			delete(recovered, b.HandlerID)
		}
		for id, after := range recovered {
			if next, ok := p.hasten(ctx, id, after, maxHastened); ok && next == (inbox.Place{}) {
				delete(recovered, id)
			} else if ok {
				recovered[id] = next
			}
		}

		reported = reported[:0]
		reportedAt = time.Now()
		for _, b := range open {
			if slices.Contains(closed, b.HandlerID) {
				p.closeBreaker(b.HandlerID)
			} else {
				reported = append(reported, b.HandlerID)
			}
		}

		if len(reported) > 0 {
			return errors.Join(failed, p.serveTrialRequests(ctx))
		}
		return failed
	}

	return periodic.Task{Name: "breakers", Delay: breakersEvery, Every: breakersEvery, Do: report}
}

// hasten makes a handler's failed deliveries due now. It returns the position to continue from and whether it
// succeeded.
func (p *Processor) hasten(ctx context.Context, handler int64, after inbox.Place, most int) (inbox.Place, bool) {
	if p.cfg.Haste == nil {
		return inbox.Place{}, true
	}

	ctx, cancel := context.WithTimeout(ctx, ClaimTimeout)
	defer cancel()
	next, err := p.cfg.Haste.Hasten(ctx, handler, after, retries.MessageStatuses, most)
	if err != nil {
		if ctx.Err() == nil {
			p.cfg.Logger.Warn().Err(err).Int64("handler_id", handler).
				Msg("can't retry the handler's failed deliveries early; they keep their retry times")
		}
		return next, false
	}

	p.Wake()
	return next, true
}

// closeBreaker closes a handler's breaker after another instance has reached the handler successfully.
func (p *Processor) closeBreaker(handler int64) {
	p.mu.Lock()
	state := p.handlers[handler]
	p.mu.Unlock()

	state.breaker.close()
	p.cfg.Logger.Info().Int64("handler_id", handler).Msg("a breaker closed: another instance has reached the handler")
	p.Wake()
}

// askForTrials asks the store for permission to make the trials that are due.
func (p *Processor) askForTrials(ctx context.Context) error {
	pauses := make(map[int64]time.Duration)
	p.mu.Lock()
	for _, h := range p.cfg.Snapshots.Current().Handlers {
		if state := p.handlers[h.ID]; h.Breaker.Failures > 0 && state != nil && state.breaker.trialDue() {
			pauses[h.ID] = h.Breaker.Pause
		}
	}
	p.mu.Unlock()
	if len(pauses) == 0 {
		return nil
	}

	timeout, cancel := context.WithTimeout(ctx, ClaimTimeout)
	defer cancel()
	allowed, err := p.cfg.Breakers.AllowTrials(timeout, pauses)
	if err != nil {
		return err
	}

	for _, id := range allowed {
		p.hasten(ctx, id, inbox.Place{}, 1) // a trial needs a due delivery, and the next retry may be far off
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range allowed {
		p.handlers[id].breaker.allow()
	}
	p.Wake()
	return nil
}

// openBreakers returns the open breakers, and whether any handler has a breaker at all. It also updates the breaker
// gauge.
func (p *Processor) openBreakers() (open []inbox.OpenBreaker, anyBreaker bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.cfg.Metrics.breakers.Reset()
	for _, h := range p.cfg.Snapshots.Current().Handlers {
		state := p.handlers[h.ID]
		if h.Breaker.Failures == 0 || state == nil {
			continue
		}

		anyBreaker = true
		gauge := p.cfg.Metrics.breakers.WithLabelValues(h.Name)
		gauge.Set(0)
		if why, isOpen := state.breaker.isOpen(); isOpen {
			why.HandlerID = h.ID
			open = append(open, why)
			gauge.Set(1)
		}
	}
	return open, anyBreaker
}

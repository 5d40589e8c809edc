package relay

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/feature/outboxreader"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/part/leader"
	"github.com/inboxd/inboxd/processor"
)

// Store is a service's outbox. To the processor it has two handlers, called tracks: inbox.PlainTasks and
// inbox.OrderedTasks.
type Store interface {
	processor.Store // its Messages method returns a nil body for an unusable or oversized event
	leader.LeaseStore
	leader.ReclaimStore
	// Admit decides whether this installation may read the outbox. It returns outboxreader.ErrWait until that is known.
	Admit(ctx context.Context, length time.Duration) error
	// Check finds faults that don't make a claim fail, such as a row-level security policy that hides rows from the relay.
	Check(ctx context.Context) error
	// OrderedClaimed reports whether any instance has a claim on an ordered task.
	OrderedClaimed(ctx context.Context) (bool, error)
	// Sweep deletes up to page tasks that finished more than keep ago. It returns the number deleted.
	Sweep(ctx context.Context, keep time.Duration, page int) (int, error)
	// State counts the due and parked tasks, each up to limit.
	State(ctx context.Context, limit int) (inbox.OutboxState, error)
	Close()
}

// Inbox stores the messages from outboxes and queues.
type Inbox interface {
	// Accept commits a source's messages together, numbered in order. It returns only when the commit has ended.
	Accept(ctx context.Context, source *inbox.Source, messages []inbox.Message) ([]inbox.Stored, error)
	// Take commits messages from a queue in order. If it returns nil, every message is stored, is a duplicate or is
	// quarantined. After an error, the caller must retry the whole batch.
	Take(ctx context.Context, source *inbox.Source, batch []inbox.QueueMessage) error
}

// Timeouts and intervals of the relay.
const (
	commitTime  = 5 * time.Second        // timeout of an attempt; the lease is derived from it as for a handler
	commitPause = 500 * time.Millisecond // delay before retrying a commit while the inbox is unavailable
	relayPoll   = 250 * time.Millisecond // poll interval; the outbox sends no notifications
	turnEvery   = time.Second
	turnTimeout = 10 * time.Second

	// relayLease is the length of the leader's lease. It is longer than a claim's lease, so a former leader's claims have
	// expired when its lease expires.
	relayLease = 30 * time.Second
)

const (
	sweepPage  = 500     // finished tasks deleted per statement
	countLimit = 100_000 // tasks are counted up to this number
)

// relay moves the events of one outbox into the inbox. A Processor claims the tasks and records the results. The relay
// acts as that Processor's Store, Carrier and Snapshots, with one handler for each track.
//
// All instances relay plain tasks concurrently. Only the leader relays ordered tasks, one batch at a time: it claims
// the next batch after all results of the previous batch are recorded. So events are stored in the order in which they
// were written, and the claim query doesn't need to examine ordering keys.
type relay struct {
	Store
	source    *inbox.Source
	settings  inbox.OutboxSettings
	inbox     Inbox
	processor *processor.Processor
	lease     leader.Lease
	reclaimer leader.Reclaimer
	log       zerolog.Logger

	sweepAt time.Time // time of the next sweep; only turn accesses it

	ordered        atomic.Int64              // this instance's ordered claims that are not recorded yet
	orderedEnabled atomic.Bool               // ordered tasks may be claimed
	unavailable    atomic.Bool               // stops all claims until a turn finds the outbox usable again
	problem        atomic.Pointer[error]     // why the outbox is unusable; reset to nil by a successful claim
	claimFailedAt  atomic.Pointer[time.Time] // when a claim last failed with an unknown outcome

	mu     sync.Mutex
	groups map[int64]*group // by task id, for the ordered batch in flight; guarded by mu
}

// group contains the tasks of a batch that have the same ordering key. The first attempt at any of them commits them
// all.
type group struct {
	tasks    []int64
	messages []inbox.Message

	begun atomic.Bool
	errs  []error       // one for each message; valid after done is closed
	done  chan struct{} // closed by the attempt that set begun
}

func newRelay(source *inbox.Source, settings inbox.OutboxSettings, store Store, cfg Config, m *relayMetrics) *relay {
	log := cfg.Logger.With().Str("source", source.Name).Logger()
	r := &relay{Store: store, source: source, settings: settings, inbox: cfg.Inbox, log: log}
	r.unavailable.Store(true) // until the first turn has admitted it
	r.lease = leader.Lease{Store: store, Owner: cfg.Owner, Length: relayLease, Logger: log}
	r.reclaimer = leader.Reclaimer{Store: store, Snapshots: r, Owner: cfg.Owner, Reclaimed: m.reclaimed, Logger: log}
	r.processor = processor.New(processor.Config{
		Store: r, Snapshots: r, Carrier: r, Serves: r.claimable,
		Owner: cfg.Owner, Metrics: m.Metrics, Logger: log, Drain: cfg.Drain, PollMax: relayPoll,
	})
	return r
}

// Current returns a snapshot with the source and one handler for each track.
func (r *relay) Current() *inbox.Snapshot {
	track := func(id int64) *inbox.Handler {
		return &inbox.Handler{
			ID: id, Name: r.source.Name, Concurrency: r.settings.Batch, Timeout: commitTime,
			Backoff: inbox.Backoff{Base: time.Second, Cap: time.Minute, Jitter: 0.1},
		}
	}
	return &inbox.Snapshot{
		Sources:  []*inbox.Source{r.source},
		Handlers: []*inbox.Handler{track(inbox.PlainTasks), track(inbox.OrderedTasks)},
	}
}

// claimable reports whether tasks may be claimed now. track is one of the two pseudo-handlers that the processor
// claims for: that of ordered tasks, or that of unordered tasks.
func (r *relay) claimable(track *inbox.Handler) bool {
	return !r.unavailable.Load() && (track.ID == inbox.PlainTasks || (r.orderedEnabled.Load() && r.ordered.Load() == 0))
}

// Claim claims tasks from the outbox and keeps count of the ordered ones.
func (r *relay) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	claims, now, err := r.Store.Claim(ctx, owner, token, wants)
	if err != nil {
		// The claim may have been committed despite the error. Later ordered tasks must wait until that is known.
		r.orderedEnabled.Store(false)
		r.claimFailedAt.Store(new(time.Now()))
		r.setProblem(err)
		if len(claims) == 0 {
			return nil, now, err
		}
		return claims, now, nil // these are plain tasks, whose claim did succeed
	}
	if r.problem.Load() != nil {
		r.problem.Store(nil)
		r.log.Info().Msg("the outbox can be used again")
	}
	for _, c := range claims {
		if c.Handler == inbox.OrderedTasks {
			r.ordered.Add(1)
		}
	}
	return claims, now, nil
}

// Messages loads the events, and groups the ordered ones by ordering key.
func (r *relay) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	messages, err := r.Store.Messages(ctx, claims)
	if err != nil || !slices.ContainsFunc(claims, func(c inbox.Claim) bool { return c.Handler == inbox.OrderedTasks }) {
		return messages, err
	}
	groups := make(map[int64]*group)
	byKey := make(map[string]*group)
	for _, c := range claims {
		m := messages[c.Message]
		if c.Handler != inbox.OrderedTasks || m == nil || m.Body == nil {
			continue
		}
		g := byKey[m.OrderingKey]
		if g == nil {
			g = &group{done: make(chan struct{})}
			byKey[m.OrderingKey] = g
		}
		g.messages = append(g.messages, *m)
		g.tasks = append(g.tasks, c.Message)
		groups[c.Message] = g
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.groups = groups
	return messages, nil
}

// Forward commits the event to the inbox. An ordered event is committed together with the rest of its group.
func (r *relay) Forward(ctx context.Context, h *inbox.Handler, _ string, c inbox.Claim, m *inbox.Message) inbox.Result {
	if m.Body == nil {
		return inbox.Result{
			Claim: c, Verdict: inbox.VerdictPermanent, Class: inbox.ClassRequest,
			Error: cmp.Or(m.WhyUnusable(), "its body is larger than the source's body limit"),
		}
	}
	started := time.Now()
	var err error
	if c.Handler == inbox.OrderedTasks {
		r.mu.Lock()
		g := r.groups[c.Message]
		r.mu.Unlock()
		if g.begun.CompareAndSwap(false, true) {
			g.errs = r.commit(ctx, g.messages)
			close(g.done)
		}
		<-g.done
		err = g.errs[slices.Index(g.tasks, c.Message)]
	} else {
		err = r.commit(ctx, []inbox.Message{*m})[0]
	}
	result := inbox.Result{Claim: c, Duration: time.Since(started)}
	switch {
	case err == nil:
		result.Verdict = inbox.VerdictDone
	case errors.Is(err, inbox.ErrRefused):
		result.Verdict = inbox.VerdictPermanent
		result.Class = inbox.ClassRequest
		result.Error = "the inbox can't store the event: " + whyRefused(m)
	default:
		// The inbox is unavailable. The event is not to blame, so this doesn't use up a retry.
		result.Verdict = inbox.VerdictRelease
	}
	return result
}

// whyRefused describes which column made the inbox refuse an event.
func whyRefused(m *inbox.Message) string {
	for _, column := range []struct{ name, text string }{
		{"message_id", m.MessageID},
		{"message_type", m.MessageType},
		{"biz_key", m.BizKey},
		{"ordering_key", m.OrderingKey},
	} {
		if why := inbox.WhyUnstorable(column.text); why != "" {
			return "its " + column.name + " " + why
		}
	}
	return "its message_id is empty, or another column is not valid text"
}

// commit commits messages in order and returns an error, or nil, for each. A refused message doesn't block later ones.
func (r *relay) commit(ctx context.Context, messages []inbox.Message) []error {
	errs := make([]error, len(messages))
	err := r.accept(ctx, messages)
	if !errors.Is(err, inbox.ErrRefused) || len(messages) == 1 {
		for i := range errs {
			errs[i] = err
		}
		return errs
	}
	for i := range messages {
		errs[i] = r.commit(ctx, messages[i:i+1])[0]
		if errs[i] != nil && !errors.Is(errs[i], inbox.ErrRefused) {
			for j := range errs[i:] {
				errs[i+j] = errs[i] // later messages must not be stored before this one
			}
			break
		}
	}
	return errs
}

// accept passes messages to the inbox. While the inbox is unavailable it retries for up to commitTime, during which
// the claims are certain to be valid.
func (r *relay) accept(ctx context.Context, messages []inbox.Message) error {
	for started := time.Now(); ; {
		_, err := r.inbox.Accept(ctx, r.source, messages)
		if !errors.Is(err, inbox.ErrUnavailable) || time.Since(started) > commitTime {
			return err
		}
		if !periodic.Sleep(ctx, commitPause) {
			return err
		}
	}
}

// Record stores results in the outbox. When the whole ordered batch is recorded, it wakes the processor to claim the
// next batch.
func (r *relay) Record(ctx context.Context, owner string, results []inbox.Result) ([]inbox.Recorded, error) {
	recorded, err := r.Store.Record(ctx, owner, results)
	if err != nil {
		r.setProblem(err)
		return nil, err
	}
	ordered := 0
	for _, result := range results {
		if result.Handler == inbox.OrderedTasks {
			ordered++
		}
	}
	if ordered > 0 && r.ordered.Add(-int64(ordered)) == 0 {
		r.processor.Wake()
	}
	return recorded, nil
}

// setProblem records that the outbox is unusable, which stops claiming.
func (r *relay) setProblem(err error) {
	r.unavailable.Store(true)
	if r.problem.Swap(&err) == nil {
		r.log.Warn().Err(err).Msg("the outbox can't be used; retrying")
	}
}

// turn takes or renews the leader's lease, which also shows whether the outbox is usable again. On the leader it then
// reclaims expired claims, enables ordered claims and deletes finished tasks.
func (r *relay) turn(ctx context.Context) error {
	if err := r.Admit(ctx, relayLease); errors.Is(err, outboxreader.ErrWait) {
		return nil
	} else if err != nil {
		return err
	}
	if r.unavailable.Load() {
		r.lease.Renew() // force a write, so that a read-only server doesn't appear healthy
	}
	changed, err := r.lease.Hold(ctx)
	if err != nil {
		return err
	}
	if changed {
		r.orderedEnabled.Store(false)
		if r.lease.Term() != 0 {
			r.log.Info().Int64("term", r.lease.Term()).Msg("relaying the ordered events")
		}
	}
	if r.unavailable.Swap(false) {
		r.processor.Wake()
	}
	if r.lease.Term() == 0 {
		return nil
	}
	if _, err := r.reclaimer.Turn(ctx); err != nil {
		return err
	}
	if err := r.enableOrdered(ctx); err != nil {
		return err
	}
	r.sweep(ctx)
	return nil
}

// sweep deletes finished tasks. A failure is only logged, because relaying doesn't depend on it.
func (r *relay) sweep(ctx context.Context) {
	started := time.Now()
	if started.Before(r.sweepAt) {
		return
	}
	defer func() { r.sweepAt = leader.Paced(started) }()
	ctx, cancel := context.WithTimeout(ctx, turnTimeout/2) // leave the other half for counting tasks
	defer cancel()
	for {
		n, err := r.Sweep(ctx, r.settings.Keep, sweepPage)
		if err != nil && !errors.Is(ctx.Err(), context.Canceled) {
			r.log.Warn().Err(err).Msg("can't delete finished tasks")
		}
		if err != nil || n < sweepPage {
			return
		}
	}
}

// enableOrdered allows ordered claims once no ordered task is claimed, either by a former leader or by a claim of this
// instance whose outcome is unknown.
func (r *relay) enableOrdered(ctx context.Context) error {
	if r.orderedEnabled.Load() || r.ordered.Load() > 0 {
		return nil
	}
	claimFailedAt := r.claimFailedAt.Load()
	if claimFailedAt != nil && time.Since(*claimFailedAt) < processor.ClaimTimeout {
		return nil // that claim statement may still be running
	}
	claimed, err := r.OrderedClaimed(ctx)
	if err != nil || claimed {
		return err
	}
	if r.claimFailedAt.CompareAndSwap(claimFailedAt, nil) {
		r.orderedEnabled.Store(true)
		r.processor.Wake()
	}
	return nil
}

// run relays events until ctx is done. It calls report after each turn.
func (r *relay) run(ctx context.Context, report func(context.Context)) {
	defer r.Close()
	var processing sync.WaitGroup
	processing.Go(func() { _ = r.processor.Run(ctx) })
	turn := func(limited context.Context) error {
		err := r.turn(limited)
		if err != nil && ctx.Err() == nil {
			r.setProblem(err) // which logs it
		}
		report(limited)
		return err
	}
	periodic.Run(ctx, zerolog.Nop(),
		periodic.Task{Name: "outbox/" + r.source.Name, Every: turnEvery, Timeout: turnTimeout, Do: turn})
	processing.Wait()
	r.lease.Yield(ctx) // give up the leadership only after all results are recorded
}

// Package processor moves deliveries through their states. It claims ready deliveries in short transactions. After a
// claim is committed, a Carrier sends the message to the handler. The results are recorded in batches. Package relay
// uses the same processor for the tasks of a service's outbox.
//
// It is a part of the server, and promises nothing to other programs. They use the package program.
package processor

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/trace"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Store is the database access that the processor needs.
type Store interface {
	// Claim claims ready deliveries, in the order of their due times. It also returns the database's current time.
	Claim(ctx context.Context, owner string, token inbox.Token, wants []inbox.Want) ([]inbox.Claim, time.Time, error)
	// Messages loads the messages of the claims. The map's key is the message number.
	Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error)
	// Record stores results. A result takes effect only if its claim is still valid. Record is safe to retry.
	Record(ctx context.Context, owner string, results []inbox.Result) ([]inbox.Recorded, error)
}

// LateStore detects late arrivals. A message is late if the handler has already received a newer event with the same
// ordering key.
type LateStore interface {
	// Overtaken returns the claims that are late. events[i] describes the message of claims[i].
	Overtaken(
		ctx context.Context, claims []inbox.Claim, events []inbox.InOrder,
	) (map[inbox.DeliveryID]inbox.Overtaken, error)
}

// Snapshots provides the current sources and handlers.
type Snapshots interface {
	Current() *inbox.Snapshot
}

// Carrier sends a claimed message to its handler.
type Carrier interface {
	// Forward makes one attempt to deliver m, which came from the named source. The attempt may take up to h.Timeout.
	// Forward returns VerdictRelease if ctx ended before anything was sent. It must be safe for concurrent use.
	Forward(ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message) inbox.Result
}

// Config configures a Processor. Store, Snapshots, Carrier, Owner and Metrics are required.
type Config struct {
	Store     Store
	Snapshots Snapshots
	Carrier   Carrier
	Owner     string   // this instance's name, unique among the instances
	Metrics   *Metrics // may be shared by Processors
	Logger    zerolog.Logger
	Tracer    trace.Tracer // nil turns tracing off
	Sizes     SizeStore    // required by Pull; if nil, the memory of loaded messages has no limit

	// Serves reports whether this instance can currently claim deliveries for a handler. Nil means every handler.
	// It is not asked about pull handlers, whose deliveries are claimed while a poll waits for them.
	Serves func(*inbox.Handler) bool
	// Refresh loads the changes that other instances have committed. It is required if any handler has a transform.
	Refresh func(ctx context.Context) error
	// WatchSlots, if set, is called once. report may be called at any time afterwards.
	WatchSlots func(report tally.SlotReport)

	Late      LateStore     // required if any handler detects late arrivals
	Breakers  BreakerStore  // required if any handler has a circuit breaker
	Haste     HasteStore    // if nil, failed deliveries keep their retry time when a breaker closes
	Waits     WaitStore     // required if the URL of a handler can change
	Paces     PaceStore     // required if any handler has a rate limit
	Results   ResultStore   // if nil, results are counted only in the metrics
	Due       DueStore      // if nil, an idle instance polls by running claims for every handler
	Pulls     PullStore     // required if any handler is a pull handler
	Signer    Signer        // required by Pull
	Builder   Builder       // required if any handler has a transform
	Sent      SentStore     // required if any handler has a transform
	Recorders int           // concurrent statements that record results; default 2
	Drain     time.Duration // how long attempts in flight may continue after Run's ctx ends; default 20 s
	PollMax   time.Duration // the longest poll interval while nothing is ready; default 1 s, at least 250 ms
}

// Processor claims deliveries, passes them to the Carrier and records the results.
type Processor struct {
	cfg      Config
	wake     chan struct{} // capacity 1; tells the claim loop to poll immediately
	recorder *recorder

	small, large *budget.Budget // see memory.go

	polls       polls
	workerCalls chan struct{} // a semaphore for the calls of Report and Extend that use the database
	stopped     chan struct{} // closed by Run when it stops claiming

	mu          sync.Mutex              // guards workCtx, expressOpen and handlers; see state for an exception
	handlers    map[int64]*handlerState // by handler id; only the claim loop adds entries
	attempts    sync.WaitGroup
	workCtx     context.Context // the context of attempts that Express starts
	expressOpen bool            // whether Express may start attempts

	// Only the claim loop accesses the following fields, except that fetchGrants sends to the channel.
	grants         chan []inbox.Pace // capacity 1; the reply to the latest request for rate limit grants
	awaitingGrants bool              // a request for grants is in flight
	rotation       rotation
}

// handlerState is this instance's in-memory state for one handler.
type handlerState struct {
	cursor     cursor
	slotQueue  slotQueue
	breaker    breaker    // unused if the handler has no breaker
	rateBudget rateBudget // unused if the handler has no rate limit
	sentWriter sentWriter // unused unless inboxd builds the handler's bodies

	// loadTurn is a semaphore for the one slot that waits for memory and loads its message. So the slots get memory in
	// order, and a handler with many of them can't take all database connections.
	loadTurn chan struct{}

	// readLimit caps the number of claims, so that their messages can be loaded within ClaimTimeout even if they are
	// large and the disk is slow. A load that times out sets it to half of the outstanding claims. Every other load
	// raises it by one. Zero means no limit.
	readLimit atomic.Int64

	limitMu sync.Mutex
	limit   retries.Limit  // unused without pass_rejected
	rise    retries.Rise   // unused without max_concurrency
	outage  retries.Outage // unused without pass_rejected
}

// New returns a Processor. Call Run to start it.
func New(cfg Config) *Processor {
	cfg.PollMax = cmp.Or(cfg.PollMax, time.Second)
	cfg.Drain = cmp.Or(cfg.Drain, 20*time.Second)
	cfg.Recorders = cmp.Or(cfg.Recorders, 2)
	if cfg.Serves == nil {
		cfg.Serves = func(*inbox.Handler) bool { return true }
	}

	p := &Processor{
		cfg: cfg, wake: make(chan struct{}, 1), recorder: newRecorder(cfg),
		handlers: make(map[int64]*handlerState), grants: make(chan []inbox.Pace, 1),
		workerCalls: make(chan struct{}, cfg.Recorders), stopped: make(chan struct{}),
		small: budget.New(smallBudget), large: budget.New(largeBudget),
	}
	p.recorder.lanesAdvanced = p.Wake
	p.recorder.claimNext = p.claimNext
	p.polls.wake = p.Wake

	cfg.Metrics.slots.of.Store(p)
	if cfg.WatchSlots != nil {
		cfg.WatchSlots(p.reportSlots)
	}
	return p
}

// Wake makes the processor poll for ready deliveries immediately. It never blocks.
func (p *Processor) Wake() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// Run processes deliveries until ctx is done. Then it stops claiming, waits up to Config.Drain for attempts in flight,
// and releases the claims that were not sent. It returns after all results are recorded.
func (p *Processor) Run(ctx context.Context) error {
	// Attempts may continue for the drain time after ctx ends. Recording continues until after the last attempt.
	workCtx, cancelWork := context.WithCancel(context.WithoutCancel(ctx))
	defer cancelWork()

	var recording sync.WaitGroup
	recordCtx, stopRecording := context.WithCancel(context.WithoutCancel(ctx))
	defer stopRecording()
	recording.Go(func() { p.recorder.run(recordCtx) })

	// The first two tasks stop after all results are recorded.
	if p.cfg.Results != nil {
		defer periodic.Start(context.WithoutCancel(ctx), p.cfg.Logger, periodic.Task{
			Name: "result_counts", Delay: resultFlushInterval, Every: resultFlushInterval, Timeout: resultFlushTimeout,
			Flush: true, Do: p.recorder.resultCounter.flush,
		})()
	}
	if p.cfg.Waits != nil {
		defer periodic.Start(context.WithoutCancel(ctx), p.cfg.Logger, periodic.Task{
			Name: "former_urls", Delay: time.Second, Every: time.Second, Timeout: recordTimeout,
			Flush: true, Do: p.endFormerWaits,
		})()
	}
	if p.cfg.Breakers != nil {
		defer periodic.Start(ctx, p.cfg.Logger, p.breakersTask())()
	}
	if p.cfg.Pulls != nil {
		defer periodic.Start(ctx, p.cfg.Logger,
			periodic.Task{Name: "workers", Every: time.Second, Timeout: ClaimTimeout, Do: p.noteWorkers})()
	}

	p.openExpress(workCtx, true)
	p.claimLoop(ctx, workCtx)
	close(p.stopped)
	p.openExpress(workCtx, false)

	timer := time.AfterFunc(p.cfg.Drain, cancelWork)
	p.attempts.Wait()
	timer.Stop()

	p.recorder.close()
	// The database may be unreachable, so limit the wait. A claim whose result is not recorded in time is reclaimed when
	// its lease expires.
	timer = time.AfterFunc(recordTimeout, stopRecording)
	recording.Wait()
	timer.Stop()
	return nil
}

// Package ingest receives providers' requests and stores their messages. It applies the limits, verifies each request
// with the source's sheet, commits the messages of many requests together, and answers in the format that the provider
// expects. Messages from outboxes and queues are stored in the same way; see Server.Accept and Server.Take.
//
// A provider never resends a request that got a 2xx, so a 2xx is sent only after the commit, or after the write to the
// spool. A failure in inboxd is answered with 503, so that the provider retries. If the first try was stored after all,
// the unique key makes the retry a duplicate.
//
// It is a part of the server, and promises nothing to other programs. They use the package program.
package ingest

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/trace"
	"golang.org/x/time/rate"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

// Config configures a Server. Store, Snapshots, Configure and Registerer are required.
type Config struct {
	Store     Store
	Snapshots Snapshots
	Configure func(*inbox.Source) (*providers.Verifier, error) // compiles a source's sheet and secrets
	// Committed is called after each commit that creates unclaimed deliveries. It must not block.
	Committed  func()
	Express    Express      // optional
	Spool      *spool.Spool // takes the requests that the database can't; optional. Server.Run runs it
	Registerer prometheus.Registerer
	Logger     zerolog.Logger

	Tracer        trace.Tracer // nil turns tracing off
	TrustedTraces []string     // the sources whose authentic requests may decide whether they are sampled

	// Quarantine stores refused requests, within QuarantineLimits. If it is nil or the limits are zero, no refused
	// requests are stored. It also stores different bodies, to which the limits don't apply.
	Quarantine       QuarantineStore
	QuarantineLimits inbox.QuarantineLimits
	Traffic          TrafficStore      // if nil, request counts are not stored
	Unregistered     UnregisteredStore // if nil, requests to unknown paths are not stored
	Failures         *Failures         // if nil, failed expressions are not counted
	Tally            *tally.Counter    // counts the answers for health; may be nil
	// SignatureHeader returns the name of the header that authenticates a source's requests, or "" if there is none.
	SignatureHeader func(*inbox.Source) string

	// Clock returns the arrival time of a request, against which signed timestamps are checked. Nil means time.Now.
	Clock func() time.Time

	PublicURL     string        // a source's URL is PublicURL + "/in/" + its name; "" if unknown
	BodyLimit     int64         // maximum body size, unless the source or its sheet overrides it; default 4 MiB
	IntakeBytes   int64         // memory for all requests that are not answered yet; default 64 MiB
	IntakeCount   int           // maximum number of requests waiting for a commit; default 4096
	Flushers      int           // maximum number of concurrent commits; default 2
	BatchRows     int           // maximum messages per commit; default 256
	BatchBytes    int           // maximum body bytes per commit; default 1 MiB
	CommitTimeout time.Duration // limits each commit, and a request's wait for it; default 5 s

	// TrustedProxies are the networks whose X-Forwarded-For and Forwarded headers are used to find the client's address.
	TrustedProxies []netip.Prefix
}

// Server handles /in/{source} and /in/{source}/{token}. Messages arrive by POST. Handshakes may use other methods.
type Server struct {
	cfg         Config
	committer   *committer
	quarantine  *quarantine
	traffic     *traffic
	pathCounter *pathCounter
	metrics     *metrics
	log         zerolog.Logger
	intake      intake
	bodies      bodyLimits
	followed    sync.WaitGroup // commits that continue after their request was answered with 503

	differentWriter *differentWriter

	sources atomic.Pointer[compiled]
}

// New returns a Server. Run must be running for messages to be committed.
func New(cfg Config) *Server {
	cfg.setDefaults()
	m := newMetrics(cfg.Registerer)
	s := &Server{
		cfg: cfg, metrics: m, committer: newCommitter(cfg, m),
		pathCounter: newPathCounter(cfg.Unregistered, cfg.Snapshots, cfg.Logger),
		quarantine: &quarantine{
			store: cfg.Quarantine, limits: cfg.QuarantineLimits, metrics: m, log: cfg.Logger, clock: cfg.Clock,
			samplers: make(map[sampleKey]*rate.Limiter), wake: make(chan struct{}, 1),
		},
		traffic: &traffic{store: cfg.Traffic, counters: make(map[int64]*counter)},
		// Metrics count every refusal, but the log is sampled. Otherwise an outage would log thousands of lines a second.
		log:    cfg.Logger.Sample(&zerolog.BurstSampler{Burst: 20, Period: time.Second}),
		intake: intake{limit: cfg.IntakeBytes, gauge: m.intake},
		bodies: newBodyLimits(cfg.IntakeBytes),

		differentWriter: &differentWriter{cfg: &cfg, turn: make(chan struct{}, 1)},
	}

	s.sources.Store(&compiled{})
	return s
}

// defaultBodyLimit fits an order of about 2,000 lines at Shopify.
const defaultBodyLimit = 4 << 20

func (cfg *Config) setDefaults() {
	if cfg.Committed == nil {
		cfg.Committed = func() {}
	}
	if cfg.Express == nil {
		cfg.Express = noExpress
	}
	if cfg.SignatureHeader == nil {
		cfg.SignatureHeader = func(*inbox.Source) string { return "" }
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	cfg.BodyLimit = cmp.Or(cfg.BodyLimit, defaultBodyLimit)
	cfg.IntakeBytes = cmp.Or(cfg.IntakeBytes, 64<<20)
	cfg.IntakeCount = cmp.Or(cfg.IntakeCount, 4096)
	cfg.Flushers = cmp.Or(cfg.Flushers, 2)
	cfg.BatchRows = cmp.Or(cfg.BatchRows, 256)
	cfg.BatchBytes = cmp.Or(cfg.BatchBytes, 1<<20)
	cfg.CommitTimeout = cmp.Or(cfg.CommitTimeout, 5*time.Second)
}

// Run commits submitted messages until ctx is done and no submission is waiting. Stop the HTTP server before canceling
// ctx.
func (s *Server) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	committing, stopCommitting := context.WithCancel(context.WithoutCancel(ctx))
	defer stopCommitting()

	wg.Go(func() { s.committer.run(committing) })
	wg.Go(func() { s.quarantine.run(ctx) })
	defer periodic.Start(ctx, s.cfg.Logger,
		flushTask("request_counts", s.traffic.flush), flushTask("path_counts", s.pathCounter.flush))()
	if s.cfg.Spool != nil {
		// Taking in may submit messages, so the flushers stop after it.
		wg.Go(func() { s.cfg.Spool.Run(ctx, s.takeSpooled); stopCommitting() })
	} else {
		context.AfterFunc(ctx, stopCommitting)
	}

	wg.Wait()
	s.followed.Wait()
	return nil
}

const noSuchSource = "no such source"

// ServeHTTP handles one request. Messages arrive by POST; other methods are for handshakes. The route must provide the
// URL parameter source, and token if the path has one. Use NotFound for all other paths.
//
// Each step that stops the request also writes the answer.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.cfg.Tracer != nil && traceOf(w) == nil {
		s.serveTraced(w, r)
		return
	}

	arrivedAt := s.cfg.Clock()
	snapshot := s.cfg.Snapshots.Current()
	in := s.find(w, r, snapshot)
	if in == nil {
		return
	}

	a, ok := s.receive(w, r, in, arrivedAt)
	if !ok {
		return
	}
	defer s.release(&a)

	if a.items, ok = s.authenticate(w, r, &a); !ok {
		return
	}

	submitted, err := s.store(w, r, &a, snapshot)
	if err != nil {
		s.notStored(w, r, &a, err)
		return
	}

	s.metrics.latency.Observe(time.Since(a.complete).Seconds())
	if submitted == nil {
		s.answerSpooled(w, &a)
		return
	}
	s.answer(w, in, submitted)
}

// find returns the source that the request is for. If the source is unknown or unusable, or the request fails its
// access checks, find writes the answer and returns nil.
func (s *Server) find(w http.ResponseWriter, r *http.Request, snapshot *inbox.Snapshot) *ingress {
	if snapshot.Version == 0 {
		// The sources were never loaded, so this source may well exist. After a 404 the provider might not retry.
		s.fail(w, r, nil, "database_unavailable", inbox.ErrUnavailable)
		return nil
	}

	in := s.ingresses(snapshot)[chi.URLParam(r, "source")]
	if test, ok := untraced(w).(*testAnswer); ok {
		in = test.standIn
	}
	if in != nil && !in.source.TakesRequests() {
		in = nil
	}
	traceOf(w).found(in)

	if in == nil || !in.source.Enabled {
		s.unregistered(w, r, in)
		return nil
	}
	if in.verifier == nil {
		s.fail(w, r, in, "misconfigured", in.fault)
		return nil
	}

	if parameter := in.verifier.TokenParameter(); parameter != "" {
		stripParameter(r.Header, r.URL.RawQuery, parameter)
	}
	if !s.admit(w, r, in) {
		return nil
	}
	return in
}

// arrival is a request whose body has been read completely.
type arrival struct {
	in       *ingress
	request  *providers.Request
	items    []providers.Item // nil until it is verified
	complete time.Time        // when the last byte arrived; latency and deadlines are measured from here
	reserved int64            // bytes reserved in the intake, released after the answer
	gate     *bodyGate

	trace *requestTrace // nil if tracing is off
}

// receive reads the request's body. If that fails, it writes the answer and returns false.
func (s *Server) receive(
	w http.ResponseWriter, r *http.Request, in *ingress, arrivedAt time.Time,
) (a arrival, ok bool) {
	if r.ContentLength > in.bodyLimit {
		s.tooLarge(w, r, in)
		return arrival{}, false
	}

	body, err := s.readBody(w, r, in.bodyLimit)
	if err != nil {
		s.bodyFailed(w, r, in, err)
		return arrival{}, false
	}

	a = s.newArrival(r, in, body, arrivedAt)
	a.trace = traceOf(w)
	return a, true
}

// newArrival takes over a body from readBody. The caller must release the arrival.
func (s *Server) newArrival(r *http.Request, in *ingress, body []byte, arrivedAt time.Time) arrival {
	gate := &bodyGate{server: s, in: in, request: r, size: cap(body)}
	request := newRequest(r, in, s.cfg.PublicURL, body, arrivedAt)
	request.Gate = gate
	return arrival{in: in, request: request, complete: time.Now(), reserved: int64(cap(body)), gate: gate}
}

func (s *Server) release(a *arrival) {
	a.gate.close()
	s.intake.release(a.reserved)
}

// authenticate verifies the request and returns its items. For a handshake or a refused request, it writes the answer
// and returns false.
func (s *Server) authenticate(w http.ResponseWriter, r *http.Request, a *arrival) (_ []providers.Item, ok bool) {
	verifier := a.in.verifier
	greeting, err := verifier.Handshake(a.request)
	if err != nil {
		s.reject(w, r, a.in, a.request, err)
		return nil, false
	}
	if greeting != nil {
		s.greet(w, r, a, greeting)
		return nil, false
	}

	if r.Method != http.MethodPost {
		s.rejected(w, r, a.in, "method_not_allowed", nil)
		w.Header().Set("Allow", http.MethodPost)
		http.Error(w, "messages must be sent by POST", http.StatusMethodNotAllowed)
		return nil, false
	}

	items, err := s.verify(a)
	if err != nil {
		s.notVerified(w, r, a, err)
		return nil, false
	}

	a.trace.verified()
	if r.UserAgent() != inbox.TestUserAgent {
		s.cfg.Tally.NoteWebhook()
	}

	if a.in.exceedsRate() {
		s.fail(w, r, a.in, "rate_limited", errRateLimited)
		return nil, false
	}
	return items, true
}

func (s *Server) greet(w http.ResponseWriter, r *http.Request, a *arrival, greeting *providers.Greeting) {
	name := a.in.source.Name
	client := clientAddress(r, s.cfg.TrustedProxies)
	limit := cmp.Or(a.in.deadline, s.cfg.CommitTimeout)
	if greeting.Confirm != nil && !s.quarantine.addAndWait(a.in, a.request, client, needsConfirmation, limit) {
		// A 2xx would lose the confirmation URL, and the subscription could never be confirmed. So answer 503.
		s.fail(w, r, a.in, "confirmation_not_kept", errNotKept)
		return
	}

	s.metrics.handshakes.WithLabelValues(name).Inc()
	write(w, greeting.Answer)
}

func newRequest(r *http.Request, in *ingress, publicURL string, body []byte, arrivedAt time.Time) *providers.Request {
	path := r.URL.EscapedPath()
	return &providers.Request{
		Method: r.Method, Path: path, RawQuery: r.URL.RawQuery, URL: in.source.URL(publicURL, path, r.URL.RawQuery),
		Header: r.Header, Body: body, Now: arrivedAt, BodyLimit: in.bodyLimit, KeptPath: in.keptPath(r),
		AtSecretURL: in.access.hasToken(path),
	}
}

// quarantineRequest counts a refused request and queues it for the quarantine, subject to sampling.
func (s *Server) quarantineRequest(r *http.Request, in *ingress, request *providers.Request, reason string) {
	in.traffic.refused.Add(1)
	s.quarantine.add(in, request, clientAddress(r, s.cfg.TrustedProxies), reason)
}

// quarantineUnread is like quarantineRequest for a request whose body has not been read. It reads the body only if the
// quarantine will store it, so most requests of a flood are refused without reading their bodies.
func (s *Server) quarantineUnread(
	w http.ResponseWriter, r *http.Request, in *ingress, client netip.Addr, reason string,
) {
	in.traffic.refused.Add(1)

	size := r.ContentLength
	if size < 0 || size > in.bodyLimit || !s.quarantine.reserve(in, reason, size, r.Header) {
		return
	}

	body, err := s.readBody(w, r, in.bodyLimit)
	if err != nil {
		s.quarantine.unreserve(size, r.Header)
		return
	}

	a := s.newArrival(r, in, body, s.cfg.Clock())
	defer s.release(&a)
	s.quarantine.put(in, a.request, client, reason)
}

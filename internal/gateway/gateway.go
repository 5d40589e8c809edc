// Package gateway assembles one running instance of inboxd: its settings, components, routes and health checks.
package gateway

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/trace"
	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/ingest"
	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/lanerepair"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/part/expression"
	"github.com/inboxd/inboxd/internal/part/forward"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/part/relay"
	"github.com/inboxd/inboxd/processor"
	"github.com/inboxd/inboxd/providers"
)

// Config configures a Gateway.
type Config struct {
	DatabaseURL string
	Settings    Settings
	Version     string // of inboxd
	Log         zerolog.Logger
	Store       ingest.Store // nil means the database; benchmarks replace it
	Functions   map[string]Function

	// TraceFromEnvironment lets the OTEL_ variables of the process turn tracing on. OpenTelemetry's SDK reads them itself.
	TraceFromEnvironment bool

	// CreateKeyFile lets the instance start although Settings.SecretKeysFile is missing. It creates that file once the
	// database has shown that it has no encrypted secrets.
	CreateKeyFile bool

	// KeyIsElsewhere is true if the installation has a key that the instance wasn't given. The instance then doesn't
	// advise a new one, which couldn't decrypt the stored secrets.
	KeyIsElsewhere bool

	// Mistakes says what is probably wrong with the settings. inboxd doctor --production reports it.
	Mistakes []string

	// ReadyTimeout limits the readiness check of the database. Zero means a second. Tests raise it for a busy machine.
	ReadyTimeout time.Duration
}

// Gateway is one instance of inboxd. It uses no global state, so a test can run several in one process.
type Gateway struct {
	cfg      Config
	owner    string // the instance's name, unique among the instances
	registry *prometheus.Registry
	tracer   trace.Tracer // nil if tracing is off

	closers    []func()                          // close functions, in the order of opening
	components []func(ctx context.Context) error // run until the gateway stops
	tasks      []periodic.Task                   // the gateway's own; components start theirs
	results    *periodic.Results                 // of all tasks

	db                               *postgres.DB // for ingest and processor; pools.go describes the others
	adminDB, leaderDB, maintenanceDB *postgres.DB
	checksDB                         *postgres.DB

	snapshots *postgres.Snapshots
	hints     *postgres.Hints
	readiness *readiness
	active    atomic.Bool // the database is known not to be a held copy; it is never reset

	gate          *startgate.Gate // nil unless inboxd serve migrates or applies a file
	starting      atomic.Bool     // it has begun behind the gate, and hasn't read the database yet
	otherReceives atomic.Bool     // see watchOthers

	scrapeTokens *scrapeTokens
	keyFile      missingKeyFile

	reporter  *health.Reporter // nil for a read-only instance, like counter and incidents
	counter   *tally.Counter
	incidents *health.DB

	spool       *spool.Spool // nil without --spool or the role ingest, like sourcesCopy
	sourcesCopy *sourcesCopy
	spoolPassed atomic.Bool // its latest check; false before the first

	catalog     *providers.Catalog
	evaluator   *expression.Evaluator
	transformer *expression.Transformer

	operatorEvaluator operatorEvaluator

	dialer     *egress.Dialer // to handlers
	forwarder  *forward.Forwarder
	asProvider *asprovider.Builder
	alarm      *health.Alarm // nil on a read-only instance
	failures   *ingest.Failures

	listTransport http.RoundTripper  // to providers' event lists
	laneKeeper    *lanerepair.Keeper // nil with --read-only
	leading       func() bool        // reports whether this instance is the leader; nil without the role processor

	processor *processor.Processor // nil without the role processor
	ingest    *ingest.Server       // nil without the role ingest
	relays    *relay.Relays        // for outboxes and queues; nil without the role ingest
	public    *port                // nil without the role ingest
	admin     *port
	signIn    *api.People // nil without an OpenID provider
}

// New opens the ports and creates the components. It doesn't wait for the database. While the database is
// unreachable, a gateway without a spool responds with 503 and reports that it is not ready.
func New(ctx context.Context, cfg Config) (_ *Gateway, err error) {
	if cfg.CreateKeyFile {
		cfg.Settings.awaitKeyFile()
	}
	if err := cfg.Settings.Check(); err != nil {
		return nil, err
	}
	if cfg.Settings.ReadOnly {
		cfg.Settings.Roles = []string{"admin"}
	}
	g := &Gateway{cfg: cfg, owner: newOwner(), registry: prometheus.NewRegistry(), gate: startgate.Of(ctx)}
	defer func() {
		if err != nil {
			g.Close()
		}
	}()
	g.registry.MustRegister(
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	ctx, _ = dberr.WithLogins(ctx)
	// The order matters: each step uses the components of earlier steps.
	for _, open := range []func(context.Context) error{
		g.openTracing, g.openCatalog, g.openDatabase, g.openReporter, g.openReadiness, g.openForwarder, g.openAlarm,
		g.openProcessor, g.openLeader, g.openSpool, g.openIngest, g.openRelays, g.openGapChecks, g.openPublic,
		g.openAdmin, g.openKeyFile,
	} {
		if err := open(ctx); err != nil {
			return nil, err
		}
	}
	return g, nil
}

func (g *Gateway) hasRole(role string) bool { return slices.Contains(g.cfg.Settings.Roles, role) }

// Metrics returns the registry that is served at /metrics.
func (g *Gateway) Metrics() *prometheus.Registry { return g.registry }

// Close releases the resources that New opened, in reverse order. Run calls it before returning.
func (g *Gateway) Close() {
	for _, close := range slices.Backward(g.closers) {
		close()
	}
	g.closers = nil
}

// Run serves until ctx is done, and then shuts down in order. It fails the readiness probe, finishes and records
// attempts in flight, finishes open requests, commits their messages, and closes the connections.
func (g *Gateway) Run(ctx context.Context) error {
	defer g.Close()
	if err := g.settleKeyFile(ctx); err != nil && !errors.Is(err, inbox.ErrUnavailable) {
		return err
	}
	g.logFolderWarnings()
	if g.gate.Closed() {
		g.beginBehindGate(ctx)
	} else if err := g.readDatabase(ctx); err != nil {
		return err
	}
	ctx = g.results.Attach(ctx)
	defer g.report(ctx)()
	group, ctx := errgroup.WithContext(ctx)
	context.AfterFunc(ctx, g.readiness.drain)
	defer periodic.Start(ctx, g.cfg.Log, g.tasks...)()
	if !g.cfg.Settings.ReadOnly {
		group.Go(func() error { g.awaitActive(ctx); return nil })
	}
	g.startAll(ctx, group)
	g.cfg.Log.Info().Strs("roles", g.cfg.Settings.Roles).Str("version", g.cfg.Version).
		Stringer("admin", g.admin.Addr()).Msg("running")
	err := group.Wait()
	g.cfg.Log.Info().Msg("stopped")
	return err
}

// readDatabase reads what an instance needs for its work, and logs its warnings. It fails only if the database belongs
// to another installation.
func (g *Gateway) readDatabase(ctx context.Context) error {
	if err := g.firstRefresh(ctx); isWrongName(err) {
		return err
	} else if err != nil {
		g.cfg.Log.Warn().Err(err).Msg("the database can't be read yet")
	} else {
		_, _ = g.checkHold(ctx) // awaitActive tries again
	}
	g.logSecretWarnings(ctx)
	g.logDatabaseWarnings(ctx)
	return nil
}

// firstRefresh reads the sources and handlers. An instance that can spool doesn't wait long for a database that hangs.
func (g *Gateway) firstRefresh(ctx context.Context) error {
	if g.spool == nil {
		return g.snapshots.Refresh(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	err := g.snapshots.Refresh(ctx)
	if err == nil {
		_ = g.spool.CheckOwner(ctx, 0) // so that not even the first request goes to another database's spool
	}
	return err
}

// isWrongName reports whether a snapshot wasn't loaded because --installation-name doesn't fit the database.
func isWrongName(err error) bool {
	_, wrong := errors.AsType[*inbox.InvalidError](err)
	return wrong
}

// startAll runs the instance's parts in group. They stop in three steps:
//  1. The components stop when ctx is done. A processor may take long.
//  2. The public listener closes only then, because the requests of that time can still be stored or spooled.
//  3. The parts that those requests and the relays need stop last: ingest commits their messages, and the snapshot has
//     a secret that was rotated meanwhile.
func (g *Gateway) startAll(ctx context.Context, group *errgroup.Group) {
	var components, listener sync.WaitGroup
	start := func(step *sync.WaitGroup, run func(context.Context) error) {
		step.Add(1)
		group.Go(func() error {
			defer step.Done()
			return run(ctx)
		})
	}
	for _, run := range g.components {
		start(&components, run)
	}

	lasting, stop := context.WithCancel(context.WithoutCancel(ctx))
	group.Go(func() error { return g.snapshots.Run(lasting) })
	group.Go(func() error { return g.hints.Run(lasting) })
	if g.ingest != nil {
		group.Go(func() error { return g.ingest.Run(lasting) })
		start(&listener, func(ctx context.Context) error {
			return g.serve(ctx, g.public, g.afterStart(g.missesSpool, mux(g.publicRoutes())), components.Wait)
		})
	}

	group.Go(func() error {
		components.Wait()
		listener.Wait()
		stop()
		return nil
	})
}

// wakeProcessors wakes this instance's processor directly, and the others with a hint through the database.
func (g *Gateway) wakeProcessors() {
	if g.processor != nil {
		g.processor.Wake()
	}
	g.hints.Send()
}

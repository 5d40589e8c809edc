package gateway

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/console"
	"github.com/inboxd/inboxd/ingest"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/feature/lookup"
	"github.com/inboxd/inboxd/internal/feature/tenants"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
)

// route is one path of a listener.
type route struct {
	methods string // empty means all methods; the handler then checks the method itself
	path    string
	handler http.Handler
}

const (
	readMethods = "GET HEAD"
	otherPaths  = "" // matches all paths that have no route of their own
)

// publicRoutes lists all routes of the public listener. Each comment names the route's callers and their purpose.
func (g *Gateway) publicRoutes() []route {
	return []route{
		{"", "/in/{source}", g.ingest},                        // providers, to send webhooks
		{"", "/in/{source}/{token}", g.ingest},                // the same, for a source whose URL ends in a token
		{readMethods, "/healthz", livenessProbe},              // process supervisors, to check that the process is alive
		{readMethods, "/readyz", g.readiness.probe(nil)},      // load balancers, to check that it can accept requests
		{"", otherPaths, http.HandlerFunc(g.ingest.NotFound)}, // providers with a wrong URL, which is reported to operators
	}
}

// adminRoutes lists all routes of the operators' listener, in the style of publicRoutes. Streaming responses end when
// draining is closed.
func (g *Gateway) adminRoutes(draining <-chan struct{}) []route {
	guesses := api.DefaultGuessLimit()
	// Metrics and readiness details need an unscoped token, because they name every team's sources and handlers.
	guard := func(next http.Handler) http.Handler {
		return api.RequireToken(g.adminDB, guesses, g.cfg.Log)(api.RequireEverything(g.cfg.Log)(next))
	}
	scrape := promhttp.HandlerFor(g.registry, promhttp.HandlerOpts{})
	detailed := g.readiness.probe(g.readinessWarnings)
	metrics := api.RequireToken(g.scrapeTokens, guesses, g.cfg.Log)(api.RequireEverything(g.cfg.Log)(scrape))
	if g.admin.local() {
		metrics = g.allowDirect(scrape, metrics)
	}
	ready := g.allowDirect(detailed, detailedIfAllowed(guard, detailed, g.readiness.probe(nil)))
	profiles := guard(api.RequireAdmin(g.cfg.Log)(profileServer{g.cfg.Settings.Pprof, draining, g.cfg.Log}))
	routes := []route{
		{readMethods, "/healthz", livenessProbe}, // as on the public listener
		{readMethods, "/readyz", ready},          // as on the public listener; operators also see warnings
		{"", "/metrics", metrics},                // Prometheus, for alerts and dashboards
		{"GET", profilesPath + "*", profiles},    // admins, to see where an instance spends CPU time and memory
	}
	if !g.hasRole("admin") {
		return routes
	}
	server := g.api(guesses, draining)
	home := console.Home(g.adminPrefix())
	pages := console.Below(g.adminPrefix())
	return append(routes, []route{
		{"", "/api/v1/*", server},                // inboxd's commands and operators' programs
		{"", "/openapi.yaml", server},            // client generators
		{"", "/docs", server},                    // developers, to read the API reference
		{readMethods, "/", home},                 // browsers
		{readMethods, "/console", home},          // browsers, if the trailing slash is omitted
		{readMethods, console.Path + "*", pages}, // browsers, to load the console
		{readMethods, api.SignInPath, server},    // browsers, to sign in with an OpenID provider
		{readMethods, api.CallbackPath, server},  // browsers, redirected back by the OpenID provider
		{"", otherPaths, server},                 // users with a wrong URL, who are pointed to /docs
	}...)
}

// mux returns a router for the routes.
func mux(routes []route) *chi.Mux {
	r := chi.NewRouter()
	for _, entry := range routes {
		switch {
		case entry.path == otherPaths:
			r.NotFound(entry.handler.ServeHTTP)
		case entry.methods == "":
			r.Handle(entry.path, entry.handler)
		default:
			for method := range strings.FieldsSeq(entry.methods) {
				r.Method(method, entry.path, entry.handler)
			}
		}
	}
	return r
}

// api returns the handler for the operators' API and its documentation.
func (g *Gateway) api(guesses *api.GuessLimit, draining <-chan struct{}) http.Handler {
	return api.New(g.apiConfig(guesses, draining))
}

func (g *Gateway) recheck() *ingest.Recheck {
	return &ingest.Recheck{
		Store: g.adminDB, Snapshots: g.snapshots, Configure: g.catalog.Configure, Committed: g.wakeProcessors,
		Failures: g.failures, Tally: g.counter,
		PublicURL: g.cfg.Settings.PublicURL, BodyLimit: g.cfg.Settings.BodyLimit,
	}
}

func (g *Gateway) apiConfig(guesses *api.GuessLimit, draining <-chan struct{}) api.Config {
	var pull *api.PullConfig
	if g.processor != nil {
		pull = &api.PullConfig{
			Puller: heldPuller{g.processor, g.active.Load}, Snapshot: g.snapshots.Current,
			CheckReach: g.adminDB.CheckDeliveriesInReach,
		}
	}
	return api.Config{
		Store: g.adminDB, Checker: g.checker(), Changed: g.applyChange,
		Ready: g.wakeProcessors, Ping: g.ping, Request: g.request,
		AsProvider: g.asProvider, Recheck: g.recheck().Run, Examine: g.findings,
		Expressions:  g.operatorEvaluator,
		SourceHealth: g.sourceHealth, HandlerHealth: g.handlerHealth, Incidents: g.listIncidents,
		Tenants:    tenants.NewDB(g.adminDB.Pool()),
		Safeguards: &connect.Safeguards{Pool: g.adminDB.Pool(), Installation: g.safeguards},
		Tasks: func(ctx context.Context, s *inbox.Source) (api.Tasks, error) {
			return tasks.Open(ctx, g.adminDB.ResolveSource(s))
		},
		Logger: g.cfg.Log, Version: g.cfg.Version, PublicURL: cmp.Or(g.cfg.Settings.PublicURL, g.PublicURL()),
		Catalog: g.catalog, Send: g.ingestTestEvent, ReadOnly: g.cfg.Settings.ReadOnly, Effective: g.effective,
		CanTest: func(source string) bool { return g.ingest != nil && g.ingest.CanTest(source) },
		URL:     g.cfg.Settings.AdminURL, ListenerURL: g.PublicURL(), People: g.signIn, Installation: g.installation,
		Secure:   g.admin.certificate != nil || strings.HasPrefix(g.cfg.Settings.AdminURL, "https:"),
		Instance: g.owner, Guesses: guesses, Draining: draining, Pull: pull, Transact: g.transact, DryRun: g.dryRun,
		Listeners: &api.ListenerConfig{Store: g.adminDB, Header: g.forwarder.ListenerHeader},
		Gaps:      &api.GapConfig{Store: g.adminDB, Host: g.listHost},
		Lookup:    lookup.NewDB(g.adminDB.Pool()),
		Transforms: &api.TransformConfig{
			Check: g.transformer.Check, Outgoing: g.operatorOutgoing, InForm: g.forwarder.InForm,
			SentBody: g.adminDB.SentBody,
		},
	}
}

// readinessWarnings returns the warnings of a ready instance: a newer schema, and problems with outboxes and queues.
func (g *Gateway) readinessWarnings() (lines []string) {
	if g.relays != nil {
		lines = g.relays.Problems()
	}
	lines = append(lines, g.forwarder.Problems()...)
	slices.Sort(lines)
	return append(g.readiness.notes(), lines...)
}

// applyChange applies a change to a source or handler in this instance immediately.
func (g *Gateway) applyChange(ctx context.Context) {
	if err := g.snapshots.Refresh(ctx); err != nil {
		g.cfg.Log.Warn().Err(err).Msg("the change is not loaded yet")
	}
	if g.processor != nil {
		g.processor.Wake()
	}
}

// request returns the headers with which a handler would get a message.
func (g *Gateway) request(h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message) (http.Header, error) {
	return g.forwarder.Request(g.adminDB.ResolveHandler(h), source, c, m)
}

// ping sends a handler a test delivery from this instance, whatever its roles are.
func (g *Gateway) ping(ctx context.Context, h *inbox.Handler) inbox.Result {
	return g.forwarder.Ping(ctx, g.adminDB.ResolveHandler(h))
}

// ingestTestEvent ingests a test event for a source. The event is passed directly to this instance, not over the
// network.
func (g *Gateway) ingestTestEvent(ctx context.Context, source string, event inbox.TestEvent) (inbox.Tested, error) {
	if g.ingest == nil {
		return inbox.Tested{}, &inbox.ConflictError{
			Detail: "This instance doesn't accept webhooks. Use an instance that has the role ingest.",
		}
	}
	return g.ingest.Send(ctx, source, event)
}

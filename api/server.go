package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/lookup"
	"github.com/inboxd/inboxd/internal/feature/tenants"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
	"github.com/inboxd/inboxd/providers"
)

// Config configures the API. A function, interface or pointer is required unless its comment says what nil means. An
// apply runs the operations with a copy in which Changed and the two functions for health are nil, and a dry run of one
// change also without Ping.
type Config struct {
	Store   Store
	Checker Checker
	// Transact runs the work of an apply in one transaction, and commits it unless work fails. No other transaction
	// changes a source or handler that work has read by name.
	Transact func(ctx context.Context, work func(ApplyStore) error) error
	// DryRun is like Transact, but stores and locks nothing.
	DryRun func(ctx context.Context, work func(ApplyStore) error) error
	// Changed is called after each change to a source or handler, so that this instance applies the change
	// immediately.
	Changed func(context.Context)
	// Ready is called after deliveries have become PENDING.
	Ready func()
	// Ping sends a test delivery to a handler. The gateway passes the Ping method of forward.Forwarder.
	Ping func(context.Context, *inbox.Handler) inbox.Result
	// Request returns the headers that a delivery of the message would have. The gateway passes the Request method of
	// forward.Forwarder.
	Request func(h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message) (http.Header, error)
	Recheck Recheck
	// Catalog contains the providers that sources can use.
	Catalog *providers.Catalog
	// Send generates a test event for a source and ingests it.
	Send func(ctx context.Context, source string, event inbox.TestEvent) (inbox.Tested, error)
	// CanTest reports whether Send can create a sample event that a source verifies.
	CanTest func(source string) bool
	// Examine returns the findings within a reach, most severe first. A nil reach means everything.
	Examine func(context.Context, *inbox.Reach) []inbox.Finding
	Tasks   func(context.Context, *inbox.Source) (Tasks, error) // opens the outbox of a source
	Logger  zerolog.Logger
	Version string // sent in the response header Inboxd-Version
	// SourceHealth and HandlerHealth return one assessment per source or handler, in the given order. If they are nil,
	// health is reported as unknown.
	SourceHealth  func(context.Context, []*inbox.Source, *inbox.Reach) ([]inbox.Assessment, error)
	HandlerHealth func(context.Context, []*inbox.Handler, *inbox.Reach) ([]inbox.Assessment, error)
	// Incidents lists incidents, newest first.
	Incidents func(context.Context, health.IncidentFilter) ([]health.Incident, error)
	// ReadOnly makes the API refuse all changes.
	ReadOnly bool
	// Secure sets the Secure attribute on cookies. Set it if browsers reach the API over TLS.
	Secure bool
	// URL is the address at which browsers reach the server, including a proxy's path prefix. It is "" if unknown.
	URL string
	// People enables sign-in with an OpenID provider, unless it is nil.
	People *People
	// PublicURL is the address at which providers reach the public listener. It is "" if unknown.
	PublicURL string
	// ListenerURL is the address of the public listener on this machine. It is "" if the instance has none.
	ListenerURL string
	// Effective returns the settings that apply to a source on this instance, or nil if the source can't be used.
	Effective func(*inbox.Source) *EffectiveSourceSettings
	// Expressions validates and evaluates the expressions of handlers and searches.
	Expressions Expressions
	// Guesses limits requests with unknown tokens. If it is nil, the API uses DefaultGuessLimit.
	Guesses *GuessLimit
	// Installation returns the name in the installation's webhook-ids. It returns "" if there is none.
	Installation func() string
	// Instance is the name of this instance, as it appears in claims and in the leader's lease.
	Instance string
	// Draining is closed when the instance stops, which ends all streams. It can be nil.
	Draining <-chan struct{}
	// Pull serves the workers of pull handlers. If it is nil, their requests are refused.
	Pull *PullConfig
	// Listeners serves listeners.
	Listeners *ListenerConfig
	// Gaps serves the gap check.
	Gaps *GapConfig
	// Lookup reports and starts the indexing of lookup keys.
	Lookup *lookup.DB
	// Transforms supports handlers with a transform.
	Transforms *TransformConfig
	// AsProvider supports handlers and listeners with as_provider.
	AsProvider *asprovider.Builder
	// Tenants lists and releases the tenants that wait for a handler.
	Tenants *tenants.DB
	// Safeguards serves the findings of inboxd doctor --production.
	Safeguards *connect.Safeguards
}

// Checker validates sources and handlers. Its errors are shown to operators, so they must not contain secrets.
type Checker interface {
	validation.Checker
	// SignatureHeader returns the name of the header that contains the signature of a source's requests, or "".
	SignatureHeader(*inbox.Source) string
	// Certificate returns the handler's client certificate, or nil if it isn't set or can't be loaded.
	Certificate(*inbox.Handler) *x509.Certificate
	// SecretWarnings returns a warning, with the field name, for each secret or password of a source that is valid but
	// looks wrong, such as a placeholder.
	SecretWarnings(*inbox.Source) []*inbox.InvalidError
	// AdditionalSecretName returns the name of a source's secret that doesn't verify requests, such as Meta's
	// verify_token. It returns "" for a secret that verifies requests, and for one that can't be read.
	AdditionalSecretName(*inbox.Source, inbox.Secret) string
}

// prefix is the API's base path, as listed under servers in openapi.yaml.
const prefix = "/api/v1"

type server struct {
	cfg      Config
	site     site
	sessions SessionStore
	streams  streamCounter
	reader   tailReader
	searches chan struct{} // semaphore that limits concurrent searches
	applies  chan struct{} // semaphore that allows one apply at a time
	dryRuns  chan struct{} // the same for dry runs

	listenerPolls streamCounter
	pollBytes     *budget.Budget // shared by the polls of workers and listeners

	// These fields are set only in an applier's own server.
	warnings     *[]string     // collects the warnings about a change, because the applier drops the responses
	takesMissing bool          // *** may stand for a secret that is entered later
	file         *ApplyRequest // nil for POST /connect; the applier compares a file's entries with each other at its end
}

// New returns the HTTP handler of the operators' API. It serves the operations of openapi.yaml under /api/v1, the
// document itself at /openapi.yaml, and an HTML version at /docs.
func New(c Config) http.Handler {
	c.Guesses = cmp.Or(c.Guesses, DefaultGuessLimit())
	s := &server{cfg: c, sessions: c.Store, searches: make(chan struct{}, maxSearches), reader: tailReader{store: c.Store}}
	s.applies = make(chan struct{}, 1)
	s.dryRuns = make(chan struct{}, 1)
	s.site = newSite(c)
	s.pollBytes = budget.New(pollBudget)
	if c.ReadOnly {
		s.sessions = &memorySessions{sessions: make(map[[sha256.Size]byte]memorySession)}
	}
	auth := &authenticator{
		tokens: c.Store, sessions: s.sessions, guesses: c.Guesses, log: c.Logger, people: c.People, site: s.site,
	}
	if c.URL != "" {
		// The cross-site check compares a request's Origin with its Host header, which some proxies rewrite.
		if err := auth.sites.AddTrustedOrigin(s.site.origin); err != nil {
			c.Logger.Warn().Err(err).Msg("the configured URL isn't a valid origin")
		}
	}
	r := chi.NewRouter()
	r.Use(func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			// Responses must not be cached, because they can contain a payload or a new secret.
			w.Header().Set("Cache-Control", "no-store")
			w.Header().Set("X-Content-Type-Options", "nosniff")
			if c.Version != "" {
				w.Header().Set("Inboxd-Version", c.Version)
			}
			next.ServeHTTP(w, r)
		})
	})
	r.NotFound(func(w http.ResponseWriter, r *http.Request) { s.fail(w, r, errNoSuchPath) })
	r.MethodNotAllowed(func(w http.ResponseWriter, request *http.Request) {
		methods := []string{http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPatch, http.MethodDelete}
		allowed := slices.DeleteFunc(methods, func(method string) bool {
			return !r.Match(chi.NewRouteContext(), method, request.URL.Path)
		})
		w.Header().Set("Allow", strings.Join(allowed, ", "))
		s.fail(w, request, &apiError{
			kind:   ProblemMethodNotAllowed,
			detail: "This path allows only " + strings.Join(allowed, " and ") + ".",
		})
	})
	for _, method := range []string{http.MethodGet, http.MethodHead} {
		r.MethodFunc(method, "/openapi.yaml", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/yaml")
			_, _ = w.Write(inboxd.OpenAPI)
		})
		r.MethodFunc(method, "/docs", s.showDocs)
	}
	if c.People != nil {
		r.Get(SignInPath, s.beginSignIn)
		r.Get(CallbackPath, s.finishSignIn)
	}
	r.Group(func(r chi.Router) {
		// Authenticate first, so that a request without a token gets no validation errors.
		r.Use(auth.protect, closeShare, s.refuseEmptyParameters, s.readBody, setAsideMalformedItems, trackResponse)
		// The last middleware in the list runs first.
		middleware := []StrictMiddlewareFunc{readPreference, s.checkRequest, s.logChange, s.authorize}
		HandlerWithOptions(NewStrictHandlerWithOptions(s, middleware, StrictHTTPServerOptions{
			RequestErrorHandlerFunc: s.fail, ResponseErrorHandlerFunc: s.fail,
		}), ChiServerOptions{BaseURL: prefix, BaseRouter: r, ErrorHandlerFunc: s.fail})
	})
	return r
}

// logChange is middleware that logs the operation and the token of each successful change. The reason is recorded only
// in the audit log.
func (s *server) logChange(next StrictHandlerFunc, operation string) StrictHandlerFunc {
	return func(ctx context.Context, w http.ResponseWriter, r *http.Request, request any) (any, error) {
		response, err := next(ctx, w, r, request)
		polls := permissions[operation].pull || operation == "PullMessages"
		if err == nil && r.Method != http.MethodGet && !polls {
			s.cfg.Logger.Info().Str("operation", operation).Str("path", r.URL.Path).Str("token", actor(ctx).Name).
				Msg("an operator acted")
		}
		return response, err
	}
}

// reloadTimeout limits Config.Changed. A timeout is harmless: the change is stored, and instances poll for changes.
const reloadTimeout = 10 * time.Second

// reload applies a change on this instance, even if the caller has disconnected.
func (s *server) reload(ctx context.Context) {
	if s.cfg.Changed == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reloadTimeout)
	defer cancel()
	s.cfg.Changed(ctx)
}

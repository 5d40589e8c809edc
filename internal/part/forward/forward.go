// Package forward makes delivery attempts: it sends a claimed message to its handler and returns the result. Each kind
// of handler implements target and is registered in New.
package forward

import (
	"context"
	"crypto/x509"
	"net"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// target makes the attempts for handlers of one kind. It is safe for concurrent use.
type target interface {
	// forward makes one attempt. See Forwarder.Forward.
	forward(ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message) inbox.Result
	// ping tests the handler without a stored message. See Forwarder.Ping.
	ping(ctx context.Context, h *inbox.Handler) inbox.Result
	// check returns an error if the handler's settings are unusable. The error contains no secrets.
	check(h *inbox.Handler) error
	// serves reports whether this program can make attempts for the handler.
	serves(h *inbox.Handler) bool
}

// Config configures a Forwarder. The zero value is ready for use.
type Config struct {
	// Dial connects to handlers. The default enforces egress.Policy{}. Dial is also responsible for any proxy. Proxy
	// environment variables are ignored, because such a proxy could reach addresses that Dial refuses.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)

	RootCAs *x509.CertPool // trusted CAs for handlers' certificates; nil means the system's CAs
	Version string         // inboxd's version, sent as User-Agent: inboxd/{Version}; default "dev"

	// Clock returns the time for the webhook-timestamp header, for interpreting times in handlers' responses, and for the
	// age of connections. Nil means time.Now.
	Clock func() time.Time

	// NetHTTP selects net/http instead of internal/lib/http1 for handlers without TLS. Handlers with TLS always
	// use net/http.
	NetHTTP bool

	// Snapshot returns the current sources. Without it, a transform and type_in_url see all items of a message.
	Snapshot func() *inbox.Snapshot
	// Transformer is required if any handler has a transform.
	Transformer Transformer
	// SignatureHeader returns the name of the header that has the signature of a source's requests, or "". It may be nil.
	SignatureHeader func(*inbox.Source) string

	// Installation returns the installation's name for Request and ListenerHeader, which have no stored claim to take it
	// from. Nil means that there is no name.
	Installation func() string

	// AsProvider is required if any handler has as_provider. Without it, no provider's signature is renewed, and an
	// item of a batch is always sent alone.
	AsProvider *asprovider.Builder

	// ConsoleURL returns the URL of the console for the links in alerts, or "" if it is unknown. It may be nil.
	ConsoleURL func() string
	// Notices keeps reordered notices from reopening or resolving a PagerDuty incident. It may be nil.
	Notices NoticeStore

	Functions map[string]Function     // handler functions, by name
	Queues    map[string]queue.Driver // queue drivers, by the scheme of a handler's URL
	Instance  string                  // this instance's name, unique among the instances
	Logger    zerolog.Logger
}

// Forwarder makes attempts for handlers of all kinds. It is safe for concurrent use.
type Forwarder struct {
	http    *httpTarget
	targets [inbox.HandlerKinds]target
	queues  map[string]*queueTarget // by the scheme of a handler's URL
}

// New returns a Forwarder.
func New(cfg Config) *Forwarder {
	if cfg.Dial == nil {
		cfg.Dial = egress.New(egress.Policy{}).DialContext
	}
	if cfg.Version == "" {
		cfg.Version = "dev"
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Installation == nil {
		cfg.Installation = func() string { return "" }
	}

	overHTTP := newHTTPTarget(cfg)
	f := &Forwarder{http: overHTTP, queues: make(map[string]*queueTarget), targets: [inbox.HandlerKinds]target{
		inbox.HandlerHTTP:     overHTTP,
		inbox.HandlerQueue:    overHTTP, // for a scheme without a driver; it reports the URL as invalid
		inbox.HandlerFunction: &functionTarget{cfg},
		inbox.HandlerPull:     pullTarget{},
		inbox.HandlerAlert:    &alertTarget{cfg: cfg, http: overHTTP, cooldowns: make(map[int64]cooldown)},
	}}

	for scheme, driver := range cfg.Queues {
		f.queues[scheme] = &queueTarget{
			cfg: cfg, driver: driver, http: overHTTP, writers: make(map[int64]*queueWriter),
		}
	}
	return f
}

// target returns the target for the handler's kind.
func (f *Forwarder) target(h *inbox.Handler) target {
	t := f.targets[h.Kind()]
	if t == f.http { // Config.Queues may have drivers for any scheme, not only for inbox.QueueSchemes
		scheme, _, _ := strings.Cut(h.URL, ":")
		if queues, ok := f.queues[scheme]; ok {
			return queues
		}
	}
	return t
}

// Forward makes one attempt to deliver m, which takes at most h.Timeout. source is the name of the message's source.
// If h.BuildsBody, m is the result of Outgoing. The verdict is VerdictRelease if ctx ended before the handler could
// have received anything.
//
// Result.Error never contains a secret or any part of the message.
func (f *Forwarder) Forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	if h.TypeInURL && !h.BuildsBody() {
		var err error
		if m, err = f.ownItems(h, m); err != nil {
			return inbox.Result{
				Claim: c, Verdict: inbox.VerdictPermanent, Class: inbox.ClassRequest, Error: "not sent: " + err.Error(),
			}
		}
	}
	return f.target(h).forward(ctx, h, source, c, f.InForm(h, m))
}

// Ping sends a test message, which is not stored, in the same way as Forward. The message is marked as a test.
// Result.ResponseBody contains the first 1024 bytes of the response, even for a success. For a queue, Ping only checks
// that the queue exists. A function can't be pinged.
func (f *Forwarder) Ping(ctx context.Context, h *inbox.Handler) inbox.Result {
	return f.target(h).ping(ctx, h)
}

// Check returns an error if the handler's URL, secrets or credentials are unusable. The error contains none of these
// values.
func (f *Forwarder) Check(h *inbox.Handler) error { return f.target(h).check(h) }

// Serves reports whether this instance can make attempts for the handler now. It can't if the handler is a function
// that this program doesn't have, a queue that currently accepts no messages, or a chat that has asked to wait.
func (f *Forwarder) Serves(h *inbox.Handler) bool { return f.target(h).serves(h) }

// Problems returns one line for each handler whose deliveries wait because its queue accepts no messages. The line
// names the handler and the cause.
func (f *Forwarder) Problems() (lines []string) {
	for _, t := range f.queues {
		lines = append(lines, t.problems()...)
	}
	return lines
}

// QueueToken returns a function that gets OAuth 2 tokens for the queue of a source. It returns nil if the credentials
// don't use OAuth 2.
func (f *Forwarder) QueueToken(c *inbox.Credentials) (func(context.Context) (string, error), error) {
	return f.http.queueToken(c)
}

// Close closes idle HTTP connections and all connections to queues. The Forwarder remains usable.
func (f *Forwarder) Close() {
	f.http.close()
	for _, t := range f.queues {
		t.close()
	}
}

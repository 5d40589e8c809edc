package inbox

import (
	"encoding/json"
	"errors"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"
)

// Source is a registered ingress: POST /in/{Name}.
type Source struct {
	ID        int64
	Name      string          // lower-case letters, digits, "-", "_"; unique among sources that are not deleted
	Provider  string          // the name of the sheet that verifies the source's requests
	Variant   string          // the sheet's variant; "" if the sheet has only one
	Settings  json.RawMessage // a JSON object with the settings that the sheet defines
	Secrets   []Secret        // a request may be signed with any of these; expired secrets are omitted
	BodyLimit int64           // the maximum body size in bytes; 0 uses the server's default
	Enabled   bool            // a disabled source answers 404
	CreatedAt time.Time

	// QueryInID means that the ids that inboxd derives include the request's query. It is fixed when the source is
	// created, and false for the sources of earlier releases.
	QueryInID bool

	// SafeDefaults means that the source got the defaults of 0.5.0 or later, and no earlier release has reset them.
	SafeDefaults bool

	// KeepPath accepts a further path after the name and the path token, and stores it; see Headers.Path.
	KeepPath bool

	PublicURL      string        // the URL that the provider calls; "" means the server's public URL + /in/{Name}
	AnswerDeadline time.Duration // respond with 503 if the commit takes longer; 0 uses the sheet's deadline
	SilentAfter    time.Duration // report the source as silent after this long without a request; 0: never
	RateLimit      float64       // authentic requests per second that each instance accepts; 0 means no limit
	RateBurst      int           // the maximum burst of requests; 0 means one second's worth
	Retention      Retention     // how long the source's data is kept

	// If Networks is not empty, a request must come from one of them. If AccessKeys has path tokens or basic auth
	// credentials, a request must present one of each kind. Other requests are refused before their body is read. If
	// all path tokens expire, the token was removed, and is optional until then.
	Networks   []netip.Prefix
	AccessKeys []AccessKey // expired keys are omitted

	LookupKeys []string // templates for the values by which people find the source's messages, beside its sheet's

	// IndexedSheetKeys are the sheet's lookup keys by which the stored messages are indexed, or are being indexed.
	IndexedSheetKeys []string

	TenantKey string // a template for the tenant to which a message belongs; "" if the source has no tenants

	IgnoreUnrouted []string // globs of the message types that intentionally have no handler

	// IgnoreDifferentBodies means that other bodies under a known id are intended, so they are not a finding.
	IgnoreDifferentBodies bool

	// The gap check reads the provider's event list with APIKey. The key never verifies or signs a request, and stays
	// unresolved and unchecked in a snapshot.
	APIKey    Secret            // "" if the source has no gap check
	APIKeyFor string            // the only place that the key is sent to; see APIKeyTarget
	APIConfig map[string]string // the values that the sheet's event list needs besides the key
	OnGap     OnGap
	GapTypes  []string // globs of the types that count as missing even if the source has never had them

	// No gap check begins before ComparableFrom. The store sets it, and the reason, when the source is changed.
	ComparableFrom time.Time
	ComparableWhy  string

	Queue       string       // the URL of the queue to read; "" if the source doesn't read a queue
	SecretQueue Secret       // the unmasked Queue; see Handler.SecretURL
	Credentials *Credentials // for the queue; nil for none

	// SecretFault explains why the secrets, access keys or credentials can't be used: an encryption key or the target of
	// a reference is missing. None of them is used for verification in that case. It is "" if they are usable, and it
	// never contains a secret.
	SecretFault string
	// NotEntered keeps the result of MissingSecrets in a resolved copy, which lacks the secrets.
	NotEntered []string `json:"-"`

	// SecretInfo has the metadata of each secret. When a source is updated, it need not line up with Secrets: entries are
	// matched by the secret's text, and a new secret gets a new id.
	SecretInfo []SecretInfo

	UpdatedAt time.Time
}

// URL reconstructs the URL that the provider called from the configured public URL. It returns "" if none is
// configured. server is the public URL of the whole server, and path is the request's escaped path. The result keeps
// everything after the source's name, such as a path token, and any extra slashes in path.
func (s *Source) URL(server, path, rawQuery string) string {
	called := s.PublicURL
	own := SourcePath(s.Name)
	if called == "" {
		if server == "" {
			return ""
		}
		called = strings.TrimSuffix(server, "/") + own
	}
	rest, usual := strings.CutPrefix(path, own)
	if !usual {
		rest = afterName(path)
	}
	if front, ok := strings.CutSuffix(called, own); ok && !usual {
		called = front + path
	} else {
		if strings.HasSuffix(called, "/") {
			rest = strings.TrimPrefix(rest, "/")
		}
		called += rest
	}
	if rawQuery != "" {
		called += "?" + rawQuery
	}
	return called
}

// afterName returns the rest of a path after its first two segments.
func afterName(path string) string {
	for range 2 {
		path = strings.TrimLeftFunc(strings.TrimLeft(path, "/"), func(r rune) bool { return r != '/' })
	}
	return path
}

// CheckPublicURL returns an error if text can't be the URL that a provider calls, or a prefix of that URL.
func CheckPublicURL(text string) error {
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "https" && u.Scheme != "http") || u.Host == "" ||
		u.User != nil || strings.ContainsAny(text, "?#") {
		return errors.New("must be an http or https URL without a user, query or fragment")
	}
	return nil
}

// Handler is a registered destination: a URL or function that receives the messages that it subscribes to.
type Handler struct {
	ID           int64
	Name         string   // same rules as Source.Name
	URL          string   // an http, https or queue URL, or func:NAME
	Sources      []string // the names of the subscribed sources; "*" matches all
	MessageTypes []string // globs of message types (see Match); "*" matches all, "" matches untyped messages
	Expression   string   // an additional condition on messages (see Expressions); "" for none

	// IgnoreExpressionFailures means that failures of Expression are intended, so they are not a finding.
	IgnoreExpressionFailures bool

	Format Format // makes it an alert handler, whose URL is a secret as a whole; see MaskAlertURL

	// SecretURL is the complete URL if the database returned URL with its secrets masked. Otherwise it is "". After the
	// handler's references are resolved, both fields contain the complete URL.
	SecretURL Secret

	// Secrets sign the requests to the handler, as specified by Standard Webhooks. During a rotation, each request is
	// signed with all of them.
	Secrets     []Secret
	SecretFault string       // see Source.SecretFault; nothing is sent while it is set
	NotEntered  []string     `json:"-"` // see Source.NotEntered
	SecretInfo  []SecretInfo // see Source.SecretInfo

	Credentials *Credentials // nil for none

	// Pull means that workers fetch the deliveries through the API. URL is empty then, Concurrency and
	// PermanentStatuses have no effect, and Timeout is how long a worker has to report a result or extend the lease.
	Pull     bool
	PolledAt time.Time // when a worker last called; zero if none has. In a snapshot it is out of date.

	PullEvery time.Duration // with Pull: how often the workers come; 0 means all the time

	Concurrency       int           // the maximum number of requests in flight per instance, 1 to 1000
	MaxConcurrency    int           // with PassRejected: that number may rise to this one; 0 means never
	Timeout           time.Duration // per attempt, 1 s to 10 min
	MaxRetryCount     int           // retries after the first attempt, 0 to 100
	RateLimit         float64       // attempts per second across all instances; 0 means no limit
	Backoff           Backoff
	MaxAge            time.Duration // don't retry a message that was received longer ago; 0 means no limit
	PermanentStatuses []int         // response statuses that park the delivery immediately
	Late              Late          // how to treat messages that arrive late; "" means LateIgnore
	Breaker           Breaker
	Ordering          Ordering
	WhenParked        WhenParked // with an order: what happens to the messages behind a parked one
	Paused            bool       // no deliveries are claimed; the backlog is kept
	PauseReason       string     // why 0.4.7 or earlier paused the handler; "" if an operator paused it
	CreatedAt         time.Time
	UpdatedAt         time.Time

	// PassRejected lets the later messages of an ordering key pass one that the handler keeps rejecting. It also retries
	// failed deliveries as soon as the handler works again.
	PassRejected bool
	PassAfter    time.Duration // how long later messages wait after the handler's own rejection; 0 means 45 s

	Delay time.Duration // the first attempt waits this long after a message's receipt

	// LatestOnly sends only the newest of the waiting deliveries with one source, tenant, type and object. It
	// applies to the types that MessageTypes names without a glob.
	LatestOnly bool

	TenantRate  float64 // attempts per second for each tenant, across all instances; 0 means no limit
	TenantBurst int     // the attempts that an idle tenant gets at once; 0 means one second's worth

	// DefaultContentType is the Content-Type sent over HTTP for a message that has none. If it is "", a Content-Type is
	// set only for a JSON body.
	DefaultContentType string

	// Transform is an expression that builds the JSON body that the handler receives. If it is "", the handler receives
	// the message's own body.
	Transform string

	BodyForm BodyForm // how an item of a batch is sent, without Transform and AsProvider; "" means BodyFormItem

	// AsProvider makes each attempt the request that the message's provider would send at that moment. SignedURL is the
	// URL that the handler expects in the provider's signature, without a query. "" means URL.
	AsProvider bool
	SignedURL  string
	// SecretSignedURL is to SignedURL what SecretURL is to URL.
	SecretSignedURL Secret

	// SecretGrants identifies the sources whose password or token the handler gets with AsProvider. The API sets it.
	SecretGrants []string

	TypeInURL   bool // {type} in the path of URL and SignedURL stands for the message's type
	KeepAnswers bool // the start of a successful HTTP response is stored too
	CheckAnswer bool // with AsProvider: a 200 fails if its body asks the provider for a resend

	// BothHeaderNames is set for a queue handler from the time when inboxd wrote header names in canonical form. It is
	// the default of the URL's parameter header_names, and only a migration sets it.
	BothHeaderNames bool

	SafeDefaults bool // see Source.SafeDefaults

	Owner    string // of the latest apply that listed the handler; "" if none did
	Dropped  bool   // that owner has since applied a file without it
	Skipping bool   // it is dropped, and leaves new messages to a handler that Replaces it

	OpenBreaker *OpenBreaker // set if the breaker was open on any instance when read; outdated in a snapshot
}

// BodyForm says how a handler gets a message that arrived as one item of a provider's batch.
type BodyForm string

// The forms of a body.
const (
	BodyFormProvider BodyForm = "provider" // a batch with only that item, in the provider's form
	BodyFormItem     BodyForm = "item"     // the item alone
)

// Late says how a handler treats a late message. A message is late if the handler has already accepted a message with
// the same source and ordering key and a later event time. A message without an event time or an ordering key is never
// late.
type Late string

// The ways to treat late arrivals.
const (
	LateIgnore Late = "ignore" // don't detect late messages
	LateMark   Late = "mark"   // send a late message with a header that marks it
	LateHold   Late = "hold"   // park a late message; if an operator retries it, send it with that header
)

// Ordering says whether a handler receives messages one at a time, in the order in which inboxd received them.
type Ordering string

// The ordering modes.
const (
	OrderingNone Ordering = "none" // no ordering; "" means the same
	OrderingKey  Ordering = "key"  // messages with the same source and ordering key are delivered in order
	OrderingAuto Ordering = "auto" // like OrderingKey, but only for the sources with a FittingKey
)

// KeyFit says whether a source's ordering key suits OrderingAuto.
type KeyFit int

// The kinds of key.
const (
	FittingKey KeyFit = iota // it names one object, or a service has chosen it for its outbox
	WideKey                  // it may be a whole account or queue, so unrelated messages would wait for each other
	NoKey
)

// HasOrder reports whether the handler may keep the order of any source.
func (h *Handler) HasOrder() bool { return h.Ordering == OrderingKey || h.Ordering == OrderingAuto }

// Orders reports whether the handler keeps the order of a source with such a key.
func (h *Handler) Orders(fit KeyFit) bool {
	return h.Ordering == OrderingKey || (h.Ordering == OrderingAuto && fit == FittingKey)
}

// WhenParked says what happens to the later messages of an ordering key when a delivery is parked.
type WhenParked string

// The values of WhenParked.
const (
	WhenParkedBlock WhenParked = "block" // they wait until an operator resolves it; "" means the same
	WhenParkedSkip  WhenParked = "skip"  // they are delivered without waiting for it
)

// leaseMargin is added to a handler's timeout to leave time for recording the result before the lease expires.
const leaseMargin = 15 * time.Second

// Lease returns how long a claim on one of the handler's deliveries is valid: the timeout plus the time to record the
// result.
func (h *Handler) Lease() time.Duration {
	if h.Pull {
		return h.Timeout + pullMargin
	}
	return h.Timeout + leaseMargin
}

// Subscribes reports whether the handler subscribes to this source and message type. It doesn't evaluate the handler's
// expression.
func (h *Handler) Subscribes(source, messageType string) bool {
	return h.SubscribesTo(source) && h.takesType(source, messageType) && h.Admits(source, messageType)
}

// SubscribesTo reports whether the handler subscribes to this source. OwnSource matches only by name, not by a glob.
func (h *Handler) SubscribesTo(source string) bool {
	if source == OwnSource {
		return slices.Contains(h.Sources, source)
	}
	return matchesAny(h.Sources, source)
}

package defaults

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// breakerFailures is the default concurrency, so one failed attempt in each slot opens the breaker.
const breakerFailures = 10

// maxConcurrency lets an app that takes 200 ms get 320 events a second, instead of 50.
const maxConcurrency = 64

// PassAfter is the pass_after of an order by default. It equals the default of the first backoff, so a message is
// passed only if its first retry fails too.
const PassAfter = 5 * time.Second

// The names of the settings that Handler chooses.
const (
	settingBodyForm        = "body_form"
	settingKeepAnswers     = "keep_answers"
	settingCheckAnswer     = "check_answer"
	settingOrdering        = "ordering"
	settingWhenParked      = "when_parked"
	settingPassRejected    = "pass_rejected"
	settingPassAfter       = "pass_after"
	settingBreakerFailures = "breaker_failures"
	settingConcurrency     = "concurrency"
	settingMaxConcurrency  = "max_concurrency"
)

// HandlerSettings are the settings that Handler chooses. They have no fixed default, so an export always has them.
var HandlerSettings = []string{
	settingBodyForm, settingKeepAnswers, settingCheckAnswer, settingOrdering, settingWhenParked, settingPassRejected,
	settingPassAfter, settingBreakerFailures,
}

// SlotSettings decide together how many requests a handler gets at once, so an export always has both.
var SlotSettings = []string{settingConcurrency, settingMaxConcurrency}

// The settings whose meaning pass_rejected changes: it adds attempts, and keeps a rejection from opening the breaker.
var (
	scheduleSettings = []string{"max_retry_count", "backoff_base", "backoff_cap", "backoff_factor", "backoff_jitter"}
	breakerDetails   = []string{"breaker_attempts", "breaker_pause"}

	// RetrySettings have fixed defaults, but Handler must know whether they are named.
	RetrySettings = slices.Concat(scheduleSettings, breakerDetails)
)

// Named has the settings that a request or a file names, by their names in the API.
type Named map[string]bool

func (n Named) oneOf(settings []string) bool {
	return slices.ContainsFunc(settings, func(setting string) bool { return n[setting] })
}

// Breaker reports whether the user has asked for a breaker. h has the user's settings.
func (n Named) Breaker(h *inbox.Handler) bool {
	if n[settingBreakerFailures] {
		return h.Breaker.Failures > 0
	}
	return n.oneOf(breakerDetails)
}

// fill sets the field of a setting, unless the user has named it.
func fill[T any](named Named, setting string, field *T, value T) {
	if !named[setting] {
		*field = value
	}
}

// NewHandler returns a handler with the defaults that depend on nothing else, which openapi.yaml also lists. With these
// the last retry comes almost four days after the first attempt, which outlasts a long weekend and Stripe's retries.
func NewHandler(name string) *inbox.Handler {
	return &inbox.Handler{
		Name: name, MessageTypes: []string{"*"}, Concurrency: 10, Timeout: 30 * time.Second, MaxRetryCount: 100,
		Backoff: inbox.Backoff{Base: 5 * time.Second, Cap: time.Hour, Factor: 2, Jitter: 0.1},
		Breaker: inbox.Breaker{Pause: 30 * time.Second}, BodyForm: inbox.BodyFormItem,
		Late: inbox.LateIgnore, Ordering: inbox.OrderingNone, WhenParked: inbox.WhenParkedBlock, PassAfter: retries.Grace,
	}
}

// Handler chooses the HandlerSettings of a new handler, except those that the user has named. h has the user's
// settings already. sources may include others than the handler's. Without a catalog, no webhooks have a key.
func Handler(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source, named Named) {
	h.SafeDefaults = true
	fill(named, settingCheckAnswer, &h.CheckAnswer, h.AsProvider)
	if isForAlerts(h) {
		return
	}

	fill(named, settingBodyForm, &h.BodyForm, inbox.BodyFormProvider)
	fill(named, settingKeepAnswers, &h.KeepAnswers, h.Kind() == inbox.HandlerHTTP)

	chosen := orderFor(h, sources, named)
	namesRetries := named.oneOf(scheduleSettings) || named.Breaker(h)
	fill(named, settingOrdering, &h.Ordering, chosen.ordering)
	retriesAsNamed := namesRetries && !mayOrder(catalog, h, sources)
	if retriesAsNamed {
		chosen.passRejected = false // there is nothing to pass, so the named settings can keep their meaning
	}
	chosen.fill(h, named)

	failures := breakerFor(h)
	if retriesAsNamed && named.Breaker(h) && !h.Pull {
		failures = breakerFailures // a named pause needs a breaker
	}
	fill(named, settingBreakerFailures, &h.Breaker.Failures, failures)
	fill(named, settingMaxConcurrency, &h.MaxConcurrency, maximumFor(h, named))
}

// maximumFor returns the default of max_concurrency. A named concurrency is a hard limit. With few retries, the
// failures of a ramp-up aren't excused, and could park deliveries.
func maximumFor(h *inbox.Handler, named Named) int {
	canRise := h.Kind() == inbox.HandlerHTTP && h.PassRejected && !hasFewRetries(h)
	if canRise && !named[settingConcurrency] {
		return maxConcurrency
	}
	return 0
}

func hasFewRetries(h *inbox.Handler) bool { return h.MaxRetryCount < retries.FewestForExtra }

// KeepHandler gives h the stored handler's body_form and check_answer, unless a file names them. The app was written
// for these, and with other values it could miss or repeat every event.
func KeepHandler(h, stored *inbox.Handler, named Named) {
	fill(named, settingBodyForm, &h.BodyForm, stored.BodyForm)
	if h.AsProvider && stored.AsProvider {
		fill(named, settingCheckAnswer, &h.CheckAnswer, stored.CheckAnswer)
	}
}

// ChangedHandler gives a setting that a change turns on the meaning that it has in a new handler.
func ChangedHandler(h, before *inbox.Handler, named Named) {
	getsFewRetries := hasFewRetries(h) && !hasFewRetries(before)
	if named[settingConcurrency] || getsFewRetries {
		fill(named, settingMaxConcurrency, &h.MaxConcurrency, 0)
	}

	if !before.SafeDefaults {
		return // all its settings were named
	}

	if h.AsProvider && !before.AsProvider {
		fill(named, settingCheckAnswer, &h.CheckAnswer, true)
	}
}

// ChangedOrder is like ChangedHandler for the order. Otherwise a default that nobody has named would let messages pass
// each other in an order that the user has asked for. The sources matter only if the change names the ordering.
func ChangedOrder(h, before *inbox.Handler, sources []*inbox.Source, named Named) {
	isAuto := h.Ordering == inbox.OrderingAuto
	getsOrder := h.HasOrder() && h.Ordering != before.Ordering
	stopsPassing := isAuto && before.PassRejected && !h.PassRejected
	hadDefaults := before.SafeDefaults || before.Ordering == inbox.OrderingAuto // otherwise all its settings were named
	switch {
	case getsOrder && (isAuto || hadDefaults):
		orderFor(h, sources, named).fill(h, named)
	case stopsPassing:
		strictOrder.fill(h, named)
	default:
		return
	}

	if h.PassRejected != before.PassRejected && before.Breaker.Failures == breakerFor(before) {
		fill(named, settingBreakerFailures, &h.Breaker.Failures, breakerFor(h))
	}
}

// isForAlerts reports whether the handler gets only inboxd's own notices.
func isForAlerts(h *inbox.Handler) bool {
	return h.Kind() == inbox.HandlerAlert || slices.Equal(h.Sources, []string{inbox.OwnSource})
}

// breakerFor returns the failures that open a new handler's breaker. Without pass_rejected, a rejection would count, so
// one type that the app always answers with 500 would hold up all others. Workers that are down don't pull at all.
func breakerFor(h *inbox.Handler) int {
	if h.PassRejected && !h.Pull {
		return breakerFailures
	}
	return 0
}

// order has the settings that decide whether later messages wait for a failed one.
type order struct {
	ordering     inbox.Ordering
	whenParked   inbox.WhenParked
	passRejected bool
	passAfter    time.Duration
}

var (
	noOrder      = order{inbox.OrderingNone, inbox.WhenParkedBlock, true, retries.Grace}
	passingOrder = order{inbox.OrderingAuto, inbox.WhenParkedSkip, true, PassAfter}
	strictOrder  = order{inbox.OrderingAuto, inbox.WhenParkedBlock, false, retries.Grace}
)

// fill sets the settings that go with the ordering.
func (o order) fill(h *inbox.Handler, named Named) {
	fill(named, settingWhenParked, &h.WhenParked, o.whenParked)
	fill(named, settingPassRejected, &h.PassRejected, o.passRejected)
	fill(named, settingPassAfter, &h.PassAfter, o.passAfter)
}

func orderFor(h *inbox.Handler, sources []*inbox.Source, named Named) order {
	hasOrder := canKeepOrder(h)
	if named[settingOrdering] {
		hasOrder = h.HasOrder()
	}

	namesKey := named[settingOrdering] && h.Ordering == inbox.OrderingKey
	asksToBlock := named[settingWhenParked] && h.WhenParked == inbox.WhenParkedBlock
	refusesPassing := named[settingPassRejected] && !h.PassRejected
	namesOutbox := slices.ContainsFunc(sources, func(s *inbox.Source) bool {
		return s.Kind() == inbox.SourceOutbox && slices.Contains(h.Sources, s.Name)
	})
	switch {
	case !hasOrder:
		return noOrder
	case namesKey, asksToBlock, refusesPassing, namesOutbox:
		return strictOrder
	}
	return passingOrder
}

// canKeepOrder reports whether an order would be of use behind the handler. A worker that comes once a day would get
// only the first message of each key, and a standard queue of SQS hands its messages out in any order.
func canKeepOrder(h *inbox.Handler) bool {
	if address, isSQS := sqsurl.Of(h.URL); isSQS {
		return address.FIFO()
	}
	return h.PullEvery == 0
}

// HasKey reports whether one of the handler's sources has such a key. * includes future sources, so it has any.
func HasKey(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source, fit inbox.KeyFit) bool {
	return slices.Contains(h.Sources, "*") || slices.ContainsFunc(sources, func(s *inbox.Source) bool {
		return h.SubscribesTo(s.Name) && catalog.KeyFit(s) == fit
	})
}

func mayOrder(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) bool {
	return h.Ordering == inbox.OrderingKey || (h.HasOrder() && HasKey(catalog, h, sources, inbox.FittingKey))
}

// Order is the kind of order that a handler keeps.
type Order int

// The kinds of order.
const (
	Unordered Order = iota
	Passing         // later messages can pass one that is rejected or parked
	Strict
	Wide // it includes a source whose key doesn't fit
)

// OrderOf returns the order that a handler keeps with its present sources.
func OrderOf(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) Order {
	switch {
	case !mayOrder(catalog, h, sources):
		return Unordered
	case h.Orders(inbox.WideKey) && HasKey(catalog, h, sources, inbox.WideKey):
		return Wide
	case h.PassRejected || h.WhenParked == inbox.WhenParkedSkip:
		return Passing
	}
	return Strict
}

// DefaultOrder returns the order that a new handler with the sources and the target of h would get.
func DefaultOrder(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) Order {
	if isForAlerts(h) {
		return Unordered
	}
	fresh := *h
	Handler(catalog, &fresh, sources, nil)
	return OrderOf(catalog, &fresh, sources)
}

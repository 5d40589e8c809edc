package defaults

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// breakerFailures is the default concurrency, so one failed attempt in each slot opens the breaker.
const breakerFailures = 10

// maxConcurrency lets an app that takes 200 ms get 320 events a second, instead of 50.
const maxConcurrency = 64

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

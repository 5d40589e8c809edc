package validation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// Handler refuses a new or changed handler whose settings contradict each other. before is empty for a new one.
func Handler(before, h *inbox.Handler) error {
	return cmp.Or(
		checkKind(h), checkAsProvider(h), checkBackoff(h), checkPacing(h),
		checkNewTypes("message_types", before.MessageTypes, h.MessageTypes),
	)
}

// checkKind refuses the settings that contradict a handler's kind.
func checkKind(h *inbox.Handler) error {
	if err := Dependent(h); err != nil {
		return err
	}
	switch kind := h.Kind(); {
	case kind == inbox.HandlerPull:
		return checkPull(h)
	case h.URL == "":
		return invalid("url", "is required, unless pull is true")
	case kind == inbox.HandlerAlert:
		return checkAlert(h)
	}
	return nil
}

// Dependent refuses the settings that have no effect without another one.
func Dependent(h *inbox.Handler) error {
	switch {
	case h.PullEvery != 0 && !h.Pull:
		return invalid("pull_every", "is only for a pull handler")
	case h.MaxConcurrency != 0 && !h.PassRejected:
		return invalid("max_concurrency", "needs the handler to pass rejected messages, so it slows down at timeouts")
	case h.TypeInURL && !h.HasTypeRoute():
		return invalid("type_in_url", "needs an http or https URL with {type} in its path, and no format")
	}
	return nil
}

func checkPull(h *inbox.Handler) error {
	switch {
	case h.URL != "":
		return invalid("url", "must be omitted for a pull handler")
	case !h.Credentials.Empty():
		return invalid("credentials", "must be omitted or {} for a pull handler, because inboxd doesn't call it")
	case h.Format != "":
		return invalid("format", "must be empty for a pull handler, because inboxd doesn't call it")
	}
	return nil
}

func checkAlert(h *inbox.Handler) error {
	switch {
	case h.Transform != "":
		return invalid("format", "can't be combined with a transform, because each of them builds the body")
	case slices.ContainsFunc(h.Sources, func(name string) bool { return name != inbox.OwnSource }):
		return invalid("sources", "must be only "+inbox.OwnSource+" for a handler with a format, which is for notices. "+
			"Use a transform to send other messages to a chat")
	}
	return nil
}

// checkAsProvider refuses the settings that contradict as_provider.
func checkAsProvider(h *inbox.Handler) error {
	if h.SignedURL != "" {
		if err := inbox.CheckPublicURL(h.SignedURL); err != nil {
			return invalid("signed_url", err.Error())
		}
	}
	switch {
	case !h.AsProvider && h.SignedURL != "":
		return invalid("signed_url", "needs the handler to sign as the provider; otherwise inboxd signs no URL")
	case !h.AsProvider && h.CheckAnswer:
		return invalid("check_answer", "needs the handler to sign as the provider, for whom the app was written")
	case !h.AsProvider:
		return nil
	case h.Transform != "":
		return invalid("as_provider", "can't be combined with a transform, because the provider never sent that body")
	case !h.Traits().AsProvider:
		return invalid("as_provider", "needs a handler with an http or https URL and without a format")
	}
	return nil
}

func checkBackoff(h *inbox.Handler) error {
	if h.Backoff.Cap < h.Backoff.Base {
		return invalid("backoff_cap", "must be at least the initial backoff, which is "+units.Exact(h.Backoff.Base))
	}
	return nil
}

// minTenantRate is the lowest rate that the database accepts.
const minTenantRate = 0.001

// checkPacing refuses a delay, latest_only or tenant rate that contradicts the handler's other settings.
func checkPacing(h *inbox.Handler) error {
	if h.TenantRate > 0 && h.TenantRate < minTenantRate {
		return invalid("tenant_rate", fmt.Sprintf("must be at least %v, or 0 for no limit", minTenantRate))
	}
	if h.MaxAge > 0 && h.Delay >= h.MaxAge {
		return invalid("delay", "must be less than the maximum age, which is "+units.Exact(h.MaxAge)+
			", or no failed delivery could be retried")
	}
	// A type such as transactions[0] matches itself, so brackets don't make a glob here.
	glob := slices.IndexFunc(h.MessageTypes, func(name string) bool { return strings.ContainsAny(name, "*?") })
	if h.LatestOnly && glob >= 0 {
		return invalid("latest_only", fmt.Sprintf("needs a subscription that names each type, but %q is a glob. "+
			"Only events that carry a whole state may replace each other: two part refunds must both arrive",
			h.MessageTypes[glob]))
	}
	return nil
}

// checkNewTypes refuses a type that was meant as a negation. A stored one stays, or the same file would stop a start.
func checkNewTypes(field string, before, after []string) error {
	for i, text := range after {
		if strings.HasPrefix(text, "!") && !slices.Contains(before, text) {
			return invalid(fmt.Sprintf("%s[%d]", field, i), "must not begin with !. Types have no negation, so it would "+
				"match nothing. List the types that you want, or give the handler an expression")
		}
	}
	return nil
}

package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// checkKind refuses the settings that contradict a handler's kind.
func checkKind(h *inbox.Handler) error {
	if err := checkDependent(h); err != nil {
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

// checkDependent refuses the settings that have no effect without another one.
func checkDependent(h *inbox.Handler) error {
	switch {
	case h.Incidents && !h.SubscribesTo(inbox.OwnSource):
		return invalid("incidents", "needs "+inbox.OwnSource+" in sources, because that source sends the notices")
	case h.PullEvery != 0 && !h.Pull:
		return invalid("pull_every", "is only for a pull handler")
	case h.MaxConcurrency != 0 && !h.PassRejected:
		return invalid("max_concurrency", "needs the handler to pass rejected messages, so it slows down at timeouts")
	case h.TypeInURL && !hasTypeRoute(h):
		return invalid("type_in_url", "needs an http or https URL with {type} in its path, and no format")
	}
	return nil
}

func hasTypeRoute(h *inbox.Handler) bool {
	return h.Kind() == inbox.HandlerHTTP && messagetype.InURL(h.URL)
}

func typeRouteWarnings(ctx context.Context, h *inbox.Handler) []string {
	if h.TypeInURL || !hasTypeRoute(h) {
		return nil
	}
	return []string{"{type} in the URL is sent as it is. To replace it by each message's type, " +
		audience.Choose(ctx, `turn on the handler's setting "Route for each type".`,
			"run: inboxd handlers change "+h.Name+" --type-in-url")}
}

// dropDependent resets the settings that a change has left without effect, unless the change names them.
func dropDependent(h *inbox.Handler, in *HandlerChange) {
	if !h.SubscribesTo(inbox.OwnSource) && in.Incidents == nil {
		h.Incidents = false
	}
	if !h.Pull && in.PullEvery == nil {
		h.PullEvery = 0
	}
	if (!h.PassRejected || h.Pull) && in.MaxConcurrency == nil {
		h.MaxConcurrency = 0
	}
	if !hasTypeRoute(h) && in.TypeInURL == nil {
		h.TypeInURL = false
	}
	if !h.AsProvider && in.SignedURL == nil {
		h.SignedURL = ""
	}
	if !h.AsProvider && in.CheckAnswer == nil {
		h.CheckAnswer = false
	}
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

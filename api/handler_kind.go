package api

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

func typeRouteWarnings(ctx context.Context, h *inbox.Handler) []string {
	if h.TypeInURL || !h.HasTypeRoute() {
		return nil
	}
	return []string{"{type} in the URL is sent as it is. To replace it by each message's type, " +
		audience.Choose(ctx, `turn on the handler's setting "Route for each type".`,
			"run: inboxd handlers change "+h.Name+" --type-in-url")}
}

// dropDependent resets the settings that a change has left without effect, unless the change names them.
func dropDependent(h *inbox.Handler, in *HandlerChange) {
	if !h.Pull && in.PullEvery == nil {
		h.PullEvery = 0
	}
	if (!h.PassRejected || h.Pull) && in.MaxConcurrency == nil {
		h.MaxConcurrency = 0
	}
	if !h.HasTypeRoute() && in.TypeInURL == nil {
		h.TypeInURL = false
	}
	if !h.AsProvider && in.SignedURL == nil {
		h.SignedURL = ""
	}
	if !h.AsProvider && in.CheckAnswer == nil {
		h.CheckAnswer = false
	}
}

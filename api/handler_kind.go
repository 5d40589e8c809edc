package api

import (
	"slices"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/handlerkind"
)

// checkKind refuses the settings that contradict a handler's kind.
func checkKind(h *inbox.Handler) error {
	switch kind := handlerkind.Of(h); {
	case kind == handlerkind.Pull:
		return checkPull(h)
	case h.URL == "":
		return invalid("url", "is required, unless pull is true")
	case kind == handlerkind.Alert:
		return checkAlert(h)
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

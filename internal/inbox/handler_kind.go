package inbox

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// HandlerKind is the way in which a handler receives its deliveries. A part that has its own code or text for
// each kind keeps that in one array, indexed by the kind.
type HandlerKind int

// The kinds of handler.
const (
	HandlerHTTP     HandlerKind = iota // a server that receives requests
	HandlerQueue                       // a message queue
	HandlerFunction                    // a Go function of the program that embeds inboxd
	HandlerPull                        // workers that fetch deliveries through the API
	HandlerAlert                       // a chat or PagerDuty, which receives notices in its own format

	HandlerKinds // the number of kinds
)

// Kind returns the handler's kind. It doesn't validate the settings: a URL with an unknown scheme counts as HTTP. It
// doesn't allocate, because the claim loop calls it for every handler.
func (h *Handler) Kind() HandlerKind {
	switch scheme, _, _ := strings.Cut(h.URL, ":"); {
	case h.Pull:
		return HandlerPull
	case h.Format != "":
		return HandlerAlert
	case scheme == "https", scheme == "http":
		return HandlerHTTP
	case scheme == "func":
		return HandlerFunction
	case slices.ContainsFunc(QueueSchemes, func(s string) bool { return strings.EqualFold(s, scheme) }):
		return HandlerQueue
	}
	return HandlerHTTP
}

// HandlerTraits are the facts about a kind that decide how its handlers are configured and shown.
type HandlerTraits struct {
	// AsProvider means that the handler can receive the request that a message's provider would send.
	AsProvider bool
	// SecretURL means that everything after the URL's host is a secret.
	SecretURL bool
	// OwnURLRules means that a well-formed URL can still be unusable, so forward must check it before it is stored.
	OwnURLRules bool
}

var handlerTraits = [HandlerKinds]HandlerTraits{
	HandlerHTTP:     {AsProvider: true},
	HandlerQueue:    {OwnURLRules: true},
	HandlerFunction: {},
	HandlerPull:     {},
	HandlerAlert:    {SecretURL: true, OwnURLRules: true},
}

// Traits returns the traits of the handler's kind.
func (h *Handler) Traits() HandlerTraits { return handlerTraits[h.Kind()] }

// HasTypeRoute reports whether the handler is called over HTTP, at a URL with {type} in its path.
func (h *Handler) HasTypeRoute() bool { return h.Kind() == HandlerHTTP && messagetype.InURL(h.URL) }

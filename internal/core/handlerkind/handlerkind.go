// Package handlerkind tells which kind a handler is, and lists the traits in which the kinds differ. A part that has
// its own code or text for each kind keeps that in one array, indexed by Kind.
package handlerkind

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Kind is the way in which a handler receives its deliveries.
type Kind int

// The kinds of handler.
const (
	HTTP     Kind = iota // a server that receives requests
	Queue                // a message queue
	Function             // a Go function of the program that embeds inboxd
	Pull                 // workers that fetch deliveries through the API
	Alert                // a chat or PagerDuty, which receives notices in its own format

	Count // the number of kinds
)

// Of returns the handler's kind. It doesn't validate the settings: a URL with an unknown scheme counts as HTTP. It
// doesn't allocate, because the claim loop calls it for every handler.
func Of(h *inbox.Handler) Kind {
	switch scheme, _, _ := strings.Cut(h.URL, ":"); {
	case h.Pull:
		return Pull
	case h.Format != "":
		return Alert
	case scheme == "https", scheme == "http":
		return HTTP
	case scheme == "func":
		return Function
	case slices.ContainsFunc(inbox.QueueSchemes, func(s string) bool { return strings.EqualFold(s, scheme) }):
		return Queue
	}
	return HTTP
}

// Traits are the facts about a kind that decide how its handlers are configured and shown.
type Traits struct {
	// AsProvider means that the handler can receive the request that a message's provider would send.
	AsProvider bool
	// SecretURL means that everything after the URL's host is a secret.
	SecretURL bool
	// OwnURLRules means that a well-formed URL can still be unusable, so forward must check it before it is stored.
	OwnURLRules bool
}

var traits = [Count]Traits{
	HTTP:     {AsProvider: true},
	Queue:    {OwnURLRules: true},
	Function: {},
	Pull:     {},
	Alert:    {SecretURL: true, OwnURLRules: true},
}

// TraitsOf returns the traits of the handler's kind.
func TraitsOf(h *inbox.Handler) Traits { return traits[Of(h)] }

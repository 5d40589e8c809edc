package inbox

import (
	"errors"
	"net/url"
	"regexp"
	"strings"
)

// SourceKind says how a source receives its messages.
type SourceKind string

// The kinds of sources.
const (
	SourceRequests SourceKind = "requests" // the provider sends HTTP requests to the source's URL
	SourceOutbox   SourceKind = "outbox"   // a relay reads the messages from a service's database
	SourceQueue    SourceKind = "queue"    // a reader consumes the messages from a message queue
)

// ProviderQueue names the sheet that reads a queue's messages as the broker delivers them.
const ProviderQueue = "queue"

// sourceKinds lists the providers whose sources don't accept HTTP requests.
var sourceKinds = map[string]SourceKind{ProviderOutbox: SourceOutbox}

// Kind returns how the source receives its messages.
func (s *Source) Kind() SourceKind {
	if s.Queue != "" {
		return SourceQueue
	}
	if kind, ok := sourceKinds[s.Provider]; ok {
		return kind
	}
	return SourceRequests
}

// TakesRequests reports whether a provider sends the source's messages to its URL. Otherwise inboxd fetches them.
func (s *Source) TakesRequests() bool { return s.Kind() == SourceRequests }

// OtherWay returns instructions for sending a message to a source that doesn't accept HTTP requests. It returns "" for
// a source that does.
func (s *Source) OtherWay() string {
	switch s.Kind() {
	case SourceOutbox:
		return "inboxd reads events from a service's outbox. To send a message, insert an event there. In PostgreSQL:\n" +
			"  INSERT INTO outbox_task (message_type, body) VALUES ('order.paid', convert_to($json${}$json$, 'UTF8'));\n" +
			"In MySQL or MariaDB, with the body in hexadecimal:\n" +
			"  INSERT INTO outbox_task (message_type, body) VALUES ('order.paid', x'7b7d');"
	case SourceQueue:
		return "inboxd reads the queue " + MaskURL(s.Queue, s.Credentials) + ". " +
			"To send a message, publish it there with the broker's own tools"
	}
	return ""
}

// Function returns NAME if the handler's URL is func:NAME. Such a handler is a Go function of the program that embeds
// inboxd.
func (h *Handler) Function() (name string, ok bool) { return strings.CutPrefix(h.URL, "func:") }

// ErrHandlerURL is the error that CheckHandlerURL returns for an invalid URL.
var ErrHandlerURL = errors.New(
	"must be an http or https URL with a host and without a user, password or fragment, or func:NAME, or the URL of " +
		"a queue")

// CheckHandlerURL returns ErrHandlerURL if text is not a valid handler URL.
func CheckHandlerURL(text string) error {
	if name, ok := (&Handler{URL: text}).Function(); (ok && IsName(name)) || IsWebURL(text) || IsQueueURL(text) {
		return nil
	}
	return ErrHandlerURL
}

var namePattern = regexp.MustCompile(`^[a-z0-9][a-z0-9_-]{0,62}$`)

// IsName reports whether text is a valid name for a source, handler or function.
func IsName(text string) bool { return namePattern.MatchString(text) }

// IsWebURL reports whether text is an http or https URL with a host. It must have no user, password or fragment,
// because URLs are shown in lists.
func IsWebURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "" && u.User == nil &&
		u.Fragment == ""
}

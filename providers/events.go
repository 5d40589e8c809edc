package providers

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// EventFacts describes a provider's list of past events, with which inboxd finds the events that never arrived.
type EventFacts struct {
	// Sees is "events" if the list has all that happened, or "attempts" if it has only what the provider tried to send.
	Sees   string        `json:"sees"`
	Back   time.Duration `json:"-"`                // how far back the list goes; see also EventList.Back
	Key    string        `json:"key"`              // what the API key is, and where to get it
	Right  string        `json:"right"`            // the least right that the key needs
	Proves string        `json:"proves"`           // what it proves if no event of the list is missing
	Config []Field       `json:"config,omitempty"` // the values of EventAccess.Config
	Hosts  []string      `json:"hosts"`            // the hosts that may get the key, as the sheet writes them
	ByTime bool          `json:"by_time"`          // the list can be asked for a span of time
	Order  string        `json:"order,omitempty"`  // newest_first or oldest_first; "" if the vendor doesn't say
	Rate   int           `json:"rate"`             // the most requests per second that inboxd sends
	Signed bool          `json:"signed"`           // listed events have the provider's signature, and are verified

	// EndpointOnly is true if the list has only the events that were meant for the source's endpoint.
	EndpointOnly bool `json:"endpoint_only,omitempty"`
}

// eventFactsFields is EventFacts without its methods.
type eventFactsFields EventFacts

type eventFactsJSON struct {
	*eventFactsFields
	Back string `json:"back"`
}

// MarshalJSON writes Back as a text, such as 720h0m0s.
func (f EventFacts) MarshalJSON() ([]byte, error) {
	return json.Marshal(eventFactsJSON{(*eventFactsFields)(&f), f.Back.String()})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (f *EventFacts) UnmarshalJSON(text []byte) (err error) {
	read := eventFactsJSON{eventFactsFields: (*eventFactsFields)(f)}
	if err = json.Unmarshal(text, &read); err == nil && read.Back != "" {
		f.Back, err = time.ParseDuration(read.Back)
	}
	return err
}

// EventAccess is what a source needs to read its provider's list.
type EventAccess struct {
	Key       inbox.Secret      // the API key itself, not a reference to it
	Config    map[string]string // see EventFacts.Config; the default of a name is the source's config of that name
	Transport http.RoundTripper // sends the requests; required
}

// Event is one message of a provider's list.
type Event struct {
	ID   string    // the message_id that the event's webhook has
	Time time.Time // when the event happened, according to the list; never zero
	// Item and Header are what the webhook would have given, except for the signature. The body is the provider's
	// JSON, whose bytes may differ from the webhook's. Both are nil if the list has only a summary of the event.
	Item   *Item
	Header http.Header
	// Ref is set if Item is nil, and EventList.Fetch gets the event with it. It contains no secret and no payload.
	Ref []byte
	// Followers are the ids of newer events within the same second, since many lists have no finer times. A gap check
	// sets them, and the list doesn't.
	Followers []string
}

// ErrNoEventList means that a provider's sheet has no section events.
var ErrNoEventList = errors.New("the provider has no list of past events that inboxd can read")

// EventList reads a provider's past events for one source. It is not safe for concurrent use.
type EventList struct {
	spec    *eventsSpec
	config  map[string]string
	back    time.Duration
	client  *eventsClient
	reader  *eventReader
	version textReader
	probed  bool
}

// EventList returns the list of a source's provider. It sends no request. The error is ErrNoEventList, or joins one
// *inbox.InvalidError for each mistake in the source, the key and the config. It never contains a secret.
func (c *Catalog) EventList(src *inbox.Source, access EventAccess) (*EventList, error) {
	sheet, variant, err := c.variant(src.Provider, src.Variant)
	if err != nil {
		return nil, err
	}
	e := sheet.events
	if e == nil {
		return nil, ErrNoEventList
	}
	v, err := c.Configure(src)
	if err != nil {
		return nil, err
	}
	config, errs := e.configure(access.Config, v.build.config)
	auth, err := e.auth.compile(access.Key, config)
	if err != nil {
		errs = append(errs, &inbox.InvalidError{Field: "key", Detail: err.Error()})
	}
	if variant.items.split && !v.spec.items.split {
		errs = append(errs, &inbox.InvalidError{
			Field:  "settings.items.split",
			Detail: "must be true, because the provider lists single events, not the requests that carried them",
		})
	} else if why := e.whyNotComparable(&v.spec); why != "" {
		errs = append(errs, &inbox.InvalidError{Field: "settings.message_id", Detail: why})
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	reader, err := newEventReader(e, v.spec, src.Secrets, c.remote)
	if err != nil {
		return nil, err
	}
	host := e.host(config[environment])
	return &EventList{
		spec: e, config: config, back: cmp.Or(host.back, e.facts.Back), reader: reader,
		client:  newEventsClient(e, host.origin(config), config, auth, access.Transport),
		version: firstType(&compiler{payload: &v.spec.payload}, e.version),
	}, nil
}

// Host returns the only host that the list sends requests to, with its port if the sheet names one.
func (l *EventList) Host() string { return l.client.origin.Host }

// Back returns how far back the list goes. In a sandbox, that may be less than EventFacts.Back.
func (l *EventList) Back() time.Duration { return l.back }

// IDs returns the ids of a request's messages, whether or not the request is genuine. It returns nil if the request
// has no ids or more than 65,536, or if they can only be read from a verified token and the token isn't valid.
func (l *EventList) IDs(r *Request) []string {
	items, _ := l.reader.refused.verifyUnreserved(*r) // an unreadable request has no items
	var ids []string
	for _, item := range items {
		ids = append(ids, item.MessageID)
	}
	return ids
}

var hostLabel = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$`)

// configure returns the config values of the section's templates, from those that are given and those of the source.
func (e *eventsSpec) configure(given map[string]string, ofSource map[string][]string) (map[string]string, []error) {
	var errs []error
	fail := func(name, format string, args ...any) {
		errs = append(errs, &inbox.InvalidError{Field: "config." + name, Detail: fmt.Sprintf(format, args...)})
	}
	config := map[string]string{}
	for name, values := range ofSource {
		config[name], _ = only(values)
	}
	var names []string
	for _, c := range e.configs {
		names = append(names, c.name)
		value := cmp.Or(strings.TrimSpace(given[c.name]), config[c.name])
		if value == "" && len(ofSource[c.name]) > 1 {
			fail(c.name, "is needed, because the source has several values for it: %s", c.about)
			continue
		}
		value = cmp.Or(value, c.fallback)
		config[c.name] = value
		// No message quotes the value, because it may be a key that was entered in the wrong field.
		switch {
		case value == "" && c.required:
			fail(c.name, "is missing: enter %s", c.about)
		case value == "":
		case e.isInHost(c.name) && !hostLabel.MatchString(value):
			fail(c.name, "is part of a host name, so it may contain only letters, digits and hyphens: enter %s", c.about)
		case c.matches != nil && !c.matches.MatchString(value), !isPlainValue(value):
			fail(c.name, "is not valid: enter %s", c.about)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(names, name) {
			fail(name, "is unknown; the config keys of the provider's list are: %s", cmp.Or(oneOf(names), "none"))
		}
	}
	for _, use := range e.uses {
		if name := use.place.name; use.place.kind == inConfig && !slices.Contains(names, name) && config[name] == "" {
			names = append(names, name)
			errs = append(errs, &inbox.InvalidError{
				Field: "settings.config." + name, Detail: "must have exactly one value to read the provider's list",
			})
		}
	}
	return config, errs
}

// maxConfigLength is more than any id or name of a vendor.
const maxConfigLength = 256

// isPlainValue reports whether a config value can stand in a header and in a segment of a path.
func isPlainValue(value string) bool {
	return len(value) <= maxConfigLength && !isDotSegment(value) && isHeaderValue(value)
}

func isDotSegment(text string) bool { return text == "." || text == ".." }

func isHeaderValue(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r == 0x7f })
}

package providers

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers/keys"
)

// eventReader reads requests as a source does, but without the signature.
type eventReader struct {
	listed    *Verifier // for the requests that are made of listed events
	refused   *Verifier // for requests in the quarantine
	derivedID bool      // the first choice for an id is a derived one
}

func newEventReader(e *eventsSpec, s spec, secrets []inbox.Secret, remote *keys.Remote) (*eventReader, error) {
	firstID := s.identityOfMessages().messageID[0]
	s.timestamp.off = true // a listed event is older than any tolerance
	listed, refused := s, s
	refused.require = nil
	if !e.facts.Signed {
		// Requirements on the body still apply: they may keep out the events of another account or mode.
		listed.require = slices.DeleteFunc(slices.Clone(s.require), func(r requirement) bool {
			return slices.ContainsFunc(placesOf([]requirement{r}), func(p place) bool {
				return p.kind != inJSON && p.kind != inConfig
			})
		})
	}
	r := &reader{}
	reader := &eventReader{
		listed: listed.compile(r, secrets, remote), refused: refused.compile(r, secrets, remote),
		derivedID: firstID.has(place.isDerived) || (firstID[0].head != nil && firstID[0].head.apart != nil),
	}
	if len(r.errs) > 0 {
		return nil, errors.Join(r.errs...)
	}
	if !e.facts.Signed {
		reader.listed.authentic = nil
	}
	if !firstID.has(func(p place) bool { return p.kind == inOpened }) {
		reader.refused.authentic = nil
	}
	return reader, nil
}

// read returns the messages of a request that is made of a listed event.
func (r *eventReader) read(header http.Header, body []byte) ([]Item, error) {
	return r.listed.Verify(&Request{Method: http.MethodPost, Header: header, Body: body, Now: time.Now()})
}

// hasHeader reports whether the webhook of a listed event has the header of a place, under one of its names.
func (m *messageSpec) hasHeader(p place) bool {
	for name := range m.headers {
		name = http.CanonicalHeaderKey(name)
		if name == p.name || slices.Contains(p.others, name) {
			return true
		}
	}
	return false
}

// eventRef is the content of Event.Ref.
type eventRef struct {
	ID     string    `json:"id"`
	Time   time.Time `json:"time"`
	Target string    `json:"target"`
}

// Fetch gets the whole of an event that List returned without an Item. The error is that of ctx or an *EventListError,
// whose kind is ListUnreadable if the failure concerns only this event.
func (l *EventList) Fetch(ctx context.Context, ref []byte) (Event, error) {
	var r eventRef
	if json.Unmarshal(ref, &r) != nil || !strings.HasPrefix(r.Target, "/") || l.spec.one == nil {
		return Event{}, l.unreadable("the reference to it is not one of this list")
	}
	answer, err := l.client.do(ctx, apiRequest{method: http.MethodGet, target: r.Target})
	if isNotFound(err) {
		return Event{}, l.unreadable("the provider no longer has it")
	}
	if err != nil {
		return Event{}, err
	}
	events, err := l.messagesOf(answer.body, nil, r.Time)
	if err != nil {
		return Event{}, err
	}
	for _, event := range events {
		if event.ID == r.ID {
			return event, nil
		}
	}
	return Event{}, l.unreadable("its message has another id than the list says")
}

func (l *EventList) unreadable(format string, args ...any) error {
	failed := listError(ListUnreadable, format, args...)
	failed.Detail = "an event that " + l.Host() + " lists can't be read: " + failed.Detail
	return failed
}

// timeOf returns the time of an item, if the section says where it is and the item has it.
func (l *EventList) timeOf(item []byte) (time.Time, bool) {
	for _, t := range l.spec.time.from {
		text, _ := (&listValues{document: item}).fill(t, verbatim)
		for _, unit := range l.spec.time.units {
			if at, ok := parseEventTime(unit, text); ok && isPlausibleEventTime(at, time.Time{}) {
				return at, true
			}
		}
	}
	return time.Time{}, false
}

// eventsOf returns the events of a page's item.
func (l *EventList) eventsOf(item, metadata []byte) ([]Event, error) {
	at, ok := l.timeOf(item)
	if !ok && l.spec.time.from != nil {
		return nil, l.unreadable("it has no time at %s", alternatives(l.spec.time.from))
	}
	if l.spec.one == nil {
		return l.messagesOf(item, metadata, at)
	}
	values := &listValues{config: l.config, document: item}
	id, _ := values.fill(l.spec.id, verbatim)
	if !usable(id) {
		return nil, l.unreadable("it has no usable id at %s", l.spec.id)
	}
	one, ok := values.request(l.spec.one)
	if !ok {
		return nil, l.unreadable("it lacks a value for %s", alternatives(l.spec.one.paths))
	}
	ref, err := json.Marshal(eventRef{id, at, one.target})
	if err != nil {
		return nil, l.unreadable("its time is out of range")
	}
	return []Event{{ID: id, Time: at, Ref: ref}}, nil
}

// messagesOf rebuilds the webhook of a whole event, and reads it as the source would. If at is zero, the time is the
// message's event time.
func (l *EventList) messagesOf(document, metadata []byte, at time.Time) ([]Event, error) {
	body, ok := l.spec.message.bodyOf(document)
	if !ok {
		return nil, l.unreadable("the provider has no payload for it at %s", l.spec.message.body)
	}
	header := (&listValues{config: l.config, document: document, metadata: metadata}).headers(l.spec.message.headers)
	if header.Get("Content-Type") == "" {
		header.Set("Content-Type", "application/json")
	}
	items, err := l.reader.read(header, body)
	if err != nil {
		return nil, l.unreadable("the source would not accept its webhook (%v)", err)
	}
	events := make([]Event, len(items))
	for i := range items {
		item := &items[i]
		if item.Derived && !l.reader.derivedID {
			// The fallback is a hash, which would differ from that of the webhook.
			return nil, l.unreadable("it has no id")
		}
		events[i] = Event{ID: item.MessageID, Time: at, Item: item, Header: header}
		if at.IsZero() {
			events[i].Time = item.EventTime
		}
		if events[i].Time.IsZero() {
			return nil, l.unreadable("it has no event time")
		}
	}
	return events, nil
}

// bodyOf returns the body of an event's webhook. The body doesn't share memory with the page.
func (m *messageSpec) bodyOf(document []byte) ([]byte, bool) {
	if m.body == nil {
		return bytes.Clone(document), true
	}
	body, ok := fillTemplate(m.body, func(p place) string {
		switch v := valueAt(document, p.path); {
		case v.kind == valueString && len(m.body) == 1: // the string contains the body
			text, _ := v.text()
			return text
		case v.kind == valueString:
			return `"` + string(v.raw) + `"`
		case v.kind == valueNull:
			return ""
		default:
			return string(v.raw)
		}
	})
	if m.maybeBase64 {
		if decoded, err := base64.StdEncoding.DecodeString(body); err == nil {
			return decoded, ok
		}
	}
	return []byte(body), ok
}

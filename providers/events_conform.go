package providers

import (
	"fmt"
	"mime"
	"net/http"
	"net/url"
)

// Version returns the API version and mode in which a message's body is written, or "" if the body or the sheet doesn't
// say. If a listed event and the source's webhooks differ in it, handlers may not understand the listed event.
func (l *EventList) Version(body []byte) string { return l.versionOf(&Request{Body: body}) }

func (l *EventList) versionOf(r *Request) string {
	c := &requestState{}
	c.begin(r)
	version, _ := l.version(c)
	return version
}

// Conform gives a whole event the form of a webhook that the source has received, as far as that is possible. If the
// two still differ in a way that handlers might misread, it says how.
func (l *EventList) Conform(e Event, webhook *Request) (_ Event, difference string) {
	if isForm(webhook.Header) && !isForm(e.Header) {
		var ok bool
		if e, ok = l.asForm(e); !ok {
			return e, "the provider lists it as JSON, but the source's webhooks are forms"
		}
	}
	listed := l.versionOf(&Request{Header: e.Header, Body: e.Item.Body})
	sent := l.versionOf(webhook)
	if listed != "" && sent != "" && listed != sent {
		return e, fmt.Sprintf("the provider lists it in the API version or mode %.60q, but the source's webhooks have "+
			"%.60q", listed, sent)
	}
	return e, ""
}

const formType = "application/x-www-form-urlencoded"

func isForm(header http.Header) bool {
	kind, _, _ := mime.ParseMediaType(header.Get("Content-Type"))
	return kind == formType
}

// asForm puts an event's JSON into the form field in which the sheet expects its payload. It returns the event
// unchanged, and false, if the sheet has no such field or doesn't read the same message from the form.
func (l *EventList) asForm(e Event) (Event, bool) {
	p := &l.reader.listed.spec.payload
	if p.in == nil || p.in.kind != inForm {
		return e, false
	}
	header := e.Header.Clone()
	header.Set("Content-Type", formType)
	items, err := l.reader.read(header, []byte(url.Values{p.in.name: {string(e.Item.Body)}}.Encode()))
	if err != nil || len(items) != 1 || items[0].MessageID != e.ID || items[0].MessageType != e.Item.MessageType {
		return e, false
	}
	e.Item = &items[0]
	e.Header = header
	return e, true
}

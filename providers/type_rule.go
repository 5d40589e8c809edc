package providers

import (
	"fmt"
	"hash/fnv"
	"net/http"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// TypeRule returns Item.TypeRule for the items whose field Part has the given value.
func (v *Verifier) TypeRule(part bool) *messagetype.Rule {
	if part {
		return v.each.typeRule
	}
	return v.whole.typeRule
}

// compileTypeRule returns nil unless the type depends on a header. Bodies and queries are compared anyway.
func (v *Verifier) compileTypeRule(of identitySpec, readType textReader) *messagetype.Rule {
	s := &v.spec
	id := fnv.New32a()
	var places []place
	for _, t := range of.messageType {
		places = append(places, t.places()...)
		_, _ = fmt.Fprintln(id, t)
		if t[0].head != nil {
			_, _ = fmt.Fprintln(id, t[0].head.when)
		}
	}
	if !slices.ContainsFunc(places, func(p place) bool { return s.origin(p).kind == inHeader && !s.containsSecret(p) }) {
		return nil
	}
	isSigned := !slices.ContainsFunc(places, func(p place) bool { return !s.isSigned(p) })
	return &messagetype.Rule{
		ID:         id.Sum32(),
		Trusted:    isSigned || s.signsNothing() || s.unsigned,
		HashesBody: slices.ContainsFunc(of.messageID, func(t template) bool { return t.has(place.isBodyHash) }),
		Read: func(headers []byte, query string, body []byte) string {
			r := &Request{Method: http.MethodPost, Header: http.Header{}, RawQuery: query}
			r.Body, _ = inbox.DecodeBody(body, inbox.MaxUnpacked)
			for name, value := range inbox.Headers(headers).All() {
				r.Header.Add(name, value)
			}
			c := v.calls.Get().(*requestState)
			defer v.release(c)
			c.begin(r)
			messageType, _ := readType(c)
			return messageType
		},
	}
}

func (p place) isBodyHash() bool { return p.kind == ofSHA256 && p.operand().kind == inBody }

package providers

import (
	"maps"
	"slices"
)

// requiredEventsKeys are the keys that every section events has, with what to write there.
var requiredEventsKeys = []named{
	{"sees", "events if the list has all that happened, or attempts if it has only what the vendor tried to send"},
	{"back", "how far back the list goes, such as 720h"},
	{"key", "what the API key is, and where to get it"},
	{"right", "the least right that the API key needs"},
	{"proves", "what it proves if no event of the list is missing"},
	{"host", "the API's URL without a path, such as https://api.example.com"},
	{"auth", `how the API key is sent, such as {bearer: "{secret}"}`},
	{"list", "the request for a page, such as {get: /v1/events}"},
	{"items", "where an answer has its array, such as json:data"},
	{"next", "how an answer says that another page follows, such as {more: \"json:has_more\"}"},
}

func (e *eventsSpec) checkRequiredKeys(r *reader) {
	for _, key := range requiredEventsKeys {
		if !slices.ContainsFunc(e.at.fields, func(f field) bool {
			return f.name == key.name && (f.value.kind != kindScalar || f.value.text != "")
		}) {
			r.fail(e.at, "needs %s: %s", key.name, key.about)
		}
	}
}

// check reports keys that contradict each other.
func (e *eventsSpec) check(r *reader) {
	if !e.facts.ByTime && (e.time.from == nil || e.facts.Order != "newest_first") {
		r.fail(e.at, "needs {since:UNIT} in list, or else time and order: newest_first; otherwise every check would "+
			"read the whole list")
	}
	if (e.one == nil) != (e.id == nil) || (e.one != nil && e.time.from == nil) {
		r.fail(e.at, "a list of summaries needs all of id, time and one")
	}
	for _, use := range e.uses {
		if use.place.kind == inMetadata && (e.metadata.in == nil || e.one != nil) {
			r.fail(use.at, "{%s} needs events.metadata, and a list of whole events", use.place)
		}
	}
	hasURL := e.next.url != nil || e.next.queryOf != nil
	switch {
	case e.next.pages != nil && !e.list.has(ofPage):
		r.fail(e.at, "has next.pages, so list needs the page's number: {page:1}")
	case !hasURL && !e.list.has(ofPage) && !e.list.has(inJSON) && !e.list.has(inLast):
		r.fail(e.at, "list would ask for the first page again: it needs a cursor, such as {json:cursor} or {last:id}")
	}
	for _, c := range e.configs {
		if e.isInHost(c.name) && !c.required && c.fallback == "" {
			r.fail(e.at, "config.%s is part of the host, so it needs required or default", c.name)
		}
	}
}

// checkVariants reports what the section needs of the sheet's variants and doesn't find there.
func (e *eventsSpec) checkVariants(r *reader, variants map[string]spec) {
	for _, use := range e.uses {
		name := use.place.name
		if use.place.kind != inConfig || slices.ContainsFunc(e.configs, func(c eventsConfig) bool { return c.name == name }) {
			continue
		}
		for _, variant := range variants {
			if !slices.ContainsFunc(variant.configs, func(c configSpec) bool { return c.name == name }) {
				r.fail(use.at, "{%s} is declared neither under events.config nor under config", use.place)
				break
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(variants)) {
		variant, which := variants[name], ""
		if name != "" {
			which = "variant " + name + ": "
		}
		if why := e.whyNotComparable(&variant); why != "" {
			r.fail(e.at, "%smessage_id %s", which, why)
		}
		if e.time.from == nil && len(variant.identityOfMessages().eventTime.from) == 0 {
			r.fail(e.at, "%sneeds time, because the sheet has no event_time", which)
		}
		if e.facts.Signed && (variant.signature.isBearer() || variant.signature.scheme == "none") {
			r.fail(e.at, "%scan't be signed, because the scheme %s signs no message", which, variant.signature.scheme)
		}
	}
}

// identityOfMessages returns the keys that apply to each message of a request.
func (s *spec) identityOfMessages() identitySpec {
	if s.items.split {
		return s.items.identity.over(s.identity)
	}
	return s.identity
}

// whyNotComparable explains why a listed event would not get the id of its webhook. It returns "" if it would.
func (e *eventsSpec) whyNotComparable(s *spec) string {
	ids := s.identityOfMessages().messageID
	if len(ids) == 0 {
		return "" // the spec's own check reports it
	}
	for _, p := range ids[0].places() {
		switch {
		case p.kind == isFresh:
			return "is random, so listed events can't be compared with messages"
		case p.kind == ofSHA256 && p.of.kind == inBody && !e.facts.Signed:
			return "depends on the body's hash, but a listed event has other bytes than its webhook"
		case p.kind == inOpened && !e.facts.Signed:
			return "is read from a verified token, so events needs signed: true"
		case p.kind == inHeader && !e.message.hasHeader(p):
			return "is read from the header " + p.name + ", which events.message.headers doesn't set"
		}
	}
	return ""
}

package providers

import (
	"slices"
	"strings"
)

// This file determines which places a sheet's signature covers. Anyone who has seen a request can resend it with other
// values in all other places. An id, type or key that depends on such a place can therefore be forged.

// declarablePlaces are the kinds of place allowed under unsigned_places.
var declarablePlaces = []placeKind{inHeader, inQuery, inForm, inJSON, inEvent, inPayload, inBody}

// unsignedUse is a place that the signature doesn't cover, with the sheet's keys that depend on it.
type unsignedUse struct {
	place place
	keys  []string // message_id, message_type, ordering_key, biz_key
}

// unsignedUses returns the unsigned places on which ids, types and keys depend. It returns none for a scheme that
// signs no part of a request. It omits places in the body if the sheet sets body_unsigned. Both cases are reported as
// a whole.
func (s *spec) unsignedUses() []unsignedUse {
	if s.signsNothing() {
		return nil
	}
	var uses []unsignedUse
	byPlace := map[string]int{} // indexes of uses
	add := func(key string, p place) {
		if s.isSigned(p) || (s.unsigned && s.origin(p).isOfBody()) {
			return
		}
		p = p.operand()
		at, known := byPlace[p.String()]
		if !known {
			at = len(uses)
			uses = append(uses, unsignedUse{place: p})
			byPlace[p.String()] = at
		}
		if !slices.Contains(uses[at].keys, key) {
			uses[at].keys = append(uses[at].keys, key)
		}
	}
	addAll := func(key string, templates []template) {
		for _, t := range templates {
			for _, p := range t.places() {
				if p.kind != ofFields {
					add(key, p)
				}
				for _, f := range p.fields {
					add(key, f.place)
				}
			}
		}
	}
	for _, identity := range []identitySpec{s.identity, s.items.identity} {
		addAll("message_id", identity.messageID)
		if identity.duplicate != nil && identity.duplicate.own {
			add("message_id", place{kind: inBody}) // the id of such a message ends in the body's hash
		}
		addAll("message_type", identity.messageType)
		addAll("ordering_key", identity.storedKey())
		addAll("biz_key", identity.bizKey.from)
	}
	return uses
}

// signsNothing reports whether the scheme covers no part of a request.
func (s *spec) signsNothing() bool {
	return s.signature.scheme == "none" || (s.signature.isBearer() && !s.isSigned(place{kind: inBody}))
}

// operand returns the place in the request from which p's text is derived.
func (p place) operand() place {
	for p.of != nil {
		p = *p.of
	}
	return p
}

// origin is like operand, but resolves a payload place to the place that contains the payload.
func (s *spec) origin(p place) place {
	p = p.operand()
	if p.kind == inPayload && s.payload.in != nil {
		return *s.payload.in
	}
	return p
}

// isSigned reports whether changing the place's text requires the secret. That is the case if the text is signed, or
// must equal a signed text.
func (s *spec) isSigned(p place) bool {
	if s.isSignedDirectly(p) {
		return true
	}
	binds := func(bound, to template) bool {
		return len(bound) == 1 && s.protects(bound[0].place, p) &&
			!to.has(func(other place) bool { return !s.isSignedDirectly(other) })
	}
	return slices.ContainsFunc(s.require, func(r requirement) bool {
		return r.when == nil && len(r.or) == 0 && r.equals != nil &&
			(binds(r.value, r.equals) || binds(r.equals, r.value))
	})
}

// isSignedDirectly reports whether every template under signed covers the place.
func (s *spec) isSignedDirectly(p place) bool {
	switch p.operand().kind {
	case inOpened, inConfig, inTopic, isFresh, inMethod, inPath: // the sender can't choose these
		return true
	}
	return len(s.signed) > 0 && s.signature.signsTemplates() && !slices.ContainsFunc(s.signed, func(t template) bool {
		return !t.has(func(signed place) bool { return s.protects(signed, p) })
	})
}

// protects reports whether the text of signed determines the text of p.
func (s *spec) protects(signed, p place) bool {
	for made := &p; made != nil; made = made.of {
		if made.kind == signed.kind && made.String() == signed.String() && slices.Equal(made.others, signed.others) {
			return true
		}
	}
	p = s.origin(p)
	switch signed.kind {
	case ofSHA256: // not crc32, for which collisions are easy to find
		return s.protects(*signed.of, p)
	case ofTrim: // white space around a document changes none of its values
		return signed.of.kind == inBody && (p.kind == inJSON || p.kind == inEvent)
	case inBody:
		return p.isOfBody()
	case inURL:
		return p.kind == inQuery
	case formSorted:
		return p.kind == inForm
	case formJoined, formTexts:
		return p.kind == inForm && !slices.Contains(strings.Split(signed.name, "|"), p.name)
	case formListed:
		list, _, _ := strings.Cut(signed.name, "|")
		return p.kind == inForm && s.requiresListed(place{kind: inForm, name: list}, p, p.name)
	case ofHeaders:
		return p.kind == inHeader && s.requiresListed(place{kind: inPair, name: signed.name}, p, strings.ToLower(p.name))
	case inHeader: // the first of the names that the request has is used
		return p.kind == inHeader && p.name == signed.name && (len(p.others) == 0 || len(signed.others) == 0)
	case inJSON:
		return p.kind == inJSON && len(p.path) >= len(signed.path) && slices.Equal(p.path[:len(signed.path)], signed.path)
	}
	return p.kind == signed.kind && p.name == signed.name
}

// requiresListed reports whether a request that has the place must also name it in the list of signed fields.
func (s *spec) requiresListed(list, p place, name string) bool {
	return slices.ContainsFunc(s.require, func(r requirement) bool {
		always := r.when == nil || (len(r.when) == 1 && r.when[0].present == "true" && r.when[0].value.is(p))
		return always && r.value.is(list) && r.matches != nil && r.matches.MatchString(name) && !r.matches.MatchString("-")
	})
}

// is reports whether the template is this place alone.
func (t template) is(p place) bool { return len(t) == 1 && t[0].place.String() == p.String() }

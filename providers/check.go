package providers

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// missing records a missing or inconsistent key, unless that key already has an error. A key that sources may set is
// only reported for a source, not for the sheet.
func (r *reader) missing(key, advice string) {
	if r.sheet != "" && r.opens(key) {
		return
	}
	if !slices.ContainsFunc(r.failed, func(failed string) bool {
		return failed == key || strings.HasPrefix(key, failed+".") || strings.HasPrefix(failed, key)
	}) {
		if r.sheet == "" {
			r.errs = append(r.errs, &inbox.InvalidError{Field: "settings." + key, Detail: advice})
			return
		}
		r.errs = append(r.errs, fmt.Errorf("%s: %s: %s", r.sheet, key, advice))
	}
}

// check reports keys that are missing or inconsistent.
func (s *spec) check(r *reader) {
	s.checkSignature(r)
	s.checkTimestamp(r)
	for _, other := range s.others {
		other.checkSignature(r)
		other.checkTimestamp(r)
	}
	for _, config := range s.configs {
		if config.required && len(s.config[config.name]) == 0 && len(config.fallback) == 0 {
			r.missing("config."+config.name, "is missing: "+config.about)
		}
	}

	if len(s.identity.messageID) == 0 {
		r.missing("message_id", "is missing: specify where the id is, such as {json:id} or {header:X-Id}; use "+
			"body:{sha256:body} if the provider sends no id, or {fresh} if it also repeats bodies on purpose")
	}
	for _, name := range s.keepQuery {
		if name == "" || strings.ContainsAny(name, "?&={,") || strings.HasPrefix(name, "query:") {
			r.missing("keep_query", `must be a list of the parameters' names, such as ["key"]`)
		}
		if slices.ContainsFunc(s.signature.places(), func(p *place) bool { return p.kind == inQuery && p.name == name }) {
			r.missing("keep_query", "can't keep "+name+", which contains the source's token or signature")
		}
	}
	if s.items.split && s.items.in == nil {
		r.missing("items.in", "is missing: specify where the array of messages is, such as json:events")
	}
	each := s.identity
	if s.items.split {
		each = s.items.identity.over(s.identity)
		for _, t := range each.messageID {
			if !t.has(func(p place) bool { return p.isOfBody() || p.kind == isFresh }) {
				r.missing("message_id", "must contain a json place or sha256:body; otherwise all items of a request get "+
					"the same id")
			}
		}
	}
	if key := each.bizKey; key.set && (len(key.types) == 0 || len(key.from) == 0) {
		r.missing("biz_key", "needs types (the message types to deliver only once) and from (the template of the key)")
	}
	for _, identity := range []identitySpec{s.identity, s.items.identity} {
		if (len(identity.eventTime.from) == 0) != (len(identity.eventTime.units) == 0) {
			r.missing("event_time", "needs from and unit")
		}
	}
}

func (s *spec) checkSignature(r *reader) {
	sig := &s.signature
	signs := sig.signsTemplates()
	hashes := strings.Join(slices.Sorted(maps.Keys(hashes)), ", ")
	switch {
	case sig.scheme == "":
		r.missing("signature.scheme", "is missing")
	case sig.scheme != "none" && sig.in == nil:
		r.missing("signature.in", "is missing: specify where the signature is, such as header:X-Signature")
	}
	if (sig.scheme == "hmac" || sig.scheme == "digest") && sig.algorithm == "" {
		r.missing("signature.algorithm", "is missing: "+hashes)
	}
	if sig.scheme == "hmac" && sig.key == "" {
		r.missing("signature.key", "is missing: specify how a secret is converted to the key, such as utf8")
	}
	notOfHMAC := func(key string) bool { return sig.scheme != "hmac" || hmacKeys[key] == nil }
	if slices.ContainsFunc(sig.otherKeys, notOfHMAC) {
		r.missing("signature.key", "may be a list only for the scheme hmac, and only of its key formats")
	}
	if signs && sig.encoding == "" {
		r.missing("signature.encoding", "is missing")
	}
	if sig.unsigned != nil && sig.each == nil {
		r.missing("signature.unsigned", "requires each, the place of the elements that are signed individually")
	}
	if p := sig.pairs; p.name != "" && (p.between == "" || p.within == "") {
		r.missing("signature.pairs", "needs between, within and name")
	}
	for _, t := range s.signed {
		if signs && !s.unsigned && !t.has(place.isOfBody) && !s.bindsBody() {
			r.missing("signed", "must contain {body}; otherwise a captured signature is valid for any body")
		}
		if t.has(func(p place) bool { return p.kind == inPair }) && sig.pairs.name == "" {
			r.missing("signed", "uses a pair, but signature.pairs is not set")
		}
		if has := t.has(func(p place) bool { return p.hasSecret() }); has != (sig.scheme == "digest") {
			r.missing("signed", "must contain {secret} if the scheme is digest, and must not contain it otherwise")
		}
	}
	if signs && len(s.signed) == 0 {
		r.missing("signed", "is missing: specify what is signed, such as {body}")
	}
}

// bindsBody reports whether a requirement compares the body's hash with a signed value.
func (s *spec) bindsBody() bool {
	ofBody := func(p place) bool { return p.kind == ofSHA256 && p.isOfBody() }
	return slices.ContainsFunc(s.require, func(r requirement) bool {
		return r.when == nil && len(r.or) == 0 && (r.value.has(ofBody) || r.equals.has(ofBody))
	})
}

func (s *spec) checkTimestamp(r *reader) {
	ts := &s.timestamp
	if ts.in == nil {
		if ts.unit != "" || (ts.tolerance != 0 && !strings.HasPrefix(s.signature.scheme, "jwt-")) {
			r.missing("timestamp", "unit and tolerance require in, the place of the timestamp")
		}
		return
	}
	if ts.unit == "" {
		r.missing("timestamp.unit", "is missing: "+strings.Join(unitNames(), ", "))
	}
	if ts.tolerance == 0 && !ts.off {
		r.missing("timestamp.tolerance", "is missing: specify the allowed clock difference, such as 5m")
	}
	same := func(p place) bool {
		return (p.kind == ts.in.kind && p.name == ts.in.name) || (p.kind == inBody && ts.in.isOfBody())
	}
	for _, t := range s.signed {
		if !t.has(same) {
			r.missing("timestamp.in", "must be part of signed; otherwise anyone can put a new timestamp on an old request")
		}
	}
}

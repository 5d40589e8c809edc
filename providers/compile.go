package providers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/providers/keys"
	"github.com/inboxd/inboxd/providers/saved"
)

// lacks records a missing or inconsistent key, unless that key already has an error. A key that sources may set is
// only reported for a source, not for the sheet.
func (r *reader) lacks(key, advice string) {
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
	for _, config := range s.configs {
		if config.required && len(s.config[config.name]) == 0 && len(config.fallback) == 0 {
			r.lacks("config."+config.name, "is missing: "+config.about)
		}
	}

	if len(s.identity.messageID) == 0 {
		r.lacks("message_id", "is missing: specify where the id is, such as {json:id} or {header:X-Id}; use "+
			"body:{sha256:body} if the provider sends no id")
	}
	if s.items.split && s.items.in == nil {
		r.lacks("items.in", "is missing: specify where the array of messages is, such as json:events")
	}
	each := s.identity
	if s.items.split {
		each = s.items.identity.over(s.identity)
		for _, t := range each.messageID {
			if !t.has(func(p place) bool { return p.isOfBody() || p.kind == isFresh }) {
				r.lacks("message_id", "must contain a json place or sha256:body; otherwise all items of a request get "+
					"the same id")
			}
		}
	}
	if key := each.bizKey; key.set && (len(key.types) == 0 || len(key.from) == 0) {
		r.lacks("biz_key", "needs types (the message types to deliver only once) and from (the template of the key)")
	}
	for _, identity := range []identitySpec{s.identity, s.items.identity} {
		if (len(identity.eventTime.from) == 0) != (len(identity.eventTime.units) == 0) {
			r.lacks("event_time", "needs from and unit")
		}
	}
}

func (s *spec) checkSignature(r *reader) {
	sig := &s.signature
	signs := sig.covers()
	hashes := strings.Join(slices.Sorted(maps.Keys(hashes)), ", ")
	switch {
	case sig.scheme == "":
		r.lacks("signature.scheme", "is missing")
	case sig.scheme != "none" && sig.in == nil:
		r.lacks("signature.in", "is missing: specify where the signature is, such as header:X-Signature")
	}
	if (sig.scheme == "hmac" || sig.scheme == "digest") && sig.algorithm == "" {
		r.lacks("signature.algorithm", "is missing: "+hashes)
	}
	if sig.scheme == "hmac" && sig.key == "" {
		r.lacks("signature.key", "is missing: specify how a secret is converted to the key, such as utf8")
	}
	if signs && sig.encoding == "" {
		r.lacks("signature.encoding", "is missing")
	}
	if sig.unsigned != nil && sig.each == nil {
		r.lacks("signature.unsigned", "requires each, the place of the elements that are signed individually")
	}
	if p := sig.pairs; p.name != "" && (p.between == "" || p.within == "") {
		r.lacks("signature.pairs", "needs between, within and name")
	}
	for _, t := range s.signed {
		if signs && !s.unsigned && !t.has(place.isOfBody) && !s.bindsBody() {
			r.lacks("signed", "must contain {body}; otherwise a captured signature is valid for any body")
		}
		if t.has(func(p place) bool { return p.kind == inPair }) && sig.pairs.name == "" {
			r.lacks("signed", "uses a pair, but signature.pairs is not set")
		}
		if has := t.has(func(p place) bool { return p.hasSecret() }); has != (sig.scheme == "digest") {
			r.lacks("signed", "must contain {secret} if the scheme is digest, and must not contain it otherwise")
		}
	}
	if signs && len(s.signed) == 0 {
		r.lacks("signed", "is missing: specify what is signed, such as {body}")
	}
}

// bindsBody reports whether a requirement compares the body's hash with a signed value.
func (s *spec) bindsBody() bool {
	ofBody := func(p place) bool { return p.kind == ofSHA256 && p.isOfBody() }
	return slices.ContainsFunc(s.require, func(r requirement) bool {
		return r.when == nil && len(r.or) == 0 && (r.value.has(ofBody) || r.equals.has(ofBody))
	})
}

// isUnsigned reports whether the current element is of a kind that the vendor never signs.
func (b *build) isUnsigned(c *call) bool { return len(b.unsigned) > 0 && all(b.unsigned, c) }

func (s *spec) checkTimestamp(r *reader) {
	ts := &s.timestamp
	if ts.in == nil {
		if ts.unit != "" || ts.tolerance != 0 && !strings.HasPrefix(s.signature.scheme, "jwt-") {
			r.lacks("timestamp", "unit and tolerance require in, the place of the timestamp")
		}
		return
	}
	if ts.unit == "" {
		r.lacks("timestamp.unit", "is missing: "+strings.Join(unitNames(), ", "))
	}
	if ts.tolerance == 0 && !ts.off {
		r.lacks("timestamp.tolerance", "is missing: specify the allowed clock difference, such as 5m")
	}
	same := func(p place) bool {
		return p.kind == ts.in.kind && p.name == ts.in.name || p.kind == inBody && ts.in.isOfBody()
	}
	for _, t := range s.signed {
		if !t.has(same) {
			r.lacks("timestamp.in", "must be part of signed; otherwise anyone can put a new timestamp on an old request")
		}
	}
}

// build is the state that the compiled parts of a Verifier share.
type build struct {
	wanted plan // the values to extract from a message's or request's body
	config map[string][]string
	named  map[string][]string // additional secrets, by name

	payload     *payloadSpec
	readPayload reading
	inPayload   plan
	inOpened    plan

	unsigned []func(*call) bool  // true for an element that the vendor never signs; empty if it signs all
	hmac     func([]byte) []byte // uses the source's first secret; nil unless the scheme is hmac
	token    string              // the source's first token; "" unless the scheme is token
}

// compile turns the spec into a Verifier. It records mistakes in r, and returns nil if there are any.
func (s *spec) compile(r *reader, secrets []inbox.Secret, remote *keys.Remote) *Verifier {
	b := &build{config: map[string][]string{}, named: map[string][]string{}, payload: &s.payload}
	for _, config := range s.configs {
		b.config[config.name] = config.fallback
	}
	maps.Copy(b.config, s.config)
	ring := s.keyring(r, b, secrets)
	ring.remote = remote
	if len(r.errs) > 0 {
		return nil
	}
	v := &Verifier{spec: *s, build: b, keys: ring, scheme: schemes[s.signature.scheme](ring)}
	if len(r.errs) > 0 {
		return nil
	}
	fieldsSigned := s.signature.covers() && slices.ContainsFunc(s.signed, func(t template) bool {
		return !t.has(func(p place) bool { return p.kind == inBody })
	})
	v.calls.New = func() any { return &call{fieldsSigned: fieldsSigned} }
	if mac, ok := v.scheme.(*hmacScheme); ok {
		b.hmac = mac.sum
	}
	if tokens, ok := v.scheme.(*tokenScheme); ok {
		b.token = string(tokens.tokens[0])
	}
	if v.scheme != nil {
		v.authentic = s.compileAuthentic(b, v.scheme, ring)
	}
	v.required = compileAll(b, s.require)
	v.whole = s.compileIdentity(b, s.identity)
	v.each = v.whole
	if s.items.split {
		v.array, v.arrayAt = &plan{}, 0
		v.arrayAt = v.array.add(s.items.in.path)
		v.each = s.compileIdentity(b, s.items.identity.over(s.identity))
	}
	for _, h := range s.handshake {
		v.handshakes = append(v.handshakes, h.compile(b))
	}
	if s.urlCheck {
		v.handshakes = append(v.handshakes, urlCheck)
	}
	return v
}

// keyring separates the secrets that verify requests from additional secrets, which are entered as name=secret.
func (s *spec) keyring(r *reader, b *build, secrets []inbox.Secret) *keyring {
	warnings := make(map[string]string) // by field
	fail := func(field, format string, args ...any) {
		// "Is an API key" helps more than "is not base64".
		detail := cmp.Or(warnings[field], fmt.Sprintf(format, args...))
		r.errs = append(r.errs, &inbox.InvalidError{Field: field, Detail: detail})
	}
	k := &keyring{spec: s, build: b, fail: fail}
	for i, secret := range secrets {
		about, text, verifies := s.purposeOf(secret)
		readings, warning, err := about.read(text)
		warnings[secretField(i)] = warning
		if !verifies {
			b.named[about.name], readings = append(b.named[about.name], text), nil
		}
		for _, text := range s.signature.possible(readings) {
			id := ""
			if s.signature.keyID != nil && s.signature.symmetric() { // keys.Parse reads the ids of public keys
				if before, after, ok := strings.Cut(text, " "); ok && !strings.HasPrefix(text, "-----") {
					id, text = before, saved.Trim(after)
				}
			}
			if isEmpty(text) {
				err = errEmptySecret
			}
			k.texts, k.ids, k.at = append(k.texts, text), append(k.ids, id), append(k.at, i)
		}
		if err != nil {
			fail(secretField(i), "%v", err)
		}
	}
	switch {
	case s.signature.scheme == "none" && len(k.texts) > 0:
		fail("secrets", "are not used, because nothing is verified: choose another provider or variant, or remove them")
	case s.signature.scheme == "none" || s.signature.publishes():
	case len(secrets) == 0, len(k.texts) == 0 && len(r.errs) == 0:
		fail("secrets", "are missing: enter the secret that the provider shows; without it anyone could send messages")
	}
	if len(k.ids) > 0 {
		k.signer = k.ids[0]
	}
	return k
}

// secretField returns the field name of a source's secret, for errors.
func secretField(i int) string { return fmt.Sprintf("secrets[%d]", i) }

// compileAuthentic returns the check of signature and timestamp.
func (s *spec) compileAuthentic(b *build, scheme scheme, ring *keyring) func(*call) Reason {
	candidates := s.signature.compile(b)
	fresh := s.timestamp.compile(b)
	if s.signature.anyOrder {
		scheme = anyOrderScheme{scheme}
	}
	inToken := s.timestamp.in != nil && s.timestamp.in.kind == inOpened
	keyID := func(*call) (string, bool) { return "", true }
	if s.signature.keyID != nil {
		keyID = s.signature.keyID.compile(b)
	}
	authentic := func(c *call) Reason {
		if reason := candidates(c); reason != "" {
			return reason
		}
		if s.signature.keyID != nil {
			c.keyIDs = ring.ids
			if c.keyID, _ = keyID(c); len(ring.ids) > 0 && !c.allowsAny() {
				return UnknownKey
			}
		}
		var age Reason
		if !inToken {
			age = fresh(c)
		}
		if age == TimestampMissing || age == TimestampMalformed {
			return age
		}
		// Check the signature of an old request too, to distinguish a wrong clock from a forgery.
		if reason := scheme.matches(c); reason != "" {
			return reason
		}
		if inToken { // the token has been verified and opened by now
			age = fresh(c)
		}
		return age
	}
	if s.signature.each == nil {
		return authentic
	}

	// Each element has a signature of its own.
	signed := &plan{}
	at := signed.add(s.signature.each.path)
	b.unsigned = compileAll(b, s.signature.unsigned)
	return func(c *call) Reason {
		found := make([]value, signed.slots())
		if !signed.scan(c.decodedBody(), found) || found[at].kind != valueArray {
			return SignedPartMissing
		}
		parts := elements(found[at].raw)
		c.key = -1
		for _, part := range parts {
			c.setBody(part)
			if b.isUnsigned(c) {
				c.unsigned = true
				continue
			}
			if reason := authentic(c); reason != "" {
				return reason
			}
		}
		c.setReceived()
		if len(parts) == 0 {
			return NoSignature
		}
		return ""
	}
}

// compile returns a function that finds the request's signatures and decodes them into c.candidates.
func (s *signatureSpec) compile(b *build) func(*call) Reason {
	decode := encodings[s.encoding].decode
	lines := s.lines(b, s.in)
	also := make([]func(*call) []string, len(s.also))
	for i, p := range s.also {
		also[i] = s.lines(b, p)
	}
	cut, whole := strings.CutPrefix, s.isWhole()
	if s.in.showsCredentials() {
		cut = cutScheme
	}
	addWithout := func(c *call, text, prefix string) bool {
		text, ok := cut(text, prefix)
		if !ok || text == "" {
			return true
		}
		n := len(c.candidates)
		if n == maxCandidates {
			return false
		}
		// Reuse the buffer of an earlier request's candidate.
		c.candidates = slices.Grow(c.candidates, 1)[:n+1]
		if c.candidates[n], ok = decode(c, c.candidates[n][:0], text); !ok {
			c.candidates = c.candidates[:n]
		} else if whole {
			c.candidates[n] = foldScheme(c.candidates[n])
		} else if s.key == "userpass" {
			c.candidates[n] = toUTF8(c.candidates[n])
		}
		return true
	}
	add := func(c *call, text string) bool {
		for _, prefix := range s.prefixes {
			if !addWithout(c, text, prefix) {
				return false
			}
		}
		return addWithout(c, text, s.prefix)
	}
	name := s.pairName(b)
	return func(c *call) Reason {
		c.candidates, c.pairs = c.candidates[:0], c.pairs[:0]
		texts := lines(c)
		if len(texts) > 1 && !s.repeated && s.in.kind != inHeaders {
			// Accepting any line would give a sender many guesses, and proxies disagree on which line comes first.
			return MalformedSignature
		}
		for _, lines := range also {
			more := lines(c)
			if len(more) > 1 {
				return MalformedSignature
			}
			texts = slices.Concat(texts, more)
		}
		if len(texts) == 0 || len(texts) == 1 && texts[0] == "" {
			return NoSignature
		}
		found := false
		for _, text := range texts {
			switch {
			case s.pairs.name != "":
				var ok bool
				if c.pairs, ok = s.pairs.parse(c.pairs, text); !ok {
					return MalformedSignature
				}
				continue
			case s.list.between == "":
				found = true
				if !add(c, text) {
					return MalformedSignature
				}
				continue
			}
			c.list = c.list[:0]
			for element := range strings.SplitSeq(text, s.list.between) {
				if element = strings.TrimSpace(element); element != "" {
					c.list = append(c.list, element)
				}
			}
			for _, element := range c.list[min(s.list.from, len(c.list)):] {
				found = true
				if !add(c, element) {
					return MalformedSignature
				}
			}
		}
		for _, p := range c.pairs {
			if p.name == name && name != "" || name == anyPair {
				found = true
				if !add(c, p.value) {
					return MalformedSignature
				}
			}
		}
		switch {
		case !found:
			return NoSignature
		case len(c.candidates) == 0:
			return MalformedSignature
		}
		return ""
	}
}

// anyPair as the name of a sheet's pairs means that every pair is a signature.
const anyPair = "*"

// pairName returns the name of the pairs that are signatures; some vendors name them after the customer.
func (s *signatureSpec) pairName(b *build) string {
	if of, ok := strings.CutPrefix(s.pairs.name, "config:"); ok {
		name, _ := only(b.config[of])
		return name
	}
	return s.pairs.name
}

// lines returns a function that reads all texts in a signature's place.
func (s *signatureSpec) lines(b *build, in *place) func(*call) []string {
	switch in.kind {
	case inHeader:
		if s.isList() {
			return func(c *call) []string { return s.rejoin(in.lines(c)) }
		}
		return in.lines
	case inHeaders:
		return func(c *call) []string {
			var texts []string
			for name, lines := range c.req.Header {
				if strings.HasPrefix(name, in.name) {
					texts = append(texts, lines...)
				}
			}
			return texts
		}
	case inQuery:
		return func(c *call) []string { return c.parameters(in.name) }
	case inForm:
		return func(c *call) []string { return c.formValues()[in.name] }
	}
	read := in.compile(b)
	return func(c *call) []string {
		if text, ok := read(c); ok {
			return []string{text}
		}
		return nil
	}
}

// compile returns the check that the request's time is within the tolerance.
func (s *timestampSpec) compile(b *build) func(*call) Reason {
	if s.in == nil {
		return func(*call) Reason { return "" }
	}
	read, parse := s.in.compile(b), units[s.unit]
	return func(c *call) Reason {
		c.doubt = nil
		text, ok := read(c)
		switch {
		case !ok && c.doubt != nil:
			return TimestampMalformed
		case !ok && s.optional:
			return ""
		case !ok:
			return TimestampMissing
		}
		t, ok := parse(text)
		if !ok {
			return TimestampMalformed
		}
		switch age := c.req.Now.Sub(t); {
		case s.off:
		case age > s.tolerance:
			return TimestampTooOld
		case age < -s.tolerance && !s.ignoreAhead:
			return TimestampTooNew
		}
		return ""
	}
}

// identity reads a message's id, type, keys and time.
type identity struct {
	id       []idChoice
	kind     reading
	order    reading
	bizKey   reading
	occurred func(*call) time.Time
	own      func(*call) bool         // whether a different body with a known id is a new message; nil means never
	compared func(body []byte) []byte // the part of a body to compare; nil compares all of it
	unhashed *identity                // reads the id of earlier releases if that contains a secret; otherwise nil
}

func (s identitySpec) compile(b *build) *identity {
	i := &identity{
		kind:     firstType(b, s.messageType),
		order:    firstKey(b, "ordering_key", s.orderingKey),
		bizKey:   firstKey(b, "biz_key", s.bizKey.from),
		occurred: s.eventTime.compile(b),
	}
	if s.duplicate != nil {
		i.own, i.compared = s.duplicate.compile(b)
	}
	for _, t := range s.messageID {
		i.id = append(i.id, b.idChoice(t))
	}
	return i
}

// compile returns a function that reads the event time. That function returns zero if there is no plausible time.
func (s *eventTimeSpec) compile(b *build) func(*call) time.Time {
	if len(s.from) == 0 {
		return func(*call) time.Time { return time.Time{} }
	}
	readings := make([]reading, len(s.from))
	for i, t := range s.from {
		readings[i] = t.compile(b)
	}
	return func(c *call) time.Time {
		var unread template
		for i, read := range readings {
			text, ok := read(c)
			if !ok {
				continue
			}
			parsed := false
			for _, unit := range s.units {
				t, ok := parseEventTime(unit, text)
				if ok && canBe(t, c.req.Now) {
					return t
				}
				parsed = parsed || ok
			}
			if !parsed {
				unread = s.from[i]
			}
		}
		if unread != nil {
			c.remark("event_time: %s is not a time in the unit %s, so the message has no event time",
				unread, strings.Join(s.units, " or "))
		}
		return time.Time{}
	}
}

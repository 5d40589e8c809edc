package providers

import (
	"slices"
	"strings"
)

// compileAuthentic returns the check of signature and timestamp.
func (s *spec) compileAuthentic(b *compiler, scheme scheme, ring *keyring) func(*requestState) Reason {
	candidates := s.signature.compile(b)
	fresh := s.timestamp.compile(b)
	if s.signature.anyOrder {
		scheme = anyOrderScheme{scheme}
	}
	inToken := s.timestamp.in != nil && s.timestamp.in.kind == inOpened
	isInBody := s.timestamp.in != nil && s.timestamp.in.isOfBody()
	keyID := func(*requestState) (string, bool) { return "", true }
	if s.signature.keyID != nil {
		keyID = s.signature.keyID.compile(b)
	}
	authentic := func(c *requestState) Reason {
		if reason := candidates(c); reason != "" {
			return reason
		}
		if s.signature.keyID != nil {
			c.keyIDs = ring.ids
			c.keyID, _ = keyID(c)
			if len(ring.ids) > 0 && !c.allowsAny() {
				return UnknownKey
			}
		}
		// A token must be opened first. A costly body is verified first, so that an authentic one needs no turn.
		readsTimeLast := inToken || (isInBody && c.isCostly())
		var age Reason
		if !readsTimeLast {
			age = fresh(c)
		}
		if age == TimestampMissing || age == TimestampMalformed {
			return age
		}
		// Check the signature of an old request too, to distinguish a wrong clock from a forgery.
		if reason := scheme.matches(c); reason != "" {
			return reason
		}
		c.gating.trusted = true

		if readsTimeLast {
			age = fresh(c)
		}
		return age
	}
	if s.signature.each == nil {
		return authentic
	}

	// Each element has a signature of its own.
	signed := &scanPlan{}
	at := signed.add(s.signature.each.path)
	b.unsigned = compileAll(b, s.signature.unsigned)
	return func(c *requestState) Reason {
		found := make([]value, signed.slots())
		if !signed.scan(c.decodedBody(), found) || found[at].kind != valueArray {
			return SignedPartMissing
		}
		c.key = -1
		for part := range elements(found[at].raw) {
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
		if found[at].isEmpty() {
			return NoSignature
		}
		return ""
	}
}

// isUnsigned reports whether the current element is of a kind that the vendor never signs.
func (b *compiler) isUnsigned(c *requestState) bool { return len(b.unsigned) > 0 && all(b.unsigned, c) }

// compile returns a function that finds the request's signatures and decodes them into c.candidates.
func (s *signatureSpec) compile(b *compiler) func(*requestState) Reason {
	decode := s.decoder()
	lines := s.lines(b, s.in)
	also := make([]func(*requestState) []string, len(s.also))
	for i, p := range s.also {
		also[i] = s.lines(b, p)
	}
	cut := strings.CutPrefix
	whole := s.isWhole()
	if s.in.isAuthorization() {
		cut = cutScheme
	}
	addWithout := func(c *requestState, text, prefix string) bool {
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
	add := func(c *requestState, text string) bool {
		for _, prefix := range s.prefixes {
			if !addWithout(c, text, prefix) {
				return false
			}
		}
		return addWithout(c, text, s.prefix)
	}
	name := s.pairName(b)
	return func(c *requestState) Reason {
		c.candidates = c.candidates[:0]
		c.pairs = c.pairs[:0]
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
		if len(texts) == 0 || (len(texts) == 1 && texts[0] == "") {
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
				element = strings.TrimSpace(element)
				if element != "" {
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
			if (p.name == name && name != "") || name == anyPair {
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

// decoder returns the function that decodes a signature. DoorDash reportedly may send user:password as it was typed in
// its portal. No encoding has a colon, so a text fits only one of the two spellings.
func (s *signatureSpec) decoder() func(*requestState, []byte, string) ([]byte, bool) {
	decode := encodings[s.encoding].decode
	if s.key != "userpass" {
		return decode
	}
	return func(c *requestState, to []byte, text string) ([]byte, bool) {
		if strings.Contains(text, ":") {
			return append(to, text...), true
		}
		return decode(c, to, text)
	}
}

// anyPair as the name of a sheet's pairs means that every pair is a signature.
const anyPair = "*"

// pairName returns the name of the pairs that are signatures; some vendors name them after the customer.
func (s *signatureSpec) pairName(b *compiler) string {
	if of, ok := strings.CutPrefix(s.pairs.name, "config:"); ok {
		name, _ := only(b.config[of])
		return name
	}
	return s.pairs.name
}

// lines returns a function that reads all texts in a signature's place.
func (s *signatureSpec) lines(b *compiler, in *place) func(*requestState) []string {
	switch in.kind {
	case inHeader:
		if s.isList() {
			return func(c *requestState) []string { return s.rejoin(in.lines(c)) }
		}
		return in.lines
	case inHeaders:
		return func(c *requestState) []string {
			var texts []string
			for name, lines := range c.req.Header {
				if strings.HasPrefix(name, in.name) {
					texts = append(texts, lines...)
				}
			}
			return texts
		}
	case inQuery:
		return func(c *requestState) []string { return c.parameters(in.name) }
	case inForm:
		return func(c *requestState) []string { return c.formValues()[in.name] }
	}
	read := in.compile(b)
	return func(c *requestState) []string {
		if text, ok := read(c); ok {
			return []string{text}
		}
		return nil
	}
}

// compile returns the check that the request's time is within the tolerance.
func (s *timestampSpec) compile(b *compiler) func(*requestState) Reason {
	if s.in == nil {
		return func(*requestState) Reason { return "" }
	}
	read := s.in.compile(b)
	parse := timeUnits[s.unit]
	return func(c *requestState) Reason {
		c.unusableRaw = nil
		text, ok := read(c)
		switch {
		case !ok && c.unusableRaw != nil:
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

package providers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/providers/keys"
)

// compiler is the state that the compiled parts of a Verifier share.
type compiler struct {
	wanted scanPlan // the values to extract from a message's or request's body
	config map[string][]string
	named  map[string][]string // additional secrets, by name
	topic  string

	payload     *payloadSpec
	readPayload textReader
	inPayload   scanPlan
	inXML       xmlPlan // instead of inPayload, if the payload is XML
	inOpened    scanPlan

	unsigned []func(*requestState) bool // true for an element that the vendor never signs; empty if it signs all
	hmac     func([]byte) []byte        // uses the source's first secret; nil unless the scheme is hmac
	token    string                     // the source's first token; "" unless the scheme is token

	within []step // the path of the value in which json and cloudevent places are read; nil for the body

	// skipsUnusable lets a condition go on to its next value after an unusable one. Verification must never do that.
	skipsUnusable bool
}

// compile turns the spec into a Verifier. It records mistakes in r, and returns nil if there are any.
func (s *spec) compile(r *reader, secrets []inbox.Secret, remote *keys.Remote) *Verifier {
	b := &compiler{config: s.configValues(), named: map[string][]string{}, topic: s.topic, payload: &s.payload}
	ring := s.keyring(r, b, secrets)
	ring.remote = remote
	if len(r.errs) > 0 {
		return nil
	}
	v := &Verifier{spec: *s, build: b, keys: ring, scheme: schemes[s.signature.scheme](ring)}
	if len(r.errs) > 0 {
		return nil
	}
	fieldsSigned := s.signature.signsTemplates() && slices.ContainsFunc(s.signed, func(t template) bool {
		return !t.has(func(p place) bool { return p.kind == inBody })
	})
	v.calls.New = func() any { return &requestState{fieldsSigned: fieldsSigned} }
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
	s.compileIdentities(v)
	v.storedItems = s.newStoredItems(secrets)
	for _, h := range s.handshake {
		v.handshakes = append(v.handshakes, h.compile(b))
	}
	if s.urlCheck {
		v.handshakes = append(v.handshakes, urlCheck)
	}
	return v
}

// compileIdentities prepares the reading of ids, types and keys, of whole requests and of their items.
func (s *spec) compileIdentities(v *Verifier) {
	b := v.build
	v.whole = s.compileIdentity(b, s.identity)
	v.whole.typeRule = v.compileTypeRule(s.identity, v.whole.kind)
	v.each = v.whole
	if s.items.split {
		v.array = &scanPlan{}
		v.arrayAt = 0
		v.arrayAt = v.array.add(s.items.in.path)
		each := s.items.identity.over(s.identity)
		v.each = s.compileIdentity(b, each)
		v.each.typeRule = v.compileTypeRule(each, v.each.kind)
		v.each.itemTypes = s.compileNestedTypes(b)
	} else {
		v.whole.itemTypes = s.compileItemTypes(b)
	}
}

// configValues returns the source's config, with the sheet's defaults.
func (s *spec) configValues() map[string][]string {
	values := map[string][]string{}
	for _, config := range s.configs {
		values[config.name] = config.fallback
	}
	maps.Copy(values, s.config)
	return values
}

// keyring separates the secrets that verify requests from additional secrets, which are entered as name=secret.
func (s *spec) keyring(r *reader, b *compiler, secrets []inbox.Secret) *keyring {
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
			b.named[about.name] = append(b.named[about.name], text)
			readings = nil
		}
		for _, text := range s.signature.validReadings(readings) {
			id := ""
			if s.signature.keyID != nil && s.signature.symmetric() { // keys.Parse reads the ids of public keys
				if before, after, ok := strings.Cut(text, " "); ok && !strings.HasPrefix(text, "-----") {
					id = before
					text = saved.Trim(after)
				}
			}
			if isEmpty(text) {
				err = errEmptySecret
			}
			k.texts = append(k.texts, text)
			k.ids = append(k.ids, id)
			k.at = append(k.at, i)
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

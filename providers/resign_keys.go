package providers

import (
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// signingKey is one way to sign: one reading of a secret, with one of the sheet's templates.
type signingKey struct {
	scheme
	secret   int    // the index among the source's secrets
	text     string // the secret as the keyring has it
	reading  int    // identifies the text and its format
	template int    // the index under signed
	id       string // the id by which requests name the key; "" if it has none
}

func (s *resigner) compileKeys() {
	ring, sig := s.v.keys, s.v.spec.signature
	reading := 0
	for i, text := range ring.texts {
		if slices.ContainsFunc(s.keys, func(k signingKey) bool { return k.secret == ring.at[i] && k.text == text }) {
			continue // addOtherKeys has repeated the text
		}
		for n, format := range append([]string{sig.key}, sig.otherKeys...) {
			if n > 0 {
				if _, err := hmacKeys[format](text); err != nil {
					continue
				}
			}
			for template := range max(len(ring.spec.signed), 1) { // a token has no template
				one, spec := *ring, *ring.spec
				one.spec = &spec
				one.texts = []string{text}
				one.ids = []string{ring.ids[i]}
				one.at = []int{ring.at[i]}
				spec.signature.key = format
				spec.signature.otherKeys = nil
				spec.signed = spec.signed[template:min(template+1, len(spec.signed))]
				s.keys = append(s.keys, signingKey{
					scheme: schemes[sig.scheme](&one), text: text, id: ring.ids[i],
					secret: ring.at[i], reading: reading, template: template,
				})
			}
			reading++
		}
	}
}

// signedBy returns the key whose signature the request has, or nil. It ignores the signature's age.
func (s *resigner) signedBy(r *ResignRequest, keys []signingKey) *signingKey {
	for i, key := range keys {
		signed := false
		s.readParts(r, func(c *requestState, _ []byte) bool {
			signed = s.candidates(c) == "" && key.matches(c) == ""
			return signed
		})
		if signed {
			return &keys[i]
		}
	}
	return nil
}

// chooseSecrets returns the secrets that the app may have. That is the secret that verified the message, because a
// source's other secrets may belong to other endpoints, such as that of a test mode. If it has been removed, it is the
// source's first secret. If a source's only other secret is the other side of a rotation, the app may have either.
func (s *resigner) chooseSecrets(verified int) []int {
	var all []int
	for _, key := range s.keys {
		if !slices.Contains(all, key.secret) {
			all = append(all, key.secret)
		}
	}
	if !slices.Contains(all, verified) {
		verified = all[0]
	}
	if len(all) != 2 || all[1] >= len(s.secrets) || s.secrets[all[1]].NotAfter.IsZero() {
		return []int{verified}
	}
	if verified != all[0] {
		slices.Reverse(all)
	}
	return all
}

// chooseKeys returns the keys for an attempt. Each element makes one signature, with the first of its keys whose
// template has a value.
func (s *resigner) chooseKeys(r *ResignRequest, original OriginalRequest, retry int) ([][]signingKey, error) {
	verified := slices.IndexFunc(s.secrets, func(info inbox.SecretInfo) bool { return info.ID == original.SecretID })
	// Where each item has its own signature, the rest of a message is unsigned, and may contain forged items. So unless
	// the message is known to be the verified item, all signatures in it must still be valid. A token is the exception,
	// because a sender who has it needs no forgery.
	hasNoForgedItems := s.v.spec.signature.each == nil || original.IsItem || s.scheme.Kind == SchemePlainSecret
	trusted := original.Trusted || (original.SecretID != "" && hasNoForgedItems)
	used := &signingKey{reading: -1}
	if !trusted || len(s.keys) > 1 {
		// The original signature shows how the provider reads the secret, and which template it signs.
		received := *r
		received.URL, received.Query = cutQuery(original.URL, r.Query)
		if key := s.signedBy(&received, s.keys); key != nil {
			used, trusted = key, true
			if verified < 0 {
				verified = key.secret
			}
		}
	}
	if !trusted {
		return nil, ErrUnverified
	}
	secrets := s.chooseSecrets(verified)
	cycle := retry / len(secrets)
	if !s.v.spec.signature.several {
		secrets = secrets[retry%len(secrets):][:1]
	}
	var chosen [][]signingKey
	for _, secret := range secrets {
		for keys := range slices.Chunk(s.keys, max(len(s.v.spec.signed), 1)) { // the keys of one reading
			if keys[0].secret == secret && (secret != used.secret || used.reading < 0 || keys[0].reading == used.reading) {
				chosen = append(chosen, slices.Concat(keys[used.template:], keys[:used.template]))
			}
		}
	}
	if s.scheme.Kind == SchemePlainSecret {
		// The token isn't stored, so nothing shows whether key=abc is all of it or a line of a settings file.
		chosen = chosen[cycle%len(chosen):]
	}
	if !s.v.spec.signature.several {
		chosen = chosen[:1]
	}
	return chosen, nil
}

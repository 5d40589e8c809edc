package providers

import (
	"bytes"
	"crypto/x509"
	"errors"
	"strings"

	"github.com/inboxd/inboxd/providers/keys"
)

// publicKeys are the keys of an asymmetric scheme.
type publicKeys struct {
	finder keys.Finder       // finds the source's keys or, if it has none, the vendor's published keys
	own    keys.Set          // the keys among the source's secrets
	texts  map[*keys.Key]int // each key's index in the keyring
}

// public parses the secrets as keys for the algorithm. The algorithm "" accepts any key.
func (k *keyring) public(alg keys.Algorithm) publicKeys {
	p := publicKeys{texts: map[*keys.Key]int{}}
	for i, text := range k.texts {
		parsed, err := keys.Parse(text, alg)
		if err != nil {
			k.fail(secretField(k.at[i]), "%v%s", err, k.spec.additionalSecretsHint())
		}
		for _, key := range parsed {
			p.own = append(p.own, key)
			p.texts[key] = i
		}
	}
	p.finder = p.own
	if len(p.own) == 0 {
		p.finder = k.published()
		return p
	}
	k.signer = p.own[0].ID
	return p
}

// published finds the keys of the vendor's JWK set.
func (k *keyring) published() keys.Finder {
	if k.remote == nil || k.spec.signature.jwks == "" {
		return noFetchFinder{}
	}
	finder, err := k.remote.JWKS(k.spec.signature.jwks)
	if err != nil {
		k.fail("settings.signature.jwks", "%v", err)
	}
	return finder
}

// noFetchFinder is the Finder that is used when fetching keys is disabled.
type noFetchFinder struct{}

func (noFetchFinder) Find(string) ([]*keys.Key, error) { return nil, keys.ErrUnavailable }

// verifiedBy records which secret verified the request, or -1 for a published key.
func (p *publicKeys) verifiedBy(c *requestState, key *keys.Key) {
	c.key = -1
	if text, ok := p.texts[key]; ok {
		c.key = text
	}
}

// signer returns the key that signs test events: the source's first key.
func (p *publicKeys) signer() (*keys.Key, error) {
	if len(p.own) == 0 {
		return nil, keys.ErrPublic
	}
	return p.own[0], nil
}

// refusal maps an error of the package keys to a Reason.
func refusal(err error) Reason {
	switch {
	case errors.Is(err, keys.ErrUnavailable):
		return KeyUnavailable
	case errors.Is(err, keys.ErrUnknownKey):
		return UnknownKey
	case errors.Is(err, keys.ErrMalformed):
		return MalformedSignature
	case errors.Is(err, keys.ErrTooOld):
		return TimestampTooOld
	case errors.Is(err, keys.ErrTooNew):
		return TimestampTooNew
	}
	return SignatureMismatch
}

// keyScheme verifies a signature that was created with a private key.
type keyScheme struct {
	publicKeys
	signed    []signedWriter
	named     bool // requests contain a key id
	algorithm func(*requestState) keys.Algorithm
	accepts   func(*requestState, *keys.Key) bool // nil accepts every key
}

func newKeyScheme(k *keyring, alg keys.Algorithm) *keyScheme {
	return &keyScheme{
		publicKeys: k.public(alg), signed: k.signed(), named: k.spec.signature.keyID != nil,
		algorithm: func(*requestState) keys.Algorithm { return alg },
	}
}

func (s *keyScheme) matches(c *requestState) Reason {
	if s.named && c.keyID == "" {
		return UnknownKey
	}
	found, err := s.finder.Find(c.keyID)
	if err != nil {
		return refusal(err)
	}
	reason := SignedPartMissing
	digest := keys.NewDigest(s.algorithm(c))
	for _, signed := range s.signed {
		digest.Reset()
		if !signed(c, digest) {
			continue
		}
		reason = SignatureMismatch
		for _, key := range found {
			if s.accepts != nil && !s.accepts(c, key) {
				return UnknownKey
			}
			for _, candidate := range c.candidates {
				if key.Verify(digest, candidate) {
					s.verifiedBy(c, key)
					return ""
				}
			}
		}
	}
	return reason
}

func (s *keyScheme) sign(c *requestState, forged bool) ([]byte, error) {
	key, err := s.signer()
	if err != nil {
		return nil, err
	}
	digest := keys.NewDigest(s.algorithm(c))
	if !s.signed[0](c, digest) {
		return nil, errSignedPart
	}
	signature, err := key.Sign(digest)
	if err == nil && forged {
		signature[len(signature)-1] ^= 1
	}
	return signature, err
}

// newCertificateScheme returns the scheme for a vendor whose requests contain the URL of its certificate. A secret is
// either such a URL followed by the certificate, or a root certificate alone.
func newCertificateScheme(k *keyring, publisher *keys.Publisher) *keyScheme {
	s := newKeyScheme(k, "")
	var known keys.Set
	var roots *x509.CertPool
	for _, key := range s.own {
		switch {
		case len(key.Chain) == 0:
			k.fail(secretField(k.at[s.texts[key]]), "is not a certificate")
		case strings.Contains(key.ID, "://"):
			known = append(known, key)
		default:
			if roots == nil {
				roots = x509.NewCertPool()
			}
			roots.AddCert(key.Chain[0])
		}
	}
	s.own = known
	switch {
	case len(known) > 0:
		s.finder = known
	case k.remote != nil:
		s.finder = k.remote.Certificates(publisher)
	default:
		s.finder = noFetchFinder{}
	}
	s.algorithm = func(*requestState) keys.Algorithm { return keys.RS256 }
	s.accepts = func(c *requestState, key *keys.Key) bool {
		return publisher.Check(c.keyID, key, roots, c.req.Now) == nil
	}
	return s
}

// newSNSScheme returns the scheme for Amazon SNS, which signs with SHA-1 unless the topic is configured otherwise.
func newSNSScheme(k *keyring) scheme {
	s := newCertificateScheme(k, keys.SNS)
	version := place{kind: inJSON, path: []step{{"SignatureVersion", -1}}}.compile(k.build)
	s.algorithm = func(c *requestState) keys.Algorithm {
		if number, _ := version(c); number == "1" {
			return keys.RS1
		}
		return keys.RS256
	}
	return s
}

// weChatPayScheme verifies WeChat Pay's signature and decrypts the message with the merchant's APIv3 key.
type weChatPayScheme struct {
	*keyScheme
	keys                      []string // if empty, the message is not decrypted
	nonce, associated, sealed textReader
}

// sealedMark is the placeholder for the encrypted message in a sample's body.
const sealedMark = "$sealed"

func newWeChatPayScheme(k *keyring) scheme {
	s := &weChatPayScheme{keyScheme: newKeyScheme(k, keys.RS256), keys: k.build.named["apiv3_key"]}
	read := func(name string) textReader {
		return place{kind: inJSON, path: []step{{"resource", -1}, {name, -1}}}.compile(k.build)
	}
	s.nonce = read("nonce")
	s.associated = read("associated_data")
	s.sealed = read("ciphertext")
	for _, key := range s.keys {
		if _, err := keys.SealWeChatPay([]byte(key), strings.Repeat("0", 12), "", nil); err != nil {
			k.fail("secrets", "have an apiv3_key that is not 32 characters long")
		}
	}
	return s
}

func (s *weChatPayScheme) matches(c *requestState) Reason {
	if reason := s.keyScheme.matches(c); reason != "" || len(s.keys) == 0 {
		return reason
	}
	c.gating.trusted = true

	nonce, _ := s.nonce(c)
	associated, _ := s.associated(c)
	sealed, _ := s.sealed(c)
	for _, key := range s.keys {
		if message, err := keys.OpenWeChatPay([]byte(key), nonce, associated, sealed); err == nil {
			c.open(message)
			return ""
		}
	}
	return SignatureMismatch
}

func (s *weChatPayScheme) sign(c *requestState, forged bool) ([]byte, error) {
	nonce, _ := s.nonce(c)
	associated, _ := s.associated(c)
	if len(s.keys) > 0 && bytes.Contains(c.req.Body, []byte(sealedMark)) {
		sealed, err := keys.SealWeChatPay([]byte(s.keys[0]), nonce, associated, c.opened)
		if err != nil {
			return nil, err
		}
		c.req.Body = bytes.Replace(c.req.Body, []byte(sealedMark), []byte(sealed), 1)
		c.setBody(c.req.Body)
	}
	return s.keyScheme.sign(c, forged)
}

// jwtScheme verifies a token (JWT) that authenticates the sender but doesn't cover the body.
type jwtScheme struct {
	publicKeys
	algorithm keys.Algorithm
	times     *timestampSpec
}

func newJWTScheme(k *keyring, alg keys.Algorithm) *jwtScheme {
	return &jwtScheme{k.public(alg), alg, &k.spec.timestamp}
}

func (s *jwtScheme) matches(c *requestState) Reason {
	claims, key, err := keys.VerifyToken(string(c.candidates[0]), s.algorithm, s.finder, c.req.Now, s.times.tolerance)
	if err != nil && !(errors.Is(err, keys.ErrTooNew) && s.times.ignoreAhead) {
		return refusal(err)
	}
	s.verifiedBy(c, key)
	c.open(claims)
	return ""
}

func (s *jwtScheme) sign(c *requestState, forged bool) ([]byte, error) {
	key, err := s.signer()
	if err != nil {
		return nil, err
	}
	return signToken(key, s.algorithm, c.opened, forged)
}

// signToken creates a token. A forged token has the signature of a different text.
func signToken(key *keys.Key, alg keys.Algorithm, text []byte, forged bool) ([]byte, error) {
	token, err := key.SignToken(alg, text)
	if err != nil || !forged {
		return []byte(token), err
	}
	other, err := key.SignToken(alg, []byte(`{}`))
	return []byte(token[:strings.LastIndexByte(token, '.')] + other[strings.LastIndexByte(other, '.'):]), err
}

// appStoreScheme verifies an App Store notification, which is a JWS that includes its certificates.
type appStoreScheme struct {
	publicKeys                  // the last certificate of each key is a root
	stores     []*keys.AppStore // one for each key in own; without keys, one that trusts Apple's root
	opensInner bool             // only with a parent key, so that the settings of other sources keep their values
}

func newAppStoreScheme(k *keyring) scheme {
	s := &appStoreScheme{publicKeys: k.public(""), opensInner: len(k.spec.identity.parentKey) > 0}
	for _, key := range s.own {
		if len(key.Chain) == 0 {
			k.fail(secretField(k.at[s.texts[key]]), "is not a certificate")
			continue
		}
		roots := x509.NewCertPool()
		roots.AddCert(key.Chain[len(key.Chain)-1])
		s.stores = append(s.stores, keys.NewAppStore(roots))
	}
	if len(s.own) == 0 {
		s.stores = []*keys.AppStore{keys.NewAppStore(nil)}
	}
	return s
}

func (s *appStoreScheme) matches(c *requestState) Reason {
	var reason Reason
	for i, store := range s.stores {
		payload, err := store.Verify(string(c.candidates[0]), c.req.Now)
		if err != nil {
			reason = refusal(err)
			continue
		}
		c.key = -1
		if len(s.own) > 0 {
			s.verifiedBy(c, s.own[i])
		}
		if s.opensInner {
			payload = withInnerTokens(payload)
		}
		c.open(payload)
		return ""
	}
	return reason
}

func (s *appStoreScheme) sign(c *requestState, forged bool) ([]byte, error) {
	key, err := s.signer()
	if err != nil {
		return nil, err
	}
	return signToken(key, keys.ES256, c.opened, forged)
}

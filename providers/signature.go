package providers

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"hash"
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"

	"github.com/inboxd/inboxd/providers/keys"
)

// maxCandidates is the most signatures that one request may carry. Senders add one for each secret during a rotation.
// Without a limit, a long header could force many Ed25519 checks.
const maxCandidates = 32

// pair is one item of a signature such as t=1492774577,v1=5257a8….
type pair struct{ name, value string }

// parse appends the pairs in text. It returns false only if the sheet is strict and text contains anything else.
func (p pairsSpec) parse(pairs []pair, text string) ([]pair, bool) {
	for item := range strings.SplitSeq(text, p.between) {
		if p.between == "," {
			// White space and empty elements around commas are ignored (RFC 9110, section 5.6.1).
			item = strings.TrimSpace(item)
			if item == "" {
				continue
			}
		}
		if p.strict {
			if strings.Count(item, p.within) != 1 {
				return pairs, false
			}
		} else {
			item = strings.TrimSpace(item)
		}
		if name, value, ok := strings.Cut(item, p.within); ok {
			pairs = append(pairs, pair{name, value})
		}
	}
	return pairs, true
}

// encoding converts between a signature's bytes and its text.
type encoding struct {
	decode func(c *requestState, to []byte, text string) ([]byte, bool) // appends
	encode func([]byte) string
}

var encodings = map[string]encoding{
	"hex": {decodeHex, hex.EncodeToString},
	// For senders whose libraries compare the text, and so never send the other letter case.
	"hex-lower": {
		func(c *requestState, to []byte, text string) ([]byte, bool) {
			if strings.ContainsAny(text, "ABCDEF") {
				return to, false
			}
			return decodeHex(c, to, text)
		},
		hex.EncodeToString,
	},
	"hex-upper": {
		func(c *requestState, to []byte, text string) ([]byte, bool) {
			if strings.ContainsAny(text, "abcdef") {
				return to, false
			}
			return decodeHex(c, to, text)
		},
		func(sum []byte) string { return strings.ToUpper(hex.EncodeToString(sum)) },
	},
	"base64":    {decodeBase64(base64.RawStdEncoding), base64.StdEncoding.EncodeToString},
	"base64url": {decodeBase64(base64.RawURLEncoding), base64.RawURLEncoding.EncodeToString},
	// For tokens, which are not encoded.
	"": {
		func(_ *requestState, to []byte, text string) ([]byte, bool) { return append(to, text...), true },
		func(token []byte) string { return string(token) },
	},
}

func encodingNames() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(encodings)), func(name string) bool { return name == "" })
}

func decodeBase64(alphabet *base64.Encoding) func(c *requestState, to []byte, text string) ([]byte, bool) {
	strict := alphabet.Strict()
	return func(c *requestState, to []byte, text string) ([]byte, bool) {
		// The decoder would skip line ends, so refuse them. Ignore padding, which some senders omit.
		if strings.ContainsAny(text, "\r\n") {
			return to, false
		}
		c.scratch = append(c.scratch[:0], strings.TrimRight(text, "=")...)
		to, err := strict.AppendDecode(to, c.scratch)
		return to, err == nil
	}
}

func decodeHex(c *requestState, to []byte, text string) ([]byte, bool) {
	c.scratch = append(c.scratch[:0], text...)
	to, err := hex.AppendDecode(to, c.scratch)
	return to, err == nil
}

// hashes includes MD5 because some vendors offer nothing else.
var hashes = map[string]func() hash.Hash{"md5": md5.New, "sha1": sha1.New, "sha256": sha256.New, "sha512": sha512.New}

// hmacKeys convert the text of a secret to an HMAC key.
var hmacKeys = map[string]func(secret string) ([]byte, error){
	"utf8": func(secret string) ([]byte, error) { return []byte(secret), nil },
	// EasyPost's libraries normalise the secret before they use it.
	"utf8-nfkd": func(secret string) ([]byte, error) { return norm.NFKD.Bytes([]byte(secret)), nil },
	"hex": func(secret string) ([]byte, error) {
		key, err := hex.DecodeString(secret)
		if err != nil || len(key) == 0 {
			return nil, errors.New("is not hex")
		}
		return key, checkKey(key)
	},
	"base64": base64Key,
	// Braintree's libraries use the hash of the private key.
	"sha1": func(secret string) ([]byte, error) {
		sum := sha1.Sum([]byte(secret))
		return sum[:], nil
	},
	// Polar decodes only the secrets that it generates, which have 32 bytes.
	"whsec-base64-32": func(secret string) ([]byte, error) {
		encoded, prefixed := strings.CutPrefix(secret, "whsec_")
		if key, err := base64Key(encoded); prefixed && err == nil && len(key) == 32 {
			return key, nil
		}
		return nil, errors.New("is not whsec_ followed by 32 bytes in base64")
	},
	// Standard Webhooks 1.0.0: base64 with the optional prefix whsec_. Supabase puts the version in front.
	"whsec-base64": func(secret string) ([]byte, error) {
		key, err := base64Key(strings.TrimPrefix(strings.TrimPrefix(secret, "v1,"), "whsec_"))
		if errors.Is(err, errNoBase64) {
			return nil, errors.New("is not base64, with or without the prefix whsec_; keys with whpk_ or whsk_ need " +
				"another variant")
		}
		return key, err
	},
}

var errNoBase64 = errors.New("is not base64 (standard alphabet)")

func base64Key(secret string) ([]byte, error) {
	// A double click selects a secret without its trailing =.
	key, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(secret, "="))
	if err != nil || len(key) == 0 {
		return nil, errNoBase64
	}
	return key, checkKey(key)
}

// validReadings removes the readings of a secret that aren't valid keys. If none is valid, it keeps the first, which
// causes an error later.
func (s *signatureSpec) validReadings(readings []string) []string {
	parse := map[string]func(string) ([]byte, error){
		"hmac": hmacKeys[s.key], "digest": digestKeys[s.key], "token": tokenKeys[s.key],
		"paytm": parsePaytmKey, "jwt-hs256": hmacKeys["utf8"],
	}[s.scheme]
	first := readings[:min(1, len(readings))]
	if parse == nil {
		return first
	}
	possible := slices.DeleteFunc(slices.Clone(readings), func(text string) bool {
		_, err := parse(text)
		return err != nil
	})
	if len(possible) == 0 {
		return first
	}
	return possible
}

// keyNames returns the allowed values of signature.key.
func keyNames() []string {
	names := slices.Concat(
		slices.Collect(maps.Keys(hmacKeys)), slices.Collect(maps.Keys(digestKeys)), slices.Collect(maps.Keys(tokenKeys)),
	)
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
}

// scheme verifies and creates signatures with a source's keys.
type scheme interface {
	// matches returns "" and sets c.key if one of c.candidates is authentic. Otherwise it returns the reason. It skips
	// keys that c doesn't allow.
	matches(c *requestState) Reason
	// sign returns a signature by the first key. If forged is set, the signature matches none of the source's keys.
	sign(c *requestState, forged bool) ([]byte, error)
}

// schemes are the constructors of the schemes. An error about a secret omits the subject, as in "is not hex".
var schemes = map[string]func(k *keyring) scheme{
	"hmac": func(k *keyring) scheme {
		s := &hmacScheme{hash: hashes[k.spec.signature.algorithm], signed: k.signed()}
		for _, key := range append(parseKeys(k, hmacKeys, "an HMAC"), k.addOtherKeys()...) {
			s.keys = append(s.keys, &sync.Pool{New: func() any { return hmac.New(s.hash, key) }})
		}
		return s
	},
	"digest": func(k *keyring) scheme {
		s := &digestScheme{hash: hashes[k.spec.signature.algorithm], signed: k.signed()}
		s.secrets = parseKeys(k, digestKeys, "a digest")
		return s
	},
	"paytm": newPaytmScheme,
	"token": func(k *keyring) scheme {
		s := &tokenScheme{tokens: parseKeys(k, tokenKeys, "a token")}
		if len(s.tokens) > 0 {
			s.first = slices.Clone(s.tokens[0])
		}
		if k.spec.signature.isWhole() {
			for i, token := range s.tokens {
				s.tokens[i] = foldScheme(token)
			}
		}
		if k.spec.grants() {
			for _, token := range s.tokens {
				s.granted = append(s.granted, grantedToken(token))
			}
		}
		return s
	},
	"none": func(*keyring) scheme { return nil },

	"rsa":       func(k *keyring) scheme { return newKeyScheme(k, keys.RS256) },
	"ecdsa":     func(k *keyring) scheme { return newKeyScheme(k, keys.ES256) },
	"ed25519":   func(k *keyring) scheme { return newKeyScheme(k, keys.EdDSA) },
	"paypal":    func(k *keyring) scheme { return newCertificateScheme(k, keys.PayPal) },
	"sns":       newSNSScheme,
	"wechatpay": newWeChatPayScheme,
	"jwt-es256": func(k *keyring) scheme { return newJWTScheme(k, keys.ES256) },
	"jwt-hs256": func(k *keyring) scheme { return newJWTScheme(k, keys.HS256) },
	"jwt-rs256": func(k *keyring) scheme { return newJWTScheme(k, keys.RS256) },
	"app-store": newAppStoreScheme,
}

// keyring is the input of a scheme's constructor: a source's secrets, and the sheet that describes them.
type keyring struct {
	spec  *spec
	build *compiler
	texts []string
	ids   []string // the key ids that requests use; "" for a secret without an id
	at    []int    // each text's index among the source's secrets
	fail  func(field, format string, args ...any)

	signer string       // the id of the first key, which test events use
	remote *keys.Remote // fetches published keys; nil disables fetching
}

// signed returns a writer of the signed bytes for each template under signed.
func (k *keyring) signed() []signedWriter {
	writings := make([]signedWriter, len(k.spec.signed))
	for i, t := range k.spec.signed {
		writings[i] = t.compileSigned(k.build)
	}
	return writings
}

// parseKeys converts each text to a key.
func parseKeys[K any](k *keyring, parsers map[string]func(string) (K, error), what string) []K {
	parse := parsers[k.spec.signature.key]
	if parse == nil {
		if k.spec.signature.key != "" {
			k.fail("settings.signature.key", "%s is not a key format for %s", k.spec.signature.key, what)
		}
		return nil
	}
	var parsed []K
	for i, text := range k.texts {
		key, err := parse(text)
		if err != nil {
			k.fail(secretField(k.at[i]), "%v", err)
			continue
		}
		parsed = append(parsed, key)
	}
	return parsed
}

// addOtherKeys returns the HMAC keys that the texts give in the sheet's further formats. A text that doesn't fit a
// format is skipped. Each key gets an entry of its own in k, so requestState.key identifies the format too.
func (k *keyring) addOtherKeys() (added [][]byte) {
	for i, text := range k.texts {
		for _, format := range k.spec.signature.otherKeys {
			if key, err := hmacKeys[format](text); err == nil {
				added = append(added, key)
				k.texts = append(k.texts, text)
				k.ids = append(k.ids, k.ids[i])
				k.at = append(k.at, k.at[i])
			}
		}
	}
	return added
}

// hmacScheme is an HMAC over the signed bytes.
type hmacScheme struct {
	hash   func() hash.Hash
	signed []signedWriter
	keys   []*sync.Pool // a pool of keyed hash states for each text of the keyring
}

func (s *hmacScheme) matches(c *requestState) Reason {
	reason := SignedPartMissing
	for i, states := range s.keys {
		if !c.allows(i) {
			continue
		}
		mac := states.Get().(hash.Hash)
		for _, signed := range s.signed {
			mac.Reset()
			if !signed(c, mac) {
				continue
			}
			reason = SignatureMismatch
			c.sum = mac.Sum(c.sum[:0])
			if c.isCandidate(c.sum) {
				c.key = i
				reason = ""
				break
			}
		}
		states.Put(mac)
		if reason == "" {
			return ""
		}
	}
	return reason
}

// sum returns the HMAC of a text with the first key.
func (s *hmacScheme) sum(text []byte) []byte {
	mac := s.keys[0].New().(hash.Hash)
	mac.Write(text)
	return mac.Sum(nil)
}

func (s *hmacScheme) sign(c *requestState, forged bool) ([]byte, error) {
	mac := s.keys[0].New().(hash.Hash)
	if forged {
		mac = hmac.New(s.hash, []byte(rand.Text()))
	}
	if !s.signed[0](c, mac) {
		return nil, errSignedPart
	}
	return mac.Sum(nil), nil
}

// digestScheme is a hash over signed bytes that include the secret.
type digestScheme struct {
	hash    func() hash.Hash
	signed  []signedWriter
	secrets [][]byte
}

func (s *digestScheme) matches(c *requestState) Reason {
	reason := SignedPartMissing
	for i, secret := range s.secrets {
		if !c.allows(i) {
			continue
		}
		c.secret = secret
		for _, signed := range s.signed {
			digest := s.hash()
			if !signed(c, digest) {
				continue
			}
			reason = SignatureMismatch
			c.sum = digest.Sum(c.sum[:0])
			if c.isCandidate(c.sum) {
				c.key = i
				return ""
			}
		}
	}
	return reason
}

func (s *digestScheme) sign(c *requestState, forged bool) ([]byte, error) {
	c.secret = s.secrets[0]
	if forged {
		c.secret = []byte(rand.Text())
	}
	digest := s.hash()
	if !s.signed[0](c, digest) {
		return nil, errSignedPart
	}
	return digest.Sum(nil), nil
}

// digestKeys convert the text of a secret to the bytes that are hashed.
var digestKeys = map[string]func(secret string) ([]byte, error){
	"":     func(secret string) ([]byte, error) { return []byte(secret), nil },
	"utf8": func(secret string) ([]byte, error) { return []byte(secret), nil },
	// SSLCommerz hashes the password before it signs with it.
	"md5": func(secret string) ([]byte, error) {
		sum := md5.Sum([]byte(secret))
		return hex.AppendEncode(nil, sum[:]), nil
	},
}

// tokenKeys validate the format of a token.
var tokenKeys = map[string]func(secret string) ([]byte, error){
	"": func(secret string) ([]byte, error) { return []byte(secret), nil },
	// RFC 7617, section 2: the user has no colon, the password may have some.
	"userpass": func(secret string) ([]byte, error) {
		if user, password, ok := strings.Cut(secret, ":"); !ok || user == "" || isEmpty(password) {
			return nil, errors.New("is not user:password")
		}
		return []byte(secret), nil
	},
}

// tokenScheme verifies a token that the request carries in plain form.
type tokenScheme struct {
	tokens  [][]byte
	granted [][]byte // the grantedToken of each token; nil without a token endpoint
	first   []byte   // the first token, as it was entered
}

func (s *tokenScheme) matches(c *requestState) Reason {
	for i, token := range s.tokens {
		if c.allows(i) && (c.isCandidate(token) || (s.granted != nil && c.isCandidate(s.granted[i]))) {
			c.key = i
			return ""
		}
	}
	return SignatureMismatch
}

func (s *tokenScheme) sign(_ *requestState, forged bool) ([]byte, error) {
	if forged {
		return []byte(rand.Text()), nil
	}
	return s.first, nil
}

var errSignedPart = errors.New("part of the signed bytes is missing: the sample doesn't set it, or there is no " +
	"public URL; set the public URL of the source or the server")

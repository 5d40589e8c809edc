package ingest

import (
	"crypto/sha256"
	"crypto/subtle"
	"index/suffixarray"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/network"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/lib/spans"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

// access contains the checks that a request must pass before its body is read.
type access struct {
	networks []netip.Prefix // allowed client addresses; empty allows all
	tokens   [][32]byte     // hashes of the valid path tokens; empty if the path has no token
	basic    [][32]byte     // hashes of the valid user:password pairs; empty if basic auth is off
	secrets  []inbox.Secret // those of the source, with its tokens and passwords; a further path must contain none

	tokenIsOptional bool // the path token was removed, and stays valid until its overlap ends
}

// pathToken matches a valid path token: long enough not to be guessed, with only characters that proxies don't escape.
var pathToken = regexp.MustCompile(`^[A-Za-z0-9._~-]{16,256}$`)

// newAccess compiles a source's access settings. Its error is an *inbox.InvalidError.
func newAccess(source *inbox.Source) (access, error) {
	a := access{networks: source.Networks, secrets: slices.Clone(source.Secrets)}
	a.tokenIsOptional = source.PathToken() == ""
	for _, key := range source.AccessKeys {
		token := saved.Unquoted(key.Secret.Reveal())
		a.secrets = append(a.secrets, inbox.Secret(token))
		passwords, err := providers.Passwords(key.Secret.Reveal())

		switch {
		case !key.Basic() && !pathToken.MatchString(token):
			const detail = "must be 16 to 256 characters long, with only letters, digits and . _ ~ -"
			return access{}, &inbox.InvalidError{Field: "access.path_token", Detail: detail}
		case !key.Basic():
			a.tokens = append(a.tokens, sha256.Sum256([]byte(token)))
		case strings.Contains(key.Username, ":"):
			return access{}, &inbox.InvalidError{Field: "access.username", Detail: "must not contain a colon"}
		case err != nil:
			return access{}, &inbox.InvalidError{Field: "access.password", Detail: err.Error()}
		default:
			for _, password := range passwords {
				a.basic = append(a.basic, sha256.Sum256([]byte(key.Username+":"+password)))
			}
		}
	}

	return a, nil
}

// CheckAccess returns an *inbox.InvalidError if one of the source's path tokens, usernames or passwords is invalid.
func CheckAccess(source *inbox.Source) error {
	_, err := newAccess(source)
	return err
}

// matchesAny reports whether the hash of value is one of hashes. It compares in constant time.
func matchesAny(hashes [][32]byte, value string) bool {
	return containsHash(hashes, sha256.Sum256([]byte(value)))
}

func containsHash(hashes [][32]byte, hash [32]byte) bool {
	found := 0
	for i := range hashes {
		found |= subtle.ConstantTimeCompare(hashes[i][:], hash[:])
	}
	return found == 1
}

// The refusal reasons for a client address that is not allowed, and for a missing or wrong password.
const (
	wrongAddress  = "address"
	wrongPassword = "basic_auth"
)

// refuses checks the client's address and basic auth. It returns the refusal reason, or "" if the request passes.
func (a *access) refuses(client netip.Addr, h http.Header) (reason string) {
	if len(a.networks) > 0 && !network.Contain(a.networks, client) {
		return wrongAddress
	}
	if len(a.basic) > 0 {
		if value, ok := providers.BasicAuth(h); !ok || !matchesAny(a.basic, value) {
			return wrongPassword
		}
	}
	return ""
}

// challenge adds a WWW-Authenticate header to a 401 answer for each authentication scheme that the source accepts (RFC
// 9110 section 15.5.2).
func (in *ingress) challenge(answer http.Header, request *providers.Request) {
	asked := in.verifier.Challenge(request)
	if asked != "" {
		answer.Add("WWW-Authenticate", asked)
	}
	if len(in.access.basic) > 0 && asked != providers.BasicChallenge {
		answer.Add("WWW-Authenticate", providers.BasicChallenge)
	}
}

// admit applies the source's access checks. If the request fails one, admit writes the answer and returns false.
func (s *Server) admit(w http.ResponseWriter, r *http.Request, in *ingress) bool {
	wrongPath := in.admitPath(r)
	asked := &in.access
	if wrongPath == "" && len(asked.networks)+len(asked.basic) == 0 {
		return true
	}

	if wrongPath == tally.FurtherPath && s.cfg.Snapshots.Current().Version == spool.CopyVersion {
		s.fail(w, r, nil, "database_unavailable", inbox.ErrUnavailable) // the copy may be older than keep_path
		return false
	}

	client := clientAddress(r, s.cfg.TrustedProxies)
	refuse := func(reason, text string, status int) bool {
		s.rejected(w, r, in, reason, nil)
		s.log.Info().Str("source", in.source.Name).Str("reason", reason).Stringer("client", client).
			Func(spans.Log(traceparentOf(w))).Msg("request rejected")
		http.Error(w, text, status)
		return false
	}

	if wrongPath != "" {
		// Answer as for an unknown source, so that the answer doesn't reveal which source names exist.
		s.countPath(r, wrongPath)
		return refuse(wrongPath, noSuchSource, http.StatusNotFound)
	}

	reason := asked.refuses(client, r.Header)
	if reason == "" {
		return true
	}

	// Quarantine the request, because it may be genuine: a list of a provider's addresses gets out of date.
	s.quarantineUnread(w, r, in, client, reason)
	if reason == wrongAddress {
		return refuse(reason, "requests from this address are not allowed", http.StatusForbidden)
	}
	w.Header().Set("WWW-Authenticate", providers.BasicChallenge)
	return refuse(reason, "the user or the password is wrong", http.StatusUnauthorized)
}

// stripToken removes the headers that contain the path token. Proxies copy the URL into headers, and headers are
// stored and forwarded to handlers.
func stripToken(h http.Header, token string) { stripHeaders(h, "/"+token, "%2F"+token, "%2f"+token) }

// stripParameter is like stripToken for a secret in the named query parameter.
func stripParameter(h http.Header, query, name string) {
	stripCopies(h, query, func(p inbox.QueryParameter) bool { return p.Name == name && p.Value != "" })
}

// stripCopies removes the headers that repeat a secret parameter of the query, escaped or not. It calls isSecret for
// each parameter in order.
func stripCopies(h http.Header, query string, isSecret func(inbox.QueryParameter) bool) {
	texts := make([]string, 0, fewTexts)
	for _, p := range inbox.ParseQuery(query) {
		if isSecret(p) {
			texts = append(texts, p.Raw, url.QueryEscape(p.Raw), strings.Replace(p.Raw, "=", "%3d", 1),
				p.Name+"="+p.Value) // Azure App Service copies the parameter unescaped
		}
	}
	stripHeaders(h, texts...)
}

// withoutDropped returns the headers of a verified request, except those that repeat a parameter that is missing in
// the stored query. The request stays unchanged, because the quarantine may have to verify it again.
func withoutDropped(r *providers.Request, stored string) http.Header {
	if r.RawQuery == stored {
		return r.Header
	}

	h := maps.Clone(r.Header)
	kept := strings.Split(stored, "&")
	stripCopies(h, r.RawQuery, func(p inbox.QueryParameter) bool {
		if len(kept) > 0 && kept[0] == p.Raw {
			kept = kept[1:]
			return false
		}
		return p.Raw != ""
	})

	return h
}

// withoutSecrets returns the headers without those that contain one of the source's secrets. With such a header, the
// role read or a handler could sign events. It doesn't change h.
func withoutSecrets(h http.Header, source *inbox.Source) http.Header {
	hasSecret := func(_ string, values []string) bool { return slices.ContainsFunc(values, source.HasLongSecretIn) }
	for name, values := range h {
		if hasSecret(name, values) && !inbox.IsDroppedHeader(name) {
			kept := maps.Clone(h)
			maps.DeleteFunc(kept, hasSecret)
			return kept
		}
	}
	return h
}

// withoutQueryCredentials is like withoutDropped for a request that may not be verified.
func withoutQueryCredentials(r *providers.Request, secrets []inbox.Secret) http.Header {
	if r.RawQuery == "" {
		return r.Header
	}
	h := maps.Clone(r.Header)
	stripCopies(h, r.RawQuery, func(p inbox.QueryParameter) bool {
		return p.IsCredential() || p.MayBeCredential() || p.HasSecret(secrets)
	})
	return h
}

// fewTexts is the number of texts up to which stripHeaders searches for each one separately.
const fewTexts = 16

// stripHeaders removes the headers that contain any of the texts.
func stripHeaders(h http.Header, texts ...string) {
	if len(texts) > fewTexts {
		stripIndexed(h, texts)
		return
	}
	maps.DeleteFunc(h, func(_ string, values []string) bool {
		return slices.ContainsFunc(values, func(value string) bool {
			return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(value, text) })
		})
	})
}

// stripIndexed is stripHeaders with one pass over the headers, because the sender chooses the number of texts.
func stripIndexed(h http.Header, texts []string) {
	var (
		joined []byte
		names  []string // of each value
		owners []int    // for each byte of joined, the index of its value
	)
	for name, values := range h {
		for _, value := range values {
			owners = append(owners, slices.Repeat([]int{len(names)}, len(value))...)
			joined = append(joined, value...)
			names = append(names, name)
		}
	}

	index := suffixarray.New(joined)
	stripped := make([]bool, len(names))
	slices.Sort(texts)
	for _, text := range slices.Compact(texts) {
		for _, at := range index.Lookup([]byte(text), -1) {
			if i := owners[at]; !stripped[i] && i == owners[at+len(text)-1] {
				stripped[i] = true
				delete(h, names[i])
			}
		}
	}
}

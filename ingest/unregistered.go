package ingest

import (
	"crypto/sha256"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
)

// NotFound answers requests whose path matches no route.
func (s *Server) NotFound(w http.ResponseWriter, r *http.Request) { s.unregistered(w, r, nil) }

// pathSegments returns the non-empty segments of the request's path, still escaped.
func pathSegments(r *http.Request) []string {
	return strings.FieldsFunc(r.URL.EscapedPath(), func(c rune) bool { return c == '/' })
}

// unregistered answers 404 for a source that is disabled, or that doesn't exist (in is nil).
func (s *Server) unregistered(w http.ResponseWriter, r *http.Request, in *ingress) {
	if in == nil && normalizeRoute(r) {
		s.ServeHTTP(w, r)
		return
	}

	if in != nil {
		s.keepForDisabled(w, r, in)
	}

	if s.cfg.Snapshots.Current().Version == spool.CopyVersion && strings.HasPrefix(r.URL.Path, "/in/") {
		s.fail(w, r, nil, "database_unavailable", inbox.ErrUnavailable) // the copy may be older than the source
		return
	}

	reason := inbox.UnknownSource
	if in != nil {
		reason = inbox.SourceDisabled
	}
	s.rejected(w, r, in, reason, nil)
	s.countPath(r, reason)
	http.Error(w, noSuchSource, http.StatusNotFound)
}

// countPath counts a request by its path, to help operators find a mistake in a webhook URL.
func (s *Server) countPath(r *http.Request, reason string) {
	client := clientAddress(r, s.cfg.TrustedProxies)
	s.pathCounter.count(pathCount{
		pathReason: pathReason{s.shownPath(pathSegments(r)), reason},
		// A handshake may be a GET without a body, but its path starts with /in/.
		webhook: strings.HasPrefix(r.URL.Path, "/in/") || (r.ContentLength != 0 && r.Method != http.MethodGet),
		method:  r.Method, client: client, userAgent: r.UserAgent(),
	})
}

// maxShownSegments is the number of segments that are kept of a path that names no source.
const maxShownSegments = 3

// shownPath returns a path that is safe to store and show. It hides everything after a source's name, because that is
// where the path token goes. It also hides segments that look like tokens, because a sender may have omitted the name.
func (s *Server) shownPath(parts []string) string {
	var (
		sources = s.ingresses(s.cfg.Snapshots.Current())
		shown   strings.Builder
		end     = maxShownSegments
	)

	for i, part := range parts {
		if i == end {
			return shown.String() + "/" + inbox.HiddenPart
		}
		text, err := url.PathUnescape(part)
		if err != nil {
			text = part
		}

		registered := sources[strings.ToLower(text)] != nil
		if registered || (i > 0 && strings.EqualFold(parts[i-1], "in")) {
			end = i + 1
		}

		shown.WriteByte('/')
		if registered || !mayBeToken(text, sources) {
			shown.WriteString(url.PathEscape(text))
		} else {
			shown.WriteString(inbox.HiddenPart)
		}
	}

	if shown.Len() == 0 {
		return "/"
	}
	return shown.String()
}

// shortestToken is the minimum length of a path token.
const shortestToken = 16

// words matches names that consist of short words, which a token generator is unlikely to produce.
var words = regexp.MustCompile(`^([A-Za-z]?[a-z]{0,14}|[a-z0-9]{1,5})([-_.]([A-Za-z]?[a-z]{0,14}|[a-z0-9]{1,5}))*$`)

// mayBeToken reports whether a path segment looks like a token, or is a source's actual token, possibly prefixed with
// the source's name.
func mayBeToken(part string, sources map[string]*ingress) bool {
	if len(part) < shortestToken {
		return false
	}
	if len(part) > maxName || !words.MatchString(part) {
		return true
	}

	hash := sha256.Sum256([]byte(part))
	for name, in := range sources {
		if len(in.access.tokens) == 0 {
			continue
		}
		rest, ok := strings.CutPrefix(part, name)
		if containsHash(in.access.tokens, hash) || (ok && matchesAny(in.access.tokens, rest)) {
			return true
		}
	}
	return false
}

// maxName is the maximum length of a source's name.
const maxName = 63

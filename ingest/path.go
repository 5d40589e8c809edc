package ingest

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/subpath"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// restParameter is the URL parameter for what follows the segment in the parameter token. It is still escaped.
const restParameter = "inboxd.rest"

// normalizeRoute parses the path again after the router has found no source. It takes any number of segments, ignores
// extra slashes, and decodes escaped letters (RFC 3986 section 6.2.2.2). If that gives a different source name, it sets
// the URL parameters and returns true.
func normalizeRoute(r *http.Request) bool {
	first, rest := cutSegment(sentPath(r))
	escapedName, rest := cutSegment(rest)
	name, err := url.PathUnescape(escapedName)
	namesSource := first == "in" && err == nil && name != ""
	if !namesSource || name == chi.URLParam(r, "source") {
		return false
	}

	token, rest := cutSegment(rest)
	params := &chi.RouteContext(r.Context()).URLParams
	params.Add("source", name)
	params.Add("token", token)
	params.Add(restParameter, rest)
	return true
}

// sentPath returns the request's path with the sender's escapes. If the sender has left a character such as | without
// one, EscapedPath alone would turn %2F into a slash.
func sentPath(r *http.Request) string { return cmp.Or(r.URL.RawPath, r.URL.EscapedPath()) }

// cutSegment returns the first segment of a path that isn't empty, and all that follows it.
func cutSegment(path string) (segment, rest string) {
	path = strings.TrimLeft(path, "/")
	segment, _, _ = strings.Cut(path, "/")
	return segment, path[len(segment):]
}

// expects reports whether the segment after the source's name counts as a path token.
func (a *access) expects(segment string) bool {
	return len(a.tokens) > 0 && (!a.tokenIsOptional || matchesAny(a.tokens, segment))
}

// splitPath divides what follows the source's name into the path token and the escaped further path. Both are
// unchecked.
func (in *ingress) splitPath(r *http.Request) (token, further string) {
	token = chi.URLParam(r, "token")
	further = chi.URLParam(r, restParameter)
	if in.access.expects(token) {
		return token, further
	}

	if token != "" && further == "" { // the router may have decoded this last segment
		path := sentPath(r)
		return "", path[strings.LastIndexByte(path, '/')+1:]
	}
	return "", token + further
}

// admitPath returns the reason for refusing a request's path, or "". If the request passes, it removes the headers
// that repeat the path token.
func (in *ingress) admitPath(r *http.Request) (reason string) {
	token, further := in.splitPath(r)
	if in.access.expects(token) {
		if !matchesAny(in.access.tokens, token) {
			return inbox.WrongPathToken
		}
		stripToken(r.Header, token)
	}

	switch path, valid := subpath.Clean(further); {
	case valid && path == "":
		return ""
	case !in.source.KeepPath:
		return tally.FurtherPath
	case !valid || in.hasSecret(further):
		return tally.InvalidPath
	}
	return ""
}

// hasToken reports whether an escaped path has a valid path token after the source's name.
func (a *access) hasToken(path string) bool {
	if len(a.tokens) == 0 {
		return false
	}

	_, rest := cutSegment(path) // "in"
	_, rest = cutSegment(rest)  // the source's name
	escaped, _ := cutSegment(rest)
	token, err := url.PathUnescape(escaped)
	return err == nil && matchesAny(a.tokens, token)
}

// hasSecret reports whether a valid path contains one of the source's secrets, which no message may have. A secret may
// span segments, because base64 has slashes, and may itself contain what looks like an escape.
func (in *ingress) hasSecret(escaped string) bool {
	decoded, _ := url.PathUnescape(escaped)
	return slices.ContainsFunc(append(strings.Split(decoded, "/"), decoded, escaped), func(text string) bool {
		return inbox.QueryParameter{Raw: text}.HasSecret(in.access.secrets)
	})
}

// keptPath returns the path that the messages of an admitted request get.
func (in *ingress) keptPath(r *http.Request) string {
	_, further := in.splitPath(r)
	path, _ := subpath.Clean(further)
	return path
}

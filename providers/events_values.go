package providers

import (
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// listValues has the texts of the places in the section events.
type listValues struct {
	config       map[string]string
	secret       string
	since, until time.Time
	page         int         // counted from 0
	document     []byte      // what json places read: an answer or an item
	last         []byte      // the last item of the answer
	metadata     []byte      // of the item
	header       http.Header // of the answer
}

// valueAt returns the value at a path of a JSON document. It is missing if the document is not valid.
func valueAt(document []byte, path []step) value {
	var plan scanPlan
	slot := plan.add(path)
	values := make([]value, plan.slots())
	plan.scan(document, values)
	return values[slot]
}

// text returns the text of a place, or "" if it has none.
func (v *listValues) text(p place) string {
	var found value
	switch p.kind {
	case inConfig:
		return v.config[p.name]
	case inSecret:
		return v.secret
	case ofSince:
		return formatTime(v.since, p.name)
	case ofUntil:
		return formatTime(v.until, p.name)
	case ofPage:
		first, _ := strconv.Atoi(p.name) // checked with the sheet
		return strconv.Itoa(first + v.page)
	case inLink:
		return linkInHeader(v.header, p.name)
	case inLinks:
		return linkInBody(v.document, p.name)
	case inLast:
		path, _ := parsePath(p.name) // checked with the sheet
		found = valueAt(v.last, path)
	case inMetadata:
		path, _ := parsePath(p.name) // checked with the sheet
		found = valueAt(v.metadata, path)
	default:
		found = valueAt(v.document, p.path)
	}
	text, _ := found.text()
	return text
}

// fill returns a template's text, with the text of each place escaped. It reports false if a place has no text.
func (v *listValues) fill(t template, escape func(string) string) (string, bool) {
	return fillTemplate(t, func(p place) string { return escape(v.text(p)) })
}

func fillTemplate(t template, textOf func(place) string) (string, bool) {
	var filled strings.Builder
	for _, part := range t {
		text := part.text
		if part.optional != nil {
			text, _ = fillTemplate(part.optional, textOf)
		} else if part.isPlace() {
			text = textOf(part.place)
			if text == "" {
				return "", false
			}
		}
		filled.WriteString(text)
	}
	return filled.String(), true
}

func verbatim(text string) string { return text }

// pathSegment escapes a text so that it stays one segment of a path. It returns "" for a text that can't be one.
func pathSegment(text string) string {
	if isDotSegment(text) {
		return ""
	}
	return url.PathEscape(text)
}

// isJSONTemplate reports whether a template gives JSON, both with and without its optional parts.
func isJSONTemplate(t template) bool {
	required := slices.DeleteFunc(slices.Clone(t), func(p part) bool { return p.optional != nil })
	return !slices.ContainsFunc([]template{t, required}, func(t template) bool {
		text, _ := fillTemplate(t, func(place) string { return "1" })
		return !json.Valid([]byte(text))
	})
}

// headers fills the templates of headers. A header without a value is omitted.
func (v *listValues) headers(templates map[string]template) http.Header {
	header := http.Header{}
	for name, t := range templates {
		if text, ok := v.fill(t, verbatim); ok && isHeaderValue(text) {
			header.Set(name, text)
		}
	}
	return header
}

// apiRequest is a request to the provider's API, without its host and its key.
type apiRequest struct {
	method string
	target string // the escaped path and the query
	body   string // JSON, or ""
}

// request fills a request's templates. A query parameter without a value is omitted. It reports false if the path or
// the body has no value.
func (v *listValues) request(s *requestSpec) (apiRequest, bool) {
	r := apiRequest{method: s.method}
	for _, t := range s.paths {
		if path, ok := v.fill(t, pathSegment); ok {
			r.target = path
			break
		}
	}
	body, ok := v.fill(s.body, quotings["json"])
	r.body = body
	if !ok || r.target == "" {
		return apiRequest{}, false
	}
	query := url.Values{}
	for name, t := range s.query {
		if text, ok := v.fill(t, verbatim); ok {
			query.Set(name, text)
		}
	}
	if len(query) > 0 {
		r.target += "?" + query.Encode()
	}
	return r, true
}

// These match a link and its relations in the header Link (RFC 8288, section 3).
var (
	linkValue    = regexp.MustCompile(`<([^>]*)>((?:[^,"]|"[^"]*")*)`)
	linkRelation = regexp.MustCompile(`(?i);\s*rel\s*=\s*(?:"([^"]*)"|([^\s;]+))`)
)

func linkInHeader(header http.Header, relation string) string {
	for _, link := range linkValue.FindAllStringSubmatch(strings.Join(header.Values("Link"), ","), -1) {
		rel := linkRelation.FindStringSubmatch(link[2])
		if rel != nil && slices.Contains(strings.Fields(strings.ToLower(rel[1]+rel[2])), strings.ToLower(relation)) {
			return link[1]
		}
	}
	return ""
}

func linkInBody(document []byte, relation string) string {
	member := func(object []byte, name string) value { return valueAt(object, []step{{name, -1}}) }
	links := member(document, "links")
	if links.kind != valueArray {
		return ""
	}
	for link := range elements(links.raw) {
		if rel, _ := member(link, "rel").text(); rel == relation {
			href, _ := member(link, "href").text()
			return href
		}
	}
	return ""
}

package providers

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The kinds of place that only the section events has.
const (
	ofSince placeKind = "since" // the start of the span, in a unit
	ofUntil placeKind = "until"
	ofPage  placeKind = "page"  // the page's number; the name is the number of the first page
	inLast  placeKind = "last"  // like json, in the last item of the previous page
	inLink  placeKind = "link"  // the URL with this relation in the header Link
	inLinks placeKind = "links" // the href with this rel in the answer's array links

	inMetadata placeKind = "metadata" // like json, in the metadata of an item
)

var (
	configPlaces   = []placeKind{inConfig}
	authPlaces     = []placeKind{inConfig, inSecret}
	listPlaces     = []placeKind{inConfig, ofSince, ofUntil, ofPage, inJSON, inLast}
	nextPlaces     = []placeKind{inJSON, inLink, inLinks}
	listItemPlaces = []placeKind{inConfig, inJSON}
	messagePlaces  = []placeKind{inConfig, inJSON, inMetadata}
)

const (
	defaultListRate = 2
	maxListRate     = 10000
)

// eventsSpec is a sheet's section events; docs/sheets.md lists its keys.
type eventsSpec struct {
	facts   EventFacts
	configs []eventsConfig
	hosts   []eventsHost
	headers map[string]template
	auth    authSpec
	probe   *probeSpec

	list       requestSpec
	items      *place
	omitsEmpty bool // an answer without items lacks the array
	metadata   metadataSpec
	next       nextSpec

	time    eventTimeSpec
	id      template     // the message's id in a summary
	one     *requestSpec // gets the whole of a summary
	message messageSpec
	version []template

	at   node       // the section, for errors
	uses []placeUse // all places of the section's templates
}

// placeUse is a place and the key that has it.
type placeUse struct {
	place place
	at    node
}

// eventsConfig declares a value that the operator enters with the API key.
type eventsConfig struct {
	named
	required bool
	fallback string
	matches  *regexp.Regexp
}

// requestSpec describes a request to the provider's API.
type requestSpec struct {
	method string
	paths  []template // the first that has a value is used
	query  map[string]template
	body   template
}

// probeSpec is a request that detects a mistake to which the list would answer with an empty page.
type probeSpec struct {
	requestSpec
	needs     *place // must have a value in the answer; may be nil
	otherwise string // explains an answer without it, or a 404
}

// metadataSpec describes a second array of an answer, whose elements belong to the items.
type metadataSpec struct {
	in *place // the array; nil if there is none
	by *place // has the same text in an item and in its element
}

// nextSpec says whether an answer is followed by another page.
type nextSpec struct {
	more    *place // a boolean
	cursor  *place // has a value unless the page is the last
	pages   *place // the number of pages
	url     *place // the next page's URL
	queryOf *place // a URL whose query is the next page's
}

// messageSpec describes the webhook of a listed event.
type messageSpec struct {
	body        template // nil if the item is the body
	headers     map[string]template
	maybeBase64 bool
}

// readEvents reads the section and checks its keys against each other.
func readEvents(r *reader, n node) *eventsSpec {
	e := &eventsSpec{at: n, facts: EventFacts{Rate: defaultListRate}}
	before := len(r.errs)
	r.object(n, map[string]func(node){
		"sees":          r.word(&e.facts.Sees, "events", "attempts"),
		"back":          r.duration(&e.facts.Back),
		"key":           r.text(&e.facts.Key),
		"right":         r.text(&e.facts.Right),
		"proves":        r.text(&e.facts.Proves),
		"order":         r.word(&e.facts.Order, "newest_first", "oldest_first"),
		"rate":          r.number(&e.facts.Rate, 1, maxListRate),
		"signed":        r.flag(&e.facts.Signed),
		"endpoint_only": r.flag(&e.facts.EndpointOnly),
		"config":        func(n node) { e.readConfig(r, n) },
		"host":          func(n node) { e.readHosts(r, n) },
		"headers":       e.headerTemplates(r, &e.headers, configPlaces),
		"auth":          func(n node) { e.readAuth(r, n) },
		"probe":         func(n node) { e.readProbe(r, n) },
		"list":          func(n node) { e.readRequest(r, n, &e.list, listPlaces, nil) },
		"items":         r.place(&e.items, itemsPlaces),
		"omits_empty":   r.flag(&e.omitsEmpty),
		"next":          func(n node) { e.readNext(r, n) },
		"id":            e.template(r, &e.id, itemsPlaces),
		"one":           func(n node) { e.readOne(r, n) },
		"version":       r.choices(&e.version),
		"metadata": func(n node) {
			before := len(r.errs)
			r.object(n, map[string]func(node){
				"in": r.place(&e.metadata.in, itemsPlaces), "by": r.place(&e.metadata.by, itemsPlaces),
			})
			if len(r.errs) == before && (e.metadata.in == nil || e.metadata.by == nil) {
				r.fail(n, "needs in and by")
			}
		},
		"time": func(n node) {
			r.object(n, map[string]func(node){
				"from": e.templates(r, &e.time.from, itemsPlaces), "unit": r.words(&e.time.units, unitNames()...),
			})
			if len(e.time.from) == 0 || len(e.time.units) == 0 {
				r.fail(n, "needs from and unit")
			}
		},
		"message": func(n node) {
			r.object(n, map[string]func(node){
				"body":         e.template(r, &e.message.body, itemsPlaces),
				"headers":      e.headerTemplates(r, &e.message.headers, messagePlaces),
				"maybe_base64": r.flag(&e.message.maybeBase64),
			})
		},
	})
	if n.kind == kindObject {
		e.checkRequiredKeys(r)
	}
	if len(r.errs) == before {
		e.declareEnvironment(r)
		e.facts.ByTime = e.list.has(ofSince)
		e.check(r)
	}
	return e
}

// describe returns a copy of the facts, or nil if there is no section.
func (e *eventsSpec) describe() *EventFacts {
	if e == nil {
		return nil
	}
	facts := e.facts
	for _, c := range e.configs {
		facts.Config = append(facts.Config, Field{c.name, c.about, c.required && c.fallback == ""})
	}
	for _, h := range e.hosts {
		_, host, _ := strings.Cut(h.url.String(), "://")
		facts.Hosts = append(facts.Hosts, host)
	}
	return &facts
}

func (e *eventsSpec) readConfig(r *reader, n node) {
	if !r.is(n, kindObject) {
		return
	}
	for _, f := range n.fields {
		c := eventsConfig{name: f.name}
		r.object(f.value, map[string]func(node){
			"about": r.text(&c.about), "required": r.flag(&c.required), "default": r.text(&c.fallback),
			"matches": r.pattern(&c.matches),
		})
		if c.about == "" && f.value.kind == kindObject {
			r.fail(f.value, "needs about: what the value is and where to find it")
		}
		e.configs = append(e.configs, c)
	}
}

// readRequest reads a request, and the further members that its key has.
func (e *eventsSpec) readRequest(r *reader, n node, to *requestSpec, places []placeKind, more map[string]func(node)) {
	before := len(r.errs)
	path := func(method string) func(node) {
		return func(n node) {
			if to.method != "" {
				r.fail(n, "a request has either get or post")
			}
			to.method = method
			e.templates(r, &to.paths, places)(n)
			if slices.ContainsFunc(to.paths, func(t template) bool { return t != nil && !isPath(t) }) {
				r.fail(n, "must be a path such as /v1/events; the host belongs under host, and parameters under query")
			}
		}
	}
	members := map[string]func(node){
		"get": path(http.MethodGet), "post": path(http.MethodPost),
		"query": e.templateMap(r, &to.query, places), "json": e.template(r, &to.body, places),
	}
	maps.Copy(members, more)
	r.object(n, members)
	switch {
	case len(r.errs) > before:
	case len(to.paths) == 0:
		r.fail(n, "needs get or post, with a path")
	case to.body != nil && to.method != http.MethodPost:
		r.fail(n, "has json, which requires post")
	case to.body != nil && !isJSONTemplate(to.body):
		r.fail(n, "has json that is not valid JSON once its places are filled; write {{ and }} for braces")
	}
}

// isPath reports whether a template is an absolute path, whatever its places contain.
func isPath(t template) bool {
	return strings.HasPrefix(t[0].text, "/") && !strings.HasPrefix(t[0].text, "//") &&
		!strings.ContainsAny(t.String(), "?# ") && isHeaderValue(t.String())
}

// has reports whether the request has a place of the kind.
func (s *requestSpec) has(kind placeKind) bool {
	templates := append(slices.Clone(s.paths), s.body)
	for _, t := range s.query {
		templates = append(templates, t)
	}
	return slices.ContainsFunc(templates, func(t template) bool {
		return t.has(func(p place) bool { return p.kind == kind })
	})
}

func (e *eventsSpec) readProbe(r *reader, n node) {
	e.probe = &probeSpec{}
	e.readRequest(r, n, &e.probe.requestSpec, configPlaces, map[string]func(node){
		"needs": r.place(&e.probe.needs, itemsPlaces), "otherwise": r.text(&e.probe.otherwise),
	})
	if e.probe.otherwise == "" && n.kind == kindObject {
		r.fail(n, "needs otherwise: what is wrong if the probe finds nothing, and how to fix it")
	}
}

func (e *eventsSpec) readOne(r *reader, n node) {
	e.one = &requestSpec{}
	e.readRequest(r, n, e.one, listItemPlaces, nil)
	if e.one.method == http.MethodPost {
		r.fail(n, "must use get")
	}
}

func (e *eventsSpec) readNext(r *reader, n node) {
	next := &e.next
	before := len(r.errs)
	r.object(n, map[string]func(node){
		"more": r.place(&next.more, itemsPlaces), "cursor": r.place(&next.cursor, itemsPlaces),
		"pages": r.place(&next.pages, itemsPlaces),
		"url":   r.place(&next.url, nextPlaces), "query_of": r.place(&next.queryOf, nextPlaces),
	})
	withURL := len(n.fields) == 2 && next.more != nil && (next.url != nil || next.queryOf != nil)
	if len(r.errs) == before && len(n.fields) != 1 && !withURL {
		r.fail(n, "needs one of more, cursor, pages, url and query_of; more may be combined with url or query_of")
	}
}

// template reads a template, and checks the names of the places that only this section has.
func (e *eventsSpec) template(r *reader, to *template, allowed []placeKind) func(node) {
	return func(n node) {
		r.template(to, allowed)(n)
		for _, p := range to.places() {
			e.uses = append(e.uses, placeUse{p, n})
			switch p.kind {
			case ofSince, ofUntil:
				if timeUnits[p.name] == nil {
					r.fail(n, "{%s}: the unit must be one of %s", p, oneOf(unitNames()))
				}
			case ofPage:
				if _, err := strconv.ParseUint(p.name, 10, 1); err != nil {
					r.fail(n, "{%s}: write page:0 or page:1, with the number of the first page", p)
				}
			case inLast, inMetadata:
				if _, err := parsePath(p.name); err != nil {
					r.fail(n, "{%s}: %w", p, err)
				}
			case inSecret:
				if p.name != "" {
					r.fail(n, "{%s}: write {secret}, which is the API key", p)
				}
			}
		}
	}
}

func (e *eventsSpec) templates(r *reader, to *[]template, allowed []placeKind) func(node) {
	return r.each(to, func(to *template) func(node) { return e.template(r, to, allowed) })
}

func (e *eventsSpec) templateMap(r *reader, to *map[string]template, allowed []placeKind) func(node) {
	return func(n node) {
		if !r.is(n, kindObject) {
			return
		}
		*to = map[string]template{}
		for _, f := range n.fields {
			var t template
			e.template(r, &t, allowed)(f.value)
			(*to)[f.name] = t
		}
	}
}

func (e *eventsSpec) headerTemplates(r *reader, to *map[string]template, allowed []placeKind) func(node) {
	return func(n node) {
		e.templateMap(r, to, allowed)(n)
		for _, f := range n.fields {
			if !headerName.MatchString(f.name) {
				r.fail(f.value, "is not a valid header name")
			} else if !isHeaderValue(f.value.text) {
				r.fail(f.value, "must be one line")
			}
		}
	}
}

package providers

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

type placeKind string

const (
	inHeader   placeKind = "header"
	inHeaders  placeKind = "headers" // every header whose name has this prefix
	allHeaders placeKind = "headers_except"
	inQuery    placeKind = "query"
	inForm     placeKind = "form"
	formSorted placeKind = "form_sorted"
	formJoined placeKind = "form_joined"
	formListed placeKind = "form_listed"
	formTexts  placeKind = "form_texts"
	inJSON     placeKind = "json"
	inEvent    placeKind = "cloudevent" // an attribute of a CloudEvent in structured mode
	inPayload  placeKind = "payload"
	inPair     placeKind = "pair"
	inItem     placeKind = "item"
	inBody     placeKind = "body"
	inMethod   placeKind = "method"
	inPath     placeKind = "path"
	inURL      placeKind = "url"
	inConfig   placeKind = "config"
	inTopic    placeKind = "topic"          // the Kafka topic that the source reads
	ofHeaders  placeKind = "headers_listed" // the values of the headers that a pair lists
	inSecret   placeKind = "secret"
	inOpened   placeKind = "opened" // in the document that the scheme decrypted or took from a token
	ofSHA256   placeKind = "sha256"
	ofCRC32    placeKind = "crc32"
	ofHMAC     placeKind = "hmac"
	ofTrim     placeKind = "trim"
	ofLower    placeKind = "lower"
	ofRoot     placeKind = "root"
	ofBasename placeKind = "basename"
	ofFields   placeKind = "fields" // written as an object, see reader.fields
	isFresh    placeKind = "fresh"
)

// The kinds of place that each key allows. An id never uses a place that all messages share, such as the method.
var (
	signaturePlaces = []placeKind{inHeader, inHeaders, inQuery, inForm, inJSON}
	timestampPlaces = []placeKind{inHeader, inQuery, inForm, inJSON, inPayload, inOpened, inPair, inItem}
	signedPlaces    = []placeKind{
		inHeader, inQuery, inForm, formSorted, formJoined, formListed, formTexts, inJSON, inPair, inItem, inBody, inMethod,
		inPath, inURL, ofHeaders, inConfig, inSecret, ofSHA256, ofCRC32, ofTrim, ofLower,
	}
	requiredPlaces = []placeKind{
		inHeader, inQuery, inForm, inJSON, inPayload, inOpened, inPair, inMethod,
		inPath, inURL, inConfig, inTopic, ofSHA256, ofTrim, ofLower,
	}
	identityPlaces = []placeKind{
		inHeader, inQuery, inForm, inJSON, inEvent, inPayload, inOpened, ofSHA256, ofTrim, ofLower, ofBasename,
		isFresh,
	}
	choicePlaces  = append(slices.Clone(identityPlaces), ofRoot)
	fieldPlaces   = []placeKind{inHeader, inQuery, inForm, inJSON, inEvent, inPayload, inOpened}
	answerPlaces  = []placeKind{inHeader, inQuery, inForm, inJSON, inPayload, inConfig, ofHMAC}
	operandPlaces = []placeKind{inHeader, inQuery, inForm, inJSON, inPayload, inBody, ofTrim, ofLower}
	itemsPlaces   = []placeKind{inJSON}
	payloadPlaces = []placeKind{inHeader, inQuery, inForm, inJSON, inBody}
)

// place is the location of a text in a request, such as a header or a JSON field.
type place struct {
	kind   placeKind
	name   string     // a header's name in canonical form
	others []string   // alternative names of the header
	path   []step     // for json, payload and opened; empty means the whole document
	index  int        // for item
	of     *place     // the operand of kinds that transform another place
	fields []keyField // for fields

	freeText []string // for form_joined and form_listed: fields that may contain any text, even &name=
}

// keyField is a place whose text goes into the hash of fields.
type keyField struct {
	place    place
	optional bool // a missing value counts as empty
}

func (p place) String() string {
	switch {
	case p.kind == ofFields:
		names := make([]string, len(p.fields))
		for i, f := range p.fields {
			names[i] = f.place.String()
		}
		return "fields: " + strings.Join(names, ", ")
	case p.name == "":
		return string(p.kind)
	}
	return string(p.kind) + ":" + p.name
}

var headerName = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)

// parsePlace reads kind:name.
func parsePlace(text string, allowed []placeKind) (place, error) {
	kind, name, named := strings.Cut(text, ":")
	p := place{kind: placeKind(kind), name: name}
	if !slices.Contains(allowed, p.kind) {
		return place{}, fmt.Errorf("expected a place of one of these kinds: %s", oneOf(allowed))
	}
	var err error
	switch p.kind {
	case inURL:
		if named && urlForms[name] == nil {
			return place{}, errors.New("url may be followed by :with_port, :without_port or :decoded")
		}
		return p, nil
	case inBody, inMethod, inPath, inTopic, formSorted, isFresh:
		if named {
			return place{}, fmt.Errorf("%s takes no name", kind)
		}
		return p, nil
	case inSecret: // without a name, the secret that is being tried; with a name, an additional secret
		return p, nil
	}
	if name == "" {
		return place{}, fmt.Errorf("%s needs a name: %s:name", kind, kind)
	}
	switch p.kind {
	case inHeader, inHeaders:
		names := strings.Split(name, "|")
		if p.kind == inHeaders {
			names = []string{name}
		}
		for i, name := range names {
			if !headerName.MatchString(name) {
				return place{}, errors.New("is not a valid header name")
			}
			names[i] = http.CanonicalHeaderKey(name)
		}
		p.name = names[0]
		p.others = names[1:]
	case inJSON, inPayload, inOpened:
		if name != "$" {
			p.path, err = parsePath(name)
		}
	case formJoined, formListed:
		if names, free, ok := strings.Cut(name, ";free_text="); ok {
			p.name = names
			p.freeText = strings.Split(free, "|")
		}
		if list, secret, _ := strings.Cut(p.name, "|"); p.kind == formListed && (list == "" || secret == "") {
			err = errors.New("form_listed needs the field with the list and the secret's name: form_listed:keys|secret")
		}
	case inItem:
		if p.index, err = strconv.Atoi(name); err != nil || p.index < 0 {
			err = errors.New("item needs an index, starting at 0")
		}
	case ofSHA256, ofCRC32, ofHMAC, ofTrim, ofLower, ofRoot, ofBasename:
		var of place
		of, err = parsePlace(name, operandPlaces)
		p.of = &of
	}
	if err != nil {
		return place{}, err
	}
	return p, nil
}

// oneOf lists words for a message.
func oneOf[T ~string](words []T) string {
	list := make([]string, len(words))
	for i, word := range words {
		list[i] = string(word)
	}
	return strings.Join(list, ", ")
}

// lines returns the lines of a header, using the first of its names that the request has. Identical lines, which a
// proxy may have repeated, count as one line.
func (p place) lines(c *requestState) []string {
	lines := c.req.Header[p.name]
	for i := 0; len(lines) == 0 && i < len(p.others); i++ {
		lines = c.req.Header[p.others[i]]
	}
	return withoutCopies(lines)
}

func withoutCopies(lines []string) []string {
	if len(lines) > 1 && !slices.ContainsFunc(lines, func(line string) bool { return line != lines[0] }) {
		return lines[:1]
	}
	return lines
}

// isOfBody reports whether the place's text comes from the body.
func (p place) isOfBody() bool {
	switch p.kind {
	case inBody, inJSON, inEvent, inForm, formSorted, formJoined, formListed, formTexts, inPayload:
		return true
	case ofFields:
		return slices.ContainsFunc(p.fields, func(f keyField) bool { return f.place.isOfBody() })
	}
	return p.of != nil && p.of.isOfBody()
}

// reads reports whether the place, or one from which it is computed, satisfies the condition.
func (p place) reads(condition func(place) bool) bool {
	return condition(p) || (p.of != nil && p.of.reads(condition)) ||
		slices.ContainsFunc(p.fields, func(f keyField) bool { return condition(f.place) })
}

// hasSecret reports whether the secret that is being tried is part of the place's text.
func (p place) hasSecret() bool { return p.kind == inSecret || p.kind == formListed }

// isDerived reports whether inboxd computes the place's text, instead of reading an id that the provider sent.
func (p place) isDerived() bool { return p.kind == ofSHA256 || p.kind == ofFields || p.kind == isFresh }

func (p place) isRandom() bool { return p.kind == isFresh }

// textReader returns the text of a place or template in a request, or false if it has no value.
type textReader func(*requestState) (string, bool)

// compile returns a reader for the place. It adds values in the body or the payload to the scan plan.
func (p place) compile(b *compiler) textReader {
	switch p.kind {
	case inHeader:
		return func(c *requestState) (string, bool) { return c.only(p.lines(c)) }
	case allHeaders:
		except := strings.Split(strings.ToLower(p.name), "|")
		return func(c *requestState) (string, bool) { return hashHeaders(c.req.Header, except), true }
	case inQuery:
		return func(c *requestState) (string, bool) { return c.parameter(p.name) }
	case inForm:
		return func(c *requestState) (string, bool) { return c.field(p.name) }
	case formSorted:
		return func(c *requestState) (string, bool) {
			// A non-empty body without readable fields must not match the signature of an empty text.
			return c.sortedForm(), len(c.formValues()) > 0 || len(c.req.Body) == 0
		}
	case formJoined:
		without := strings.Split(p.name, "|")
		return func(c *requestState) (string, bool) { return c.joinedForm(without, p.freeText) }
	case formListed:
		list, secret, _ := strings.Cut(p.name, "|")
		return func(c *requestState) (string, bool) { return c.listedForm(list, secret, p.freeText) }
	case formTexts:
		without := strings.Split(p.name, "|")
		return func(c *requestState) (string, bool) { return c.formTexts(without) }
	case inJSON:
		slot := b.wanted.add(slices.Concat(b.within, p.path))
		return func(c *requestState) (string, bool) {
			v := c.json(&b.wanted, slot)
			return c.textOf(v, c.document(), c.valid)
		}
	case inEvent:
		return compileCloudEvent(b, p.name)
	case inPayload:
		return b.payload.compile(b, p.path)
	case inPair:
		return func(c *requestState) (string, bool) { return c.pair(p.name) }
	case inItem:
		return func(c *requestState) (string, bool) {
			if p.index >= len(c.list) {
				return "", false
			}
			return c.list[p.index], c.list[p.index] != ""
		}
	case inBody:
		return func(c *requestState) (string, bool) { return string(c.body), true }
	case inMethod:
		return func(c *requestState) (string, bool) { return c.req.Method, true }
	case inPath:
		return func(c *requestState) (string, bool) { return c.req.Path, true }
	case inURL:
		if write := urlForms[p.name]; write != nil {
			return func(c *requestState) (string, bool) { return write(c.req.URL), c.req.URL != "" }
		}
		return func(c *requestState) (string, bool) { return c.req.URL, c.req.URL != "" }
	case ofHeaders:
		return func(c *requestState) (string, bool) { return c.listedHeaders(p.name) }
	case inConfig:
		text, ok := only(b.config[p.name])
		return func(*requestState) (string, bool) { return text, ok }
	case inTopic:
		return func(*requestState) (string, bool) { return b.topic, b.topic != "" }
	case inSecret:
		return func(c *requestState) (string, bool) { return string(c.secret), len(c.secret) > 0 }
	case inOpened:
		slot := b.inOpened.add(p.path)
		return func(c *requestState) (string, bool) {
			if c.openedValues == nil {
				c.openedValues = make([]value, b.inOpened.slots())
				b.inOpened.scan(c.opened, c.openedValues)
			}
			return c.textOf(c.openedValues[slot], c.opened, true)
		}
	case isFresh:
		return func(c *requestState) (string, bool) {
			c.fresh = rand.Text()
			return c.fresh, true
		}
	case ofFields:
		return compileFields(b, p.fields)
	case ofHMAC:
		read := p.of.compile(b)
		return func(c *requestState) (string, bool) {
			text, ok := read(c)
			if !ok || b.hmac == nil {
				return "", false
			}
			return hex.EncodeToString(b.hmac([]byte(text))), true
		}
	case ofSHA256, ofCRC32, ofTrim, ofLower, ofRoot, ofBasename:
		read := p.of.compile(b)
		change := transforms[p.kind]
		return func(c *requestState) (string, bool) {
			text, ok := read(c)
			if !ok {
				return "", false
			}
			return change(text), true
		}
	}
	panic("providers: a place of kind " + string(p.kind) + " has no text")
}

// transforms are the kinds of place that transform the text of another place.
var transforms = map[placeKind]func(string) string{
	ofSHA256: func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return hex.EncodeToString(sum[:])
	},
	ofCRC32: func(text string) string { return strconv.FormatUint(uint64(crc32.ChecksumIEEE([]byte(text))), 10) },
	ofTrim:  strings.TrimSpace,
	ofLower: strings.ToLower,
	ofRoot:  rootName,

	ofBasename: func(text string) string { return text[strings.LastIndexByte(text, '/')+1:] },
}

// urlForms convert a URL to an equivalent form.
var urlForms = map[string]func(url string) string{
	"with_port": func(url string) string {
		at, end := findPort(url)
		switch {
		case at < end:
			return url
		case strings.HasPrefix(url, "http:"):
			return url[:at] + ":80" + url[end:]
		}
		return url[:at] + ":443" + url[end:]
	},
	"decoded": decodedURL,
	"without_port": func(url string) string {
		at, end := findPort(url)
		return url[:at] + url[end:]
	},
}

// findPort returns where the port of a URL begins, with its colon, and where it ends.
func findPort(url string) (int, int) {
	_, rest, _ := strings.Cut(url, "//")
	start := len(url) - len(rest)
	end := len(url)
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		end = start + i
	}
	// A colon can also be part of an IPv6 address, or separate user and password.
	if i := strings.LastIndexAny(url[start:end], ":]@"); i >= 0 && url[start+i] == ':' {
		return start + i, end
	}
	return end, end
}

// only returns the text of a list that has exactly one. Parsers disagree on the value of a repeated name.
func only(texts []string) (string, bool) {
	if len(texts) != 1 {
		return "", false
	}
	return texts[0], texts[0] != ""
}

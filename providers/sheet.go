package providers

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// spec is the parsed content of a sheet; the package documentation lists its keys. Reading another node into a spec
// overrides the keys that the node sets and keeps the rest.
type spec struct {
	secrets   []secretSpec // the source's secrets; the first is entered without its name
	configs   []configSpec
	config    map[string][]string // the source's config values
	signature signatureSpec
	signed    []template
	unsigned  bool // the vendor signs no body
	timestamp timestampSpec
	require   []requirement
	payload   payloadSpec
	identity  identitySpec
	items     itemsSpec
	handshake []handshakeSpec
	urlCheck  bool // GET and HEAD are answered 200
	answer    Answer
	refused   *Answer
	bodyLimit int // bytes; 0 if the vendor's bodies aren't large
	sample    sampleSpec

	warnings       []string // how messages can be forged or missed, and how to prevent it
	unsignedPlaces []string // declared unsigned places that ids, types or keys depend on
	replacedBy     string   // the variant that new sources should use instead
}

// named is a name with its description for operators.
type named struct{ name, about string }

// configSpec declares a value that each source sets, such as an account id.
type configSpec struct {
	named
	required bool
	fallback []string
	example  string // for mocks
}

// identitySpec has the templates for a message's id, type, keys and time.
type identitySpec struct {
	messageID   []template
	messageType []template
	orderingKey []template
	bizKey      bizKeySpec
	eventTime   eventTimeSpec
	duplicate   *duplicateSpec // nil if a different body with a known id is a plain duplicate
}

// itemsSpec defines how a request is split into messages, and which templates differ for them.
type itemsSpec struct {
	in       *place
	split    bool
	identity identitySpec
}

type signatureSpec struct {
	scheme    string
	algorithm string // of an HMAC or a digest
	key       string
	keyID     *place
	jwks      string // the URL of the vendor's keys, for sources without keys
	in        *place
	also      []*place // further places that may contain a signature
	each      *place
	unsigned  []requirement // identifies elements that the vendor never signs
	repeated  bool
	anyOrder  bool // the vendor may sign the query parameters in a different order
	prefix    string
	prefixes  []string // alternative prefixes
	pairs     pairsSpec
	list      listSpec
	encoding  string
}

// pairsSpec describes a signature place that contains name-value pairs. If name is empty, there are no pairs.
type pairsSpec struct {
	between string // separates two pairs
	within  string // separates name and value
	name    string // the name of the pairs that are signatures; others are ignored
	strict  bool   // refuse the request if any item is not exactly one pair
}

// listSpec describes a signature place that contains a list of signatures.
type listSpec struct {
	between string // separates two elements; "" if there is no list
	from    int    // the first element that is a signature
}

type timestampSpec struct {
	in          *place
	unit        string
	tolerance   time.Duration
	off         bool // the age is not checked
	optional    bool // a request without a timestamp is accepted
	ignoreAhead bool // a timestamp in the future is accepted
}

// String returns the tolerance, or "" if there is no timestamp.
func (s timestampSpec) String() string {
	switch {
	case s.in == nil:
		return ""
	case s.off:
		return "off"
	}
	return s.tolerance.String()
}

type bizKeySpec struct {
	set   bool
	types []string // globs (inbox.Match), as in a handler's subscription
	from  []template
	scope string // "" means this source only
}

type eventTimeSpec struct {
	from  []template
	units []string // the first unit that can parse the text is used
}

type sampleSpec struct {
	messageType string
	contentType string
	headers     map[string]string
	query       map[string]string
	opened      string // the document that the scheme signs or encrypts
	payload     string
	body        string
	objects     []sampleObject
}

// sampleObject is the sample's object for events of these types.
type sampleObject struct {
	types []string // globs
	text  string
}

// maxBodyLimit is the highest body limit of a sheet or a source.
const maxBodyLimit = 100 << 20

func (s *spec) members(r *reader) map[string]func(node) {
	members := map[string]func(node){
		"secrets":       s.readSecrets(r),
		"config":        s.readConfig(r),
		"signature":     func(n node) { r.object(n, s.signature.members(r)) },
		"signed":        r.templates(&s.signed, signedPlaces),
		"body_unsigned": r.flag(&s.unsigned),
		"timestamp":     func(n node) { r.object(n, s.timestamp.members(r)) },
		"require":       r.requirements(&s.require),
		"payload": func(n node) {
			r.object(n, map[string]func(node){
				"in":       r.place(&s.payload.in, payloadPlaces),
				"encoding": r.word(&s.payload.encoding, slices.Sorted(maps.Keys(payloadEncodings))...),
				"format":   r.word(&s.payload.format, "json", "xml"),
			})
		},
		"items":      func(n node) { s.items.read(r, n) },
		"handshake":  func(n node) { s.readHandshakes(r, n) },
		"url_check":  r.flag(&s.urlCheck),
		"answer":     func(n node) { r.object(n, s.answerMembers(r)) },
		"body_limit": r.number(&s.bodyLimit, 1, maxBodyLimit),
		"sample":     func(n node) { r.object(n, s.sample.members(r)) },
	}
	members["warnings"] = r.texts(&s.warnings)
	members["unsigned_places"] = r.placeNames(&s.unsignedPlaces, declarablePlaces)
	maps.Copy(members, s.identity.members(r))
	return members
}

func (s *spec) readSecrets(r *reader) func(node) {
	return func(n node) {
		if !r.is(n, kindObject) {
			return
		}
		s.secrets = make([]secretSpec, len(n.fields))
		for i, f := range n.fields {
			s.secrets[i].name = f.name
			if f.value.kind == kindObject {
				if r.object(f.value, s.secrets[i].members(r)); s.secrets[i].about == "" {
					r.fail(f.value, "needs about: what the secret is and where to find it")
				}
				continue
			}
			r.text(&s.secrets[i].about)(f.value)
		}
	}
}

// readConfig reads a sheet's config declarations, or a source's config values.
func (s *spec) readConfig(r *reader) func(node) {
	return func(n node) {
		if !r.is(n, kindObject) {
			return
		}
		if !r.isSettings() {
			s.configs = make([]configSpec, len(n.fields))
			for i, f := range n.fields {
				config := &s.configs[i]
				config.name = f.name
				r.object(f.value, map[string]func(node){
					"about":    r.text(&config.about),
					"required": r.flag(&config.required),
					"default":  r.oneOrMore(&config.fallback),
					"example":  r.text(&config.example),
				})
				if config.required && config.fallback == nil && config.example == "" {
					r.fail(f.value, "needs an example, because it is required")
				}
			}
			return
		}
		s.config = maps.Clone(s.config)
		for _, f := range n.fields {
			if !slices.ContainsFunc(s.configs, func(c configSpec) bool { return c.name == f.name }) {
				r.fail(f.value, "unknown; the provider's config keys are: %s", s.configNames())
				continue
			}
			var texts []string
			r.oneOrMore(&texts)(f.value)
			if s.config == nil {
				s.config = map[string][]string{}
			}
			s.config[f.name] = texts
		}
	}
}

func (s *spec) configNames() string {
	names := make([]string, len(s.configs))
	for i, c := range s.configs {
		names[i] = c.name
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}

func (s *identitySpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"message_id":   r.ids(&s.messageID),
		"message_type": r.choices(&s.messageType),
		"ordering_key": r.keys(&s.orderingKey),
		"biz_key": func(n node) {
			s.bizKey.set = true
			r.object(n, s.bizKey.members(r))
		},
		"event_time": func(n node) {
			r.object(n, map[string]func(node){
				"from": r.choices(&s.eventTime.from),
				"unit": r.words(&s.eventTime.units, unitNames()...),
			})
		},
		"duplicate": func(n node) {
			var duplicate duplicateSpec
			if s.duplicate != nil {
				duplicate = *s.duplicate
			}
			duplicate.read(r, n)
			s.duplicate = &duplicate
		},
	}
}

// over returns other, overridden by the fields that s sets.
func (s identitySpec) over(other identitySpec) identitySpec {
	if s.messageID != nil {
		other.messageID = s.messageID
	}
	if s.messageType != nil {
		other.messageType = s.messageType
	}
	if s.orderingKey != nil {
		other.orderingKey = s.orderingKey
	}
	if s.bizKey.from != nil {
		other.bizKey.from = s.bizKey.from
	}
	if s.eventTime.from != nil || s.eventTime.units != nil {
		other.eventTime = s.eventTime
	}
	if s.duplicate != nil {
		other.duplicate = s.duplicate
	}
	return other
}

// read reads items: either the place of an array whose elements are messages, or an object with more keys.
func (s *itemsSpec) read(r *reader, n node) {
	if n.kind == kindScalar {
		if !r.opensAll(n.path) {
			r.fail(n, "is fixed by the provider; a source may set items.split")
			return
		}
		r.place(&s.in, itemsPlaces)(n)
		s.split = true
		return
	}
	members := s.identity.members(r)
	members["in"] = r.place(&s.in, itemsPlaces)
	members["split"] = r.flag(&s.split)
	r.object(n, members)
}

func (s *signatureSpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"scheme":    r.word(&s.scheme, slices.Sorted(maps.Keys(schemes))...),
		"algorithm": r.word(&s.algorithm, slices.Sorted(maps.Keys(hashes))...),
		"key":       r.word(&s.key, keyNames()...),
		"key_id":    r.place(&s.keyID, fieldPlaces),
		"jwks": func(n node) {
			if r.text(&s.jwks)(n); n.kind == kindScalar && !strings.HasPrefix(s.jwks, "https://") {
				r.fail(n, "must be an https URL")
			}
		},
		"in":       func(n node) { s.in, s.also = r.firstAndOthers(n, signaturePlaces) },
		"each":     r.place(&s.each, itemsPlaces),
		"unsigned": r.requirements(&s.unsigned),
		"repeated": r.flag(&s.repeated),
		"query_order": func(n node) {
			var word string
			r.word(&word, "any", "sent")(n)
			s.anyOrder = word == "any"
		},
		"prefix": func(n node) {
			var prefixes []string
			if r.oneOrMore(&prefixes)(n); len(prefixes) > 0 {
				s.prefix, s.prefixes = prefixes[0], prefixes[1:]
			}
		},
		"pairs": func(n node) {
			r.object(n, map[string]func(node){
				"between": r.text(&s.pairs.between),
				"within":  r.text(&s.pairs.within),
				"name":    r.text(&s.pairs.name),
				"strict":  r.flag(&s.pairs.strict),
			})
		},
		"list": func(n node) {
			r.object(n, map[string]func(node){
				"between": r.text(&s.list.between),
				"from":    r.number(&s.list.from, 0, maxCandidates),
			})
		},
		"encoding": r.word(&s.encoding, encodingNames()...),
	}
}

// publishes reports whether the vendor's keys are available without a secret in the source.
func (s *signatureSpec) publishes() bool {
	return s.jwks != "" || slices.Contains([]string{"app-store", "paypal", "sns"}, s.scheme)
}

// symmetric reports whether the vendor and the source share the same secret.
func (s *signatureSpec) symmetric() bool {
	return slices.Contains([]string{"hmac", "digest", "token"}, s.scheme)
}

// covers reports whether the scheme signs the templates under signed.
func (s *signatureSpec) covers() bool {
	return s.scheme != "" && s.scheme != "none" && s.scheme != "app-store" && !s.shows()
}

// shows reports whether requests carry a bearer credential, which an observer could reuse with a different body.
func (s *signatureSpec) shows() bool {
	return s.scheme == "token" || strings.HasPrefix(s.scheme, "jwt-")
}

func (s *timestampSpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"in":       r.place(&s.in, timestampPlaces),
		"unit":     r.word(&s.unit, unitNames()...),
		"optional": r.flag(&s.optional),
		"ahead": func(n node) {
			var word string
			r.word(&word, "ignore", "refuse")(n)
			s.ignoreAhead = word == "ignore"
		},
		"tolerance": func(n node) {
			if s.off = n.text == "off"; !s.off {
				r.duration(&s.tolerance)(n)
			}
		},
	}
}

func (s *bizKeySpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"types": r.texts(&s.types),
		"from":  r.keys(&s.from),
		"scope": func(n node) {
			r.text(&s.scope)(n)
			if n.kind == kindScalar && !scopeName.MatchString(s.scope) {
				r.fail(n, "must be 1 to 63 of a-z, 0-9, - and _, beginning with a letter")
			}
		},
	}
}

// scopeName must begin with a letter, because a source's default scope is its numeric id.
var scopeName = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,62}$`)

func (s *spec) answerMembers(r *reader) map[string]func(node) {
	members := s.answer.members(r, 200, 299, "any other status makes the provider retry")
	members["deadline"] = r.duration(&s.answer.Deadline)
	members["refused"] = func(n node) {
		refused := Answer{Status: 401}
		r.object(n, refused.members(r, 400, 499, "after a success status the provider would not retry"))
		s.refused = &refused
	}
	return members
}

// members reads an answer whose status is within the bounds.
func (a *Answer) members(r *reader, lowest, highest int, why string) map[string]func(node) {
	return map[string]func(node){
		"status": func(n node) {
			if !r.is(n, kindScalar) {
				return
			}
			status, err := strconv.Atoi(n.text)
			if err != nil || status < lowest || status > highest {
				r.fail(n, "must be a status from %d to %d: %s", lowest, highest, why)
				return
			}
			a.Status = status
		},
		"content_type": r.text(&a.ContentType),
		"headers":      r.textMap(&a.Headers),
		"body": func(n node) {
			if r.is(n, kindScalar) {
				a.Body = []byte(n.text)
			}
		},
	}
}

func (s *sampleSpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"message_type": r.text(&s.messageType),
		"content_type": r.text(&s.contentType),
		"headers":      r.textMap(&s.headers),
		"query":        r.textMap(&s.query),
		"opened":       r.text(&s.opened),
		"payload":      r.text(&s.payload),
		"body":         r.text(&s.body),
		"objects": func(n node) {
			if !r.is(n, kindList) {
				return
			}
			s.objects = make([]sampleObject, len(n.list))
			for i, element := range n.list {
				o := &s.objects[i]
				r.object(element, map[string]func(node){"types": r.texts(&o.types), "object": r.text(&o.text)})
			}
		},
	}
}

// object returns the sample's object for a message type: the first one whose globs match.
func (s *sampleSpec) object(messageType string) string {
	for _, o := range s.objects {
		if slices.ContainsFunc(o.types, func(glob string) bool { return inbox.Match(glob, messageType) }) {
			return o.text
		}
	}
	return "null"
}

// reader reads nodes into a spec. It collects all mistakes, so that they can be fixed together.
type reader struct {
	sheet  string   // the file and variant, when a sheet is checked without a source
	open   []string // the keys that a source may set, with their subkeys; nil for a sheet, which may set all
	errs   []error
	failed []string // keys with a mistake
}

func (r *reader) fail(n node, format string, args ...any) {
	r.failed = append(r.failed, n.path)
	r.errs = append(r.errs, n.errorf(format, args...))
}

// isSettings reports whether a source's settings are read, not a sheet.
func (r *reader) isSettings() bool { return r.open != nil }

// opens reports whether the key, or something below it, may be set.
func (r *reader) opens(key string) bool {
	return r.opensAll(key) || slices.ContainsFunc(r.open, func(open string) bool { return strings.HasPrefix(open, key+".") })
}

// opensAll reports whether the key and everything below it may be set.
func (r *reader) opensAll(key string) bool {
	return r.open == nil || slices.ContainsFunc(r.open, func(open string) bool {
		return key == open || strings.HasPrefix(key, open+".") || strings.HasPrefix(key, open+"[")
	})
}

func (r *reader) is(n node, kind nodeKind) bool {
	if n.kind != kind {
		r.fail(n, "is %s; expected %s", n.kind, kind)
	}
	return n.kind == kind
}

// object reads each member with the function of its name.
func (r *reader) object(n node, members map[string]func(node)) {
	if !r.is(n, kindObject) {
		return
	}
	for _, f := range n.fields {
		read, known := members[f.name]
		switch {
		case !known:
			names := slices.Sorted(maps.Keys(members))
			names = slices.DeleteFunc(names, func(name string) bool { return !r.opens(n.child(name)) })
			r.fail(f.value, "unknown key; the keys are %s", strings.Join(names, ", "))
		case !r.opens(f.value.path):
			r.fail(f.value, "is fixed by the provider; a source may set %s", strings.Join(r.open, ", "))
		default:
			read(f.value)
		}
	}
}

func (r *reader) text(to *string) func(node) {
	return func(n node) {
		if r.is(n, kindScalar) {
			*to = n.text
		}
	}
}

func (r *reader) texts(to *[]string) func(node) {
	return func(n node) {
		if !r.is(n, kindList) {
			return
		}
		*to = make([]string, len(n.list))
		for i, element := range n.list {
			r.text(&(*to)[i])(element)
		}
	}
}

// oneOrMore reads a text or a list of texts.
func (r *reader) oneOrMore(to *[]string) func(node) {
	return func(n node) {
		if n.kind == kindScalar {
			*to = []string{n.text}
			return
		}
		r.texts(to)(n)
	}
}

func (r *reader) flag(to *bool) func(node) {
	return func(n node) {
		var word string
		r.word(&word, "true", "false")(n)
		*to = word == "true"
	}
}

func (r *reader) number(to *int, lowest, highest int) func(node) {
	return func(n node) {
		if !r.is(n, kindScalar) {
			return
		}
		number, err := strconv.Atoi(n.text)
		if err != nil || number < lowest || number > highest {
			r.fail(n, "must be a number from %d to %d", lowest, highest)
			return
		}
		*to = number
	}
}

// textMap reads an object of texts.
func (r *reader) textMap(to *map[string]string) func(node) {
	return func(n node) {
		if !r.is(n, kindObject) {
			return
		}
		*to = map[string]string{}
		for _, f := range n.fields {
			if r.is(f.value, kindScalar) {
				(*to)[f.name] = f.value.text
			}
		}
	}
}

// word reads one of the words.
func (r *reader) word(to *string, words ...string) func(node) {
	return func(n node) {
		if !r.is(n, kindScalar) {
			return
		}
		if !slices.Contains(words, n.text) {
			r.fail(n, "must be one of %s", strings.Join(words, ", "))
			return
		}
		*to = n.text
	}
}

// words reads one of the words, or a list of them.
func (r *reader) words(to *[]string, words ...string) func(node) {
	return func(n node) {
		if n.kind != kindList {
			n.list = []node{n}
		}
		*to = make([]string, len(n.list))
		for i, element := range n.list {
			r.word(&(*to)[i], words...)(element)
		}
	}
}

func (r *reader) duration(to *time.Duration) func(node) {
	return func(n node) {
		if !r.is(n, kindScalar) {
			return
		}
		d, err := time.ParseDuration(n.text)
		if err != nil || d <= 0 {
			r.fail(n, "must be a duration above zero, such as 5m or 90s")
			return
		}
		*to = d
	}
}

func (r *reader) pattern(to **regexp.Regexp) func(node) {
	return func(n node) {
		if !r.is(n, kindScalar) {
			return
		}
		// Anchor the pattern, so that it must match the whole text.
		pattern, err := regexp.Compile(`\A(?:` + n.text + `)\z`)
		if err != nil {
			r.fail(n, "%w", err)
			return
		}
		*to = pattern
	}
}

func (r *reader) place(to **place, allowed []placeKind) func(node) {
	return func(n node) {
		if !r.is(n, kindScalar) {
			return
		}
		p, err := parsePlace(n.text, allowed)
		if err != nil {
			r.fail(n, "%w", err)
			return
		}
		*to = &p
	}
}

// firstAndOthers reads one place or a list of them.
func (r *reader) firstAndOthers(n node, allowed []placeKind) (*place, []*place) {
	if n.kind != kindList {
		n.list = []node{n}
	}
	places := make([]*place, len(n.list))
	for i, element := range n.list {
		r.place(&places[i], allowed)(element)
	}
	if len(places) == 0 || slices.Contains(places, nil) {
		return nil, nil
	}
	return places[0], places[1:]
}

func (r *reader) template(to *template, allowed []placeKind) func(node) {
	return func(n node) {
		if !r.is(n, kindScalar) {
			return
		}
		t, err := parseTemplate(n.text, allowed)
		if err != nil {
			r.fail(n, "%w", err)
			return
		}
		*to = t
	}
}

// each reads one element or a list of elements with read.
func (r *reader) each(to *[]template, read func(*template) func(node)) func(node) {
	return func(n node) {
		if n.kind != kindList {
			n.list = []node{n}
		}
		*to = make([]template, len(n.list))
		for i, element := range n.list {
			read(&(*to)[i])(element)
		}
	}
}

// templates reads one template or a list of them.
func (r *reader) templates(to *[]template, allowed []placeKind) func(node) {
	return r.each(to, func(to *template) func(node) { return r.template(to, allowed) })
}

// choices reads templates for a message's type or time. Each may have conditions.
func (r *reader) choices(to *[]template) func(node) {
	return r.each(to, func(to *template) func(node) {
		return r.choice(to, map[string]func(node){"text": r.template(to, choicePlaces)}, &head{}, func() error { return nil })
	})
}

// keys reads templates whose values must distinguish messages.
func (r *reader) keys(to *[]template) func(node) {
	return r.each(to, func(to *template) func(node) {
		members := map[string]func(node){"text": r.template(to, identityPlaces), "fields": r.fields(to)}
		return r.choice(to, members, &head{}, func() error { return to.identifies() })
	})
}

// ids reads templates for a message's id. Each may have an apart template, which distinguishes messages with equal
// ids.
func (r *reader) ids(to *[]template) func(node) {
	return r.each(to, func(to *template) func(node) {
		var head head
		members := map[string]func(node){
			"text": r.template(to, identityPlaces), "fields": r.fields(to), "apart": r.template(&head.apart, identityPlaces),
		}
		return r.choice(to, members, &head, func() error {
			if head.apart != nil {
				return head.apart.identifies()
			}
			return to.identifies()
		})
	})
}

// choice reads a template, or an object with one of the members and optional conditions under when. The template has
// no value in a request that fails the conditions.
func (r *reader) choice(to *template, members map[string]func(node), head *head, check func() error) func(node) {
	members["when"] = r.requirements(&head.when)
	return func(n node) {
		before := len(r.errs)
		if n.kind == kindObject {
			r.object(n, members)
		} else {
			members["text"](n)
		}
		if len(r.errs) > before {
			return
		}
		if *to == nil {
			r.fail(n, "needs text or, in an id or a key, fields")
		} else if err := check(); err != nil {
			r.fail(n, "%w", err)
		}
		if head.when != nil || head.apart != nil {
			*to = append(template{{head: head}}, *to...)
		}
	}
}

// fields reads the places whose texts together identify a message. A place that ends in "?" is optional.
func (r *reader) fields(to *template) func(node) {
	return func(n node) {
		var texts []string
		r.texts(&texts)(n)
		p := place{kind: ofFields}
		for _, text := range texts {
			name, optional := strings.CutSuffix(text, "?")
			of, err := parsePlace(name, fieldPlaces)
			if err != nil {
				r.fail(n, "%s: %w", text, err)
				return
			}
			p.fields = append(p.fields, keyField{of, optional})
		}
		*to = template{{place: p}}
	}
}

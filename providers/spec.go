package providers

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// spec is the parsed content of a sheet; the package documentation lists its keys. Reading another node into a spec
// overrides the keys that the node sets and keeps the rest.
type spec struct {
	secrets   []secretSpec // the source's secrets; the first is entered without its name
	configs   []configSpec
	config    map[string][]string // the source's config values
	topic     string              // the Kafka topic that the source reads, or ""
	signature signatureSpec
	signed    []template
	unsigned  bool // the vendor signs no body
	timestamp timestampSpec
	require   []requirement
	payload   payloadSpec
	identity  identitySpec
	items     itemsSpec
	tenantKey string // a suggestion for the source's setting of that name
	handshake []handshakeSpec
	keepQuery []string // parameters that are stored although their names look like credentials
	urlCheck  bool     // GET and HEAD are answered 200
	answer    Answer
	refused   *Answer
	bodyLimit int // bytes; 0 if the vendor's bodies aren't large
	sample    sampleSpec
	ping      sampleSpec // an event that no app acts on; its body is "" if the sheet has none

	// Only handlers with as_provider need these.
	sentAt     *place
	others     []otherSignature
	answerRule AnswerRule // nil if the provider reads only the status

	lookupKeys []string // suggestions for the source's setting of that name

	objects         []objectRule // the first rule that matches a message's type applies
	states          statesSpec   // the types that carry only a state
	perTenant       []string     // the places with ids that the provider counts for each tenant
	partlyPerTenant []string     // the same for places where most ids are unique across tenants
	keyChosen       bool         // the source's settings have the ordering key

	// hasBuiltInType is set if a built-in sheet defines the type. Each array of which it reads the first element is then
	// a list of events. In a user's template, such as {json:tags[0]}, only the array of the items is.
	hasBuiltInType bool

	warnings       []string // how messages can be forged or missed, and how to prevent it
	pathToken      *bool    // whether sources need a secret URL; nil if the sheet doesn't say
	unsignedPlaces []string // declared unsigned places that ids, types or keys depend on
	replacedBy     string   // the variant that new sources should use instead

	// Only inboxd connect and doctor need these.
	decisions     string   // the requests whose answer the vendor acts on
	decisionTypes []string // their types, if few accounts get them
	advice        []string
	caveats       []string
	urlWithout    []string // words that the vendor refuses in a URL
	setup         Setup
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
		"tenant_key": r.text(&s.tenantKey),
		"keep_query": r.oneOrMore(&s.keepQuery),
		"url_check":  r.flag(&s.urlCheck),
		"answer":     func(n node) { s.readAnswer(r, n) },
		"body_limit": r.number(&s.bodyLimit, 1, maxBodyLimit),
		"sample":     func(n node) { r.object(n, s.sample.members(r)) },
		"ping":       func(n node) { r.object(n, s.ping.members(r)) },
	}
	members["lookup_keys"] = r.texts(&s.lookupKeys)
	members["sent_at"] = r.place(&s.sentAt, []placeKind{inHeader, inQuery, inForm, inJSON})
	members["other_signatures"] = func(n node) { s.readOtherSignatures(r, n) }
	members["object"] = r.objectRules(&s.objects)
	members["states"] = r.readStates(&s.states)
	members["per_tenant"] = r.placeNames(&s.perTenant, fieldPlaces)
	members["partly_per_tenant"] = r.placeNames(&s.partlyPerTenant, fieldPlaces)
	members["warnings"] = r.texts(&s.warnings)
	members["path_token"] = func(n node) {
		s.pathToken = new(bool) // a variant must not change the value that it has inherited
		r.flag(s.pathToken)(n)
	}
	members["decisions"] = func(n node) {
		r.object(n, map[string]func(node){"about": r.text(&s.decisions), "types": r.texts(&s.decisionTypes)})
	}
	members["advice"] = r.texts(&s.advice)
	members["caveats"] = r.texts(&s.caveats)
	members["url_without"] = r.texts(&s.urlWithout)
	members["setup"] = r.setup(&s.setup)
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
				r.object(f.value, s.secrets[i].members(r))
				if s.secrets[i].about == "" {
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

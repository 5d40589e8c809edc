package providers

import (
	"maps"
	"slices"
	"strings"
	"time"
)

type signatureSpec struct {
	scheme    string
	algorithm string // of an HMAC or a digest
	key       string
	otherKeys []string // further formats of an HMAC key, for vendors that use a secret in several ways
	keyID     *place
	jwks      string // the URL of the vendor's keys, for sources without keys
	in        *place
	also      []*place // further places that may contain a signature
	each      *place
	unsigned  []requirement // identifies elements that the vendor never signs
	repeated  bool
	several   bool // during a rotation the vendor sends one signature for each secret, and its libraries try all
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

func (s *signatureSpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"scheme":    r.word(&s.scheme, slices.Sorted(maps.Keys(schemes))...),
		"algorithm": r.word(&s.algorithm, slices.Sorted(maps.Keys(hashes))...),
		"key": func(n node) {
			var formats []string
			r.words(&formats, keyNames()...)(n)
			if len(formats) == 0 {
				r.fail(n, "must not be empty")
				return
			}
			s.key = formats[0]
			s.otherKeys = formats[1:]
		},
		"key_id": r.place(&s.keyID, fieldPlaces),
		"jwks": func(n node) {
			r.text(&s.jwks)(n)
			if n.kind == kindScalar && !strings.HasPrefix(s.jwks, "https://") {
				r.fail(n, "must be an https URL")
			}
		},
		"in":       func(n node) { s.in, s.also = r.firstAndOthers(n, signaturePlaces) },
		"each":     r.place(&s.each, itemsPlaces),
		"unsigned": r.requirements(&s.unsigned),
		"repeated": r.flag(&s.repeated),
		"several":  r.flag(&s.several),
		"query_order": func(n node) {
			var word string
			r.word(&word, "any", "sent")(n)
			s.anyOrder = word == "any"
		},
		"prefix": func(n node) {
			var prefixes []string
			r.oneOrMore(&prefixes)(n)
			if len(prefixes) > 0 {
				s.prefix = prefixes[0]
				s.prefixes = prefixes[1:]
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

// signsTemplates reports whether the scheme signs the templates under signed.
func (s *signatureSpec) signsTemplates() bool {
	return s.scheme != "" && s.scheme != "none" && s.scheme != "app-store" && !s.isBearer()
}

// isBearer reports whether requests carry a bearer credential, which an observer could reuse with a different body.
func (s *signatureSpec) isBearer() bool {
	return s.scheme == "token" || strings.HasPrefix(s.scheme, "jwt-")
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
			s.off = n.text == "off"
			if !s.off {
				r.duration(&s.tolerance)(n)
			}
		},
	}
}

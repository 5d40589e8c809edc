package providers

import (
	"regexp"
	"slices"
	"strings"
)

// identitySpec has the templates for a message's id, type, keys and time.
type identitySpec struct {
	messageID   []template
	messageType []template
	orderingKey []template
	parentKey   []template // if one has a value, it takes the place of the ordering key
	keySpans    string     // what a broad ordering key stands for, such as a repository; "" if it is one object
	bizKey      bizKeySpec
	eventTime   eventTimeSpec
	duplicate   *duplicateSpec // nil if a different body with a known id is a plain duplicate
}

func (s *identitySpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"message_id":     r.ids(&s.messageID),
		"message_type":   r.choices(&s.messageType),
		"ordering_key":   r.keys(&s.orderingKey),
		"parent_key":     r.keys(&s.parentKey),
		"ordering_spans": r.word(&s.keySpans, "repository", "channel", "account"),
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
		other.keySpans = s.keySpans
		other.parentKey = nil
	}
	if s.parentKey != nil {
		other.parentKey = s.parentKey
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

// itemsSpec defines how a request is split into messages, and which templates differ for them.
type itemsSpec struct {
	in       *place
	split    bool
	optional bool // a request without the array is one message
	identity identitySpec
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
	members["optional"] = r.flag(&s.optional)
	r.object(n, members)
}

type bizKeySpec struct {
	set   bool
	types []string // globs (inbox.Match), as in a handler's subscription
	from  []template
	scope string // "" means this source only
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

type eventTimeSpec struct {
	from  []template
	units []string // the first unit that can parse the text is used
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
		members := map[string]func(node){"text": r.template(to, identityPlaces), "fields": r.fields(to, fieldPlaces)}
		return r.choice(to, members, &head{}, func() error { return to.identifies() })
	})
}

// ids reads templates for a message's id. Each may have an apart template, which distinguishes messages with equal
// ids.
func (r *reader) ids(to *[]template) func(node) {
	return r.each(to, func(to *template) func(node) {
		var head head
		members := map[string]func(node){
			"text": r.template(to, identityPlaces), "fields": r.fields(to, fieldPlaces), "apart": r.apart(&head.apart),
		}
		return r.choice(to, members, &head, func() error {
			if head.apart != nil {
				return head.apart.identifies()
			}
			return to.identifies()
		})
	})
}

// apart reads a template, or a list of places like that of fields, which may also have checksums.
func (r *reader) apart(to *template) func(node) {
	return func(n node) {
		if n.kind == kindList {
			r.fields(to, append(slices.Clone(fieldPlaces), ofSHA256, allHeaders))(n)
			return
		}
		r.template(to, identityPlaces)(n)
	}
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
func (r *reader) fields(to *template, allowed []placeKind) func(node) {
	return func(n node) {
		var texts []string
		r.texts(&texts)(n)
		p := place{kind: ofFields}
		for _, text := range texts {
			name, optional := strings.CutSuffix(text, "?")
			of, err := parsePlace(name, allowed)
			if err != nil {
				r.fail(n, "%s: %w", text, err)
				return
			}
			p.fields = append(p.fields, keyField{of, optional})
		}
		*to = template{{place: p}}
	}
}

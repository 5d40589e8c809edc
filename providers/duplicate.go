package providers

import (
	"bytes"
	"net/url"
	"slices"
	"strings"
)

// duplicateSpec defines how a message with a known id and a different body is treated.
type duplicateSpec struct {
	own     bool          // it is a separate message
	ownWhen []requirement // conditions for own; nil means always
	without []place       // places that are ignored when two requests are compared
}

func (s *duplicateSpec) read(r *reader, n node) {
	r.object(n, map[string]func(node){
		"own_message": func(n node) {
			s.ownWhen = nil
			if n.kind == kindScalar {
				r.flag(&s.own)(n)
				return
			}
			s.own = true
			r.requirements(&s.ownWhen)(n)
		},
		"without": func(n node) {
			if !r.is(n, kindList) {
				return
			}
			s.without = nil
			for _, element := range n.list {
				var p *place
				r.place(&p, []placeKind{inJSON, inForm, inQuery})(element)
				if p == nil {
					continue
				}
				if p.kind == inJSON && len(p.path) == 0 {
					r.fail(element, "is the whole body: nothing would be left to compare")
					continue
				}
				s.without = append(s.without, *p)
			}
		},
	})
}

// String describes the rule for operators. It returns "" if such a message is a plain duplicate.
func (s duplicateSpec) String() string {
	var facts []string
	if s.own {
		conditions := make([]string, len(s.ownWhen))
		for i, r := range s.ownWhen {
			conditions[i] = r.String()
		}
		fact := "is a separate message"
		if len(conditions) > 0 {
			fact += " if " + strings.Join(conditions, " and ")
		}
		facts = append(facts, fact)
	}
	if len(s.without) > 0 {
		names := make([]string, len(s.without))
		for i, p := range s.without {
			names[i] = p.name
		}
		facts = append(facts, "is compared without "+strings.Join(names, ", "))
	}
	return strings.Join(facts, "; ")
}

// compile returns two functions. own reports whether a different body is a separate message. compared returns the part
// of a body to compare; it is nil if the whole body is compared.
func (s *duplicateSpec) compile(b *compiler) (own func(*requestState) bool, compared func(body []byte) []byte) {
	conditions := compileAll(b, s.ownWhen)
	own = func(c *requestState) bool { return s.own && all(conditions, c) }
	without := slices.DeleteFunc(slices.Clone(s.without), func(p place) bool { return !p.isOfBody() })
	if len(without) == 0 {
		return own, nil
	}
	plans := make([]scanPlan, len(without))
	for i, p := range without {
		plans[i].add(p.path)
	}
	return own, func(body []byte) []byte {
		for i, p := range without {
			if p.kind == inForm {
				body = cutField(body, p.name)
				continue
			}
			body = cut(body, &plans[i], p.path[len(p.path)-1])
		}
		return body
	}
}

// cutField returns a URL-encoded form without the named field. It returns form unchanged unless the field occurs
// exactly once. It never modifies form.
func cutField(form []byte, name string) []byte {
	found, next := 0, 0
	var before, after []byte
	for field := range bytes.SplitSeq(form, []byte("&")) {
		encoded, _, _ := bytes.Cut(field, []byte("="))
		if decoded, err := url.QueryUnescape(string(encoded)); err == nil && decoded == name {
			found++
			before = form[:next]
			after = form[next+len(field):]
		}
		next += len(field) + 1
	}
	switch {
	case found != 1:
		return form
	case len(after) == 0:
		return bytes.Clone(bytes.TrimSuffix(before, []byte("&")))
	}
	return slices.Concat(before, after[1:])
}

// cut returns doc without the one value that p selects, and without the value's name if it is a member. It returns doc
// unchanged unless the value occurs exactly once. It never modifies doc.
func cut(doc []byte, p *scanPlan, last step) []byte {
	values := make([]value, p.slots())
	if !p.scan(doc, values) || values[p.wants].kind <= valueAmbiguous {
		return doc
	}
	found := values[p.wants]
	start := cap(doc) - cap(found.raw) // found.raw is a slice of doc
	end := start + len(found.raw)
	if found.kind == valueString {
		start, end = start-1, end+1
	}
	if last.index < 0 {
		start = bytes.LastIndexByte(doc[:start], '"')
		for inside := true; inside; {
			// A quote inside the name has an odd number of backslashes before it.
			start = bytes.LastIndexByte(doc[:start], '"')
			inside = (start-len(bytes.TrimRight(doc[:start], `\`)))%2 == 1
		}
	}
	const space = " \t\r\n"
	before := bytes.TrimRight(doc[:start], space)
	after := bytes.TrimLeft(doc[end:], space)
	if first, ok := bytes.CutSuffix(before, []byte(",")); ok {
		before = first
	} else {
		after = bytes.TrimLeft(bytes.TrimPrefix(after, []byte(",")), space)
	}
	return slices.Concat(before, after)
}

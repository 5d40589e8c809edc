package providers

import (
	"crypto/subtle"
	"regexp"
	"slices"
	"strings"
)

// requirement is a condition on a value in a request.
type requirement struct {
	when    []requirement // the requirement applies only if these are true
	value   template
	or      []template // fallbacks for value; the first that has a value is used
	equals  template
	outside template // a text in which the value must not occur
	without string
	matches *regexp.Regexp
	among   []string // allowed texts
	apart   []string // forbidden texts
	amongOf *place   // config or secret; a config that the source doesn't set allows any text
	present string   // true or false
}

func (r *reader) requirements(to *[]requirement) func(node) {
	return func(n node) {
		if !r.is(n, kindList) {
			return
		}
		*to = make([]requirement, len(n.list))
		for i, element := range n.list {
			req := &(*to)[i]
			r.object(element, map[string]func(node){
				"when":      r.requirements(&req.when),
				"value":     r.value(req),
				"equals":    r.template(&req.equals, requiredPlaces),
				"outside":   r.template(&req.outside, requiredPlaces),
				"without":   r.text(&req.without),
				"matches":   r.pattern(&req.matches),
				"present":   r.word(&req.present, "true", "false"),
				"not_among": r.texts(&req.apart),
				"among": func(n node) {
					if n.kind == kindScalar {
						r.place(&req.amongOf, []placeKind{inConfig, inSecret})(n)
						return
					}
					r.texts(&req.among)(n)
				},
			})
			conditions := 0
			for _, set := range []bool{
				req.equals != nil, req.without != "", req.matches != nil, req.present != "",
				req.among != nil, req.amongOf != nil, req.apart != nil, req.outside != nil,
			} {
				if set {
					conditions++
				}
			}
			if req.value == nil || conditions != 1 {
				r.fail(element, "needs value, and one of equals, among, not_among, matches, without, present, outside")
			}
		}
	}
}

// value reads one template or a list of templates. Each may have its own conditions.
func (r *reader) value(req *requirement) func(node) {
	return func(n node) {
		var choices []template
		r.each(&choices, func(to *template) func(node) {
			members := map[string]func(node){"text": r.template(to, requiredPlaces)}
			return r.choice(to, members, &head{}, func() error { return nil })
		})(n)
		if len(choices) > 0 {
			req.value = choices[0]
			req.or = choices[1:]
		}
	}
}

// String describes the condition for operators.
func (r requirement) String() string {
	value := alternatives(append([]template{r.value}, r.or...))
	switch {
	case r.equals != nil:
		return value + " is " + r.equals.String()
	case r.outside != nil:
		return value + " is not in " + r.outside.String()
	case r.matches != nil:
		return value + " matches " + strings.TrimSuffix(strings.TrimPrefix(r.matches.String(), `\A(?:`), `)\z`)
	case r.present == "true":
		return value + " is present"
	case r.present == "false":
		return value + " is missing"
	case r.amongOf != nil:
		return value + " is one of " + r.amongOf.String()
	case r.among != nil:
		return value + " is one of " + strings.Join(r.among, ", ")
	}
	if r.apart != nil {
		return value + " is none of " + strings.Join(r.apart, ", ")
	}
	return value + " does not contain " + r.without
}

// compile returns a function that checks the condition. A missing value satisfies only "present: false".
func (r *requirement) compile(b *compiler) func(*requestState) bool {
	check := r.compileCheck(b)
	if r.when == nil {
		return check
	}
	when := compileAll(b, r.when)
	return func(c *requestState) bool {
		c.unusableRaw = nil
		// The requirement also applies if an unusable value makes the conditions under when undecidable.
		return (!all(when, c) && c.unusableRaw == nil) || check(c)
	}
}

// compileValue returns a reader for the value that the condition checks.
func (r *requirement) compileValue(b *compiler) textReader {
	value := r.value.compile(b)
	if len(r.or) == 0 {
		return value
	}
	readings := []textReader{value}
	skipsUnusable := b.skipsUnusable
	for _, t := range r.or {
		readings = append(readings, t.compile(b))
	}
	return func(c *requestState) (string, bool) {
		for _, read := range readings {
			c.unusableRaw = nil
			text, ok := read(c)
			if ok && text != "" {
				return text, true
			}
			if c.unusableRaw != nil && !skipsUnusable {
				break // another parser may find a value here
			}
		}
		return "", false
	}
}

func (r *requirement) compileCheck(b *compiler) func(*requestState) bool {
	value := r.compileValue(b)
	is := func(condition func(text string) bool) func(*requestState) bool {
		return func(c *requestState) bool {
			text, ok := value(c)
			return ok && condition(text)
		}
	}
	switch {
	case r.equals != nil:
		equals := r.equals.compile(b)
		return func(c *requestState) bool {
			a, ok := value(c)
			b, too := equals(c)
			return ok && too && constantTimeEqual(a, b)
		}
	case r.outside != nil:
		outside := r.outside.compile(b)
		return func(c *requestState) bool {
			part, hasPart := value(c)
			whole, hasWhole := outside(c)
			return hasPart && hasWhole && !mentions(whole, part)
		}
	case r.matches != nil:
		return is(r.matches.MatchString)
	case r.present == "true":
		return is(func(text string) bool { return strings.TrimSpace(text) != "" })
	case r.present == "false":
		return func(c *requestState) bool {
			c.unusableRaw = nil
			text, ok := value(c)
			return (!ok && c.unusableRaw == nil) || (ok && strings.TrimSpace(text) == "")
		}
	case r.amongOf != nil && r.amongOf.kind == inConfig && len(b.config[r.amongOf.name]) == 0:
		return func(*requestState) bool { return true }
	case r.amongOf != nil || r.among != nil:
		words := r.among
		if r.amongOf != nil {
			words = slices.Concat(b.config[r.amongOf.name], b.named[r.amongOf.name])
		}
		return is(func(text string) bool {
			return slices.ContainsFunc(words, func(word string) bool { return constantTimeEqual(word, text) })
		})
	}
	if r.apart != nil {
		return is(func(text string) bool { return !slices.Contains(r.apart, text) })
	}
	return is(func(text string) bool { return !strings.Contains(text, r.without) })
}

// mentions reports whether the text contains the value in any case. It ignores quotes around the value.
func mentions(text, value string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(strings.Trim(value, `"`)))
}

// constantTimeEqual compares in constant time, because one of the texts may be a secret.
func constantTimeEqual(a, b string) bool {
	return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}

// all reports whether every condition is true.
func all(conditions []func(*requestState) bool, c *requestState) bool {
	for _, isMet := range conditions {
		if !isMet(c) {
			return false
		}
	}
	return true
}

func compileAll(b *compiler, requirements []requirement) []func(*requestState) bool {
	conditions := make([]func(*requestState) bool, len(requirements))
	for i, r := range requirements {
		conditions[i] = r.compile(b)
	}
	return conditions
}

// placesOf returns all places that the conditions depend on.
func placesOf(conditions []requirement) []place {
	var places []place
	for _, r := range conditions {
		places = append(places, placesOf(r.when)...)
		for _, t := range append([]template{r.value, r.equals, r.outside}, r.or...) {
			places = append(places, t.places()...)
		}
	}
	return places
}

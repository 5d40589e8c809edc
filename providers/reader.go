package providers

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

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
	return r.opensAll(key) || slices.ContainsFunc(r.open,
		func(open string) bool { return strings.HasPrefix(open, key+".") })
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

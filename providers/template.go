package providers

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// template is a text with places in it.
type template []part

// part is a literal text, a place, or an optional template in double brackets. A template's first part may be a head.
type part struct {
	text     string
	place    place
	optional template
	head     *head
}

// head has the options that apply to a whole template.
type head struct {
	when  []requirement // the template has a value only if these are true
	apart template      // distinguishes messages with the same id
}

func (p part) isPlace() bool { return p.place.kind != "" }

// parseTemplate reads text with {places} and [[parts with {places}]]. {{ and }} are braces.
func parseTemplate(text string, allowed []placeKind) (template, error) {
	if text == "" {
		return nil, errors.New("is empty")
	}
	var t template
	var literal strings.Builder
	flush := func() {
		if literal.Len() > 0 {
			t = append(t, part{text: literal.String()})
			literal.Reset()
		}
	}
	for rest := text; rest != ""; {
		switch {
		case strings.HasPrefix(rest, "{{"), strings.HasPrefix(rest, "}}"):
			literal.WriteByte(rest[0])
			rest = rest[2:]
		case strings.HasPrefix(rest, "[["):
			inside, after, closed := strings.Cut(rest[2:], "]]")
			if !closed {
				return nil, errors.New("has a [[ without its ]]")
			}
			optional, err := parseTemplate(inside, allowed)
			if err != nil {
				return nil, err
			}
			if !optional.has(func(place) bool { return true }) {
				return nil, fmt.Errorf("[[%s]] must contain a place", inside)
			}
			flush()
			t = append(t, part{optional: optional})
			rest = after
		case rest[0] == '{':
			inside, after, closed := strings.Cut(rest[1:], "}")
			if !closed {
				return nil, errors.New("has a { without its }")
			}
			p, err := parsePlace(inside, allowed)
			if err != nil {
				return nil, fmt.Errorf("{%s}: %w", inside, err)
			}
			flush()
			t = append(t, part{place: p})
			rest = after
		case rest[0] == '}':
			return nil, errors.New("has a } without its {")
		default:
			literal.WriteByte(rest[0])
			rest = rest[1:]
		}
	}
	flush()
	return t, nil
}

// String returns the template as a sheet writes it, except that literal braces are not doubled.
func (t template) String() string {
	var text strings.Builder
	for _, p := range t {
		switch {
		case p.text != "":
			text.WriteString(p.text)
		case p.optional != nil:
			fmt.Fprintf(&text, "[[%s]]", p.optional)
		case p.isPlace():
			fmt.Fprintf(&text, "{%s}", p.place)
		}
	}
	return text.String()
}

// has reports whether one of the template's places satisfies the condition.
func (t template) has(condition func(place) bool) bool {
	return slices.ContainsFunc(t, func(p part) bool {
		return (p.isPlace() && condition(p.place)) || p.optional.has(condition)
	})
}

// compile returns a reader for the template.
func (t template) compile(b *compiler) textReader {
	readings := make([]textReader, len(t))
	for i, part := range t {
		readings[i] = part.compile(b)
	}
	return join(readings)
}

func (p part) compile(b *compiler) textReader {
	switch {
	case p.text != "":
		return func(*requestState) (string, bool) { return p.text, true }
	case p.optional != nil:
		read := p.optional.compile(b)
		return func(c *requestState) (string, bool) {
			c.unusableRaw = nil
			text, ok := read(c)
			if !ok {
				// An unusable value doesn't count as missing: another parser may find an unsigned value there.
				return "", c.unusableRaw == nil
			}
			return text, true
		}
	case p.head != nil:
		conditions := compileAll(b, p.head.when)
		return func(c *requestState) (string, bool) {
			ok := all(conditions, c)
			if ok {
				c.unusableRaw = nil // a condition may have read an unusable value
			}
			return "", ok
		}
	}
	return p.place.compile(b)
}

// compileKey is like compile, for a template whose text identifies a message. Equal texts must come from equal parts.
// The template therefore has no value in these cases:
//   - It is a single boolean, which unrelated messages share.
//   - A place contains only white space.
//   - A place contains the separator that follows it: "a:b" and "c" would equal "a" and "b:c".
func (t template) compileKey(b *compiler) textReader {
	readings := make([]textReader, len(t))
	alone := len(t) == 1 || (len(t) == 2 && t[0].head != nil)
	for i, part := range t {
		read := part.compile(b)
		readings[i] = read
		if alone && part.place.kind == inJSON {
			slot := b.wanted.add(part.place.path)
			readings[i] = func(c *requestState) (string, bool) {
				if v := c.json(&b.wanted, slot); v.kind == valueBool {
					return c.unusable(flawBoolean, v.raw)
				}
				return read(c)
			}
		}
		if part.isPlace() && len(t) > 1 { // usable checks a template with a single place
			plain := readings[i]
			last := i+1 == len(t)
			readings[i] = func(c *requestState) (string, bool) {
				text, ok := plain(c)
				switch {
				case !ok || strings.TrimSpace(text) == "":
					return "", false
				case !last && strings.Contains(text, t[i+1].text):
					return c.unusable(flawSeparator, []byte(text))
				}
				return text, true
			}
		}
	}
	return join(readings)
}

// identifies returns an error if the template can't distinguish messages.
func (t template) identifies() error {
	if !t.has(func(place) bool { return true }) {
		return errors.New("must contain a place: with a fixed text, all messages would get the same value")
	}
	for i, part := range t {
		if part.place.kind == ofFields &&
			!slices.ContainsFunc(part.place.fields, func(f keyField) bool { return !f.optional }) {
			return errors.New("needs a required field; otherwise all messages without these fields get the same value")
		}
		if part.optional != nil {
			return errors.New("can't have an optional part: different requests could get the same value")
		}
		if part.isPlace() && i+1 < len(t) && t[i+1].text == "" {
			return errors.New("needs a separator between two places; otherwise different requests can get the same value")
		}
	}
	return nil
}

// join concatenates the readers' texts. The result has no value if any reader has none.
func join(readings []textReader) textReader {
	if len(readings) == 1 {
		return readings[0]
	}
	return func(c *requestState) (string, bool) {
		var text strings.Builder
		for i, read := range readings {
			s, ok := read(c)
			if !ok {
				c.clearIfOthersMissing(readings[i+1:])
				return "", false
			}
			text.WriteString(s)
		}
		return text.String(), true
	}
}

// signedWriter writes signed bytes. It reports false if a part is missing.
type signedWriter func(*requestState, io.Writer) bool

// compileSigned returns a writer for the signed bytes.
func (t template) compileSigned(b *compiler) signedWriter {
	writings := make([]signedWriter, len(t))
	for i, part := range t {
		switch {
		case part.text != "":
			text := []byte(part.text)
			writings[i] = func(_ *requestState, w io.Writer) bool { return write(w, text) }
		case part.isPlace() && part.place.kind == inBody:
			writings[i] = func(c *requestState, w io.Writer) bool { return write(w, c.body) }
		default:
			read := part.compile(b)
			writings[i] = func(c *requestState, w io.Writer) bool {
				text, ok := read(c)
				if !ok {
					return false
				}
				c.scratch = append(c.scratch[:0], text...)
				return write(w, c.scratch)
			}
		}
	}
	return func(c *requestState, w io.Writer) bool {
		for _, write := range writings {
			if !write(c, w) {
				return false
			}
		}
		return true
	}
}

// write writes to a hash or a buffer, which never fail.
func write(w io.Writer, p []byte) bool {
	_, err := w.Write(p)
	return err == nil
}

// places returns all places that a template depends on.
func (t template) places() []place {
	var places []place
	for _, part := range t {
		if part.isPlace() {
			places = append(places, part.place)
		}
		places = append(places, part.optional.places()...)
		if part.head != nil {
			places = append(places, part.head.apart.places()...)
			places = append(places, placesOf(part.head.when)...)
		}
	}
	return places
}

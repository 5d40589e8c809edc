package providers

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash"
	"slices"
	"strings"
)

// A place is unusable if it has content that is not a single valid text: an array, a repeated name, an unpaired
// surrogate. That is different from a missing place. Two messages that differ only in such content are different
// messages, so the raw bytes become part of their ids, and a key doesn't fall back to another place.

// isNothing reports whether the value is missing, null, or an empty string, object or array.
func (v value) isNothing() bool {
	switch v.kind {
	case valueMissing, valueNull:
		return true
	case valueObject, valueArray:
		return len(bytes.TrimSpace(v.raw[1:len(v.raw)-1])) == 0
	case valueString:
		return len(v.raw) == 0
	}
	return false
}

// unclear records that the current place has unusable content, and returns no value.
func (c *call) unclear(why flaw, raw []byte) (string, bool) {
	c.flaw = why
	if c.doubt = raw; raw == nil {
		c.doubt = []byte{}
	}
	return "", false
}

// weigh clears the record of an unusable value if one of the other parts is missing. The whole template is then
// missing, regardless of that value.
func (c *call) weigh(others []reading) {
	doubt, why := c.doubt, c.flaw
	for _, read := range others {
		if doubt == nil {
			return
		}
		c.doubt = nil
		if _, ok := read(c); !ok && c.doubt == nil {
			return
		}
	}
	c.doubt, c.flaw = doubt, why
}

// textOf returns the text of a document's value.
func (c *call) textOf(v value, doc []byte, valid bool) (string, bool) {
	if len(v.raw) > 0 && len(v.raw) == len(c.readRaw) && &v.raw[0] == &c.readRaw[0] {
		return c.readText, true // the same value is often read twice in a row
	}
	text, ok := v.text()
	switch {
	case ok && text != "":
		c.readRaw, c.readText = v.raw, text
		return text, true
	case v.kind == valueAmbiguous:
		return c.unclear(flawTwice, doc) // other parsers may pick either value
	case !valid && opensJSON(doc):
		return c.unclear(flawUnreadable, doc)
	case v.isNothing():
		return "", false
	case v.kind == valueString:
		return c.unclear(flawNoText, v.raw)
	}
	return c.unclear(flawCompound, v.raw)
}

// opensJSON reports whether the document starts like an object or an array.
func opensJSON(doc []byte) bool {
	doc = bytes.TrimLeft(withoutMark(doc), " \t\r\n")
	return len(doc) > 0 && (doc[0] == '{' || doc[0] == '[')
}

// only is like the function only, but records a repeated name as unusable.
func (c *call) only(texts []string) (string, bool) {
	text, ok := only(texts)
	if !ok && slices.ContainsFunc(texts, func(text string) bool { return text != "" }) {
		return c.unclear(flawTwice, []byte(strings.Join(texts, "\x00")))
	}
	return text, ok
}

// idChoice is one of the templates for a message's id.
type idChoice struct {
	text    string // as written in the sheet
	read    reading
	apart   reading // distinguishes messages with the same id; may be nil
	derived bool    // inboxd computes the id
	whole   bool    // different bodies always get different ids
	inBody  bool    // all its places are in the body
	raw     func(c *call, to hash.Hash)
}

func (b *build) idChoice(t template) idChoice {
	choice := idChoice{
		text: t.String(), read: t.compileKey(b), derived: t.has(place.isDerived),
		whole: t.has(func(p place) bool { return p.kind == isFresh || p.kind == ofSHA256 && p.of.kind == inBody }),
	}
	places := t.places()
	choice.inBody = !slices.ContainsFunc(places, func(p place) bool {
		return !p.isOfBody() || p.kind == inPayload && !b.payload.in.isOfBody()
	})
	choice.raw = b.compileRaw(places)
	if head := t[0].head; head != nil && head.apart != nil {
		choice.apart = head.apart.compileKey(b)
	}
	return choice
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

// placesOf returns all places that the conditions depend on.
func placesOf(conditions []requirement) []place {
	var places []place
	for _, r := range conditions {
		places = append(places, placesOf(r.when)...)
		for _, t := range append([]template{r.value, r.equals}, r.or...) {
			places = append(places, t.places()...)
		}
	}
	return places
}

// readWhole reads the id, including its apart suffix.
func (choice *idChoice) readWhole(c *call) (id, apart string, ok bool) {
	if id, ok = choice.read(c); ok && choice.apart != nil {
		if apart, ok = choice.apart(c); ok {
			apart = "~" + apart
			id += apart
		}
	}
	return id, apart, ok
}

// messageID returns a message's id, and the id's suffix that distinguishes messages with the same provider id.
func (i *identity) messageID(c *call) (id, apart string, derived bool) {
	var doubtful []*idChoice
	for n := range i.id {
		choice := &i.id[n]
		c.doubt = nil
		id, apart, ok := choice.readWhole(c)
		switch {
		case !ok && c.doubt == nil, ok && strings.TrimSpace(id) == "":
		case !ok, !usable(id):
			doubtful = append(doubtful, choice)
			c.remark("message_id: %s %s, so it was not used", choice.text, c.whyUnusable(id, ok))
		case len(doubtful) == 0, choice.whole && !slices.ContainsFunc(doubtful, func(d *idChoice) bool { return !d.inBody }):
			return id, apart, choice.derived || apart != ""
		default:
			// An earlier choice was unusable, and unrelated messages may share this text. So hash both.
			h := sha256.New()
			for _, d := range doubtful {
				d.raw(c, h)
			}
			h.Write([]byte(id))
			return rawID(h), "", true
		}
	}
	return "", "", false
}

// rawID formats the hash of raw request bytes as an id.
func rawID(h hash.Hash) string { return "raw:" + hex.EncodeToString(h.Sum(nil)) }

// compileRaw returns a function that hashes the content of the places. Different content never gives the same input.
func (b *build) compileRaw(places []place) func(c *call, to hash.Hash) {
	var readings []reading
	for _, p := range places {
		if p.kind != ofFields {
			readings = append(readings, b.withParents(p))
			continue
		}
		for _, f := range p.fields {
			readings = append(readings, b.withParents(f.place))
		}
	}
	return func(c *call, to hash.Hash) {
		for _, read := range readings {
			c.doubt = nil
			text, ok := read(c)
			kind, raw := byte('t'), []byte(text)
			if !ok {
				kind, raw = 'm', nil
				if c.doubt != nil {
					kind, raw = 'u', c.doubt
				}
			}
			to.Write(binary.BigEndian.AppendUint64([]byte{kind}, uint64(len(raw))))
			to.Write(raw)
		}
	}
}

// withParents returns a reader for a place in the body. The place is also unusable if a parent has an unexpected type.
// Vendors sometimes send an object's id instead of the object, or one element instead of an array.
func (b *build) withParents(p place) reading {
	read := p.compile(b)
	if p.kind != inJSON {
		return read
	}
	type parent struct {
		slot int
		kind valueKind
	}
	var parents []parent
	for i, step := range p.path {
		kind := valueObject
		if step.index >= 0 {
			kind = valueArray
		}
		parents = append(parents, parent{b.wanted.add(p.path[:i]), kind})
	}
	return func(c *call) (string, bool) {
		text, ok := read(c)
		if ok || c.doubt != nil {
			return text, ok
		}
		for _, parent := range parents {
			if v := c.json(&b.wanted, parent.slot); v.kind != parent.kind && !v.isNothing() {
				return c.unclear(flawParent, v.raw)
			}
		}
		return "", false
	}
}

// compileFields returns a reader for the hash of several texts. They are joined with line feeds, so they must not
// contain any: otherwise "a\nb", "c" and "a", "b\nc" would have the same hash.
func compileFields(b *build, fields []keyField) reading {
	readings := make([]reading, len(fields))
	places := make([]place, len(fields))
	for i, f := range fields {
		if readings[i], places[i] = f.place.compile(b), f.place; f.optional {
			readings[i] = b.withParents(f.place)
		}
	}
	raw := b.compileRaw(places)
	required := make([][]reading, len(fields)) // the required fields after each field
	for i := len(fields) - 1; i > 0; i-- {
		if required[i-1] = required[i]; !fields[i].optional {
			required[i-1] = append(slices.Clone(required[i]), readings[i])
		}
	}
	return func(c *call) (string, bool) {
		h := sha256.New()
		unclear := false
		for i, read := range readings {
			c.doubt = nil
			text, ok := read(c)
			if strings.TrimSpace(text) == "" {
				text, ok = "", false
			}
			if strings.Contains(text, "\n") {
				text, ok = c.unclear(flawLineFeed, []byte(text))
			}
			if !ok && !fields[i].optional {
				c.weigh(required[i])
				return "", false
			}
			unclear = unclear || c.doubt != nil
			if i > 0 {
				h.Write([]byte{'\n'})
			}
			h.Write([]byte(text))
		}
		if unclear {
			all := sha256.New() // a separate hash, so that h stays on the stack
			raw(c, all)
			return rawID(all), true
		}
		return "fields:" + hex.EncodeToString(h.Sum(nil)), true
	}
}

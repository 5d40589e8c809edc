package providers

import (
	"bytes"
	"slices"
	"strings"
)

// A place is unusable if it has content that is not a single valid text: an array, a repeated name, an unpaired
// surrogate. That is different from a missing place. Two messages that differ only in such content are different
// messages, so the raw bytes become part of their ids, and a key doesn't fall back to another place.

// isEmpty reports whether the value is missing, null, or an empty string, object or array.
func (v value) isEmpty() bool {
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

// unusable records that the current place has unusable content, and returns no value.
func (c *requestState) unusable(why flaw, raw []byte) (string, bool) {
	c.flaw = why
	c.unusableRaw = raw
	if raw == nil {
		c.unusableRaw = []byte{}
	}
	return "", false
}

// clearIfOthersMissing clears the record of an unusable value if one of the other parts is missing. The whole template
// is then missing, regardless of that value.
func (c *requestState) clearIfOthersMissing(others []textReader) {
	raw, why := c.unusableRaw, c.flaw
	for _, read := range others {
		if raw == nil {
			return
		}
		c.unusableRaw = nil
		if _, ok := read(c); !ok && c.unusableRaw == nil {
			return
		}
	}
	c.unusableRaw = raw
	c.flaw = why
}

// textOf returns the text of a document's value.
func (c *requestState) textOf(v value, doc []byte, valid bool) (string, bool) {
	if len(v.raw) > 0 && len(v.raw) == len(c.readRaw) && &v.raw[0] == &c.readRaw[0] {
		return c.readText, true // the same value is often read twice in a row
	}
	text, ok := v.text()
	switch {
	case ok && text != "":
		c.readRaw = v.raw
		c.readText = text
		return text, true
	case v.kind == valueAmbiguous:
		return c.unusable(flawTwice, doc) // other parsers may pick either value
	case !valid && opensJSON(doc):
		return c.unusable(flawUnreadable, doc)
	case v.isEmpty():
		return "", false
	case v.kind == valueString:
		return c.unusable(flawNoText, v.raw)
	}
	return c.unusable(flawCompound, v.raw)
}

// opensJSON reports whether the document starts like an object or an array.
func opensJSON(doc []byte) bool {
	doc = bytes.TrimLeft(trimBOM(doc), " \t\r\n")
	return len(doc) > 0 && (doc[0] == '{' || doc[0] == '[')
}

// only is like the function only, but records a repeated name as unusable.
func (c *requestState) only(texts []string) (string, bool) {
	text, ok := only(texts)
	if !ok && slices.ContainsFunc(texts, func(text string) bool { return text != "" }) {
		return c.unusable(flawTwice, []byte(strings.Join(texts, "\x00")))
	}
	return text, ok
}

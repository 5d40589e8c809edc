package providers

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// This file computes an id or a key from a list of fields.

// fieldReader reads one field of the list.
type fieldReader struct {
	read          textReader
	optional      bool
	laterRequired []textReader // the required fields after this one, last first
}

// compileFields returns a reader for the hash of several texts.
func compileFields(b *compiler, fields []keyField) textReader {
	readers := make([]fieldReader, len(fields))
	places := make([]place, len(fields))
	for i, f := range fields {
		places[i] = f.place
		readers[i] = fieldReader{read: f.place.compile(b), optional: f.optional}
		if f.optional {
			readers[i].read = b.withParents(f.place)
		}
	}
	var required []textReader
	for i := len(readers) - 1; i >= 0; i-- {
		readers[i].laterRequired = required
		if !readers[i].optional {
			required = append(required, readers[i].read)
		}
	}
	raw := b.compileRaw(places)
	return func(c *requestState) (string, bool) { return hashFields(c, readers, raw) }
}

// hashFields has no result unless all required fields have a text. If an optional field is unusable, it hashes the raw
// content of all fields instead of their texts.
func hashFields(c *requestState, fields []fieldReader, raw rawHasher) (string, bool) {
	h := sha256.New()
	anyUnusable := false
	for i, f := range fields {
		text, ok := f.readLine(c)
		if !ok && !f.optional {
			c.clearIfOthersMissing(f.laterRequired)
			return "", false
		}
		if c.unusableRaw != nil {
			anyUnusable = true
		}
		if i > 0 {
			h.Write([]byte{'\n'})
		}
		h.Write([]byte(text))
	}
	if anyUnusable {
		return raw.id(c), true
	}
	return "fields:" + hex.EncodeToString(h.Sum(nil)), true
}

// readLine reads the field's text. The texts are joined with line feeds, so they must not contain any: otherwise
// "a\nb", "c" and "a", "b\nc" would have the same hash.
func (f fieldReader) readLine(c *requestState) (string, bool) {
	c.unusableRaw = nil
	text, ok := f.read(c)
	switch {
	case isBlankText(text):
		return "", false
	case strings.Contains(text, "\n"):
		return c.unusable(flawLineFeed, []byte(text))
	}
	return text, ok
}

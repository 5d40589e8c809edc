package providers

import (
	"bytes"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file reads a message's keys, such as its ordering key.

// firstKey returns a reader for the first template that has a value. A text that can't be stored is replaced by its
// hash. An unusable value ends the search, because later choices are less specific and may be equal for unrelated
// messages.
func firstKey(b *compiler, name string, templates []template) textReader {
	keys := make([]keyReader, len(templates))
	for i, t := range templates {
		keys[i] = compileOneKey(b, name, t)
	}
	return func(c *requestState) (string, bool) {
		for _, read := range keys {
			if key, final := read(c); final {
				return key, key != ""
			}
		}
		return "", false
	}
}

// keyReader reads one template of a key. final means that later templates must not be tried, even if key is "".
type keyReader func(*requestState) (key string, final bool)

func compileOneKey(b *compiler, name string, t template) keyReader {
	read := t.compileKey(b)
	raw := b.compileRaw(t.places())
	isOneJSONValue := len(t) == 1 && t[0].place.kind == inJSON
	return func(c *requestState) (string, bool) {
		c.unusableRaw = nil
		text, ok := read(c)
		found := c.classify(text, ok)
		switch {
		case found == contentUsable:
			return text, true
		case found == contentMissing:
			return "", false
		case found == contentFlawed && !c.flaw.isOfText():
			c.remark("%s: %s %s, so the message has no such key", name, t, c.flaw)
			return "", true
		}
		c.remark("%s: %s %s, so it is stored with a hash", name, t, c.whyUnusable(text, ok))
		switch {
		case found == contentUnstorable:
			return inbox.StoredKey(text), true
		case isOneJSONValue && isUnescapedBinary(c.unusableRaw):
			return inbox.StoredKey(string(c.unusableRaw)), true // the same key as for these bytes in a header
		default:
			return raw.id(c), true
		}
	}
}

// isUnescapedBinary reports whether the content of a JSON string is not UTF-8, and has no escape sequence.
func isUnescapedBinary(raw []byte) bool {
	return !utf8.Valid(raw) && !bytes.Contains(raw, []byte(`\`))
}

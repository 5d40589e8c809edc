package providers

import (
	"bytes"
	"crypto/sha256"
	"strings"
	"unicode/utf8"

	"github.com/inboxd/inboxd/inbox"
)

// usable reports whether the text can be stored unchanged. An id or type is never truncated or repaired, because that
// could make two different values equal.
func usable(text string) bool {
	return inbox.WhyUnstorable(text) == "" && strings.TrimSpace(text) != ""
}

// firstType returns a reader for the first template that has a usable value.
func firstType(b *build, templates []template) reading {
	readings := make([]reading, len(templates))
	for i, t := range templates {
		readings[i] = t.compile(b)
	}
	return func(c *call) (string, bool) {
		for i, read := range readings {
			c.doubt = nil
			text, ok := read(c)
			switch {
			case ok && usable(text):
				return text, true
			case ok && strings.TrimSpace(text) != "", !ok && c.doubt != nil && c.flaw == flawNoText:
				c.remark("message_type: %s %s, so it was not used", templates[i], c.whyUnusable(text, ok))
			}
		}
		return "", false
	}
}

// firstKey returns a reader for the first template that has a value. A text that can't be stored is replaced by its
// hash. An unusable value ends the search, because later choices are less specific and may be equal for unrelated
// messages.
func firstKey(b *build, name string, templates []template) reading {
	keys := make([]func(*call) (key string, final bool), len(templates))
	for i, t := range templates {
		keys[i] = compileOneKey(b, name, t)
	}
	return func(c *call) (string, bool) {
		for _, read := range keys {
			if key, final := read(c); final {
				return key, key != ""
			}
		}
		return "", false
	}
}

func compileOneKey(b *build, name string, t template) func(*call) (key string, final bool) {
	read, raw := t.compileKey(b), b.compileRaw(t.places())
	return func(c *call) (string, bool) {
		c.doubt = nil
		text, ok := read(c)
		switch {
		case ok && usable(text):
			return text, true
		case ok && strings.TrimSpace(text) == "", !ok && c.doubt == nil:
			return "", false
		case !ok && !c.flaw.isOfText():
			c.remark("%s: %s %s, so the message has no such key", name, t, c.flaw)
			return "", true
		}
		c.remark("%s: %s %s, so it is stored with a hash", name, t, c.whyUnusable(text, ok))
		switch {
		case ok:
			return inbox.StoredKey(text), true
		case len(t) == 1 && t[0].place.kind == inJSON && !utf8.Valid(c.doubt) && !bytes.Contains(c.doubt, []byte(`\`)):
			return inbox.StoredKey(string(c.doubt)), true // the same key as for these bytes in a header
		}
		h := sha256.New()
		raw(c, h)
		return rawID(h), true
	}
}

package providers

import (
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// identity reads a message's id, type, keys and time.
type identity struct {
	id       []idChoice
	kind     textReader
	order    textReader
	bizKey   textReader
	occurred func(*requestState) time.Time
	own      func(*requestState) bool // whether a different body with a known id is a new message; nil means never
	compared func(body []byte) []byte // the part of a body to compare; nil compares all of it
	typeRule *messagetype.Rule        // nil if the type depends on no header
	unhashed *identity                // reads the id of earlier releases if that contains a secret; otherwise nil

	itemTypes *itemTypes // nil if a message has no items
}

func (s identitySpec) compile(b *compiler) *identity {
	i := &identity{
		kind:     firstType(b, s.messageType),
		order:    s.compileStoredKey(b),
		bizKey:   firstKey(b, "biz_key", s.bizKey.from),
		occurred: s.eventTime.compile(b),
	}
	if s.duplicate != nil {
		i.own, i.compared = s.duplicate.compile(b)
	}
	for _, t := range s.messageID {
		i.id = append(i.id, b.idChoice(t))
	}
	return i
}

// usable reports whether the text can be stored unchanged. An id or type is never truncated or repaired, because that
// could make two different values equal.
func usable(text string) bool {
	return inbox.WhyUnstorable(text) == "" && !isBlankText(text)
}

func isBlankText(text string) bool { return strings.TrimSpace(text) == "" }

// content classifies what a template has found in a request.
type content int

const (
	contentMissing    content = iota // nothing, or only white space
	contentUsable                    // a text that can be stored unchanged
	contentUnstorable                // a text that can't
	contentFlawed                    // no single valid text; requestState has the flaw and the raw bytes
)

// classify takes the result of a textReader. The caller must clear c.unusableRaw before it calls the reader.
func (c *requestState) classify(text string, ok bool) content {
	switch {
	case !ok && c.unusableRaw != nil:
		return contentFlawed
	case !ok, isBlankText(text):
		return contentMissing
	case inbox.WhyUnstorable(text) != "":
		return contentUnstorable
	default:
		return contentUsable
	}
}

// firstType returns a reader for the first template that has a usable value.
func firstType(b *compiler, templates []template) textReader {
	readings := make([]textReader, len(templates))
	for i, t := range templates {
		readings[i] = t.compile(b)
	}
	return func(c *requestState) (string, bool) {
		for i, read := range readings {
			c.unusableRaw = nil
			text, ok := read(c)
			found := c.classify(text, ok)
			if found == contentUsable {
				return text, true
			}
			invalidText := found == contentFlawed && c.flaw == flawNoText
			if found == contentUnstorable || invalidText {
				c.remark("message_type: %s %s, so it was not used", templates[i], c.whyUnusable(text, ok))
			}
		}
		return "", false
	}
}

package browse

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/document"
)

// textTimeout limits the search of one body. It is well below the time limit of an erasure's step, which would
// otherwise be repeated forever.
const textTimeout = 10 * time.Second

// TextSearch looks for a text in messages, for a search or an erasure. It notes the messages that it can't search
// completely. It is not safe for concurrent use.
type TextSearch struct {
	finder     document.Finder
	isAdmin    bool
	unsearched []int  // the positions of the messages that weren't searched completely
	detail     string // describes the first of them

	excerpts map[int64]Excerpt // nil unless KeepExcerpts was called
	latest   Excerpt           // of the latest text that matched
}

// NewTextSearch prepares a search for text. Only an admin's search covers the envelope of a batch's item, because a
// series of searches would reveal a credential in it.
func NewTextSearch(text string, isAdmin bool) *TextSearch {
	prepared := inbox.NewText(text)
	match := func(text []byte) bool { return prepared.In(&inbox.Message{Body: text}, "") }
	return &TextSearch{finder: document.Finder{Match: match, Text: text, Timeout: textTimeout}, isAdmin: isAdmin}
}

// Candidate is a message or a quarantined request in which a TextSearch looks.
type Candidate struct {
	*inbox.Message
	Kind     string // names it in a report: "message" or "quarantined request"
	Position int    // among all that the caller has examined, starting at 1
	// Signature returns the name of the source's signature header, which isn't searched, or "". It is called only if the
	// headers have the text.
	Signature func() string
	// ReadEvent returns the event in the body, like providers.Catalog.ReadEvent. It is called only for an encrypted event.
	ReadEvent func(contentType string, body []byte) (any, error)
}

// In reports whether the text is in the body, the query or a header that isn't secret.
func (s *TextSearch) In(c Candidate) bool {
	if part := s.inHead(c); part != "" {
		return s.found(c, part)
	}
	contentType := c.ContentType
	if contentType == "" { // a quarantined request has it among its headers
		for name, value := range c.Headers.All() {
			if strings.EqualFold(name, "Content-Type") {
				contentType = value
			}
		}
	}
	found, err := s.finder.Find(c.Body, contentType)
	if !found && bytes.Contains(c.Body, encryptedMark) && bytes.Contains(c.Body, []byte(`"ciphertext"`)) {
		if event, failure := c.ReadEvent(contentType, c.Body); failure != nil || isEncrypted(event) {
			err = errEncrypted
		} else {
			found = s.has(appendEvent(nil, event))
			// The API doesn't show the decrypted event.
			s.latest.Before = ""
			s.latest.After = ""
		}
	}
	if !found && err != nil {
		s.unsearched = append(s.unsearched, c.Position)
		s.detail = cmp.Or(s.detail, fmt.Sprintf("%s %s %s", c.Kind, inbox.FormatMessage(c.ID), err))
	}
	return found && s.found(c, "body")
}

// inHead returns the part other than the body that has the text, or "".
func (s *TextSearch) inHead(c Candidate) string {
	if s.has([]byte("Content-Type: " + c.ContentType)) {
		return "header"
	}
	// Telling which headers are secret takes longer than searching all of them.
	anywhere := s.finder
	anywhere.Whole = nil
	if found, _ := anywhere.Find(c.Headers, ""); !found {
		return ""
	}
	var shown inbox.Headers
	for name, value := range c.Headers.Shown(c.Signature()).All() {
		shown = shown.Append(name, value)
	}
	switch {
	case s.has(shown):
		return "header"
	case s.has([]byte(c.Headers.Path())):
		return "path"
	case s.has([]byte(c.Headers.Query())):
		return "query"
	case s.isAdmin && s.has([]byte(c.Headers.Envelope())):
		return "envelope"
	}
	return ""
}

// has searches something else than a body, and so reports no failure.
func (s *TextSearch) has(text []byte) bool {
	found, _ := s.finder.Find(text, "")
	return found
}

// encryptedMark is the algorithm that WeChat Pay names beside an encrypted event. No other scheme encrypts events.
var encryptedMark = []byte(`"AEAD_AES_256_GCM"`)

var errEncrypted = errors.New("is encrypted, and its source has no key for it")

// isEncrypted reports whether an event is still WeChat Pay's notification, as it is at a source of another provider.
func isEncrypted(event any) bool {
	notification, ok := event.(document.JSON)
	if !ok {
		return false
	}
	for name, resource := range notification.Children() {
		for inner := range resource.Children() {
			if name == `"resource"` && inner == `"ciphertext"` {
				return true
			}
		}
	}
	return false
}

// appendEvent writes an event much like JSON, so that a text with a field's name matches too.
func appendEvent(to []byte, event any) []byte {
	switch event := event.(type) {
	case document.JSON:
		return append(to, event.Text()...)
	case map[string]any:
		to = append(to, '{')
		for name, value := range event {
			to = append(appendEvent(append(to, `"`+name+`":`...), value), ',')
		}
		return append(to, '}')
	case []any:
		to = append(to, '[')
		for _, value := range event {
			to = append(appendEvent(to, value), ',')
		}
		return append(to, ']')
	case string:
		return append(to, `"`+event+`"`...)
	}
	return fmt.Append(to, event)
}

// Unsearched returns how many of the first n positions weren't searched completely and had no match, and a description
// of the first. A page ends before the messages that were examined beyond its last match. s may be nil.
func (s *TextSearch) Unsearched(n int) (count int, detail string) {
	if s != nil {
		count, _ = slices.BinarySearch(s.unsearched, n+1)
	}
	if count == 0 {
		return 0, ""
	}
	return count, s.detail
}

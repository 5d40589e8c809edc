package ingest

import (
	"bytes"
	"net/textproto"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/memo"
	"github.com/inboxd/inboxd/providers"
)

// keepOriginal attaches the producer's original headers and properties to each message that the sheet found in a queue
// message.
func (s *submission) keepOriginal(original *inbox.QueueOriginal, body []byte, items []providers.Item) {
	if original == nil {
		return
	}

	original = withoutCredentials(original, items[0].TokenHeader)
	if len(items) > 1 || !bytes.Equal(items[0].Body, body) {
		// Properties and Content-* headers describe the whole body, so they are wrong for a part of it.
		original = (&inbox.QueueOriginal{Headers: original.Headers}).Without(func(name string) bool {
			return strings.HasPrefix(strings.ToLower(name), "content-")
		})
	}

	var plain, noted inbox.Headers // cached, because most items have the same headers
	for i := range s.messages {
		m := &s.messages[i]
		if i == 0 || !bytes.Equal(m.Headers, plain) {
			plain = m.Headers
			noted = m.Headers.WithOriginal(original)
		}
		m.Headers = noted
	}
}

// withoutCredentials removes the credential headers, which are never stored. secretHeader is the name of the header
// that contains the source's secret, or "".
func withoutCredentials(original *inbox.QueueOriginal, secretHeader string) *inbox.QueueOriginal {
	return original.Without(func(name string) bool {
		isSecret := secretHeader != "" && strings.EqualFold(name, secretHeader)
		return isSecret || isCredential(name)
	})
}

var isCredential = memo.Func(func(name string) bool {
	return inbox.IsCredentialHeader(textproto.CanonicalMIMEHeaderKey(name))
})

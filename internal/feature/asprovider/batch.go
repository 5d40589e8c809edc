package asprovider

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Batch returns the body of a request with only this message, if the message is an item of a batch. source is nil if it
// was deleted.
func (b *Builder) Batch(m *inbox.Message) (body []byte, source *inbox.Source, isItem bool) {
	if m.Headers.IsErased() {
		return nil, nil, false
	}

	snapshot := b.Snapshot()
	source = snapshot.SourceByID(m.SourceID)
	body = m.Body
	if before, after, ok := strings.Cut(m.Headers.Envelope(), "\t"); ok { // this needs neither the sheet nor its secrets
		body = slices.Concat([]byte(before), m.Body, []byte(after))
	} else if signer, _ := b.signer(snapshot, source); signer != nil { // doctor reports secrets that can't be used
		body = signer.Batch(m.Body, "") // only the sheet can tell whether a message without an envelope is an item
	}
	return body, source, len(body) != len(m.Body)
}

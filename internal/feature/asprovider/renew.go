package asprovider

import (
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Renew gives the provider's signature the time now, if it is old. It is for a handler without as_provider, and header
// has the headers of its attempt. It returns the new signatures, which only the app may see. If it can't renew the
// signature for any reason, it changes nothing and returns nil, so the app gets the original.
func (b *Builder) Renew(h *inbox.Handler, m *inbox.Message, header http.Header, now time.Time) (signatures []string) {
	if !Fits(h) {
		return nil
	}

	snapshot := b.Snapshot()
	source := snapshot.SourceByID(m.SourceID)
	if source == nil || !maySign(snapshot, h, source) {
		return nil
	}
	signer, _ := b.signer(snapshot, source) // doctor reports a source whose secrets can't be used
	if signer == nil || !signer.HasOldSignature(header, originalPrefix, now) || !isFromProvider(m, header) {
		return nil
	}

	received := receivedHeader(m)
	r := &providers.ResignRequest{
		URL: source.URL(b.PublicURL, inbox.SourcePath(source.Name), ""), Query: m.Headers.Query(),
		Header: received, Body: m.Body,
	}
	signatures = signer.Renew(r, now)
	if signatures == nil {
		return nil
	}

	changes, ok := forwardedChanges(header, received, r.Header)
	if !ok {
		return nil
	}
	maps.Copy(header, changes)
	return signatures
}

// maySign reports whether the handler subscribes to the source. Only then has an admin of the source chosen its URL.
// The attempt may have an older handler than the snapshot from which the secrets come, so both must subscribe.
func maySign(snapshot *inbox.Snapshot, h *inbox.Handler, source *inbox.Source) bool {
	current := snapshot.Handler(h.ID)
	return current != nil && current.SubscribesTo(source.Name) && h.SubscribesTo(source.Name)
}

// isFromProvider reports whether a secret verified the message on arrival, and it is no test event. A test event has a
// valid signature too, but an operator who is no admin can ask for one.
func isFromProvider(m *inbox.Message, header http.Header) bool {
	isTest := header.Get(originalPrefix+"User-Agent") == inbox.TestUserAgent
	return m.Headers.SecretID() != "" && !isTest
}

// receivedHeader returns the stored headers of a message under the provider's names.
func receivedHeader(m *inbox.Message) http.Header {
	header := http.Header{}
	for name, value := range m.Headers.All() {
		header.Add(name, value)
	}
	if contentType := m.ReceivedType(); contentType != "" {
		header.Set("Content-Type", contentType)
	}
	return header
}

// forwardedChanges returns the headers in which renewed differs from received, under the names that they have in sent.
// ok is false if sent doesn't pass one of them on, so a renewal never adds a header or replaces one of inboxd's.
func forwardedChanges(sent, received, renewed http.Header) (changes http.Header, ok bool) {
	changes = http.Header{}
	for name, values := range renewed {
		original := received[name]
		if slices.Equal(values, original) {
			continue
		}

		if sent[originalPrefix+name] != nil {
			name = originalPrefix + name
		}
		if original == nil || !slices.Equal(sent[name], original) {
			return nil, false
		}
		changes[name] = values
	}
	return changes, true
}

package asprovider

import (
	"fmt"
	"maps"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// pingSource returns the first of the handler's sources whose sheet has a ping, or nil.
func (b *Builder) pingSource(snapshot *inbox.Snapshot, h *inbox.Handler) *inbox.Source {
	for _, source := range snapshot.Sources {
		if !h.SubscribesTo(source.Name) {
			continue
		}
		if scheme, _ := b.Sheets.ResignScheme(source); scheme.HasPing && b.whyWithheld(h, source, scheme.Kind) == "" {
			return source
		}
	}
	return nil
}

// Ping returns the signed ping of one of the sources of a.Handler. It returns nil if none has a ping. A sheet's sample
// is never used, because a signed sample would be a forged payment.
func (b *Builder) Ping(a Attempt) (*Request, error) {
	snapshot := b.Snapshot()
	signer, err := b.signer(snapshot, b.pingSource(snapshot, a.Handler))
	if signer == nil {
		return nil, err
	}
	r := &Request{ResignRequest: *signer.Ping(a.signedURL(), b.Clock())}
	restoreHeaders(a.Header, signer.Headers(&r.ResignRequest))
	maps.Copy(a.Header, r.Header)
	r.Header = a.Header
	r.Query = appendQuery(a.URL.RawQuery, r.Query)
	return r, b.sign(signer, r, a, providers.OriginalRequest{Trusted: true})
}

// DescribePing says how the handler's ping is signed, and what else it lacks.
func (b *Builder) DescribePing(h *inbox.Handler) string {
	text := b.describeSignature(h)
	keepsPath := func(s *inbox.Source) bool { return s.KeepPath && h.SubscribesTo(s.Name) }
	if slices.ContainsFunc(b.Snapshot().Sources, keepsPath) {
		text += " It has no further path, so an app that needs an id there may answer 404."
	}
	return text
}

func (b *Builder) describeSignature(h *inbox.Handler) string {
	if source := b.pingSource(b.Snapshot(), h); source != nil {
		return fmt.Sprintf("The ping is a test event of the provider %s, signed with the secret of the source %s.",
			source.Provider, source.Name)
	}
	return "The ping lacks the provider's signature, because no source of the handler has a harmless event that inboxd " +
		"can sign. An app that checks the signature refuses it."
}

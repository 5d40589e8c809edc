package api

import (
	"context"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

const giveWholeURL = "Give the whole URL, with each *** replaced by its secret"

// checkUnmasked refuses a new URL that was copied from a response, where its secrets are masked.
// An apply may store such a URL, which is then unusable until the whole URL is entered.
func (s *server) checkUnmasked(field, url string) error {
	if inbox.IsMaskedURL(url) && !s.takesMissing {
		return invalid(field, "has *** where a secret was masked. "+giveWholeURL)
	}
	return nil
}

// unmask replaces each *** in a changed URL with the secret from the stored URL. It fails if that would send a secret
// to a new destination. c holds the credentials for the changed URL.
func (s *server) unmask(
	ctx context.Context, field, given string, stored inbox.Secret, c *inbox.Credentials,
) (string, error) {
	if !inbox.IsMaskedURL(given) || stored == "" || isMissing(stored) {
		return given, s.checkUnmasked(field, given)
	}
	whole, ok := inbox.UnmaskURL(given, stored.Reveal(), c)
	if !ok {
		return "", invalid(field, "has ***, but a stored secret can be reused only in the same position, with the same "+
			"scheme, host and port. "+giveWholeURL)
	}
	// Teams can share a host, so a different path is a different destination. For a broker, the query string is part
	// of the destination too.
	before, _, _ := strings.Cut(stored.Reveal(), "?")
	after, _, _ := strings.Cut(whole, "?")
	if !scope(ctx).Everything() && (before != after || inbox.IsQueueURL(whole)) {
		return "", invalid(field, "has ***, but only a token for all sources and handlers can reuse a stored secret for "+
			"another path or queue. "+giveWholeURL)
	}
	return whole, nil
}

// checkSignedURL refuses a changed signed_url with a *** that stands for no stored secret.
func checkSignedURL(before, h *inbox.Handler) error {
	if h.SignedURL == before.SignedURL || !inbox.IsMaskedURL(h.WholeSignedURL()) {
		return nil
	}
	return invalid("signed_url", "has *** where no secret is stored. "+giveWholeURL)
}

// urlChanged reports whether the given URL differs from the masked and the full form of the stored URL, and from that
// with only its random path in clear, as an export of 0.5.0 has it.
func urlChanged(given, masked string, whole inbox.Secret) bool {
	isStillMissing := isMissing(whole) && inbox.IsMaskedURL(given) && inbox.MaskHandlerURL(given, nil) == masked
	isStored := whole != "" && (given == whole.Reveal() || given == inbox.MaskURL(whole.Reveal(), nil))
	return given != masked && !isStored && !isStillMissing
}

// showAnswer returns a handler's stored response as text. An error page may quote the URL, and 0.5.0 has stored those
// with their random paths.
func (s *server) showAnswer(handler int64, body []byte) string {
	text := strings.ToValidUTF8(string(body), "\uFFFD")
	if h := s.cfg.AsProvider.Snapshot().Handler(handler); h != nil && text != "" {
		for _, secret := range inbox.URLSecrets(h.WholeURL(), nil) {
			text = strings.ReplaceAll(text, "/"+secret, "/"+storedSecret)
		}
	}
	return text
}

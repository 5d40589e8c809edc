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

// urlChanged reports whether the given URL differs from both the masked and the full form of the stored URL.
func urlChanged(given, masked string, whole inbox.Secret) bool {
	return given != masked && (whole == "" || given != whole.Reveal())
}

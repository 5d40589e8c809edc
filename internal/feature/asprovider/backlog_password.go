package asprovider

import (
	"crypto/hmac"
	"crypto/sha256"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// An admin takes access away by removing a source from a handler and replacing its password, perhaps in one apply. So
// the backlog gets only a password that the handler had before, at the very URL that had it.

// formerPasswords returns the source with only the passwords that a message may be sent with. If there are none, it
// returns the whole source and the reason.
func (l *loss) formerPasswords(h *inbox.Handler, m *inbox.Message) (_ *inbox.Source, withheld string) {
	known := *l.source
	known.Secrets = nil
	known.SecretInfo = nil
	cause := "its password or token has been replaced"
	for _, info := range l.source.SecretInfo {
		switch {
		case info.Secret.Reference(): // one deployment can change both its value and the handler
			cause = "its password or token is a reference, whose value may be newer"
		case info.AddedAt.Before(l.began), info.ID == m.Headers.SecretID():
			known.Secrets = append(known.Secrets, info.Secret)
			known.SecretInfo = append(known.SecretInfo, info)
		}
	}
	if !l.hasSameURL(h) {
		cause = "a secret in the handler's URL may have changed since"
	} else if len(known.Secrets) > 0 {
		return &known, ""
	}
	return l.source, "the handler has lost the source " + l.source.Name + ", and " + cause +
		". If the app may still have the password or token, add that to the handler's credentials"
}

// hasSameURL compares the secrets in a handler's URL, which Handler.Destination leaves out. They may choose the
// receiver, as at a service that has one path for all its customers.
func (l *loss) hasSameURL(h *inbox.Handler) bool {
	matches := func(key inbox.Secret) bool { return hmac.Equal(urlMAC(h, key), l.urlMAC) }
	return !hasSecretURL(h) || h.UpdatedAt.Before(l.began) || slices.ContainsFunc(h.Secrets, matches)
}

func hasSecretURL(h *inbox.Handler) bool { return inbox.IsMaskedURL(inbox.MaskURL(h.WholeURL(), nil)) }

// urlMAC has a signing secret of the handler as its key, so that a reader of the database can't test guesses.
func urlMAC(h *inbox.Handler, key inbox.Secret) []byte {
	mac := hmac.New(sha256.New, []byte(key.Reveal()))
	mac.Write([]byte(h.WholeURL()))
	return mac.Sum(nil)
}

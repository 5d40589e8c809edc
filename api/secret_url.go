package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
)

// generatePathToken gives a new source a path token if anybody could feed it, and returns that token or "". An apply
// can't show a generated token, so it must get one from its file.
func (s *server) generatePathToken(ctx context.Context, source *inbox.Source, in *NewSource) (string, error) {
	isNamed := or(in.Access, Access{}).PathToken != nil
	if isNamed || !defaults.NeedsPathToken(s.cfg.Catalog, source) {
		return "", nil
	}

	switch {
	case applying(ctx) == nil:
		token := rand.Text()
		return token, setAccess(ctx, source, &Access{PathToken: &token}, time.Time{})
	case or(in.Mock, false):
		return "", nil
	}

	// The source's other mistakes come first: a misspelled variant may need no token.
	if err := s.checkSource(ctx, source); err != nil {
		return "", err
	}
	return "", invalid("access", "is required, because anybody could send events to "+inbox.SourcePath(source.Name)+
		`. For a secret URL, write access: {path_token: "env:NAME"}, and set that variable on the server to 16 or more `+
		`random letters and digits. For an open URL, write access: {path_token: ""}`)
}

// secretURL returns the URL of a source with its path token, or only the path if the server's address is unknown.
func (s *server) secretURL(source *inbox.Source, token string) string {
	path := inbox.SourcePath(source.Name) + "/" + token
	return cmp.Or(source.URL(s.cfg.PublicURL, path, ""), path)
}

func noKeyForPathToken() error {
	refusal := toAPIError(inbox.ErrNoSealingKey)
	refusal.detail = "Anybody could send events to this source, so it needs a secret URL. " + refusal.detail +
		" Or create the source without a path token, so that its URL is open."
	refusal.override = inbox.OverridePathToken
	return refusal
}

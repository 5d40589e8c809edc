package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// generatePathToken gives a new source a path token if anybody could feed it, and returns that token or "".
func (s *server) generatePathToken(ctx context.Context, source *inbox.Source, in *NewSource) (string, error) {
	if namesPathToken(in.Access) || !defaults.NeedsPathToken(s.cfg.Catalog, source) {
		return "", nil
	}
	token := rand.Text()
	return token, s.setAccess(ctx, source, &Access{PathToken: &token}, time.Time{})
}

func namesPathToken(in *Access) bool { return in != nil && in.PathToken != nil }

// checkOpening refuses a change after which anybody could feed a source, unless it asks for an open URL. A generated
// token would end the URL that the provider still calls. A file has checkOpenEntry instead.
func (s *server) checkOpening(ctx context.Context, before, after *inbox.Source, in *Access) error {
	if s.file != nil || namesPathToken(in) || !validation.BecomesOpen(s.cfg.Catalog, before, after) {
		return nil
	}
	advice := audience.Choose(ctx, "Add a path token first",
		"For a secret URL, first run: inboxd sources change "+after.Name+" --new-path-token")
	detail := "is required, because anybody could then send events to " + inbox.SourcePath(after.Name) + ". " + advice
	fields := []FieldError{{Field: "access.path_token", Detail: detail}}
	return &apiError{kind: ProblemInvalid, fields: fields, override: inbox.OverridePathToken}
}

// checkOpenEntry is checkOpening for an entry, which may take several changes. before is empty for a new source. An
// apply can't show a generated token, so it must get one from its file.
func (a *applier) checkOpenEntry(before, after *inbox.Source, in *NewSource) error {
	if namesPathToken(in.Access) || or(in.Mock, false) || !validation.BecomesOpen(a.api.cfg.Catalog, before, after) {
		return nil
	}
	return invalid("access", "is required, because anybody could send events to "+inbox.SourcePath(after.Name)+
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

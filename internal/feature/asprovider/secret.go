package asprovider

import (
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A password or token lets its holder send any event. So a handler gets one only after an admin has asked for that, and
// never because of an upgrade, a change of the source, or a new source with the same name.

func grantOf(source *inbox.Source) string { return fmt.Sprintf("%d/%s", source.ID, source.Provider) }

// SendsSecret reports whether a source's provider sends a password or token instead of a signature.
func (b *Builder) SendsSecret(source *inbox.Source) bool {
	scheme, _ := b.Sheets.ResignScheme(source)
	return scheme.Kind == providers.SchemePlainSecret
}

// Grant sets h.SecretGrants. sources include those that h names. The sources that are named in unchanged keep a grant,
// but get no new one.
func (b *Builder) Grant(h *inbox.Handler, sources []*inbox.Source, unchanged []string) {
	var grants []string
	for _, source := range sources {
		if !h.AsProvider || !slices.Contains(h.Sources, source.Name) {
			continue
		}
		if b.SendsSecret(source) &&
			(!slices.Contains(unchanged, source.Name) || slices.Contains(h.SecretGrants, grantOf(source))) {
			grants = append(grants, grantOf(source))
		}
	}
	h.SecretGrants = grants
}

// Disclosures returns a warning for each of the sources whose password or token the handler is granted.
func (b *Builder) Disclosures(h *inbox.Handler, sources ...*inbox.Source) (warnings []string) {
	for _, source := range sources {
		if slices.Contains(h.SecretGrants, grantOf(source)) && b.SendsSecret(source) {
			warnings = append(warnings, fmt.Sprintf("inboxd sends the handler %s the password or token of the source "+
				"%s. Anyone who can read the handler's requests can then forge that source's events.", h.Name, source.Name))
		}
	}
	return warnings
}

// awaitsGrant reports whether a handler names a source, but wasn't granted its password or token.
func awaitsGrant(h *inbox.Handler, source *inbox.Source) bool {
	return h != nil && slices.Contains(h.Sources, source.Name) && !slices.Contains(h.SecretGrants, grantOf(source))
}

// whyWithheld says why a handler doesn't get a source's password or token, or returns "". h is as in Attempt.
func (b *Builder) whyWithheld(h *inbox.Handler, source *inbox.Source, kind providers.SchemeKind) string {
	const prefix = "the provider sends the secret itself, which "
	switch {
	case kind != providers.SchemePlainSecret:
		return ""
	case h == nil:
		return prefix + "only handlers get; *** stands in its place"
	case !slices.Contains(h.Sources, source.Name):
		return prefix + "goes only to a handler that names the source"
	case awaitsGrant(h, source):
		return prefix + "this handler gets only after you turn on signing as the provider again"
	case slices.ContainsFunc(source.SecretInfo, func(info inbox.SecretInfo) bool {
		return info.Secret.Reference() && (b.MaySend == nil || !b.MaySend(info.Secret.Reveal()))
	}):
		return prefix + "is a reference that --credential-refs doesn't allow"
	}
	return ""
}

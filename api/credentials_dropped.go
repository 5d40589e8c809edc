package api

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// droppedCredentialsWarnings names what a handler's new credentials lack, because the caller may have meant to add to
// the old ones. Removing all of them is no such mistake.
func droppedCredentialsWarnings(before, after *inbox.Credentials) []string {
	if before.Empty() || after.Empty() {
		return nil
	}
	kept := credentialParts(after)
	dropped := slices.DeleteFunc(credentialParts(before), func(part string) bool {
		return slices.ContainsFunc(kept, func(k string) bool { return strings.EqualFold(k, part) })
	})
	if len(dropped) == 0 {
		return nil
	}
	return []string{"New credentials replace all earlier ones, so inboxd no longer uses " + strings.Join(dropped, ", ") +
		". If that isn't intended, give the old and the new ones together."}
}

// credentialParts names the parts of credentials, without their secrets.
func credentialParts(c *inbox.Credentials) (parts []string) {
	for _, header := range c.Headers {
		parts = append(parts, "the header "+header.Name)
	}
	if c.Bearer != "" {
		parts = append(parts, "the bearer token")
	}
	if c.Basic != nil {
		parts = append(parts, "the user and password")
	}
	if c.OAuth2 != nil {
		parts = append(parts, "the OAuth 2 client")
	}
	if c.TLS != nil {
		parts = append(parts, "the TLS certificates")
	}
	return parts
}

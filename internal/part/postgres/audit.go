package postgres

import (
	"net/netip"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// auditSource returns a source as the audit log shows it. Secrets are masked, and marked if they are new.
func auditSource(s, before *inbox.Source) map[string]any {
	shown := audited(storedSource(s))
	shown["secrets"] = maskSecrets(s.SecretInfo, before.SecretInfo)
	shown["access_keys"] = maskAccess(s.AccessKeys, before.AccessKeys)
	shown["api_key"] = maskAPIKey(s, before)
	shown["networks"] = append([]netip.Prefix{}, s.Networks...)
	shown["credentials"] = maskCredentials(s.Credentials, before.Credentials)
	return shown
}

// auditHandler is like auditSource, for a handler.
func auditHandler(h *inbox.Handler, before []inbox.SecretInfo, had *inbox.Credentials) map[string]any {
	shown := audited(storedHandler(h))
	if len(h.SecretGrants) > 0 {
		shown["secret_grants"] = h.SecretGrants
	}
	shown["secrets"] = maskSecrets(h.SecretInfo, before)
	shown["credentials"] = maskCredentials(h.Credentials, had)
	return shown
}

// maskCredentials lists the kinds of credentials, and marks them if they have changed.
func maskCredentials(c, had *inbox.Credentials) []string {
	kinds := c.Kinds()
	if !c.Equal(had) {
		for i := range kinds {
			kinds[i] += " (new)"
		}
	}
	return kinds
}

// maskSecrets describes each secret by its id and expiry, and marks it if it is new.
func maskSecrets(secrets, before []inbox.SecretInfo) []string {
	masked := make([]string, len(secrets))
	for i, secret := range secrets {
		masked[i] = secret.Secret.String() + " " + secret.ID
		if !secret.NotAfter.IsZero() {
			masked[i] += " until " + secret.NotAfter.UTC().Format(time.RFC3339)
		}
		if !slices.ContainsFunc(before, func(b inbox.SecretInfo) bool { return b.ID == secret.ID }) {
			masked[i] += " (new)"
		}
	}
	return masked
}

// maskAccess describes each access key by its kind and expiry, and marks it if it is new.
func maskAccess(keys, had []inbox.AccessKey) []string {
	masked := make([]string, len(keys))
	for i, key := range keys {
		masked[i] = "path token"
		if key.Basic() {
			masked[i] = "basic " + key.Username
		}
		if !key.NotAfter.IsZero() {
			masked[i] += " until " + key.NotAfter.UTC().Format(time.RFC3339)
		}
		same := func(h inbox.AccessKey) bool { return h.Username == key.Username && h.Secret == key.Secret }
		if !slices.ContainsFunc(had, same) {
			masked[i] += " (new)"
		}
	}
	return masked
}

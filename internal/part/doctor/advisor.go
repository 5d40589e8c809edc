package doctor

import (
	"encoding/json"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Advisor answers the questions that need a source's sheet or its secrets. Only an instance has one.
type Advisor interface {
	// SecretWarnings returns a warning, with the field name, for each secret or password of a source that is valid but
	// looks wrong, such as a placeholder. Warnings never contain the secret.
	SecretWarnings(*inbox.Source) []*inbox.InvalidError
	// RefusalAdvice is inbox.Advice, fitted to the source's sheet. Any commands replace the usual remedy for the reason.
	// The source may be nil.
	RefusalAdvice(source *inbox.Source, reason string) (advice string, commands []string)
	// SignatureLifetime returns how long the signature of a source's provider is valid. It returns 0 if as_provider
	// can't help the handler with this source.
	SignatureLifetime(h *inbox.Handler, sourceID int64) time.Duration
	// SeparatingKey returns the tenant key that would end the shared order of a source's tenants, or "".
	SeparatingKey(*inbox.Source) string
	// KeyFit returns the kind of a source's ordering key.
	KeyFit(*inbox.Source) inbox.KeyFit
	// AlsoUnsigned reports whether the source's provider sends unsigned requests beside its webhooks.
	AlsoUnsigned(*inbox.Source) bool
	// SettingsForVersions returns the settings with which a source delivers an event once in each API version. It returns
	// nil if the source doesn't need them.
	SettingsForVersions(*inbox.Source) json.RawMessage
}

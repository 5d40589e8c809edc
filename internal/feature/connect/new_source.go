package connect

import (
	"encoding/json"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/apiversion"
)

// SettingsForVersions returns a source's settings, with the addition that delivers an event once in each API version.
// It returns nil if the provider needs none, or if the source has its own rule for duplicates.
func SettingsForVersions(source *inbox.Source) json.RawMessage {
	duplicate := apiversion.Setting(source.Provider)
	if duplicate == nil || members(source.Settings)["duplicate"] != nil {
		return nil
	}
	return with(source.Settings, "duplicate", duplicate)
}

package connect

import (
	"encoding/json"
	"maps"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/apiversion"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// This file has the choices that only a new source gets. A stored one learns of them from the finding that shows the
// need, so they don't change the exit status of doctor.

// bodyLimit fits an order of about 2,000 lines at Shopify.
const bodyLimit = 4 << 20

// defaultServerLimit is the default of the server's --body-limit. A lower limit is the operator's choice.
const defaultServerLimit = 1 << 20

// AddForNewSource adds those choices to the plan. serverLimit is the body limit of a source that sets none, or 0
// if that is unknown.
func (p *Plan) AddForNewSource(source *inbox.Source, serverLimit int64) {
	lowered := serverLimit > 0 && serverLimit < defaultServerLimit
	if source.BodyLimit == 0 && !lowered && max(serverLimit, p.Variant.BodyLimit) < bodyLimit {
		p.Source = append(p.Source, Choice{
			Setting: "body_limit", Value: bodyLimit, listedLast: true,
			Reason: "An event of up to 4 MiB, such as a large order, is accepted.",
		})
	}
	if settings := SettingsForVersions(source); settings != nil {
		p.Source = append(p.Source, Choice{
			Setting: "settings", Value: settings, listedLast: true,
			Reason: "During an upgrade of the API version, the app gets each event once in each version.",
		})
	}
}

// SettingsForVersions returns a source's settings, with the addition that delivers an event once in each API version.
// It returns nil if the provider needs none, or if the source has its own rule for duplicates.
func SettingsForVersions(source *inbox.Source) json.RawMessage {
	var own map[string]json.RawMessage
	_ = json.Unmarshal(source.Settings, &own) // the sheet has accepted them, but they may be empty
	duplicate := apiversion.Setting(source.Provider)
	if duplicate == nil || own["duplicate"] != nil {
		return nil
	}
	settings := map[string]json.RawMessage{"duplicate": duplicate}
	maps.Copy(settings, own)
	text, _ := json.Marshal(settings) // all values are JSON
	return text
}

// LostVersionsWarnings has a warning if a change drops that addition, which the operator may never have seen.
func LostVersionsWarnings(before, after *inbox.Source) []string {
	settings := SettingsForVersions(after)
	if settings == nil || before.Provider != after.Provider || SettingsForVersions(before) != nil {
		return nil
	}
	return []string{"The new settings lack duplicate, so only the first of two API versions of an event is delivered. " +
		"To deliver both, run: inboxd sources change " + after.Name + " --settings " + shell.Quote(string(settings))}
}

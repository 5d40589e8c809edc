package connect

import (
	"encoding/json"
	"strings"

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
	p.addSettings(*source)
}

// addSettings adds one choice for all of the sheet's settings, because they are one field of the source.
func (p *Plan) addSettings(source inbox.Source) {
	var names, reasons []string
	if settings := SettingsForVersions(&source); settings != nil {
		source.Settings = settings
		names = append(names, "duplicate")
		reasons = append(reasons, "During an upgrade of the API version, the app gets each event once in each version.")
	}
	if kept := p.setup.KeepQuery; len(kept) > 0 && members(source.Settings)[keepQuery] == nil {
		source.Settings = with(source.Settings, keepQuery, kept)
		names = append(names, keepQuery)
		reasons = append(reasons, "The app gets what it has added to the URL's query: "+strings.Join(kept, ", ")+".")
	}
	if names != nil {
		p.Source = append(p.Source, Choice{
			Setting: "settings", Value: source.Settings, shown: strings.Join(names, ", "), listedLast: true,
			Reason: strings.Join(reasons, " "),
		})
	}
}

// SettingsForVersions returns a source's settings, with the addition that delivers an event once in each API version.
// It returns nil if the provider needs none, or if the source has its own rule for duplicates.
func SettingsForVersions(source *inbox.Source) json.RawMessage {
	duplicate := apiversion.Setting(source.Provider)
	if duplicate == nil || members(source.Settings)["duplicate"] != nil {
		return nil
	}
	return with(source.Settings, "duplicate", duplicate)
}

// LostSettingsWarnings has a warning for each such addition that a change drops. The operator may never have seen it.
func LostSettingsWarnings(before, after *inbox.Source) (warnings []string) {
	if before.Provider != after.Provider {
		return nil
	}
	restored, run := after.Settings, "run: inboxd sources change "+after.Name+" --settings "
	if settings := SettingsForVersions(after); settings != nil && SettingsForVersions(before) == nil {
		restored = settings
		warnings = append(warnings, "The new settings lack duplicate, so only the first of two API versions of an "+
			"event is delivered. To deliver both, "+run+shell.Quote(string(restored)))
	}
	if kept := members(before.Settings)[keepQuery]; kept != nil && members(after.Settings)[keepQuery] == nil {
		warnings = append(warnings, "The new settings lack keep_query, so the app no longer gets those parameters. "+
			"To keep them, "+run+shell.Quote(string(with(restored, keepQuery, kept))))
	}
	return warnings
}

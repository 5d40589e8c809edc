package defaults

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/apiversion"
	"github.com/inboxd/inboxd/providers"
)

// offValues has the members of a source's settings that can have a default, each with the value that declines it. That
// value is never stored.
var offValues = map[string]json.RawMessage{"duplicate": []byte("false"), "keep_query": []byte("[]")}

// Sheet is what a new source of one provider and variant gets, unless it names other values.
type Sheet struct {
	TenantKey string                     // "" if the sheet has none
	Settings  map[string]json.RawMessage // members of the source's settings
}

// OfSheet returns the defaults for a source's provider and variant. They are empty if the catalog lacks either.
func OfSheet(catalog *providers.Catalog, source *inbox.Source) Sheet {
	p, ok := catalog.Provider(source.Provider)
	if !ok {
		return Sheet{}
	}

	v, _ := p.Variant(cmp.Or(source.Variant, p.Unnamed))
	sheet := Sheet{TenantKey: v.TenantKey, Settings: map[string]json.RawMessage{}}
	if duplicate := apiversion.Setting(source.Provider); duplicate != nil {
		sheet.Settings["duplicate"] = duplicate
	}
	if kept := catalog.Setup(&inbox.Source{Provider: source.Provider, Variant: source.Variant}).KeepQuery; len(kept) > 0 {
		sheet.Settings["keep_query"], _ = json.Marshal(kept) // texts can't fail
	}
	return sheet
}

// Source completes a new source. An empty tenant key is a choice too, so namesTenantKey says whether one was given.
func Source(catalog *providers.Catalog, source *inbox.Source, namesTenantKey bool) {
	source.Variant = cmp.Or(source.Variant, catalog.DefaultVariant(source.Provider))

	sheet := OfSheet(catalog, source)
	if !namesTenantKey {
		source.TenantKey = sheet.TenantKey
	}
	source.Settings = sheet.complete(source.Settings, sheet.Settings)

	source.QueryInID = true
	source.SafeDefaults = true
	source.IndexedSheetKeys = catalog.SheetLookupKeys(source) // it has no messages yet
}

// RenamedSource completes a new source that replaces a stored one of its provider. Its handlers are the same, so it
// keeps what it doesn't name.
func RenamedSource(catalog *providers.Catalog, source, former *inbox.Source, namesTenantKey bool) {
	source.Variant = cmp.Or(source.Variant, former.Variant)
	ChangedSource(catalog, former, source, namesTenantKey, true)

	source.QueryInID = true
	source.SafeDefaults = former.SafeDefaults
	source.IndexedSheetKeys = catalog.SheetLookupKeys(source)
}

// ChangedSource completes a change of a stored source. A setting that has a default keeps its stored value, unless the
// change names it. If the provider or variant changes, a value that came from the former sheet follows the new one.
func ChangedSource(catalog *providers.Catalog, stored, changed *inbox.Source, namesTenantKey, namesSettings bool) {
	was := OfSheet(catalog, stored)
	is := OfSheet(catalog, changed)
	sameProvider := stored.Provider == changed.Provider

	// A first tenant key would divide the source's ordering keys, so another variant doesn't bring one.
	hadNoDefault := sameProvider && was.TenantKey == ""
	switch {
	case namesTenantKey:
	case stored.TenantKey == was.TenantKey && !hadNoDefault:
		changed.TenantKey = is.TenantKey
	case sameProvider && is.TenantKey != "":
		changed.TenantKey = stored.TenantKey
	}

	storedMembers := members(stored.Settings)
	kept := map[string]json.RawMessage{}
	for name := range offValues {
		switch value := storedMembers[name]; {
		case equal(value, was.Settings[name]) && !equal(value, is.Settings[name]):
			kept[name] = is.Settings[name]
			if !namesSettings {
				changed.Settings = without(changed.Settings, name)
			}
		case sameProvider && is.Settings[name] != nil:
			kept[name] = value
		}
	}
	changed.Settings = is.complete(changed.Settings, kept)
}

// NeedsPathToken reports whether anybody could feed the source at /in/NAME, and its access rules don't prevent that.
func NeedsPathToken(catalog *providers.Catalog, source *inbox.Source) bool {
	username, _ := source.BasicAuth()
	if !source.TakesRequests() || source.PathToken() != "" || username != "" {
		return false
	}

	switch catalog.Exposure(source) {
	case providers.Unsigned:
		return len(source.Networks) == 0
	case providers.Forgeable: // the provider's other customers send from its addresses too
		return true
	}
	return false
}

// ExplicitSettings returns a source's settings as an export writes them: they decline each default that it lacks.
func ExplicitSettings(catalog *providers.Catalog, source *inbox.Source) json.RawMessage {
	explicit := members(source.Settings)
	for name := range OfSheet(catalog, source).Settings {
		if explicit != nil && explicit[name] == nil {
			explicit[name] = offValues[name]
		}
	}
	return encode(source.Settings, explicit)
}

// KeptMembers returns the members of kept that differ from their defaults, and that the given settings omit.
func (s Sheet) KeptMembers(kept, given json.RawMessage) map[string]json.RawMessage {
	found := members(kept)
	maps.DeleteFunc(found, func(name string, value json.RawMessage) bool {
		return s.Settings[name] == nil || equal(value, s.Settings[name]) || members(given)[name] != nil
	})
	return found
}

// complete adds the values for the members that settings omit, and removes the members that decline a default.
func (s Sheet) complete(settings json.RawMessage, values map[string]json.RawMessage) json.RawMessage {
	completed := members(settings)
	if completed == nil {
		return settings
	}

	for name, off := range offValues {
		switch {
		case s.Settings[name] != nil && equal(completed[name], off):
			delete(completed, name)
		case completed[name] == nil && values[name] != nil:
			completed[name] = values[name]
		}
	}
	return encode(settings, completed)
}

func without(settings json.RawMessage, name string) json.RawMessage {
	rest := members(settings)
	delete(rest, name)
	return encode(settings, rest)
}

// members returns nil if the settings aren't an object. The sheet reports that.
func members(settings json.RawMessage) map[string]json.RawMessage {
	m := map[string]json.RawMessage{}
	if len(settings) > 0 && json.Unmarshal(settings, &m) != nil {
		return nil
	}
	return m
}

// encode returns the settings with these members. Unchanged settings stay as they were written.
func encode(settings json.RawMessage, m map[string]json.RawMessage) json.RawMessage {
	if maps.EqualFunc(m, members(settings), equal) {
		return settings
	}

	text, _ := json.Marshal(m) // the members were valid JSON
	return text
}

// equal compares JSON values regardless of their layout. nil equals only nil.
func equal(a, b json.RawMessage) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}

	var x, y any
	return json.Unmarshal(a, &x) == nil && json.Unmarshal(b, &y) == nil && reflect.DeepEqual(x, y)
}

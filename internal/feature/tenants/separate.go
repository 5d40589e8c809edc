package tenants

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// SeparatingKey returns the tenant key that would give each of a source's tenants its own order, if they share one
// with the source's own tenant key. Otherwise it returns "".
func SeparatingKey(sheets *providers.Catalog, source *inbox.Source) string {
	if source.TenantKey == "" {
		return ""
	}
	if counted, _ := sheets.PerTenant(source); !counted || sheets.LanesPerTenant(source) || ordersByTenant(source) {
		return ""
	}
	provider, ok := sheets.Provider(source.Provider)
	if !ok {
		return ""
	}
	variant, _ := provider.Variant(cmp.Or(source.Variant, provider.Unnamed))
	changed := *source
	changed.TenantKey = variant.TenantKey
	if !sheets.LanesPerTenant(&changed) {
		return ""
	}
	return changed.TenantKey
}

// ordersByTenant reports whether the source has an ordering key of its own that contains its tenant key.
func ordersByTenant(source *inbox.Source) bool {
	type identity struct {
		OrderingKey json.RawMessage `json:"ordering_key"` // a template, or a list of them
	}
	var settings struct {
		identity
		Items identity `json:"items"`
	}
	_ = json.Unmarshal(source.Settings, &settings) // the sheet has accepted them, and they may be empty
	return strings.Contains(cmp.Or(string(settings.Items.OrderingKey), string(settings.OrderingKey)), source.TenantKey)
}

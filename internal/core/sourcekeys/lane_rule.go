package sourcekeys

import (
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// LaneRule says whether the keys of a source's lanes end with the tenant.
type LaneRule int

// The rules differ also in what earlier releases have stored.
const (
	Plain     LaneRule = iota // they don't, in any release
	Shared                    // they don't, but they did in 0.4.0
	PerTenant                 // they do, but they didn't in 0.3.0, or before the source had its tenant key
)

// laneRuleOf returns the rule of a source.
func laneRuleOf(sheets *providers.Catalog, source *inbox.Source) LaneRule {
	if source.TenantKey == "" {
		return Plain
	}
	if sheets.LanesPerTenant(source) {
		return PerTenant
	}
	if counted, _ := sheets.PerTenant(source); counted {
		return Shared
	}
	return Plain
}

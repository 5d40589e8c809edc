package lanes

import "github.com/inboxd/inboxd/inbox"

// Rule says whether the keys of a source's lanes end with the tenant.
type Rule int

// The rules differ also in what earlier releases have stored.
const (
	Plain     Rule = iota // they don't, in any release
	Shared                // they don't, but they did in 0.4.0
	PerTenant             // they do, but they didn't in 0.3.0, or before the source had its tenant key
)

// Sheets is the part of providers.Catalog that decides the rule.
type Sheets interface {
	PerTenant(*inbox.Source) (orderingKey, bizKey bool)
	LanesPerTenant(*inbox.Source) bool
}

// RuleOf returns the rule of a source.
func RuleOf(sheets Sheets, source *inbox.Source) Rule {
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

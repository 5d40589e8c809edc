package sourcekeys

import (
	"fmt"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// ChangedSince returns the rule under which the release with a schema chooses other lanes than this build does. It
// returns Plain if there is none.
func ChangedSince(schema int64) LaneRule {
	switch {
	case schema < 64 || schema >= 75: // tenant keys came with schema 64
		return Plain
	case schema <= 65: // 0.3.0
		return PerTenant
	}
	return Shared
}

// UpgradeWarnings names the sources with a changed rule whose order a handler keeps, and the step that protects it.
// A source whose sheet isn't in the catalog may have any rule.
func UpgradeWarnings(
	changed LaneRule, catalog *providers.Catalog, sources []*inbox.Source, handlers []*inbox.Handler,
) (warnings []string) {
	for _, source := range sources {
		_, hasSheet := catalog.Provider(source.Provider)
		unknown := !hasSheet && source.TenantKey != "" && source.Kind() != inbox.SourceOutbox
		if !unknown && laneRuleOf(catalog, source) != changed {
			continue
		}
		var commands []string
		for _, h := range handlers {
			if h.Ordering == inbox.OrderingKey && h.SubscribesTo(source.Name) {
				commands = append(commands, "`inboxd handlers pause "+h.Name+"`")
			}
		}
		if len(commands) > 0 {
			warnings = append(warnings, fmt.Sprintf("messages of the source %s can overtake each other while old and new "+
				"instances run together. If old ones still run, use %s now, and resume after the last one has stopped",
				source.Name, strings.Join(commands, " and ")))
		}
	}
	return warnings
}

package doctor

import (
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// refusalKinds are the findings that report a handler's refusals.
var refusalKinds = []string{"handler_failing", "breaker_open", "deliveries_failed", "retry_late", "deliveries_parked"}

// expiredSignatures suggests as_provider in a handler's findings, if the handler began to refuse a message only after
// its provider's signature had expired.
func (v *verdict) expiredSignatures(h *inbox.Handler, m *handlerVitals, advisor Advisor) {
	if advisor == nil {
		return
	}
	for i := range v.findings {
		f := v.finding(i)
		failure := m.failed
		if f.Kind == "deliveries_parked" || failure.HandlerID == 0 {
			failure = m.parked
		}
		if !slices.Contains(refusalKinds, f.Kind) || failure.RefusedAfter == 0 {
			continue
		}
		if lifetime := advisor.SignatureLifetime(h, failure.SourceID); lifetime > 0 && failure.RefusedAfter > lifetime {
			f.Effect += fmt.Sprintf(" The handler refused the message only when it was old, and the provider's signature "+
				"expires after %s. If the app verifies that signature, let inboxd sign each attempt again.",
				units.Duration(lifetime))
			f.addCaveat("The provider's signature had expired. Run the first command only if the app verifies it.")
			signAgain := "inboxd handlers change " + h.Name + " --as-provider --retry"
			f.setRisk(signAgain, riskOfRetry(h))
			f.Commands = slices.Insert(f.Commands, 0, signAgain)
		}
	}
}

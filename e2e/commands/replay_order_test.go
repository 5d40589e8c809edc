//go:build system

package commands_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// A replay to an ordered handler says on standard error where a broken order will show.
func TestReplayWarnsOfOrder(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	app, _ := switchable(t, 200)
	ledger, _ := switchable(t, 422)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "plain", app.URL, nil)
	rig.RegisterHandler(t, i, "books", app.URL, map[string]any{"ordering": "key"})
	rig.RegisterHandler(t, i, "ledger", ledger.URL, map[string]any{"ordering": "key", "permanent_statuses": []int{422}})
	rig.PostMany(t, i, 1)
	rig.Eventually(t, "two handlers have accepted the message, and ledger has parked it", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1 &&
			w.Count(t, `SELECT count(*) FROM outcome`) == 2
	})

	for _, step := range []struct {
		line  string
		warns bool
	}{
		{"replay 1 --dry-run", true},
		{"replay 1 --to-handler plain --dry-run", false},
		{"replay --failed 1 --dry-run", true},
		{"replay --failed --dry-run", true},
		{"replay --failed --handler books --dry-run", false},
		{"replay --status DONE --handler plain --wait", false},
		{"replay --status DONE --handler books --wait", true},
		{"replay --status DONE --handler books --to-handler plain", false},
		{"replay --status DONE --source shop --wait", true},
		{"replay --handler books --out-of-order", false},
		{"messages replay --source shop --to-handler books --wait", true},
		{"parked discard --handler ledger", false},
	} {
		out, beside := i.Say(t, 0, strings.Fields(step.line+" --json")...)
		if strings.Contains(beside, "order_broken") != step.warns || !json.Valid([]byte(out)) {
			t.Errorf("inboxd %s prints %q and %q; want JSON, and a warning: %v", step.line, out, beside, step.warns)
		}
	}
}

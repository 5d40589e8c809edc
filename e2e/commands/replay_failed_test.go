//go:build system

package commands_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestReplayFailed: each way to replay what has failed reaches the handler that has failed, and never the healthy one.
func TestReplayFailed(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	var accepted atomic.Int32
	app := rig.NewDownstream(t, func(http.ResponseWriter, *http.Request, []byte) { accepted.Add(1) })
	ledger, status := switchable(t, 422)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "app", app.URL, nil)
	rig.RegisterHandler(t, i, "ledger", ledger.URL,
		map[string]any{"permanent_statuses": []int{422}, "backoff_base": "1h", "backoff_cap": "1h"})
	rig.PostMany(t, i, 4)
	rig.Eventually(t, "app has accepted all, and ledger has parked them", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 4 &&
			w.Count(t, `SELECT count(*) FROM outcome`) == 4
	})

	i.Expect(t, 0, "messages list --status failed", "--status failed,parked")
	i.Expect(t, 0, "deliveries list --status failed", "--status parked")
	_, hint := i.Say(t, 0, "messages", "list", "--status", "failed", "--handler", "app")
	if strings.Contains(hint, "parked") {
		t.Errorf("the list of a healthy handler says %q", hint)
	}
	i.Expect(t, 0, "replay 1 --dry-run", "leaves out ledger", "inboxd replay --failed 1\n")
	i.Expect(t, 0, "messages replay --handler ledger --status FAILED", "inboxd replay --failed --handler ledger\n")
	i.Expect(t, 0, "messages replay --source shop --dry-run", "to ledger", "inboxd replay --failed --source shop\n")
	i.Expect(t, rig.ExitConflict, "replay 1 --to-handler ledger", "it is parked", "inboxd replay --failed 1.2")
	i.Expect(t, rig.ExitConflict, "replay --failed 1 --handler app", "leaves out ledger")
	i.Expect(t, rig.ExitUsage, "replay", "--failed")
	i.Expect(t, rig.ExitUsage, "messages replay --status failed", "inboxd replay --failed")
	i.Expect(t, rig.ExitUsage, "messages replay --failed", "inboxd replay --failed")
	i.Expect(t, rig.ExitNotFound, "replay --failed 1 --handler ledgr", "ledgr", "Did you mean")
	for _, flags := range []string{"--status DONE", "--delivered-from 1h", "--to-handler app", "--missed", "1 --all"} {
		i.Expect(t, rig.ExitUsage, "replay --failed "+flags)
	}
	i.Expect(t, 0, "replay --failed 1 --dry-run", "MANUAL_REQUIRED")
	i.Expect(t, 1, "replay --status failed --wait", "includes parked", "4 failed again and parked")

	status.Store(500)
	i.Expect(t, 1, "replay --failed 1.2 --wait", "1 failed again and will be retried")
	status.Store(422)
	i.Expect(t, rig.ExitConflict, "replay --status parked 1", "ledger is failed")
	i.Expect(t, 1, "replay --status parked --wait", "3 failed again and parked")

	status.Store(200)
	i.Expect(t, 0, "replay --failed 1 --wait", "1 delivered")
	i.Expect(t, rig.ExitConflict, "replay --failed 1", "ledger is done")
	i.Expect(t, 0, "replay --failed --wait", "3 delivered")
	i.Expect(t, 0, "replay --status failed,parked", "No deliveries were selected")
	if n := accepted.Load(); n != 4 {
		t.Errorf("the healthy handler got %d requests for 4 messages", n)
	}
}

//go:build system

package commands_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
)

func TestListShowsTheHandlersStatus(t *testing.T) {
	t.Parallel()
	w, i := connected(t, rig.NewDownstream(t, nil).URL)
	crm := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		w.Header().Set("Inbox-Result", "permanent")
	})
	i.Expect(t, 0, "connect stripe --source stripe --name crm --to "+crm.URL)
	postEvents(t, i, appSecret, http.StatusOK, "alpha")
	rig.Eventually(t, "one delivery is done, and one is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`) == 0
	})
	i.Expect(t, 0, "messages list --handler stripe --status DONE", " DONE\n")
	i.Expect(t, 0, "messages list --handler stripe --text alpha", " DONE ")
	i.Expect(t, 0, "messages list --handler crm", " MANUAL_REQUIRED\n")
	i.Expect(t, 0, "messages list --source stripe", " MANUAL_REQUIRED\n")
	i.Expect(t, 0, "messages list --failed", " MANUAL_REQUIRED\n")
	i.Expect(t, 0, "messages list --failed --handler stripe --json", `"items": []`)
	i.Expect(t, 2, "messages list --failed --status done", "give only one of them")
	i.Expect(t, 0, "messages list --handler stripe --json", "\n      \"status\": \"MANUAL_REQUIRED\"")
	tail, ctx := newFilterOutput(t, true)
	program.Run(ctx, strings.Fields("tail --since 1h --handler stripe --api "+i.Admin+" --token "+i.Token),
		tail, io.Discard, nil)
	rig.WantTexts(t, "the tail", tail.text, "evt_alpha_0  DONE\n")

	i.Expect(t, 0, "messages discard --handler crm --reason test")
	i.Expect(t, 0, "messages list --handler stripe", " DONE\n")
	i.Expect(t, 0, "messages list --handler crm", "  DISCARDED\n")
}

//go:build system

package commands_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// A notice gives the repair with --dry-run, and leaves its caveats to that.
func TestTheDryRunOfARepairListsItsEvents(t *testing.T) {
	t.Parallel()
	const events = 102 // more than one page
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Expect(t, 0, "connect stripe --name app --to "+rig.NewDownstream(t, nil).URL+" --secret-file "+
		rig.TempFile(t, appSecret))
	for n := range events {
		body := fmt.Appendf(nil, `{"id": "evt_%03d", "type": "invoice.updated", "created": %d,
			"data": {"object": {"id": "in_1", "object": "invoice", "subscription": "sub_1"}}}`, n, 1700000000+n)
		if status, _ := rig.PostStripe(t, i, "app", appSecret, body); status != http.StatusOK {
			t.Fatalf("event %d got %d", n, status)
		}
	}
	awaitOutcomes := func(n int) {
		rig.Eventually(t, "the app has accepted all events", func() bool {
			return w.Count(t, `SELECT count(*) FROM outcome WHERE handler_id IS NOT NULL`) == n
		})
	}
	awaitOutcomes(events)
	i.Expect(t, 0, "replay evt_000")
	awaitOutcomes(events + 1)

	repair := strings.Fields("replay --handler app --out-of-order --type invoice.updated --dry-run")
	stdout, stderr := i.Say(t, 0, repair...)
	var listed []string
	for word := range strings.FieldsSeq(stdout) {
		if strings.HasPrefix(word, "evt_") {
			listed = append(listed, word)
		}
	}
	if len(listed) != events-1 || listed[0] != "evt_001" || listed[events-2] != "evt_101" {
		t.Errorf("the dry run lists %q, want the newer events in their order", listed)
	}
	rig.WantTexts(t, "the dry run", stderr, "done again", "skips known event IDs", "without --dry-run")

	var plan client.JobPlan
	stdout, _ = i.Say(t, 0, append(repair, "--json")...)
	if err := json.Unmarshal([]byte(stdout), &plan); err != nil || len(plan.Messages) != events-1 {
		t.Errorf("with --json, the dry run has %d messages: %v", len(plan.Messages), err)
	}
}

func TestTheDryRunOfARetryWarnsOfTimeouts(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	hangs := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) { <-r.Context().Done() })
	refuses, _ := switchable(t, 500)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "slow", hangs.URL, map[string]any{"timeout": "1s", "max_retry_count": 0})
	rig.RegisterHandler(t, i, "broken", refuses.URL, map[string]any{"timeout": "2m", "max_retry_count": 0})
	rig.PostMany(t, i, 1)
	rig.Eventually(t, "both deliveries are parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 2
	})

	for line, warns := range map[string]bool{
		"replay --failed":                           true,
		"replay --failed --handler slow":            true,
		"deliveries retry --all":                    true,
		"replay --failed --handler broken":          false,
		"replay --failed --last-error-class status": false,
		"parked discard --handler slow":             false,
	} {
		_, stderr := i.Say(t, 0, strings.Fields(line+" --dry-run")...)
		if strings.Contains(stderr, "a retry may repeat it") != warns {
			t.Errorf("inboxd %s --dry-run prints %q; want a warning: %t", line, stderr, warns)
		}
	}

	// The app may have done the work although a later attempt has failed in another way.
	i.Expect(t, 0, "handlers change slow --timeout 2m --to "+refuses.URL+"/slow")
	i.Expect(t, 1, "replay --failed --handler slow --wait")
	i.Expect(t, 0, "replay --failed --handler slow --last-error-class status --dry-run", "a retry may repeat it")
}

// The notice was written before the new handler took the name.
func TestTheDryRunOfAReplayToANamesakeNamesTheRightCommand(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "app", rig.NewDownstream(t, nil).URL, nil)
	i.Expect(t, 0, "replay --handler app --status DISCARDED --to-handler app --dry-run",
		"inboxd replay --missed --status DISCARDED --to-handler app")
}

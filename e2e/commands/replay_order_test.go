//go:build system

package commands_test

import (
	"encoding/json"
	"fmt"
	"net/http"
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
		{"replay --failed 1 --dry-run", false},
		{"replay --failed --dry-run", false},
		{"replay --failed --handler books --dry-run", false},
		{"replay --status DONE --handler plain --wait", false},
		{"replay --status DONE --handler books --wait", true},
		{"replay --status DONE --handler books --to-handler plain", false},
		{"replay --status DONE --source shop --all-handlers --wait", true},
		{"replay --handler books --out-of-order --dry-run", false},
		{"messages replay --source shop --to-handler books --wait", true},
		{"parked discard --handler ledger", false},
	} {
		out, beside := i.Say(t, 0, strings.Fields(step.line+" --json")...)
		if strings.Contains(beside, "order_broken") != step.warns || !json.Valid([]byte(out)) {
			t.Errorf("inboxd %s prints %q and %q; want JSON, and a warning: %v", step.line, out, beside, step.warns)
		}
	}
}

// A replay of failed deliveries warns only if the app has got a newer message of one of their keys.
func TestReplayOfFailedWarnsOnlyAfterANewerMessage(t *testing.T) {
	t.Parallel()
	url, _ := rig.Answers(t, func(id string) int {
		if strings.HasPrefix(id, "bad") {
			return http.StatusUnprocessableEntity
		}
		return http.StatusOK
	})
	w, i := connected(t, url)
	i.Expect(t, 0, "handlers change stripe --permanent-status 422")
	post := func(id string, subscription int) {
		postOfSubscription(t, i, id, subscription)
		rig.Eventually(t, id+" is accepted or parked", func() bool {
			return w.Count(t, `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`) == 0
		})
	}
	want := func(warns bool, lines ...string) {
		t.Helper()
		for _, line := range lines {
			if _, notes := i.Say(t, 0, strings.Fields(line)...); strings.Contains(notes, "order_broken") != warns {
				t.Errorf("inboxd %s prints %q; want a warning: %v", line, notes, warns)
			}
		}
	}
	const all, one = "replay --failed --dry-run", "replay --failed bad0 --dry-run"

	post("older", 0)
	post("bad0", 0)
	post("unrelated", 100)
	want(false, all, one)
	for n := 1; n <= 25; n++ { // too many keys to search each
		post(fmt.Sprint("bad", n), n)
	}
	want(false, all, one)

	post("newer", 0)
	want(false, "replay --failed bad1 --dry-run", "replay --failed --message-id bad1 --dry-run")
	want(true, all, one, "replay --failed --message-id bad0 --dry-run", "replay --failed --handler stripe")
}

func postOfSubscription(t *testing.T, i *rig.Instance, id string, subscription int) {
	t.Helper()
	body := fmt.Appendf(nil, `{"id": %q, "type": "customer.subscription.updated",
		"data": {"object": {"id": "sub_%d", "object": "subscription"}}}`, id, subscription)
	if status, _ := rig.PostStripe(t, i, "stripe", appSecret, body); status != http.StatusOK {
		t.Fatalf("%s got %d", id, status)
	}
}

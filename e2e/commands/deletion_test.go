//go:build system

package commands_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

const countAttemptsInFlight = `SELECT count(*) FROM delivery WHERE status = 'PROCESSING'`

// holdingApp returns the URL of an app that answers with a status only after release was called.
func holdingApp(t *testing.T, status int) (url string, arrived <-chan struct{}, release func()) {
	t.Helper()
	requests := make(chan struct{}, 100)
	released := make(chan struct{})
	app := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		requests <- struct{}{}
		<-released
		w.WriteHeader(status)
	})
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(release)
	return app.URL, requests, release
}

func TestHandlerWithBacklogIsNotDeleted(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	down := "http://" + rig.FreeAddresses(t, 1)[0]
	rig.RegisterHandler(t, i, "down", down, nil)
	rig.RegisterHandler(t, i, "parked", down, map[string]any{"max_retry_count": 0})
	rig.RegisterHandler(t, i, "paused", down, map[string]any{"paused": true})
	i.Expect(t, 0, "handlers create unpulled --pull --source shop")
	i.Post(t, "a", "b", "c")
	rig.Eventually(t, "the attempts have failed", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status IN ('FAILED', 'MANUAL_REQUIRED')`) == 6
	})

	for _, name := range []string{"down", "parked", "paused", "unpulled"} {
		i.Expect(t, rig.ExitConflict, "handlers delete "+name, "3 unfinished deliveries", "--discard-unfinished")
		i.Expect(t, 0, "handlers get "+name)
		i.Expect(t, 0, "handlers delete --discard-unfinished "+name, "inboxd replay --handler "+name)
		i.Expect(t, rig.ExitNotFound, "handlers get "+name)
	}
}

// TestReplayRightAfterDeletion also shows that attempts in flight don't prevent a deletion, and aren't lost by it.
func TestReplayRightAfterDeletion(t *testing.T) {
	t.Parallel()
	for successor, replay := range map[string]string{
		"ledger": "replay --handler books --status DISCARDED --to-handler ledger",
		"books":  "replay --missed --status DISCARDED --to-handler books",
	} {
		t.Run(successor, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t)
			rig.RegisterShop(t, i)
			url, arrived, release := holdingApp(t, http.StatusBadGateway)
			rig.RegisterHandler(t, i, "books", url, map[string]any{"timeout": "5m"})
			i.Post(t, "a", "b", "c")
			rig.Eventually(t, "the app has the requests", func() bool { return len(arrived) == 3 })

			i.Expect(t, 0, "handlers delete books", "inboxd replay --handler books~1 --status DISCARDED --to-handler NEW")
			app := rig.NewDownstream(t, nil)
			rig.RegisterHandler(t, i, successor, app.URL, nil)
			planned := i.Command(t, 0, strings.Fields(replay+" --dry-run --json")...)
			if n := rig.Read[client.JobPlan](t, []byte(planned)).Deliveries; n != 3 {
				t.Fatalf("the dry run finds %d deliveries, want 3", n)
			}
			i.Expect(t, 0, replay+" --detach")
			if n := w.Count(t, countAttemptsInFlight); n != 3 {
				t.Fatalf("%d attempts are in flight, want the 3 of the deleted handler", n)
			}

			release()
			rig.Eventually(t, "the new handler gets them", func() bool { return app.Distinct() == 3 })
			w.CheckClean(t)
		})
	}
}

func TestSourceWithAuthenticRequestsIsNotDeleted(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.MustPost(t, "a", `{"amount": 1}`)
	rig.PostToShop(t, i, `{"amount": 2}`, "a")
	i.Quarantined(t, 1)

	i.Expect(t, rig.ExitConflict, "sources delete shop", "1 authentic request", "--discard-unfinished")
	i.Expect(t, 0, "sources get shop")

	applyText(t, i, 0, i.Command(t, 0, "export"), "--owner shop")
	const empty = "owner: shop\nsources: []"
	applyText(t, i, rig.ExitConflict, empty, "--prune --dry-run", "1 authentic request")
	applyText(t, i, rig.ExitConflict, empty, "--prune", "1 authentic request")
	applyText(t, i, exitDifferences, empty, "--prune --discard-unfinished --dry-run", "can no longer be delivered: 1")

	i.Expect(t, 0, "sources delete shop --discard-unfinished")
	i.Expect(t, rig.ExitNotFound, "sources get shop")
}

func TestRenameWithBacklogIsRolledBack(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	rig.RegisterShop(t, i)
	app := rig.NewDownstream(t, nil)
	const file = "owner: shop\nhandlers: [{name: %s, url: %q, sources: [shop], paused: %t}]"
	applyText(t, i, 0, fmt.Sprintf(file, "books", app.URL, true), "--prune")
	i.Post(t, "a", "b", "c")

	renamed := fmt.Sprintf(file, "ledger", app.URL, false)
	for _, flags := range []string{"--prune", "--prune --dry-run"} {
		applyText(t, i, rig.ExitConflict, renamed, flags, "nothing was applied", "3 unfinished deliveries",
			"add --discard-unfinished")
	}
	i.Expect(t, rig.ExitNotFound, "handlers get ledger")
	applyText(t, i, rig.ExitUsage, renamed, "--discard-unfinished", "only with --prune")

	const replay = "replay --handler books~1 --status DISCARDED --to-handler "
	applyText(t, i, 0, renamed, "--prune --discard-unfinished", "3 unfinished deliveries discarded", replay+"NEW")
	i.Expect(t, 0, replay+"ledger")
	rig.Eventually(t, "the new handler gets them", func() bool { return app.Distinct() == 3 })
}

func TestPruneNeedsChosenOwner(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	const (
		first  = `sources: [{name: first, provider: none, access: {path_token: ""}}]`
		second = `sources: [{name: second, provider: none, access: {path_token: ""}}]`
	)
	applyText(t, i, 0, first, "")
	for _, flags := range []string{"--prune", "--prune --dry-run"} {
		applyText(t, i, rig.ExitUsage, second, flags, "--prune needs an owner")
	}
	applyText(t, i, 0, second, "--prune --owner second", "1 created, 0 changed, 0 deleted")

	operators := rig.Operators{URL: i.Admin, Token: i.Token}
	request := map[string]any{"owner": "second", "prune": true}
	if status, _ := operators.Call(t.Context(), http.MethodPost, "/apply", request, nil); status != 422 {
		t.Errorf("POST /apply without lists = %d, want 422", status)
	}
	i.Expect(t, 0, "sources get second")

	applyText(t, i, 0, "owner: second\nsources: []", "--prune", "1 deleted")
	i.Expect(t, 0, "sources get first")
}

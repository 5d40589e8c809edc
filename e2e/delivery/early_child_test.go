//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func connectApp(t *testing.T, url, flags string) (*rig.World, *rig.Instance) {
	t.Helper()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Expect(t, 0, "connect stripe --name app --to "+url+" --secret-file "+rig.TempFile(t, storySecret)+flags)
	return w, i
}

// postOfSubscription reports an object of the subscription sub_1, at some seconds after a fixed time.
func postOfSubscription(t *testing.T, i *rig.Instance, id, object string, at int) {
	t.Helper()
	body := fmt.Appendf(nil, `{"id": %q, "type": "%s.updated", "created": %d,
		"data": {"object": {"id": "%[2]s_1", "object": %[2]q, "subscription": "sub_1"}}}`, id, object, 1700000000+at)
	if status, _ := rig.PostStripe(t, i, "app", storySecret, body); status != http.StatusOK {
		t.Fatalf("%s got %d", body, status)
	}
}

// needsSecond is an app that rejects the event "first" until it has "second".
func needsSecond(t *testing.T) (url string, requests *atomic.Int64) {
	var ready atomic.Bool
	return rig.Answers(t, func(id string) int {
		if id == "first" && !ready.Load() {
			return http.StatusInternalServerError
		}
		ready.Store(true)
		return http.StatusOK
	})
}

// offersVariant reports whether doctor --production has a command for the old source that is safe at this moment.
func offersVariant(t *testing.T, i *rig.Instance) bool {
	t.Helper()
	var all client.FindingList
	i.Call(t, http.MethodGet, "/safeguards", nil, &all)
	return slices.ContainsFunc(all.Items, func(f client.Finding) bool {
		return f.Kind == "old_defaults" && f.Source != nil && len(f.Commands) > 0
	})
}

func TestACheckoutPassesItsInvoice(t *testing.T) {
	t.Parallel()
	url, requests := needsSecond(t)
	w, i := connectApp(t, url, "")
	i.Expect(t, 0, "handlers pause app")
	postOfSubscription(t, i, "first", "invoice", 0)
	postOfSubscription(t, i, "second", "checkout.session", 1)
	i.Expect(t, 0, "handlers resume app")
	awaitDone(t, w, 2)
	if n := requests.Load(); n > 5 { // the check may come just before the first retry
		t.Errorf("the app got %d requests, want the checkout to follow the invoice's first retry", n)
	}
	resend(t, w, i, "inboxd replay --handler app --out-of-order")
	if w.Count(t, `SELECT count(*) FROM order_break`) > 0 {
		t.Error("the order counts as broken")
	}
}

func TestStrictOrderWithParentsIsWarnedOf(t *testing.T) {
	t.Parallel()
	_, i := connectApp(t, "http://127.0.0.1:9", "")
	const blocks = "strict order blocks both"
	i.Expect(t, 0, "handlers create books --source app --to http://127.0.0.1:9/books")
	i.Expect(t, 0, "handlers change books --pass-rejected=false", blocks)
	i.Expect(t, 0, "handlers create mails --source * --to http://127.0.0.1:9/mails --ordering key", blocks)
	_, warnings := i.Say(t, 0, "handlers", "change", "mails", "--concurrency", "5")
	if strings.Contains(warnings, blocks) {
		t.Errorf("an unrelated change warns: %s", warnings)
	}
}

func TestParentKeyWaitsForABrokenOrder(t *testing.T) {
	t.Parallel()
	url, _ := needsSecond(t)
	w, i := connectApp(t, url, " --variant objects")
	w.Exec(t, `UPDATE source SET safe_defaults = false`)
	postOfSubscription(t, i, "first", "invoice", 0)
	postOfSubscription(t, i, "second", "invoice", 1)
	awaitDone(t, w, 2)
	if offersVariant(t, i) {
		t.Error("while the order is broken, doctor advises the variant")
	}
	restoreOrder(t, w, i, "2")
	rig.Eventually(t, "the leader has seen the replay, and doctor offers the variant", func() bool {
		return orderFinding(t, i) == nil && offersVariant(t, i)
	})
}

// TestASiblingThatIsAcceptedLate: the app rejects a checkout for 70 s, but accepts its invoice.
func TestASiblingThatIsAcceptedLate(t *testing.T) {
	t.Parallel()
	var fixed atomic.Bool
	url, _ := rig.Answers(t, func(id string) int {
		if id == "first" && !fixed.Load() {
			return http.StatusInternalServerError
		}
		return http.StatusOK
	})
	w, i := connectApp(t, url, "")
	postOfSubscription(t, i, "first", "checkout.session", 0)
	postOfSubscription(t, i, "second", "invoice", 1)
	awaitDone(t, w, 1)
	w.Exec(t, `UPDATE outcome SET finished_at = finished_at - interval '70 s'`)
	fixed.Store(true)
	awaitDone(t, w, 2)
	restoreOrder(t, w, i, "2")
}

// TestAReplayedSiblingIsReported: only a brief swap is harmless. Its repair calls for no further one.
func TestAReplayedSiblingIsReported(t *testing.T) {
	t.Parallel()
	url, _ := rig.Answers(t, func(string) int { return http.StatusOK })
	w, i := connectApp(t, url, "")
	postOfSubscription(t, i, "created", "invoice", 0)
	postOfSubscription(t, i, "paid", "invoice", 1)
	postOfSubscription(t, i, "checkout", "checkout.session", 2)
	awaitDone(t, w, 3)
	i.Expect(t, 0, "replay 1 --wait")
	command := orderCommand(t, i)
	const age = `UPDATE outcome SET finished_at = finished_at - interval '1 min'`
	w.Exec(t, age)
	resend(t, w, i, command, "2") // the swap with the checkout was brief

	w.Exec(t, age)
	i.Expect(t, 0, "replay 2 --wait")
	restoreOrder(t, w, i, "3")
}

// TestResumeRetriesFirst: a message that has arrived during the pause doesn't overtake the parked one.
func TestResumeRetriesFirst(t *testing.T) {
	t.Parallel()
	var fixed atomic.Bool
	url, _ := rig.Answers(t, func(string) int {
		if fixed.Load() {
			return http.StatusOK
		}
		return http.StatusUnprocessableEntity
	})
	w, i := connectApp(t, url, "")
	i.Expect(t, 0, "handlers change app --permanent-status 422")
	postOfSubscription(t, i, "past_due", "invoice", 0)
	rig.Eventually(t, "the event is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})
	i.Expect(t, 0, "handlers pause app")
	postOfSubscription(t, i, "active", "invoice", 60)
	fixed.Store(true)
	out, notes := i.Say(t, 0, "handlers", "resume", "app", "--retry", "--wait")
	if !strings.Contains(out+notes, "1 delivered") || strings.Contains(notes, "Old events can overwrite") {
		t.Errorf("the command prints %q and %q, want a delivered event and no warning", out, notes)
	}
	if !strings.Contains(notes, "app stays paused until that job has ended") {
		t.Errorf("the command prints %q, which doesn't explain its wait", notes)
	}
	awaitDone(t, w, 2)
	if last := w.Count(t, `SELECT id FROM outcome ORDER BY finished_at DESC LIMIT 1`); last != 2 {
		t.Errorf("the app has accepted message %d last, want 2", last)
	}
}

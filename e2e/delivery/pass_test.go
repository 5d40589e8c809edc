//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// passingHandler starts an instance whose handler app has the settings of connect, and a backoff that no test outlasts.
func passingHandler(t *testing.T, status func(id string) int) (*rig.World, *rig.Instance) {
	t.Helper()
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	url, _ := rig.Answers(t, status)
	rig.RegisterOrders(t, i)
	rig.RegisterHandler(t, i, "app", url, map[string]any{
		"ordering": "key", "when_parked": "skip", "pass_rejected": true, "breaker_failures": 10, "breaker_pause": "1h",
		"backoff_base": "1h", "backoff_cap": "1h",
	})
	return w, i
}

func awaitDone(t *testing.T, w *rig.World, n int) {
	t.Helper()
	rig.Eventually(t, fmt.Sprint(n, " deliveries are done"), func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == n
	})
}

const ageFailures = `
UPDATE delivery SET first_failed_at = first_failed_at - interval '1 min',
                    last_failed_at = last_failed_at - interval '1 min'`

// endHold waits until n deliveries have failed, and makes that a minute ago.
func endHold(t *testing.T, w *rig.World, i *rig.Instance, n int) {
	t.Helper()
	rig.Eventually(t, "the deliveries have failed", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'FAILED'`) == n
	})
	w.Exec(t, ageFailures)
	w.Exec(t, `UPDATE lane SET review_at = now()`)
	if err := i.RunTask(t, "lane_review"); err != nil {
		t.Fatal(err)
	}
}

// orderFinding returns the handler's finding order_broken, or nil.
func orderFinding(t *testing.T, i *rig.Instance) *client.Finding {
	t.Helper()
	if err := i.RunTask(t, "order_breaks"); err != nil {
		t.Fatal(err)
	}
	var h struct {
		Health struct{ Findings []client.Finding }
	}
	i.Call(t, http.MethodGet, "/handlers/app", nil, &h)
	for _, f := range h.Health.Findings {
		if f.Kind == "order_broken" {
			return &f
		}
	}
	return nil
}

// orderCommand returns the command of the finding order_broken.
func orderCommand(t *testing.T, i *rig.Instance) string {
	t.Helper()
	var f *client.Finding
	i.Reported(t, "the handler has the finding", func() bool { f = orderFinding(t, i); return f != nil })
	rig.WantTexts(t, "the finding", f.Effect, "done again")
	if len(f.Commands) != 1 {
		t.Fatalf("the finding's commands are %q, want one", f.Commands)
	}
	return f.Commands[0]
}

// restoreOrder runs the finding's command, which must send the given messages, and so end the finding.
func restoreOrder(t *testing.T, w *rig.World, i *rig.Instance, messages ...string) {
	t.Helper()
	resend(t, w, i, orderCommand(t, i), messages...)
}

func resend(t *testing.T, w *rig.World, i *rig.Instance, command string, messages ...string) {
	t.Helper()
	before := w.Count(t, `SELECT count(*) FROM outcome`)
	if len(messages) == 0 {
		command += "; [ $? = 1 ]"
	}
	i.Shell(t, command)
	awaitDone(t, w, before+len(messages))
	const sent = `SELECT count(*) FROM outcome WHERE replay_no = 1 AND id::text = ANY ($1)`
	if n := w.Count(t, sent, messages); n != len(messages) || w.Count(t, `SELECT count(*) FROM delivery`) > 0 {
		t.Errorf("%s has sent %d of the messages %q, or others too", command, n, messages)
	}
	i.Reported(t, "the finding has ended", func() bool { return orderFinding(t, i) == nil })
	w.CheckClean(t)
}

// TestARejectedMessageIsPassed: the leader and a processor pass the message. If the app accepts it later, that is seen.
func TestARejectedMessageIsPassed(t *testing.T) {
	var fixed atomic.Bool
	w, i := passingHandler(t, func(id string) int {
		if id == "will_be_due" && !fixed.Load() {
			return http.StatusInternalServerError
		}
		return http.StatusOK
	})
	rejected := i.MustPost(t, "will_be_due", `{"order": "a"}`)
	paid := i.MustPost(t, "paid", `{"order": "a"}`)
	endHold(t, w, i, 1)
	awaitDone(t, w, 1)
	i.Expect(t, 0, "messages timeline "+rejected, "passed by message "+paid)
	if f := orderFinding(t, i); f != nil {
		t.Errorf("before the order is broken, the handler has the finding %+v", f)
	}

	fixed.Store(true)
	w.Exec(t, ageFailures) // its pause ends
	shipped := i.MustPost(t, "shipped", `{"order": "a"}`)
	awaitDone(t, w, 3)
	i.Expect(t, 0, "messages timeline "+rejected, "already accepted the newer message "+paid)

	// The command is run a little later. Without the message that has arrived since, it would make the key stale.
	command := orderCommand(t, i)
	refunded := i.MustPost(t, "refunded", `{"order": "a"}`)
	awaitDone(t, w, 4)
	resend(t, w, i, command, paid, shipped, refunded)
	resend(t, w, i, command)
}

// TestPassedDeliveriesStayFailed: programs list, count and retry them like any failed delivery.
func TestPassedDeliveriesStayFailed(t *testing.T) {
	var fixed atomic.Bool
	w, i := passingHandler(t, func(id string) int {
		if id != "paid" && !fixed.Load() {
			return http.StatusInternalServerError
		}
		return http.StatusOK
	})
	for _, id := range []string{"first", "second", "third", "paid"} {
		i.MustPost(t, id, `{"order": "a"}`)
	}
	endHold(t, w, i, 1)
	awaitDone(t, w, 1)
	rig.Eventually(t, "the lane is at rest", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'FAILED' AND next_retry_time > now()`) == 1
	})

	var list client.DeliveryList
	i.Call(t, http.MethodGet, "/deliveries?status=FAILED", nil, &list)
	if len(list.Items) != 3 {
		t.Errorf("%d deliveries are listed as FAILED, want 3", len(list.Items))
	}
	for _, d := range list.Items {
		if d.Status != client.DeliveryStatusFAILED || d.NextRetryTime == nil {
			t.Errorf("%s is %s, and its retry is due at %v", d.ID, d.Status, d.NextRetryTime)
		}
	}
	i.Reported(t, "the finding counts all three", func() bool {
		out, _ := i.Say(t, 0, "handlers", "get", "app")
		return strings.Contains(out, "3 deliveries have failed")
	})
	fixed.Store(true)
	i.Expect(t, 0, "deliveries retry --handler app", "3")
	awaitDone(t, w, 4)
	w.CheckClean(t)
}

func TestTheQuarantineBreaksTheOrder(t *testing.T) {
	w, i := passingHandler(t, func(string) int { return http.StatusOK })
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": false}, nil)
	status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "created", []byte(`{"order": "a"}`))
	if status != http.StatusNotFound {
		t.Fatalf("a disabled source answers %d, %v", status, err)
	}
	rig.Eventually(t, "the request is kept", func() bool { return w.Count(t, `SELECT count(*) FROM quarantine`) == 1 })
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": true}, nil)
	paid := i.MustPost(t, "paid", `{"order": "a"}`)
	awaitDone(t, w, 1)

	i.Expect(t, 0, "quarantine verify --source shop --refused-for source_disabled")
	awaitDone(t, w, 2)
	i.Expect(t, 0, "messages timeline created", "already accepted the newer message "+paid)
	restoreOrder(t, w, i, paid)
}

// awaitProbe waits until a message is accepted as a probe past an open breaker, or has missed its turn. A probe must
// follow its check within a second, which a busy machine can't promise. The check has then failed as in an outage, so
// the lane waits for the breaker's trial.
func awaitProbe(t *testing.T, w *rig.World, message string) (accepted bool) {
	t.Helper()
	const missed = `
SELECT count(*) FROM delivery AS probe JOIN delivery AS checked USING (ordering_key)
WHERE probe.id::text = $1 AND probe.status = 'WAITING' AND checked.last_failure = 'down'`
	rig.Eventually(t, "the probe is accepted, or has missed its turn", func() bool {
		accepted = w.Count(t, `SELECT count(*) FROM outcome WHERE id::text = $1 AND result = 'DONE'`, message) == 1
		return accepted || w.Count(t, missed, message) == 1
	})
	return accepted
}

// TestBadMessagesDontKeepTheBreakerOpen: no trial comes within the test, and it would take a bad message.
func TestBadMessagesDontKeepTheBreakerOpen(t *testing.T) {
	w, i := passingHandler(t, func(id string) int {
		if strings.HasPrefix(id, "bad") {
			return http.StatusBadGateway
		}
		return http.StatusOK
	})
	for n := range 10 {
		i.MustPost(t, fmt.Sprint("bad", n), fmt.Sprintf(`{"order": "%d"}`, n))
	}
	isOpen := func() bool { return w.Count(t, `SELECT count(*) FROM breaker`) == 1 }
	rig.Eventually(t, "the breaker is open", isOpen)
	behind := i.MustPost(t, "behind a bad one", `{"order": "3"}`)
	endHold(t, w, i, 10)
	for series := 1; !awaitProbe(t, w, behind); series++ {
		if series == 10 {
			t.Fatalf("the probe came too late in all of %d series", series)
		}
		t.Log("the probe came too late, so its series starts over")
		w.Exec(t, `UPDATE delivery SET last_failure = 'unanswered' WHERE last_failure = 'down'`)
		endHold(t, w, i, 10)
	}
	rig.Eventually(t, "the breaker is closed", func() bool { return !isOpen() })

	for n := range 12 {
		i.MustPost(t, fmt.Sprint("bad again", n), fmt.Sprintf(`{"order": "again %d"}`, n))
	}
	rig.Eventually(t, "the breaker is open again", isOpen)
	i.MustPost(t, "of another key", `{"order": "other"}`)
	awaitDone(t, w, 2)
	w.CheckClean(t)
}

func TestGoneIsPassed(t *testing.T) {
	w, i := passingHandler(t, func(id string) int {
		if strings.HasPrefix(id, "gone") {
			return http.StatusGone
		}
		return http.StatusOK
	})
	i.MustPost(t, "gone first", `{"order": "a"}`)
	i.MustPost(t, "paid", `{"order": "b"}`)
	awaitDone(t, w, 1)
	i.MustPost(t, "gone second", `{"order": "c"}`)
	i.MustPost(t, "gone third", `{"order": "d"}`)
	i.MustPost(t, "shipped", `{"order": "d"}`)
	endHold(t, w, i, 3)
	awaitDone(t, w, 2)
}

// TestAnOlderEventArrivesLast: the order is that of arrival, so only the timeline can show the provider's disorder.
func TestAnOlderEventArrivesLast(t *testing.T) {
	w, i := passingHandler(t, func(string) int { return http.StatusOK })
	completed := i.MustPost(t, "completed", `{"order": "a"}`)
	paid := i.MustPost(t, "paid", `{"order": "a"}`)
	awaitDone(t, w, 2)
	if out := i.Command(t, 0, "messages", "timeline", paid); strings.Contains(out, "out of order") {
		t.Errorf("without event times, the timeline is\n%s", out)
	}
	w.Exec(t, `UPDATE inbox_message SET event_time = now() - id * interval '2 s'`)
	i.Expect(t, 0, "messages timeline "+paid, "out of order",
		"message "+completed+", which arrived earlier but has a later event time")
}

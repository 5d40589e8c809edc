//go:build system

package delivery_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// rejectsBad answers 500 to the messages whose id begins with bad.
func rejectsBad(id string) int {
	if strings.HasPrefix(id, "bad") {
		return http.StatusInternalServerError
	}
	return http.StatusOK
}

func awaitFailed(t *testing.T, w *rig.World, n int) {
	t.Helper()
	rig.Eventually(t, fmt.Sprint(n, " deliveries have failed"), func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'FAILED'`) == n
	})
}

func TestAFailedDeliveryCanBeEnded(t *testing.T) {
	w, i := passingHandler(t, rejectsBad)
	first := i.MustPost(t, "bad first", `{"order": "a"}`)
	i.MustPost(t, "paid", `{"order": "a"}`)
	second := i.MustPost(t, "bad second", `{"order": "b"}`)
	i.MustPost(t, "bad third", `{"order": "c"}`)
	awaitFailed(t, w, 3)

	// What selected only parked deliveries still does.
	i.Expect(t, rig.ExitConflict, "parked discard "+first+".1", "inboxd deliveries discard")
	i.Expect(t, 0, "parked discard --handler app", "No deliveries were selected",
		"inboxd deliveries discard --handler app")
	i.Expect(t, 0, "messages discard --handler app", "No deliveries were selected")
	awaitFailed(t, w, 3)

	i.Expect(t, 0, "deliveries discard "+first+".1 --reason spam", "DISCARDED", "spam")
	awaitDone(t, w, 1) // the message behind it
	i.Expect(t, 0, "deliveries done "+second+".1 --reason entered", "DONE")
	i.Expect(t, rig.ExitConflict, "deliveries discard "+second+".1", "neither parked nor failed")
	i.Expect(t, 0, "deliveries discard --handler app --reason spam")
	const discarded = `SELECT count(*) FROM outcome WHERE result = 'DISCARDED' AND last_error = 'spam' AND attempts = 1`
	if n := w.Count(t, discarded); n != 2 {
		t.Errorf("%d deliveries are discarded with their reason and their one attempt, want 2", n)
	}
	i.Expect(t, 0, "messages timeline "+first, "delivery.discard by", "spam")
	w.CheckClean(t)
}

func TestADeliverySaysWhyItWaits(t *testing.T) {
	w, i := passingHandler(t, rejectsBad)
	bad := i.MustPost(t, "bad", `{"order": "a"}`)
	paid := i.MustPost(t, "paid", `{"order": "a"}`)
	awaitFailed(t, w, 1)
	var head, waiting client.DeliveryDetail
	i.Call(t, http.MethodGet, "/deliveries/"+bad+".1", nil, &head)
	i.Call(t, http.MethodGet, "/deliveries/"+paid+".1", nil, &waiting)
	if got := waiting.Wait; got == nil || got.Behind == nil || *got.Behind != bad || got.Until == nil ||
		head.Wait == nil || head.Wait.Until == nil || !head.Wait.Until.Equal(*got.Until) {
		t.Errorf("the second delivery waits %+v, and the first %+v, want the same time", got, head.Wait)
	}
	behind := "waits behind message " + bad + ", which has the same ordering key and has failed"
	i.Expect(t, 0, "deliveries get "+paid+".1", behind, "The next attempt is due at 20")
	i.Expect(t, 0, "messages timeline "+paid, behind, "The next attempt is due at 20")

	// The check before the pass is an extra attempt.
	endHold(t, w, i, 1)
	awaitDone(t, w, 1)
	for _, command := range []string{"messages timeline " + bad, "deliveries get " + bad + ".1"} {
		out, _ := i.Say(t, 0, strings.Fields(command)...)
		rig.WantTexts(t, command, out, "2 times until 20", ", 1 of them extra: answered 500", "waits for its retry")
		if n := strings.Count(out, "answered 500 in"); n != 1 {
			t.Errorf("%s prints the response %d times:\n%s", command, n, out)
		}
	}

	i.Expect(t, 0, "handlers change app --delay 1h")
	delayed := i.MustPost(t, "shipped", `{"order": "b"}`)
	i.Expect(t, 0, "messages timeline "+delayed, "waits for the handler's delay. The next attempt is due at 20")
	i.Expect(t, 0, "handlers pause app")
	i.Expect(t, 0, "messages timeline "+delayed, "The handler is paused")
	if out, _ := i.Say(t, 0, "messages", "timeline", paid); strings.Contains(out, "waits") {
		t.Errorf("a delivered message waits:\n%s", out)
	}
}

// TestGuessesNameTheRetry: after a wrong request to replay failed messages, the response names the call that works.
func TestGuessesNameTheRetry(t *testing.T) {
	w, i := passingHandler(t, rejectsBad)
	bad := i.MustPost(t, "bad", `{"order": "a"}`)
	awaitFailed(t, w, 1)
	post := func(path, body string) string {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Admin+"/api/v1"+path,
			strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header = http.Header{"Authorization": {"Bearer " + i.Token}, "Content-Type": {"application/json"}}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		var answer struct{ ID, Hint string }
		if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
			t.Fatal(err)
		}
		rig.Eventually(t, "the job ends", func() bool {
			return w.Count(t, `SELECT count(*) FROM job WHERE status = 'running'`) == 0
		})
		if response.StatusCode == http.StatusCreated {
			i.Call(t, http.MethodGet, "/jobs/"+answer.ID, nil, &answer)
		}
		return answer.Hint
	}
	var advice string
	for _, guess := range [][2]string{
		{"/messages/" + bad + "/replay", `{}`},
		{"/messages/" + bad + "/replay", `{"handlers": ["app"]}`},
		{"/messages/" + bad + "/retry", `{}`},
		{"/messages/replay", `{"status": "FAILED"}`},
		{"/deliveries/" + bad + ".1/retry", `{}`},
		{"/deliveries/" + bad + ".1/replay", `{}`},
		{"/deliveries/retry", `{"handler": "app"}`},
		{"/handlers/app/replay", `{}`},
		{"/jobs", `{"action": "replay", "filter": {"handler": "app"}}`},
		{"/jobs", `{"action": "replay", "filter": {"handler": "app", "status": "MANUAL_REQUIRED"}}`},
		{"/jobs", `{"action": "replay", "handlers": ["app"], "filter": {"all": true, "message_status": ["FAILED"]}}`},
		{"/jobs", `{"action": "retry", "filter": {"status": "FAILED"}}`},
		{"/jobs", `{"action": "retry", "filter": {"handler": "app"}, "dry_run": true}`},
		{"/jobs", `{"action": "retry", "filter": {"handler": "app"}}`},
	} {
		advice = post(guess[0], guess[1])
		if !strings.Contains(advice, `POST /api/v1/jobs with {"action": "replay"`) {
			t.Errorf("POST %s with %s says %q", guess[0], guess[1], advice)
		}
	}
	if hint := post("/jobs", strings.TrimSuffix(advice[max(strings.Index(advice, "{"), 0):], ".")); hint != "" {
		t.Errorf("the call that was named says %q", hint)
	}
	if moved := w.Count(t, `SELECT sum(moved) FROM job`); moved != 1 {
		t.Errorf("the jobs have moved %d deliveries, want the failed one", moved)
	}
}

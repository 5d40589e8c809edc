//go:build system

package delivery_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// A replay of what has failed sends a delivery that was parked as late only if the operator asks for it.
func TestReplayFailedRefusesLateDeliveries(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	app := httptest.NewServer(&arrivals{})
	t.Cleanup(app.Close)
	i.Expect(t, 0, "connect stripe --to "+app.URL+" --secret-file "+rig.TempFile(t, storySecret))
	i.Expect(t, 0, "connect stripe --to "+app.URL+"/books --source stripe --name books")
	i.Expect(t, 0, "handlers change books --late hold")
	postRefund(t, i, "a", 20)
	postRefund(t, i, "a", 10)
	rig.Eventually(t, "the late delivery is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})

	type object = map[string]any
	for flags, test := range map[string]struct {
		filter  object
		refused bool
	}{
		"--failed":                         {object{"failed": true}, true},
		"--status parked":                  {object{"status": "MANUAL_REQUIRED"}, true},
		"--failed --source stripe":         {object{"failed": true, "source": "stripe"}, true},
		"--failed --type other":            {object{"failed": true, "message_type": "other"}, false},
		"--failed --handler books":         {object{"failed": true, "handler": "books"}, false},
		"--failed --last-error-class late": {object{"failed": true, "last_error_class": "late"}, false},
		"--failed --all":                   {object{"failed": true, "all": true}, false},
	} {
		t.Run(flags, func(t *testing.T) {
			wantStatus := http.StatusOK
			wantExit := 0
			texts := []string{}
			if test.refused {
				wantStatus = http.StatusConflict
				wantExit = rig.ExitConflict
				texts = []string{"books", "--last-error-class late"}
			}
			job := object{"action": "replay", "filter": test.filter, "dry_run": true}
			status, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodPost, "/jobs", job, nil)
			if status != wantStatus {
				t.Errorf("POST /jobs = %d, %v, want %d", status, err, wantStatus)
			}
			i.Expect(t, wantExit, "replay --dry-run "+flags, texts...)
		})
	}
	i.Expect(t, rig.ExitConflict, "replay --failed")
	i.Expect(t, 0, "deliveries retry --source stripe --wait", "1 delivered", "books has parked as late")
}

// The advice of a refusal sends all that has failed, and no late event. Whatever sends one says so.
func TestLateDeliveriesAreNeverSentInSilence(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	var up atomic.Bool
	app := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, body []byte) {
		switch {
		case up.Load():
		case bytes.Contains(body, []byte("rejected")):
			w.WriteHeader(http.StatusUnprocessableEntity)
		case bytes.Contains(body, []byte("moved")):
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(http.StatusFound)
		}
	})
	i.Expect(t, 0, "connect stripe --to "+app.URL+" --secret-file "+rig.TempFile(t, storySecret))
	i.Expect(t, 0, "handlers create books --source stripe --late hold --permanent-status 422 --backoff-base 1h "+
		"--ordering none --pass-rejected=false --to "+app.URL)
	i.Expect(t, 0, "handlers pause stripe")
	postRefund(t, i, "a", 20)
	rig.Eventually(t, "the first event is done", func() bool { return w.Count(t, `SELECT count(*) FROM outcome`) == 1 })
	postRefund(t, i, "a", 10)
	postRefund(t, i, "rejected", 10)
	postRefund(t, i, "moved", 10)
	failures := func() int { return w.Count(t, `SELECT count(*) FROM delivery WHERE last_class IS NOT NULL`) }
	rig.Eventually(t, "three deliveries have failed", func() bool { return failures() == 3 })

	const note = "books has parked as late"
	for line, want := range map[string]bool{
		"replay --failed --handler books":                    true,
		"replay --failed --all":                              true,
		"replay --failed 2":                                  true,
		"deliveries retry --source stripe":                   true,
		"parked retry --all":                                 true,
		"messages retry --source stripe":                     true,
		"messages retry --handler stripe --to-handler books": true,
		"messages retry --source stripe --to-handler stripe": false,
		"replay --failed --handler books --messages 3,4":     false,
		"replay --failed --last-error-class status":          false,
		"replay --failed 3":                                  false,
		"parked discard --all":                               false,
	} {
		out, beside := i.Say(t, 0, strings.Fields(line+" --dry-run --json")...)
		if strings.Contains(beside, note) != want || !json.Valid([]byte(out)) {
			t.Errorf("inboxd %s prints %q and %q; want JSON, and a note on late events: %v", line, out, beside, want)
		}
	}
	type object = map[string]any
	for path, body := range map[string]object{
		"/jobs":              {"action": "replay", "filter": object{"status": "FAILED", "handler": "books"}, "dry_run": true},
		"/messages/2/replay": {"failed": true, "dry_run": true},
	} {
		var answer struct{ Hint string }
		i.Call(t, http.MethodPost, path, body, &answer)
		rig.WantTexts(t, "the hint of "+path, answer.Hint, note)
	}
	_, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodPost, "/jobs",
		object{"action": "replay", "filter": object{"failed": true}}, nil)
	rig.WantTexts(t, "the API's refusal", fmt.Sprint(err), "last_error_class", "status, redirect.")

	i.Expect(t, rig.ExitConflict, "replay --status parked --dry-run",
		"inboxd replay --status parked --last-error-class status --dry-run\n")
	up.Store(true)
	_, refusal := i.Say(t, rig.ExitConflict, "replay", "--failed", "--source", "stripe")
	advised := regexp.MustCompile(`inboxd (replay .*--source stripe.*)`).FindAllStringSubmatch(refusal, -1)
	if len(advised) != 2 {
		t.Fatalf("the refusal must advise a replay for each of two classes:\n%s", refusal)
	}
	for _, line := range advised {
		i.Expect(t, 0, line[1]+" --wait", "1 delivered")
	}
	if n := w.Count(t, `SELECT count(*) FROM delivery WHERE last_class = 'late'`); n != 1 || failures() != 1 {
		t.Fatalf("%d deliveries are left and %d of them are late, want only the late one", failures(), n)
	}
	i.Expect(t, rig.ExitConflict, "replay --failed", "Nothing else has failed")
	i.Expect(t, 0, "handlers resume books --retry --wait", note, "1 delivered")
}

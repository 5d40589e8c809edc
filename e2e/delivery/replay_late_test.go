//go:build system

package delivery_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// Every command that sends again, and the API, refuse the same selections with the same sentence.
func TestEveryWayToSendAgainHasTheSameGuard(t *testing.T) {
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
	rig.Eventually(t, "the late delivery is parked, and the others are done", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1 &&
			w.Count(t, `SELECT count(*) FROM outcome`) == 3
	})

	const (
		late    = "This replay would also send events that books has parked as late, after newer ones."
		several = "This replay would send accepted events again to several handlers: 1 to books, 2 to stripe."
	)
	type object = map[string]any
	ways := []struct {
		command  string
		action   string
		filter   object
		handlers []string
		accepted bool // it sends accepted events, and no failed ones
	}{
		{"replay --failed", "replay", object{"failed": true}, nil, false},
		{"replay --status parked", "replay", object{"status": "parked"}, nil, false},
		{"deliveries retry", "retry", object{"failed": true}, nil, false},
		{"parked retry", "retry", nil, nil, false},
		{"messages retry", "retry", nil, []string{"*"}, false},
		{"replay --status DONE", "replay", object{"status": "DONE"}, nil, true},
		{"messages replay", "replay", nil, []string{"*"}, true},
	}
	for _, test := range []struct {
		flags                string
		filter               object
		ofFailed, ofAccepted string // the refusals
	}{
		{"--source stripe", object{"source": "stripe"}, late, several},
		{"--messages 1,2", object{"messages": []string{"1", "2"}}, late, several},
		{"--messages 1", object{"messages": []string{"1"}}, "", ""},
		{"--except 1 --source stripe", object{"except": []string{"1"}, "source": "stripe"}, late, ""},
		{"--type other", object{"message_type": "other"}, "", ""},
		{"--handler books", object{"handler": "books"}, "", ""},
		{"--source stripe --all-handlers", object{"source": "stripe"}, "", ""},
		{"--all", object{"all": true}, "", ""},
	} {
		for _, way := range ways {
			line := way.command + " " + test.flags
			refusal := test.ofFailed
			if way.accepted {
				refusal = test.ofAccepted
			}
			filter := maps.Clone(test.filter)
			maps.Copy(filter, way.filter)
			job := object{"action": way.action, "filter": filter, "all_handlers": strings.Contains(line, "--all-handlers")}
			if name, ok := filter["handler"]; ok && way.handlers != nil {
				job["handlers"] = []any{name}
			} else if way.handlers != nil {
				job["handlers"] = way.handlers
			}

			if refusal == "" {
				job["dry_run"] = true
				i.Call(t, http.MethodPost, "/jobs", job, nil)
				i.Expect(t, 0, line+" --dry-run")
				continue
			}
			status, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodPost, "/jobs", job, nil)
			if status != http.StatusConflict || !strings.Contains(fmt.Sprint(err), refusal) {
				t.Errorf("POST /jobs %v = %d, %v, want 409 and %q", job, status, err, refusal)
			}
			advice := map[string]string{late: "--last-error-class late", several: "add --all-handlers"}[refusal]
			i.Expect(t, rig.ExitConflict, line, refusal, advice)
			i.Expect(t, rig.ExitConflict, line+" --dry-run", refusal, advice)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM job`); n != 0 {
		t.Errorf("the refusals have created %d jobs", n)
	}

	i.Expect(t, rig.ExitConflict, "replay --failed", late)
	i.Expect(t, 0, "replay --failed --last-error-class late --dry-run")
	i.Expect(t, 0, "messages retry --source stripe --status failed --dry-run")
	i.Expect(t, 0, "replay 1 --dry-run", "books", "stripe")
	i.Expect(t, 0, "parked retry 2.2 --wait", "1 delivered", "books has parked as late")
	i.Expect(t, 0, "replay --delivered-from 1h --all-handlers --wait", "4 delivered")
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
		"deliveries retry --source stripe --all-handlers":    true,
		"parked retry --all":                                 true,
		"messages retry --source stripe --all-handlers":      true,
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

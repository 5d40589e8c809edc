//go:build system

package manual_test

import (
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// operateRow is a row of the table of tasks in docs/recipes.md: a task and its command.
var operateRow = regexp.MustCompile("(?m)^\\| (.+) \\| `(inboxd .+)` \\|$")

// operateTasks reads the table.
func operateTasks(t *testing.T) (commands []string) {
	t.Helper()
	_, chapter, _ := strings.Cut(string(rig.ReadFile(t, "../../docs/recipes.md")), "\n## Tasks\n")
	chapter, _, _ = strings.Cut(chapter, "\n## ")
	for _, row := range operateRow.FindAllStringSubmatch(chapter, -1) {
		commands = append(commands, row[2])
	}
	return commands
}

// TestOperate runs each command of the manual's task table in a shell, unchanged. Its messages are the samples
// that a reader gets from `inboxd send shop`.
func TestOperate(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Command(t, 0, "sources", "create", "shop", "--provider", "stripe", "--mock")
	var fixed atomic.Bool
	down := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		if !fixed.Load() && r.Header.Get("Inbox-Test") == "" {
			rw.WriteHeader(http.StatusTeapot)
		}
	})
	rig.RegisterHandler(t, i, "books", down.URL, map[string]any{"permanent_statuses": []int{http.StatusTeapot}})
	parked := func() int { return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) }
	i.Command(t, 0, "send", "shop", "--count", "2")
	rig.Eventually(t, "all are parked", func() bool { return parked() == 2 })
	refused := []byte(`{"id": "evt_refused", "type": "charge.refunded"}`)
	if status, _ := rig.PostStripe(t, i, "shop", dashboardSecret, refused); status != http.StatusUnauthorized {
		t.Fatalf("a request with another secret got %d", status)
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{dashboardSecret}}, nil)
	i.Quarantined(t, 1)
	answer, err := http.Post(i.Public+"/in/shopp", "application/json", strings.NewReader("{}"))
	if err != nil || answer.Body.Close() != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the wrong URL is noted", func() bool {
		return w.Count(t, `SELECT count(*) FROM unregistered_path`) == 1
	})

	environment := rig.InboxdInPath(t, "INBOXD_URL="+i.Admin, "INBOXD_TOKEN="+i.Token)
	start := func(line string, out *rig.LockedBuffer) *exec.Cmd {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", "exec "+line)
		cmd.Env = environment
		cmd.Stdout = out
		cmd.Stderr = out
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		return cmd
	}
	// The text that the command's output must contain, how many samples it must list, and a condition that must be
	// true afterwards.
	type check struct {
		holds string
		finds int
		then  func()
	}
	checks := map[string]check{
		"inboxd stats":                                {holds: "parked"},
		"inboxd parked list":                          {holds: "answered 418"},
		"inboxd parked causes":                        {holds: "answered 418"},
		"inboxd lookup":                               {holds: "metadata.order", finds: 2}, // the key that has matched
		"inboxd messages list --from 2h --text":       {holds: "Searched 2 messages", finds: 2},
		"inboxd messages list --from 2h --expression": {holds: "Searched 2 messages", finds: 2},
		"inboxd messages timeline":                    {holds: "parked"},
		"inboxd deliveries request":                   {holds: "curl"},
		"inboxd sources change": {holds: "shop", then: func() {
			rig.Eventually(t, "the stored messages are indexed", func() bool {
				return w.Count(t, `SELECT count(*) FROM lookup_indexing WHERE finished_at IS NOT NULL`) == 1
			})
		}},
		"inboxd handlers pause": {holds: "true", then: func() {
			if n := w.Count(t, `SELECT count(*) FROM handler WHERE paused`); n != 1 {
				t.Errorf("%d handlers are paused", n)
			}
			fixed.Store(true)
		}},
		"inboxd handlers ping":   {holds: "answered 200"},
		"inboxd handlers resume": {holds: "false"},
		"inboxd replay --status parked": {holds: "retry", then: func() {
			rig.Eventually(t, "all that was parked is done", func() bool {
				return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 2
			})
		}},
		"inboxd replay --failed": {holds: "retry"},
		"inboxd replay": {holds: "books", then: func() {
			rig.Eventually(t, "the replay is done", func() bool {
				return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE' AND replay_no = 1`) == 1
			})
		}},
		"inboxd audit":                  {holds: "release 7 is out"},
		"inboxd quarantine list":        {holds: "signature_mismatch"},
		"inboxd quarantine list --held": {holds: "REFUSED FOR"}, // no source reads a queue
		"inboxd quarantine verify":      {holds: "stored", then: func() { i.Quarantined(t, 0) }},
		"inboxd sources unregistered":   {holds: "/in/shopp"},
		"inboxd tail":                   {holds: "MANUAL_REQUIRED"},
	}
	commands := operateTasks(t)
	if len(commands) < 10 {
		t.Fatalf("the manual gives %d commands", len(commands))
	}
	for _, line := range commands {
		var check check
		ran := ""
		for name, c := range checks {
			if strings.HasPrefix(line+" ", name+" ") && len(name) > len(ran) {
				ran, check = name, c
			}
		}
		if ran == "" {
			t.Errorf("this test doesn't know what `%s` is for", line)
			continue
		}
		var out rig.LockedBuffer
		cmd := start(line, &out)
		if ran == "inboxd tail" { // it doesn't end
			rig.Eventually(t, "the tail tells", func() bool { return strings.Contains(out.String(), check.holds) })
			_ = cmd.Process.Signal(os.Interrupt)
		}
		if err := cmd.Wait(); err != nil {
			t.Fatalf("`%s`: %v\n%s", line, err, out.String())
		}
		if !strings.Contains(out.String(), check.holds) {
			t.Errorf("`%s` prints nothing of %s:\n%s", line, check.holds, out.String())
		}
		if n := strings.Count(out.String(), "payment_intent.succeeded"); check.finds > 0 && n != check.finds {
			t.Errorf("`%s` lists %d messages, want %d:\n%s", line, n, check.finds, out.String())
		}
		if check.then != nil {
			check.then()
		}
		delete(checks, ran)
	}
	for name := range checks {
		t.Errorf("the manual gives no task for %s", name)
	}
}

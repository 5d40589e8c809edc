//go:build system

package health_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/alerttest"
)

func urlFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "url")
	if err := os.WriteFile(path, []byte(text+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestAlerts: a handler answers with mentions and markup, and each service shows them as text. Then the services
// fail, which doctor reports. The URLs' secret appears nowhere.
func TestAlerts(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	var log rig.LockedBuffer
	i := w.Start(t, func(cfg *gateway.Config) {
		cfg.Log = zerolog.New(&log)
		cfg.Settings.AdminURL = "https://ops.example.com/inboxd"
	})
	var said strings.Builder
	run := func(status int, line string) string {
		t.Helper()
		stdout, stderr := i.Say(t, status, strings.Fields(line)...)
		said.WriteString(stdout + stderr)
		return stdout + stderr
	}
	rig.RegisterShop(t, i)
	fakes := map[string]*alerttest.Fake{}
	for _, format := range alerttest.Formats {
		fakes[format] = alerttest.New(t, format)
		run(0, "handlers create "+format+" --source inboxd --type delivery.parked --format "+format+
			" --to-file "+urlFile(t, fakes[format].URL))
	}
	books := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.Header().Set("Inbox-Result", "permanent")
		rw.Header().Set("Inbox-Reason", alerttest.Hostile)
	})
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	i.Post(t, "order 1")
	for format, fake := range fakes {
		rig.Eventually(t, format+" shows the notice", func() bool { return len(fake.Shown()) > 0 })
		shown := fake.Shown()[0]
		want := []string{"https://ops.example.com/inboxd/console/parked?handler=books"}
		if !slices.Equal(shown.Links, want) || shown.Mentions != nil || shown.Markup != nil ||
			!strings.Contains(shown.Text, "‹!channel›") || !strings.Contains(shown.Text, "**bold**") {
			t.Errorf("%s shows %+v, want the answer as text and only the link %s", format, shown, want)
		}
		fake.Fail(http.StatusNotFound)
		if text := run(1, "handlers ping "+format); !strings.Contains(text, "no_service") {
			t.Errorf("a failed ping of %s prints: %s", format, text)
		}
	}

	if n := w.Count(t, `SELECT count(*) FROM handler_pace WHERE given_until > '-infinity'`); n != len(fakes) {
		t.Errorf("%d handlers were paced, want each alert handler", n)
	}

	run(0, "handlers pause teams") // its next attempt would be 15 s away
	fakes["slack"].Fail(http.StatusNotFound)
	i.Post(t, "order 2")
	i.Reported(t, "slack is failing", func() bool {
		return strings.Contains(run(0, "handlers get slack"), "Nobody gets its alerts")
	})
	if text := run(1, "doctor"); !strings.Contains(text, "Slack no longer has this webhook") {
		t.Errorf("doctor doesn't report the failing alerts:\n%s", text)
	}
	var notices struct{ Items []struct{ ID string } }
	i.Call(t, http.MethodGet, "/messages?source=inboxd&message_type=delivery.parked", nil, &notices)
	if len(notices.Items) != 2 {
		t.Errorf("%d notices about parked deliveries, want one for each order and none for a notice", len(notices.Items))
	}
	for _, m := range notices.Items {
		run(0, "messages get --json "+m.ID)
		var timeline any
		i.Call(t, http.MethodGet, "/messages/"+m.ID+"/timeline", nil, &timeline)
		said.WriteString(fmt.Sprint(timeline))
	}
	var parked struct{ Items []struct{ ID string } }
	i.Call(t, http.MethodGet, "/deliveries?handler=slack&status=MANUAL_REQUIRED", nil, &parked)
	path := "/deliveries/" + parked.Items[0].ID + "/request"
	status, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodGet, path, nil, nil)
	if status != http.StatusConflict {
		t.Errorf("GET %s = %d, %v; want 409", path, status, err)
	}
	replacement := alerttest.New(t, "slack")
	run(0, "handlers change slack --retry --to-file "+urlFile(t, replacement.URL))
	rig.Eventually(t, "the new webhook shows the notice that failed", func() bool { return len(replacement.Shown()) > 0 })

	// A key alone keeps PagerDuty's region, which here is the fake.
	run(0, "handlers change pagerduty --to-file "+urlFile(t, alerttest.Secret))
	run(0, "handlers ping pagerduty")

	for _, line := range []string{"handlers list --json", "export", "audit --json"} {
		run(0, line)
	}
	places := map[string]string{"the commands": said.String(), "the log": log.String(), "the rows": w.Dump(t)}
	for place, text := range places {
		if strings.Contains(text, alerttest.Secret[:12]) {
			t.Errorf("the URL's secret is in %s", place)
		}
	}
	w.CheckClean(t)
}

// TestAlertSettings: contradictory settings are refused, and an export can be applied here and elsewhere.
func TestAlertSettings(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	fake := alerttest.New(t, "pagerduty")
	to := " --to-file " + urlFile(t, fake.URL)
	key := " --to-file " + urlFile(t, alerttest.Secret)
	const create = "handlers create oncall --source inboxd --format "
	i.Expect(t, 2, create+"irc"+to, "format", "slack")
	i.Expect(t, 2, create+"slack --source *"+to, "must be only inboxd")
	i.Expect(t, 2, create+"slack --transform body"+to, "can't be combined with a transform")
	i.Expect(t, 2, create+"slack --pull", "pull handler")
	i.Expect(t, 2, create+"slack --to func:books", "must be an http or https URL")
	i.Expect(t, 1, create+"slack"+key, "must contain only the handler's URL")
	i.Expect(t, 2, create+"pagerduty --to http://127.0.0.1:1/v2/enqueue", "routing_key=KEY")
	i.Expect(t, 2, create+"slack --to http://127.0.0.1:1"+to, "either --to or --to-file")
	i.Expect(t, 0, create+"pagerduty"+to, "/***", "inboxd handlers ping oncall", "Dynamic Notifications")
	i.Expect(t, 2, "handlers change oncall --source *", "must be only inboxd")
	i.Expect(t, 2, "handlers change oncall --transform body", "can't be combined with a transform")

	export := i.Command(t, 0, "export")
	file := rig.YAMLFile(t, "inboxd.yaml", export)
	i.Expect(t, 0, "apply "+file, "no differences")
	i.Expect(t, 0, "handlers ping oncall")
	// Without --admin-url, the link leads to the listener.
	if got, want := fake.Shown()[0].Links, []string{i.Admin + "/console/handlers/oncall"}; !slices.Equal(got, want) {
		t.Errorf("the links are %q, want %q", got, want)
	}

	other := rig.NewWorld(t).Start(t)
	other.Expect(t, 0, "apply "+file, "oncall")
	other.Expect(t, 1, "doctor", "inboxd handlers change oncall --to-file FILE")
	other.Expect(t, 0, "handlers change oncall"+key)
	other.Expect(t, 0, "handlers ping oncall")
	lessMasked := strings.Replace(export, "/***", "/v2/***", 1)
	other.Expect(t, 0, "apply "+rig.YAMLFile(t, "inboxd.yaml", lessMasked), "no differences")
	origin, _, _ := strings.Cut(fake.URL, "/v2")
	literal := "handlers: [{name: chat, sources: [inboxd], format: slack, url: '" + origin + "/correct-horse'}]"
	other.Expect(t, 0, "apply "+rig.YAMLFile(t, "inboxd.yaml", literal), "contains a secret")
}

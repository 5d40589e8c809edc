package upgrade_test

import (
	"encoding/json"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The values that schema73.sql and the folder setup73 were created with. The build of a4c716102eef wrote them through
// setup, serve and connect, and was killed during an outage of the database. Only the home folder was renamed
// afterwards. setup73/config has the profile, and setup73/state the settings, the key and the spool.
//
// connect made three sources with their handlers, which are paused. Their events have these numbers:
//
//	source     done  failed  waiting  quarantined  spooled
//	shops      1     2, 3    4                     4 again, 5
//	stripe     1     2       3                     4
//	chargebee  1     2                3            4
//
// The events of a source are about one object, but 3 of shops is another shop's. Those of stripe have an account.
// chargebee has keep_query, and was disabled before 3.
//
// The handler latest gets shops with latest_only, type_in_url and a Host header. It has accepted 1, and 3 and 4 wait.
const (
	schema73Home     = "/home/ada"
	schema73Database = "postgres://inboxd@127.0.0.1:29432/postgres"
	schema73Public   = "127.0.0.1:29080"
	schema73Admin    = "127.0.0.1:29081"
	schema73App      = "http://127.0.0.1:29000"
	schema73Shops    = "/in/shops/OAUN5MKZ5IP2PYUIVDSXPFVHPZ"
	schema73Password = "k7Qw2mZx9Lp4Vb8Rt5Ny" // of chargebee
)

// TestUpgradeSchema73 is TestUpgrade for the release whose schema is 73. The server and the commands get their
// settings, key and token only from the files of that release's setup.
func TestUpgradeSchema73(t *testing.T) {
	t.Parallel()
	url, _ := migrateDump(t, "../testdata/upgrade/schema73.sql",
		// The earlier dumps cover these tables.
		"breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type", "handler_pace",
		"handler_poll", "inbox_biz_key", "job", "job_delivery", "last_delivered", "listener", "outbox_state",
		"queue_state", "sent_body", "session", "lookup_indexing", "tenant_pace",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := newSchema73App(t)
	w, i, ada := serveSetup(t, "../testdata/upgrade/setup73", url, app)
	ada.Expect(t, 1, "inboxd doctor --production", "--accept no_ordering:latest", "!--accept no_as_provider:latest")

	postOrderState(t, i, schema73Shops, 2, "north", 57) // a duplicate
	postOrderState(t, i, schema73Shops, 6, "north", 57)
	ada.Expect(t, 0, "inboxd sources change chargebee --enabled")
	ada.Expect(t, 0, "inboxd quarantine verify --refused-for source_disabled")
	for _, handler := range []string{"shops", "stripe", "chargebee", "latest"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	want := map[string][]int{
		"/shops north": {2, 4, 5, 6}, "/shops south": {3}, "/stripe": {2, 3, 4}, "/chargebee": {2, 3, 4},
		"/latest/order.updated north": {6}, "/latest/order.updated south": {3},
	}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
	w.CheckClean(t)
}

// serveSetup starts a server from the files of a release's setup and its migrated database, and waits until the spool
// is taken in. The files must have the home folder and the addresses of setup73.
func serveSetup(t *testing.T, files, url, app string) (*rig.World, *rig.Instance, rig.Developer) {
	t.Helper()
	w := rig.WorldAt(t, url)
	w.Exec(t, `UPDATE handler SET url = replace(url, $1, $2)`, schema73App, app)
	w.Exec(t, keepForever)
	w.CheckClean(t)

	addresses := rig.FreeAddresses(t, 2)
	i := &rig.Instance{Public: "http://" + addresses[0], Admin: "http://" + addresses[1], Token: w.Token}
	folder := t.TempDir()
	copySetup(t, files, folder, strings.NewReplacer(
		schema73Home+"/.local/state/inboxd", folder+"/state", schema73Database, url,
		schema73Public, addresses[0], schema73Admin, addresses[1], schema73App, app))
	ada := rig.Developer{Dir: folder, Env: rig.InboxdInPath(t, "INBOXD_CONFIG_DIR="+folder+"/config")}

	// The dump is restored at another address, so the spool's record of its owner must stop it.
	ada.Expect(t, 1, "inboxd setup --env-file state/env", "127.0.0.1:29432", "inboxd spool adopt")
	ada.Expect(t, 0, "inboxd spool adopt --env-file state/env")
	ada.Expect(t, 0, "inboxd setup --env-file state/env", "kept in", "!created in", "!written to", "!can't decrypt")
	startInBackground(t, ada, "inboxd serve --env-file state/env --quarantine-age 1000000h") // however old the dump is
	rig.Eventually(t, "the instance is ready, and the spool is empty", func() bool {
		files, err := os.ReadDir(filepath.Join(folder, "state/spool/requests"))
		return err == nil && len(files) == 0 && i.Probe("/readyz") == http.StatusOK
	})
	for _, path := range []string{
		"/messages", "/deliveries", "/attempts", "/outcomes", "/quarantine", "/audit", "/sources", "/handlers", "/stats",
		"/system", "/findings", "/incidents", "/export",
	} {
		i.Call(t, http.MethodGet, path, nil, nil)
	}
	ada.Expect(t, 0, "inboxd handlers ping alerts")
	return w, i, ada
}

// newSchema73App starts the app behind all handlers. received returns the events' numbers, by path and shop.
func newSchema73App(t *testing.T) (url string, received func() map[string][]int) {
	var mu sync.Mutex
	events := map[string][]int{}
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		var event struct{ N int }
		if json.Unmarshal(body, &event) != nil || event.N == 0 {
			return // an alert or the heartbeat
		}
		_, password, _ := r.BasicAuth()
		if r.URL.Path == "/chargebee" && (password != schema73Password || !strings.HasPrefix(r.URL.RawQuery, "key=order-")) {
			t.Errorf("%s got the password %q; want the source's, and the kept parameter", r.URL, password)
		}
		if strings.HasPrefix(r.URL.Path, "/latest/") && r.Host != "shop.example" {
			t.Errorf("%s got the Host %s, want shop.example", r.URL, r.Host)
		}
		shop, _, _ := strings.Cut(strings.TrimPrefix(r.Header.Get("X-WC-Webhook-Source"), "https://"), ".")
		key := strings.TrimSpace(r.URL.Path + " " + shop)
		mu.Lock()
		defer mu.Unlock()
		events[key] = append(events[key], event.N)
	})
	return app.URL, func() map[string][]int {
		mu.Lock()
		defer mu.Unlock()
		return maps.Clone(events)
	}
}

// copySetup copies the files of setup with their private modes, which git doesn't keep. In the settings and the
// profile, it replaces paths and addresses.
func copySetup(t *testing.T, from, to string, moved *strings.Replacer) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(from), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return os.MkdirAll(filepath.Join(to, path), 0o700)
		}
		content := rig.ReadFile(t, filepath.Join(from, path))
		if !strings.Contains(path, "/spool/") {
			content = []byte(moved.Replace(string(content)))
		}
		return os.WriteFile(filepath.Join(to, path), content, 0o600)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// startInBackground runs a command until the test ends.
func startInBackground(t *testing.T, d rig.Developer, line string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec "+line)
	cmd.Dir, cmd.Env, cmd.Stderr = d.Dir, d.Env, t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
}

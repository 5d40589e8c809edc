//go:build system

package faults_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
)

// serve runs inboxd serve with the spool, and doesn't wait until it is ready.
func (w *spoolWorld) serve(t *testing.T, url string, args ...string) (*rig.Instance, *rig.LockedBuffer) {
	t.Helper()
	at := rig.FreeAddresses(t, 2)
	log := &rig.LockedBuffer{}
	ended := make(chan int, 1)
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		ended <- program.Run(ctx, append([]string{
			"serve", "--database-url", url, "--listen", at[0], "--admin-listen", at[1], "--drain-delay=0s",
			"--spool", "file://" + w.folder,
		}, args...), log, log, nil)
	}()
	i := &rig.Instance{Public: "http://" + at[0], Admin: "http://" + at[1], Token: w.Token}
	i.Stop = sync.OnceValue(func() error {
		cancel()
		if <-ended != 0 || t.Failed() {
			t.Errorf("the log is:\n%s", log)
		}
		return nil
	})
	t.Cleanup(func() { _ = i.Stop() })
	awaitStatus(t, i, "/healthz", http.StatusOK)
	return i, log
}

func awaitStatus(t *testing.T, i *rig.Instance, path string, want int) {
	t.Helper()
	rig.Eventually(t, fmt.Sprint(path, " answers ", want), func() bool { return i.Probe(path) == want })
}

// getThroughProxy returns the status of a request that needs its token.
func getThroughProxy(t *testing.T, url, token string) int {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	request.Header = http.Header{"Authorization": {"Bearer " + token}, "Via": {"1.1 proxy"}}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode
}

// TestOutageStaysVisible: while requests are spooled, Prometheus can scrape, and doctor doesn't call them refused.
func TestOutageStaysVisible(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	i := w.Start(t, spoolIn(w.folder))
	rig.RegisterShop(t, i)
	unused := rig.CreateToken(t, i, map[string]any{"name": "unused", "role": "read"})
	expect := func(path, token string, want int) {
		t.Helper()
		if got := getThroughProxy(t, i.Admin+path, token); got != want {
			t.Errorf("%s answers %d, want %d", path, got, want)
		}
	}
	expect("/api/v1/sources", unused, http.StatusOK)
	expect("/metrics", i.Token, http.StatusOK)
	w.stopDatabase(t, 1)
	mustSpool(t, i, "shop", "m1", "{}")
	expect("/metrics", i.Token, http.StatusOK)
	expect("/metrics", unused, http.StatusServiceUnavailable)
	expect("/api/v1/sources", i.Token, http.StatusServiceUnavailable)
	expect("/debug/pprof/heap", i.Token, http.StatusServiceUnavailable)
	for _, f := range rig.Findings(t, "--api", i.Admin, "--token", i.Token, "--database-url", w.URL) {
		if strings.Contains(f.Effect, "503") || !strings.Contains(f.Effect, "spool") {
			t.Errorf("doctor says: %s", f.Effect)
		}
	}
}

// TestRefusedLogin: a new instance with a wrong login spools, but isn't ready. One that has logged in stays ready.
func TestRefusedLogin(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	first := w.Start(t)
	rig.RegisterShop(t, first)
	_ = first.Stop()
	w.Start(t, spoolIn(w.folder)) // its first copy has the source
	login := func(url, change string) string {
		c, err := pgconn.ParseConfig(url)
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("host=%s port=%d %s password=right sslmode=disable", c.Host, c.Port,
			strings.ReplaceAll(change, "DATABASE", c.Database))
	}
	start := func(url string) *rig.Instance {
		i, log := w.serve(t, url, "--secret-keys", rig.SecretKeys, "--roles=ingest")
		rig.Eventually(t, "it has a copy of the sources", func() bool { return strings.Contains(log.String(), "copied_at") })
		mustSpool(t, i, "shop", url, "{}")
		if status := i.Probe("/readyz"); status != http.StatusServiceUnavailable {
			t.Errorf("with %s, /readyz answers %d", url, status)
		}
		rig.Eventually(t, "a failed task is logged", func() bool { return strings.Contains(log.String(), taskFailed) })
		return i
	}
	i := start(login(w.URL, "user=late dbname=DATABASE"))
	w.Exec(t, `CREATE ROLE late SUPERUSER LOGIN PASSWORD 'right'`)
	awaitStatus(t, i, "/readyz", http.StatusOK)
	rig.Eventually(t, "it has read the sources", func() bool {
		status, _ := postTo(t, i, "unknown", "m", "{}")
		return status == http.StatusNotFound
	})

	_ = start(login(rig.StartPooler(t, w.URL, "auth_type = md5"), "user=unknown dbname=DATABASE")).Stop()
	wrongName := start(login(w.URL, "user=late dbname=missing"))

	w.Exec(t, `ALTER ROLE late NOLOGIN`)
	rig.Eventually(t, "the readiness check fails", func() bool {
		w.Exec(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'late'`)
		if status := i.Probe("/readyz"); status != http.StatusOK {
			t.Fatalf("after a login, /readyz answers %d", status)
		}
		return i.Metric(t, `inboxd_task_timestamp_seconds{event="failing_since",task="readiness"}`) > 0
	})
	w.stopDatabase(t, 1)
	awaitStatus(t, wrongName, "/readyz", http.StatusOK) // now it is an outage
}

// TestKeyFileWaitsForTheDatabase: a key is created only if nothing stored needs another one.
func TestKeyFileWaitsForTheDatabase(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	file := t.TempDir() + "/keys"
	moved := file + " # in the vault"
	wantMissing := func(path string) {
		t.Helper()
		if _, err := os.Stat(path); err == nil {
			t.Fatalf("%s was created", path)
		}
	}
	if err := w.server.Kill(); err != nil {
		t.Fatal(err)
	}
	i, log := w.serve(t, w.URL, "--secret-keys-file", file)
	wantMissing(file)
	w.startDatabase(t)
	awaitStatus(t, i, "/readyz", http.StatusOK)
	rig.WantTexts(t, "the log", log.String(), "a new encryption key was created", file)
	rig.RegisterShop(t, i)
	if err := w.server.Kill(); err != nil {
		t.Fatal(err)
	}
	mustSpool(t, i, "shop", "m1", "{}")
	_ = i.Stop()
	w.startDatabase(t)

	// Only the spool needs the key, and then only the database.
	_, log = w.serve(t, rig.NewWorld(t).URL, "--secret-keys-file", file+"2", "--roles=ingest")
	wantMissing(file + "2")
	rig.WantTexts(t, "the log", log.String(), "inboxd secrets key")
	w.serve(t, w.URL, "--secret-keys-file", file+"3", "--roles=admin")
	wantMissing(file + "3")

	applied := rig.YAMLFile(t, "inboxd.yaml", "handlers: [{name: books, pull: true, sources: [shop]}]")
	i, log = w.serve(t, w.URL, "--secret-keys-file", moved, "--apply", applied)
	wantMissing(moved)
	i.FindingWith(t, "key_file_missing", moved)
	if status, _ := postTo(t, i, "shop", "m2", "{}"); status != http.StatusServiceUnavailable {
		t.Errorf("without the key a request gets %d", status)
	}
	rig.WantTexts(t, "the log", log.String(), `contains " #"`, `"reason":"misconfigured","error":"a secret is`)
	rig.Eventually(t, "the spool is left alone", func() bool {
		return strings.Contains(log.String(), "the spool can't be emptied")
	})

	// The file is restored with a second key on its own line, and needs no restart.
	if err := os.Rename(rig.TempFile(t, rig.SecretKeys+"\r\n\r\n"+string(rig.ReadFile(t, file))), moved); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "both requests are stored, and the file is applied", func() bool {
		postTo(t, i, "shop", "m2", "{}")
		return w.Count(t, `SELECT count(*) FROM inbox_key, handler WHERE message_id IN ('m1', 'm2') AND name = 'books'`) == 2
	})
	i.AwaitNoFinding(t, "key_file_missing")
}

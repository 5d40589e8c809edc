//go:build system

package faults_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// spoolWorld is a world whose database the test can stop, with a spool in a folder.
type spoolWorld struct {
	*rig.World
	server *devpg.Cluster
	folder string
}

func newSpoolWorld(t *testing.T) *spoolWorld {
	t.Helper()
	server := pgtest.Cluster(t, nil)
	return &spoolWorld{rig.WorldAt(t, server.URL("")), server, t.TempDir()}
}

func spoolIn(folder string) func(*gateway.Config) {
	return func(c *gateway.Config) { c.Settings.Spool = "file://" + folder }
}

// stopDatabase stops PostgreSQL when the spool's copy has the given number of sources.
func (w *spoolWorld) stopDatabase(t *testing.T, sources int) {
	t.Helper()
	w.awaitCopy(t, sources)
	if err := w.server.Kill(); err != nil {
		t.Fatal(err)
	}
}

func (w *spoolWorld) awaitCopy(t *testing.T, sources int) {
	t.Helper()
	keys, err := seal.Parse(rig.SecretKeys)
	if err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the spool has a copy of the sources", func() bool {
		copied, err := spool.Files{Store: blob.Folder(w.folder), Keys: keys}.ReadSources(t.Context())
		return err == nil && len(copied.Sources) == sources
	})
}

func (w *spoolWorld) startDatabase(t *testing.T) {
	t.Helper()
	if err := w.server.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.Pool.Reset()
}

// spoolCommand runs inboxd spool.
func (w *spoolWorld) spoolCommand(t *testing.T, want int, line string) string {
	t.Helper()
	args := append(strings.Fields("spool "+line), "--spool", "file://"+w.folder, "--secret-keys", rig.SecretKeys)
	return rig.Local(t, want, args...)
}

func filesIn(t *testing.T, folder string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*.spool"))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// postTo sends the shop's message to another source, and returns the status and whether the message was spooled.
func postTo(t *testing.T, i *rig.Instance, source, id, body string) (status int, spooled bool) {
	t.Helper()
	request := rig.ShopRequest(t.Context(), i.Public, id, []byte(body))
	request.URL.Path = "/in/" + source
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode, response.Header.Get("Inbox-Spooled") == "true"
}

func mustSpool(t *testing.T, i *rig.Instance, source, id, body string) {
	t.Helper()
	if status, spooled := postTo(t, i, source, id, body); status != http.StatusOK || !spooled {
		t.Fatalf("%s got %d, spooled: %t; want 200 from the spool", id, status, spooled)
	}
}

func registerLikeShop(t *testing.T, i *rig.Instance, name, id string) {
	t.Helper()
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": name, "provider": "hmac", "secrets": []string{rig.ShopSecret},
		"settings": map[string]any{"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{id}},
	}, nil)
}

// TestSpoolKeepsOrderThroughAnOutage: a sender that never retries posts one key's messages to three instances. One of
// them starts during the outage, and one gets its first request only when the database is back.
func TestSpoolKeepsOrderThroughAnOutage(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	first := w.Start(t, spoolIn(w.folder))
	var (
		mu  sync.Mutex
		got []int
	)
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, _ *http.Request, body []byte) {
		var event struct{ N int }
		_ = json.Unmarshal(body, &event)
		mu.Lock()
		defer mu.Unlock()
		got = append(got, event.N)
	})
	rig.RegisterHandler(t, first, "books", books.URL, map[string]any{"ordering": "key"})
	rig.RegisterOrders(t, first)
	idle := w.Start(t, spoolIn(w.folder))
	var want []int
	next := func() (id, body string) {
		want = append(want, len(want))
		return fmt.Sprint("m", len(want)-1), fmt.Sprintf(`{"order": "a customer's order", "N": %d}`, len(want)-1)
	}

	w.stopDatabase(t, 1)
	late := w.Start(t, spoolIn(w.folder)) // waits for /readyz
	for n := range 60 {
		id, body := next()
		mustSpool(t, []*rig.Instance{first, late}[n%2], "shop", id, body)
	}
	mustSpool(t, late, "shop", "m0", `{"order": "a customer's order", "N": 0}`)
	mustSpool(t, late, "shop", "m1", `{"order": "another body"}`)
	if status, _ := postTo(t, late, "newer", "m", "{}"); status != http.StatusServiceUnavailable {
		t.Errorf("a source that the copy lacks gets %d, want 503", status)
	}
	forged := rig.ShopRequest(t.Context(), late.Public, "forged", []byte("{}"))
	forged.Header.Set("X-Signature", strings.Repeat("0", 64))
	if response, err := http.DefaultClient.Do(forged); err != nil || response.Body.Close() != nil ||
		response.StatusCode != http.StatusUnauthorized {
		t.Errorf("a forged request: %v, %v; want 401", response, err)
	}
	if status := first.Probe("/readyz"); status != http.StatusOK {
		t.Errorf("/readyz answers %d during the outage", status)
	}
	if out := w.spoolCommand(t, 0, "status"); !strings.Contains(out, "62 requests in 62 files") {
		t.Errorf("the status is:\n%s", out)
	}
	checkNoPlainText(t, w.folder, "a customer's order", rig.ShopSecret)

	back := time.Now()
	w.startDatabase(t)
	rig.Eventually(t, "live traffic goes to the database again", func() bool {
		id, body := next()
		status, spooled := postTo(t, idle, "shop", id, body)
		if status != http.StatusOK {
			t.Fatalf("%s got %d", id, status)
		}
		return !spooled
	})
	rig.Eventually(t, "all are delivered", func() bool { return books.Distinct() == len(want) })
	mu.Lock()
	defer mu.Unlock()
	got = slices.Compact(got)
	if !slices.Equal(got, want) {
		t.Errorf("the handler got %v", got)
	}
	rig.Eventually(t, "the spool is empty", func() bool { return len(filesIn(t, w.folder+"/requests")) == 0 })
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE received_at < $1`, back); n < 60 {
		t.Errorf("%d messages have a time of receipt in the outage, want 60", n)
	}
	if n := w.Count(t, `SELECT count(*) FROM quarantine WHERE refused_for = 'different_body'`); n != 1 {
		t.Errorf("the quarantine has %d requests with a different body, want 1", n)
	}
	rig.Eventually(t, "the API works", func() bool {
		status, out, _ := rig.Run(t, "messages", "timeline", "m0", "--url", idle.Admin, "--token", idle.Token)
		return status == 0 && strings.Contains(out, "it was spooled")
	})
	w.CheckClean(t)
}

func checkNoPlainText(t *testing.T, folder string, texts ...string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(folder), ".", func(name string, _ fs.DirEntry, err error) error {
		content, _ := os.ReadFile(filepath.Join(folder, name)) // a folder, or a file that is already gone
		for _, text := range texts {
			if bytes.Contains(content, []byte(text)) {
				t.Errorf("%s contains %q", name, text)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestSpoolHoldsForAnOperator: a deleted source, a removed secret and a damaged file block nothing and lose nothing.
// Erasures and key rotation account for them.
func TestSpoolHoldsForAnOperator(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	i := w.Start(t, spoolIn(w.folder))
	for _, name := range []string{"deleted", "rotated", "shop"} {
		registerLikeShop(t, i, name, "{header:X-Id}")
	}
	w.stopDatabase(t, 3)
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	i = w.Start(t, spoolIn(w.folder))
	mustSpool(t, i, "shop", "damaged", "{}")
	damaged := filesIn(t, w.folder+"/requests")[0]
	whole, err := os.ReadFile(damaged)
	if err == nil {
		err = os.WriteFile(damaged, whole[:len(whole)-1], 0o600)
	}
	for _, name := range []string{"deleted", "rotated", "shop"} {
		mustSpool(t, i, name, "of-"+name, `{"email": "grace@example.org"}`)
	}
	if err != nil || i.Stop() != nil {
		t.Fatal("the instance didn't stop, or: ", err)
	}

	w.startDatabase(t)
	operator := w.Start(t)
	operator.Call(t, http.MethodDelete, "/sources/deleted", nil, nil)
	operator.Call(t, http.MethodPatch, "/sources/rotated", map[string]any{"secrets": []string{"a new secret"}}, nil)
	i = w.Start(t, spoolIn(w.folder))
	operator.FindingWith(t, "spool_held", "3 files with 3 requests")
	stored := func(id string) func() bool {
		return func() bool { return w.Count(t, `SELECT count(*) FROM inbox_key WHERE message_id = $1`, id) == 1 }
	}
	rig.Eventually(t, "the request behind the others is stored", stored("of-shop"))
	status := w.spoolCommand(t, 0, "status")
	for _, text := range []string{"source_deleted", "secret_removed", "unreadable: the encrypted text was changed"} {
		if !strings.Contains(status, text) {
			t.Errorf("the status lacks %q:\n%s", text, status)
		}
	}
	if out := w.spoolCommand(t, 0, "show --source rotated"); !strings.Contains(out, `"message_id":"of-rotated"`) {
		t.Errorf("show prints %s", out)
	}
	i.Expect(t, 1, "messages erase --text grace@example.org --reason ticket --yes", "3 bodies", "still in the spool")

	// After a rotation, only the new key is left.
	key, err := seal.NewKey("new")
	if err != nil || i.Stop() != nil {
		t.Fatal("the instance didn't stop, or: ", err)
	}
	if err := operator.Stop(); err != nil {
		t.Fatal(err)
	}
	keyFile := rig.TempFile(t, key+","+rig.SecretKeys)
	rekey := []string{"secrets", "rekey", "--database-url", w.URL, "--secret-keys-file", keyFile}
	if out := rig.Local(t, 0, rekey...); !strings.Contains(out, "may need the old keys") {
		t.Errorf("without --spool, rekey prints %s", out)
	}
	if err := os.WriteFile(filepath.Join(w.folder, "held", filepath.Base(damaged)), whole, 0o600); err != nil {
		t.Fatal(err)
	}
	rig.Local(t, 0, append(rekey, "--spool", "file://"+w.folder)...)
	i = w.Start(t, spoolIn(w.folder), func(c *gateway.Config) { c.Settings.SecretKeys = key })
	registerLikeShop(t, i, "deleted", "{header:X-Id}")
	command := func(want int, line string) {
		rig.Local(t, want, append(strings.Fields("spool "+line), "--spool", "file://"+w.folder, "--secret-keys", key)...)
	}
	command(1, "discard --reason unreadable --yes")
	command(0, "retry --reason unreadable")
	command(0, "retry --source deleted --accept")
	rig.Eventually(t, "the repaired file is taken in", stored("damaged"))
	rig.Eventually(t, "the new source has the request", stored("of-deleted"))
	command(1, "discard --source rotated")
	command(0, "discard --source rotated --yes")
	i.AwaitNoFinding(t, "spool_held")
	if stored("of-rotated")() {
		t.Error("the request with the removed secret is stored")
	}
	w.CheckClean(t)
}

// TestLateCommitIsSpooledUnderItsID: a request is answered from the spool, and its commit succeeds after all. It is
// stored once, although its id is random.
func TestLateCommitIsSpooledUnderItsID(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	folder := t.TempDir()
	i := w.Start(t, spoolIn(folder), func(c *gateway.Config) { c.Settings.CommitTimeout = 16 * time.Second })
	registerLikeShop(t, i, "shop", "{fresh}")
	rig.Eventually(t, "a request is committed", func() bool {
		status, spooled := postTo(t, i, "shop", "", "before")
		return status == http.StatusOK && !spooled
	})
	release := w.HoldCommits(t)
	mustSpool(t, i, "shop", "", "late")
	release()
	rig.Eventually(t, "the spool is empty", func() bool { return len(filesIn(t, folder+"/requests")) == 0 })
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE body = 'late'`); n != 1 {
		t.Errorf("the message is stored %d times", n)
	}
}

// TestFullSpool: at its limit the answer is 503, and the instance isn't ready.
func TestFullSpool(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	i := w.Start(t, spoolIn(w.folder), func(c *gateway.Config) { c.Settings.SpoolMaxSize = "10kB" })
	rig.RegisterShop(t, i)
	i.MustPost(t, "before", "{}")
	w.stopDatabase(t, 1)
	mustSpool(t, i, "shop", "m1", strings.Repeat("x", 10_000))
	if status, _ := postTo(t, i, "shop", "m2", "{}"); status != http.StatusServiceUnavailable {
		t.Errorf("a request beyond the limit gets %d", status)
	}
	rig.Eventually(t, "the instance isn't ready", func() bool {
		return i.Probe("/readyz") == http.StatusServiceUnavailable
	})
	w.startDatabase(t)
	rig.Eventually(t, "the spool is empty", func() bool { return len(filesIn(t, w.folder+"/requests")) == 0 })
	rig.Eventually(t, "the instance is ready", func() bool { return i.Probe("/readyz") == http.StatusOK })
}

// TestBrokenSpoolShowsBeforeAnOutage: the database still takes requests, also ordered ones, and the doctor warns.
func TestBrokenSpoolShowsBeforeAnOutage(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	i := w.Start(t, spoolIn(file+"/spool"))
	rig.RegisterOrders(t, i)
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL, map[string]any{"ordering": "key"})
	if status, spooled := postTo(t, i, "shop", "m1", `{"order": "a"}`); status != http.StatusOK || spooled {
		t.Errorf("got %d, spooled: %t; want 200 from the database", status, spooled)
	}
	rig.Eventually(t, "the doctor knows", func() bool {
		return strings.Contains(fmt.Sprint(i.Findings(t)), "hasn't been able to write to the spool")
	})
}

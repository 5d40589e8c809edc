//go:build system

package faults_test

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// newShopWithSpool returns a running instance whose spool has a copy of the source shop.
func newShopWithSpool(t *testing.T) (*spoolWorld, *rig.Instance) {
	t.Helper()
	w := &spoolWorld{World: rig.NewWorld(t), folder: t.TempDir()}
	i := w.Start(t, spoolIn(w.folder))
	rig.RegisterShop(t, i)
	w.awaitCopy(t, 1)
	return w, i
}

// lockTable locks a table until unlock is called.
func (w *spoolWorld) lockTable(t *testing.T, table, mode string) (unlock func()) {
	t.Helper()
	tx, err := w.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	unlock = sync.OnceFunc(func() { _ = tx.Rollback(context.WithoutCancel(t.Context())) })
	t.Cleanup(unlock)
	if _, err := tx.Exec(t.Context(), `LOCK TABLE `+table+` IN `+mode+` MODE`); err != nil {
		t.Fatal(err)
	}
	return unlock
}

// getInBackground sends a request to the API. sent is closed when the request has been written.
func getInBackground(t *testing.T, i *rig.Instance, path string) (sent <-chan struct{}, answered <-chan error) {
	t.Helper()
	wrote := make(chan struct{})
	result := make(chan error, 1)
	notify := sync.OnceFunc(func() { close(wrote) })
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
		WroteRequest: func(httptrace.WroteRequestInfo) { notify() },
	})
	go func() {
		defer notify()
		_, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(ctx, http.MethodGet, path, nil, nil)
		result <- err
	}()
	return wrote, result
}

// TestSlowApplyHoldsMessagesBack: the schema is current, so only the gate keeps the instance from storing a message
// before the file has created its handler.
func TestSlowApplyHoldsMessagesBack(t *testing.T) {
	t.Parallel()
	w, first := newShopWithSpool(t)
	_ = first.Stop()
	app := rig.NewDownstream(t, nil)
	file := rig.YAMLFile(t, "inboxd.yaml", `
sources: [{name: later, provider: github, secrets: ["***"]}]
handlers: [{name: books, url: "`+app.URL+`", sources: [shop]}]`)
	unlock := w.lockTable(t, "handler", "EXCLUSIVE")

	i, log := w.serve(t, w.URL, "--secret-keys", rig.SecretKeys, "--apply", file)
	mustSpool(t, i, "shop", "m1", "{}")
	if status, _ := postTo(t, i, "later", "m2", "{}"); status != http.StatusServiceUnavailable {
		t.Errorf("a source that the file is about to create answers %d, want 503", status)
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 0 {
		t.Errorf("%d messages were stored before the file was applied", n)
	}
	sent, answered := getInBackground(t, i, "/sources/later")
	<-sent
	mustSpool(t, i, "shop", "m1", "{}")
	unlock()
	if err := <-answered; err != nil {
		t.Errorf("the API hasn't waited for the file: %v", err)
	}
	rig.Eventually(t, "the file's handler gets the message", func() bool { return app.Distinct() == 1 })
	if strings.Contains(log.String(), "a background task has failed") {
		t.Errorf("the wait was logged as a failure:\n%s", log)
	}
}

// TestWaitingInstanceLetsOthersWork: a rolling update waits for readiness. It must not replace an instance that
// delivers with one that only spools.
func TestWaitingInstanceLetsOthersWork(t *testing.T) {
	t.Parallel()
	w, old := newShopWithSpool(t)
	rig.RegisterHandler(t, old, "books", "http://127.0.0.1:9", map[string]any{"paused": true})
	rig.Eventually(t, "the old instance reports that it is ready", func() bool {
		return w.Count(t, `SELECT count(*) FROM instance WHERE state->>'ready' = 'true'`) == 1
	})
	unlock := w.lockTable(t, "goose_db_version", "ACCESS EXCLUSIVE")

	i, log := w.serve(t, w.URL, "--secret-keys", rig.SecretKeys, "--migrate")
	rig.Eventually(t, "/readyz fails with the reason", func() bool {
		status, text := rig.Get(t, i.Public+"/readyz")
		return status == http.StatusServiceUnavailable && strings.Contains(text, "--migrate")
	})
	mustSpool(t, i, "shop", "m1", "{}")
	rig.Eventually(t, "the old instance takes in the request, and knows that the spool is in use", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_key, spool WHERE message_id = 'm1' AND used_at IS NOT NULL`) == 1
	})
	rig.Eventually(t, "the lock is named", func() bool { return strings.Contains(log.String(), "table goose_db_version") })

	registerLikeShop(t, old, "later", "{header:X-Id}")
	rig.Eventually(t, "the waiting instance knows the new source", func() bool {
		status, _ := postTo(t, i, "later", "m1", "{}")
		return status == http.StatusOK
	})

	_ = old.Stop()
	awaitStatus(t, i, "/readyz", http.StatusOK)
	unlock()
	rig.Eventually(t, "requests are committed", func() bool {
		status, spooled := postTo(t, i, "shop", "m2", "{}")
		return status == http.StatusOK && !spooled
	})
}

//go:build system

package faults_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptrace"
	"path/filepath"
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

// sendInBackground returns when send has written its request. The channel then gets its result.
func sendInBackground(t *testing.T, send func(context.Context) error) <-chan error {
	t.Helper()
	wrote := make(chan struct{})
	result := make(chan error, 1)
	notify := sync.OnceFunc(func() { close(wrote) })
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
		WroteRequest: func(httptrace.WroteRequestInfo) { notify() },
	})
	go func() {
		defer notify()
		result <- send(ctx)
	}()
	<-wrote
	return result
}

// postInBackground sends a webhook that is signed like the shop's. Its result is an error unless it gets 200.
func postInBackground(t *testing.T, i *rig.Instance, source string) <-chan error {
	t.Helper()
	return sendInBackground(t, func(ctx context.Context) error {
		request := rig.ShopRequest(ctx, i.Public, "waiting", []byte("{}"))
		request.URL.Path = "/in/" + source
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		return nil
	})
}

// taskFailed is in the log after a background task has failed, as TestRefusedLogin shows.
const taskFailed = "a background task has failed"

// TestSlowApplyHoldsMessagesBack: the schema is current, so only the gate keeps the instance from storing a message
// before the file has created its handler.
func TestSlowApplyHoldsMessagesBack(t *testing.T) {
	t.Parallel()
	w, first := newShopWithSpool(t)
	_ = first.Stop()
	app := rig.NewDownstream(t, nil)
	file := rig.YAMLFile(t, "inboxd.yaml", `
sources:
  - name: later
    provider: hmac
    secrets: ["`+rig.ShopSecret+`"]
    settings: {signature: {in: "header:X-Signature"}, message_id: ["{header:X-Id}"]}
handlers: [{name: books, url: "`+app.URL+`", sources: [shop]}]`)
	unlock := w.lockTable(t, "handler", "EXCLUSIVE")

	i, log := w.serve(t, w.URL, "--secret-keys", rig.SecretKeys, "--apply", file)
	mustSpool(t, i, "shop", "m1", "{}")
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 0 {
		t.Errorf("%d messages were stored before the file was applied", n)
	}

	var findings struct {
		Items []struct{ Kind, Problem string }
	}
	examined := sendInBackground(t, func(ctx context.Context) error {
		_, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(ctx, http.MethodGet, "/findings", nil, &findings)
		return err
	})
	posted := postInBackground(t, i, "later")
	mustSpool(t, i, "shop", "m1", "{}")
	unlock()
	if err := <-posted; err != nil {
		t.Errorf("the webhook for the file's source hasn't waited for it: %v", err)
	}
	if err := <-examined; err != nil {
		t.Errorf("the API hasn't waited for the file: %v", err)
	}
	for _, f := range findings.Items {
		if f.Kind == "no_leader" {
			t.Errorf("the API has answered before the instance could lead: %s", f.Problem)
		}
	}
	rig.Eventually(t, "the file's handler gets the message", func() bool { return app.Distinct() == 1 })
	if strings.Contains(log.String(), taskFailed) {
		t.Errorf("the wait was logged as a failure:\n%s", log)
	}
}

func TestWebhooksWaitIfTheSpoolFails(t *testing.T) {
	t.Parallel()
	w, first := newShopWithSpool(t)
	_ = first.Stop()
	w.folder = filepath.Join(rig.YAMLFile(t, "file.yaml", ""), "spool") // a file can't have a folder
	unlock := w.lockTable(t, "goose_db_version", "ACCESS EXCLUSIVE")

	i, _ := w.serve(t, w.URL, "--secret-keys", rig.SecretKeys, "--migrate", "--commit-timeout=1m")
	posted := postInBackground(t, i, "shop")
	awaitStatus(t, i, "/readyz", http.StatusServiceUnavailable)
	unlock()
	if err := <-posted; err != nil {
		t.Errorf("the webhook hasn't waited for the migration: %v", err)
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

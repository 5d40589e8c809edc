//go:build system

package faults_test

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestStoppingInstanceSpools: an instance takes webhooks while it waits for an attempt, and then for the database.
func TestStoppingInstanceSpools(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	arrived := make(chan struct{}, 1)
	answer := make(chan struct{})
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		arrived <- struct{}{}
		select {
		case <-answer:
		case <-r.Context().Done():
		}
	})

	at := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, at[0], at[1], "--spool=file://"+w.folder, "--drain-delay=0s", "--drain=10m")
	rig.RegisterShop(t, &p.Instance)
	rig.RegisterHandler(t, &p.Instance, "books", app.URL, map[string]any{"timeout": "5m"})
	p.Post(t, "m1")
	<-arrived

	w.stopDatabase(t, 1)
	p.Signal(syscall.SIGTERM)
	rig.Eventually(t, "the drain delay has passed", func() bool { return p.Probe("/healthz") == 0 })
	mustSpool(t, &p.Instance, "shop", "m2", "{}")

	close(answer)
	rig.Eventually(t, "the result waits for the database", func() bool {
		return strings.Contains(p.Log(), "can't record results")
	})
	mustSpool(t, &p.Instance, "shop", "m3", "{}")
}

// TestStoppingInstanceFollowsTheRegistry: while it accepts webhooks, it must know the sources as the others do.
func TestStoppingInstanceFollowsTheRegistry(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	arrived := make(chan struct{}, 1)
	answer := make(chan struct{})
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		arrived <- struct{}{}
		select {
		case <-answer:
		case <-r.Context().Done():
		}
	})
	defer close(answer)

	at := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, at[0], at[1], "--drain-delay=0s", "--drain=10m")
	rig.RegisterShop(t, &p.Instance)
	rig.RegisterHandler(t, &p.Instance, "books", app.URL, map[string]any{"timeout": "5m", "sources": []string{"shop"}})
	p.Post(t, "m1")
	<-arrived

	p.Signal(syscall.SIGTERM)
	rig.Eventually(t, "the drain delay has passed", func() bool { return p.Probe("/healthz") == 0 })
	const secret = "whsec_of_a_later_source"
	source := map[string]any{"name": "later", "provider": "stripe", "secrets": []string{secret}}
	w.Start(t).Call(t, http.MethodPost, "/sources", source, nil)

	rig.Eventually(t, "the stopping instance knows the source", func() bool {
		status, _ := rig.PostStripe(t, &p.Instance, "later", secret, []byte(`{"id": "evt_1", "type": "a"}`))
		return status == http.StatusOK
	})
}

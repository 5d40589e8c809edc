package ingest

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/faults"
	"github.com/inboxd/inboxd/providers"
)

// spoolRig is one instance with a spool, and a provider that never sends a request again.
type spoolRig struct {
	run      *faults.Run
	catalog  *providers.Catalog
	files    spool.Files // whose calls never fail
	maxBytes int64
	db       memoryDatabase

	instance     atomic.Pointer[spoolInstance] // the latest
	acknowledged []sentEvent
	refused      int
}

type spoolInstance struct {
	http.Handler
	process *faults.Process
	files   spool.Files
}

func (r *spoolRig) serve(ctx context.Context, p *faults.Process) {
	c := r.db.connect(p)
	files := spool.Files{Store: p.Store(r.files.Store), Keys: r.files.Keys}
	cfg := c.config(r.catalog)
	cfg.Spool = spool.New(spool.Config{
		Files: files, MaxBytes: r.maxBytes, Database: c, Owner: p.Name, Registerer: cfg.Registerer,
		Unable: func() error { return nil }, Checked: func(time.Time, error, error) {},
	})

	server := New(cfg)
	router := chi.NewRouter()
	mount(router, server)
	r.instance.Store(&spoolInstance{router, p, files})
	_ = server.Run(ctx)
}

// register replaces the sources with these, shop, and the disabled source off.
func (r *spoolRig) register(version int64, sources ...*inbox.Source) {
	off := eventSource(2, "off")
	off.Enabled = false

	r.db.snapshot.Store(&inbox.Snapshot{
		Version: version,
		Sources: append(sources, eventSource(1, "shop"), off),
		Handlers: []*inbox.Handler{
			{ID: 1, Sources: []string{"*"}, MessageTypes: []string{"order", "changed"}, Ordering: inbox.OrderingKey},
			{ID: 2, Sources: []string{"*"}, MessageTypes: []string{"price"}, LatestOnly: true},
		},
	})
}

// send sends the events concurrently, so that they share files.
func (r *spoolRig) send(events ...sentEvent) {
	instance := r.instance.Load()
	acknowledged := make([]bool, len(events))
	var sending sync.WaitGroup
	for i, e := range events {
		sending.Go(func() {
			status := e.post(instance)

			// A disabled source answers 404 in any case. Its request is safe only if nothing has failed so far.
			isSafe := status == http.StatusOK || (e.Source == "off" && !r.run.HasFailed())
			acknowledged[i] = isSafe && !instance.process.IsDead()
		})
		synctest.Wait() // the order is the same in each run
	}
	sending.Wait()

	for i, e := range events {
		if acknowledged[i] {
			r.acknowledged = append(r.acknowledged, e)
		} else if e.Source != "off" {
			r.refused++
		}
	}
}

// sendRound sends an unordered request, and one for each handler.
func (r *spoolRig) sendRound(name string) {
	r.send(
		sentEvent{ID: "plain " + name},
		sentEvent{ID: "price " + name, Type: "price", Key: "hat"},
		sentEvent{ID: "order " + name, Type: "order", Key: "1001"},
	)
}

// retryHeld accepts all that waits for an operator. It stops at an error, as the command does.
func (r *spoolRig) retryHeld(ctx context.Context) {
	files := r.instance.Load().files
	_ = files.EachHeld(ctx, func(h *spool.Held) error { return files.Retry(ctx, h, true) })
}

// held returns the bodies of the requests that wait for an operator, and the number of unreadable files.
func (r *spoolRig) held(t *testing.T) (bodies []string, unreadable int) {
	t.Helper()
	if err := r.files.EachHeld(t.Context(), func(h *spool.Held) error {
		for _, request := range h.Requests {
			bodies = append(bodies, string(request.Body))
		}
		unreadable += btoi(h.Reason == spool.Unreadable)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return bodies, unreadable
}

package ingest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/testing/faults"
)

// The spool holds these events for an operator.
var (
	refusedEvent       = sentEvent{ID: refusedID}
	deletedSourceEvent = sentEvent{ID: "of a deleted source", Source: "blog"}
	removedSecretEvent = sentEvent{ID: "with a removed secret", Source: "bank"}
)

// Whichever call fails, each request that got a 2xx is stored once or waits for an operator, and its key's order holds.
func TestSpoolUnderFaults(t *testing.T) {
	t.Parallel()
	catalog := eventCatalog(t)
	keys := spoolKeys(t)

	scenario := func(t *testing.T, run *faults.Run, store blob.Store) {
		r := &spoolRig{run: run, catalog: catalog, files: spool.Files{Store: store, Keys: keys}, maxBytes: 1 << 30}
		spoolThroughAnOutage(t, r)
		checkSpooled(t, r)
	}

	t.Run("a bucket", func(t *testing.T) {
		t.Parallel()
		faults.Each(t, func(t *testing.T, run *faults.Run) { scenario(t, run, faults.NewBucket()) })
	})
	t.Run("a folder", func(t *testing.T) {
		t.Parallel()
		faults.EachCallOf(t, "store", func(t *testing.T, run *faults.Run) { scenario(t, run, faults.NewFolder(t)) })
	})
}

// A full spool gets room as soon as the database is back. Until then, an ordered request is refused rather than stored
// ahead of the spool.
func TestFullSpoolUnderFaults(t *testing.T) {
	t.Parallel()
	catalog := eventCatalog(t)
	keys := spoolKeys(t)

	faults.EachCallOf(t, "store", func(t *testing.T, run *faults.Run) {
		r := &spoolRig{run: run, catalog: catalog, files: spool.Files{Store: faults.NewBucket(), Keys: keys}, maxBytes: 1}
		r.register(1)
		run.Pause()
		defer run.Start(r.serve)()
		time.Sleep(time.Second)
		r.db.down.Store(true)
		r.send(sentEvent{ID: "fills the spool", Type: "order", Key: "1001"})
		time.Sleep(time.Second)
		run.Resume()

		r.db.down.Store(false)
		for n := range 4 {
			r.send(sentEvent{ID: fmt.Sprint(n), Type: "order", Key: "1001"})
			time.Sleep(300 * time.Millisecond)
		}
		if !run.HasFailed() && (r.refused == 0 || r.refused == 4) {
			t.Errorf("%d of 4 requests were refused, want only the first ones", r.refused)
		}

		run.Pause()
		time.Sleep(2 * faults.Length)
		r.db.wantKept(t, r.acknowledged)
		if run.Failures("store put requests") <= 1 {
			r.db.wantOrder(t, r.acknowledged)
		}
	})
}

func spoolKeys(t *testing.T) *seal.Keyring {
	t.Helper()
	keys, err := seal.Parse("test:dGhlIHRlc3RzJyBrZXkgcHJvdGVjdHMgbm90aGluZy4=")
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func bankWithToken(token inbox.Secret) *inbox.Source {
	bank := eventSource(3, "bank")
	bank.Variant = "token"
	bank.Secrets = []inbox.Secret{token}
	return bank
}

func spoolThroughAnOutage(t *testing.T, r *spoolRig) {
	r.register(1, bankWithToken(eventToken), eventSource(4, "blog"))
	r.run.Pause()
	stop := r.run.Start(r.serve)
	time.Sleep(35 * time.Second) // an instance that has just started is more careful than usual
	r.run.Resume()
	r.sendRound("first")
	r.sendRound("second")

	// The outage, with one request for each way out of the spool.
	r.db.down.Store(true)
	r.sendRound("down")
	r.send(sentEvent{ID: "order down", Type: "changed", Key: "1001", Text: "becomes a message of its own"})
	r.send(
		sentEvent{ID: "order next", Type: "order", Key: "1001"},
		sentEvent{ID: "plain down", Text: "is quarantined"},
		sentEvent{ID: "of a disabled source", Source: "off"},
		refusedEvent, deletedSourceEvent, removedSecretEvent,
	)
	if err := r.files.Store.Put(t.Context(), "requests/damaged.spool", []byte("damaged")); err != nil {
		t.Fatal(err)
	}

	stop()
	defer r.run.Start(r.serve)()
	r.sendRound("restarted")

	// The database is back, with changes that the instance hasn't seen. Requests arrive while the spool is taken in.
	r.register(2, bankWithToken("another token"))
	r.db.down.Store(false)
	for n := range 3 {
		r.sendRound(fmt.Sprint("back ", n))
		time.Sleep(300 * time.Millisecond)
	}
	if r.db.copies(removedSecretEvent) > 0 {
		t.Error("the request with a removed secret is stored, although no operator has accepted it")
	}

	// An operator creates the deleted source again.
	r.register(3, bankWithToken("another token"), eventSource(5, "blog"))
	r.retryHeld(t.Context())
	time.Sleep(time.Second)

	r.run.Pause()
	time.Sleep(2 * faults.Length)
	refusedBefore := r.refused
	r.sendRound("after")
	if r.refused > refusedBefore {
		t.Error("requests are still refused after the faults have ended")
	}
	time.Sleep(time.Second)
}

func checkSpooled(t *testing.T, r *spoolRig) {
	if r.refused > 0 && !r.run.HasFailed() {
		t.Errorf("requests were refused although nothing failed; acknowledged are %v", r.acknowledged)
	}

	held, unreadable := r.held(t)
	if unreadable == 0 {
		t.Error("the damaged file doesn't wait for an operator")
	}

	// The spool may hold a copy of a stored request too, because it repeats a step whose result it doesn't know.
	waitsForOperator := func(e sentEvent) bool {
		mayBeHeld := e == refusedEvent || e == deletedSourceEvent || e == removedSecretEvent
		return mayBeHeld && slices.Contains(held, string(e.body()))
	}
	r.db.wantKept(t, slices.DeleteFunc(slices.Clone(r.acknowledged), waitsForOperator))

	// If the spool can't be written, accepting comes before order: see docs/design/rules-spool.md. A bucket gets a
	// second try in time, but a folder that hangs doesn't.
	toleratedFailures := btoi(!blob.IsFolder(r.files.Store))
	if r.run.Failures("store put requests") <= toleratedFailures {
		r.db.wantOrder(t, r.acknowledged)
	}
}

package ingest

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// gateRig is a running server with the default limits. Each source is named after its provider.
type gateRig struct {
	*Server
	t      *testing.T
	router http.Handler
}

func newGateRig(t *testing.T) *gateRig {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}

	var sources []*inbox.Source
	for i, name := range []string{"stripe", "midtrans", "adyen", "gocardless", "postmark", "apple-app-store"} {
		source, err := mocksource.Shared(catalog, name, "")
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, &inbox.Source{
			ID: int64(i + 1), Name: name, Provider: name, Variant: source.Variant, Enabled: true,
			Secrets: source.Secrets, Settings: source.Settings,
		})
	}

	server, router := newTestServer(t, sources...)
	server.ingresses(server.cfg.Snapshots.Current())
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = server.Run(ctx) })
	t.Cleanup(func() {
		cancel()
		running.Wait()
		if used, turns := server.intake.used.Load(), len(server.bodies.turns); used != 0 || turns != 0 {
			t.Errorf("%d bytes and %d turns stay reserved", used, turns)
		}
	})
	return &gateRig{server, t, router}
}

func (g *gateRig) source(name string) *ingress { return g.sources.Load().byName[name] }

// signed returns an authentic request. A nil body stands for the sheet's sample.
func (g *gateRig) signed(source string, body []byte) *providers.Request {
	r, err := g.source(source).verifier.Sign(providers.Draft{Path: "/in/" + source, Body: body, Now: time.Now()})
	if err != nil {
		g.t.Fatal(err)
	}
	return r
}

func (g *gateRig) post(ctx context.Context, source string, request *providers.Request) int {
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/in/"+source, bytes.NewReader(request.Body))
	if request.Header != nil {
		r.Header = request.Header.Clone()
	}

	w := httptest.NewRecorder()
	g.router.ServeHTTP(w, r)
	return w.Code
}

// takeTurns takes all turns, as floods at other sources would.
func (g *gateRig) takeTurns() (end func()) {
	for range unverifiedTurns {
		g.bodies.turns <- struct{}{}
	}
	return func() {
		for range unverifiedTurns {
			<-g.bodies.turns
		}
	}
}

// paddedGzip returns a forged body that keeps 1 MiB of the intake.
func paddedGzip() *providers.Request {
	body := make([]byte, 1<<20)
	copy(body, compressed("{}"))
	return &providers.Request{Body: body}
}

func TestFloodLeavesRoomForOtherSources(t *testing.T) {
	for name, flooded := range map[string][]string{
		"one source":      {"midtrans"},
		"several sources": {"midtrans", "adyen", "apple-app-store"},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newGateRig(t)
			defer g.takeTurns()()
			var flood sync.WaitGroup
			defer flood.Wait()

			for i := range 64 {
				flood.Go(func() {
					source := flooded[i%len(flooded)]
					if got := g.post(t.Context(), source, paddedGzip()); got != http.StatusServiceUnavailable {
						t.Errorf("%s: a request without a turn gets %d, want 503", name, got)
					}
				})
				synctest.Wait()
			}
			if used := g.intake.used.Load(); used != g.intake.limit {
				t.Fatalf("%s: the flood keeps %d bytes, and must fill the intake", name, used)
			}

			began := time.Now() // the bubble's clock moves only while everything waits
			event := `{"id":"evt_1","type":"a"}` + strings.Repeat(" ", 2<<20)
			for kind, got := range map[string]int{
				"a compressed event of Stripe": g.post(t.Context(), "stripe", g.signed("stripe", compressed(event))),
				"a large event of Stripe":      g.post(t.Context(), "stripe", g.signed("stripe", []byte(event))),
				"an ordinary event of Adyen":   g.post(t.Context(), "adyen", g.signed("adyen", nil)),
			} {
				if got != http.StatusOK {
					t.Errorf("%s: %s gets %d, want 200", name, kind, got)
				}
			}
			if waited := time.Since(began); waited >= stallTimeout {
				t.Errorf("%s: authentic requests have waited %s behind the flood", name, waited)
			}
			if used := g.intake.used.Load(); used == 0 || used > g.intake.limit/2 {
				t.Errorf("%s: the flood still keeps %d bytes, want up to half of the intake", name, used)
			}
		})
	}
}

func TestFloodedSourceHasOneTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGateRig(t)
		reading := &bodyGate{server: g.Server, in: g.source("midtrans")}
		reading.AwaitTurn()
		defer reading.EndTurn()

		if got := g.post(t.Context(), "midtrans", paddedGzip()); got != http.StatusServiceUnavailable {
			t.Errorf("the flooded source answers %d, want 503", got)
		}

		r := g.signed("adyen", nil)
		r.Body = compressed(string(r.Body))
		if got := g.post(t.Context(), "adyen", r); got != http.StatusOK {
			t.Errorf("another source answers %d, want 200", got)
		}
	})
}

func TestWaitingRequestLeavesWithItsSender(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGateRig(t)
		defer g.takeTurns()()
		ctx, hangUp := context.WithCancel(t.Context())
		var sender sync.WaitGroup
		defer sender.Wait()

		sender.Go(func() { g.post(ctx, "midtrans", paddedGzip()) })
		synctest.Wait()
		before := g.intake.used.Load()
		hangUp()
		synctest.Wait()
		if after := g.intake.used.Load(); before != 1<<20 || after != 0 {
			t.Errorf("the request keeps %d bytes, and %d after its sender has gone; want 1 MiB and 0", before, after)
		}
	})
}

func TestBurstIsAccepted(t *testing.T) {
	for name, test := range map[string]struct {
		requests int64
		change   func(body []byte) []byte
	}{
		"compressed": {2000, func(body []byte) []byte { return compressed(string(body)) }},
		"large":      {50, func(body []byte) []byte { return append(body, bytes.Repeat([]byte(" "), 900_000)...) }},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newGateRig(t)
			r := g.signed("adyen", nil)
			r.Body = test.change(r.Body)

			endTurns := g.takeTurns() // so that all of them wait together
			var burst sync.WaitGroup
			var accepted atomic.Int64
			for range test.requests {
				burst.Go(func() {
					if g.post(t.Context(), "adyen", r) == http.StatusOK {
						accepted.Add(1)
					}
				})
			}
			synctest.Wait()
			endTurns()
			burst.Wait()

			if got := accepted.Load(); got != test.requests {
				t.Errorf("%s: %d of %d requests are accepted", name, got, test.requests)
			}
		})
	}
}

func TestQuarantineCountsInATurn(t *testing.T) {
	for busy, want := range map[bool]int{false: 3, true: 1} {
		synctest.Test(t, func(t *testing.T) {
			g := newGateRig(t)
			store := &batchQuarantine{}
			synctest.Wait() // the quarantine's own writer has found no store, and has ended
			g.quarantine.store = store
			g.quarantine.limits = inbox.QuarantineLimits{Count: 10, Bytes: 1 << 20}
			if busy {
				defer g.takeTurns()()
			}

			status := g.post(t.Context(), "gocardless", &providers.Request{Body: compressed(`{"events":[{},{},{}]}`)})
			g.quarantine.flush(t.Context(), map[int64]bool{})
			if got := store.request.Items; got != want || status < 400 || status >= 500 {
				t.Errorf("no turn is free: %t: the answer is %d with %d items, want a refusal with %d", busy, status, got, want)
			}
		})
	}
}

// heldStore stores messages when it is released.
type heldStore struct {
	instantStore
	release chan struct{}
}

func (s *heldStore) Insert(ctx context.Context, version int64, batch []inbox.Message) ([]inbox.Stored, error) {
	<-s.release
	return s.instantStore.Insert(ctx, version, batch)
}

func TestDecompressedBodiesCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const mails, size = 4, 17 << 20
		g := newGateRig(t)
		synctest.Wait()
		store := &heldStore{release: make(chan struct{})}
		g.committer.cfg.Store = store

		var senders sync.WaitGroup
		send := func(source string, body []byte) {
			r := g.signed(source, body)
			senders.Go(func() {
				if got := g.post(t.Context(), source, r); got != http.StatusOK {
					t.Errorf("%s answers %d, want 200", source, got)
				}
			})
			synctest.Wait()
		}
		spaces := strings.Repeat(" ", size)
		for i := range mails {
			send("postmark", compressed(fmt.Sprintf(`{"MessageID":"%d"}`, i)+spaces))
		}

		other := g.bodies.unpacked.Open()
		if got := g.intake.limit - int64(other.Room(func() {})); got < 2*size || got >= 3*size {
			t.Errorf("the mails have %d decompressed bytes, want two mails: half of the intake, and the rest of one", got)
		}
		if g.bodies.unpacked.Open("stripe").Room(func() {}) == 0 {
			t.Error("another source has no room")
		}

		close(store.release)
		senders.Wait()
		if room := int64(other.Room(func() {})); room != g.intake.limit {
			t.Errorf("%d bytes stay reserved", g.intake.limit-room)
		}
	})
}

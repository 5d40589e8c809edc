package ingest

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/inboxd/inboxd/internal/inbox"
)

// batchServer has the source shop, which splits the array that is its body, and the source adyen.
func batchServer(t *testing.T, intakeBytes int64) (_ *Server, post func(string, []byte) *httptest.ResponseRecorder) {
	t.Helper()
	server, router := newTestServer(t,
		&inbox.Source{ID: 1, Name: "shop", Provider: "none", Enabled: true, Settings: []byte(`{"items": "json:$"}`)},
		&inbox.Source{
			ID: 2, Name: "adyen", Provider: "adyen", Variant: "standard", Enabled: true,
			Secrets: []inbox.Secret{inbox.Secret(strings.Repeat("1f", 32))},
		})
	server.intake.limit = intakeBytes
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = server.Run(ctx) })
	t.Cleanup(func() {
		cancel()
		running.Wait()
		if used := server.intake.used.Load(); used != 0 {
			t.Errorf("%d bytes stay reserved", used)
		}
	})
	return server, func(source string, body []byte) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		router.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/in/"+source, bytes.NewReader(body)))
		return w
	}
}

func emptyItems(n int) string { return "[" + strings.Repeat("{},", n-1) + "{}]" }

func compressed(text string) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return packed.Bytes()
}

func TestRefusedBatchesAllocateNoItems(t *testing.T) {
	_, post := batchServer(t, 64<<20)
	items := emptyItems(340_000)
	unsigned := `{"notificationItems": ` + items + `}`
	for name, test := range map[string]struct {
		source string
		body   []byte
		status int
		answer string
	}{
		"unsigned":           {"adyen", []byte(unsigned), http.StatusUnauthorized, "no_signature"},
		"unsigned, as gzip":  {"adyen", compressed(unsigned), http.StatusUnauthorized, "no_signature"},
		"authentic":          {"shop", []byte(items), http.StatusRequestEntityTooLarge, "340000 items"},
		"authentic, as gzip": {"shop", compressed(items), http.StatusRequestEntityTooLarge, "--intake-bytes"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		w := post(test.source, test.body)
		runtime.ReadMemStats(&after)
		if w.Code != test.status || !strings.Contains(w.Body.String(), test.answer) {
			t.Errorf("%s: %d %s, want %d with %q", name, w.Code, w.Body, test.status, test.answer)
		}
		if got := after.TotalAlloc - before.TotalAlloc; got > 8<<20 {
			t.Errorf("%s: a body of 1 MB allocates %d MB, want at most 8", name, got>>20)
		}
	}
}

// TestBatchThatJustFits: only a batch that exceeds the whole intake gets 413.
func TestBatchThatJustFits(t *testing.T) {
	const items = 2000
	body := []byte(emptyItems(items))
	needs := int64(len(body) + (items-1)*itemOverhead)
	for limit, want := range map[int64]int{needs: http.StatusOK, needs - 1: http.StatusRequestEntityTooLarge} {
		synctest.Test(t, func(t *testing.T) {
			_, post := batchServer(t, limit)
			if w := post("shop", body); w.Code != want {
				t.Errorf("with %d of %d bytes: %d %s, want %d", limit, needs, w.Code, w.Body, want)
			}
		})
	}
}

// TestBatchWaitsForRoom: a batch that doesn't fit beside other requests waits, and gets 503 if no room is freed. More
// compressed batches wait than can be decoded at a time, and they don't block a small one.
func TestBatchWaitsForRoom(t *testing.T) {
	const others = 3 << 20
	for _, freed := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			server, post := batchServer(t, 4<<20)
			server.intake.tryReserve(others)
			want := map[bool]int{true: http.StatusOK, false: http.StatusServiceUnavailable}[freed]
			bodies := [][]byte{[]byte(emptyItems(2000))}
			for i := range 2*runtime.NumCPU() + 1 {
				bodies = append(bodies, compressed(emptyItems(1100+i)))
			}
			var waiting sync.WaitGroup
			for _, body := range bodies {
				waiting.Go(func() {
					if w := post("shop", body); w.Code != want {
						t.Errorf("room is freed: %t: %d %s, want %d", freed, w.Code, w.Body, want)
					}
				})
				synctest.Wait()
			}
			if w := post("shop", compressed(emptyItems(2))); w.Code != http.StatusOK {
				t.Errorf("a small batch gets %d, want 200", w.Code)
			}
			if !freed {
				waiting.Wait()
			}
			server.intake.release(others)
			waiting.Wait()
		})
	}
}

// batchQuarantine has one request, and counts the messages that are accepted from it.
type batchQuarantine struct {
	QuarantineStore // its other methods are not called
	RecheckStore    // likewise
	request         inbox.Quarantined
	accepted        int
}

func (q *batchQuarantine) ListQuarantineFrom(
	context.Context, inbox.QuarantineFilter, int64, int,
) ([]inbox.Quarantined, error) {
	return []inbox.Quarantined{q.request}, nil
}

func (q *batchQuarantine) Quarantined(context.Context, int64) (*inbox.Quarantined, error) {
	return &q.request, nil
}

func (q *batchQuarantine) Accept(
	_ context.Context, _ inbox.Actor, _, _ int64, messages []inbox.Message,
) ([]inbox.Stored, error) {
	q.accepted += len(messages)
	return make([]inbox.Stored, len(messages)), nil
}

func (q *batchQuarantine) Quarantine(_ context.Context, batch []inbox.Quarantined) error {
	q.request = batch[0]
	return nil
}

func (*batchQuarantine) TrimQuarantine(context.Context, []int64, inbox.QuarantineLimits) error {
	return nil
}

// TestOperatorReleasesHugeBatch: the batch is kept. It passes the leader's dry run, so doctor reports it, and the
// advised command stores it.
func TestOperatorReleasesHugeBatch(t *testing.T) {
	source := &inbox.Source{ID: 1, Name: "shop", Provider: "none", Enabled: true, Settings: []byte(`{"items": "json:$"}`)}
	server, router := newTestServer(t, source)
	store := &batchQuarantine{}
	server.intake.limit = 1 << 20
	server.quarantine.store, server.quarantine.limits = store, inbox.QuarantineLimits{Count: 10, Bytes: 1 << 20}
	body := strings.NewReader(emptyItems(2000))
	router.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/in/shop", body))
	server.quarantine.flush(t.Context(), map[int64]bool{})
	if got := fmt.Sprint(store.request.RefusedFor, " ", store.request.Items); got != "too_many_items 2000" {
		t.Fatalf("the quarantine has %q, want too_many_items 2000", got)
	}
	current := server.cfg.Snapshots.Current()
	recheck := Recheck{
		Store: store, Configure: server.cfg.Configure, Committed: func() {},
		Snapshots: &fakeSnapshots{current: current, refresh: func() *inbox.Snapshot { return current }},
	}
	for _, test := range []struct {
		dryRun bool
		want   int
	}{{true, 0}, {false, 2000}} {
		verified, err := recheck.Run(t.Context(), inbox.Actor{}, inbox.QuarantineFilter{}, 0, 1, test.dryRun)
		if err != nil || verified[0].Refused != "" || store.accepted != test.want {
			t.Errorf("dry run %t: %d messages are stored, %v; want %d, and no refusal", test.dryRun, store.accepted, err,
				test.want)
		}
	}
}

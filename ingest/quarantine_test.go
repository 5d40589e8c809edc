package ingest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"reflect"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/rs/zerolog"
	"golang.org/x/time/rate"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// fakeQuarantine is unavailable while fail is set.
type fakeQuarantine struct {
	mu      sync.Mutex
	fail    error
	kept    []inbox.Quarantined
	writes  int
	trimmed map[int64]int
}

func (f *fakeQuarantine) Quarantine(_ context.Context, batch []inbox.Quarantined) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.writes++
	if f.fail == nil {
		f.kept = append(f.kept, batch...)
	}
	return f.fail
}

func (f *fakeQuarantine) QuarantineDifferent(ctx context.Context, batch ...inbox.Quarantined) error {
	return f.Quarantine(ctx, batch)
}

func (f *fakeQuarantine) CountDifferentBodies(context.Context, []inbox.DifferentBodies) error {
	return nil
}

func (f *fakeQuarantine) TrimQuarantine(_ context.Context, sources []int64, _ inbox.QuarantineLimits) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range sources {
		f.trimmed[id]++
	}
	return f.fail
}

func (f *fakeQuarantine) set(fail error) (kept, writes int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fail = fail
	return len(f.kept), f.writes
}

func newTestQuarantine(f *fakeQuarantine) *quarantine {
	f.trimmed = make(map[int64]int)
	return &quarantine{
		store: f, limits: inbox.QuarantineLimits{Count: 10, Bytes: queueBytes}, metrics: newMetrics(prometheus.NewRegistry()),
		log: zerolog.Nop(), clock: time.Now, samplers: make(map[sampleKey]*rate.Limiter),
	}
}

func newTestIngress(t *testing.T) *ingress {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source := &inbox.Source{ID: 1, Name: "shop", Provider: "none"}
	verifier, err := catalog.Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	return &ingress{source: source, verifier: verifier}
}

// TestQuarantineOfAFlood: hundreds of thousands of forged requests cause only a few small writes, and leave room for
// requests that are refused for other reasons.
func TestQuarantineOfAFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fakeQuarantine{}
		q := newTestQuarantine(f)
		in := newTestIngress(t)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			q.run(ctx)
			close(ended)
		}()
		const seconds, each = 30, 10_000
		for range seconds {
			for range each {
				q.add(in, &providers.Request{Now: time.Now(), Body: []byte("{}")}, netip.Addr{}, "signature_mismatch")
			}
			q.add(in, &providers.Request{Now: time.Now()}, netip.Addr{}, "no_message_id")
			time.Sleep(time.Second)
		}
		cancel()
		<-ended
		kept, writes := f.set(nil)
		if want := sampleBurst + sampleRate*(seconds-1) + seconds; kept != want || writes > seconds+1 {
			t.Errorf("%d requests were kept by %d writes, want %d by at most %d", kept, writes, want, seconds+1)
		}
		if n := testutil.ToFloat64(q.metrics.leftOut.WithLabelValues("shop", "sampled")); int(n)+kept != seconds*(each+1) {
			t.Errorf("%v are counted as left out and %d kept, of %d", n, kept, seconds*(each+1))
		}
		if f.trimmed[1] < 2 || f.trimmed[1] > seconds/10+1 {
			t.Errorf("the source was trimmed %d times", f.trimmed[1])
		}
	})
}

// TestQuarantineWithoutDatabase: while the database is down, refused requests are buffered up to a limit, and no
// caller blocks on them.
func TestQuarantineWithoutDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fakeQuarantine{fail: inbox.ErrUnavailable}
		q := newTestQuarantine(f)
		in := newTestIngress(t)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			q.run(ctx)
			close(ended)
		}()
		came := time.Now()
		const large = 1<<20 - 1024 // leaves room for the overhead
		for n := range 40 {
			q.add(in, &providers.Request{Now: came, Body: make([]byte, large)}, netip.Addr{}, fmt.Sprint("reason ", n))
		}
		if !time.Now().Equal(came) {
			t.Error("keep waited")
		}
		time.Sleep(time.Minute)
		if kept, _ := f.set(nil); kept != 0 {
			t.Errorf("%d were kept without a database", kept)
		}
		time.Sleep(2 * time.Second)
		if kept, _ := f.set(nil); kept != queueBytes>>20 || f.kept[0].Waited < time.Minute {
			t.Errorf("%d were kept after %s, want %d", kept, f.kept[0].Waited, queueBytes>>20)
		}
		// There is room again, and requests that are still buffered at shutdown are stored.
		q.add(in, &providers.Request{Now: time.Now(), Body: make([]byte, 1<<20)}, netip.Addr{}, "the last")
		cancel()
		<-ended
		if last := f.kept[len(f.kept)-1]; last.RefusedFor != "the last" {
			t.Errorf("the last that was kept is %q", last.RefusedFor)
		}
	})
}

// TestHead: a request is verified again as it was received, and is displayed without its credentials and signatures.
func TestHead(t *testing.T) {
	request := &providers.Request{
		Path: "/in/shop%2F", RawQuery: "token=a?b&c",
		Header: http.Header{
			"X-Two": {"a", ""}, "Authorization": {"Basic eA=="}, "X-Odd": {"\xff: \x00"}, "X-Proof": {"p"},
			"X-Hub-Signature": {"s"},
		},
	}
	got := parseRequest(formatHead(request), nil, time.Time{})
	if got.Path != request.Path || got.RawQuery != request.RawQuery || !reflect.DeepEqual(got.Header, request.Header) {
		t.Errorf("parseRequest = %+v", got)
	}
	f := &fakeQuarantine{}
	q := newTestQuarantine(f)
	in := newTestIngress(t)
	in.signature = "x-proof"
	q.add(in, request, netip.Addr{}, "r")
	want := "Authorization: ***\r\nX-Hub-Signature: ***\r\nX-Odd: \xff: \x00\r\nX-Proof: ***\r\nX-Two: a\r\nX-Two: \r\n"
	if kept := q.waiting[0]; string(kept.Headers) != want || kept.Query != "token=***&***" {
		t.Errorf("shown are %q and %q", kept.Headers, kept.Query)
	}
}

// TestUnknownKeysAreKept: a request may name a key that the source doesn't have, or that the vendor doesn't publish
// for hours. The request may still be authentic. It is kept until the key is available, and the provider is asked to
// retry where that can help.
func TestUnknownKeysAreKept(t *testing.T) {
	f := &fakeQuarantine{}
	s := &Server{quarantine: newTestQuarantine(f), metrics: newMetrics(prometheus.NewRegistry()), log: zerolog.Nop()}
	in := newTestIngress(t)
	in.traffic = new(counter)
	for reason, want := range map[providers.Reason]int{
		providers.UnknownKey: http.StatusUnauthorized, providers.KeyUnavailable: http.StatusServiceUnavailable,
	} {
		w := httptest.NewRecorder()
		s.reject(w, httptest.NewRequest(http.MethodPost, "/in/shop", nil), in, &providers.Request{Now: time.Now()},
			&providers.RejectError{Reason: reason})
		kept := s.quarantine.waiting[len(s.quarantine.waiting)-1]
		if w.Code != want || (w.Header().Get("Retry-After") != "") != (want == http.StatusServiceUnavailable) ||
			kept.RefusedFor != string(reason) {
			t.Errorf("%s is answered %d, %v, and kept as %q; want %d", reason, w.Code, w.Header(), kept.RefusedFor, want)
		}
	}
	if n := in.traffic.refused.Load(); n != 2 {
		t.Errorf("%d count as refused, want 2", n)
	}
}

// TestQuarantineByTheClockOfRequests: Go's clock is an hour behind the database's clock, which timestamps the
// requests. That hour doesn't count as waiting time.
func TestQuarantineByTheClockOfRequests(t *testing.T) {
	f := &fakeQuarantine{}
	q := newTestQuarantine(f)
	in := newTestIngress(t)
	q.clock = func() time.Time { return time.Now().Add(time.Hour) }
	q.add(in, &providers.Request{Now: q.clock()}, netip.Addr{}, "r")
	q.flush(t.Context(), make(map[int64]bool))
	if waited := f.kept[0].Waited; waited < 0 {
		t.Errorf("the request has waited for %s", waited)
	}
}

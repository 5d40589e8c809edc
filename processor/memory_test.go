package processor

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
)

const mail = 46_000_000

// zeros is the memory of all bodies. It is never touched.
var zeros = make([]byte, 200<<20)

// app is a handler with a backlog of equal bodies.
type app struct {
	body     []byte
	backlog  int
	takes    time.Duration
	slots    int  // default 10
	decodes  bool // it has as_provider
	loadTime time.Duration
	small    []byte // the body of the messages from smallFrom on
}

const smallFrom = 1000

// memoryWorld is a database and apps. It counts the bytes from a body's load to the end of its attempt.
type memoryWorld struct {
	*queue
	fixed
	apps []app // the handler's id is the index plus one

	smallSent atomic.Int64

	counts    sync.Mutex // guards the fields below
	loaded    int
	peak      int
	inFlight  map[int64]int // by handler, like most and sent
	most      map[int64]int
	sent      map[int64]int
	reads     int // statements that read messages
	batches   int // those of them that follow a claim
	failLoads int // the next calls of Messages that fail
	cutLoads  int // calls of Messages whose time ran out
	overdue   int // results that used a retry, or were recorded after the lease's end
	leaseEnds map[inbox.DeliveryID]time.Time
}

// startApps runs a Processor with the default budgets until the test ends.
func startApps(t *testing.T, failLoads int, apps ...app) (*memoryWorld, *Processor) {
	snapshot := &inbox.Snapshot{}
	w := &memoryWorld{
		queue: newQueue(0, 0), fixed: fixed{snapshot}, apps: apps, failLoads: failLoads, inFlight: map[int64]int{},
		most: map[int64]int{}, sent: map[int64]int{}, leaseEnds: map[inbox.DeliveryID]time.Time{},
	}
	for i, a := range apps {
		h := books(inbox.Breaker{})
		h.ID = int64(i + 1)
		h.Name = string(rune('a' + i))
		h.Timeout = time.Hour
		h.Concurrency = max(a.slots, h.Concurrency)
		h.AsProvider = a.decodes
		if a.small != nil { // as by default
			h.Timeout = 30 * time.Second
			h.PassRejected = true
		}
		snapshot.Handlers = append(snapshot.Handlers, h)
		w.add(h.ID, a.backlog)
	}
	for i := range w.waiting {
		w.waiting[i].Message = int64(i + 1)
	}

	p := New(Config{
		Store: w, Sizes: w, Snapshots: w, Carrier: w, Owner: "test",
		Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
	})
	var running sync.WaitGroup
	running.Go(func() { _ = p.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return w, p
}

func (w *memoryWorld) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	select {
	case <-time.After(w.apps[claims[0].Handler-1].loadTime):
	case <-ctx.Done():
	}

	w.counts.Lock()
	defer w.counts.Unlock()
	if ctx.Err() != nil {
		w.cutLoads++
		return nil, inbox.ErrUnavailable
	}
	if w.failLoads > 0 {
		w.failLoads--
		return nil, errors.New("the connection was lost")
	}
	messages, _ := w.read(claims, len(zeros))
	return messages, nil
}

func (w *memoryWorld) MessagesUpTo(
	_ context.Context, claims []inbox.Claim, limit int,
) (map[int64]*inbox.Message, map[int64]int, error) {
	w.counts.Lock()
	defer w.counts.Unlock()

	w.batches++
	for _, c := range claims {
		w.leaseEnds[c.DeliveryID] = time.Now().Add(w.Current().Handler(c.Handler).Lease())
	}
	messages, omitted := w.read(claims, limit)
	return messages, omitted, nil
}

func (w *memoryWorld) read(claims []inbox.Claim, limit int) (map[int64]*inbox.Message, map[int64]int) {
	w.reads++
	messages := make(map[int64]*inbox.Message)
	omitted := make(map[int64]int)
	for _, c := range claims {
		body := w.apps[c.Handler-1].body
		if small := w.apps[c.Handler-1].small; small != nil && c.Message >= smallFrom {
			body = small
		}
		if len(body) > limit {
			omitted[c.Message] = len(body)
			body = nil
		}
		messages[c.Message] = &inbox.Message{ID: c.Message, Body: body}
		w.loaded += len(body)
	}
	w.peak = max(w.peak, w.loaded)
	return messages, omitted
}

func (w *memoryWorld) Forward(
	ctx context.Context, h *inbox.Handler, _ string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	a := w.apps[h.ID-1]
	if a.small != nil && c.Message >= smallFrom {
		w.smallSent.Add(1)
		return answer(200, h, c)
	}
	if len(m.Body) != len(a.body) {
		panic("a message was sent without its body")
	}

	w.counts.Lock()
	w.sent[h.ID]++
	w.inFlight[h.ID]++
	w.most[h.ID] = max(w.most[h.ID], w.inFlight[h.ID])
	w.counts.Unlock()

	select {
	case <-time.After(a.takes):
	case <-ctx.Done():
	}

	w.counts.Lock()
	defer w.counts.Unlock()
	w.inFlight[h.ID]--
	w.loaded -= len(m.Body)

	result := answer(200, h, c)
	result.Duration = a.takes
	return result
}

func (w *memoryWorld) Record(ctx context.Context, owner string, results []inbox.Result) ([]inbox.Recorded, error) {
	w.counts.Lock()
	for _, r := range results {
		usesRetry := r.Verdict != inbox.VerdictDone && r.Verdict != inbox.VerdictRelease
		if end, claimed := w.leaseEnds[r.DeliveryID]; usesRetry || (claimed && time.Now().After(end)) {
			w.overdue++
		}
	}
	w.counts.Unlock()
	return w.queue.Record(ctx, owner, results)
}

// after lets the time pass, and then calls check with the counts locked.
func (w *memoryWorld) after(d time.Duration, check func()) {
	time.Sleep(d)
	synctest.Wait()
	w.counts.Lock()
	defer w.counts.Unlock()
	check()
}

// TestBacklogsFitTheBudget: each message is sent once, without a retry or an expired lease.
func TestBacklogsFitTheBudget(t *testing.T) {
	mails := app{body: zeros[:mail], backlog: 24, takes: time.Second}
	quick := app{body: zeros[:500_000], backlog: 2000, takes: time.Millisecond}
	for name, test := range map[string]struct {
		apps      []app
		failLoads int
		limit     int
	}{
		"large mails":             {apps: []app{mails}, limit: 2 * mail},
		"several handlers":        {apps: []app{mails, mails, mails, mails}, limit: largeBudget + mail},
		"a body above the budget": {apps: []app{{body: zeros, backlog: 3, takes: time.Second}}, limit: len(zeros)},
		"prefetched bodies":       {apps: []app{quick, quick, quick}, limit: smallBudget + 30*len(quick.body)},
		"failed loads of large":   {apps: []app{mails}, failLoads: 5, limit: 2 * mail},
		"failed loads of small":   {apps: []app{quick}, failLoads: 20, limit: smallBudget},
		"an app that is slower than the lease's margin": {
			apps: []app{{body: zeros[:mail], backlog: 10, takes: 50 * time.Minute}}, limit: 2 * mail,
		},
		"many slots and slow loads": {
			apps:  []app{{body: zeros[:mail], backlog: 200, takes: time.Second, slots: 100, loadTime: 2 * time.Second}},
			limit: 2 * mail,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, p := startApps(t, test.failLoads, test.apps...)
				w.after(5*time.Hour, func() {
					if w.peak > test.limit {
						t.Errorf("%d bytes were loaded, want at most %d", w.peak, test.limit)
					}
					for i, a := range test.apps {
						if sent := w.sent[int64(i+1)]; sent != a.backlog {
							t.Errorf("app %d got %d requests, want %d", i, sent, a.backlog)
						}
					}
					if w.overdue > 0 {
						t.Errorf("%d claims used a retry or outlasted their lease", w.overdue)
					}
					if w.cutLoads > 0 {
						t.Errorf("%d loads began too late to finish", w.cutLoads)
					}
				})

				free := p.small.Open().Room(nil) + p.large.Open().Room(nil)
				if free != smallBudget+largeBudget {
					t.Errorf("%d bytes were never returned", smallBudget+largeBudget-free)
				}
			})
		})
	}
}

func TestHangingHandlersLeaveMemory(t *testing.T) {
	hanging := app{body: zeros[:mail], backlog: 24, takes: time.Hour}
	for name, apps := range map[string][]app{
		"small bodies beside four":        {hanging, hanging, hanging, hanging, {body: zeros[:900_000], backlog: 300}},
		"small bodies beside a huge body": {{body: zeros, backlog: 1, takes: time.Hour}, {body: zeros[:5000], backlog: 300}},
		"large bodies beside one":         {hanging, {body: zeros[:mail], backlog: 20}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				quick := &apps[len(apps)-1]
				quick.takes = time.Second
				w, _ := startApps(t, 0, apps...)
				w.after(time.Minute, func() {
					if sent := w.sent[int64(len(apps))]; sent != quick.backlog {
						t.Errorf("the quick app got %d of %d messages", sent, quick.backlog)
					}
				})
			})
		})
	}
}

// TestSmallBodiesPassTheirHandlersLargeOnes: most slots are unused, so a small message must not wait for an answer.
func TestSmallBodiesPassTheirHandlersLargeOnes(t *testing.T) {
	for name, test := range map[string]struct {
		backlog, size int
		small         []byte
	}{
		"a plain one":                  {8, mail, zeros[:2000]},
		"a compressed one":             {8, mail, gzipped(2000)},
		"behind more mails than slots": {20, mail, zeros[:2000]},
		"beside one request at a time": {8, 2 * mail, zeros[:2000]}, // that pace isn't the handler's
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, _ := startApps(t, 0, app{
					body: zeros[:test.size], small: test.small, backlog: test.backlog, decodes: true,
					takes: 20 * time.Second, loadTime: 100 * time.Millisecond,
				})

				for n := range int64(3) {
					w.after(21*time.Second, func() {})
					w.mu.Lock()
					w.add(1, 1)
					w.waiting[len(w.waiting)-1].Message = smallFrom + n
					w.mu.Unlock()
					w.after(4*time.Second, func() {
						if sent := w.smallSent.Load(); sent != n+1 {
							t.Fatalf("%d of %d small messages were sent", sent, n+1)
						}
					})
				}
			})
		})
	}
}

func TestSmallBodiesNeedOneRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := startApps(t, 0, app{body: zeros[:20_000], backlog: 5000, takes: time.Millisecond, slots: 64})
		w.after(time.Minute, func() {
			if w.sent[1] != 5000 || w.reads != w.batches {
				t.Errorf("%d messages were sent, with %d reads for %d claims", w.sent[1], w.reads, w.batches)
			}
		})
	})
}

func gzipped(size int) []byte {
	var packed bytes.Buffer
	zip, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed)
	_, _ = zip.Write(zeros[:size])
	_ = zip.Close()
	return packed.Bytes()
}

func TestDecodedBodiesCount(t *testing.T) {
	expanding := append(gzipped(30<<20), gzipped(1)...) // the size at its end is that of the second member
	for name, test := range map[string]struct {
		app
		want int
	}{
		"a body that expands to 30 MiB": {app{body: expanding, decodes: true}, 3},
		"the same, passed on as it is":  {app{body: expanding}, 10},
		"an ordinary compressed body":   {app{body: gzipped(50_000), decodes: true}, 10},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test.backlog = 10
				test.takes = time.Second
				w, _ := startApps(t, 0, test.app)
				w.after(time.Minute, func() {
					if w.most[1] != test.want || w.sent[1] != 10 {
						t.Errorf("%d of %d requests were concurrent, want %d of 10", w.most[1], w.sent[1], test.want)
					}
				})
			})
		})
	}
}

// TestExpressFitsTheBudget: bodies that have just arrived count like loaded ones.
func TestExpressFitsTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, p := startApps(t, 0, app{body: zeros[:mail], takes: time.Second})
		synctest.Wait()
		for id := range int64(8) {
			arrived := []inbox.Message{{Body: zeros[:mail], Routes: []inbox.Route{{HandlerID: 1}}}}
			stored := p.Express(w.Current(), arrived)
			arrived[0].Routes[0].ClaimSeq = 1
			stored([]inbox.Stored{{ID: id + 1}})
		}

		w.after(time.Minute, func() {
			if w.most[1] != 2 || w.sent[1] != 8 {
				t.Errorf("%d of %d requests were concurrent, want 2 of 8", w.most[1], w.sent[1])
			}
		})
	})
}

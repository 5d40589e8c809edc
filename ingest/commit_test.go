package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
)

// fakeStore fails on demand. It looks up ids in a set, like the unique key.
type fakeStore struct {
	mu      sync.Mutex
	keys    map[string]int64
	started [][]string // batches, as they come in
	batches [][]string // as they are stored
	version int64      // what Insert accepts
	fail    func(batch []inbox.Message) error
	lost    bool          // store it, but report fail's error
	hold    chan struct{} // Insert waits until it is closed
}

func (f *fakeStore) Insert(ctx context.Context, version int64, batch []inbox.Message) ([]inbox.Stored, error) {
	var ids []string
	for _, m := range batch {
		ids = append(ids, m.MessageID)
	}
	f.mu.Lock()
	f.started = append(f.started, ids)
	f.mu.Unlock()
	if f.hold != nil {
		select {
		case <-f.hold:
		case <-ctx.Done():
			return nil, inbox.ErrUnavailable
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if version != f.version {
		return nil, inbox.ErrStaleSnapshot
	}
	var failure error
	if f.fail != nil {
		failure = f.fail(batch)
	}
	if failure != nil && !f.lost {
		return nil, failure
	}
	var stored []inbox.Stored
	for _, m := range batch {
		id, known := f.keys[m.MessageID]
		if !known {
			id = int64(len(f.keys) + 1)
			f.keys[m.MessageID] = id
		}
		stored = append(stored, inbox.Stored{ID: id, Duplicate: known})
	}
	f.batches = append(f.batches, ids)
	return stored, failure
}

type fakeSnapshots struct {
	mu      sync.Mutex
	current *inbox.Snapshot
	refresh func() *inbox.Snapshot
}

func (f *fakeSnapshots) Current() *inbox.Snapshot {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.current
}

func (f *fakeSnapshots) Hold(ctx context.Context) (release func(), err error) {
	return func() {}, f.Refresh(ctx)
}

func (f *fakeSnapshots) Refresh(context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.refresh == nil {
		return inbox.ErrUnavailable
	}
	f.current = f.refresh()
	return nil
}

func newTestCommitter(store Store, snapshots Snapshots) *committer {
	cfg := Config{
		Store: store, Snapshots: snapshots, IntakeCount: 64, Flushers: 1, BatchRows: 8, CommitTimeout: time.Minute,
	}
	cfg.setDefaults()
	return newCommitter(cfg, newMetrics(prometheus.NewRegistry()))
}

func messagesOf(ids ...string) *submission {
	s := &submission{source: &inbox.Source{Name: "shop"}}
	for _, id := range ids {
		s.messages = append(s.messages, inbox.Message{MessageID: id})
		s.bytes += 100
	}
	return s
}

// answer is the result of one call to submit.
type answer struct {
	stored []inbox.Stored
	err    error
}

// submitAll submits the messages while the first commit is blocked, so that the rest form the next batches. It returns
// the answers in order.
func submitAll(t *testing.T, c *committer, f *fakeStore, submissions ...*submission) []answer {
	t.Helper()
	answers := make([]answer, len(submissions))
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(context.Background())
		f.hold = make(chan struct{}) // of this bubble
		var running, waiting sync.WaitGroup
		running.Go(func() { c.run(ctx) })
		for i, s := range submissions {
			waiting.Go(func() { answers[i].stored, answers[i].err = c.submit(s, nil) })
			synctest.Wait() // it is queued: the order is ours
		}
		close(f.hold)
		waiting.Wait()
		cancel()
		running.Wait()
	})
	return answers
}

func TestOneBadRowFailsAlone(t *testing.T) {
	store := &fakeStore{keys: map[string]int64{}, fail: func(batch []inbox.Message) error {
		if slices.ContainsFunc(batch, func(m inbox.Message) bool { return m.MessageID == "bad" }) {
			return fmt.Errorf("store: %w", inbox.ErrRefused)
		}
		return nil
	}}
	c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
	answers := submitAll(t, c, store, messagesOf("first"), messagesOf("a"), messagesOf("b"), messagesOf("bad"),
		messagesOf("c"), messagesOf("a"), messagesOf("d"))
	for i, a := range answers {
		if i == 3 {
			if !errors.Is(a.err, inbox.ErrRefused) {
				t.Errorf("the bad row got %v, want ErrRefused", a.err)
			}
			continue
		}
		if a.err != nil || len(a.stored) != 1 || a.stored[0].Duplicate != (i == 5) {
			t.Errorf("row %d got %+v, %v, want stored, and only row 5 as a duplicate", i, a.stored, a.err)
		}
	}
}

func TestItemsOfARequestTravelTogether(t *testing.T) {
	store := &fakeStore{keys: map[string]int64{}}
	c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
	answers := submitAll(t, c, store, messagesOf("first"), messagesOf("a1", "a2", "a3", "a4", "a5"),
		messagesOf("b1", "b2", "b3", "b4"), messagesOf("c1"))
	for i, a := range answers {
		if a.err != nil {
			t.Errorf("request %d: %v", i, a.err)
		}
	}
	want := [][]string{{"first"}, {"a1", "a2", "a3", "a4", "a5"}, {"b1", "b2", "b3", "b4", "c1"}}
	if fmt.Sprint(store.batches) != fmt.Sprint(want) {
		t.Errorf("batches %v, want %v: a request is never split, a batch has at most 8 rows", store.batches, want)
	}
}

func TestBatchBesideAnother(t *testing.T) {
	for _, test := range []struct {
		name          string
		first, second int // message counts; the second group arrives one by one
		beside        bool
	}{
		{"as large", minConcurrentRows + 1, minConcurrentRows + 1, true},
		{"smaller", minConcurrentRows + 1, minConcurrentRows, false},
		{"large enough beside a small one", 1, minConcurrentRows, true},
		{"small beside a small one", 1, minConcurrentRows - 1, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := &fakeStore{keys: map[string]int64{}, hold: make(chan struct{})}
				c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
				c.cfg.Flushers, c.cfg.BatchRows, c.cfg.IntakeCount = 2, 4*minConcurrentRows, 4*minConcurrentRows
				var first []string
				for n := range test.first {
					first = append(first, fmt.Sprint("a", n))
				}
				submissions := []*submission{messagesOf(first...)}
				for n := range test.second {
					submissions = append(submissions, messagesOf(fmt.Sprint("b", n)))
				}
				ctx, cancel := context.WithCancel(context.Background())
				var wg sync.WaitGroup
				wg.Go(func() { c.run(ctx) })
				for _, s := range submissions {
					wg.Go(func() {
						if _, err := c.submit(s, nil); err != nil {
							t.Error(err)
						}
					})
					synctest.Wait()
				}
				if beside := len(store.started) == 2; beside != test.beside || (beside && len(store.started[1]) != test.second) {
					t.Errorf("under way at once: %v", store.started)
				}
				close(store.hold) // waiting messages must be committed without another one arriving
				synctest.Wait()
				if want := test.first + test.second; len(store.keys) != want {
					t.Errorf("stored %v, want all %d rows", store.batches, want)
				}
				cancel()
				wg.Wait()
			})
		})
	}
}

func TestLargeBodiesTravelAlone(t *testing.T) {
	store := &fakeStore{keys: map[string]int64{}}
	c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
	large := messagesOf("large")
	large.bytes = largeBytes + 1
	submitAll(t, c, store, messagesOf("first"), messagesOf("a"), large, messagesOf("b"), messagesOf("c"))
	want := [][]string{{"first"}, {"large"}, {"a", "b", "c"}}
	if fmt.Sprint(store.started) != fmt.Sprint(want) {
		t.Errorf("batches %v, want %v: the large one waits for nobody, and nobody for it", store.started, want)
	}
}

func TestStaleSnapshotIsRoutedAgain(t *testing.T) {
	before := &inbox.Snapshot{Version: 1}
	after := &inbox.Snapshot{
		Version: 2, Handlers: []*inbox.Handler{{ID: 7, Sources: []string{"shop"}, MessageTypes: []string{"*"}}},
	}
	snapshots := &fakeSnapshots{current: before, refresh: func() *inbox.Snapshot { return after }}
	store := &fakeStore{keys: map[string]int64{}, version: 2}
	c := newTestCommitter(store, snapshots)
	s := messagesOf("m")
	s.route(before)
	answers := submitAll(t, c, store, s)
	if a := answers[0]; a.err != nil || a.stored[0].Duplicate {
		t.Fatalf("got %+v, %v, want stored", a.stored, a.err)
	}
	if routes := s.messages[0].Routes; len(routes) != 1 || routes[0].HandlerID != 7 {
		t.Errorf("routes %+v, want handler 7", routes)
	}

	// The new snapshot can't be read from the database. That is a server error, not a duplicate.
	snapshots.current = before
	snapshots.refresh = nil
	if a := submitAll(t, newTestCommitter(store, snapshots), store, messagesOf("m"))[0]; !errors.Is(a.err,
		inbox.ErrUnavailable) {
		t.Errorf("got %+v, %v, want ErrUnavailable", a.stored, a.err)
	}
}

func TestFailedCommits(t *testing.T) {
	for _, test := range []struct {
		name string
		lost bool // the commit succeeded, but its response was lost
	}{{"not stored", false}, {"stored but reported lost", true}} {
		t.Run(test.name, func(t *testing.T) {
			store := &fakeStore{
				keys: map[string]int64{}, lost: test.lost, fail: func([]inbox.Message) error { return inbox.ErrUnavailable },
			}
			snapshots := &fakeSnapshots{current: &inbox.Snapshot{}}
			for _, a := range submitAll(t, newTestCommitter(store, snapshots), store, messagesOf("a"), messagesOf("b")) {
				if !errors.Is(a.err, inbox.ErrUnavailable) {
					t.Errorf("got %+v, %v, want ErrUnavailable", a.stored, a.err)
				}
			}
			// The provider sends it again.
			store.fail = nil
			again := submitAll(t, newTestCommitter(store, snapshots), store, messagesOf("a"))[0]
			if again.err != nil || again.stored[0].Duplicate != test.lost {
				t.Errorf("sent again: %+v, %v, want duplicate %t", again.stored, again.err, test.lost)
			}
		})
	}
}

func TestCallerIsNotHeldUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &fakeStore{keys: map[string]int64{}, hold: make(chan struct{})}
		c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
		c.cfg.IntakeCount = 2
		running, stop := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		wg.Go(func() { c.run(running) })

		// One message is being committed, two are waiting, and there is no room for more.
		for _, id := range []string{"a", "b", "c"} {
			wg.Go(func() {
				started := time.Now()
				_, err := c.submit(messagesOf(id), time.After(5*time.Second))
				if !errors.Is(err, inbox.ErrUnavailable) || time.Since(started) != 5*time.Second {
					t.Errorf("%s: %v after %s, want ErrUnavailable after its 5 s", id, err, time.Since(started))
				}
			})
			synctest.Wait()
		}
		if _, err := c.submit(messagesOf("d"), nil); !errors.Is(err, errIntakeFull) {
			t.Errorf("got %v, want errIntakeFull at once", err)
		}
		time.Sleep(6 * time.Second) // of the bubble's clock
		close(store.hold)
		stop()
		wg.Wait()
		if len(store.keys) != 3 {
			t.Errorf("%d rows, want all 3 that were queued: their senders meet the key", len(store.keys))
		}
	})
}

// slowExpressions blocks until it is released, and then matches every expression.
type slowExpressions struct{ let chan struct{} }

func (e slowExpressions) Evaluate(_ *inbox.Message, _ *inbox.Source, expressions []string) []inbox.Answer {
	<-e.let
	return slices.Repeat([]inbox.Answer{{Yes: true}}, len(expressions))
}

// TestExpressionHoldsUpNobodyElse: a handler with an expression is registered while messages wait. Messages that need
// the expression are routed again by their own callers. The rest of the batch is committed without waiting for them.
func TestExpressionHoldsUpNobodyElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := slowExpressions{make(chan struct{})}
		after := &inbox.Snapshot{Version: 2, Expressions: slow, Handlers: []*inbox.Handler{
			{ID: 7, Sources: []string{"shop"}, MessageTypes: []string{"paid"}, Expression: "slow"},
			{ID: 8, Sources: []string{"shop"}, MessageTypes: []string{"*"}},
		}}
		store := &fakeStore{keys: map[string]int64{}, version: 2, hold: make(chan struct{})}
		c := newTestCommitter(store, &fakeSnapshots{
			current: &inbox.Snapshot{Version: 1}, refresh: func() *inbox.Snapshot { return after },
		})
		ctx, cancel := context.WithCancel(context.Background())
		var running, waiting sync.WaitGroup
		running.Go(func() { c.run(ctx) })
		var submissions []*submission
		for _, id := range []string{"first", "asked", "other"} {
			s := messagesOf(id)
			if id == "asked" {
				s.messages[0].MessageType = "paid"
			}
			s.version = 1
			submissions = append(submissions, s)
			waiting.Go(func() {
				if _, err := c.submit(s, nil); err != nil {
					t.Errorf("%s: %v", id, err)
				}
			})
			synctest.Wait()
		}
		close(store.hold)
		synctest.Wait()
		if store.keys["first"] == 0 || store.keys["other"] == 0 || store.keys["asked"] != 0 {
			t.Errorf("while an expression is slow %v are stored, want all but its own message", store.batches)
		}
		close(slow.let)
		waiting.Wait()
		if got := submissions[1].messages[0].Routes; store.keys["asked"] == 0 || len(got) != 2 {
			t.Errorf("stored %v, with the routes %+v, want it at both handlers", store.batches, got)
		}
		cancel()
		running.Wait()
	})
}

package ingest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func manyMessages(n int) *submission {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = fmt.Sprint("m", i)
	}
	return messagesOf(ids...)
}

// TestManyMessagesAreCommittedInParts: the messages are committed in order, in batches of bounded size, and don't
// block other requests.
func TestManyMessagesAreCommittedInParts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &fakeStore{keys: map[string]int64{}, hold: make(chan struct{})}
		c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { c.run(ctx) })
		many := manyMessages(20)
		wg.Go(func() {
			stored, err := c.submit(many, nil)
			if err != nil || len(stored) != 20 || stored[0].ID >= stored[19].ID {
				t.Errorf("20 messages: %+v, %v", stored, err)
			}
		})
		synctest.Wait()
		wg.Go(func() {
			if _, err := c.submit(messagesOf("lone"), nil); err != nil {
				t.Error(err)
			}
		})
		synctest.Wait()
		if len(store.started) != 2 || !slices.Equal(store.started[1], []string{"lone"}) {
			t.Errorf("while a part is being committed %v have begun, want the lone one, too", store.started)
		}
		close(store.hold)
		synctest.Wait()
		var sizes []int
		for _, batch := range store.started {
			sizes = append(sizes, len(batch))
		}
		if !slices.Equal(sizes, []int{8, 1, 8, 4}) {
			t.Errorf("batches of %v, want parts of 8 at most", sizes)
		}
		cancel()
		wg.Wait()
	})
}

// TestLargeOneIsSentAgain: its sender doesn't wait as long as it takes. The next try goes on where the first one is,
// and hears of its end, whenever it comes.
func TestLargeOneIsSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &fakeStore{keys: map[string]int64{}, hold: make(chan struct{})}
		c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
		for range 2 {
			if _, err := c.submit(manyMessages(20), time.After(time.Second)); !errors.Is(err, errCommitTimeout) {
				t.Errorf("while it is held: %v, want errLate", err)
			}
		}
		close(store.hold)
		synctest.Wait()
		stored, err := c.submit(manyMessages(20), nil)
		if err != nil || len(stored) != 20 || !stored[19].Duplicate || stored[19].ID != 20 || len(store.started) != 3 {
			t.Errorf("sent again: %+v, %v, after %d batches, want the numbers of before", stored, err, len(store.started))
		}
		if len(c.large.byHash)+len(c.large.timedOut) != 0 {
			t.Errorf("still remembered: %+v", &c.large)
		}
	})
}

// TestPartThatIsNotStored: after a part fails, later parts aren't stored, and the stored messages are identified.
func TestPartThatIsNotStored(t *testing.T) {
	for _, failure := range []error{inbox.ErrRefused, inbox.ErrUnavailable} {
		store := &fakeStore{keys: map[string]int64{}, fail: func(batch []inbox.Message) error {
			if slices.ContainsFunc(batch, func(m inbox.Message) bool { return m.MessageID == "m10" }) {
				return failure
			}
			return nil
		}}
		c := newTestCommitter(store, &fakeSnapshots{current: &inbox.Snapshot{}})
		many := manyMessages(20)
		if _, err := c.submit(many, nil); !errors.Is(err, failure) || len(many.stored) != 8 || len(store.keys) != 8 {
			t.Errorf("%v: stored are %d and told %d, %v; want 8", failure, len(store.keys), len(many.stored), err)
		}
		store.fail = nil
		stored, err := c.submit(many, nil)
		if err != nil || !stored[7].Duplicate || stored[8].Duplicate || len(store.keys) != 20 {
			t.Errorf("sent again: %+v, %v, want the rest stored", stored, err)
		}
	}
}

// TestPartsFollowChanges: sources and handlers change between two parts, and an expression must be evaluated for the
// remaining messages.
func TestPartsFollowChanges(t *testing.T) {
	let := make(chan struct{})
	close(let)
	after := &inbox.Snapshot{Version: 2, Expressions: slowExpressions{let}, Handlers: []*inbox.Handler{
		{ID: 7, Sources: []string{"shop"}, MessageTypes: []string{"*"}, Expression: "yes"},
	}}
	before := &inbox.Snapshot{Version: 1}
	store := &fakeStore{keys: map[string]int64{}, version: 1}
	store.fail = func([]inbox.Message) error {
		store.version = 2 // a change comes right behind the first part
		return nil
	}
	c := newTestCommitter(store, &fakeSnapshots{current: before, refresh: func() *inbox.Snapshot { return after }})
	many := manyMessages(20)
	many.route(before)
	if _, err := c.submit(many, nil); err != nil {
		t.Fatal(err)
	}
	if len(many.messages[0].Routes) != 0 || len(many.messages[8].Routes) != 1 || len(many.messages[19].Routes) != 1 {
		t.Errorf("routes of the first %v, of the ninth %v", many.messages[0].Routes, many.messages[8].Routes)
	}
}

// holding provides snapshots that change on every read, unless changes are blocked.
type holding struct {
	fakeSnapshots
	store *fakeStore
	held  bool
}

func (h *holding) Refresh(ctx context.Context) error {
	err := h.fakeSnapshots.Refresh(ctx)
	if !h.held {
		h.store.version++
	}
	return err
}

func (h *holding) Hold(ctx context.Context) (release func(), err error) {
	h.held = true
	return func() { h.held = false }, h.Refresh(ctx)
}

// TestChangesWithoutPause: a batch gets through between two of them.
func TestChangesWithoutPause(t *testing.T) {
	store := &fakeStore{keys: map[string]int64{}, version: 1}
	h := &holding{store: store}
	h.current, h.refresh = &inbox.Snapshot{}, func() *inbox.Snapshot { return &inbox.Snapshot{Version: store.version} }
	c := newTestCommitter(store, h)
	if _, err := c.insert(t.Context(), []*submission{messagesOf("m")}); err != nil || h.held {
		t.Errorf("%v; changes are still held back: %t", err, h.held)
	}
}

// TestRememberedWithoutBodies: a large message takes its room of the intake until it is committed, and then none,
// although it is remembered until it is sent again.
func TestRememberedWithoutBodies(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	store := &fakeStore{keys: map[string]int64{}, version: 1, hold: make(chan struct{})}
	source := &inbox.Source{ID: 1, Name: "shop", Provider: "none", Enabled: true, AnswerDeadline: time.Millisecond}
	server := New(Config{
		Store: store, Snapshots: &fakeSnapshots{current: &inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}}},
		Configure: catalog.Configure, Registerer: prometheus.NewRegistry(),
	})
	router := chi.NewRouter()
	mount(router, server)
	post := func() int {
		w := httptest.NewRecorder()
		body := strings.NewReader(`"` + strings.Repeat("x", largeBytes) + `"`)
		router.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/in/shop", body))
		return w.Code
	}
	if status, held := post(), server.intake.used.Load(); status != http.StatusServiceUnavailable || held <= largeBytes {
		t.Errorf("while it is being committed: %d, and %d bytes are taken; want 503 and its bytes", status, held)
	}
	close(store.hold)
	server.followed.Wait()
	late := server.committer.large.timedOut
	if held := server.intake.used.Load(); held != 0 || len(late) != 1 || late[0].messages != nil {
		t.Errorf("after its commit %d bytes are taken, and remembered is %+v", held, late)
	}
	source.AnswerDeadline = 0
	server.sources.Store(&compiled{}) // compiled again
	if status := post(); status != http.StatusOK || len(store.started) != 1 || len(server.committer.large.timedOut) != 0 {
		t.Errorf("sent again: %d after %d commits, want 200 after the one", status, len(store.started))
	}
}

package gapcheck_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/ingest"
	"github.com/inboxd/inboxd/internal/feature/gapcheck"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/providers"
)

var operator = inbox.Actor{Name: "test"}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// world is a database with the source shop, an ingest server for its webhooks, and a fake of its provider.
type world struct {
	*eventstest.Fake
	t         testing.TB
	db        *postgres.DB
	pool      *pgxpool.Pool // for the test's own queries
	snapshots *postgres.Snapshots
	catalog   *providers.Catalog
	source    *inbox.Source
	url       string    // of the source
	now       time.Time // when the test began, in whole seconds
	heldBytes int
	spooled   func(context.Context, time.Duration) (bool, error)
	interval  time.Duration // at which the runner and the test poll

	mu      sync.Mutex
	notices map[string]inbox.Notice // by id
}

func openDB(t testing.TB, url string) *postgres.DB {
	t.Helper()
	keys, err := seal.Parse("test:dGhlIHRlc3RzJyBrZXkgcHJvdGVjdHMgbm90aGluZy4=")
	check(t, err)
	db, err := postgres.Open(t.Context(), url, 4, postgres.WithSecrets(postgres.Secrets{Keys: keys}))
	check(t, err)
	t.Cleanup(db.Close)
	return db
}

func newWorld(t testing.TB, provider string) *world {
	t.Helper()
	w := &world{
		Fake: eventstest.New(t, provider), t: t, now: time.Now().Truncate(time.Second),
		interval: 25 * time.Millisecond, notices: make(map[string]inbox.Notice),
	}
	url := pgtest.New(t).URL
	pool, err := pgxpool.New(t.Context(), url)
	check(t, err)
	w.db = openDB(t, url)
	w.pool = pool
	t.Cleanup(w.pool.Close)

	w.catalog, w.source, w.snapshots = w.Catalog(), w.Source(), w.db.Snapshots()
	s := w.source
	s.Name, s.Enabled, s.Retention, s.APIKey, s.APIConfig = "shop", true, inbox.DefaultRetention, w.Key(), w.Config()
	list, err := w.catalog.EventList(s, providers.EventAccess{
		Key: s.APIKey, Config: s.APIConfig, Transport: http.DefaultTransport,
	})
	check(t, err)
	s.APIKeyFor = inbox.APIKeyTarget(s.Provider, list.Host())
	check(t, w.db.CreateSource(t.Context(), operator, s))
	check(t, w.snapshots.Refresh(t.Context()))

	server := ingest.New(ingest.Config{
		Store: w.db, Snapshots: w.snapshots, Configure: w.catalog.Configure, Registerer: prometheus.NewRegistry(),
		CommitTimeout: time.Minute,
	})
	w.background(server.Run)
	router := chi.NewRouter()
	router.Handle("/in/{source}", server)
	public := httptest.NewServer(router)
	t.Cleanup(public.Close)
	w.url = public.URL + "/in/shop"
	w.change(func(s *inbox.Source) { s.PublicURL = w.url }) // some providers sign it
	return w
}

// background runs a component until the test ends or stop is called.
func (w *world) background(run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if <-done != nil {
			w.t.Error("a component ended with an error")
		}
	})
	w.t.Cleanup(stop)
	return stop
}

// lead starts a runner, and returns the flag that says whether its instance is the leader.
func (w *world) lead() *atomic.Bool {
	var leading atomic.Bool
	leading.Store(true)
	w.background(gapcheck.New(gapcheck.Config{
		Store: w.db, Inbox: &ingest.Fetched{Store: w.db, Snapshots: w.snapshots, Committed: func() {}},
		Snapshot: w.snapshots.Current, Now: w.snapshots.Now, Catalog: w.catalog, Transport: http.DefaultTransport,
		Leading: leading.Load, Registerer: prometheus.NewRegistry(), BufferBytes: w.heldBytes,
		Interval: w.interval, Spooled: w.spooled,
		Tell: func(_ context.Context, n inbox.Notice) error {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.notices[n.ID] = n
			return nil
		},
	}).Run)
	return &leading
}

func (w *world) told(kind inbox.NoticeType) (texts []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.notices {
		if n.Type == kind {
			texts = append(texts, n.Text)
		}
	}
	return texts
}

func (w *world) ago(d time.Duration) time.Time { return w.now.Add(-d) }

func (w *world) eventually(what string, holds func() bool) {
	w.t.Helper()
	poll, limit := time.NewTicker(w.interval), time.After(patience())
	defer poll.Stop()
	for !holds() {
		select {
		case <-poll.C:
		case <-limit:
			w.t.Fatalf("it never happened that %s", what)
		}
	}
}

// post sends the webhooks of the events from first up to, but not including, end.
func (w *world) post(first, end int) {
	w.t.Helper()
	var wg sync.WaitGroup
	const senders = 16
	for sender := range senders {
		wg.Go(func() {
			for i := first + sender; i < end; i += senders {
				if status := w.Post(i, w.url); status/100 != 2 {
					w.t.Errorf("the webhook of event %d was answered with %d", i, status)
				}
			}
		})
	}
	wg.Wait()
}

func (w *world) change(edit func(*inbox.Source)) {
	w.t.Helper()
	var err error
	w.source, err = w.db.ChangeSource(w.t.Context(), operator, "shop", func(s *inbox.Source, _ time.Time) error {
		edit(s)
		return nil
	})
	check(w.t, err)
	check(w.t, w.snapshots.Refresh(w.t.Context()))
}

func (w *world) exec(sql string, args ...any) {
	w.t.Helper()
	_, err := w.pool.Exec(w.t.Context(), sql, args...)
	check(w.t, err)
}

// backdate makes the source older, so that the leader's checks have a span.
func (w *world) backdate(age time.Duration) {
	w.t.Helper()
	w.exec(`UPDATE source SET created_at = $1, updated_at = $1 WHERE name = 'shop'`, w.ago(age))
	check(w.t, w.snapshots.Refresh(w.t.Context()))
	w.source = w.snapshots.Current().Source("shop")
}

func (w *world) state() *inbox.GapState {
	w.t.Helper()
	states, err := w.db.GapStates(w.t.Context(), nil)
	check(w.t, err)
	return states[w.source.ID]
}

// start queues an operator's check.
func (w *world) start(c inbox.GapCheck) int64 {
	w.t.Helper()
	provider, _ := w.catalog.Provider(w.source.Provider)
	c.Cause = inbox.GapByOperator
	if !w.state().Plan(&c, w.source, provider.Events.Back) {
		w.t.Fatalf("the check has no span: %+v", c)
	}
	created, err := w.db.CreateGapCheck(w.t.Context(), operator, &c)
	check(w.t, err)
	return created.ID
}

func (w *world) read(id int64) *inbox.GapCheck {
	w.t.Helper()
	c, err := w.db.GapCheck(w.t.Context(), w.source.ID, id)
	check(w.t, err)
	return c
}

func (w *world) await(id int64) (c *inbox.GapCheck) {
	w.t.Helper()
	w.eventually("the check ends", func() bool {
		c = w.read(id)
		return c.Status != inbox.JobRunning
	})
	return c
}

// run runs an operator's check, which must succeed with these counts.
func (w *world) run(c inbox.GapCheck, want inbox.GapCounts) *inbox.GapCheck {
	w.t.Helper()
	return w.expect(w.await(w.start(c)), want)
}

func (w *world) expect(c *inbox.GapCheck, want inbox.GapCounts) *inbox.GapCheck {
	w.t.Helper()
	if c.Status != inbox.JobEnded || c.GapCounts != want {
		w.t.Fatalf("the check is %s %q with %+v, want done with %+v", c.Status, c.Error, c.GapCounts, want)
	}
	return c
}

// scheduled waits for the end of the leader's check number n, counted from 1.
func (w *world) scheduled(n int) *inbox.GapCheck {
	w.t.Helper()
	var id int64
	w.eventually("the leader schedules a check", func() bool {
		return w.pool.QueryRow(w.t.Context(), `SELECT id FROM gap_check WHERE cause <> 'operator' ORDER BY id OFFSET $1`,
			n-1).Scan(&id) == nil
	})
	return w.await(id)
}

// fetched returns the messages that checks have stored, in the order of their numbers.
func (w *world) fetched() (messages []inbox.Message) {
	w.t.Helper()
	var (
		m  inbox.Message
		at *time.Time
	)
	rows, _ := w.pool.Query(w.t.Context(), `
SELECT message_id, message_type, coalesce(biz_key, ''), coalesce(ordering_key, ''), event_time, content_type, headers
FROM inbox_message ORDER BY id`)
	to := []any{&m.MessageID, &m.MessageType, &m.BizKey, &m.OrderingKey, &at, &m.ContentType, (*[]byte)(&m.Headers)}
	_, err := pgx.ForEachRow(rows, to, func() error {
		m.EventTime = (time.Time{})
		if at != nil {
			m.EventTime = *at
		}
		if host, _ := m.Headers.Fetched(); host != "" {
			messages = append(messages, m)
		}
		return nil
	})
	check(w.t, err)
	return messages
}

// expectFetched requires that checks have stored exactly these events, in this order, as their webhooks would have.
func (w *world) expectFetched(events []int) {
	w.t.Helper()
	verifier, err := w.catalog.Configure(w.source)
	check(w.t, err)
	got := w.fetched()
	if len(got) != len(events) {
		w.t.Fatalf("%d messages are fetched, want %d", len(got), len(events))
	}
	for n, i := range events {
		webhook := w.Webhook(i, w.url)
		items, err := verifier.Verify(webhook)
		check(w.t, err)
		m, want := got[n], items[0]
		if m.MessageID != want.MessageID || m.MessageType != want.MessageType || m.BizKey != want.BizKey ||
			m.OrderingKey != want.OrderingKey || !m.EventTime.Equal(want.EventTime) || m.ContentType == "" {
			want.Body = nil
			w.t.Fatalf("fetched message %d is %+v, want %+v", n, m, want)
		}
		if listed := m.Headers.ListedAt(); !listed.Equal(w.Time(i)) {
			w.t.Fatalf("fetched message %d was listed at %v, want %v", n, listed, w.Time(i))
		}
	}
}

// expectMissing requires that exactly these events are reported, in this order.
func (w *world) expectMissing(events []int) []inbox.GapEvent {
	w.t.Helper()
	got, err := w.db.GapEvents(w.t.Context(), w.source.ID, inbox.GapEvent{}, len(events)+1)
	check(w.t, err)
	if !slices.EqualFunc(got, events, func(e inbox.GapEvent, i int) bool { return e.MessageID == w.ID(i) }) {
		w.t.Fatalf("%d events are reported, beginning with %+v; want the %d events %v…", len(got), got[:min(3, len(got))],
			len(events), events[:min(3, len(events))])
	}
	return got
}

// numbers returns first, first+1, and so on, without end.
func numbers(first, end int) (list []int) {
	for i := first; i < end; i++ {
		list = append(list, i)
	}
	return list
}

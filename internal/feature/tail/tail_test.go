package tail_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// tailer follows a tail from position to position.
type tailer struct {
	*fixture
	filter   inbox.Filter
	position string
}

func (f *fixture) tail(t *testing.T, filter inbox.Filter, since time.Time) *tailer {
	t.Helper()
	position, err := f.TailFrom(t.Context(), since)
	if err != nil {
		t.Fatal(err)
	}
	return &tailer{f, filter, position}
}

func tell(e inbox.TailEvent) string {
	if m := e.Message; m != nil {
		return fmt.Sprintf("%s %s", m.MessageID, m.Status)
	}
	d := e.Delivery
	return fmt.Sprintf("%s %s %s %d/%d", d.MessageID, d.Handler, d.Status, d.RetryCount, d.MaxRetryCount)
}

// next returns the new events.
func (l *tailer) next(t *testing.T) (events []string) {
	t.Helper()
	for more := true; more; {
		page, err := l.Tail(t.Context(), l.filter, l.position)
		if err != nil {
			t.Fatalf("Tail = %v", err)
		}
		for _, e := range page.Events {
			events = append(events, tell(e))
		}
		l.position = page.Next
		more = page.More
	}
	return events
}

func (l *tailer) want(t *testing.T, want ...string) {
	t.Helper()
	if got := l.next(t); !slices.Equal(got, want) {
		t.Errorf("the tail tells %q, want %q", got, want)
	}
}

// TestTail checks that the events of two messages are reported once, and which events each filter passes.
func TestTail(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("before"))
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	tails := map[string]*tailer{}
	for name, filter := range map[string]inbox.Filter{
		"all": {}, "parked": {Status: inbox.ManualRequired}, "type": {MessageType: "unpaid"},
		"source":  {SourceID: f.SourceID + 1},
		"handler": {HandlerID: f.HandlerID + 1}, "handler and status": {HandlerID: f.HandlerID, Status: inbox.Done},
	} {
		tails[name] = f.tail(t, filter, time.Time{})
	}
	all := tails["all"]
	all.want(t)

	unrouted := f.NewMessage("unrouted")
	unrouted.Routes = nil
	unrouted.MessageType = "unpaid"
	f.MustInsert(t, f.NewMessage("first"), unrouted)
	all.want(t, "first PENDING", "unrouted UNROUTED")
	all.want(t)
	claim := f.MustClaim(t, 1)[0]
	f.MustRecord(t, storetest.Failed(claim))
	all.want(t, "first books FAILED 1/2")
	f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
	claim = f.Park(t)
	all.want(t, "first books MANUAL_REQUIRED 1/2")
	if _, err := f.Retry(t.Context(), storetest.Operator, claim.DeliveryID, claim.ClaimSeq); err != nil {
		t.Fatal(err)
	}
	all.want(t)
	f.MustRecord(t, storetest.Failed(f.MustClaim(t, 1)[0]))
	f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	all.want(t, "first books FAILED 1/2", "first books DONE 1/2") // the failure's delivery has moved on

	// Tails that first poll now get only the final state.
	tails["parked"].want(t)
	tails["type"].want(t, "unrouted UNROUTED")
	tails["source"].want(t)
	tails["handler"].want(t)
	tails["handler and status"].want(t, "first DONE", "first books DONE 1/2")

	since := f.tail(t, inbox.Filter{}, time.Now().Add(-time.Hour))
	if got := since.next(t); len(got) != 8 || got[0] != "before DONE" {
		t.Errorf("since an hour ago: %q", got)
	}
	since.want(t)
	m, err := f.Message(t.Context(), claim.Message)
	if err != nil {
		t.Fatal(err)
	}
	if got := f.tail(t, inbox.Filter{}, m.ReceivedAt).next(t); len(got) != 6 || got[0] != "first DONE" {
		t.Errorf("since the first: %q", got)
	}

	for _, position := range []string{
		"", "{}", all.position[1:], `{"v":{"s":"9:3:"}}`, `{"v":{"s":"999999999999:999999999999:"}}`,
		`{"v":{"s":"3:3:"},"d":{"u":{"s":"3:3:"},"k":3}}`,
	} {
		if _, err := f.Tail(t.Context(), inbox.Filter{}, position); !errors.Is(err, inbox.ErrRefused) {
			t.Errorf("Tail(%q) = %v, want ErrRefused", position, err)
		}
	}
}

// TestTailAfterTheClockWasSetBack: marks that are in the future after a clock change hide no events.
func TestTailAfterTheClockWasSetBack(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	tail := f.tail(t, inbox.Filter{}, time.Time{})
	tail.want(t)
	var position map[string]map[string]any
	if err := json.Unmarshal([]byte(tail.position), &position); err != nil {
		t.Fatal(err)
	}
	for _, mark := range []string{"m", "y"} {
		position["v"][mark].(map[string]any)["t"] = time.Now().Add(time.Hour)
	}
	text, err := json.Marshal(position)
	if err != nil {
		t.Fatal(err)
	}
	tail.position = string(text)
	f.MustInsert(t, f.NewMessage("first"))
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	tail.want(t, "first DONE", "first books DONE 0/2")
	f.MustInsert(t, f.NewMessage("second"))
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	tail.want(t, "second DONE", "second books DONE 0/2")
}

// TestTailPages: events that exceed one poll are returned in pages, and a client that disconnects between pages
// resumes at the same position.
func TestTailPages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	tail := f.tail(t, inbox.Filter{}, time.Time{})
	const n = 4500
	f.Exec(t, `
INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, content_type, headers, body)
SELECT nextval('inbox_message_id'), now(), $1, 'm' || i, 'paid', '', '', '' FROM generate_series(1, $2) AS i`,
		f.SourceID, n)
	f.Exec(t, `
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, result)
SELECT id, $1, source_id, received_at, now(), 'DONE' FROM inbox_message`, f.HandlerID)
	pages := 0
	seen := make(map[string]int)
	for more := true; more; pages++ {
		page, err := f.Tail(t.Context(), inbox.Filter{}, tail.position)
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Events) > n {
			t.Fatalf("a page has %d events", len(page.Events))
		}
		tail.position = page.Next
		more = page.More
		if pages%2 == 1 && len(page.Events) > 100 {
			page.Events = page.Events[:100]
			tail.position = page.Events[99].After
			more = true
		}
		for _, e := range page.Events {
			seen[tell(e)]++
		}
	}
	for event, times := range seen {
		if times != 1 {
			t.Errorf("%s is told %d times", event, times)
		}
	}
	if len(seen) != 2*n || pages < 4 {
		t.Errorf("%d pages tell %d events, want %d", pages, len(seen), 2*n)
	}
}

// storeIn stores a message in the caller's transaction.
func (f *fixture) storeIn(ctx context.Context, tx pgx.Tx, id string) error {
	_, err := tx.Exec(ctx, `
INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, content_type, headers, body)
VALUES (nextval('inbox_message_id'), now(), $1, $2, 'paid', '', '', '')`, f.SourceID, id)
	return err
}

// TestTailOfLateCommits: short and long transactions stay open while later ones commit. Their events are reported when
// they commit.
func TestTailOfLateCommits(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	begin := func(store string) pgx.Tx {
		t.Helper()
		conn, err := pgx.ConnectConfig(t.Context(), f.Pool.Config().ConnConfig) // more than the pool has
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close(context.Background()) })
		tx, err := conn.Begin(t.Context())
		if err == nil && store != "" {
			err = f.storeIn(t.Context(), tx, store)
		}
		if err != nil {
			t.Fatal(err)
		}
		return tx
	}
	commit := func(tx pgx.Tx, store string) {
		t.Helper()
		var err error
		if store != "" {
			err = f.storeIn(t.Context(), tx, store)
		}
		if err := errors.Join(err, tx.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
	}
	early := begin("before the tail")
	tail := f.tail(t, inbox.Filter{}, time.Time{})
	short := begin("short")
	long := begin("long")
	idle := begin("")
	undone := begin("undone")
	f.MustInsert(t, f.NewMessage("first"))
	tail.want(t, "first PENDING")
	tail.want(t)
	commit(short, "")
	tail.want(t, "short DONE")

	// Marks are up to two seconds old. Wait until they have passed the open transactions.
	for began := time.Now(); time.Since(began) < 3500*time.Millisecond; time.Sleep(100 * time.Millisecond) {
		tail.want(t)
	}
	f.MustInsert(t, f.NewMessage("second"))
	tail.want(t, "second PENDING")
	commit(long, "")
	tail.want(t, "long DONE")
	f.MustInsert(t, f.NewMessage("third"))
	commit(idle, "idle") // its time is old, its number is new
	commit(early, "")
	if err := undone.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	tail.want(t, "before the tail DONE", "third PENDING", "idle DONE")
	tail.want(t)
}

// followed returns the new events. About half the time, it reads only up to the position of another, new tail.
func (f *fixture) followed(ctx context.Context, tail *tailer) (inbox.TailPage, error) {
	if rand.N(2) == 0 {
		return f.Tail(ctx, inbox.Filter{}, tail.position)
	}
	other, err := f.TailFrom(ctx, time.Time{})
	if err != nil {
		return inbox.TailPage{}, err
	}
	return f.TailUntil(ctx, inbox.Filter{}, tail.position, other)
}

// TestTailUnderLoad: writers commit in any order, and readers disconnect after any event and resume from it. No reader
// misses an event or sees one twice.
func TestTailUnderLoad(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const writers, each, readers = 4, 60, 2 // no more writers than the pool has connections
	var tails []*tailer
	for range readers {
		tails = append(tails, f.tail(t, inbox.Filter{}, time.Time{}))
	}
	var writing, reading sync.WaitGroup
	var running atomic.Int32
	running.Store(writers)
	for w := range writers {
		writing.Go(func() {
			defer running.Add(-1)
			for n := range each {
				tx, err := f.Pool.Begin(t.Context())
				if err == nil {
					err = f.storeIn(t.Context(), tx, fmt.Sprintf("%d-%d", w, n))
				}
				if err != nil {
					t.Error(err)
					return
				}
				time.Sleep(rand.N(10 * time.Millisecond)) // other writers get ids and commit here
				if err := tx.Commit(t.Context()); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for _, tail := range tails {
		reading.Go(func() {
			seen := make(map[string]int)
			for quiet := 0; quiet < 2; {
				ended := running.Load() == 0
				page, err := f.followed(t.Context(), tail)
				if err != nil {
					t.Error(err)
					return
				}
				if n := len(page.Events); n > 0 && rand.N(2) == 0 {
					page.Events = page.Events[:1+rand.N(n)]
					page.Next = page.Events[len(page.Events)-1].After
				}
				tail.position = page.Next
				for _, e := range page.Events {
					seen[e.Message.MessageID]++
				}
				// The first empty page may have been the remainder of a truncated page.
				quiet++
				if !ended || len(page.Events) > 0 || page.More {
					quiet = 0
				}
			}
			var lost []string
			for w := range writers {
				for n := range each {
					if id := fmt.Sprintf("%d-%d", w, n); seen[id] != 1 {
						lost = append(lost, fmt.Sprintf("%s %d times", id, seen[id]))
					}
				}
			}
			if len(lost) > 0 {
				t.Errorf("of %d messages a reader saw %s", writers*each, strings.Join(lost, ", "))
			}
		})
	}
	writing.Wait()
	reading.Wait()
}

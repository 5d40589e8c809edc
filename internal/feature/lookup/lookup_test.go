package lookup_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/lookup"
	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

type fixture struct {
	*storetest.Fixture
	reader  *lookup.Reader
	indexer *lookup.Indexer
}

func newFixture(t *testing.T, keys ...string) *fixture {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	f := &fixture{Fixture: storetest.New(t), reader: &lookup.Reader{Catalog: catalog}}
	f.indexer = &lookup.Indexer{DB: lookup.NewDB(f.DB.Pool()), Sources: f.DB, Catalog: catalog}
	f.indexer.Snapshot = func() *inbox.Snapshot {
		sources, err := f.DB.Sources(t.Context())
		if err != nil {
			t.Error(err)
		}
		return &inbox.Snapshot{Sources: sources}
	}
	f.setKeys(t, keys...)
	return f
}

func (f *fixture) setKeys(t *testing.T, keys ...string) {
	t.Helper()
	f.Exec(t, `UPDATE source SET lookup_keys = $1 WHERE name = 'shop'`, append([]string{}, keys...))
	f.ReadVersion(t)
}

// order returns a message about an order of the customer ann, routed as ingest does it.
func (f *fixture) order(t *testing.T, id, order string) inbox.Message {
	t.Helper()
	source, err := f.Source(t.Context(), "shop")
	if err != nil {
		t.Fatal(err)
	}
	m := f.NewMessage(id)
	m.Body = fmt.Appendf(nil, `{"order": %s, "customer": "ann"}`, order)
	routes := m.Routes
	(&inbox.Snapshot{Sources: []*inbox.Source{source}, LookupValues: f.reader.Values}).Route(source, &m)
	m.Routes = routes
	return m
}

func (f *fixture) index(t *testing.T) lookup.Indexing {
	t.Helper()
	for advanced := true; advanced; {
		advanced, _ = f.indexer.Turn(t.Context())
	}
	done, err := f.indexer.DB.Indexing(t.Context(), f.SourceID)
	if err != nil || done.FinishedAt.IsZero() {
		t.Fatalf("Indexing = %+v, %v; want one that has finished", done, err)
	}
	return done
}

// want checks the provider's ids of the messages that a lookup finds, newest first.
func (f *fixture) want(t *testing.T, key, want string) {
	t.Helper()
	page, err := f.LookUp(t.Context(), nil, []string{inbox.StoredKey(key)}, inbox.DeliveryID{}, 10)
	var ids []string
	for _, m := range page.Items {
		ids = append(ids, m.MessageID)
	}
	if got := strings.Join(ids, " "); err != nil || got != want {
		t.Errorf("LookUp(%.20q) = %q, %v; want %q", key, got, err, want)
	}
}

func (f *fixture) wantValues(t *testing.T, want ...string) {
	t.Helper()
	if got := f.Texts(t, `SELECT value FROM lookup_value ORDER BY 1`); !slices.Equal(got, want) {
		t.Errorf("the stored values are %q, want %q", got, want)
	}
}

func TestValuesAreStoredWithTheirMessage(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "{json:order}", "{json:customer}")
	long := strings.Repeat("x", 9000)
	f.MustInsert(t, f.order(t, "number", "123"), f.order(t, "long", `"`+long+`"`), f.order(t, "nul", `"a\u0000b"`),
		f.order(t, "invalid", "\"\xff\""), f.order(t, "null", "null"), f.order(t, "same", `"ann"`))
	keyed := f.order(t, "keyed", `"123"`)
	keyed.BizKey = "paid" // takes the other statement
	f.MustInsert(t, keyed, f.order(t, "number", "124"))

	f.want(t, "123", "keyed number")
	f.want(t, "124", "") // of a duplicate
	f.want(t, long, "long")
	f.want(t, "a\x00b", "nul")
	f.want(t, "ann", "keyed same null invalid nul long number")
	others := &inbox.Reach{Sources: []int64{}}
	if page, _ := f.LookUp(t.Context(), others, []string{"123"}, inbox.DeliveryID{}, 5); page.Items != nil {
		t.Errorf("a token for other sources finds %d messages", len(page.Items))
	}
}

func TestAcceptedRequestIsFoundUnderItsReservedNumber(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "{json:order}")
	request := f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", ReceivedAt: time.Now()})
	stored, err := f.Accept(t.Context(), storetest.Operator, f.Version, request, []inbox.Message{f.order(t, "a", "123")})
	if err != nil || stored[0].ID != request {
		t.Fatalf("Accept = %+v, %v; want the number %d", stored, err, request)
	}
	f.want(t, "123", "a")
}

func TestStoredMessagesFollowTheKeys(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	batch := []inbox.Message{f.order(t, "old", "123"), f.order(t, "erased", "124")}
	for i := range 1200 { // more than one step
		batch = append(batch, f.NewMessage(fmt.Sprint("other ", i)))
	}
	erased := f.MustInsert(t, batch...)[1].ID
	f.wantValues(t)
	f.Exec(t, `INSERT INTO erased_message (id) VALUES ($1)`, erased) // as if a step had read the body just before

	f.setKeys(t, "{json:customer}")
	_, _ = f.indexer.Turn(t.Context())
	f.setKeys(t, "{json:order}") // while it runs
	if done := f.index(t); done.Examined != 1202 || done.WithValues != 2 || done.Reached.IsZero() {
		t.Errorf("the indexing is %+v, want 1202 messages, 2 with values", done)
	}
	f.wantValues(t, "123")
	f.want(t, "123", "old")

	f.setKeys(t, "{json:customer}")
	f.index(t)
	f.wantValues(t, "ann")
	f.setKeys(t)
	f.index(t)
	f.wantValues(t)
}

// TestIndexingWaitsForInserts: an insert that began before the keys changed has no values, and commits later.
func TestIndexingWaitsForInserts(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	blocker, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = blocker.Rollback(t.Context()) }()
	_, err = blocker.Exec(t.Context(), `
INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash) VALUES ($1, 'slow', 0, now(), $2)`,
		f.SourceID, make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	batch := []inbox.Message{f.order(t, "slow", "123")}
	version := f.Version
	inserted := make(chan error)
	go func() {
		_, err := f.Insert(t.Context(), version, batch)
		inserted <- err
	}()
	f.AwaitBlocked(t)
	f.setKeys(t, "{json:order}")
	short, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if advanced, _ := f.indexer.Turn(short); advanced {
		t.Error("the indexing has advanced while an insert with the former keys was in flight")
	}
	_ = blocker.Rollback(t.Context())
	if err := <-inserted; err != nil {
		t.Fatal(err)
	}
	f.index(t)
	f.want(t, "123", "slow")
}

func TestErasureRemovesValues(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "{json:order}")
	stored := f.MustInsert(t, f.order(t, "a", "1"), f.order(t, "b", "2"), f.order(t, "c", "3"))
	if _, err := f.EraseMessage(t.Context(), storetest.Operator, stored[0].ID, true, nil); err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `INSERT INTO erased_message (id) VALUES ($1)`, stored[1].ID) // an earlier release does no more than this
	f.wantValues(t, "3")
}

func TestValuesExpireAndReturnFromTheArchive(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "{json:order}")
	f.index(t)
	f.MustInsert(t, f.order(t, "done", "1"), f.order(t, "parked", "2"))
	claims := f.MustClaim(t, 2)
	f.MustRecord(t, storetest.Done(claims[0]), storetest.Permanent(claims[1]))
	f.Age(t, 40)
	_, archived := f.ExportOldestDay(t)
	f.Retain(t)
	f.MustSweep(t, retention.SweptLookup, 1)
	f.wantValues(t, "2")

	if _, err := f.Restore(t.Context(), archived, time.Hour); err != nil {
		t.Fatal(err)
	}
	if done := f.index(t); done.Examined != 1 {
		t.Errorf("the restore had %d messages indexed, want only its own", done.Examined)
	}
	f.want(t, "1", "done")
}

package quarantine_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func (f *fixture) reasons(t *testing.T) map[string]int {
	t.Helper()
	list, err := f.ListQuarantine(t.Context(), inbox.QuarantineFilter{}, 0, 1000)
	if err != nil {
		t.Fatal(err)
	}
	reasons := make(map[string]int)
	for _, q := range list {
		reasons[q.RefusedFor]++
	}
	return reasons
}

// TestTrimQuarantine: the quarantine stays within its limits, and a flood for one reason doesn't evict requests that
// were refused for another.
func TestTrimQuarantine(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	trim := func(limits inbox.QuarantineLimits, want map[string]int) {
		t.Helper()
		if err := f.TrimQuarantine(t.Context(), []int64{f.SourceID}, limits); err != nil {
			t.Fatal(err)
		}
		if got := f.reasons(t); !maps.Equal(got, want) {
			t.Errorf("with %+v there are %v, want %v", limits, got, want)
		}
	}
	for range 3 {
		f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "no_message_id", Body: []byte("small")})
	}
	flood := make([]inbox.Quarantined, 40)
	for i := range flood {
		flood[i] = inbox.Quarantined{SourceID: f.SourceID, RefusedFor: "signature_mismatch", Body: make([]byte, 1000)}
	}
	if err := f.Quarantine(t.Context(), flood); err != nil {
		t.Fatal(err)
	}
	newest := f.Value(t, `SELECT max(id) FROM quarantine`)
	wide := inbox.QuarantineLimits{Count: 30, Bytes: 1 << 20, Age: time.Hour}
	trim(wide, map[string]int{"no_message_id": 3, "signature_mismatch": 27})
	if n := f.Value(t,
		`SELECT max(id) - min(id) + 1 FROM quarantine WHERE refused_for = 'signature_mismatch'`); n != 27 ||
		newest != f.Value(t, `SELECT max(id) FROM quarantine`) {
		t.Error("it is not the newest that are left")
	}
	trim(inbox.QuarantineLimits{Count: 30, Bytes: 10_000, Age: time.Hour}, map[string]int{
		"no_message_id": 3, "signature_mismatch": 9,
	})
	f.Exec(t,
		`UPDATE quarantine SET received_at = received_at - interval '2 hours' WHERE refused_for = 'no_message_id'`)
	trim(wide, map[string]int{"signature_mismatch": 9})

	// A queue's messages are outside the limits, and a disabled source's requests have the limits to themselves.
	for range 3 {
		f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "no_message_id", Held: true})
		f.MustQuarantine(t, inbox.Quarantined{RefusedFor: inbox.SourceDisabled})
	}
	two := inbox.QuarantineLimits{Count: 2, Bytes: 1 << 20, Age: time.Hour}
	trim(two, map[string]int{"signature_mismatch": 2, inbox.SourceDisabled: 2, "no_message_id": 3})
	f.Exec(t, `UPDATE quarantine SET received_at = received_at - interval '2 hours'`)
	trim(two, map[string]int{"no_message_id": 3})
}

// TestDifferentBodiesFollowRetention: an acknowledged request stays for its source's message_days, and no longer.
func TestDifferentBodiesFollowRetention(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	tight := inbox.QuarantineLimits{Count: 1, Bytes: 1, Age: time.Hour}
	wide := inbox.QuarantineLimits{Count: 100, Bytes: 1 << 20, Age: 1000 * day}
	for name, test := range map[string]struct {
		days   int
		limits inbox.QuarantineLimits
		want   int
	}{
		"longer than the limits":  {30, tight, 3},
		"shorter than the limits": {2, wide, 1},
		"forever":                 {0, tight, 4},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.Exec(t, `UPDATE source SET message_days = $1, outcome_days = 0, key_days = 0`, test.days)
			for _, age := range []time.Duration{31 * day, 29 * day, 8 * day, day} {
				f.MustQuarantine(t, inbox.Quarantined{RefusedFor: inbox.DifferentBody, Body: []byte("{}"), Waited: age})
			}
			f.MustQuarantine(t, inbox.Quarantined{RefusedFor: inbox.DifferentBody, Held: true, Waited: 31 * day})

			if err := f.TrimQuarantine(t.Context(), []int64{f.SourceID}, test.limits); err != nil {
				t.Fatal(err)
			}
			if got := f.reasons(t)[inbox.DifferentBody]; got != test.want+1 {
				t.Errorf("%d are left, want %d and the queue's message", got, test.want)
			}
		})
	}
}

// TestDifferentBodiesHideNothing: however many there are, refused requests still expire and are counted.
func TestDifferentBodiesHideNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	flood := func() {
		f.Exec(t, `
INSERT INTO quarantine (id, numbers, source_id, received_at, refused_for, client, method, query, headers, body)
SELECT nextval('inbox_message_id'), '{}', $1, now(), 'different_body', '', 'POST', '', '', ''
FROM generate_series(1, 20000)`, f.SourceID)
	}
	flood()
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Waited: 2 * time.Hour})
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "no_message_id"})
	flood()

	if err := f.TrimQuarantine(t.Context(), nil, inbox.QuarantineLimits{Age: time.Hour}); err != nil {
		t.Fatal(err)
	}
	reasons, err := f.RefusalReasons(t.Context(), inbox.QuarantineFilter{})
	if err != nil {
		t.Fatal(err)
	}
	got := make(map[string]inbox.Count)
	for _, r := range reasons {
		got[r.RefusedFor] = r.Count
	}
	want := map[string]inbox.Count{inbox.DifferentBody: {N: 20000, AtLeast: true}, "no_message_id": {N: 1}}
	if !maps.Equal(got, want) {
		t.Errorf("RefusalReasons = %v, want %v", got, want)
	}
}

// TestAcceptIsOneTransaction: storing the messages and deleting the request is atomic, even with concurrent callers.
func TestAcceptIsOneTransaction(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	id := f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Items: 3, Waited: 50 * time.Hour})
	stored := f.MustInsert(t, f.NewMessage("two"), f.NewMessage("later"))
	messages := []inbox.Message{f.Keyed("one", "order 1"), f.NewMessage("two"), f.Keyed("three", "order 1")}

	f.Exec(t, `ALTER TABLE audit ADD CONSTRAINT fails CHECK (action <> 'quarantine.accept')`) // the last statement
	if _, err := f.Accept(t.Context(), storetest.Operator, f.Version, id, messages); !errors.Is(err, inbox.ErrRefused) {
		t.Fatalf("Accept = %v, want %v", err, inbox.ErrRefused)
	}
	if _, err := f.Accept(t.Context(), storetest.Operator, f.Version-1, id,
		messages); !errors.Is(err, inbox.ErrStaleSnapshot) {
		t.Fatalf("Accept = %v, want %v", err, inbox.ErrStaleSnapshot)
	}
	if n := f.Value(t,
		`SELECT (SELECT count(*) FROM inbox_message) * 10 + (SELECT count(*) FROM quarantine)`); n != 21 {
		t.Fatalf("after a failure there are %d messages and %d requests, want 2 and 1", n/10, n%10)
	}
	f.Exec(t, `ALTER TABLE audit DROP CONSTRAINT fails`)

	var (
		wg      sync.WaitGroup
		mu      sync.Mutex
		winners [][]inbox.Stored
	)
	for range 8 {
		wg.Go(func() {
			got, err := f.Accept(t.Context(), storetest.Operator, f.Version, id, messages)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				winners = append(winners, got)
			} else if !errors.Is(err, inbox.ErrNotFound) {
				t.Errorf("Accept = %v, want %v", err, inbox.ErrNotFound)
			}
		})
	}
	wg.Wait()
	want := []inbox.Stored{{ID: id}, {ID: stored[0].ID, Duplicate: true}, {ID: id + 2, DupOf: id}}
	if len(winners) != 1 || !slices.Equal(winners[0], want) {
		t.Fatalf("accepted %+v, want %+v once", winners, want)
	}
	if n := f.Value(t, `SELECT id FROM inbox_biz_key JOIN inbox_message USING (id, received_at)`); n != id {
		t.Errorf("the business key is message %d's, want %d's", n, id)
	}
	// By number and by time, the accepted messages precede the message that arrived later.
	page, err := f.ListMessages(t.Context(), inbox.Filter{To: time.Now().Add(-25 * time.Hour)}, inbox.DeliveryID{}, 10)
	if err != nil || len(page.Items) != 2 || page.Items[0].MessageID != "three" || page.Items[1].MessageID != "one" {
		t.Errorf("the backdated messages are %+v, %v", page.Items, err)
	}
	if claims := f.MustClaim(t, 10); len(claims) != 3 {
		t.Errorf("%d deliveries are claimed, want 3", len(claims))
	}
	f.CheckClean(t)
}

// TestAcceptOfAKnownID: a request leaves the quarantine only if its body is somewhere else afterwards.
func TestAcceptOfAKnownID(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	first := f.NewMessage("evt_1")
	f.MustInsert(t, first)
	other := f.NewMessage("another event")
	other.MessageID = first.MessageID

	refused := func(m inbox.Message) int64 {
		return f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Body: m.Body, Items: 1})
	}
	accept := func(step string, id int64, m inbox.Message, messages int64, waiting map[string]int) {
		t.Helper()
		if _, err := f.Accept(t.Context(), storetest.Operator, f.Version, id, []inbox.Message{m}); err != nil {
			t.Fatalf("%s: %v", step, err)
		}
		stored := f.Value(t, `SELECT count(*) FROM inbox_message`)
		if got := f.reasons(t); stored != messages || !maps.Equal(got, waiting) {
			t.Fatalf("%s: %d messages and the requests %v, want %d and %v", step, stored, got, messages, waiting)
		}
	}

	different := map[string]int{inbox.DifferentBody: 1}
	accept("the same body", refused(first), first, 1, nil)
	kept := refused(other)
	accept("another body", kept, other, 1, different)
	accept("its repeat", refused(other), other, 1, different)
	accept("the operator's decision", kept, other, 2, nil)
	accept("a repeat after that", refused(other), other, 2, nil)
}

// TestQuarantineIsSealed: request heads are encrypted, are re-encrypted with a new key, and are omitted if there is no
// key.
func TestQuarantineIsSealed(t *testing.T) {
	t.Parallel()
	entries := make([]string, 2)
	for i := range entries {
		entries[i], _ = seal.NewKey(fmt.Sprint("key-", i))
	}
	url := pgtest.New(t).URL
	open := func(keys string) *postgres.DB {
		t.Helper()
		ring, err := seal.Parse(keys)
		if err != nil {
			t.Fatal(err)
		}
		db, err := postgres.Open(t.Context(), url, 2, postgres.WithSecrets(postgres.Secrets{Keys: ring}))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(db.Close)
		return db
	}
	heads := func(db *postgres.DB) (heads []string) {
		t.Helper()
		list, err := db.ListQuarantine(t.Context(), inbox.QuarantineFilter{}, 0, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, q := range list {
			full, err := db.Quarantined(t.Context(), q.ID)
			if err != nil {
				t.Fatal(err)
			}
			heads = append(heads, string(full.Head))
		}
		return heads
	}
	old := open(entries[0])
	for _, db := range []*postgres.DB{old, open("")} {
		if err := db.Quarantine(t.Context(), []inbox.Quarantined{{SourceID: 1, Head: []byte("a token")}}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := open(entries[1]+","+entries[0]).Rekey(t.Context(), storetest.Operator); err != nil {
		t.Fatal(err)
	}
	if got := heads(open(entries[1])); !slices.Equal(got, []string{"", "a token"}) {
		t.Errorf("the new key opens %q", got)
	}
	if got := heads(old); !slices.Equal(got, []string{"", ""}) {
		t.Errorf("the old key opens %q", got)
	}
}

// TestSourceStats: counts from several instances add up, and counts from before the window are dropped. A source
// doesn't appear silent when the instance that ingested its last message died before reporting it.
func TestSourceStats(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Exec(t, `UPDATE source SET created_at = now() - interval '1 day', silent_after = '1 hour'`)
	f.ReadVersion(t)
	check := func(accepted, refused int64, silent bool) inbox.SourceStats {
		t.Helper()
		list, err := f.SourceStats(t.Context(), nil)
		if err != nil || len(list) != 1 {
			t.Fatalf("SourceStats = %+v, %v", list, err)
		}
		if s := list[0]; s.Accepted != accepted || s.Refused != refused || s.Silent() != silent {
			t.Errorf("the source has %+v, silent %t; want %d accepted, %d refused, silent %t", s, s.Silent(), accepted,
				refused, silent)
		}
		return list[0]
	}
	count := func(accepted, refused int64) {
		t.Helper()
		if err := f.CountRequests(t.Context(), []inbox.Traffic{
			{SourceID: f.SourceID, Accepted: accepted, Refused: refused},
		}); err != nil {
			t.Fatal(err)
		}
	}
	if s := check(0, 0, true); !s.LastAccepted.IsZero() || s.Quiet < 24*time.Hour {
		t.Errorf("a source that was never heard is %+v", s)
	}
	f.MustInsert(t, f.NewMessage("unverified.1"))
	if s := check(0, 0, true); !s.LastAccepted.IsZero() {
		t.Errorf("an unsigned notice counts as accepted, and so hides a wrong secret: %+v", s)
	}
	f.MustInsert(t, f.NewMessage("one"))
	if s := check(0, 0, false); s.LastAccepted.IsZero() || s.Quiet > time.Minute {
		t.Errorf("a source whose message wasn't counted is %+v", s)
	}
	count(3, 1)
	count(0, 4)
	check(3, 5, false)
	// The clock wraps around all slots once.
	f.Exec(t, `UPDATE source_traffic SET minute = minute - interval '16 minutes'`)
	check(0, 0, false)
	count(0, 2)
	if s := check(0, 2, false); s.LastAccepted.IsZero() {
		t.Error("when a request was last accepted is forgotten with its minute")
	}
	f.Exec(t, `UPDATE source SET enabled = false`)
	if list, err := f.SourceStats(t.Context(), nil); err != nil || len(list) != 0 {
		t.Errorf("a disabled source is told of: %+v, %v", list, err)
	}
}

// TestRefusalReasons: each source has its own share of the counters, so a flood at one source doesn't hide another's.
func TestRefusalReasons(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.Value(t, `INSERT INTO source (name, provider) VALUES ('other', 'none') RETURNING id`)
	f.Exec(t, `
INSERT INTO quarantine (id, numbers, source_id, received_at, refused_for, client, method, query, headers, body)
SELECT -n, '{}', $1, now(), 'no_signature', '', '', '', '', '' FROM generate_series(1, 20001) AS n`, f.SourceID)
	f.MustQuarantine(t, inbox.Quarantined{SourceID: other, RefusedFor: "signature_mismatch"})
	latest := f.MustQuarantine(t, inbox.Quarantined{SourceID: other, RefusedFor: "signature_mismatch"})
	f.MustQuarantine(t, inbox.Quarantined{SourceID: other, RefusedFor: "no_message_id"})

	told := func(source int64, within *inbox.Reach) (lines []string) {
		t.Helper()
		reasons, err := f.RefusalReasons(t.Context(), inbox.QuarantineFilter{SourceID: source, Within: within})
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range reasons {
			lines = append(lines, fmt.Sprintf("%s %s %d %t", r.Source, r.RefusedFor, r.Count.N, r.Count.AtLeast))
			if r.RefusedFor == "signature_mismatch" && r.Latest != latest {
				t.Errorf("the latest is %d, want %d", r.Latest, latest)
			}
		}
		return lines
	}
	rest := []string{"other signature_mismatch 2 false", "other no_message_id 1 false"}
	if got := told(0, nil); len(got) != 3 || !strings.HasSuffix(got[0], " true") || !slices.Equal(got[1:], rest) {
		t.Errorf("the reasons are %q, want a count that stopped, and %q", got, rest)
	}
	for what, got := range map[string][]string{
		"of one source": told(other, nil), "within reach": told(0, &inbox.Reach{Sources: []int64{other}}),
	} {
		if !slices.Equal(got, rest) {
			t.Errorf("%s they are %q, want %q", what, got, rest)
		}
	}
}

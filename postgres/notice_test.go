package postgres_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
)

// subscribe registers a handler of inboxd's own messages.
func (f *fixture) subscribe(t *testing.T, types ...string) *inbox.Handler {
	t.Helper()
	h := &inbox.Handler{
		Name: "pager", URL: "http://127.0.0.1:1", Sources: []string{inbox.OwnSource}, MessageTypes: types, Secrets: []inbox.Secret{"whsec_c2VjcmV0"},
		Concurrency: 1, Timeout: time.Second, Backoff: inbox.Backoff{Base: time.Second, Cap: time.Second},
	}
	if err := f.CreateHandler(t.Context(), operator, h); err != nil {
		t.Fatal(err)
	}
	if err := f.Snapshots().Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.readVersion(t)
	return h
}

// notices returns the notices that inboxd has emitted, oldest first.
func (f *fixture) notices(t *testing.T) []inbox.Notice {
	t.Helper()
	rows, _ := f.pool.Query(t.Context(), `SELECT body FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id WHERE s.name = 'inboxd' ORDER BY m.id`)
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (n inbox.Notice, err error) {
		var body []byte
		if err = row.Scan(&body); err == nil {
			err = json.Unmarshal(body, &n)
		}
		return n, err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// TestParkedIsAnnounced: two handlers fail together, and each gets a notice. A parked notice gets none, because that
// would loop forever.
func TestParkedIsAnnounced(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	shop := f.addHandler(t, "shop") // this one and books subscribe to "*"
	f.readVersion(t)
	both := f.message("both")
	both.Routes = append(both.Routes, inbox.Route{HandlerID: shop})
	f.insert(t, both, f.message("one"))
	claimAll := func(handlers ...int64) (claims []inbox.Claim) {
		t.Helper()
		for _, h := range handlers {
			got, _, err := f.Claim(t.Context(), owner, newToken(), []inbox.Want{{HandlerID: h, Free: 10, Lease: lease}})
			if err != nil {
				t.Fatal(err)
			}
			claims = append(claims, got...)
		}
		return claims
	}
	claims := claimAll(f.handler, shop)
	pager := f.subscribe(t, "delivery.*")

	results := []inbox.Result{permanent(claims[0]), permanent(claims[1]), permanent(claims[2])}
	f.record(t, results...)
	told := f.notices(t)
	if len(told) != 2 || told[0].Handler != "books" || len(told[0].Deliveries) != 2 || told[1].Handler != "shop" ||
		!slices.Equal(told[1].Deliveries, []string{claims[2].String()}) || !strings.Contains(told[1].Text, "answered 500") || told[1].At.IsZero() {
		t.Fatalf("told %+v, want of two deliveries to books and one to shop", told)
	}
	if f.record(t, results...); len(f.notices(t)) != 2 {
		t.Error("what was recorded already was told again")
	}

	own := claimAll(f.handler, shop, pager.ID)
	if len(own) != 2 || own[0].Handler != pager.ID {
		t.Fatalf("the notices are at %+v, want both at the pager alone", own)
	}
	if got := f.record(t, permanent(own[0]), permanent(own[1])); got[0].Status != inbox.ManualRequired || len(f.notices(t)) != 2 {
		t.Errorf("the pager's own failure came to %+v and %d notices, want no more", got, len(f.notices(t)))
	}

	// A claim that expires on its last attempt also causes a notice.
	f.insert(t, f.message("two"))
	claim := f.setRetries(t, claimAll(f.handler)[0], 2)
	f.expire(t, claim)
	if _, err := f.Reclaim(t.Context(), owner, 10, func(int64, int) time.Duration { return 0 }); err != nil {
		t.Fatal(err)
	}
	if told := f.notices(t); len(told) != 3 || told[2].Deliveries[0] != claim.String() {
		t.Errorf("after an expired lease %+v is told", told)
	}
	f.checkClean(t)
}

// TestNoticesDontHinder: an operation succeeds even if its notice fails, and the failure is counted.
func TestNoticesDontHinder(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.subscribe(t, "*")
	f.insert(t, f.message("one"))
	f.exec(t, `ALTER TABLE inbox_message ADD CONSTRAINT fails CHECK (message_type <> 'delivery.parked')`)
	if got := f.record(t, permanent(f.claim(t, 1)[0])); got[0].Status != inbox.ManualRequired || f.LostNotices() != 1 {
		t.Errorf("recorded as %+v, with %d notices lost; want MANUAL_REQUIRED and 1", got, f.LostNotices())
	}
	for range 2 { // as the next leader does
		if err := f.Tell(t.Context(), inbox.Notice{ID: "source.silent/1", Type: inbox.NoticeSourceSilent}); err != nil {
			t.Fatal(err)
		}
	}
	if told := f.notices(t); len(told) != 1 {
		t.Errorf("told %+v, want the silent source once", told)
	}
	f.checkClean(t)
}

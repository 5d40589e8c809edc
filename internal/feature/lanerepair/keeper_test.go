package lanerepair_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/lanerepair"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

// fixture has a handler that blocks on parked deliveries, and a source whose rule a test can change.
type fixture struct {
	*storetest.Fixture
	*lanerepair.Keeper
	mover     *lanerepair.Mover
	snapshots *postgres.Snapshots
	log       strings.Builder
	sent      int
}

const (
	byShop     = "{header:X-WC-Webhook-Source}" // sourcekeys.PerTenant
	byCustomer = "{json:customer_id}"           // sourcekeys.Shared
)

func newFixture(t *testing.T, tenantKey string) *fixture {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	f := &fixture{Fixture: storetest.New(t)}
	postgres.WithSheets(catalog)(f.DB)
	postgres.WithTenants(func(_ *inbox.Source, m *inbox.Message) string { return string(m.Body) })(f.DB)
	f.snapshots = f.Snapshots()
	f.Keeper, f.mover = f.KeepLanes(zerolog.New(&f.log))
	f.KeepOrder(t, inbox.WhenParkedBlock)
	f.setTenantKey(t, tenantKey)
	return f
}

func (f *fixture) setTenantKey(t *testing.T, key string) {
	t.Helper()
	f.Exec(t, `UPDATE source SET provider = 'woocommerce', tenant_key = $1 WHERE id = $2`, key, f.SourceID)
	f.ReadVersion(t)
	if err := errors.Join(f.snapshots.Refresh(t.Context()), f.mover.Finish(t.Context())); err != nil {
		t.Fatal(err)
	}
}

// send stores a message with the key "k" for each tenant. They are numbered from 1.
func (f *fixture) send(t *testing.T, tenants ...string) {
	t.Helper()
	for _, tenant := range tenants {
		f.sent++
		m := f.Ordered(fmt.Sprint(f.sent), "k")
		m.Tenant, m.Body = tenant, []byte(tenant)
		f.MustInsert(t, m)
	}
}

// lead does what the leader does, and checks whether it logs a repair.
func (f *fixture) lead(t *testing.T, repairs bool) {
	t.Helper()
	if _, _, err := f.SweepLanes(t.Context(), inbox.Lane{}, 100); err != nil {
		t.Fatal(err)
	}
	if err := f.Repair(t.Context()); err != nil {
		t.Fatal(err)
	}
	if log := f.log.String(); strings.Contains(log, lanerepair.Repaired) != repairs {
		t.Errorf("the log is %q; want a repair: %t", log, repairs)
	}
	f.log.Reset()
}

// deliver accepts all that can be claimed. want has the numbers of each round of claims.
func (f *fixture) deliver(t *testing.T, want string) {
	t.Helper()
	got := ""
	for claims := f.MustClaim(t, 10); len(claims) > 0; claims = f.MustClaim(t, 10) {
		numbers := pg.Column(claims, func(c *inbox.Claim) int64 { return c.Message })
		slices.Sort(numbers)
		got += fmt.Sprint(numbers)
		f.MustRecord(t, storetest.DoneAll(claims)...)
	}
	if got != want {
		t.Errorf("the handler got %q, want %q", got, want)
	}
}

func (f *fixture) retry(t *testing.T, message int64) {
	t.Helper()
	seq := f.Value(t, `SELECT claim_seq FROM delivery WHERE id = $1`, message)
	id := inbox.DeliveryID{Message: message, Handler: f.HandlerID}
	if _, err := f.Retry(t.Context(), storetest.Operator, id, seq); err != nil {
		t.Fatal(err)
	}
}

const allWait = `UPDATE delivery SET status = 'WAITING', next_retry_time = 'infinity';`

func TestRepair(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]string{
		"no lane":             `DELETE FROM lane`,
		"no lane and no head": allWait + `DELETE FROM lane`,
		"a head that waits":   allWait,
		"an unknown head":     allWait + `UPDATE lane SET head = 99, next = 0`,
		"a null head":         allWait + `UPDATE lane SET head = NULL, next = 0`,
		"a bound too high":    `UPDATE lane SET next = 3`,
		"no key":              `UPDATE delivery SET ordering_key = NULL WHERE id = 2`,
		"all are due":         `UPDATE delivery SET status = 'PENDING', next_retry_time = now()`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, byShop)
			f.send(t, "a", "a", "a")
			f.lead(t, false)
			f.Exec(t, damage)
			f.lead(t, true)
			f.CheckClean(t)
			f.lead(t, false)
			f.deliver(t, "[1][2][3]")
			if n := f.Value(t, `SELECT count(*) FROM lane`); n != 0 {
				t.Errorf("%d lanes are left", n)
			}
		})
	}
}

func TestRepairParksWhatWasPassed(t *testing.T) {
	t.Parallel()
	f := newFixture(t, byShop)
	f.send(t, "a", "b")
	f.Exec(t, allWait+`DELETE FROM lane`)
	f.send(t, "a", "a")
	later := f.MustClaim(t, 10)
	f.lead(t, false) // the result of message 3 decides
	f.MustRecord(t, storetest.DoneAll(later)...)
	f.lead(t, true)
	f.CheckClean(t)
	f.deliver(t, "[2 4]")
	reasons := f.Texts(t, `SELECT error FROM attempt JOIN delivery USING (id) WHERE status = 'MANUAL_REQUIRED'`)
	if len(reasons) != 1 || !strings.Contains(reasons[0], "accepted the later message 3") {
		t.Errorf("the reasons of the parked deliveries are %q", reasons)
	}
	f.retry(t, 1)
	f.lead(t, false)
	f.deliver(t, "[1]")
	f.CheckClean(t)
}

func TestMoveKeepsOrderAndBackoff(t *testing.T) {
	t.Parallel()
	f := newFixture(t, byShop)
	f.send(t, "a", "b", "a", "", "b")
	f.Exec(t, `UPDATE delivery SET status = 'FAILED', claim_seq = 1, next_retry_time = now() + '1 h' WHERE id = 2`)
	f.setTenantKey(t, byCustomer)
	f.send(t, "a")
	f.CheckClean(t)
	f.deliver(t, "[1]")
	f.retry(t, 2)
	f.deliver(t, "[2][3][4][5][6]")
	f.lead(t, false)
}

func TestMoveWhileInFlight(t *testing.T) {
	t.Parallel()
	f := newFixture(t, byShop)
	f.send(t, "a", "b", "b", "a")
	claims := f.MustClaim(t, 10)
	f.setTenantKey(t, byCustomer) // one lane can't take both heads
	f.CheckClean(t)
	for _, c := range claims {
		f.deliver(t, "")
		f.MustRecord(t, storetest.Done(c))
		f.lead(t, false)
	}
	f.deliver(t, "[3][4]")
}

func TestParkedHeadBlocksOnlyItsTenantAfterMove(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "")
	f.send(t, "a", "b", "a", "")
	f.Exec(t, `UPDATE inbox_message SET tenant = NULL`)
	f.ParkAll(t)
	f.setTenantKey(t, byShop)
	f.send(t, "a", "b")
	f.deliver(t, "[2 4][6]")
	f.retry(t, 1)
	f.deliver(t, "[1][3][5]")
	f.lead(t, false)
}

func TestSkippedDeliveriesMoveToo(t *testing.T) {
	t.Parallel()
	for from, to := range map[string]string{"": byShop, byShop: byCustomer} {
		f := newFixture(t, from)
		f.KeepOrder(t, inbox.WhenParkedSkip)
		f.send(t, "a")
		f.ParkAll(t)
		f.setTenantKey(t, to)
		f.lead(t, false)
		f.retry(t, 1)
		f.send(t, "a")
		f.deliver(t, "[1][2]")
	}
}

func TestHandlerWaitsForSlowMove(t *testing.T) {
	t.Parallel()
	f := newFixture(t, byShop)
	f.send(t, "a", "b")
	unordered := f.AddHandler(t, "unordered")
	wantPaused := func(want bool) {
		t.Helper()
		err := f.snapshots.Refresh(t.Context())
		s := f.snapshots.Current()
		if err != nil || s.Handler(f.HandlerID).Paused != want || s.Handler(unordered).Paused {
			t.Fatalf("Refresh = %v; want the ordered handler, and no other, to be paused: %t", err, want)
		}
	}
	f.Exec(t, `UPDATE source SET tenant_key = $1`, byCustomer)
	err := pgx.BeginFunc(t.Context(), f.Fixture.Pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), `SELECT FROM lane FOR UPDATE`)
		wantPaused(true)
		return err
	})
	wantPaused(true)
	if err := errors.Join(err, f.mover.Finish(t.Context())); err != nil {
		t.Fatal(err)
	}
	wantPaused(false)
	f.deliver(t, "[1][2]")
}

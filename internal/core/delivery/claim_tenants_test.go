package delivery_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/feature/tenants"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// slowRate gives a token every 1,000 s, so that the time that a test takes doesn't matter.
const slowRate = 0.001

// sendAs stores n messages of a tenant. If assigned is false, their deliveries are from before the handler had a rate.
func (f *fixture) sendAs(t *testing.T, tenant string, n int, assigned bool) {
	t.Helper()
	before := f.Value(t, `SELECT count(*) FROM inbox_key`)
	batch := make([]inbox.Message, n)
	for i := range batch {
		batch[i] = f.NewMessage(fmt.Sprint(int(before) + i))
		batch[i].Tenant, batch[i].Routes[0].ByTenant = tenant, assigned
	}
	f.MustInsert(t, batch...)
}

// wantTenants claims once, with a burst of three, and compares the number of claims of each tenant.
func (f *fixture) wantTenants(t *testing.T, rate float64, free int, want map[string]int) []inbox.Claim {
	t.Helper()
	claims, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(), []inbox.Want{
		{HandlerID: f.HandlerID, Free: free, Lease: storetest.Lease, TenantRate: rate, TenantBurst: 3},
	})
	if err != nil {
		t.Fatal(err)
	}
	got := make(map[string]int)
	for _, c := range claims {
		got[f.Texts(t, fmt.Sprint(`SELECT coalesce(tenant, '') FROM inbox_message WHERE id = `, c.Message))[0]]++
	}
	if !maps.Equal(got, want) {
		t.Errorf("the claims by tenant are %v, want %v", got, want)
	}
	return claims
}

// TestTenantRate runs with few due deliveries, and with a burst that hides the other tenants.
func TestTenantRate(t *testing.T) {
	t.Parallel()
	for _, burst := range []int{100, 300} {
		t.Run(fmt.Sprint(burst), func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.sendAs(t, "loud", burst, true)
			f.sendAs(t, "quiet", 1, true)
			f.sendAs(t, "", 5, true)
			first := f.wantTenants(t, slowRate, 30, map[string]int{"loud": 3, "quiet": 1, "": 5})
			f.wantTenants(t, slowRate, 30, nil)

			// Retries count too, and a long pause gives no more than the burst.
			for _, c := range first[:4] {
				f.MustRecord(t, storetest.Failed(c))
			}
			f.Exec(t, `UPDATE delivery SET next_retry_time = now() - interval '1 day' WHERE status = 'FAILED'`)
			f.wantTenants(t, slowRate, 30, map[string]int{"quiet": 1})
			f.Exec(t, `UPDATE tenant_pace SET given_until = given_until - interval '1 year'`)
			f.wantTenants(t, slowRate, 30, map[string]int{"loud": 3})
			f.wantTenants(t, 1e6, 10, map[string]int{"loud": 10})

			store := tenants.NewDB(f.DB.Pool())
			waiting, err := store.ListWaiting(t.Context(), nil, f.HandlerID, 10)
			if err != nil || len(waiting) != 1 || waiting[0].Tenant != "loud" || waiting[0].Deliveries.N != int64(burst-13) {
				t.Errorf("the tenants that wait are %+v, %v", waiting, err)
			}
			h := &inbox.Handler{ID: f.HandlerID}
			stranger := &inbox.Reach{Sources: []int64{}}
			if seen, err := store.ListWaiting(t.Context(), stranger, h.ID, 10); err != nil || len(seen) > 0 {
				t.Errorf("another team sees the tenants %+v, %v", seen, err)
			}
			if err := store.Release(t.Context(), inbox.Actor{Within: stranger}, h, "loud"); !errors.Is(err, inbox.ErrNotFound) {
				t.Errorf("Release by another team = %v, want ErrNotFound", err)
			}
			if err := store.Release(t.Context(), inbox.Actor{Name: "ann"}, h, "loud"); err != nil {
				t.Fatal(err)
			}
			f.sendAs(t, "loud", 7, true)
			f.wantTenants(t, slowRate, 1000, map[string]int{"loud": burst - 13})
			f.wantTenants(t, slowRate, 1000, nil)
			f.CheckClean(t)
		})
	}
}

// TestTenantsTakeTurns: a handler that is slower than its tenants' rates serves each in turn, however much they have.
func TestTenantsTakeTurns(t *testing.T) {
	t.Parallel()
	for _, burst := range []int{10, 200} {
		f := newFixture(t)
		f.sendAs(t, "a", burst, true)
		f.sendAs(t, "b", burst, true)
		f.sendAs(t, "c", 1, true)
		for _, next := range []string{"a", "b", "c", "a", "b", "a"} {
			f.wantTenants(t, 1e6, 1, map[string]int{next: 1})
		}
	}
}

// TestRateAppliesToAnEarlierBacklog: an operator sets the rate during a burst.
func TestRateAppliesToAnEarlierBacklog(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.sendAs(t, "loud", 600, false)
	f.sendAs(t, "quiet", 1, false)
	f.wantTenants(t, slowRate, 30, map[string]int{"loud": 3})
	f.Exec(t, `UPDATE handler SET tenant_rate = $1, tenant_burst = 3`, slowRate)
	upkeep := &tenants.Upkeep{DB: tenants.NewDB(f.DB.Pool()), Snapshot: func() *inbox.Snapshot {
		return &inbox.Snapshot{Handlers: []*inbox.Handler{{ID: f.HandlerID, TenantRate: slowRate}}}
	}}
	f.Exec(t, `INSERT INTO tenant_pace VALUES ($1, 'gone', now() - interval '1 day', 1)`, f.HandlerID)
	if _, err := upkeep.Turn(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.wantTenants(t, slowRate, 30, map[string]int{"quiet": 1})
	if n := f.Value(t, `SELECT count(*) FROM tenant_pace WHERE tenant = 'gone'`); n != 0 {
		t.Error("a full bucket is kept")
	}
}

// TestClaimOfTenantsAfterAnalyze: statistics from a burst say that all deliveries have one tenant. The claim for
// another tenant still doesn't read the burst.
func TestClaimOfTenantsAfterAnalyze(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.sendAs(t, "a-shop-that-imports-its-catalogue.example.com", 3000, true)
	f.Exec(t, `ANALYZE delivery`)
	f.sendAs(t, "quiet", 1, true)
	rows, _ := f.Pool.Query(t.Context(), `EXPLAIN `+delivery.ClaimOfTenants, pgx.QueryExecModeCacheDescribe,
		pgx.StrictNamedArgs{
			"handler": f.HandlerID, "tenants": []string{"quiet"}, "free": 10, "rate": 5.0, "burst": 5,
			"lease": storetest.Lease, "owner": storetest.Owner, "token": pgtype.UUID{Bytes: storetest.NewToken(), Valid: true},
		})
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if plan := strings.Join(lines, "\n"); err != nil || !strings.Contains(plan, "using delivery_tenant") {
		t.Errorf("the claim doesn't use the index of tenants (%v):\n%s", err, plan)
	}
}

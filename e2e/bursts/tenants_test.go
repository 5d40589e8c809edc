//go:build system

package bursts_test

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func (s site) useBusinessKeys(t *testing.T) {
	t.Helper()
	settings := map[string]any{"biz_key": map[string]any{"types": []string{"order.updated"}}}
	s.Call(t, http.MethodPatch, "/sources/shops", map[string]any{"settings": settings}, nil)
}

// again returns another event about the same fact.
func again(e event) event {
	e.name += " again"
	return e
}

func TestTwoShops(t *testing.T) {
	t.Parallel()
	s := startSite(t, rig.NewWorld(t))
	s.useBusinessKeys(t)
	erp := s.addApp(t, "erp", map[string]any{"ordering": "key", "late": "hold"}, nil)
	s.deliver(t, order(1, 57, 3), order(2, 57, 2), order(2, 57, 5), order(1, 57, 5), again(order(2, 57, 5)))
	erp.want(t, "1/57 v3", "2/57 v2", "2/57 v5", "1/57 v5")

	// A late event blocks only its own shop, and users see the key without the tenant.
	s.deliver(t, order(1, 57, 1), order(1, 57, 7), order(2, 57, 6))
	erp.want(t, "2/57 v6")
	for _, path := range []string{"/handlers/erp/blocked", "/deliveries?ordering_key=order/57", "/messages"} {
		var list rig.List[map[string]any]
		s.Call(t, http.MethodGet, path, nil, &list)
		if len(list.Items) == 0 || list.Items[0]["ordering_key"] != "order/57" {
			t.Errorf("%s has %q", path, list.Items)
		}
	}
	s.run(t, "deliveries retry --handler erp")
	erp.want(t, "1/57 v1 late", "1/57 v7")
	s.CheckClean(t)
}

// TestSameRequestOfThreeShops: the shops of a multisite can send the same delivery id and body.
func TestSameRequestOfThreeShops(t *testing.T) {
	t.Parallel()
	s := startSite(t, rig.NewWorld(t))
	erp := s.addApp(t, "erp", nil, nil)
	events := []event{order(1, 57, 1), order(2, 57, 1), order(3, 57, 1)}
	for i := range events {
		events[i].name = "same"
	}
	for _, quarantined := range []int{2, 0} { // the second time, all are duplicates
		s.deliver(t, append(events, events...)...)
		if n := s.Count(t, `SELECT count(*) FROM quarantine`); n != quarantined {
			t.Fatalf("the quarantine has %d requests, want %d", n, quarantined)
		}
		s.Verify(t, map[string]any{"filter": map[string]any{"source": "shops", "refused_for": "different_body"}})
	}
	s.awaitRest(t)
	erp.wantAll(t, events...)
}

// TestKeysWithoutTenant: lanes, accepted events and business keys that were stored without the tenant, as ad41da24a10e
// did, still count for their own shop, and for no other.
func TestKeysWithoutTenant(t *testing.T) {
	t.Parallel()
	s := startSite(t, rig.NewWorld(t))
	s.useBusinessKeys(t)
	s.Call(t, http.MethodPatch, "/sources/shops", map[string]any{"tenant_key": ""}, nil)
	erp := s.addApp(t, "erp", map[string]any{"ordering": "key", "late": "mark"}, failsFirst())
	s.deliver(t, order(1, 57, 1), order(1, 58, 5))
	s.Exec(t, `UPDATE inbox_message SET tenant = 'https://shop1.example/'`)
	s.deliver(t, order(1, 59, 1))
	erp.want(t, "1/58 v5", "1/59 v1")

	s.Expect(t, 0, "sources change shops --tenant-key {header:X-WC-Webhook-Source}")
	s.deliver(t, order(1, 57, 2), order(2, 57, 1), order(1, 57, 3), order(1, 58, 4), order(2, 58, 4),
		again(order(1, 58, 5)), again(order(1, 59, 1)), order(2, 59, 1))
	erp.want(t, "2/57 v1", "1/58 v4 late", "2/58 v4", "2/59 v1")
	s.CheckClean(t)
	s.run(t, "deliveries retry --handler erp")
	erp.want(t, "1/57 v1", "1/57 v2", "1/57 v3")
	s.awaitNone(t, `TABLE lane`)
}

func TestBacklogOfTenantDoesNotStallReplay(t *testing.T) {
	t.Parallel()
	s := startSite(t, rig.NewWorld(t))
	fair := s.addApp(t, "fair", map[string]any{"concurrency": 2}, nil)
	plain := s.addApp(t, "plain", nil, nil)
	events := []event{order(1, 1, 1), order(1, 2, 1), order(1, 3, 1), order(1, 4, 1), order(2, 1, 1)}
	s.deliver(t, events...)
	s.Expect(t, 0, "handlers change fair --tenant-rate 0.001 --tenant-burst 1")
	s.deliver(t, order(1, 5, 1)) // uses up the shop's burst
	fair.take()
	plain.take()
	s.Expect(t, 0, "replay --source shops --status DONE --all-handlers --detach")
	s.awaitNone(t, `SELECT FROM job WHERE status = 'running' UNION ALL
SELECT FROM delivery WHERE tenant IS DISTINCT FROM 'https://shop1.example/'`)
	fair.want(t, "2/1 v1")
	plain.wantAll(t, append(events, order(1, 5, 1))...)
}

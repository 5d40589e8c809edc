//go:build system

package queues_test

import (
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestOutboxBusinessKeyIsUsedAgain(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	app := rig.NewDownstream(t, nil)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	i.Expect(t, 0, `sources change orders --settings {"keep":"0s"}`)
	i.Expect(t, 0, "handlers create stock --source orders --to "+app.URL)
	for _, id := range []string{"first", "second", "second"} { // the last is what the relay repeats after a crash
		storetest.Exec(t, shop.Pool, `
INSERT INTO outbox_task (message_id, message_type, biz_key, body) VALUES (md5($1)::uuid, 'order.paid', '17', '{}')`, id)
		rig.Eventually(t, "the key is free", func() bool {
			var used bool
			return shop.QueryRow(t.Context(), `SELECT EXISTS (SELECT FROM outbox_task)`).Scan(&used) == nil && !used
		})
	}
	rig.Eventually(t, "all is delivered", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	stored := w.Count(t, `SELECT count(*) FROM inbox_message WHERE biz_key = '17'`)
	if stored != 2 || app.Distinct() != 2 {
		t.Errorf("%d events are stored and %d delivered, want 2 of each", stored, app.Distinct())
	}
	w.CheckClean(t)
}

func TestOutboxEventsPassAParkedOne(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	storetest.Exec(t, shop.Pool, `
INSERT INTO outbox_task (message_type, ordering_key, body)
VALUES (repeat('x', 600), 'order-17', '{}'), ('later', 'order-17', '{}')`)
	rig.Eventually(t, "the later event is stored", func() bool { return storedBy(t, w, "orders") == 1 })
	i.Finding(t, "outbox_parked")
	i.Expect(t, 1, "doctor", "passed")
	i.Expect(t, 0, "sources tasks retry orders 1", "later events with the key order-17 have passed it")
}

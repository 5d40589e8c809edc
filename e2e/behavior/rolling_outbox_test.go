//go:build behavior

package behavior

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/feature/outboxreader"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestRollingUpgradeOfAnOutbox: instances of two releases are one reader, whichever of them has the lease.
func TestRollingUpgradeOfAnOutbox(t *testing.T) {
	current := build(t, *newVersion)
	release := build(t, *oldVersion)
	t.Parallel()
	s, old := newShops(t, release)
	service := rig.OpenShop(t, pgtest.New(t).URL)
	publish := func() {
		storetest.Exec(t, service.Pool, `INSERT INTO outbox_task (ordering_key, body) VALUES ('a', '1'), (NULL, '2')`)
		service.Relayed(t)
	}
	rig.RegisterOutbox(t, &old.Instance, "orders", service.URL)
	publish()

	s.Program = current
	upgraded := s.serve("--migrate")
	ends := make(map[string]bool)
	rig.Eventually(t, "the old instance has renewed its lease often enough to be reported", func() bool {
		var end string
		if err := service.QueryRow(t.Context(), `SELECT expires_at::text FROM outbox_relay`).Scan(&end); err != nil {
			t.Fatal(err)
		}
		ends[end] = true
		return len(ends) > 5
	})
	stop(old)
	publish()

	s.Program = release
	s.serve()
	stop(upgraded)
	publish()
	for _, problem := range []string{outboxreader.Held, outboxreader.Shared} {
		if strings.Contains(upgraded.Log(), problem) {
			t.Errorf("the new instance took the old one for another installation:\n%s", upgraded.Log())
		}
	}
}

//go:build system

package faults_test

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestEightConnections: with --connections 2 and a spool, messages flow and the leader works while slow lists and
// slow maintenance take all that they may.
func TestEightConnections(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	role := "small_" + strings.ToLower(rand.Text())
	password := rand.Text()
	w.Exec(t, `CREATE ROLE `+role+` LOGIN PASSWORD '`+password+`' CONNECTION LIMIT 8; GRANT `+
		w.Pool.Config().ConnConfig.User+` TO `+role)
	limited, err := url.Parse(w.URL)
	if err != nil {
		t.Fatal(err)
	}
	limited.User = url.UserPassword(role, password)
	i := w.Start(t, func(cfg *gateway.Config) {
		cfg.DatabaseURL, cfg.Settings.Connections, cfg.Settings.Spool = limited.String(), 2, "file://"+t.TempDir()
	})
	books := rig.NewDownstream(t, nil)
	rig.RegisterOrders(t, i)
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"ordering": "key", "pass_rejected": true})

	lock, err := w.Pool.Begin(t.Context())
	if err == nil {
		_, err = lock.Exec(t.Context(), `LOCK TABLE audit`)
	}
	if err != nil {
		t.Fatal(err)
	}
	var lists sync.WaitGroup
	unlock := func() { _ = lock.Rollback(t.Context()); lists.Wait() }
	defer unlock()
	waiting := func() int {
		return w.Count(t, `SELECT count(*) FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE NOT granted AND usename = $1`, role)
	}
	lists.Go(func() { _ = i.RunTask(t, "retention_rows") })
	rig.Eventually(t, "maintenance waits", func() bool { return waiting() >= 1 })
	for range 6 {
		lists.Go(func() {
			if status, _, stderr := rig.Run(t, "audit", "--url", i.Admin, "--token", i.Token); status != 0 {
				t.Errorf("a list has failed: %s", stderr)
			}
		})
	}
	rig.Eventually(t, "a list waits", func() bool { return waiting() >= 2 })
	rig.PostMany(t, i, 200)
	rig.Eventually(t, "all are delivered", func() bool { return books.Distinct() == 200 })
	rig.Eventually(t, "the instance is ready", func() bool { return i.Probe("/readyz") == http.StatusOK })
	if err := i.RunTask(t, "lanes"); err != nil {
		t.Errorf("a task of the leader has failed: %v", err)
	}
	unlock()
	w.CheckClean(t)
}

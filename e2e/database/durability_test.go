//go:build system

package database_test

import (
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestDurabilitySettingsAreReported: `inboxd system` shows the PostgreSQL settings that decide what a crash loses.
// Unsafe ones are logged at the start.
func TestDurabilitySettingsAreReported(t *testing.T) {
	t.Parallel()
	const fsync, pages = "fsync is off", "full_page_writes is off"
	for _, test := range []struct {
		name     string
		settings map[string]string
		commits  string
		risks    []string
	}{
		{"as it should be", map[string]string{"fsync": "on", "full_page_writes": "on"}, "on", nil},
		{"nothing is written in time", map[string]string{"synchronous_commit": "off"}, "on", []string{fsync, pages}},
		{"meant so", map[string]string{"fsync": "on", "synchronous_commit": "remote_write"}, "remote_write", []string{pages}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w := rig.WorldAt(t, pgtest.Cluster(t, test.settings).URL(""))
			var log rig.LockedBuffer
			i := w.Start(t, func(cfg *gateway.Config) { cfg.Log = zerolog.New(&log) })
			shown := i.Command(t, 0, "system")
			if !strings.Contains(shown, "synchronous_commit is "+test.commits+"\n") {
				t.Errorf("want commits as %s in\n%s", test.commits, shown)
			}
			for _, risk := range []string{fsync, pages} {
				want := strings.Contains(strings.Join(test.risks, " "), risk)
				if strings.Contains(shown, risk) != want || strings.Contains(log.String(), risk) != want {
					t.Errorf("%q is told: want %t, in the log\n%s\nand in\n%s", risk, want, log.String(), shown)
				}
			}
		})
	}
}

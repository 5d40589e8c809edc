//go:build system

package database_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestDurabilityOnNeon: Neon commits to its safekeepers, so its local disk matters only if commits don't wait for them.
func TestDurabilityOnNeon(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		settings map[string]string
		finding  string
		risks    int
	}{
		{"PostgreSQL", nil, "fsync_off", 2},
		{"Neon", map[string]string{"neon.timeline_id": "a1"}, "", 0},
		{"local commits", map[string]string{"neon.timeline_id": "a1", "synchronous_commit": "local"}, "commit_local", 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			i := rig.WorldAt(t, pgtest.Cluster(t, test.settings).URL("")).Start(t)
			var found struct{ Items []struct{ Kind string } }
			i.Call(t, http.MethodGet, "/findings", nil, &found)
			for _, kind := range []string{"fsync_off", "commit_local"} {
				has := slices.ContainsFunc(found.Items, func(f struct{ Kind string }) bool { return f.Kind == kind })
				if has != (kind == test.finding) {
					t.Errorf("the findings are %v, want %q", found.Items, test.finding)
				}
			}
			var system struct {
				Durability struct {
					Fsync bool
					Risks []string
				}
			}
			i.Call(t, http.MethodGet, "/system", nil, &system)
			if d := system.Durability; d.Fsync || len(d.Risks) != test.risks {
				t.Errorf("the durability is %+v, want fsync off and %d risks", d, test.risks)
			}
		})
	}
}

//go:build system

package upgrade_test

import (
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// By this report, the migration of a later release decides whether the instance may keep running.
func TestAnInstanceReportsItsSchema(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Start(t)
	rig.Eventually(t, "the instance has reported", func() bool { return w.Count(t, `SELECT count(*) FROM instance`) > 0 })

	reported := w.Count(t, `SELECT coalesce((state ->> 'schema')::integer, 0) FROM instance`)
	if want := w.Count(t, `SELECT max(version_id) FROM goose_db_version`); reported != want {
		t.Errorf("the instance reports the schema %d, want %d", reported, want)
	}
	if w.Count(t, `SELECT count(*) FROM instance WHERE state @> '{"sheet_keys": true}'`) == 0 {
		t.Error("the report lacks sheet_keys, so 0.5.0 takes the instance for 0.4.7")
	}
}

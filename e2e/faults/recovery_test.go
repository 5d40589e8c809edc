//go:build system

package faults_test

import (
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestRefusedRecoveryNotice: while the database refuses the notice of a recovery, the log has that recovery once. The
// notice follows when it can be stored.
func TestRefusedRecoveryNotice(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	pager := rig.NewDownstream(t, nil)
	log := &rig.LockedBuffer{}
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Log = zerolog.New(log) })
	rig.RegisterHandler(t, i, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{"database.recovered"},
	})
	rig.Eventually(t, "the task knows the handler", func() bool { return i.RunTask(t, "recovery") == nil })
	lines := func() int { return strings.Count(log.String(), "The database was recovered") }

	w.Exec(t, `ALTER TABLE inbox_message ADD CONSTRAINT fails CHECK (false)`)
	w.Exec(t, `SELECT jump_sequences(true)`)
	rig.Eventually(t, "the task fails, but logs the recovery", func() bool {
		return i.RunTask(t, "recovery") != nil && lines() > 0
	})
	w.Exec(t, `ALTER TABLE inbox_message DROP CONSTRAINT fails`)
	rig.Eventually(t, "the notice arrives", func() bool { return i.RunTask(t, "recovery") == nil && pager.Distinct() > 0 })
	if lines() != 1 {
		t.Errorf("%d log lines, want one:\n%s", lines(), log)
	}
}

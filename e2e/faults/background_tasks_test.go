//go:build system

package faults_test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestFailingTasks: partitions are created while other tasks of the leader fail, and any instance shows the failures.
func TestFailingTasks(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Exec(t, `ALTER TABLE delivery RENAME lease_until TO hidden`) // for reclaim
	w.Exec(t, `ALTER TABLE lane RENAME TO hidden_lane`)
	w.Exec(t, `ALTER TABLE partition_expiry RENAME TO hidden_expiry`) // for retention
	w.Exec(t, `ALTER FUNCTION make_partition RENAME TO hidden`)
	leader := w.Start(t)
	other := w.Start(t, rig.OnlyAdmin)
	await := func(task, event string) {
		t.Helper()
		series := fmt.Sprintf(`inboxd_task_timestamp_seconds{event=%q,task=%q}`, event, task)
		rig.Eventually(t, series, func() bool { return leader.Metric(t, series) > 0 })
	}
	if leader.RunTask(t, "partitions") == nil {
		t.Error("partitions are created without their function")
	}
	await("partitions", "failing_since")
	w.Exec(t, `ALTER FUNCTION hidden RENAME TO make_partition`)
	await("retention", "failing_since")
	await("reclaim", "failing_since")

	// In the long run, the leader may have created all missing days by now.
	const days = `SELECT count(*) FROM pg_inherits WHERE inhparent = 'inbox_message'::regclass`
	before := w.Count(t, days)
	if err := leader.RunTask(t, "partitions"); err != nil || w.Count(t, days) <= min(before, 14) {
		t.Errorf("no other day has partitions: %v", err)
	}

	w.Exec(t, `ALTER TABLE delivery RENAME hidden TO lease_until`)
	w.Exec(t, `ALTER TABLE hidden_lane RENAME TO lane`)
	failure := regexp.MustCompile(`(?m)^retention .*list expired partitions.*SQLSTATE 42P01`)
	leader.Reported(t, "the other instance shows it", func() bool {
		return failure.MatchString(other.Command(t, 0, "system"))
	})
}

package rig

import (
	"errors"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// RunTask runs a background task of an instance in this process, and returns its result. For a task of the leader, it
// first waits until the instance leads.
func (i *Instance) RunTask(t *testing.T, name string) (err error) {
	t.Helper()
	Eventually(t, "the task "+name+" is started", func() bool {
		err = i.tasks.RunNow(t.Context(), name)
		return !errors.Is(err, periodic.ErrNotRunning)
	})
	return err
}

// Reported is like Eventually, for state that follows the instance's periodic reports, such as health and counts. An
// instance in this process reports between the checks.
func (i *Instance) Reported(t *testing.T, what string, holds func() bool) {
	t.Helper()
	Eventually(t, what, func() bool {
		if holds() {
			return true
		}
		if i.tasks != nil {
			i.tasks.Report(t.Context())
		}
		return false
	})
}

package health_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/internal/testing/traffictest"
)

// TestWorkingTasksAreNotReadBack: each instance reads all reports every few seconds, and needs only the failing tasks.
// An operator still sees all of them.
func TestWorkingTasksAreNotReadBack(t *testing.T) {
	t.Parallel()
	meter := traffictest.New(t, pgtest.New(t).URL)
	db := health.NewDB(storetest.Open(t, meter.URL).DB.Pool())
	at := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	failing := tally.Task{FailingSince: at, FailedAt: at.Add(time.Hour), Error: "the disk is full"}
	self := &tally.Instance{Name: "a", Tasks: map[string]tally.Task{"failing": failing}}
	var instances []tally.Instance
	report := func() (err error) {
		instances, err = db.Report(t.Context(), self, tally.Batch{}, 1)
		return err
	}

	without := meter.Read(t, report)
	for i := range 50 {
		self.Tasks[fmt.Sprint("working ", i)] = tally.Task{SucceededAt: at}
	}
	if with := meter.Read(t, report); with != without {
		t.Errorf("a report read %d bytes with 50 working tasks, and %d without them", with, without)
	}
	if got := instances[0].Tasks; got["failing"] != failing {
		t.Errorf("Report returned the tasks %v, want the failing one", slices.Sorted(maps.Keys(got)))
	}

	running, err := db.Running(t.Context(), instances[0].At)
	if err != nil || len(running) != 1 || !maps.Equal(running[0].Tasks, self.Tasks) {
		t.Errorf("Running = %v, %v, want one instance with all its tasks", running, err)
	}
}

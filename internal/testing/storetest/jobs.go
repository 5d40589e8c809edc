package storetest

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// MustCreateJob creates a job. Every action except replay selects parked deliveries.
func (f *Fixture) MustCreateJob(t *testing.T, j inbox.Job) *inbox.Job {
	t.Helper()
	if j.Action != inbox.JobReplay {
		j.Filter.Status = inbox.ManualRequired
	}
	if err := f.CreateJob(t.Context(), inbox.Actor{Name: "test", Reason: "a test order"}, &j); err != nil {
		t.Fatalf("CreateJob = %v", err)
	}
	return &j
}

// MustPlanJob returns what MustCreateJob would select for the job.
func (f *Fixture) MustPlanJob(t *testing.T, j inbox.Job) inbox.JobPlan {
	t.Helper()
	if j.Action != inbox.JobReplay {
		j.Filter.Status = inbox.ManualRequired
	}
	plan, err := f.PlanJob(t.Context(), &j)
	if err != nil {
		t.Fatalf("PlanJob = %v", err)
	}
	return plan
}

// RunJob runs a job to completion in pages of about the given size, and returns its final state.
func (f *Fixture) RunJob(t *testing.T, id int64, page int) inbox.Job {
	t.Helper()
	for range 10_000 {
		j := f.ReadJob(t, id)
		if j.Status != inbox.JobRunning {
			return j
		}
		selection, err := f.SelectForJob(t.Context(), &j, page)
		if err != nil {
			t.Fatalf("SelectForJob = %v", err)
		}
		if _, err := f.MoveForJob(t.Context(), &j, inbox.JobPage{
			Messages: selection.Messages, Cursor: selection.Next, JobDifference: selection.JobDifference,
		}); err != nil {
			t.Fatalf("MoveForJob = %v", err)
		}
	}
	t.Fatal("the job doesn't end")
	return inbox.Job{}
}

// ReadJob returns the current state of a job.
func (f *Fixture) ReadJob(t *testing.T, id int64) inbox.Job {
	t.Helper()
	j, err := f.Job(t.Context(), id)
	if err != nil {
		t.Fatalf("Job = %v", err)
	}
	return j
}

// JobCounts returns a job's selected, moved and skipped counts.
func JobCounts(j inbox.Job) [3]int64 { return [3]int64{j.Selected, j.Moved, j.Skipped} }

package jobs_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// confirm runs a job that is bound to a plan, in small pages.
func (f *fixture) confirm(t *testing.T, j inbox.Job, plan inbox.JobPlan) inbox.Job {
	t.Helper()
	j.Bound = true
	j.Selection = plan.Selection
	return f.RunJob(t, f.MustCreateJob(t, j).ID, 2)
}

// wantJob compares a job's selected, moved and skipped deliveries, and its new matches.
func wantJob(t *testing.T, j inbox.Job, want [3]int64, newMatches int64) {
	t.Helper()
	if got := storetest.JobCounts(j); got != want || j.NewMatches != newMatches {
		t.Errorf("the job has the counts %v and %d new matches, want %v and %d", got, j.NewMatches, want, newMatches)
	}
}

func (f *fixture) wantParked(t *testing.T, want ...string) {
	t.Helper()
	got := f.Texts(t, `
SELECT message_id FROM delivery JOIN inbox_message USING (id) WHERE status = 'MANUAL_REQUIRED' ORDER BY id`)
	if !slices.Equal(got, want) {
		t.Errorf("%q are parked, want %q", got, want)
	}
}

// TestBoundJob: the oldest delivery is in flight during the dry run. So it has a lower id and a lower claim_seq than
// those that are counted, and only its commit is later.
func TestBoundJob(t *testing.T) {
	t.Parallel()
	for _, action := range []inbox.JobAction{inbox.JobRetry, inbox.JobDone, inbox.JobDiscard} {
		t.Run(string(action), func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.MustInsert(t, f.NewMessage("slow"))
			slow := f.MustClaim(t, 1)[0]
			f.MustInsert(t, f.NewMessage("a"), f.NewMessage("b"), f.NewMessage("c"), f.NewMessage("d"))
			claims := f.MustClaim(t, 4)
			for _, c := range claims {
				f.MustRecord(t, storetest.Permanent(c))
			}
			job := inbox.Job{Action: action, Filter: inbox.Filter{HandlerID: f.HandlerID}}
			plan := f.MustPlanJob(t, job)

			f.MustRecord(t, storetest.Permanent(slow))
			f.MustInsert(t, f.NewMessage("new"))
			f.MustRecord(t, storetest.Permanent(f.MustClaim(t, 1)[0]))
			taken := claims[1]
			if _, err := f.Finish(t.Context(), storetest.Operator, taken.DeliveryID, taken.ClaimSeq, inbox.Done); err != nil {
				t.Fatal(err)
			}

			ended := f.confirm(t, job, plan)
			wantJob(t, ended, [3]int64{4, 3, 1}, 2)
			f.wantParked(t, "slow", "new")
			skipped := f.Deliveries(t, inbox.Filter{Job: ended.ID, Skipped: true}, 10)
			if len(skipped) != 1 || skipped[0].DeliveryID != taken.DeliveryID {
				t.Errorf("the job lists %+v as skipped, want %v", skipped, taken.DeliveryID)
			}

			// An earlier release doesn't know this key, and so refuses the job instead of taking all matches.
			if f.Value(t, `SELECT count(*) FROM job WHERE filter @> '{"Bound": true}'`) != 1 {
				t.Error("the job's filter doesn't say that it is bound")
			}
		})
	}
}

// TestBoundReplay: a delivery that finishes after the dry run isn't replayed, and a repeated confirmation sends nothing
// twice.
func TestBoundReplay(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("slow"), f.NewMessage("a"), f.NewMessage("b"))
	claims := f.MustClaim(t, 3)
	f.MustRecord(t, storetest.DoneAll(claims[1:])...)
	job := inbox.Job{Action: inbox.JobReplay, Filter: inbox.Filter{HandlerID: f.HandlerID, Status: inbox.Done}}
	plan := f.MustPlanJob(t, job)
	f.MustRecord(t, storetest.Done(claims[0]))

	wantJob(t, f.confirm(t, job, plan), [3]int64{2, 2, 0}, 1)
	f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, 3))...)
	wantJob(t, f.confirm(t, job, plan), [3]int64{2, 0, 2}, 1)
}

// TestBoundJobAtChosenHandlers: the deliveries at a handler that the operator has deselected aren't skipped ones.
func TestBoundJobAtChosenHandlers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddHandler(t, "other")
	f.ReadVersion(t)
	m := f.NewMessage("both")
	m.Routes = append(m.Routes, inbox.Route{HandlerID: other, MaxRetryCount: 2})
	f.MustInsert(t, m)
	f.ParkAll(t)
	job := inbox.Job{Action: inbox.JobDiscard, Targets: &inbox.JobTargets{}}
	plan := f.MustPlanJob(t, job)

	job.Targets = &inbox.JobTargets{IDs: []int64{other}}
	wantJob(t, f.confirm(t, job, plan), [3]int64{1, 1, 0}, 0)
	f.wantParked(t, "both")
}

// TestBoundJobAfterAtLeast: the job also covers the matches that the dry run hasn't reached, but no later ones.
func TestBoundJobAfterAtLeast(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var batch []inbox.Message
	for n := range 600 {
		batch = append(batch, f.NewMessage(fmt.Sprint("m", n)))
	}
	f.MustInsert(t, batch...)
	f.ParkAll(t)
	f.MustInsert(t, f.NewMessage("slow"))
	slow := f.MustClaim(t, 1)[0]
	f.MustInsert(t, f.NewMessage("waiting"))
	job := inbox.Job{Action: inbox.JobDiscard, Filter: inbox.Filter{HandlerID: f.HandlerID}, PlanTime: time.Nanosecond}
	plan := f.MustPlanJob(t, job)
	if !plan.AtLeast || plan.Deliveries >= 600 {
		t.Fatalf("the dry run has counted %d, want it to stop early", plan.Deliveries)
	}

	f.MustInsert(t, f.NewMessage("new"))
	for _, c := range append(f.MustClaim(t, 2), slow) {
		f.MustRecord(t, storetest.Permanent(c))
	}
	wantJob(t, f.confirm(t, job, plan), [3]int64{600, 600, 0}, 3)
	f.wantParked(t, "slow", "waiting", "new")
}

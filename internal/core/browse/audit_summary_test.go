package browse_test

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestSummarizeAudit(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 3)
	f.AddHandler(t, "other")
	job := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{Status: inbox.ManualRequired}})
	f.RunJob(t, job.ID, 10)
	// The job's entries now fill more than one page's range of ids.
	f.Exec(t, `INSERT INTO audit (actor, action, object, job_id, reason, note)
SELECT 'test', 'delivery.retry', '0.0', $1, '', '' FROM generate_series(1, 100001)`, job.ID)
	erasure := inbox.Erasure{Filter: inbox.ErasureFilter{Filter: inbox.Filter{SourceID: f.SourceID}}, Discard: true}
	if err := f.CreateErasure(t.Context(), storetest.Operator, &erasure); err != nil {
		t.Fatal(err)
	}
	for status := inbox.JobRunning; status == inbox.JobRunning; {
		e, err := f.AdvanceErasure(t.Context(), erasure.ID)
		if err != nil {
			t.Fatal(err)
		}
		status = e.Status
	}
	if n := f.Value(t, `SELECT count(*) FROM audit WHERE action = 'delivery.discard'`); n != 3 {
		t.Fatalf("the erasure discarded %d deliveries, want 3", n)
	}

	retry := inbox.DeliveryRetry
	for _, c := range []struct {
		name   string
		filter inbox.AuditFilter
		want   []inbox.Action
	}{
		{"all", inbox.AuditFilter{}, []inbox.Action{inbox.ErasureCreate, inbox.JobCreate}},
		{"a handler that the job doesn't name", inbox.AuditFilter{Object: "books"}, []inbox.Action{inbox.JobCreate}},
		{"a handler that it didn't act on", inbox.AuditFilter{Object: "other"}, nil},
		{
			"a token that can't see the job",
			inbox.AuditFilter{Action: retry, Within: &inbox.Reach{Handlers: []int64{f.HandlerID}}},
			[]inbox.Action{retry, retry, retry},
		},
	} {
		var got []inbox.Action
		for after, more := int64(0), true; more; more = after != 0 {
			page, err := f.SummarizeAudit(t.Context(), c.filter, after, 2)
			if err != nil || len(got) > 10 {
				t.Fatalf("%s: SummarizeAudit = %v, after %v", c.name, err, got)
			}
			for _, e := range page.Items {
				got = append(got, e.Action)
			}
			after = page.Next
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: SummarizeAudit = %v, want %v", c.name, got, c.want)
		}
	}
}

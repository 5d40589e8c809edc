package jobs_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// createWithTargets creates a job as the commands for messages do.
func (f *fixture) createWithTargets(
	t *testing.T, action inbox.JobAction, filter inbox.Filter, to ...int64,
) *inbox.Job {
	t.Helper()
	j := &inbox.Job{Action: action, Filter: filter, Targets: &inbox.JobTargets{IDs: to}}
	if err := f.CreateJob(t.Context(), storetest.Operator, j); err != nil {
		t.Fatal(err)
	}
	return j
}

// TestWhatAJobWithTargetsSelects tries each side of each condition. The jobs never run, so all see the same messages.
func TestWhatAJobWithTargetsSelects(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddHandler(t, "other")
	f.ReadVersion(t)
	names := make(map[int64]string)
	store := func(m inbox.Message, result func(inbox.Claim) inbox.Result) int64 {
		id := f.MustInsert(t, m)[0].ID
		names[id] = m.MessageID
		for _, c := range f.MustClaim(t, 1) {
			f.MustRecord(t, result(c))
		}
		return id
	}

	done := store(f.Keyed("done", "order 1"), storetest.Done)
	duplicate := store(f.Keyed("duplicate", "order 1"), nil)
	superseded := store(f.NewMessage("superseded"), storetest.Done)
	f.Exec(t, `UPDATE outcome SET result = 'DISCARDED', superseded_by = id + 1 WHERE id = $1`, superseded)

	end := func(name string, result inbox.Status) int64 {
		id := store(f.NewMessage(name), storetest.Permanent)
		d := f.Deliveries(t, inbox.Filter{Messages: []int64{id}}, 1)[0]
		if _, err := f.Finish(t.Context(), storetest.Operator, d.DeliveryID, d.ClaimSeq, result); err != nil {
			t.Fatal(err)
		}
		return id
	}
	fraud := end("fraud", inbox.Discarded)
	byHand := end("by hand", inbox.Done)

	mixed := f.NewMessage("mixed") // FAILED at books, and parked at other
	mixed.Routes = append(mixed.Routes, inbox.Route{HandlerID: other, MaxRetryCount: 2})
	store(mixed, storetest.Failed)
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() + interval '1 day' WHERE status = 'FAILED'`)
	f.ParkAll(t)

	const replay, retry, discard = inbox.JobReplay, inbox.JobRetry, inbox.JobDiscard
	byNumber := func(id int64) inbox.Filter { return inbox.Filter{Messages: []int64{id}} }
	byStatus := func(s inbox.Status) inbox.Filter { return inbox.Filter{Status: s} }
	ofTeam := inbox.Filter{Status: inbox.Duplicate, Within: &inbox.Reach{Handlers: []int64{f.HandlerID}}}

	for name, test := range map[string]struct {
		action inbox.JobAction
		filter inbox.Filter
		to     []int64
		want   string
	}{
		"a source":                  {replay, inbox.Filter{SourceID: f.SourceID}, nil, "done"},
		"a duplicate by status":     {replay, byStatus(inbox.Duplicate), nil, "duplicate, duplicate to other"},
		"a duplicate by number":     {replay, byNumber(duplicate), []int64{other}, "duplicate to other"},
		"a team's token":            {replay, ofTeam, nil, "duplicate"},
		"another handler's message": {replay, byNumber(done), []int64{other}, ""},
		"superseded, by number":     {replay, byNumber(superseded), nil, "superseded"},
		"discarded, by status":      {replay, byStatus(inbox.Discarded), nil, "fraud, superseded"},
		"discarded, by number":      {replay, byNumber(fraud), nil, ""},
		"marked, by number":         {replay, byNumber(byHand), nil, ""},
		"the status DONE":           {replay, byStatus(inbox.Done), nil, "done"},
		"a retry":                   {retry, inbox.Filter{}, nil, "mixed, mixed to other"},
		"a retry of one status":     {retry, byStatus(inbox.ManualRequired), nil, "mixed to other"},
		"a retry of one class":      {retry, inbox.Filter{LastClass: inbox.ClassStatus}, nil, "mixed"},
		"a discard":                 {discard, inbox.Filter{}, nil, "mixed to other"},
	} {
		j := f.createWithTargets(t, test.action, test.filter, test.to...)
		selection, err := f.SelectForJob(t.Context(), j, 100)
		if err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, m := range selection.Messages {
			for _, item := range m.Items {
				if item.HandlerID == other {
					got = append(got, names[m.ID]+" to other")
				} else {
					got = append(got, names[m.ID])
				}
			}
		}
		slices.Sort(got)
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: the job selects %q, want %q", name, got, test.want)
		}
	}
}

// TestAJobWithTargetsLeavesLaterAlone: the operator hasn't seen a failure or an outcome from after the job's creation.
func TestAJobWithTargetsLeavesLaterAlone(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("parked before"), f.NewMessage("done before"))
	f.MustInsert(t, f.NewMessage("parked later"), f.NewMessage("done later"))
	parkOneAndFinishOne := func() {
		f.Park(t)
		f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	}

	parkOneAndFinishOne()
	replay := f.createWithTargets(t, inbox.JobReplay, inbox.Filter{SourceID: f.SourceID})
	discard := f.createWithTargets(t, inbox.JobDiscard, inbox.Filter{SourceID: f.SourceID})
	parkOneAndFinishOne()

	for _, j := range []*inbox.Job{replay, discard} {
		if got := storetest.JobCounts(f.RunJob(t, j.ID, 10)); got != [3]int64{1, 1, 0} {
			t.Errorf("%s: selected, moved and skipped are %v, want only the one from before", j.Action, got)
		}
	}
	f.CheckClean(t)
}

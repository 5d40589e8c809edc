package jobs_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestJobActsOnWhatIsParked(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		action inbox.JobAction
		audit  inbox.Action
		want   storetest.Row
		ledger []string
	}{
		{inbox.JobRetry, inbox.DeliveryRetry, storetest.Row{Status: "PENDING", Due: "now"}, nil},
		{
			inbox.JobDone, inbox.DeliveryDone,
			storetest.Row{Status: "DONE", Due: "never"},
			[]string{"DONE 0 1 1 a test order"},
		},
		{
			inbox.JobDiscard, inbox.DeliveryDiscard,
			storetest.Row{Status: "DISCARDED", Due: "never"},
			[]string{"DISCARDED 0 1 1 a test order"},
		},
	} {
		t.Run(string(test.action), func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			other := f.AddHandler(t, "other")
			f.ReadVersion(t)
			m := f.NewMessage("first")
			m.Routes = append(m.Routes, inbox.Route{HandlerID: other, MaxRetryCount: 2})
			id := f.MustInsert(t, m)[0].ID
			f.Exec(t, `UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity', `+
				`claim_seq = nextval('claim_fence') WHERE handler_id = $1`, f.HandlerID)
			f.Exec(t,
				`UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity' WHERE handler_id = $1`,
				other)
			j := f.MustCreateJob(t, inbox.Job{Action: test.action, Filter: inbox.Filter{HandlerID: f.HandlerID}})
			if ended := f.RunJob(t, j.ID, 10); storetest.JobCounts(ended) != [3]int64{1, 1, 0} ||
				ended.Status != inbox.JobEnded || ended.Progress() != 1 || ended.FinishedAt.IsZero() {
				t.Errorf("the job is %+v", ended)
			}
			mine := inbox.DeliveryID{Message: id, Handler: f.HandlerID}
			if got := f.ReadRow(t, mine); got != test.want {
				t.Errorf("the delivery is %+v, want %+v", got, test.want)
			}
			if got := f.Ledger(t, mine); !slices.Equal(got, test.ledger) {
				t.Errorf("the ledger is %q, want %q", got, test.ledger)
			}
			if got := f.ReadRow(t, inbox.DeliveryID{Message: id, Handler: other}); got.Status != "MANUAL_REQUIRED" {
				t.Errorf("the other handler's delivery is %+v", got)
			}
			// The actor and the reason can be found from both the message and the job.
			acts, err := f.ListAudit(t.Context(), inbox.AuditFilter{Message: id}, 0, 10)
			if err != nil || len(acts.Items) != 1 || acts.Items[0].Action != test.audit || acts.Items[0].Job != j.ID ||
				acts.Items[0].Actor.Reason != "a test order" {
				t.Errorf("the audit of the message is %+v, %v", acts, err)
			}
			if made, err := f.ListAudit(t.Context(), inbox.AuditFilter{Action: inbox.JobCreate}, 0, 10); err != nil ||
				len(made.Items) != 1 || made.Items[0].Object != fmt.Sprint(j.ID) {
				t.Errorf("the audit of the job is %+v, %v", made, err)
			}
			line, err := f.Timeline(t.Context(), id)
			if err != nil || !slices.ContainsFunc(line.Events, func(e inbox.Event) bool {
				return e.Kind == inbox.EventActed && e.Job == j.ID
			}) {
				t.Errorf("the timeline doesn't show the job: %+v, %v", line, err)
			}
			f.CheckClean(t)
		})
	}
}

// TestJobLeavesLaterAlone: a job ignores deliveries that fail again after their retry, and deliveries that arrive
// later.
func TestJobLeavesLaterAlone(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 3)
	retry := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{HandlerID: f.HandlerID}})
	again := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{HandlerID: f.HandlerID}})
	f.ParkMany(t, "late", 2)
	f.RunJob(t, retry.ID, 1)
	f.ParkAll(t) // all fail again
	if ended := f.RunJob(t, again.ID, 1); storetest.JobCounts(ended) != [3]int64{0, 0, 0} {
		t.Errorf("the second job is %+v: it took what was claimed after its creation", ended)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`); n != 5 {
		t.Errorf("%d are parked, want 5", n)
	}

	// A replay selects the deliveries that had ended when it was created.
	f.Exec(t, `UPDATE delivery SET status = 'PENDING', next_retry_time = now()`)
	claims := f.MustClaim(t, 5)
	f.MustRecord(t, storetest.Done(claims[0]))
	replay := f.MustCreateJob(t, inbox.Job{
		Action: inbox.JobReplay, Filter: inbox.Filter{HandlerID: f.HandlerID, Status: inbox.Done},
	})
	for _, c := range claims[1:] {
		f.MustRecord(t, storetest.Done(c))
	}
	if ended := f.RunJob(t, replay.ID, 1); storetest.JobCounts(ended) != [3]int64{1, 1, 0} {
		t.Errorf("the replay is %+v, want one", ended)
	}
	f.CheckClean(t)
}

// TestRetryOfWhatFailed: a retry selects parked deliveries, and FAILED deliveries on request. A caller whose request
// excludes them is informed of the deliveries that exist instead.
func TestRetryOfWhatFailed(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("failed"), f.NewMessage("parked"), f.NewMessage("underway"), f.NewMessage("pending"))
	claims := f.MustClaim(t, 3)
	f.MustRecord(t, storetest.Failed(claims[0]), storetest.Permanent(claims[1]))

	parked := inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{HandlerID: f.HandlerID}}
	both := parked
	both.Filter.Also = []inbox.Status{inbox.Failed}
	if plan := f.MustPlanJob(t, both); plan.Deliveries != 2 || plan.Instead != nil {
		t.Errorf("the plan of a retry of both is %+v", plan)
	}
	if ended := f.RunJob(t, f.MustCreateJob(t, parked).ID, 1); storetest.JobCounts(ended) != [3]int64{1, 1, 0} {
		t.Errorf("the retry of what is parked is %+v, want one moved", ended)
	}
	plan := f.MustPlanJob(t, parked)
	var instead []string
	for _, u := range plan.Instead {
		instead = append(instead, fmt.Sprint(u.Deliveries, " ", u.Status))
	}
	want := []string{"1 FAILED", "2 PENDING", "1 PROCESSING"}
	if plan.Deliveries != 0 || !slices.Equal(instead, want) ||
		time.Until(plan.Instead[0].NextRetryTime) < 30*time.Second {
		t.Errorf("the plan of what is parked is %+v, want none, but %q, the first due in a minute", plan, want)
	}
	job := f.MustCreateJob(t, both)
	if job.Bottom != claims[0].Message {
		t.Errorf("the job begins at %d, want %d, the first that isn't finished", job.Bottom, claims[0].Message)
	}
	if ended := f.RunJob(t, job.ID, 1); storetest.JobCounts(ended) != [3]int64{1, 1, 0} {
		t.Errorf("the retry of both is %+v, want the one that is FAILED", ended)
	}
	now := storetest.Row{Status: "PENDING", Due: "now", Attempts: 1, Class: "status"}
	if got := f.ReadRow(t, claims[0].DeliveryID); got != now {
		t.Errorf("the delivery is %+v, want %+v", got, now)
	}
	f.CheckClean(t)
}

// TestJobSkipsWhatHasMovedOn: a page contains only deliveries that were selected and haven't changed since.
func TestJobSkipsWhatHasMovedOn(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 4)
	j := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{SourceID: f.SourceID}})
	selection, err := f.SelectForJob(t.Context(), j, 10)
	if err != nil || len(selection.Messages) != 4 || selection.Next != 0 {
		t.Fatalf("SelectForJob = %+v, %v", selection, err)
	}
	// One delivery was retried manually. Another has failed again and was parked by a later claim.
	at := func(i int) inbox.DeliveryID {
		return inbox.DeliveryID{Message: selection.Messages[i].ID, Handler: f.HandlerID}
	}
	if _, err := f.Retry(t.Context(), storetest.Operator, at(0), selection.Messages[0].Items[0].ClaimSeq); err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `UPDATE delivery SET claim_seq = nextval('claim_fence') WHERE id = $1`, at(1).Message)
	page := inbox.JobPage{Messages: selection.Messages, Cursor: selection.Next}
	if moved, err := f.MoveForJob(t.Context(), j, page); err != nil || moved != 2 {
		t.Errorf("MoveForJob = %d, %v, want 2", moved, err)
	}
	if now := f.ReadJob(t, j.ID); storetest.JobCounts(now) != [3]int64{4, 2, 2} || now.Status != inbox.JobEnded {
		t.Errorf("the job is %+v", now)
	}
	// Running the same page again, as a second leader would, changes nothing.
	if moved, err := f.MoveForJob(t.Context(), j, page); !errors.Is(err, inbox.ErrConflict) || moved != 0 {
		t.Errorf("MoveForJob again = %d, %v, want a conflict", moved, err)
	}
	// Both parts are lists.
	for skipped, want := range map[bool][]inbox.DeliveryID{true: {at(1), at(0)}, false: {at(3), at(2)}} {
		for _, handler := range []int64{0, f.HandlerID} {
			filter := inbox.Filter{Job: j.ID, Skipped: skipped, HandlerID: handler}
			var got []inbox.DeliveryID
			for _, d := range f.Deliveries(t, filter, 1) {
				got = append(got, d.DeliveryID)
			}
			if !slices.Equal(got, want) {
				t.Errorf("the deliveries of %+v are %v, want %v", filter, got, want)
			}
		}
		if list := f.Deliveries(t, inbox.Filter{Job: j.ID + 1, Skipped: skipped}, 1); len(list) > 0 {
			t.Errorf("another job has %v", list)
		}
	}
	acts, err := f.ListAudit(t.Context(), inbox.AuditFilter{Job: j.ID}, 0, 10)
	if err != nil || len(acts.Items) != 3 || acts.Items[2].Action != inbox.JobCreate {
		t.Errorf("the audit of the job is %+v, %v, want its creation and two retries", acts, err)
	}
}

// TestJobReplays: similar names and keys are not confused.
func TestJobReplays(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	alike := f.AddHandler(t, "books-2")
	second := f.Value(t, `INSERT INTO source (name, provider) VALUES ('shop-2', 'none') RETURNING id`)
	f.ReadVersion(t)
	var messages []inbox.Message
	for _, key := range []string{"order 1", "order 10", "Order 1", "order 1 ", "order%", "order_1"} {
		for _, source := range []int64{f.SourceID, second} {
			m := f.NewMessage(fmt.Sprint(key, " of ", source))
			m.SourceID = source
			m.BizKey = key
			m.Routes = append(m.Routes, inbox.Route{HandlerID: alike, MaxRetryCount: 2})
			messages = append(messages, m)
		}
	}
	stored := f.MustInsert(t, messages...)
	f.Exec(t, `
WITH ended AS (DELETE FROM delivery RETURNING *)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, result)
SELECT id, handler_id, source_id, received_at, now(), nextval('claim_fence'), replay_no, 'DONE' FROM ended`)

	filter := inbox.Filter{Status: inbox.Done, SourceID: f.SourceID, HandlerID: f.HandlerID, BizKey: "order 1"}
	plan := f.MustPlanJob(t, inbox.Job{Action: inbox.JobReplay, Filter: filter})
	if want := (inbox.JobGroup{Handler: "books", MessageType: "paid", Deliveries: 1}); plan.Deliveries != 1 ||
		plan.AtLeast || !slices.Equal(plan.Groups, []inbox.JobGroup{want}) {
		t.Errorf("the plan is %+v", plan)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery`) + f.Value(t, `SELECT count(*) FROM job`); n != 0 {
		t.Errorf("a dry run left %d rows", n)
	}
	j := f.MustCreateJob(t, inbox.Job{Action: inbox.JobReplay, Filter: filter})
	if ended := f.RunJob(t, j.ID, 10); storetest.JobCounts(ended) != [3]int64{1, 1, 0} {
		t.Errorf("the job is %+v", ended)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery`); n != 1 {
		t.Errorf("%d deliveries were made, want 1", n)
	}
	if got, want := f.ReadRow(t, inbox.DeliveryID{Message: stored[0].ID, Handler: f.HandlerID}), (storetest.Row{
		Status: "PENDING", ReplayNo: 1, Due: "now",
	}); got != want {
		t.Errorf("the delivery is %+v, want %+v", got, want)
	}

	// All that is left, to one handler.
	all := inbox.Job{
		Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Done, SourceID: second}, ToHandler: alike,
	}
	if plan := f.MustPlanJob(t, all); plan.Deliveries != 6 {
		t.Errorf("the plan is %+v, want 6", plan)
	}
	if ended := f.RunJob(t, f.MustCreateJob(t, all).ID, 2); storetest.JobCounts(ended) != [3]int64{6, 6, 0} {
		t.Errorf("the job is %+v", ended)
	}
	if n := f.Value(t,
		fmt.Sprintf(`SELECT count(*) FROM delivery WHERE handler_id = %d AND source_id = %d`, alike, second)); n != 6 {
		t.Errorf("%d deliveries to the handler, want 6", n)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery`); n != 7 {
		t.Errorf("%d deliveries, want 7", n)
	}
	f.CheckClean(t)
}

// TestReplayToALaterHandler: a handler that was registered later gets another handler's messages, once and in order.
func TestReplayToALaterHandler(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for i := range 5 {
		m := f.NewMessage(fmt.Sprint("m", i))
		m.OrderingKey = "order 1"
		f.MustInsert(t, m)
	}
	f.Exec(t,
		`WITH ended AS (DELETE FROM delivery WHERE id IN (SELECT id FROM inbox_message `+
			`WHERE message_id <> 'm4') RETURNING *)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, result)
SELECT id, handler_id, source_id, received_at, now(), nextval('claim_fence'), replay_no, 'DONE' FROM ended`)
	later := f.AddHandler(t, "later")
	f.Exec(t, `UPDATE handler SET ordering = 'key' WHERE id = $1`, later)
	first := f.Value(t, `SELECT id FROM inbox_message WHERE message_id = 'm0'`)

	replayed, err := f.Replay(t.Context(), storetest.Operator, first, []int64{later})
	if err != nil || len(replayed) != 1 || replayed[0].Status != inbox.Pending || replayed[0].ReplayNo != 1 {
		t.Fatalf("Replay = %+v, %v, want one PENDING delivery", replayed, err)
	}
	f.Exec(t, `UPDATE handler SET deleted_at = now() WHERE id = $1`, f.HandlerID) // the later one takes its place
	job := inbox.Job{
		Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Done, HandlerID: f.HandlerID}, ToHandler: later,
	}
	if plan := f.MustPlanJob(t, job); plan.Deliveries != 3 || len(plan.Groups) != 1 ||
		plan.Groups[0].Handler != "later" {
		t.Errorf("the plan is %+v, want the three that it hasn't had", plan)
	}
	for _, want := range []int64{3, 0} { // and none the second time
		if ended := f.RunJob(t, f.MustCreateJob(t, job).ID, 2); storetest.JobCounts(ended) != [3]int64{want, want, 0} {
			t.Errorf("the job is %+v, want %d moved", ended, want)
		}
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery `+
		`WHERE handler_id = $1 AND status = CASE id WHEN $2 THEN 'PENDING' ELSE 'WAITING' END AND replay_no = 1`, later,
		first); n != 4 {
		t.Errorf("%d deliveries are as they should be, want 4", n)
	}
	f.CheckClean(t)
}

func TestJobReplaysUnrouted(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Exec(t, `UPDATE handler SET message_types = '{refunded}'`)
	f.ReadVersion(t)
	for i := range 5 {
		m := f.NewMessage(fmt.Sprint("m", i))
		m.Routes = nil
		f.MustInsert(t, m)
	}
	job := inbox.Job{Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Unrouted, SourceID: f.SourceID}}
	if plan := f.MustPlanJob(t, job); plan.Deliveries != 0 {
		t.Errorf("the plan is %+v, and nobody subscribes", plan)
	}
	named := job
	named.ToHandler = f.HandlerID
	named.Filter.MessageID = "m3"
	if ended := f.RunJob(t, f.MustCreateJob(t, named).ID, 2); storetest.JobCounts(ended) != [3]int64{1, 1, 0} {
		t.Errorf("the job to a named handler is %+v", ended)
	}
	f.Exec(t, `UPDATE handler SET message_types = '{paid}'`)
	if ended := f.RunJob(t, f.MustCreateJob(t, job).ID, 2); storetest.JobCounts(ended) != [3]int64{4, 4, 0} {
		t.Errorf("the job is %+v, want the other four", ended)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery WHERE replay_no = 1 AND status = 'PENDING'`); n != 5 {
		t.Errorf("%d deliveries, want 5", n)
	}
	f.CheckClean(t)
}

// TestPlanIsWhatTheJobDoes compares a dry run with the job, for filters of each kind.
func TestPlanIsWhatTheJobDoes(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddHandler(t, "other")
	gone := f.AddHandler(t, "gone")
	f.ReadVersion(t)
	var messages []inbox.Message
	for i := range 40 {
		m := f.NewMessage(fmt.Sprint("m", i))
		m.MessageType, m.BizKey = []string{"paid", "refunded"}[i%2], fmt.Sprint("order ", i%10)
		m.Routes = append(m.Routes, inbox.Route{HandlerID: other, MaxRetryCount: 2}, inbox.Route{
			HandlerID: gone, MaxRetryCount: 2,
		})
		messages = append(messages, m)
	}
	f.MustInsert(t, messages...)
	f.Exec(t, `UPDATE handler SET deleted_at = now() WHERE name = 'gone'`)
	for _, filter := range []inbox.Filter{
		{},
		{HandlerID: other},
		{MessageType: "paid"},
		{BizKey: "order 3"},
		{MessageID: "m7"},
		{HandlerID: f.HandlerID, MessageType: "refunded"},
		{HandlerID: gone},
		{Messages: []int64{9, 3, 4, 999}},
		{Messages: []int64{3, 4}, MessageType: "paid", HandlerID: other},
		{Messages: []int64{8, 9}, MessageID: "m7"},
	} {
		f.Exec(t, `UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity', `+
			`claim_seq = nextval('claim_fence')`)
		job := inbox.Job{Action: inbox.JobRetry, Filter: filter}
		plan := f.MustPlanJob(t, job)
		ended := f.RunJob(t, f.MustCreateJob(t, job).ID, 7)
		if int(ended.Moved) != plan.Deliveries || ended.Skipped != 0 ||
			(plan.Deliveries == 0) != (filter.HandlerID == gone) {
			t.Errorf("%+v: the job moved %d and skipped %d, the plan was %+v", filter, ended.Moved, ended.Skipped, plan)
		}
		if filter.Messages != nil {
			if n := f.Value(t, `SELECT count(*) FROM job_delivery WHERE job_id = $1 AND id <> ALL ($2::bigint[])`,
				ended.ID, filter.Messages); n != 0 {
				t.Errorf("%+v: the job moved %d others", filter, n)
			}
		}
		var groups []string
		for _, g := range plan.Groups {
			groups = append(groups, fmt.Sprint(g.Handler, " ", g.MessageType, " ", g.Deliveries))
		}
		rows, err := f.Pool.Query(t.Context(), `
SELECT h.name || ' ' || m.message_type || ' ' || count(*) FROM job_delivery AS j `+
			`JOIN handler AS h ON h.id = j.handler_id JOIN inbox_message AS m ON m.id = j.id
WHERE job_id = $1 GROUP BY h.name, m.message_type ORDER BY count(*) DESC, h.name, m.message_type`, ended.ID)
		if err != nil {
			t.Fatal(err)
		}
		var moved []string
		for rows.Next() {
			var text string
			if err := rows.Scan(&text); err != nil {
				t.Fatal(err)
			}
			moved = append(moved, text)
		}
		rows.Close()
		if !slices.Equal(groups, moved) {
			t.Errorf("%+v: the plan was %q, the job moved %q", filter, groups, moved)
		}
	}
}

// TestJobKeepsOrder: deliveries of an ordering key that a job replays or retries stay in order, even if the handler is
// faster than the job.
func TestJobKeepsOrder(t *testing.T) {
	t.Parallel()
	const messages = 12
	for _, action := range []inbox.JobAction{inbox.JobReplay, inbox.JobRetry} {
		f := newFixture(t)
		f.KeepOrder(t, inbox.WhenParkedSkip)
		job := inbox.Job{Action: action, Filter: inbox.Filter{HandlerID: f.HandlerID}}
		result := storetest.Permanent
		if action == inbox.JobReplay {
			job.Filter.Status = inbox.Done
			result = storetest.Done
		}
		deliver := func(how func(inbox.Claim) inbox.Result) (order []int64) {
			for claims := f.MustClaim(t, 10); len(claims) > 0; claims = f.MustClaim(t, 10) {
				for _, c := range claims {
					order = append(order, c.Message)
					f.MustRecord(t, how(c))
				}
			}
			return order
		}
		for i := range messages {
			f.MustInsert(t, f.Ordered(fmt.Sprint("m", i), "a"))
		}
		want := deliver(result)
		id := f.MustCreateJob(t, job).ID
		var got []int64
		for j := f.ReadJob(t, id); j.Status == inbox.JobRunning; j = f.ReadJob(t, id) {
			selection, err := f.SelectForJob(t.Context(), &j, 5)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := f.MoveForJob(t.Context(), &j, inbox.JobPage{
				Messages: selection.Messages, Cursor: selection.Next,
			}); err != nil {
				t.Fatal(err)
			}
			got = append(got, deliver(storetest.Done)...)
		}
		if len(want) != messages || !slices.Equal(got, want) {
			t.Errorf("%s: delivered %v, first %v", action, got, want)
		}
		f.CheckClean(t)
	}
}

// TestJobOfAnEarlierBuild: such a job runs from the newest message to the oldest, and is finished in that order.
func TestJobOfAnEarlierBuild(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 6)
	id := f.MustCreateJob(t, inbox.Job{Action: inbox.JobDiscard}).ID
	f.Exec(t, `UPDATE job SET filter = filter - 'OldestFirst', cursor = top - 2`) // has done two
	if j := f.ReadJob(t, id); j.Progress() <= 0 || j.Progress() >= 0.5 {
		t.Errorf("its progress is %v, want a third", j.Progress())
	}
	if ended := f.RunJob(t, id, 2); storetest.JobCounts(ended) != [3]int64{4, 4, 0} || ended.Progress() != 1 {
		t.Errorf("the job is %+v, want the other four", ended)
	}
}

func TestCancelJob(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 6)
	j := f.MustCreateJob(t, inbox.Job{Action: inbox.JobDiscard, Filter: inbox.Filter{HandlerID: f.HandlerID}})
	selection, err := f.SelectForJob(t.Context(), j, 2)
	if err != nil {
		t.Fatal(err)
	}
	page := inbox.JobPage{Messages: selection.Messages, Cursor: selection.Next}
	if moved, err := f.MoveForJob(t.Context(), j, page); err != nil || moved != 2 {
		t.Fatalf("MoveForJob = %d, %v", moved, err)
	}
	if moved, err := f.MoveForJob(t.Context(), j, page); !errors.Is(err, inbox.ErrConflict) || moved != 0 {
		t.Errorf("the same page again, as a leader from before would = %d, %v, want a conflict", moved, err)
	}
	cancelled, err := f.CancelJob(t.Context(), storetest.Operator, j.ID)
	if err != nil || cancelled.Status != inbox.JobCancelled || storetest.JobCounts(cancelled) != [3]int64{2, 2, 0} ||
		cancelled.FinishedAt.IsZero() {
		t.Errorf("CancelJob = %+v, %v", cancelled, err)
	}
	if p := cancelled.Progress(); p <= 0 || p >= 1 {
		t.Errorf("its progress is %v, want a part", p)
	}
	running, err := f.RunningJobs(t.Context())
	if err != nil || len(running) != 0 {
		t.Errorf("RunningJobs = %+v, %v", running, err)
	}
	next, err := f.SelectForJob(t.Context(), &cancelled, 10)
	if err != nil {
		t.Fatal(err)
	}
	if moved, err := f.MoveForJob(t.Context(), &cancelled, inbox.JobPage{
		Messages: next.Messages, Cursor: next.Next,
	}); !errors.Is(err, inbox.ErrConflict) || moved != 0 {
		t.Errorf("a page after that = %d, %v, want a conflict", moved, err)
	}
	if _, err := f.CancelJob(t.Context(), storetest.Operator, j.ID); !errors.Is(err, inbox.ErrConflict) ||
		!strings.Contains(err.Error(), "cancelled") {
		t.Errorf("CancelJob again = %v, want a conflict that says how it ended", err)
	}
	if _, err := f.CancelJob(t.Context(), storetest.Operator, j.ID+1); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("CancelJob of none = %v", err)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`); n != 4 {
		t.Errorf("%d are parked, want 4", n)
	}
	if acts, err := f.ListAudit(t.Context(), inbox.AuditFilter{Action: inbox.JobCancel}, 0, 10); err != nil ||
		len(acts.Items) != 1 {
		t.Errorf("the audit has %+v, %v", acts, err)
	}
}

// TestJobPace checks the earliest time of the next page, which each page records.
func TestJobPace(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 10)
	j := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{HandlerID: f.HandlerID}, Pace: 4})
	selection, err := f.SelectForJob(t.Context(), j, 6)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.MoveForJob(t.Context(), j, inbox.JobPage{
		Messages: selection.Messages, Cursor: selection.Next,
	}); err != nil {
		t.Fatal(err)
	}
	if ms := f.Value(t, `SELECT (extract(epoch FROM next_at - updated_at) * 1000)::bigint FROM job`); ms != 1500 {
		t.Errorf("after 6 deliveries at 4 a second the next page may come after %d ms, want 1500", ms)
	}
	f.Exec(t, `UPDATE job SET next_at = now() + interval '1 hour'`)
	if now := f.ReadJob(t, j.ID); now.Wait < 59*time.Minute {
		t.Errorf("the job waits for %s, want an hour", now.Wait)
	}
}

// TestJobRooms: the number of due deliveries is limited to half of a handler's concurrency.
func TestJobRooms(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	room := func() int {
		t.Helper()
		rooms, err := f.JobRooms(t.Context(), []int64{f.HandlerID}, 500)
		if err != nil || len(rooms) != 1 || rooms[0].HandlerID != f.HandlerID {
			t.Fatalf("JobRooms = %+v, %v", rooms, err)
		}
		return rooms[0].Room
	}
	if n := room(); n != 5 {
		t.Errorf("room for %d at an idle handler with a concurrency of 10, want 5", n)
	}
	f.MustInsert(t, f.NewMessage("a"), f.NewMessage("b"))
	if n := room(); n != 3 {
		t.Errorf("room for %d with 2 due, want 3", n)
	}
	for i := range 8 {
		f.MustInsert(t, f.NewMessage(fmt.Sprint("m", i)))
	}
	if n := room(); n != 0 {
		t.Errorf("room for %d with 10 due, want 0", n)
	}
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() + interval '1 hour'`)
	if n := room(); n != 5 {
		t.Errorf("room for %d with nothing due yet, want 5", n)
	}
	f.Exec(t, `UPDATE handler SET paused = true`)
	if n := room(); n != 500 {
		t.Errorf("room for %d at a paused handler, want 500", n)
	}
}

// TestJobRoomsRiseWithTheSlots: a high maximum alone would let a job bury a slow handler's new messages.
func TestJobRoomsRiseWithTheSlots(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for i := range 30 {
		f.MustInsert(t, f.NewMessage(fmt.Sprint("m", i)))
	}
	f.MustClaim(t, 30)
	for most, want := range map[int]int{0: 5, 20: 10, 1000: 15} {
		f.Exec(t, `UPDATE handler SET max_concurrency = $1`, most)
		if rooms, err := f.JobRooms(t.Context(), []int64{f.HandlerID}, 500); err != nil || rooms[0].Room != want {
			t.Errorf("with a maximum of %d, JobRooms = %+v, %v, want room for %d", most, rooms, err, want)
		}
	}
}

func TestJobOfANewerRelease(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	j := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{HandlerID: f.HandlerID}})
	f.Exec(t, `UPDATE job SET filter = filter || '{"Colour": "red"}'`)
	if now := f.ReadJob(t, j.ID); !now.Broken {
		t.Errorf("a filter with a field that nobody knows was read as %+v", now.Filter)
	}
	if err := f.FailJob(t.Context(), j.ID, "why"); err != nil {
		t.Fatal(err)
	}
	if now := f.ReadJob(t, j.ID); now.Status != inbox.JobFailed || now.Error != "why" || now.FinishedAt.IsZero() {
		t.Errorf("the job is %+v", now)
	}
}

// TestTwoLeadersRunOneJob: two instances can briefly both act as leader. If they process the same page concurrently,
// only one succeeds.
func TestTwoLeadersRunOneJob(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 40)
	for _, job := range []inbox.Job{
		{Action: inbox.JobDiscard, Filter: inbox.Filter{HandlerID: f.HandlerID}},
		{Action: inbox.JobReplay, Filter: inbox.Filter{HandlerID: f.HandlerID, Status: inbox.Discarded}},
	} {
		id := f.MustCreateJob(t, job).ID
		for j := f.ReadJob(t, id); j.Status == inbox.JobRunning; j = f.ReadJob(t, id) {
			selection, err := f.SelectForJob(t.Context(), &j, 8)
			if err != nil {
				t.Fatal(err)
			}
			page := inbox.JobPage{Messages: selection.Messages, Cursor: selection.Next}
			var did atomic.Int64
			var group sync.WaitGroup
			for range 4 {
				group.Go(func() {
					moved, err := f.MoveForJob(t.Context(), &j, page)
					if err == nil {
						did.Add(1)
					} else if !errors.Is(err, inbox.ErrConflict) || moved != 0 {
						t.Errorf("MoveForJob = %d, %v, want a conflict", moved, err)
					}
				})
			}
			group.Wait()
			if n := did.Load(); n != 1 {
				t.Fatalf("%d did the page from %d down, want 1", n, j.Cursor)
			}
		}
		if ended := f.ReadJob(t, id); storetest.JobCounts(ended) != [3]int64{40, 40, 0} {
			t.Errorf("the job is %+v", ended)
		}
	}
	f.CheckClean(t)
}

// TestJobRefused: a page with a row that the database refuses changes nothing, and can be skipped.
func TestJobRefused(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 3)
	f.Exec(t, `ALTER TABLE delivery ADD CONSTRAINT odd CHECK (id <> 2 OR status <> 'PENDING')`)
	j := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{HandlerID: f.HandlerID}})
	selection, err := f.SelectForJob(t.Context(), j, 10)
	if err != nil {
		t.Fatal(err)
	}
	page := inbox.JobPage{Messages: selection.Messages, Cursor: selection.Next}
	if moved, err := f.MoveForJob(t.Context(), j, page); !errors.Is(err, inbox.ErrRefused) || moved != 0 {
		t.Errorf("MoveForJob = %d, %v, want refused", moved, err)
	}
	if now := f.ReadJob(t, j.ID); storetest.JobCounts(now) != [3]int64{} || now.Cursor != j.Cursor ||
		now.Status != inbox.JobRunning {
		t.Errorf("the job is %+v", now)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery WHERE status = 'PENDING'`) + f.Value(t,
		`SELECT count(*) FROM job_delivery`); n != 0 {
		t.Errorf("the refused page left %d rows", n)
	}
	page.Refused = "why"
	if moved, err := f.MoveForJob(t.Context(), j, page); err != nil || moved != 0 {
		t.Errorf("MoveForJob = %d, %v, want them skipped", moved, err)
	}
	if now := f.ReadJob(t, j.ID); storetest.JobCounts(now) != [3]int64{3, 0, 3} || now.Error != "why" ||
		now.Status != inbox.JobEnded {
		t.Errorf("the job is %+v", now)
	}
	f.CheckClean(t)
}

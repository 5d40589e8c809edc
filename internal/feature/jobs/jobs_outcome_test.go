package jobs_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// retryAll runs a job that retries all that is parked.
func (f *fixture) retryAll(t *testing.T) int64 {
	t.Helper()
	return f.RunJob(t, f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry}).ID, 500).ID
}

func (f *fixture) outcome(t *testing.T, job int64) inbox.JobOutcome {
	t.Helper()
	outcomes, err := f.JobOutcomes(t.Context(), []inbox.Job{f.ReadJob(t, job)})
	if err != nil {
		t.Fatalf("JobOutcomes = %v", err)
	}
	return *outcomes[0]
}

func (f *fixture) wantOutcome(t *testing.T, job int64, want inbox.JobOutcome, wantProblems ...string) {
	t.Helper()
	got := f.outcome(t, job)
	var problems []string
	for _, p := range got.Problems {
		problems = append(problems,
			fmt.Sprintf("%d %s %s|%d|%s|%s", p.Deliveries, p.Obstacle, p.Handler, p.ResponseStatus, p.Error,
				p.ResponseBody))
	}
	got.Problems = nil
	got.CountedAt = time.Time{}
	if !reflect.DeepEqual(got, want) || !slices.Equal(problems, wantProblems) {
		t.Errorf("the outcome is %+v %q, want %+v %q", got, problems, want, wantProblems)
	}
}

// answer records the handler's response to a claim.
func (f *fixture) answer(t *testing.T, c inbox.Claim, verdict inbox.Verdict, status int) {
	t.Helper()
	r := inbox.Result{Claim: c, Verdict: verdict, ResponseStatus: status, Delay: time.Hour}
	if verdict != inbox.VerdictDone {
		r.Class, r.Error, r.ResponseBody = inbox.ClassStatus, fmt.Sprint("answered ", status), []byte("no")
	}
	f.MustRecord(t, r)
}

func TestJobOutcome(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 7)
	job := f.retryAll(t)
	f.wantOutcome(t, job, inbox.JobOutcome{Pending: 7})

	claims := f.MustClaim(t, 7)
	f.answer(t, claims[0], inbox.VerdictDone, 200)
	f.answer(t, claims[1], inbox.VerdictRetry, 503)
	f.answer(t, claims[2], inbox.VerdictRetry, 503)
	for _, c := range claims[3:6] {
		f.answer(t, c, inbox.VerdictPermanent, 422)
	}
	for i, result := range []inbox.Status{inbox.Done, inbox.Discarded} {
		if _, err := f.Finish(t.Context(), inbox.Actor{}, claims[4+i].DeliveryID, claims[4+i].ClaimSeq,
			result); err != nil {
			t.Fatal(err)
		}
	}
	want := inbox.JobOutcome{
		Delivered: 1, Failed: 2, Parked: 1, Pending: 1, MarkedDone: 1, Discarded: 1, FirstAttemptFailed: 5,
	}
	problems := []string{"2 failed books|503|answered 503|no", "1 parked books|422|answered 422|no"}
	f.wantOutcome(t, job, want, problems...)

	// A later replay is another run, and a second attempt in flight doesn't hide that the first one failed.
	if _, err := f.Replay(t.Context(), inbox.Actor{}, claims[0].Message, nil); err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED'`)
	again := f.MustClaim(t, 7)
	f.wantOutcome(t, job, want, problems...)
	for _, c := range again {
		f.answer(t, c, inbox.VerdictDone, 200)
	}
	want.Delivered = 3
	want.Failed = 0
	f.wantOutcome(t, job, want, problems[1])

	f.Exec(t, `DELETE FROM outcome`)
	f.wantOutcome(t, job, inbox.JobOutcome{Parked: 1, Pending: 1, Expired: 5, FirstAttemptFailed: 5}, problems[1])
}

func TestJobOutcomeSaysWhatHolds(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.KeepOrder(t, "block")
	f.MustInsert(t, f.Ordered("first", "k"), f.Ordered("second", "k"))
	for range 2 {
		f.answer(t, f.MustClaim(t, 1)[0], inbox.VerdictDone, 200)
	}
	job := f.MustCreateJob(t, inbox.Job{Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Done}}).ID
	f.RunJob(t, job, 9)
	f.wantOutcome(t, job, inbox.JobOutcome{Pending: 2})

	f.Exec(t, `UPDATE handler SET paused = true`)
	f.wantOutcome(t, job, inbox.JobOutcome{Held: 2}, "2 paused books|0||")
	f.Exec(t, `UPDATE handler SET paused = false`)

	open := []inbox.OpenBreaker{{HandlerID: f.HandlerID, Reason: "down"}}
	if _, err := f.ReportBreakers(t.Context(), storetest.Owner, open); err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `UPDATE breaker SET seen_at = now() + interval '1 h'`) // however slow the test is
	f.wantOutcome(t, job, inbox.JobOutcome{Held: 2}, "2 breaker books|0|down|")
	f.retryAll(t) // requests a trial
	f.wantOutcome(t, job, inbox.JobOutcome{Pending: 2})
	requests, err := f.TrialRequests(t.Context(), storetest.Owner, nil)
	if err == nil && len(requests) == 1 {
		requests, err = f.TrialRequests(t.Context(), storetest.Owner, requests)
	}
	if err != nil || len(requests) != 0 {
		t.Errorf("after the trial failed, TrialRequests = %v, %v", requests, err)
	}
	f.wantOutcome(t, job, inbox.JobOutcome{Held: 2}, "2 breaker books|0|down|")
	f.Exec(t, `DELETE FROM breaker`)

	f.answer(t, f.MustClaim(t, 1)[0], inbox.VerdictPermanent, 422)
	f.wantOutcome(t, job, inbox.JobOutcome{Held: 1, Parked: 1, FirstAttemptFailed: 1},
		"1 ordering_key books|0|answered 422|", "1 parked books|422|answered 422|no")
}

// TestLargeJobOutcome: each read counts one part and the next read continues. Finished deliveries aren't read again.
func TestLargeJobOutcome(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const n = 12_000
	job := f.retryAll(t)
	f.Exec(t, `
WITH moved AS (
    INSERT INTO job_delivery (id, handler_id, job_id, claim_seq, replay_no)
    SELECT n, $1, $2, 0, 0 FROM generate_series(1, $3::int) AS n RETURNING id, handler_id
)
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status)
SELECT id, handler_id, 1, now(), now(), 1, 'PENDING' FROM moved`, f.HandlerID, job, n)
	f.Exec(t, `UPDATE job SET moved = $1, selected = $1`, n)
	f.wantOutcome(t, job, inbox.JobOutcome{Pending: 10_000, Uncounted: 2_000})
	f.wantOutcome(t, job, inbox.JobOutcome{Pending: n})

	f.Exec(t, `
WITH done AS (DELETE FROM delivery RETURNING *)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_token, result)
SELECT id, handler_id, source_id, received_at, now(), gen_random_uuid(), 'DONE' FROM done`)
	f.outcome(t, job)
	f.wantOutcome(t, job, inbox.JobOutcome{Delivered: n})
	f.Exec(t, `DELETE FROM outcome`)
	f.wantOutcome(t, job, inbox.JobOutcome{Delivered: n})

	// Retention removes the rows of an old job, and lowers its count.
	f.Exec(t, `DELETE FROM job_delivery WHERE id > 5`)
	f.Exec(t, `UPDATE job SET moved = 5, selected = 5`)
	f.wantOutcome(t, job, inbox.JobOutcome{Expired: 5})
}

func TestOutcomeOfRunningJob(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "m", 5)
	id := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry}).ID
	for j := f.ReadJob(t, id); j.Status == inbox.JobRunning; j = f.ReadJob(t, id) {
		f.wantOutcome(t, id, inbox.JobOutcome{Delivered: j.Moved})
		selection, err := f.SelectForJob(t.Context(), &j, 2)
		if err == nil {
			_, err = f.MoveForJob(t.Context(), &j, inbox.JobPage{Messages: selection.Messages, Cursor: selection.Next})
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range f.MustClaim(t, 5) {
			f.answer(t, c, inbox.VerdictDone, 200)
		}
	}
	f.wantOutcome(t, id, inbox.JobOutcome{Delivered: 5})
}

// TestReplayOfMissedMessages: a handler gets the messages that it subscribes to and never received, whether or not
// another handler received them.
func TestReplayOfMissedMessages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	late := f.AddHandler(t, "late")
	f.Exec(t, `UPDATE handler SET sources = '{shop}', message_types = '{paid}' WHERE id = $1`, late)
	elsewhere := f.Value(t, `INSERT INTO source (name, provider) VALUES ('other', 'none') RETURNING id`)
	f.ReadVersion(t)
	unrouted := f.NewMessage("unrouted")
	had := f.NewMessage("had")
	otherType := f.NewMessage("type")
	otherSource := f.NewMessage("source")
	unrouted.Routes, had.Routes[0].HandlerID, otherType.MessageType, otherSource.SourceID = nil, late, "sent", elsewhere
	f.MustInsert(t, f.Keyed("routed", "k"), unrouted, had, otherType, otherSource)
	f.MustInsert(t, f.Keyed("duplicate", "k"))

	missed := inbox.Job{Action: inbox.JobReplay, ToHandler: late, Filter: inbox.Filter{Missed: true}}
	outside := missed
	outside.Filter.Within = &inbox.Reach{Sources: []int64{elsewhere}}
	if all, some := f.MustPlanJob(t, missed), f.MustPlanJob(t, outside); all.Deliveries != 2 || some.Deliveries != 0 {
		t.Errorf("the plans are %+v, and for another source's token %+v; want 2 and 0", all, some)
	}
	for _, want := range []int64{2, 0} {
		if j := f.RunJob(t, f.MustCreateJob(t, missed).ID, 1); j.Moved != want || j.Skipped != 0 {
			t.Errorf("the job is %+v, want %d moved", j, want)
		}
	}
	got := f.Texts(t, fmt.Sprintf(
		`SELECT message_id FROM delivery JOIN inbox_message USING (id) WHERE handler_id = %d ORDER BY 1`, late))
	if want := []string{"had", "routed", "unrouted"}; !slices.Equal(got, want) {
		t.Errorf("the handler gets %q, want %q", got, want)
	}
	f.CheckClean(t)
}

func TestReplayOfWhatADeletedHandlerHasMissed(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddHandler(t, "other")
	f.ReadVersion(t)
	elsewhere := f.NewMessage("discarded elsewhere")
	elsewhere.Routes[0].HandlerID = other
	f.MustInsert(t, f.NewMessage("discarded first"), f.NewMessage("done"), elsewhere, f.NewMessage("discarded last"))
	f.Exec(t, `
WITH ended AS (DELETE FROM delivery RETURNING *)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, result)
SELECT id, handler_id, e.source_id, e.received_at, now(), nextval('claim_fence'), replay_no,
       CASE message_id WHEN 'done' THEN 'DONE' ELSE 'DISCARDED' END
FROM ended AS e JOIN inbox_message USING (id)`)
	f.Exec(t, `UPDATE handler SET deleted_at = now() WHERE id = $1`, f.HandlerID)
	successor := f.AddHandler(t, "successor")
	f.Exec(t, `UPDATE handler SET sources = '{shop}' WHERE id = $1`, successor)

	filter := inbox.Filter{Missed: true, Status: inbox.Discarded}
	f.RunJob(t, f.MustCreateJob(t, inbox.Job{Action: inbox.JobReplay, ToHandler: successor, Filter: filter}).ID, 1)
	got := f.Texts(t, `SELECT message_id FROM delivery JOIN inbox_message USING (id) ORDER BY 1`)
	if want := []string{"discarded first", "discarded last"}; !slices.Equal(got, want) {
		t.Errorf("the successor gets %q, want %q", got, want)
	}
}

// BenchmarkJobOutcome reads the outcome of a job whose million deliveries have all failed again, so each read counts.
func BenchmarkJobOutcome(b *testing.B) {
	url := pgtest.New(b).URL
	db, err := postgres.Open(b.Context(), url, 1)
	if err != nil {
		b.Fatal(err)
	}
	defer db.Close()
	conn, err := pgx.Connect(b.Context(), url)
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = conn.Close(b.Context()) }()
	job := inbox.Job{Action: inbox.JobRetry}
	if err := db.CreateJob(b.Context(), inbox.Actor{}, &job); err != nil {
		b.Fatal(err)
	}
	job.Status = inbox.JobEnded
	job.Moved = 1_000_000
	_, err = conn.Exec(b.Context(), `
WITH moved AS (
    INSERT INTO job_delivery (id, handler_id, job_id, claim_seq, replay_no)
    SELECT n, 1, $1, 0, 0 FROM generate_series(1, $2::int) AS n RETURNING id
), failed AS (
    INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count, class)
    SELECT id, 1, 1, now(), 1, gen_random_uuid(), 0, 0, 'timeout' FROM moved
)
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status)
SELECT id, 1, 1, now(), now(), 1, 'FAILED' FROM moved`, job.ID, job.Moved)
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if _, err := db.JobOutcomes(b.Context(), []inbox.Job{job}); err != nil {
			b.Fatal(err)
		}
	}
}

package browse_test

import (
	"fmt"
	"io/fs"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/migrations"
)

// causes returns the causes as "handler class status count types answer error".
func (f *fixture) causes(t *testing.T, within *inbox.Reach, handler int64) []string {
	t.Helper()
	causes, err := f.ParkedCauses(t.Context(), within, handler)
	if err != nil {
		t.Fatalf("ParkedCauses = %v", err)
	}
	var list []string
	for _, c := range causes {
		if c.Oldest.IsZero() || c.Newest.Before(c.Oldest) || c.Count.AtLeast {
			t.Errorf("a cause is %+v", c)
		}
		list = append(list, fmt.Sprintf("%s %s %d %d %s %q %s",
			c.Handler, c.Class, c.ResponseStatus, c.Count.N, c.MessageTypes, c.ResponseBody, c.LastError))
	}
	return list
}

// TestParkedCauses: a delivery is counted under the cause of its latest failure, regardless of earlier ones. A job for
// that cause selects exactly the counted deliveries.
func TestParkedCauses(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	if causes := f.causes(t, nil, 0); causes != nil {
		t.Errorf("nothing is parked for %q", causes)
	}
	messages := make([]inbox.Message, 6)
	for i := range messages {
		messages[i] = f.NewMessage(fmt.Sprint("m", i))
		messages[i].MessageType = []string{"paid", "refunded"}[i%2]
	}
	f.MustInsert(t, messages...)
	claims := f.MustClaim(t, 6)
	timedOut := func(r inbox.Result) inbox.Result {
		r.Class = inbox.ClassTimeout
		r.ResponseStatus = 0
		r.ResponseBody = nil
		r.Error = "no answer within 5s"
		return r
	}
	answered := func(r inbox.Result, status int) inbox.Result {
		r.ResponseStatus, r.Error = status, fmt.Sprint("answered ", status)
		return r
	}
	// The first three fail with 500 at first. Then one has no answer, one gets 503, and one is FAILED for that.
	f.MustRecord(t, storetest.Failed(claims[0]), storetest.Failed(claims[1]), storetest.Failed(claims[2]),
		storetest.Permanent(claims[3]), storetest.Permanent(claims[4]), timedOut(storetest.Permanent(claims[5])))
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED'`)
	again := f.MustClaim(t, 3)
	f.MustRecord(t, timedOut(storetest.Permanent(again[0])), answered(storetest.Permanent(again[1]), 503),
		answered(storetest.Failed(again[2]), 503))

	want := []string{
		`books status 500 2 [paid refunded] "oops\x00" answered 500`,
		`books timeout 0 2 [paid refunded] "" no answer within 5s`,
		`books status 503 1 [refunded] "oops\x00" answered 503`,
	}
	if got := f.causes(t, nil, 0); !slices.Equal(got, want) {
		t.Errorf("causes = %q, want %q", got, want)
	}
	// A result that arrived after the lease expired isn't the cause of parking.
	f.Exec(t, `
INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count, stale,
                     class, response_body)
SELECT id, handler_id, source_id, now(), claim_seq + 1, gen_random_uuid(), 0, 0, true, 'status', 'late'
FROM delivery WHERE status = 'MANUAL_REQUIRED'`)
	if got := f.causes(t, nil, 0); !slices.Equal(got, want) {
		t.Errorf("with late results the causes = %q, want %q", got, want)
	}
	other := f.AddHandler(t, "other")
	for _, within := range []*inbox.Reach{{Handlers: []int64{other}}, {Sources: []int64{0}}} {
		if got := f.causes(t, within, 0); got != nil {
			t.Errorf("within %+v causes = %q", within, got)
		}
	}
	if got := f.causes(t, nil, other); got != nil {
		t.Errorf("causes at the other handler = %q", got)
	}

	for _, test := range []struct {
		class  inbox.Class
		status int
		also   []inbox.Status
		want   int
	}{
		{inbox.ClassStatus, 500, nil, 2},
		{inbox.ClassTimeout, inbox.NoAnswer, nil, 2},
		{"", inbox.NoAnswer, nil, 2},
		{inbox.ClassStatus, 503, nil, 1},
		{inbox.ClassStatus, 503, []inbox.Status{inbox.Failed}, 2},
		{inbox.ClassStatus, 0, nil, 3},
		{inbox.ClassTLS, 0, nil, 0},
	} {
		filter := inbox.Filter{
			Status: inbox.ManualRequired, Also: test.also, HandlerID: f.HandlerID,
			LastClass: test.class, LastResponseStatus: test.status,
		}
		if plan := f.MustPlanJob(t, inbox.Job{Action: inbox.JobRetry, Filter: filter}); plan.Deliveries != test.want {
			t.Errorf("%q %d %v would retry %+v, want %d", test.class, test.status, test.also, plan, test.want)
		}
		if list := f.Deliveries(t, filter, 1); len(list) != test.want {
			t.Errorf("%q %d %v lists %+v, want %d", test.class, test.status, test.also, list, test.want)
		}
	}
	filter := inbox.Filter{HandlerID: f.HandlerID, LastClass: inbox.ClassTimeout, LastResponseStatus: inbox.NoAnswer}
	if ended := f.RunJob(t, f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: filter}).ID,
		1); ended.Moved != 2 {
		t.Errorf("the job is %+v, want two moved", ended)
	}
	if got := f.causes(t, nil, f.HandlerID); !slices.Equal(got, []string{want[0], want[2]}) {
		t.Errorf("after the retry the causes are %q", got)
	}
	f.CheckClean(t)
}

// TestCausesOfEarlierReleases: the migration takes causes from the ledger. Deliveries without one get a separate
// cause.
func TestCausesOfEarlierReleases(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("first"))
	f.Park(t)
	f.ParkMany(t, "unknown", 2) // without attempts
	f.Exec(t, `UPDATE delivery SET last_class = NULL, last_response_status = NULL`)
	if got, want := f.causes(t, nil, 0), []string{`books unknown 0 3 [paid] "" `}; !slices.Equal(got, want) {
		t.Errorf("causes = %q, want %q", got, want)
	}
	files, err := fs.Glob(migrations.FS, "*_parked_cause_before.sql")
	if err != nil || len(files) != 1 {
		t.Fatalf("the migration is %q, %v", files, err)
	}
	text, err := fs.ReadFile(migrations.FS, files[0])
	if err != nil {
		t.Fatal(err)
	}
	f.Exec(t, string(text))
	want := []string{`books unknown 0 2 [paid] "" `, `books status 500 1 [paid] "oops\x00" answered 500`}
	if got := f.causes(t, nil, 0); !slices.Equal(got, want) {
		t.Errorf("causes = %q, want %q", got, want)
	}
	filter := inbox.Filter{HandlerID: f.HandlerID, LastClass: inbox.ClassUnknown}
	if plan := f.MustPlanJob(t, inbox.Job{Action: inbox.JobRetry, Filter: filter}); plan.Deliveries != 2 {
		t.Errorf("a job for what is unknown would take %+v, want 2", plan)
	}
}

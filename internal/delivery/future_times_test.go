package delivery_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestClockWasAhead: PostgreSQL's clock was briefly an hour ahead and is correct again. Rows stored during that time
// must not delay anything for an hour.
func TestClockWasAhead(t *testing.T) {
	t.Parallel()
	// holds returns a check that the rows satisfy a condition after the leader has run.
	holds := func(condition string) func(t *testing.T, f *fixture) bool {
		return func(t *testing.T, f *fixture) bool {
			f.MustReclaim(t)
			return f.Value(t, `SELECT count(*) FROM `+condition) == 1
		}
	}
	const leased = `delivery WHERE status = 'PROCESSING' AND claimed_at <= now()
AND lease_until BETWEEN now() + interval '1 s' AND now() + interval '21 s'`
	for _, test := range []struct {
		name  string
		ahead string // simulates rows written at that time; @ahead is an hour from now
		over  func(t *testing.T, f *fixture) bool
	}{
		{
			"a claim", `
UPDATE delivery SET claimed_at = @ahead, lease_until = @ahead + interval '20 s' WHERE status = 'PROCESSING'`,
			holds(leased),
		},
		{"a claim's lease", `UPDATE delivery SET lease_until = @ahead WHERE status = 'PROCESSING'`, holds(leased)},
		{
			"a message", `UPDATE delivery SET received_at = @ahead, next_retry_time = @ahead WHERE status = 'PENDING'`,
			holds(`delivery WHERE status = 'PENDING' AND next_retry_time <= now()`),
		},
		{
			"a message, behind many retries that wait for longer", `
WITH retries AS (
    INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, retry_count, max_retry_count, status)
    SELECT -n, handler_id, source_id, now(), now() + interval '2 h', 1, 12, 'FAILED'
    FROM delivery CROSS JOIN generate_series(1, 200) AS n WHERE status = 'PENDING'
), done AS (
    INSERT INTO outcome (id, source_id, received_at, finished_at, result)
    SELECT id, source_id, now(), @ahead, 'UNROUTED' FROM delivery WHERE status = 'PENDING'
)
UPDATE delivery SET received_at = @ahead, next_retry_time = @ahead WHERE status = 'PENDING'`,
			holds(`delivery WHERE status = 'PENDING' AND next_retry_time <= now()`),
		},
		{
			"a retry", `
WITH failure AS (UPDATE attempt SET finished_at = @ahead)
UPDATE delivery SET next_retry_time = @ahead + interval '1 min' WHERE status = 'FAILED'`,
			holds(`delivery WHERE status = 'FAILED'
AND next_retry_time BETWEEN now() + interval '1 s' AND now() + interval '1 min'`),
		},
		{
			"a breaker of an instance that is gone", `
INSERT INTO breaker (handler_id, owner, opened_at, seen_at, reason) SELECT id, 'gone', @ahead, @ahead, '' FROM handler`,
			holds(`breaker WHERE seen_at <= now()`),
		},
		{
			"what a source accepted", `
INSERT INTO source_traffic (source_id, slot, minute, accepted, refused, accepted_at)
SELECT id, 0, date_trunc('minute', @ahead), 1, 0, @ahead FROM source`,
			holds(`source_traffic WHERE accepted_at <= now() AND minute <= now()`),
		},
		{
			"who leads", `UPDATE leader SET owner = 'gone', expires_at = @ahead`,
			func(t *testing.T, f *fixture) bool {
				term, err := f.Lead(t.Context(), storetest.Owner, 15*time.Second)
				return err == nil && term > 0
			},
		},
		{
			"attempts at a rate", `INSERT INTO handler_pace (handler_id, given_until) SELECT id, @ahead FROM handler`,
			func(t *testing.T, f *fixture) bool {
				asks := []inbox.PaceAsk{{HandlerID: f.HandlerID, Rate: 1000, Wanted: 1}}
				if _, err := f.Pace(t.Context(), asks); err != nil {
					t.Fatal(err)
				}
				f.Exec(t,
					`UPDATE handler_pace SET given_until = given_until - interval '0.1 s'`) // as if that had passed
				got, err := f.Pace(t.Context(), asks)
				return err == nil && got[0].Given == 1
			},
		},
		{
			"a breaker's trial", `
INSERT INTO handler_pace (handler_id, given_until, trial_at) SELECT id, '-infinity', @ahead FROM handler`,
			func(t *testing.T, f *fixture) bool {
				allowed, err := f.AllowTrials(t.Context(), map[int64]time.Duration{f.HandlerID: time.Minute})
				return err == nil && len(allowed) == 1
			},
		},
		{
			"a job's next page", `
INSERT INTO job (action, filter, pace, actor, reason, note, fence, top, bottom, cursor, updated_at, next_at)
VALUES ('retry', '{}', 10, 'ann', '', '', 0, 0, 0, 0, @ahead, @ahead + interval '1 min')`,
			func(t *testing.T, f *fixture) bool {
				jobs, err := f.RunningJobs(t.Context())
				return err == nil && len(jobs) == 1 && jobs[0].Wait == 0
			},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.MustInsert(t, f.NewMessage("claimed"))
			f.MustClaim(t, 1)
			f.MustInsert(t, f.NewMessage("failed"))
			f.MustRecord(t, storetest.Failed(f.MustClaim(t, 1)[0]))
			f.MustInsert(t, f.NewMessage("waits"))
			f.Exec(t, strings.ReplaceAll(test.ahead, "@ahead", `(now() + interval '1 hour')`))
			if !test.over(t, f) {
				t.Error("it waits for the hour")
			}
		})
	}
}

package health_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestClosingNoticeCountsWhatHasVanished: the end of a finding is no proof of its repair.
func TestClosingNoticeCountsWhatHasVanished(t *testing.T) {
	t.Parallel()
	const (
		tallied = `
INSERT INTO tally (source_id, handler_id, kind, total, first_at, last_at)
SELECT id, 0, '%s', %d, now(), now() + interval '1 min' FROM source WHERE name = 'shop';`
		deleteShop = `UPDATE source SET deleted_at = now() WHERE name = 'shop'; DELETE FROM tally`
		emptySpool = `
INSERT INTO spool (id, location, measured_at, gained_at) VALUES ('a', 'file:///spool', now() + interval '1 h', now())`
	)
	refuses := func(kinds string, affected int64, tallies string) phase {
		trouble := tally.Trouble{Severity: tally.Critical, Kinds: kinds, Affected: affected}
		return phase{seconds: 80, shop: trouble, sql: tallies}
	}
	signed := fmt.Sprintf(tallied, tally.Unproven, 300)
	burst := refuses("source_refusing", 300, signed)
	kept := refuses("source_refusing", 2, "")
	kept.quarantined = []string{"signature_mismatch", "signature_mismatch"}
	skips := phase{seconds: 80, books: tally.Trouble{Severity: tally.Warning, Kinds: "expression_failed"}}
	restart := func(sql string, roles ...string) phase {
		return phase{seconds: 80, restarts: true, roles: roles, sql: sql, wantCritical: true}
	}

	for name, test := range map[string]struct {
		trouble, end phase
		says         string // "" if the incident is resolved
	}{
		"all were verified":            {burst, phase{accepted: 300}, ""},
		"only a sample was kept":       {burst, phase{accepted: 160}, "no copy of 140 requests"},
		"they have expired":            {burst, phase{sql: `DELETE FROM tally`}, "no copy of 300 requests"},
		"all were verified days later": {burst, phase{sql: `DELETE FROM tally`, accepted: 300}, ""},
		"the source was deleted":       {kept, phase{sql: deleteShop}, "no copy of 2 requests"},
		"it was deleted afterwards":    {kept, phase{sql: deleteShop, accepted: 2}, ""},
		"a scanner sent more":          {refuses("source_refusing", 5000, signed), phase{accepted: 300}, ""},
		"another finding counts more":  {refuses("source_refusing messages_unrouted", 900, ""), phase{}, ""},
		"their own finding has them": {
			refuses("source_refusing", 300, signed+fmt.Sprintf(tallied, tally.UnkeptPrefix+"too_large", 300)), phase{}, "",
		},
		"the incident is about silence": {refuses("source_silent", 0, signed), phase{}, ""},

		"an expression was corrected":     {skips, phase{}, ""},
		"its handler was deleted":         {skips, phase{sql: deleteBooks}, "never got the messages"},
		"a restart without a spool":       {restart("", "ingest"), phase{}, "couldn't count the requests that got 503"},
		"a restart with a spool":          {restart(emptySpool, "ingest"), phase{}, ""},
		"a restart of only the processor": {restart("", "processor"), phase{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.end.seconds = 80
			notices := play(t, []phase{test.trouble, test.end})
			if len(notices) != 2 {
				t.Fatalf("the notices are %+v, want an opening and a closing one", notices)
			}

			closing := notices[1]
			if closing.NeedsAction != (test.says != "") || !strings.Contains(closing.Text, test.says) {
				t.Errorf("the notice is %+v, want it to say %q", closing, test.says)
			}
			if n := len(strings.Fields(closing.Text)); n > 70 {
				t.Errorf("the notice has %d words: %s", n, closing.Text)
			}
		})
	}
}

// TestSkippedMessagesEndWithTheirRepair: an operator may replay only the message that the finding names.
func TestSkippedMessagesEndWithTheirRepair(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		skipped int
		byJob   bool
		want    int64
	}{
		"the only one is replayed":    {1, false, 0},
		"one of four is replayed":     {4, false, 1},
		"a job has got to the latest": {4, true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			m := f.NewMessage("skipped")
			m.Routes = nil
			latest := f.MustInsert(t, m)[0].ID
			f.Exec(t, `
INSERT INTO tally (source_id, handler_id, kind, total, first_at, last_at, sample)
VALUES (0, $1, 'skipped', $2, now(), now(), $3)`, f.HandlerID, test.skipped, latest)

			if test.byJob {
				job := inbox.Job{Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Unrouted}, ToHandler: f.HandlerID}
				f.RunJob(t, f.MustCreateJob(t, job).ID, 10)
			} else if _, err := f.Replay(t.Context(), storetest.Operator, latest, []int64{f.HandlerID}); err != nil {
				t.Fatal(err)
			}

			if err := health.NewDB(f.DB.Pool()).Tidy(t.Context()); err != nil {
				t.Fatal(err)
			}
			if got := f.Value(t, `SELECT count(*) FROM tally`); got != test.want {
				t.Errorf("%d tallies are left, want %d", got, test.want)
			}
		})
	}
}

package health_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// reasons has the reason for each letter of a script. "+" is a request that is taken.
var reasons = map[rune]string{
	'L': "rate_limited", 'D': "commit_timeout", 'S': "signature_mismatch", 'B': "too_large", 'u': "no_signature",
	'X': "source_disabled", 'N': "a reason that a later release adds",
	'T': "no_signature", // with the path token, from a provider that also sends unsigned requests
	'P': "no_signature", // with the path token, from any other provider
}

// TestAnswers plays requests through two instances' counters and the database. In a script, a space is a round of
// reports and takes 5 s, "." is a round without requests, and "|" passes the next requests to the other instance.
func TestAnswers(t *testing.T) {
	t.Parallel()
	repeat := strings.Repeat
	steady := repeat("+ ", 36)
	minute := " " + repeat(". ", 11)
	f := storetest.New(t)
	for _, test := range []struct{ name, script, want string }{
		{"all are taken", "+++ +++ ", "healthy"},
		{"one refusal among many", "+++L+ +++ ", "healthy"},
		{"the latest is refused", "+++L " + repeat(". ", 20), "degraded warning lasted"},
		{"a rate limit refuses most", "+ " + repeat("+LLLLLLLLL+ ", 13), "failing critical lasted"},
		{"and is raised", "+ " + repeat("+LLLLLLLLL+ ", 13) + repeat("++ ", 13), "healthy"},
		{"a rate limit refuses few", repeat("L"+repeat("+", 20)+" ", 14), "degraded warning lasted"},
		{"one instance refuses all", "+ " + repeat("LL|++ ", 14), "failing critical lasted"},
		{"a new reason", "+NN " + repeat(". ", 12), "failing critical lasted"},
		{"a burst is too large", "+" + repeat("B", 55) + " " + repeat(". ", 12), "failing critical lasted"},
		{"a forgery", "+ S " + repeat(". ", 20), "degraded warning lasted"},
		{"a wrong secret", "+ " + repeat("S . . ", 5), "failing critical lasted"},
		{"forgeries beside traffic", repeat("SSSS+SSSS ", 14), "degraded warning lasted"},
		{"forgeries beside slow traffic", "S S S + " + repeat("S ", 30), "degraded warning lasted"},
		{"unsigned requests", "+ " + repeat("uuu ", 30), "healthy"},
		{"unsigned ones with the token", "+ " + repeat("T ", 30), "degraded note"},
		{"for a quarter of an hour", "+ " + repeat("T . . . . . ", 32), "degraded warning lasted note"},
		{"and nothing else ever", "T T ", "failing critical"},
		{"two, 75 s after a signed one", "+ " + repeat(". ", 14) + "TT " + repeat(". ", 14), "degraded note"},
		{"two, 75 s after steady traffic", steady + repeat(". ", 14) + "TT " + repeat(". ", 30), "degraded note"},
		{"many, just after steady traffic", steady + repeat("T ", 16) + repeat(". ", 30), "degraded note"},
		{"after a burst", repeat(". ", 180) + repeat("++ ", 24) + repeat("T ", 60), "degraded note"},
		{"a proxy strips the signature", steady + repeat("T ", 28), "failing critical lasted"},
		{"and does so for an hour", steady + repeat("T . . . . . ", 120), "failing critical lasted"},
		{"beside unsigned ones", repeat("+T ", 36) + repeat("TT ", 28), "failing critical lasted"},
		{"of slow traffic", repeat("+"+minute, 16) + repeat("T"+minute, 11), "failing critical lasted"},
		{"and is fixed", steady + repeat("T ", 28) + "+ ", "healthy note"},
		{"a wrong secret beside unsigned ones", repeat("+T ", 6) + repeat("ST . . ", 6), "failing critical lasted note"},
		{"before each signed one", repeat("T+ ", 18), "healthy note"},
		{"after each signed one", repeat("+T ", 18), "healthy note"},
		{"after the only signed one", "+TT " + repeat(". ", 30), "degraded note"},
		{"three in a minute", "+ " + repeat("T . . . ", 3), "degraded note"},
		{"between rare signed ones", repeat("+ T . . . T . . . T . . . ", 2), "healthy note"},
		{"a small shop loses its signatures", "+" + minute + repeat("P"+minute, 2), "failing critical lasted"},
		{"and gets them back", "+" + minute + repeat("P"+minute, 2) + "+ ", "healthy note"},
		{"it has lost one", "+" + minute + minute + "P" + minute, "degraded warning lasted"},
		{"it has accepted one in the last minute", "+ PP ", "degraded note"},
		{"it accepts others between them", repeat("P+ ", 18), "healthy note"},
		{"a busy shop loses them again", "P " + steady + repeat("P ", 28), "failing critical lasted"},
		{"a failover", "+ DD DD DD DD DD ", "failing critical shared"},
		{"and then silence", "+ DD DD DD DD DD " + repeat(". ", 12), "healthy"},
		{"an outage", "+ " + repeat("DD ", 14), "failing critical lasted shared"},
		{"is told after its repair", "+ " + repeat("DD ", 14) + repeat("++ ", 6), "healthy critical lasted shared"},
		{"an outage with slow traffic", "+ " + repeat("D "+repeat(". ", 23), 3), "failing critical lasted shared"},
		{"forgeries during an outage", "+ " + repeat("SSD "+repeat(". ", 5), 3), "failing critical lasted shared"},
		{"disabled", "X ", "paused"},
		{"disabled, and the provider goes on", repeat("X ", 13), "failing critical lasted"},
	} {
		now := time.Now().Add(time.Minute).Truncate(time.Minute) // in the future, so that the database ends no series
		f.Exec(t, `TRUNCATE tally, traffic`)
		f.Exec(t, `UPDATE source SET created_at = $1`, now)
		var accepted []time.Time
		counters := [2]*tally.Counter{}
		for i := range counters {
			counters[i] = tally.NewCounter(func() time.Time { now = now.Add(time.Millisecond); return now })
		}
		stats := inbox.SourceStats{SourceID: f.SourceID}
		at := 0
		for _, step := range test.script {
			switch step {
			case '+':
				counters[at].Take(f.SourceID)
				stats.Accepted++
				stats.LastAccepted = now
				stats.RefusedInARow, stats.Refusal, accepted = 0, nil, append(accepted, now)
			case '|':
				at = 1
			case ' ':
				for _, c := range counters {
					report(t, f, c)
				}
				now = now.Add(5 * time.Second)
				at = 0
			case '.':
			default:
				key := tally.Key{SourceID: f.SourceID, Kind: tally.KindOf(reasons[step], true)}
				counters[at].Add(key, tally.Event{Reason: reasons[step]})
				if step == 'T' || step == 'P' {
					stats.RefusedInARow++
					stats.Refusal = &inbox.Refusal{For: reasons[step], At: now}
					counters[at].Add(tally.Key{SourceID: f.SourceID, Kind: tally.Unsigned}, tally.Event{})
				}
			}
		}
		f.Exec(t, `INSERT INTO traffic (minute, source_id, handler_id, accepted, refused, done, failed, parked)
			SELECT date_trunc('minute', at), $1, 0, count(*), 0, 0, 0, 0 FROM unnest($2::timestamptz[]) AS at GROUP BY 1`,
			f.SourceID, accepted)
		list, err := health.ReadAnswers(t.Context(), f.Pool, nil, true, []inbox.SourceStats{stats})
		if err != nil {
			t.Fatal(err)
		}
		source := &inbox.Source{ID: f.SourceID, Enabled: !strings.Contains(test.script, "X")}
		facts := health.SourceFacts{SourceStats: list[0], AlsoUnsigned: strings.Contains(test.script, "T")}
		v := health.Source(source, &facts, now, inbox.HealthRecord{})
		got := strings.TrimSpace(string(v.State) + " " + string(v.Trouble.Severity))
		if v.Trouble.Severity != "" && v.Trouble.Until.Sub(v.Trouble.Since) >= time.Minute {
			got += " lasted"
		}
		if v.Trouble.Shared {
			got += " shared"
		}
		if v.Unsigned.Total > 0 {
			got += " note"
		}
		if got != test.want {
			t.Errorf("%s: the source is %q, want %q", test.name, got, test.want)
		}
	}
}

func report(t *testing.T, f *storetest.Fixture, c *tally.Counter) {
	t.Helper()
	err := c.Report(func(b tally.Batch) error {
		_, err := health.NewDB(f.DB.Pool()).Report(t.Context(), &tally.Instance{Name: "a"}, b, 0.2)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestCountsSurviveAFailedReport also shows that a report needs none of the tables of messages.
func TestCountsSurviveAFailedReport(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	tx, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	_, err = tx.Exec(t.Context(), `LOCK inbox_key, inbox_message, delivery, outcome, attempt, quarantine`)
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	c := tally.NewCounter(func() time.Time { now = now.Add(time.Millisecond); return now })
	key := tally.Key{SourceID: f.SourceID, Kind: tally.Unstored}
	c.Add(key, tally.Event{})
	c.Take(f.SourceID)
	c.Add(key, tally.Event{})
	err = c.Report(func(tally.Batch) error {
		c.Add(key, tally.Event{Reason: "meanwhile"})
		return inbox.ErrUnavailable
	})
	if err == nil {
		t.Fatal("the report didn't fail")
	}
	report(t, f, c)
	report(t, f, c)
	if got := f.Texts(t, `SELECT concat_ws(' ', total, in_a_row, reason) FROM tally`); got[0] != "3 2 meanwhile" {
		t.Errorf("the tally is %q, want 3 events, of which 2 in a row", got)
	}
}

package health_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// leaving returns no trouble, but leftovers. play begins at the current time, so an hour ahead is during its incident.
func leaving(offset time.Duration, unproven bool, n int) tally.Trouble {
	repair := &tally.Repair{}
	for range n {
		repair.Leftovers = append(repair.Leftovers, tally.Leftover{
			Text: "It is paused.", Commands: []string{"inboxd resume"}, Last: time.Now().Add(offset), Unproven: unproven,
		})
	}
	return tally.Trouble{Repair: repair}
}

const deleteBooks = `UPDATE handler SET deleted_at = now() WHERE name = 'books'`

// passDiscards gives the first of the discarded messages an outcome at another handler.
func passDiscards(messages, replayNo int) string {
	return fmt.Sprintf(`
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, replay_no, result)
SELECT id, 99, source_id, received_at, finished_at, %d, 'DONE' FROM outcome WHERE id BETWEEN 1001 AND 1000 + %d`,
		replayNo, messages)
}

func TestClosingNotice(t *testing.T) {
	t.Parallel()
	const (
		during, before = time.Hour, -time.Hour

		acceptedEarlier = "; UPDATE outcome SET replay_no = 0"
		firstThree      = " WHERE handler_id = 99 AND id <= 1003"

		paused = " It is paused. Next steps: `inboxd resume`."
		replay = "`inboxd replay --handler books~1 --status DISCARDED --to-handler NEW --dry-run`."
		list   = "`inboxd quarantine list --source shop`"
		verify = "`inboxd quarantine verify --source shop"
	)
	failing := tally.Trouble{Severity: tally.Critical}
	handlerFails := phase{seconds: 80, books: failing}
	sourceFails := phase{seconds: 80, shop: failing}
	instanceFails := phase{seconds: 80, problem: tally.Warning}
	refusals := phase{seconds: 80, shop: failing, quarantined: []string{"signature_mismatch", "no_signature"}}
	// unsigned is an incident with an unsigned request. The source has counted refusals of the given kinds.
	unsigned := func(finding string, counted ...tally.Kind) []phase {
		trouble := tally.Trouble{Severity: tally.Critical, Kinds: finding}
		return []phase{
			{seconds: 80, shop: trouble, quarantined: []string{"no_signature"}, counted: counted}, {seconds: 80, accepted: 1},
		}
	}
	for name, test := range map[string]struct {
		phases      []phase
		needsAction bool
		ends        string
	}{
		"nothing is left":      {[]phase{handlerFails, {seconds: 80}}, false, "is over."},
		"something is left":    {[]phase{handlerFails, {seconds: 80, books: leaving(during, false, 1)}}, true, paused},
		"it may be a stranger": {[]phase{sourceFails, {seconds: 80, shop: leaving(during, true, 1)}}, true, paused},
		"it is older": {
			[]phase{handlerFails, {seconds: 80, books: leaving(before, false, 1)}}, false, "also this to check." + paused,
		},
		"an older stranger": {[]phase{sourceFails, {seconds: 80, shop: leaving(before, true, 1)}}, false, "is over."},
		"it is elsewhere":   {[]phase{handlerFails, {seconds: 80, shop: leaving(during, false, 1)}}, false, "is over."},
		"a new leader has no assessment yet": {
			[]phase{
				handlerFails,
				{seconds: 80, tellFails: true},
				{seconds: 10, newLeader: true, unassessed: true},
				{seconds: 10, books: leaving(during, false, 1)},
			},
			true, paused,
		},
		"discarded deliveries": {
			[]phase{handlerFails, {seconds: 90, discards: 28, sql: deleteBooks}},
			true, replay,
		},
		"the discards were replayed": {
			[]phase{handlerFails, {seconds: 10, discards: 28, sql: deleteBooks}, {seconds: 80, sql: passDiscards(28, 1)}},
			false, "books was deleted.",
		},
		"some discards were replayed": {
			[]phase{handlerFails, {seconds: 10, discards: 28, sql: deleteBooks}, {seconds: 80, sql: passDiscards(25, 1)}},
			true, "3 of them haven't been replayed yet. Next steps: " + replay,
		},
		"another handler also subscribed": {
			[]phase{handlerFails, {seconds: 10, discards: 28, sql: deleteBooks}, {seconds: 80, sql: passDiscards(28, 0)}},
			true, "to another handler. Next steps: " + replay,
		},
		"that handler got its own deliveries again": {
			[]phase{
				handlerFails,
				{seconds: 10, discards: 28, sql: deleteBooks},
				{seconds: 80, sql: passDiscards(28, 0) + ";" + passDiscards(28, 1)},
			},
			true, "to another handler. Next steps: " + replay,
		},
		"the successor had accepted some, and got the others": {
			[]phase{
				handlerFails,
				{seconds: 10, discards: 28, sql: deleteBooks},
				{seconds: 80, sql: passDiscards(28, 1) + acceptedEarlier + firstThree},
			},
			false, "books was deleted.",
		},
		"another handler than the successor had accepted some": {
			[]phase{
				handlerFails,
				{seconds: 10, discards: 28, sql: deleteBooks},
				{seconds: 80, sql: passDiscards(28, 1) + acceptedEarlier + ", handler_id = 98" + firstThree},
			},
			true, "3 of them haven't been replayed yet. Next steps: " + replay,
		},
		"a new handler has the deleted one's name": {
			[]phase{handlerFails, {seconds: 90, discards: 28}},
			true, "--handler books~1 --status DISCARDED --to-handler books --dry-run`.",
		},

		"the installation": {[]phase{instanceFails, {seconds: 80, shop: leaving(during, false, 1)}}, true, paused},
		"the installation, and older ones or strangers": {
			[]phase{instanceFails, {seconds: 80, books: leaving(before, false, 1), shop: leaving(during, true, 1)}},
			false, "is over.",
		},
		"the installation, and many": {
			[]phase{instanceFails, {seconds: 80, shop: leaving(during, false, 9)}},
			true, "5 more findings wait for an operator. Next steps: `inboxd resume`, then `inboxd doctor`.",
		},

		"refused requests": {[]phase{refusals, {seconds: 80}}, true, list + ", then " + verify + "`."},
		"a scanner came beside a wrong secret": {
			unsigned("source_refusing", tally.Foreign, tally.Unproven), false, "is over.",
		},
		"a scanner came during a silence": {unsigned("source_silent", tally.Foreign), false, "is over."},
		"a proxy stripped the signatures": {unsigned("source_refusing", tally.Foreign), true, verify + "`."},
		"unsigned requests had the token": {unsigned("source_refusing", tally.Unsigned, tally.Unproven), true, verify + "`."},
		"a scanner came before": {
			[]phase{{seconds: 60, quarantined: []string{"no_signature"}}, sourceFails, {seconds: 80}}, false, "is over.",
		},
		"the source is still disabled": {
			[]phase{
				{seconds: 80, shop: failing, sql: `UPDATE source SET enabled = false`, quarantined: []string{inbox.SourceDisabled}},
				{seconds: 80},
			},
			true, "--enabled`, then " + verify + " --refused-for source_disabled`.",
		},
		"the quarantine can't be read": {[]phase{refusals, {seconds: 80, countFails: true}}, true, "steps: " + list + "."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			notices := play(t, test.phases)
			if len(notices) != 2 || notices[1].Type != inbox.NoticeIncidentClosed || notices[0].NeedsAction {
				t.Fatalf("the notices are %+v, want an opening and a closing one", notices)
			}
			closing := notices[1]
			if closing.NeedsAction != test.needsAction || !strings.HasSuffix(closing.Text, test.ends) {
				t.Errorf("the notice is %+v, want NeedsAction %t and the end %q", closing, test.needsAction, test.ends)
			}
			advisesReplay := strings.Contains(test.ends, "--status DISCARDED")
			if advisesReplay && (closing.Deleted != "books~1" || closing.Discarded != 28) {
				t.Errorf("the notice is %+v, want the reference of books and its 28 discards", closing)
			}
			if closing.Severity != notices[0].Severity {
				t.Errorf("the severity is %s, want %s", closing.Severity, notices[0].Severity)
			}
		})
	}
}

func TestOpeningNoticeNamesCommands(t *testing.T) {
	t.Parallel()
	failing := func(commands ...string) phase {
		repair := &tally.Repair{Commands: commands}
		return phase{seconds: 80, books: tally.Trouble{Severity: tally.Critical, Summary: "It fails.", Repair: repair}}
	}
	var many []string
	for n := range 100 {
		many = append(many, fmt.Sprint("inboxd step ", n))
	}
	for name, test := range map[string]struct {
		phase phase
		ends  string
	}{
		"each once":        {failing("inboxd a", "inboxd b", "inboxd a"), "fails. Next steps: `inboxd a`, then `inboxd b`."},
		"none repairs it":  {failing(), "fails. Next steps: `inboxd doctor`."},
		"too many":         {failing(many...), "`, then `inboxd doctor`."},
		"the installation": {phase{seconds: 80, problem: tally.Warning}, "Next steps: `inboxd doctor`."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if text := play(t, []phase{test.phase})[0].Text; !strings.HasSuffix(text, test.ends) || len(text) > 512 {
				t.Errorf("the notice says %q, want at most 512 bytes, and the end %q", text, test.ends)
			}
		})
	}
}

// uncounted fails to count the quarantine while fails is true.
type uncounted struct {
	health.IncidentStore
	fails *bool
}

func (s uncounted) Quarantined(ctx context.Context, source int64, from, to time.Time) (health.Quarantined, error) {
	if *s.fails {
		return health.Quarantined{}, errLocked
	}
	return s.IncidentStore.Quarantined(context.WithoutCancel(ctx), source, from, to)
}

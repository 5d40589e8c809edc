package doctor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// repairCase changes a source shop and its handler books, which work.
type repairCase func(s *inbox.Source, h *inbox.Handler, v *inbox.Vitals)

func (change repairCase) assessments() []inbox.Assessment {
	s := &inbox.Source{ID: 1, Name: "shop", Enabled: true, UpdatedAt: ago(500)}
	h := &inbox.Handler{ID: 1, Name: "books", Sources: []string{"shop"}, UpdatedAt: ago(400)}
	v := &inbox.Vitals{Led: true}
	v.At = now
	v.Sources = []inbox.SourceStats{{Source: "shop", LastAccepted: now}}
	change(s, h, v)

	judge := Judge{Sources: []*inbox.Source{s}, Handlers: []*inbox.Handler{h}, Vitals: v}
	return judge.Assess(nil)
}

// assess returns the repairs of the source and of the handler as one.
func (change repairCase) assess() (all tally.Repair) {
	for _, a := range change.assessments() {
		if r := a.Trouble.Repair; r != nil {
			all.Commands = append(all.Commands, r.Commands...)
			all.Leftovers = append(all.Leftovers, r.Leftovers...)
		}
	}
	return all
}

func withBacklog(status inbox.Status, late inbox.Late) repairCase {
	return func(_ *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
		h.Late = late
		v.Handlers = []inbox.HandlerStats{{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{status: {N: 9}}}}
	}
}

func withBrokenOrder(at time.Time) repairCase {
	return func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
		v.Counts.OrderBreaks = map[int64]tally.OrderBreaks{1: {Count: 1, At: at, Last: at}}
	}
}

func withUnkept(reason string) repairCase {
	return func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
		kind, _ := tally.Unkept(reason)
		*v.Sources[0].Answers.Of(kind) = tally.Tally{Total: 1, Last: ago(90), Reason: reason}
	}
}

func TestCommandsOfNotices(t *testing.T) {
	t.Parallel()
	const ping, retry = "inboxd handlers ping books", "inboxd replay --failed --handler books"
	const showHandler, showSource = "inboxd handlers get books", "inboxd sources get shop"
	for name, test := range map[string]struct {
		change repairCase
		want   []string
	}{
		"a failing handler":             {withBacklog(inbox.Failed, ""), []string{ping, retry}},
		"parked deliveries":             {withBacklog(inbox.ManualRequired, ""), []string{retry}},
		"parked ones that may be late":  {withBacklog(inbox.ManualRequired, inbox.LateHold), []string{showHandler}},
		"a failing one that parks late": {withBacklog(inbox.Failed, inbox.LateHold), []string{ping, showHandler}},
		"a broken order": {
			withBrokenOrder(now), []string{"inboxd replay --handler books --out-of-order --dry-run"},
		},
		"a handler's key may only be missing": {
			func(_ *inbox.Source, h *inbox.Handler, _ *inbox.Vitals) { h.SecretFault = "no key" },
			[]string{showHandler},
		},
		"different bodies": {
			func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) { v.Sources[0].Answers.Different.Total = 1 },
			[]string{"inboxd quarantine verify --source shop --refused-for different_body --dry-run"},
		},
		"parked tasks of an outbox": {
			func(s *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
				s.Provider = "outbox"
				v.Outboxes = []inbox.OutboxState{{Source: "shop", At: now, Parked: inbox.Count{N: 1}}}
			},
			[]string{showSource},
		},
		"a time that the gap check has skipped": {
			func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
				v.Gaps = map[int64]*inbox.GapState{1: {GapRecord: inbox.GapRecord{SkippedFrom: ago(99)}}}
			},
			[]string{showSource},
		},
		"a command with quotes": {
			func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
				v.Sources[0].Answers.Unstored = tally.Tally{Total: 2, InARow: 2, First: now, Last: now}
			},
			[]string{showSource},
		},
		"another team's expression": {
			func(_ *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
				h.MessageTypes = []string{"paid"}
				h.Expression = "false"
				v.Unrouted = []inbox.UnroutedType{{SourceID: 1, Type: "paid", Count: inbox.Count{N: 1}, Oldest: now}}
			},
			[]string{showSource},
		},
	} {
		if got := test.change.assess().Commands; !slices.Equal(got, test.want) {
			t.Errorf("%s: the commands are %q, want %q", name, got, test.want)
		}
	}
}

func TestFindingsThatWaitForAPerson(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change        repairCase
		says, command string
		last          time.Time

		unproven, needsResend bool
	}{
		"a broken order": {
			change: withBrokenOrder(ago(90)), says: "after newer ones", last: ago(90),
			command: "inboxd replay --handler books --out-of-order --dry-run",
		},
		"a paused handler": {
			change: func(_ *inbox.Source, h *inbox.Handler, _ *inbox.Vitals) { h.Paused = true },
			says:   "is paused", command: "inboxd handlers resume books", last: ago(400),
		},
		"a disabled source": {
			change: func(s *inbox.Source, _ *inbox.Handler, _ *inbox.Vitals) { s.Enabled = false },
			says:   "is disabled", command: "inboxd sources change shop --enabled", last: ago(500),
		},
		"it was disabled": {
			change: func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
				v.Sources[0].Answers = tally.Answers{WhileDisabled: 3, LastWhileDisabled: ago(600)}
			},
			says: "3 authentic requests", last: ago(600),
			command: "inboxd quarantine verify --source shop --refused-for source_disabled",
		},
		"an oversized request": {
			change: withUnkept("too_large"), says: "body is larger", last: ago(90), unproven: true, needsResend: true,
			command: "inboxd sources change shop --body-limit BYTES",
		},
		"an outage without a spool": {
			change: withUnkept("database_unavailable"), says: "was unreachable", last: ago(90), needsResend: true,
		},
	} {
		left := test.change.assess().Leftovers
		if len(left) != 1 {
			t.Errorf("%s: the leftovers are %+v, want one", name, left)
			continue
		}
		got := left[0]
		if !strings.Contains(got.Text, test.says) || strings.Join(got.Commands, "; ") != test.command ||
			!got.Last.Equal(test.last) || got.Unproven != test.unproven || got.NeedsResend != test.needsResend {
			t.Errorf("%s: the leftover is %+v, want %+v", name, got, test)
		}
	}
}

func TestMereAdviceWaitsForNobody(t *testing.T) {
	t.Parallel()
	doubtfulType := repairCase(func(_ *inbox.Source, h *inbox.Handler, _ *inbox.Vitals) {
		h.MessageTypes = []string{" paid"}
	})
	if got := doubtfulType.assess(); got.Commands != nil || got.Leftovers != nil {
		t.Errorf("the repair is %+v, want none", got)
	}
}

package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

const turnOff = "inboxd handlers change app --check-answer=false"

func stepsOf(f inbox.Finding) string {
	steps := strings.Join(f.Commands, "; ")
	for _, a := range f.Actions {
		steps += "; " + a.Command
	}
	return steps
}

// adviceOf returns the effect, and the commands that are no steps.
func adviceOf(f inbox.Finding) string { return fmt.Sprint(f.Effect, f.OtherCommands) }

func TestUnclearAnswer(t *testing.T) {
	t.Parallel()
	for _, body := range []string{answeredOK, answeredEmpty} {
		for _, f := range findingsAfter(t, time.Minute, body) {
			for _, want := range []string{"What does the app mean", "replay --failed --handler app", turnOff, "be lost"} {
				if !strings.Contains(adviceOf(f), want) {
					t.Errorf("after %s, %s says %q, want %q", body, f.Kind, adviceOf(f), want)
				}
			}
			if steps := stepsOf(f); strings.Contains(steps, "replay") || strings.Contains(steps, "--check-answer") {
				t.Errorf("after %s, %s has the steps %q, want none that needs the answer's meaning", body, f.Kind, steps)
			}
		}
	}
}

func TestStatedFailureKeepsTheCheck(t *testing.T) {
	t.Parallel()
	for _, failure := range []string{
		answeredFail, "answered 200 with an inbox-result other than done, retry and permanent",
	} {
		usual := findingsAfter(t, time.Minute, "answered 500")
		for _, f := range findingsAfter(t, time.Minute, failure) {
			for _, want := range usual {
				if f.Kind == want.Kind && (adviceOf(f) != strings.ReplaceAll(adviceOf(want), "answered 500", failure) ||
					stepsOf(f) != stepsOf(want)) {
					t.Errorf("after %q, %s says %q and %q, want the advice for a 500", failure, f.Kind, f.Effect, stepsOf(f))
				}
			}
		}
	}
}

func TestUnclearAnswerBesideOthers(t *testing.T) {
	t.Parallel()
	ok, other, fail := causes[answeredOK], causes[answeredEmpty], causes[answeredFail]
	type answers = []inbox.FailureCause
	for name, c := range map[string]struct {
		quoted         string
		failed, parked answers
		unchecked      bool
		says, omit     string
	}{
		"another status":       {"answered 500", answers{ok}, nil, false, "you fix", "--check-answer"},
		"one answer":           {answeredOK, answers{ok}, answers{ok}, false, turnOff, "you fix"},
		"two answers":          {answeredOK, answers{ok, other}, nil, false, "done ID", "--check-answer"},
		"an unknown answer":    {answeredOK, answers{ok, {}}, nil, false, "done ID", "--check-answer"},
		"a failure too":        {answeredOK, answers{ok, fail}, nil, false, "done ID", "--check-answer"},
		"the failure is shown": {answeredFail, answers{ok, fail}, nil, false, "done ID", "--check-answer"},
		"a parked failure":     {answeredOK, nil, answers{fail}, false, "done ID", "--check-answer"},
		"the check is off":     {answeredOK, nil, nil, true, "deliveries done --handler app", "--check-answer"},
	} {
		stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Failed: {N: 2}}}
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Name: "app", CheckAnswer: !c.unchecked}}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{stats},
			Failures: []inbox.LatestFailure{
				{HandlerID: 1, Status: inbox.Failed, Error: c.quoted, Cause: causes[c.quoted], Answers: c.failed},
				{HandlerID: 1, Status: inbox.ManualRequired, Answers: c.parked},
			},
		}}
		f := judge.Assess(nil)[0].Findings[0]
		if advice := adviceOf(f); !strings.Contains(advice, c.says) || strings.Contains(advice, c.omit) {
			t.Errorf("%s: %s says %q, want %q without %q", name, f.Kind, advice, c.says, c.omit)
		}
	}
}

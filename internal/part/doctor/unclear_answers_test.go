package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const turnOff = "inboxd handlers change app --check-answer=false"

func answeredWith(body string) string {
	return "answered 200 with " + body + "; the provider expects the text success"
}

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
	for _, body := range []string{"the text ok", "an empty body", "12 bytes of other text", "JSON whose code is 200"} {
		for _, f := range findingsAfter(t, time.Minute, answeredWith(body)) {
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
		answeredWith("the text fail"), answeredWith(`the text "FAILURE"`), answeredWith("20 bytes that begin with error"),
		answeredWith("the text verify_fail"), answeredWith("6 bytes of other text, with a word for failure"),
		answeredWith("the result false"), answeredWith("XML whose Head is ERR"),
		"answered 200 with a body in which {trim:body} is no; the provider expects an answer without that",
		"answered 200 with an inbox-result other than done, retry and permanent",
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
	ok := answeredWith("the text ok")
	fail := answeredWith("the text fail")
	other := answeredWith("6 bytes of other text")
	for name, c := range map[string]struct {
		quoted     string
		errors     tally.Errors
		unchecked  bool
		says, omit string
	}{
		"another status":       {"answered 500", tally.Errors{Failed: []string{ok, ""}}, false, "you fix", "--check-answer"},
		"a rare other status":  {ok, tally.Errors{Failed: []string{ok, ""}}, false, turnOff, "you fix the handler"},
		"two answers":          {ok, tally.Errors{Failed: []string{ok, other}}, false, "done ID", "--check-answer"},
		"an older cause":       {ok, tally.Errors{Failed: []string{ok}, Parked: []string{""}}, false, turnOff, "you fix"},
		"a failure too":        {ok, tally.Errors{Failed: []string{ok, fail}}, false, "done ID", "--check-answer"},
		"the failure is shown": {fail, tally.Errors{Failed: []string{ok, fail}}, false, "done ID", "--check-answer"},
		"a parked failure":     {ok, tally.Errors{Parked: []string{tooOld + fail}}, false, "done ID", "--check-answer"},
		"the check is off":     {ok, tally.Errors{}, true, "deliveries done --handler app", "--check-answer"},
	} {
		stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Failed: {N: 2}}}
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Name: "app", CheckAnswer: !c.unchecked}}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{stats},
			Failures: []inbox.LatestFailure{{HandlerID: 1, Status: inbox.Failed, Error: c.quoted}},
			Counts:   tally.Counts{Errors: map[int64]tally.Errors{1: c.errors}},
		}}
		f := judge.Assess(nil)[0].Findings[0]
		if advice := adviceOf(f); !strings.Contains(advice, c.says) || strings.Contains(advice, c.omit) {
			t.Errorf("%s: %s says %q, want %q without %q", name, f.Kind, advice, c.says, c.omit)
		}
	}
}

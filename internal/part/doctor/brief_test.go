package doctor

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// The longest sentences with which internal/feature/health begins a notice.
const (
	openLead    = "Messages get through again, but something is left."
	closingLead = "The incident is over, but events may be missing or stale."
)

// notice returns the words of a notice in their order, though not its punctuation.
func notice(lead, text string, commands []string) string {
	if len(commands) == 0 {
		commands = []string{"inboxd doctor"}
	}
	return lead + " " + text + " Next steps: " + strings.Join(commands, " then ")
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// addRealTexts gives random measurements the errors and settings of real installations.
func addRealTexts(r *rand.Rand, j *Judge) {
	const brokerError = "dial tcp 192.0.2.7:5672: connect: connection refused"
	failure := oneOf(r, "answered 503", "answered 429", "no answer within 30s", "dial 192.0.2.7:443: connection refused",
		answeredEmpty)
	reason := oneOf(r, "signature_mismatch", "no_signature", "too_large", "requirement_failed", "timestamp_too_old",
		"malformed_body", "key_unavailable", "rate_limited")

	h, v := j.Handlers[0], j.Vitals
	h.Name = "app"
	h.Timeout = 30 * time.Second
	h.Concurrency = 10
	h.MaxConcurrency = rarely(r, 64)
	h.PassRejected = r.IntN(2) == 0
	h.MessageTypes = rarely(r, []string{"*"})
	h.Expression = rarely(r, "false")
	v.Failures[0].Error = failure
	v.Failures[0].Cause = causes[failure]
	v.Failures = append(v.Failures,
		inbox.LatestFailure{HandlerID: 1, Status: inbox.ManualRequired, Error: failure, Cause: causes[failure]})
	v.Handlers[0].LongFailingError = failure
	if breaker := v.Handlers[0].OpenBreaker; breaker != nil {
		breaker.Reason = failure
		breaker.Cause = causes[failure]
	}
	v.Counts.Rises = map[int64][]tally.Rise{1: {{Slots: 20, Obstacle: oneOf(r, "", tally.SlotsUnused, tally.SlowRequest)}}}
	if skipped := v.Counts.Skipped[1]; skipped.Total > 0 {
		skipped.Reason = "no such key: customer"
		v.Counts.Skipped[1] = skipped
	}

	answers := &v.Sources[0].Answers
	answers.Missed.Reason = reason
	answers.Unstored.Reason = "database_unavailable"
	answers.Unstored.Detail = brokerError
	if kind, isUnkept := tally.Unkept(reason); isUnkept {
		*answers.Of(kind) = tally.Tally{Total: 9, First: ago(400), Last: now, Reason: reason}
	}
	answers.WhileDisabled = rarely[int64](r, 9)
	for i := range v.Queues {
		if v.Queues[i].Problem != "" {
			v.Queues[i].Problem = brokerError
		}
	}
	if g := v.Gaps[1]; g != nil {
		g.RefusedFor = reason
		g.Error = "the provider has answered 401, so it refuses the API key"
		g.SkippedWhy = "the provider's list doesn't go back that far"
	}
}

// TestNoticesAreShort assesses random measurements, and counts the words of each notice about a single finding.
func TestNoticesAreShort(t *testing.T) {
	t.Parallel()
	const limit = 70
	longest := map[string]string{} // by kind
	see := func(kind, text string) {
		if len(strings.Fields(text)) > len(strings.Fields(longest[kind])) {
			longest[kind] = text
		}
	}
	extents := strings.NewReplacer(string(health.MostFail), "", string(health.NoneGetsThrough), "")
	for seed := range uint64(20_000) {
		r := rand.New(rand.NewPCG(seed, 0))
		j := randomJudge(r)
		addRealTexts(r, j)

		all := j.Vitals.Counts.Instances
		for _, p := range append(health.Installation(all, now), health.MissingRoles(all, j.Sources, j.Handlers, now)...) {
			see(p.Kind, notice(openLead, p.Summary, nil))
		}
		for _, a := range j.Assess(nil) {
			if a.Trouble.Repair == nil {
				continue
			}
			if len(strings.Fields(extents.Replace(a.Trouble.Kinds))) == 1 {
				see(a.Trouble.Kind, notice(openLead, a.Trouble.Summary, a.Trouble.Repair.Commands))
			}
			for _, l := range a.Trouble.Repair.Leftovers {
				if l.NeedsResend {
					l.Text += " " + tally.SendAgain
				}
				see("a leftover", notice(closingLead, l.Text, l.Commands))
			}
		}
	}

	for kind, text := range longest {
		if n := len(strings.Fields(text)); n > limit {
			t.Errorf("%s has %d words, want at most %d: %s", kind, n, limit, text)
		}
	}
	ofHealth := []string{"deliveries_discarded", "no_leader"} // no assessment has these
	for kind, row := range findingTable(t) {
		if row.incident != nil && longest[kind] == "" && !slices.Contains(ofHealth, kind) {
			t.Errorf("no measurement has led to a notice about %s", kind)
		}
	}
}

// failingWith has a failing handler.
func failingWith(failure string) repairCase {
	return func(_ *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
		h.CheckAnswer = true
		v.Handlers = []inbox.HandlerStats{{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Failed: {N: 9}}}}
		v.Failures = []inbox.LatestFailure{{HandlerID: 1, Status: inbox.Failed, Error: failure, Cause: causes[failure]}}
	}
}

func withQueueProblem(problem string) repairCase {
	return func(s *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
		s.Queue = "nats://broker/?stream=in"
		v.Queues = []inbox.QueueState{{Source: "shop", At: now, Problem: problem}}
	}
}

// TestNoticesKeepTheirCaveats: these commands act at once, or the advice is the whole repair.
func TestNoticesKeepTheirCaveats(t *testing.T) {
	t.Parallel()
	for says, change := range map[string]repairCase{
		"Fix the handler first":        failingWith("answered 500"),
		"a retry may repeat it":        failingWith("no answer within 30s"),
		"may have done the work":       failingWith(answeredEmpty),
		"only if the load causes":      failingWith("answered 429"),
		"until the message fits":       failingWith(tooLarge),
		"only if the broker's have":    withQueueProblem("access refused"),
		"enable it and move them back": withQueueProblem("messages were refused, and none has been stored since: too large"),
		"Nobody gets its alerts": func(s *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
			failingWith("answered 500")(s, h, v)
			h.Format = inbox.FormatSlack
		},
		"lacks the query parameter key": func(s *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
			failingWith("answered 400")(s, h, v)
			h.AsProvider = true
			v.Counts.Dropped = map[int64]tally.Dropped{1: {SourceID: 1, Names: []string{"key"}}}
		},
		"If the handler can take more load": func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
			pending := map[inbox.Status]inbox.Count{inbox.Pending: {N: 9}}
			v.Handlers = []inbox.HandlerStats{{HandlerID: 1, Backlog: pending, OldestDue: ago(99)}}
			v.Activity = map[int64]inbox.Activity{1: {At: now, DoneAt: now, Recent: "+"}}
		},
		"Start a worker": func(_ *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
			h.Pull = true
			pending := map[inbox.Status]inbox.Count{inbox.Pending: {N: 9}}
			v.Handlers = []inbox.HandlerStats{{HandlerID: 1, Backlog: pending, OldestDue: ago(999)}}
		},
		"may be a stranger": func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
			v.Sources[0].Answers.Unproven = tally.Tally{Total: 20, First: ago(99), Last: now, Reason: "signature_mismatch"}
		},
		"would get it twice": func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
			v.Sources[0].Answers.Different.Total = 1
		},
		"let it resend them": func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
			v.Sources[0].Answers.Unstored = tally.Tally{Total: 2, InARow: 2, First: now, Last: now}
		},
		"or delete them": func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
			v.Counts.Acceptable = map[int64]int64{1: 3}
		},
		"if they aren't needed. They can overwrite": func(_ *inbox.Source, _ *inbox.Handler, v *inbox.Vitals) {
			v.Gaps = map[int64]*inbox.GapState{1: {Missing: inbox.Count{N: 5}, GapRecord: inbox.GapRecord{ProgressedAt: now}}}
		},
		"or ignore these types": func(_ *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
			h.MessageTypes = []string{"*"}
			v.Unrouted = []inbox.UnroutedType{{SourceID: 1, Type: "paid", Count: inbox.Count{N: 1}}}
		},
		"Raise the queue's retention": func(s *inbox.Source, h *inbox.Handler, v *inbox.Vitals) {
			withQueueProblem("")(s, h, v)
			v.Queues[0].Skipped = 3
		},
	} {
		var text string
		for _, a := range change.assessments() {
			text += a.Trouble.Summary
		}
		if !strings.Contains(text, says) {
			t.Errorf("the notice says %q, want %q", text, says)
		}
	}
}

func TestCountAndCause(t *testing.T) {
	t.Parallel()
	for failure, want := range map[string]string{
		"answered 503": "answered 503",
		"answered 503; its Retry-After asks for 10m0s": "answered 503",
		"dial 192.0.2.7:443: connection refused":       "connection refused",
		strings.Repeat("ä", 81):                        strings.Repeat("ä", 79) + "…",
	} {
		f := failingWith(failure).assessments()[1].Findings[0]
		if f.Cause != want || f.Count.N != 9 {
			t.Errorf("%s: the cause is %q and the count %d, want %q and 9", failure, f.Cause, f.Count.N, want)
		}
	}
}

func TestALongErrorIsCutInANotice(t *testing.T) {
	t.Parallel()
	a := failingWith("answered 500: " + strings.Repeat("word ", 200)).assessments()[1]
	if n := len(strings.Fields(a.Trouble.Summary)); n > 50 || len(strings.Fields(a.Findings[0].Problem)) < 200 {
		t.Errorf("the notice has %d words, and the problem is %q", n, a.Findings[0].Problem)
	}
}

// The console offers a form for what a finding needs.
func TestFindingsSayWhatTheyNeed(t *testing.T) {
	t.Parallel()
	needed := map[inbox.Need]bool{}
	for seed := range uint64(2_000) {
		r := rand.New(rand.NewPCG(seed, 0))
		j := randomJudge(r)
		addRealTexts(r, j)

		for _, a := range j.Assess(nil) {
			for _, f := range a.Findings {
				needed[f.Needs] = true
				steps := strings.Join(f.Commands, "; ")
				addsSecret := strings.Contains(steps, "sources secrets add")
				createsHandler := strings.HasPrefix(steps, "inboxd handlers create")
				if addsSecret != (f.Needs == inbox.NeedsSecret) || createsHandler != (f.Needs == inbox.NeedsHandler) {
					t.Fatalf("%s needs %q, but its steps are %q", f.Kind, f.Needs, steps)
				}
			}
		}
	}
	if !needed[inbox.NeedsSecret] || !needed[inbox.NeedsHandler] {
		t.Errorf("the findings have needed only %v", needed)
	}
}

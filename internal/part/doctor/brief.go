package doctor

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file has what a notice says of a finding. Its reader is on a phone, and pastes the commands at once. The
// function that reports a finding also sets its short text, from the same statement.

// risk says how a notice offers a step.
type risk int

const (
	safe        risk = iota
	needsDryRun      // the app may get events twice, so the notice adds --dry-run
	needsReader      // the notice leaves it out, and names the command that shows the whole finding
)

// brief is the part of a finding that only notices and the summaries of incidents use.
type brief struct {
	short   []string        // sentences in place of the problem and the effect; without any, a notice has those
	caveats []string        // sentences that follow short
	risks   map[string]risk // by command

	needsResend   bool // the notice ends with tally.SendAgain
	needsFindings bool // the short text refers to other findings, so the last step shows them
}

// inShort sets what a notice says in place of the problem and the effect: what is wrong and why, and how many. A caveat
// of the effect may be left out only if the finding's commands show it before they act.
func (f finding) inShort(sentences ...string) finding {
	f.short = sentences
	return f
}

// addCaveat adds a sentence to the short text, for a caveat of the effect that no command shows.
func (f finding) addCaveat(text string) finding {
	f.caveats = append(f.caveats, text)
	return f
}

// addAdvice adds a sentence to the effect that the short text needs too.
func (f finding) addAdvice(text string) finding {
	f.Effect += " " + text
	return f.addCaveat(text)
}

func (f finding) setRisk(command string, r risk) {
	if f.risks == nil {
		f.risks = map[string]risk{}
	}
	f.risks[command] = r
}

// noticeText omits tally.SendAgain, which a notice says once for all its findings.
func (f finding) noticeText() string {
	if len(f.short) == 0 {
		return f.Problem + " " + f.Effect
	}
	sentences := slices.DeleteFunc(slices.Concat(f.short, f.caveats), func(text string) bool { return text == "" })
	return strings.Join(sentences, " ")
}

// mayOverwrite is the caveat of a step that stores old events at once.
const mayOverwrite = "They can overwrite newer states."

// because returns a sentence for a short text that ends with an error.
func because(statement, failure string) string {
	if failure == "" {
		return sentence(statement)
	}
	return sentence(statement + ": " + tally.Quote(failure))
}

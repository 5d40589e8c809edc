package doctor

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestAReasonIsOnlyThatOfTheLatestRefusal(t *testing.T) {
	t.Parallel()
	for total, saysLatest := range map[int64]bool{1: false, 7: true} {
		stats := inbox.SourceStats{SourceID: 1, Source: "shop", Changed: ago(100)}
		stats.Answers.Unproven = tally.Tally{Total: total, InARow: total, First: ago(9), Last: ago(1), Reason: "too_large"}
		judge := Judge{
			Sources: []*inbox.Source{{ID: 1, Name: "shop", Enabled: true}},
			Vitals:  &inbox.Vitals{At: now, Sources: []inbox.SourceStats{stats}},
		}
		f := judge.Assess(nil)[0].Findings[0]
		hasReason := f.Cause == "too_large" && strings.Contains(f.Problem, inbox.Advice("too_large"))
		if !hasReason || strings.Contains(f.Problem, "The latest one") != saysLatest {
			t.Errorf("after %d refusals, the cause is %q and the problem %q", total, f.Cause, f.Problem)
		}
	}
}

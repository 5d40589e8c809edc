package doctor

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestDroppedParameters(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ query, settings, says, omits string }{
		"no settings":          {"", "", `{"keep_query":["key"]}`, "keeps it"},
		"another is kept":      {"", `{"keep_query": "sig"}`, `{"keep_query":["sig","key"]}`, "keeps it"},
		"it is kept by now":    {"", `{"keep_query": ["key"]}`, "a retry alone can't help", "--settings"},
		"in the handler's URL": {"?key=***", "", "", "keep_query"},
	} {
		stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.ManualRequired: {N: 1}}}
		judge := Judge{
			Sources:  []*inbox.Source{{ID: 2, Name: "shop", Settings: []byte(test.settings)}},
			Handlers: []*inbox.Handler{{ID: 1, Name: "app", URL: "http://localhost/" + test.query, AsProvider: true}},
			Vitals: &inbox.Vitals{
				At: now, Handlers: []inbox.HandlerStats{stats},
				Counts: tally.Counts{Dropped: map[int64]tally.Dropped{1: {SourceID: 2, Names: []string{"key"}}}},
			},
		}
		f := judge.Assess(nil)[1].Findings[0]
		advice := f.Effect + " " + strings.Join(f.Commands, "; ")
		if !strings.Contains(advice, test.says) || strings.Contains(advice, test.omits) {
			t.Errorf("%s: the finding says %q, want %q without %q", name, advice, test.says, test.omits)
		}
		// The parameter may be a credential, so storing it is the last thing to try.
		if before := f.Commands[:len(f.Commands)-1]; strings.Contains(strings.Join(before, " "), "keep_query") {
			t.Errorf("%s: the commands are %q, want keep_query last", name, f.Commands)
		}
	}
}

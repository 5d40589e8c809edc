package doctor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestUnroutedByAnExpression(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, types string
		changedAgo  int
		within      *inbox.Reach
		says, omit  string
	}{
		{"all", "paid", 99, nil, "has left these messages out", "handlers create"},
		{"named", "paid", 99, nil, "the handler books", "subscribes"},
		{"some", "paid sent", 99, nil, "no handler subscribes to the others", "these messages out"},
		{"changed since", "paid", 1, nil, "the handler books", "has left these"},
		{"another type", "sent", 99, nil, "No handler subscribes", "expression"},
		{"another team's handler", "paid", 99, &inbox.Reach{Handlers: []int64{}}, "expression", "books"},
	} {
		judge := Judge{
			Sources: []*inbox.Source{{ID: 1, Name: "shop", Enabled: true}},
			Vitals:  &inbox.Vitals{At: now},
			Handlers: []*inbox.Handler{{
				ID: 1, Name: "books", Sources: []string{"shop"}, MessageTypes: []string{"paid"}, Expression: "false",
				UpdatedAt: ago(test.changedAgo),
			}},
		}
		for messageType := range strings.FieldsSeq(test.types) {
			judge.Vitals.Unrouted = append(judge.Vitals.Unrouted,
				inbox.UnroutedType{SourceID: 1, Type: messageType, Count: inbox.Count{N: 4}, Oldest: ago(60)})
		}
		a := judge.Assess(test.within)[0]
		if got := fmt.Sprint(a.Findings); !strings.Contains(got, test.says) || strings.Contains(got, test.omit) {
			t.Errorf("%s: the findings are %s, want %q without %q", test.name, got, test.says, test.omit)
		}
		if summary := a.Trouble.Summary; summary == "" || strings.Contains(summary, "books") {
			t.Errorf("%s: the incident, which the source's team sees, says %q", test.name, summary)
		}
	}
}

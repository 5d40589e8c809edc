package inbox_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/inbox"
)

// typeIs evaluates the expressions "message_type TYPE".
type typeIs struct{}

func (typeIs) Evaluate(m *inbox.Message, _ *inbox.Source, expressions []string) (answers []inbox.Answer) {
	for _, text := range expressions {
		answers = append(answers, inbox.Answer{Yes: text == "message_type "+m.MessageType})
	}
	return answers
}

func TestExpressionSeesItemTypes(t *testing.T) {
	var many []string
	for n := range 101 {
		many = append(many, strconv.Itoa(n))
	}
	for name, tt := range map[string]struct {
		own, items, subscribed, asked string
		yes, stopped                  bool
	}{
		"a later item":               {own: "a", items: "a b", subscribed: "*", asked: "b", yes: true},
		"an item of another handler": {own: "a", items: "a b", subscribed: "b", asked: "a"},
		"the batch's own type":       {own: "batch", items: "a b", subscribed: "*", asked: "batch", yes: true},
		"an item of a wanted batch":  {own: "batch", items: "a b", subscribed: "*", asked: "b"},
		"an item of another batch":   {own: "batch", items: "a b", subscribed: "b", asked: "b", yes: true},
		"too many types":             {own: "0", items: strings.Join(many, " "), subscribed: "*", stopped: true},
	} {
		h := &inbox.Handler{ID: 1, MessageTypes: []string{tt.subscribed}, Expression: "message_type " + tt.asked}
		m := &inbox.Message{MessageType: tt.own, ItemTypes: strings.Fields(tt.items)}
		if got := inbox.Ask(typeIs{}, nil, m, []*inbox.Handler{h})[1]; got.Yes != tt.yes || got.Stopped != tt.stopped {
			t.Errorf("%s: Ask = %+v, want yes %t, stopped %t", name, got, tt.yes, tt.stopped)
		}
	}
}

func TestUnroutedAs(t *testing.T) {
	for name, tt := range map[string]struct{ own, items, ignored, subscribed, want string }{
		"no items":             {own: "a", ignored: "a", want: "a"},
		"the first is ignored": {own: "a", items: "a b c", ignored: "a", want: "b"},
		"all are ignored":      {own: "a", items: "a b", ignored: "a b", subscribed: "b", want: "a"},
		"one has a handler":    {own: "a", items: "a b c", subscribed: "c", want: "c"},
		"a batch":              {own: "batch", items: "a b", ignored: "a", want: "batch"},
		"an ignored batch":     {own: "batch", items: "a b", ignored: "batch", want: "batch"},
		"a batch of ignored":   {own: "batch", items: "a b", ignored: "a b", want: "a"},
	} {
		source := &inbox.Source{Name: "crm", IgnoreUnrouted: strings.Fields(tt.ignored)}
		h := &inbox.Handler{Sources: []string{"crm"}, MessageTypes: strings.Fields(tt.subscribed)}
		snapshot := &inbox.Snapshot{Handlers: []*inbox.Handler{h}}
		m := &inbox.Message{MessageType: tt.own, ItemTypes: strings.Fields(tt.items)}
		if got := snapshot.UnroutedAs(source, m); got != tt.want {
			t.Errorf("%s: UnroutedAs = %q, want %q", name, got, tt.want)
		}
	}
}

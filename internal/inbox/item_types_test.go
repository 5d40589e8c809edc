package inbox_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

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

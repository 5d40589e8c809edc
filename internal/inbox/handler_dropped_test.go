package inbox_test

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestDroppedHandlerSkipsOnlyWhatItsSuccessorSends(t *testing.T) {
	t.Parallel()
	type handler = inbox.Handler
	both := func(change func(*handler)) func(a, b *handler) { return func(a, b *handler) { change(a); change(b) } }
	for name, c := range map[string]struct {
		change func(dropped, listed *handler)
		skips  bool
	}{
		"a new name":             {func(_, _ *handler) {}, true},
		"a paused successor":     {func(_, h *handler) { h.Paused = true }, true},
		"the same transform":     {both(func(h *handler) { h.Transform = "body" }), true},
		"both are listed":        {func(h, _ *handler) { h.Dropped = false }, false},
		"both are dropped":       {func(_, h *handler) { h.Dropped = true }, false},
		"a successor in no file": {func(_, h *handler) { h.Owner = "" }, false},
		"another secret in URL":  {func(_, h *handler) { h.SecretURL += "2" }, false},
		"an ordered backlog":     {func(h, _ *handler) { h.Skipping = false }, false},
		"another host":           {func(_, h *handler) { withHost(h) }, false},
		"another transform":      {func(_, h *handler) { h.Transform = "body" }, false},
		"another type":           {func(_, h *handler) { h.MessageTypes = []string{"order.lost"} }, false},
		"URLs not yet entered":   {both(func(h *handler) { h.SecretURL = inbox.MissingSecret }), false},
		"workers":                {both(func(h *handler) { h.Pull, h.URL, h.SecretURL = true, "", "" }), false},
		"another item of the batch": {func(dropped, listed *handler) {
			dropped.Transform, listed.Transform = "body", "body"
			listed.MessageTypes = []string{"order.sent"}
		}, false},
	} {
		dropped, listed := newApp("books"), newApp("ledger")
		dropped.ID, dropped.Owner, dropped.Dropped, dropped.Skipping = 1, "git", true, true
		listed.ID, listed.Owner = 2, "git"
		c.change(dropped, listed)

		m := &inbox.Message{MessageType: "order.paid", ItemTypes: []string{"order.paid", "order.sent"}}
		(&inbox.Snapshot{Handlers: []*handler{dropped, listed}}).Route(&inbox.Source{Name: "shop"}, m)
		gets := slices.ContainsFunc(m.Routes, func(r inbox.Route) bool { return r.HandlerID == dropped.ID })
		if gets == c.skips || len(m.Routes) == 0 {
			t.Errorf("%s: the routes are %v, want skips = %t", name, m.Routes, c.skips)
		}
	}
}

package inbox_test

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestIncidentsSelectNotices(t *testing.T) {
	t.Parallel()
	own := []string{inbox.OwnSource, "shop"}
	all := []string{"*"}
	handlers := []*inbox.Handler{
		{ID: 1, Name: "plain", Sources: own, MessageTypes: all},
		{ID: 2, Name: "named", Sources: own, MessageTypes: []string{"incident.opened", "handler.*"}},
		{ID: 3, Name: "incidents", Sources: own, MessageTypes: all, Incidents: true},
		{ID: 4, Name: "narrow", Sources: own, MessageTypes: []string{"incident.opened", "handler.*"}, Incidents: true},
	}
	for _, test := range []struct {
		source, messageType string
		want                []string
	}{
		{inbox.OwnSource, "incident.opened", []string{"incidents", "narrow"}},
		{inbox.OwnSource, "incident.closed", []string{"incidents"}},
		{inbox.OwnSource, "handler.failing", []string{"named", "plain"}},
		{inbox.OwnSource, "delivery.parked", []string{"plain"}},
		{inbox.OwnSource, "database.recovered", []string{"incidents", "plain"}},
		{inbox.OwnSource, "partition.missing", []string{"incidents", "plain"}},
		{inbox.OwnSource, "snapshot.held", []string{"incidents", "plain"}},
		{"shop", "incident.opened", []string{"incidents", "named", "narrow", "plain"}}, // a provider's own type
		{"shop", "order.created", []string{"incidents", "plain"}},
	} {
		m := &inbox.MessageState{Source: test.source, MessageType: test.messageType}
		snapshot := (&inbox.Snapshot{Handlers: handlers}).Follow(nil)
		snapshot.Route(&inbox.Source{Name: test.source}, &m.Message)
		var routed []string
		for _, route := range m.Routes {
			routed = append(routed, snapshot.Handler(route.HandlerID).Name)
		}
		slices.Sort(routed)
		if !slices.Equal(routed, test.want) {
			t.Errorf("%s of %s is routed to %v, want %v", test.messageType, test.source, routed, test.want)
		}
		for _, h := range handlers {
			want := slices.Contains(test.want, h.Name)
			why := h.Declines(m, inbox.Answer{})
			if got := h.Subscribes(test.source, test.messageType); got != want || (why == "") != want {
				t.Errorf("%s and %s of %s: Subscribes = %t and Declines = %q, want %t",
					h.Name, test.messageType, test.source, got, why, want)
			}
		}
	}
}

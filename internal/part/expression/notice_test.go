package expression_test

import (
	"encoding/json"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/expression"
)

// TestExpressionsOnReplacedNotices: an expression for the notices of 0.5.0 gets incidents, and others stay exact.
func TestExpressionsOnReplacedNotices(t *testing.T) {
	t.Parallel()
	evaluator, err := expression.New(func(*inbox.Source) string { return "" })
	if err != nil {
		t.Fatal(err)
	}
	const updated, parked = inbox.NoticeIncidentUpdated, inbox.NoticeParked
	for _, test := range []struct {
		expression string
		notice     inbox.NoticeType
		want       bool
		outdated   string
	}{
		{`message_type in ["handler.failing", "handler.recovered"]`, updated, true, "expression"},
		{`body.id.startsWith("source.")`, updated, true, "expression"},
		{`body.type.endsWith(".failing") && body.handler == "books"`, updated, true, "expression"},
		{`body.type.endsWith(".failing") && body.handler == "stock"`, updated, false, "expression"},
		{`message_type == "handler.failing" || message_type == "incident.closed"`, updated, true, "expression"},
		{`message_type == "handler.failing" && body.handler != "order-updated"`, updated, true, "expression"},
		{`message_type == "handler.failing" && !has(body.incident)`, updated, true, "expression"},
		{`message_type.endsWith(".opened")`, updated, false, ""},
		{`body.type.endsWith("parked")`, parked, true, ""},
		{`has(body.deliveries)`, parked, true, ""},
		{`body.handler == "stock"`, updated, false, ""},
		{`message_type != "incident.updated"`, updated, false, ""},
		{`!message_type.startsWith("incident.") || body.severity == "critical"`, updated, false, ""},
		{`message_type == "delivery.parked"`, updated, false, ""},
		{`message_type == "delivery.parked"`, parked, true, ""},
		{`body.handler == "books"`, parked, false, ""},
	} {
		h := &inbox.Handler{
			ID: 1, Sources: []string{inbox.OwnSource}, MessageTypes: []string{"*"}, Expression: test.expression,
		}
		n := inbox.Notice{ID: string(test.notice) + "/1/2", Type: test.notice, Handler: "books", Severity: "warning"}
		n.Incident = "1"
		if test.notice == parked {
			n = inbox.Notice{ID: n.ID, Type: parked, Handler: "books", Deliveries: []string{"1-1"}}
		}
		body, _ := json.Marshal(n)
		m := &inbox.Message{MessageID: n.ID, MessageType: string(n.Type), ContentType: "application/json", Body: body}

		snapshot := &inbox.Snapshot{Handlers: []*inbox.Handler{h}, Expressions: evaluator}
		snapshot.Route(&inbox.Source{Name: inbox.OwnSource}, m)
		if got := len(m.Routes) == 1; got != test.want || h.OutdatedSetting() != test.outdated {
			t.Errorf("%s gets %s: %t, and its outdated setting is %q; want %t and %q",
				test.expression, test.notice, got, h.OutdatedSetting(), test.want, test.outdated)
		}
	}
}

package api_test

import (
	"encoding/json"
	"testing"

	"github.com/inboxd/inboxd/api"
)

func TestErasureReasonNamesNobody(t *testing.T) {
	t.Parallel()
	const (
		ada    = "ada@example.com"
		reason = "request of Ada@Example.com"
	)
	type filter = map[string]any
	g := newGateway(t)
	for name, c := range map[string]struct {
		filter  filter
		reason  string
		refused bool
	}{
		"the text":               {filter{"text": ada}, reason, true},
		"the text in a link":     {filter{"text": ada}, "https://desk.example/?q=ada%40example.com", true},
		"the key":                {filter{"key": []string{"other", ada}}, reason, true},
		"the key in a word":      {filter{"key": []string{ada}}, "request_ada@example.com", true},
		"a short key":            {filter{"key": []string{"#471"}}, "customer 471", true},
		"a short key by chance":  {filter{"key": []string{"471"}}, "ticket 4711", false},
		"the ordering key":       {filter{"ordering_key": ada}, reason, true},
		"the business key":       {filter{"biz_key": ada}, reason, true},
		"the id":                 {filter{"message_id": ada}, reason, true},
		"a string":               {filter{"expression": `body.email == "ada@example.com"`}, reason, true},
		"an escaped string":      {filter{"expression": `body.email in ['x', 'ada\x40example.com']`}, reason, true},
		"a string in a macro":    {filter{"expression": `body.to.exists(a, a == r"ada@example.com")`}, reason, true},
		"a pattern":              {filter{"expression": `body.email.matches("(?i)^ada@example\\.com$")`}, reason, true},
		"an address as an index": {filter{"expression": `body.users["ada@example.com"].active`}, reason, true},
		"a number":               {filter{"expression": `body.customer.id == 191167`}, "customer 191167", true},
		"the name of a field":    {filter{"expression": `body["email"] == "ada@example.com"`}, "asked by email", false},
		"a small number":         {filter{"expression": `body.total > 17`}, "Art. 17 GDPR", false},
	} {
		t.Run(name, func(t *testing.T) {
			for _, field := range []string{"reason", "note"} {
				request := map[string]any{"filter": c.filter, "reason": "a ticket"}
				request[field] = c.reason
				body, _ := json.Marshal(request)
				if !c.refused {
					g.must(t, 201, "POST", "/api/v1/erasures", string(body))
					continue
				}
				if got := fields(g.refused(t, api.ProblemInvalid, "POST", "/api/v1/erasures", string(body))); got != field {
					t.Errorf("%s is refused for %q, want %s", body, got, field)
				}
			}
		})
	}
}

package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// addIncidents adds incidents with the ids 1 to 6 to twoTenants. The first is closed.
func (g *gateway) addIncidents(t *testing.T) {
	t.Helper()
	_, err := g.pool.Exec(t.Context(), `
INSERT INTO incident (source_id, handler_id, name, severity, kind, summary, affected, began_at, opened_at, closed_at)
SELECT coalesce(s.id, 0), coalesce(h.id, 0), i.name, 'critical', 'failing',
       CASE WHEN i.name = 'shop' THEN 'It refuses.' ELSE 'It quotes a foreign message.' END, 28, now(), now(),
       CASE WHEN n = 1 THEN now() END
FROM unnest('{books, books, shop, foreign-bank, foreign-vault, ""}'::text[]) WITH ORDINALITY AS i (name, n)
LEFT JOIN source AS s USING (name) LEFT JOIN handler AS h ON h.name = i.name
ORDER BY n`)
	if err != nil {
		t.Fatal(err)
	}
}

func TestListIncidents(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	g.addIncidents(t)
	allSources := g.as(t, inbox.OperatorToken{Name: "accounts", Role: inbox.RoleRead, Scope: inbox.Scope{
		Sources: []string{"*"}, Handlers: []string{"books"},
	}})
	for _, c := range []struct {
		name, query string
		as          *gateway
		want        string
	}{
		{"all", "", g, "6, 5 handler foreign-vault, 4 source foreign-bank, 3 source shop, 2 handler books, " +
			"1 handler books closed"},
		{"open", "state=open&handler=books", g, "2 handler books"},
		{"closed", "state=closed", g, "1 handler books closed"},
		{"of a source", "source=shop", g, "3 source shop"},
		{"some sources", "state=open", mine, "3 source shop, 2 handler books withheld"},
		{"some handlers", "state=open", allSources, "4 source foreign-bank, 3 source shop, 2 handler books"},
	} {
		var got []string
		for cursor := ""; ; {
			page := into[api.IncidentList](t, c.as.must(t, 200, "GET", "/api/v1/incidents?limit=2&"+c.query+cursor, ""))
			for _, i := range page.Items {
				got = append(got, describeIncident(i))
			}
			if len(page.Items) == 0 {
				t.Errorf("%s: a page is empty", c.name)
			}
			if page.Next == nil {
				break
			}
			cursor = "&cursor=" + *page.Next
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: the incidents are %q, want %q", c.name, got, c.want)
		}
	}
	next := into[api.IncidentList](t, g.must(t, 200, "GET", "/api/v1/incidents?limit=1&state=open", "")).Next
	g.must(t, 400, "GET", "/api/v1/incidents?state=closed&cursor="+*next, "")
	mine.must(t, 422, "GET", "/api/v1/incidents?handler=foreign-vault", "")
}

func TestTeamSeesOnlyItsOwnTroubleAtASharedHandler(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	g.addIncidents(t)
	g.must(t, 200, "PATCH", "/api/v1/handlers/books", `{"sources": ["shop", "foreign-bank"]}`)
	if list := mine.must(t, 200, "GET", "/api/v1/handlers", ""); strings.Contains(list.text, "foreign") {
		t.Errorf("the team sees another team's source: %s", list.text)
	}

	expect := func(want string) {
		t.Helper()
		var got []string
		for _, i := range into[api.IncidentList](t, mine.must(t, 200, "GET", "/api/v1/incidents", "")).Items {
			got = append(got, describeIncident(i))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("the incidents are %q, want %q", got, want)
		}
	}
	expect("3 source shop, 2 handler books withheld") // m1 is parked

	// Now only the other team's delivery is parked.
	g.must(t, 200, "POST", "/api/v1/messages/"+g.numbers(t)["m1"]+"/replay", `{"failed": true, "handlers": ["books"]}`)
	g.run(t, "books", inbox.VerdictDone)
	g.storeAt(t, "foreign-bank", "foreign-4")
	g.run(t, "books", inbox.VerdictPermanent)
	expect("3 source shop")
}

func describeIncident(i api.Incident) string {
	text := i.ID
	if i.Source != nil {
		text += " source " + *i.Source
	}
	if i.Handler != nil {
		text += " handler " + *i.Handler
	}
	if i.ClosedAt != nil {
		text += " closed"
	}
	switch shown := strings.HasPrefix(i.Summary, "It "); {
	case !shown && i.Affected == nil:
		text += " withheld"
	case !shown || i.Affected == nil || *i.Affected != 28:
		text += fmt.Sprintf(" %+v", i)
	}
	return text
}

func TestSettingsThatDependOnOthers(t *testing.T) {
	t.Parallel()
	g, _ := twoTenants(t)
	const pushed = `{"name": "a", "url": "https://a.example", "sources": ["*"], "pull_every": "24h"}`
	if p := g.refused(t, api.ProblemInvalid, "POST", "/api/v1/handlers", pushed); p.Errors[0].Field != "pull_every" {
		t.Errorf("%s is refused with %+v", pushed, p.Errors)
	}
	h := into[api.CreatedHandler](t, g.must(t, 201, "POST", "/api/v1/handlers",
		`{"name": "a", "pull": true, "sources": ["inboxd"], "incidents": false, "pull_every": "24h"}`)).Handler
	if h.Incidents == nil || h.PullEvery == nil || *h.PullEvery != "24h" {
		t.Errorf("the new handler is %+v, want both settings", h)
	}
	h = into[api.HandlerView](t, g.must(t, 200, "PATCH", "/api/v1/handlers/a", `{"message_types": ["*.failing"]}`))
	if h.Incidents == nil || !strings.Contains(fmt.Sprint(h.Warnings), "gets incident.opened") {
		t.Errorf("with a replaced type, the handler is %+v; want incidents and a warning", h)
	}
	h = into[api.HandlerView](t, g.must(t, 200, "PATCH", "/api/v1/handlers/a",
		`{"url": "https://a.example", "sources": ["shop"]}`))
	if h.Incidents != nil || h.PullEvery != nil {
		t.Errorf("the changed handler is %+v, want neither setting", h)
	}
}

func TestLeftoversAreWithheldLikeTheSummary(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	g.addIncidents(t)
	const leave = `UPDATE incident SET left_behind = jsonb_build_array(jsonb_build_object(
		'Kind', 'order_broken', 'HandlerID', handler_id, 'Name', name, 'Text', 'foreign', 'Commands', ARRAY ['foreign']))`
	if _, err := g.pool.Exec(t.Context(), leave); err != nil {
		t.Fatal(err)
	}
	for as, isShown := range map[*gateway]bool{g: true, mine: false} {
		i := into[api.IncidentList](t, as.must(t, 200, "GET", "/api/v1/incidents?handler=books", "")).Items[0]
		l := i.Left[0]
		if !*i.NeedsAction || (l.Text == "foreign") != isShown || (len(l.Commands) > 0) != isShown {
			t.Errorf("the incident has left %+v, want its details shown: %t", l, isShown)
		}
	}
}

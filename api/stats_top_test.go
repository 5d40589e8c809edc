package api_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// threeHandlers returns a gateway whose two messages are done at a, wait at b, and are parked at c.
func threeHandlers(t *testing.T) *gateway {
	t.Helper()
	g := newGateway(t)
	for _, name := range []string{"other", "shop"} {
		g.must(t, http.StatusCreated, "POST", "/api/v1/sources", `{"name": "`+name+`", "provider": "github", "mock": true}`)
	}
	for _, name := range []string{"a", "b", "c"} {
		g.must(t, http.StatusCreated, "POST", "/api/v1/handlers",
			`{"name": "`+name+`", "url": "https://example.com/", "sources": ["shop"]}`)
	}
	g.store(t, "1", "2")
	g.run(t, "a", inbox.VerdictDone)
	g.run(t, "c", inbox.VerdictPermanent)
	return g
}

func TestStatsOfSomeHandlers(t *testing.T) {
	t.Parallel()
	g := threeHandlers(t)
	for query, want := range map[string]string{
		"":                  "[a b c] and 0 more, 2 sources and 0 more, backlog 4",
		"top=1":             "[c] and 2 more, 1 sources and 1 more, backlog 4",
		"top=5":             "[c b a] and 0 more, 2 sources and 0 more, backlog 4",
		"only_handler=a":    "[a] and 0 more, 2 sources and 0 more, backlog 4",
		"only_handler=none": "[] and 0 more, 2 sources and 0 more, backlog 4",
	} {
		s := into[api.Stats](t, g.must(t, http.StatusOK, "GET", "/api/v1/stats?"+query, ""))
		var names []string
		for _, h := range s.Handlers {
			names = append(names, h.Handler)
		}
		got := fmt.Sprintf("%v and %d more, %d sources and %d more, backlog %d",
			names, s.MoreHandlers, len(s.Sources), s.MoreSources, s.Unfinished.Count)
		if got != want {
			t.Errorf("/stats?%s = %s, want %s", query, got, want)
		}
	}
}

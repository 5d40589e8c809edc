package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
)

func TestChangeWarnsOfAnotherDefaultOrder(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for name, provider := range map[string]string{"shop": "stripe", "shop2": "stripe", "code": "github"} {
		g.must(t, 201, "POST", "/api/v1/sources", fmt.Sprintf(`{"name": %q, "provider": %q, "mock": true}`, name, provider))
	}
	const (
		passing = "--ordering auto --when-parked skip --pass-rejected --pass-after 5s"
		shop    = `"sources": ["shop"]`
	)
	for name, c := range map[string]struct{ settings, change, flags string }{
		"gets-a-key":  {`"sources": ["code"]`, shop, ""},
		"has-none":    {`"sources": ["code"], "ordering": "none"`, shop, passing},
		"wide-key":    {shop, `"sources": ["shop", "code"]`, ""},
		"orders-all":  {shop + `, "ordering": "key"`, `"sources": ["shop", "code"]`, passing},
		"comes-daily": {shop, `"pull_every": "24h"`, "--ordering none"},
		"same-order":  {shop, `"sources": ["shop", "shop2"]`, ""},
		"named-order": {shop + `, "ordering": "key"`, `"sources": ["code"], "ordering": "key"`, ""},
	} {
		body := fmt.Sprintf(`{"name": %q, "pull": true, %s}`, name, c.settings)
		created := into[api.CreatedHandler](t, g.must(t, 201, "POST", "/api/v1/handlers", body))
		changed := into[api.HandlerView](t, g.must(t, 200, "PATCH", "/api/v1/handlers/"+name, "{"+c.change+"}"))
		_, flags, _ := strings.Cut(strings.Join(changed.Warnings, "\n"), "inboxd handlers change "+name+" ")
		if flags != c.flags || changed.Ordering != created.Handler.Ordering {
			t.Errorf("%s: the order is %s with the warnings %q, want %s and %q",
				name, changed.Ordering, changed.Warnings, created.Handler.Ordering, c.flags)
		}
		if a := g.must(t, 200, "PATCH", "/api/v1/handlers/"+name, `{"timeout": "5s"}`); strings.Contains(a.text, "--ord") {
			t.Errorf("%s: the next change warns too: %s", name, a.text)
		}
	}
}

func TestNamedRetriesOfANewHandler(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "shop", "provider": "stripe", "mock": true}`)
	for name, c := range map[string]struct {
		settings      string
		passes, warns bool
	}{
		"breaker":       {`"breaker_failures": 3`, true, true},
		"named-passing": {`"breaker_failures": 3, "pass_rejected": true`, true, false},
		"retries":       {`"max_retry_count": 3`, true, false},
		"unordered":     {`"max_retry_count": 3, "ordering": "none"`, false, false},
	} {
		body := fmt.Sprintf(`{"name": %q, "url": "http://127.0.0.1:9/%[1]s", "sources": ["shop"], %s}`, name, c.settings)
		h := into[api.CreatedHandler](t, g.must(t, 201, "POST", "/api/v1/handlers", body)).Handler
		passes := h.PassRejected != nil && *h.PassRejected
		warns := strings.Contains(strings.Join(h.Warnings, "\n"), "--pass-rejected=false")
		if passes != c.passes || warns != c.warns {
			t.Errorf("%s: pass_rejected is %t, and the warnings are %q", name, passes, h.Warnings)
		}
	}
}

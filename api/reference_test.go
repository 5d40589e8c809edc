package api_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestRequestsStayWithTheirDeletedSource(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	old := g.refuse(t, "shop")
	g.must(t, 204, "DELETE", "/api/v1/sources/shop", "")
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.refuse(t, "shop")

	reasons := into[api.RefusalReasonList](t, g.must(t, 200, "GET", "/api/v1/quarantine/reasons", "")).Items
	if len(reasons) != 2 {
		t.Fatalf("the reasons are %+v, want one for each source", reasons)
	}
	for _, r := range reasons {
		isOld := r.Latest == old
		if (r.SourceDeleted != nil) != isOld || strings.Contains(r.Advice, "deleted") != isOld {
			t.Errorf("the reason is %+v, want its source deleted: %t", r, isOld)
		}
		found := into[api.QuarantineList](t, g.must(t, 200, "GET", "/api/v1/quarantine?source="+r.Reference, "")).Items
		if len(found) != 1 || found[0].ID != r.Latest || (found[0].DeletedSource != nil) != isOld {
			t.Errorf("%s selects %+v, want the request %s", r.Reference, found, r.Latest)
		}
	}
	if places := into[api.Stats](t, g.must(t, 200, "GET", "/api/v1/stats", "")).Parking; len(places) != 1 {
		t.Errorf("the parking places are %+v, want only the new source's quarantine", places)
	}
	for _, wrong := range []string{"shop~99", "other~1", "shop~0", "shop~", "shop~99999999999999999999"} {
		g.refused(t, api.ProblemInvalid, "GET", "/api/v1/quarantine?source="+wrong, "")
	}
}

func TestMessageOfDeletedSourceAndHandler(t *testing.T) {
	t.Parallel()
	const signing = `{"name": "books", "url": "https://books.example", "sources": ["shop"], "as_provider": true}`
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", signing)
	path := "/api/v1/messages/" + inbox.FormatMessage(g.store(t, "m1")[0])
	g.run(t, "books", inbox.VerdictDone)

	expectUnsigned := func(want ...string) {
		t.Helper()
		const job = `{"action": "replay", "filter": {"status": "DONE", "all": true}, "dry_run": true}`
		one := into[api.Replayed](t, g.must(t, 200, "POST", path+"/replay", `{"dry_run": true}`))
		many := into[api.JobPlan](t, g.must(t, 200, "POST", "/api/v1/jobs", job))
		if !slices.Equal(one.Unsigned, want) || !slices.Equal(many.Unsigned, want) {
			t.Errorf("the dry runs warn of %q and %q, want %q", one.Unsigned, many.Unsigned, want)
		}
	}
	expectUnsigned()
	g.must(t, 204, "DELETE", "/api/v1/sources/shop", "")
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	expectUnsigned("books")

	g.must(t, 204, "DELETE", "/api/v1/handlers/books", "")
	g.must(t, 201, "POST", "/api/v1/handlers", signing)
	head := into[api.MessageHead](t, g.must(t, 200, "GET", path+"/head", ""))
	source := *head.Message.DeletedSource
	handler := *head.Deliveries[0].DeletedHandler
	for query, want := range map[string]int{
		"source=shop": 0, "handler=books": 0, "source=" + source: 1, "handler=" + handler: 1,
	} {
		if got := into[api.MessageList](t, g.must(t, 200, "GET", "/api/v1/messages?"+query, "")).Items; len(got) != want {
			t.Errorf("%s selects %d messages, want %d", query, len(got), want)
		}
	}

	job := `{"action": "replay", "filter": {"status": "DONE", "handler": "` + handler + `"}, "to_handler": "books"}`
	id := into[api.Job](t, g.must(t, 201, "POST", "/api/v1/jobs", job)).ID
	if got := into[api.Job](t, g.must(t, 200, "GET", "/api/v1/jobs/"+id, "")).Filter.Handler; *got != handler {
		t.Errorf("the job's filter has the handler %s, want %s", *got, handler)
	}
}

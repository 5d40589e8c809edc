package api_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestFindMessages checks text search, several statuses, both sort orders, and each message's status per handler.
func TestFindMessages(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	g.store(t, "parked")
	g.run(t, "books", inbox.VerdictPermanent)
	g.store(t, "done")
	g.run(t, "books", inbox.VerdictDone)
	g.store(t, "pending")
	list := func(query string) (api.MessageList, string) {
		t.Helper()
		page := into[api.MessageList](t, g.must(t, 200, "GET", "/api/v1/messages?"+query, ""))
		var found []string
		for _, m := range page.Items {
			found = append(found, m.MessageID)
			if at := *m.Deliveries; len(at) != 1 || at[0].Handler != "books" || string(at[0].Status) != string(m.Status) {
				t.Errorf("the message %s is %s, and at %+v", m.MessageID, m.Status, at)
			}
		}
		return page, strings.Join(found, " ")
	}
	for query, want := range map[string]string{
		"":                                       "pending done parked",
		"order=asc":                              "parked done pending",
		"order=asc&status=DONE,PENDING":          "done pending",
		"status=MANUAL_REQUIRED,PENDING":         "pending parked",
		"handler=books&status=DONE,FAILED":       "done",
		"text=PARKED":                            "parked",
		"text=" + url.QueryEscape(`"id":"done"`): "done",
		"text=x-shop":                            "pending done parked",
		"text=x-shop&status=DONE":                "done",
		"text=nothing":                           "",
	} {
		page, got := list(query)
		if got != want || (page.Searched != nil) != strings.Contains(query, "text") {
			t.Errorf("GET /messages?%s has %q and searched %+v, want %q", query, got, page.Searched, want)
		}
	}
	if page, _ := list("text=nothing"); *page.Searched != (api.Searched{Messages: 3}) || page.Next != nil {
		t.Errorf("a search for nothing ends with %+v, next %v", page.Searched, page.Next)
	}

	// A full page has a cursor, which is valid only with the same text.
	page, got := list("text=x-shop&limit=1")
	if got != "pending" || page.Next == nil || page.Searched.Messages != 1 ||
		!page.Searched.Until.Equal(page.Items[0].ReceivedAt) {
		t.Errorf("the first page has %q, searched %+v", got, page.Searched)
	}
	if _, got := list("text=x-shop&limit=2&cursor=" + *page.Next); got != "done parked" {
		t.Errorf("the next page has %q", got)
	}
	g.refused(t, api.ProblemBadRequest, "GET", "/api/v1/messages?text=other&cursor="+*page.Next, "")
	first, _ := list("order=asc&limit=1")
	if _, got := list("order=asc&limit=2&cursor=" + *first.Next); got != "done pending" {
		t.Errorf("after the oldest come %q", got)
	}
	for _, query := range []string{"status=", "status=DONE,", "status=DONE,delivered", "order=up", "text="} {
		field, _, _ := strings.Cut(query, "=")
		if got := fields(g.refused(t, api.ProblemInvalid, "GET", "/api/v1/messages?"+query, "")); got != field {
			t.Errorf("GET /messages?%s names %q", query, got)
		}
	}
}

// TestMessageBody checks that the body is served as a download, and that a message can be read without its body.
func TestMessageBody(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	id := g.store(t, "m1")[0]
	path := fmt.Sprintf("/api/v1/messages/%d", id)
	a := g.must(t, 200, "GET", path+"/body", "")
	if a.text != `{"id": "m1"}`+"\x00" {
		t.Errorf("the body is %q", a.text)
	}
	for name, want := range map[string]string{
		"Content-Type": "application/octet-stream", "X-Content-Type-Options": "nosniff", "Content-Length": "13",
		"Content-Disposition": fmt.Sprintf(`attachment; filename="message-%d.json"`, id),
	} {
		if got := a.header.Get(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	whole := into[api.MessageDetail](t, g.must(t, 200, "GET", path, ""))
	head := g.must(t, 200, "GET", path+"/head", "")
	if got := into[api.MessageHead](
		t,
		head,
	); got.Message.ID != whole.Message.ID || len(got.Headers) != len(whole.Headers) ||
		strings.Contains(head.text, `"body"`) {
		t.Errorf("the message without its body is %s", head.text)
	}
}

package api_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// mustRunJob creates a job and runs it. It returns the job, and the deliveries that it has changed.
func (g *gateway) mustRunJob(t *testing.T, body string) (api.Job, string) {
	t.Helper()
	plan := into[api.JobPlan](t, g.must(t, 200, "POST", "/api/v1/jobs", `{"dry_run": true, `+body[1:]))
	job := into[api.Job](t, g.must(t, 201, "POST", "/api/v1/jobs", body))
	var id int64
	if _, err := fmt.Sscan(job.ID, &id); err != nil {
		t.Fatal(err)
	}
	(&storetest.Fixture{DB: g.DB, Pool: g.pool}).RunJob(t, id, 2)
	var changed []string
	for _, d := range into[api.DeliveryList](t, g.must(t, 200, "GET", "/api/v1/deliveries?job="+job.ID, "")).Items {
		changed = append(changed, d.MessageID+">"+d.Handler)
	}
	slices.Sort(changed)
	if plan.Deliveries != len(changed) {
		t.Errorf("the dry run of %s counts %d, but the job changes %v", body, plan.Deliveries, changed)
	}
	return into[api.Job](t, g.must(t, 200, "GET", "/api/v1/jobs/"+job.ID, "")), strings.Join(changed, " ")
}

// selectable stores messages for books and shipping, and returns a time:
//
//   - early was delivered to both before that time.
//   - late arrived before it. shipping got it at once, and books after that time.
//   - new was delivered to both after it.
//   - half was delivered to books after it, and is parked at shipping.
//   - lost arrived before there were handlers.
func selectable(t *testing.T) (g *gateway, since string) {
	t.Helper()
	g = newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.store(t, "lost")
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	g.must(t, 201, "POST", "/api/v1/handlers", strings.Replace(hookHandler, "books", "shipping", 1))
	g.store(t, "early")
	g.run(t, "books", inbox.VerdictDone)
	g.store(t, "late")
	g.run(t, "shipping", inbox.VerdictDone)
	var now time.Time
	if err := g.pool.QueryRow(t.Context(), `SELECT now()`).Scan(&now); err != nil {
		t.Fatal(err)
	}
	g.store(t, "new")
	g.run(t, "shipping", inbox.VerdictDone)
	g.store(t, "half")
	g.run(t, "shipping", inbox.VerdictPermanent)
	g.run(t, "books", inbox.VerdictDone)
	return g, now.UTC().Format(time.RFC3339Nano)
}

func TestListsAndActionsSelectTheSame(t *testing.T) {
	t.Parallel()
	g, since := selectable(t)
	for query, want := range map[string]string{
		"delivered_from=" + since:                       "half new late",
		"delivered_from=" + since + "&handler=shipping": "new",
		"delivered_to=" + since:                         "late early",
		"delivered_to=" + since + "&handler=books":      "early",
		"delivered_from=" + since + "&text=LATE":        "late",
		"messages=1,3,99&notices=false":                 "late lost",
	} {
		var listed, exported, erased, delivered []string
		filter := map[string]string{}
		values, _ := url.ParseQuery(query)
		for name := range values {
			filter[name] = `"` + values.Get(name) + `"`
		}
		if values.Has("messages") {
			filter["messages"], filter["notices"] = `["1", "3", "99"]`, "false"
		}
		var fields []string
		for name, value := range filter {
			fields = append(fields, `"`+name+`": `+value)
		}
		names := make(map[string]string)
		for _, m := range into[api.MessageList](t, g.must(t, 200, "GET", "/api/v1/messages?"+query, "")).Items {
			listed = append(listed, m.MessageID)
			names[m.ID] = m.MessageID
		}
		lines := strings.Split(strings.TrimSpace(g.must(t, 200, "GET", "/api/v1/export/messages?"+query, "").text), "\n")
		for _, line := range lines[:len(lines)-1] {
			m := into[api.MessageDetail](t, answer{text: line}).Message
			if one := g.must(t, 200, "GET", "/api/v1/messages/"+m.ID, "").text; strings.TrimSpace(one) != line {
				t.Errorf("the export has %s, want %s", line, one)
			}
			exported = append(exported, m.MessageID)
		}
		if last := lines[len(lines)-1]; !strings.HasPrefix(last, fmt.Sprintf(`{"end":{"messages":%d`, len(exported))) {
			t.Errorf("the export of %s ends with %s", query, last)
		}
		body := `{"dry_run": true, "filter": {` + strings.Join(fields, ", ") + `}}`
		for _, m := range into[api.ErasureReport](t, g.must(t, 200, "POST", "/api/v1/erasures", body)).Messages {
			erased = slices.Insert(erased, 0, names[m.ID])
		}
		for _, d := range into[api.DeliveryList](t, g.must(t, 200, "GET", "/api/v1/deliveries?"+query, "")).Items {
			delivered = append(delivered, d.MessageID)
		}
		for what, got := range map[string][]string{"list": listed, "export": exported, "erasure": erased} {
			if strings.Join(got, " ") != want {
				t.Errorf("the %s of %s has %v, want %s", what, query, got, want)
			}
		}
		if got := strings.Join(slices.Compact(delivered), " "); got != strings.TrimSuffix(want, " lost") {
			t.Errorf("the deliveries of %s are of %s, want %s", query, got, want)
		}
	}
	for field, body := range map[string]string{
		"filter.delivered_to": `{"action": "replay", "filter": {"delivered_from": "` + since + `", "delivered_to": "` +
			since + `"}}`,
		"filter.delivered_from": `{"action": "replay", "filter": {"delivered_from": "` + since + `", "status": "UNROUTED"}}`,
		"filter.message_status": `{"action": "retry", "filter": {"source": "shop", "message_status": ["DONE"]}}`,
		"filter.status":         `{"action": "replay", "filter": {"source": "shop", "status": "DONE"}, "handlers": ["*"]}`,
		"filter":                `{"action": "replay", "filter": {"notices": false}, "handlers": ["*"]}`,
		"handlers[1]":           `{"action": "replay", "filter": {"source": "shop"}, "handlers": ["books", "nobody"]}`,
		"handlers":              `{"action": "replay", "filter": {"source": "shop"}, "handlers": []}`,
	} {
		if got := fields(g.refused(t, api.ProblemInvalid, "POST", "/api/v1/jobs", body)); got != field {
			t.Errorf("%s is refused for %s, want %s", body, got, field)
		}
	}
	g.refused(t, api.ProblemInvalid, "POST", "/api/v1/erasures", `{"dry_run": true, "filter": {"notices": false}}`)
}

func TestJobsActOnTheSelection(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ name, job, want string }{
		{
			"by time of delivery", `"replay", "filter": {"handler": "books", "delivered_from": "SINCE"}`,
			"half>books late>books new>books",
		},
		{
			"each delivery must match",
			`"replay", "filter": {"delivered_from": "SINCE"}, "handlers": ["*"], "all_handlers": true`,
			"half>books late>books new>books new>shipping",
		},
		{
			"at another handler than the filter's",
			`"replay", "filter": {"handler": "books", "delivered_from": "SINCE"}, "handlers": ["shipping"]`,
			"late>shipping new>shipping",
		},
		{
			"by the status of messages",
			`"replay", "filter": {"all": true, "message_status": ["DONE", "UNROUTED"]}, "handlers": ["books"]`,
			"early>books late>books lost>books new>books",
		},
		{"retry", `"retry", "filter": {"handler": "books", "text": "half"}, "handlers": ["*"]`, "half>shipping"},
		{"discard at no match", `"discard", "filter": {"source": "shop"}, "handlers": ["books"]`, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			g, since := selectable(t)
			if _, got := g.mustRunJob(t, `{"action": `+strings.ReplaceAll(test.job, "SINCE", since)+`}`); got != test.want {
				t.Errorf("the job changes %q, want %q", got, test.want)
			}
		})
	}
}

// TestJobForgetsItsSearch checks that a job's text, which can be personal data, is neither readable nor kept.
func TestJobForgetsItsSearch(t *testing.T) {
	t.Parallel()
	g, _ := selectable(t)
	const body = `{"action": "replay", "filter": {"status": "DONE", "text": "EARLY"}, "all_handlers": true}`
	stored := func() (text string) {
		t.Helper()
		const query = `SELECT concat((SELECT array_agg(filter) FROM job), (SELECT array_agg(after) FROM audit))`
		if err := g.pool.QueryRow(t.Context(), query).Scan(&text); err != nil {
			t.Fatal(err)
		}
		return text
	}
	running := g.must(t, 201, "POST", "/api/v1/jobs", body)
	if text := stored(); strings.Contains(text+running.text, "EARLY") || !strings.Contains(text, `\"Search\"`) {
		t.Errorf("a running job is stored as %s and shown as %s", text, running.text)
	}
	g.must(t, 200, "POST", "/api/v1/jobs/"+into[api.Job](t, running).ID+"/cancel", `{}`)
	job, changed := g.mustRunJob(t, body)
	if changed != "early>books early>shipping" || !slices.Equal(job.SearchedBy, []string{"text"}) ||
		job.Filter.All != nil {
		t.Errorf("the job %+v changes %q", job, changed)
	}
	if text := stored(); strings.Contains(text, `\"Search\"`) {
		t.Errorf("ended jobs are stored as %s", text)
	}
}

// beforeWrite calls a function before the first write to a response.
type beforeWrite struct {
	http.ResponseWriter
	call func()
}

func (w beforeWrite) Write(text []byte) (int, error) {
	w.call()
	return w.ResponseWriter.Write(text)
}

func (w beforeWrite) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func TestExportBreaksOffWhenItsTokenIsRevoked(t *testing.T) {
	t.Parallel()
	text, err := exportWhileRevoked(t, "")
	if lines := bytes.Count(text, []byte("\n")); err == nil || lines != 500 {
		t.Errorf("the export has %d lines and ends with the error %v, want the first page and an error", lines, err)
	}
}

// exportWhileRevoked exports two pages, and revokes the token during the first.
func exportWhileRevoked(t *testing.T, query string) ([]byte, error) {
	t.Helper()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	ids := make([]string, 501) // two pages
	for i := range ids {
		ids[i] = fmt.Sprint(i)
	}
	g.store(t, ids...)
	revoke := sync.OnceFunc(func() {
		if _, err := g.pool.Exec(t.Context(), `UPDATE token SET revoked_at = now()`); err != nil {
			t.Error(err)
		}
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.handler.ServeHTTP(beforeWrite{w, revoke}, r)
	}))
	defer server.Close()
	request, _ := http.NewRequestWithContext(t.Context(), "GET", server.URL+"/api/v1/export/messages?"+query, nil)
	request.Header.Set("Authorization", "Bearer "+g.token)
	response, err := server.Client().Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return io.ReadAll(response.Body)
}

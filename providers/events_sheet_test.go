package providers_test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/providers"
)

const sheetWithEvents = `name: till
about: A till.
signature: {scheme: hmac, algorithm: sha256, key: utf8, in: "header:X-Sig", encoding: hex}
signed: "{body}"
require: [{value: "{json:shop}", equals: ours}, {value: "{header:X-Algorithm}", equals: sha256}]
message_id: "{json:id}"
event_time: {from: "{json:at}", unit: s}
events:
  sees: events
  back: 48h
  key: a token
  right: read
  proves: Nothing is missing.
  host: https://api.till.example
  auth: {headers: {X-Key: "{secret}"}}
  list: {get: /events, query: {from: "{since:s}", after: "{json:next}"}}
  items: json:events
  next: {cursor: "json:next"}
`

func writeTill(t *testing.T, text string) (file string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "till.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestEventsSectionMistakes(t *testing.T) {
	t.Parallel()
	if err := providers.Check(writeTill(t, sheetWithEvents)); err != nil {
		t.Fatalf("Check of the unchanged sheet = %v", err)
	}
	const host, auth, more = "https://api.till.example", `{headers: {X-Key: "{secret}"}}`, "  items:"
	for _, c := range []struct{ name, old, changed, want string }{
		{"a missing key", "  right: read\n", "", "till.yaml:8: events: needs right: the least right"},
		{"an empty key", "right: read", `right: ""`, "needs right"},
		{"an unknown key", "sees:", "again: x\n  sees:", "till.yaml:9: events.again: unknown key"},
		{"days", "48h", "2d", "events.back: must be a duration"},
		{"plain HTTP", host, "http://api.till.example", "till.yaml:14: events.host: must be https://HOST"},
		{"plain HTTP to an address", host, "http://192.0.2.1:80", "must be https://HOST"},
		{"a host with a path", host, host + "/v1", "must be https://HOST"},
		{"a config as the host", host, `"https://{config:site}"`, "must be https://HOST"},
		{"a config as the domain", host, `"https://{config:site}.example"`, "must be https://HOST"},
		{"metadata without its key", more, "  metadata: {in: \"json:meta\"}\n" + more, "needs in and by"},
		{"no metadata", more, "  message: {headers: {V: \"{metadata:v}\"}}\n" + more, "needs events.metadata"},
		{"no hosts", host, "{}", "needs a URL"},
		{"a host without its URL", host, "{live: {back: 1h}}", "events.host.live: needs url"},
		{
			"an optional label", host, "\"https://{config:site}.till.example\"\n  config: {site: {about: x}}",
			"config.site is part of the host",
		},
		{"a URL as the path", "get: /events", "get: " + host + "/events", "events.list.get: must be a path"},
		{"a place before the path", "get: /events", `get: "{json:next}/events"`, "must be a path"},
		{"get and post", "get: /events", "get: /a, post: /b", "either get or post"},
		{"a body with get", "get: /events", `get: /a, json: "{{}}"`, "requires post"},
		{"a body that isn't JSON", "get: /events", `post: /a, json: "{{a: {since:s}}}"`, "not valid JSON"},
		{"the key in a query", "{since:s}", "{secret}", "events.list.query.from: {secret}: expected a place"},
		{"the key in a message", more, "  message: {body: \"{secret}\"}\n" + more, "{secret}: expected a place"},
		{"a named secret", "{secret}", "{secret:api}", "write {secret}"},
		{"no key", "{secret}", "x", "must contain {secret}"},
		{"two ways to authenticate", auth, `{bearer: "{secret}", basic: "{secret}:"}`, "exactly one of"},
		{"basic without a colon", auth, `{basic: "{secret}"}`, "USER:PASSWORD"},
		{"a token from another host", auth, `{oauth2: {token: "https://a.example/t", client_id: x}}`, "same host"},
		{"an unknown unit", "since:s", "since:days", "the unit must be one of"},
		{"an undeclared config", "/events,", `"/{config:shop}",`, "{config:shop} is declared neither"},
		{"no span", `from: "{since:s}", `, "", "every check would read the whole list"},
		{"no cursor", `, after: "{json:next}"`, "", "would ask for the first page again"},
		{"no page number", "cursor:", "pages:", "needs the page's number"},
		{"two ways to page", "cursor:", `more: "json:more", cursor:`, "needs one of more, cursor"},
		{"one without id", more, "  one: {get: /e}\n" + more, "needs all of id, time and one"},
		{"a probe without advice", more, "  probe: {get: /e}\n" + more, "needs otherwise"},
		{"no time", "event_time: {from: \"{json:at}\", unit: s}\n", "", "needs time"},
		{"a hash as the id", "{json:id}", "{sha256:body}", "other bytes than its webhook"},
		{"a header as the id", "{json:id}", "{header:X-Id}", "events.message.headers doesn't set"},
	} {
		if !strings.Contains(sheetWithEvents, c.old) {
			t.Fatalf("%s: the sheet has no %q", c.name, c.old)
		}
		err := providers.Check(writeTill(t, strings.Replace(sheetWithEvents, c.old, c.changed, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: Check = %v, want %q", c.name, err, c.want)
		}
	}
}

// A user's sheet works like a built-in one. Its requirements on the body also apply to listed events.
func TestOwnSheetWithEvents(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Load(filepath.Dir(writeTill(t, sheetWithEvents)))
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		var requests []string
		script := scripted(func(r *http.Request) (*http.Response, error) {
			body, _ := io.ReadAll(r.Body)
			requests = append(requests, r.Header.Get("X-Key")+" "+r.URL.String()+string(body))
			if len(requests) == 1 {
				return response(200, `{"events": [{"id": "a", "shop": "ours", "at": 900000000}], "next": "x&y"}`)
			}
			return response(200, `{"events": [{"id": "b", "shop": "theirs", "at": 900000000}], "next": null}`)
		})
		source := &inbox.Source{Provider: "till", Secrets: []inbox.Secret{"over the counter"}}
		l := openList(t, catalog, source, providers.EventAccess{Key: "k1\n", Transport: script})
		ids, err := listedIDs(t, l, time.Unix(900000000, 0), time.Now())
		wantFailure(t, err, providers.ListUnreadable, "requirement_failed")
		want := []string{
			"k1 https://api.till.example/events?from=899999999",
			"k1 https://api.till.example/events?after=x%26y&from=899999999",
		}
		if !slices.Equal(ids, []string{"a"}) || !slices.Equal(requests, want) {
			t.Errorf("List = %v after %q, want a after %q", ids, requests, want)
		}
	})
}

// TestFormWithoutPayload: a sheet that doesn't say which field has the JSON can't rebuild a form.
func TestFormWithoutPayload(t *testing.T) {
	t.Parallel()
	withFake(t, "paddle", func(t *testing.T, f *eventstest.Fake, l *providers.EventList) {
		form := &providers.Request{Header: http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}}
		var difference string
		for event, err := range l.List(t.Context(), f.Time(0), f.Time(0)) {
			if err != nil {
				t.Fatal(err)
			}
			_, difference = l.Conform(event, form)
		}
		if !strings.Contains(difference, "forms") {
			t.Errorf("Conform reports %q, want the other format", difference)
		}
	})
}

//go:build system

package sources_test

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

const oktaToken = "c2f1b7e09a4d4c6f8e3b5a1d7f9c0e24"

// startOkta starts an instance with the source okta, which stores each request as one message.
func startOkta(t *testing.T, more map[string]any) (*rig.World, *rig.Instance) {
	t.Helper()
	w := rig.NewWorld(t)
	i := w.Start(t)
	source := map[string]any{"name": "okta", "provider": "okta", "secrets": []string{oktaToken}}
	maps.Copy(source, more)
	i.Call(t, http.MethodPost, "/sources", source, nil)
	return w, i
}

func oktaRequest(id, token string, types ...string) *providers.Request {
	var events []string
	for n, messageType := range types {
		events = append(events, fmt.Sprintf(`{"uuid":"%s-%d","eventType":%q,"user":"ada"}`, id, n, messageType))
	}
	return &providers.Request{
		Method: http.MethodPost, Path: "/in/okta",
		Header: http.Header{"Authorization": {token}, "Content-Type": {"application/json"}},
		Body:   fmt.Appendf(nil, `{"eventId":%q,"data":{"events":[%s]}}`, id, strings.Join(events, ",")),
	}
}

func postOkta(t *testing.T, i *rig.Instance, id string, types ...string) {
	t.Helper()
	if status := i.PostSigned(t, oktaRequest(id, oktaToken, types...)); status != http.StatusOK {
		t.Fatalf("the request %s is answered %d", id, status)
	}
}

// addPaused creates a handler whose deliveries stay in their table.
func addPaused(t *testing.T, i *rig.Instance, name, expression string, types ...string) {
	t.Helper()
	settings := map[string]any{"paused": true, "message_types": types, "expression": expression}
	rig.RegisterHandler(t, i, name, "http://127.0.0.1:1/", settings)
}

// wantWaiting compares the provider's ids of a handler's unfinished deliveries.
func wantWaiting(t *testing.T, w *rig.World, handler string, ids ...string) {
	t.Helper()
	const waiting = `
SELECT count(*) FROM delivery AS d JOIN handler AS h ON h.id = d.handler_id JOIN inbox_message AS m ON m.id = d.id
WHERE h.name = $1`
	all := w.Count(t, waiting, handler)
	wanted := w.Count(t, waiting+` AND m.message_id = ANY ($2)`, handler, ids)
	if all != len(ids) || wanted != len(ids) {
		t.Errorf("the handler %s has %d deliveries, of which %d are among %q", handler, all, wanted, ids)
	}
}

func TestMixedBatchOnArrival(t *testing.T) {
	t.Parallel()
	w, i := startOkta(t, nil)
	addPaused(t, i, "users", "", "user.created")
	addPaused(t, i, "groups", "", "group.*")
	addPaused(t, i, "both", "", "user.*", "group.*")
	addPaused(t, i, "no-users", `!(message_type in ["user.created"])`, "*")
	addPaused(t, i, "apps", "", "app.created")

	postOkta(t, i, "mixed", "user.created", "group.created", "group.deleted")
	postOkta(t, i, "plain", "user.created", "user.created")
	i.PostSigned(t, oktaRequest("refused", "a-token-that-the-source-lacks-so-far", "user.created", "group.created"))
	i.Quarantined(t, 1)
	secrets := []string{oktaToken, "a-token-that-the-source-lacks-so-far"}
	i.Call(t, http.MethodPatch, "/sources/okta", map[string]any{"secrets": secrets}, nil)
	i.Verify(t, map[string]any{"filter": map[string]any{"source": "okta"}})

	wantWaiting(t, w, "users", "mixed", "plain", "refused")
	wantWaiting(t, w, "groups", "mixed", "refused")
	wantWaiting(t, w, "both", "mixed", "plain", "refused")
	wantWaiting(t, w, "no-users")
	wantWaiting(t, w, "apps")
}

func TestMixedBatchWhenStored(t *testing.T) {
	t.Parallel()
	w, i := startOkta(t, nil)
	addPaused(t, i, "users", "", "user.created")
	var listener client.CreatedListener
	listen := map[string]any{"name": "laptop", "message_types": []string{"group.created"}}
	i.Call(t, http.MethodPost, "/listeners", listen, &listener)
	postOkta(t, i, "mixed", "user.created", "group.created")
	postOkta(t, i, "plain", "user.created")

	var pulled struct{ Items []any }
	i.Call(t, http.MethodPost, "/listeners/laptop/pull", map[string]any{"cursor": listener.Cursor, "wait": "5s"}, &pulled)
	if len(pulled.Items) != 1 {
		t.Errorf("the listener gets %d messages, want 1", len(pulled.Items))
	}

	var tried struct{ Matched, Unmatched int }
	i.Call(t, http.MethodPost, "/handlers/try", map[string]any{"message_types": []string{"group.created"}}, &tried)
	if tried.Matched != 1 || tried.Unmatched != 1 {
		t.Errorf("handlers try = %+v, want one of each", tried)
	}

	addPaused(t, i, "groups", "", "group.created")
	i.Expect(t, 0, "messages timeline 1", "the handler subscribes, but was registered after")
	i.Expect(t, 0, "replay --missed --to-handler groups")
	i.Expect(t, 0, "handlers create later --source okta --type group.* --to http://127.0.0.1:1/ --paused --since all")
	rig.Eventually(t, "the jobs end", func() bool {
		return w.Count(t, `SELECT count(*) FROM job WHERE status = 'running'`) == 0
	})
	wantWaiting(t, w, "groups", "mixed")
	wantWaiting(t, w, "later", "mixed")
}

func TestMixedBatchUnrouted(t *testing.T) {
	t.Parallel()
	w, i := startOkta(t, map[string]any{"ignore_unrouted": []string{"user.*"}})
	addPaused(t, i, "others", "", "policy.created")
	postOkta(t, i, "ignored", "user.created", "user.deleted")
	postOkta(t, i, "mixed", "user.created", "app.created", "group.created")
	i.FindingWith(t, "messages_unrouted", `1 message of the source okta reached no handler: 1 "app.created"`)

	addPaused(t, i, "groups", "", "group.created")
	found := i.FindingWith(t, "messages_unrouted", `1 "group.created"`)
	rig.WantTexts(t, "the effect", found.Effect, "A handler subscribes to these types now")

	i.Call(t, http.MethodPost, "/messages/2/replay", map[string]any{}, nil)
	wantWaiting(t, w, "groups", "mixed")
	i.AwaitNoFinding(t, "messages_unrouted")
}

// A later state of a request's first object must not discard the request's other events.
func TestMixedBatchIsNotSuperseded(t *testing.T) {
	t.Parallel()
	w, i := startOkta(t, map[string]any{"settings": map[string]any{"ordering_key": "{json:data.events[0].user}"}})
	rig.RegisterHandler(t, i, "users", "http://127.0.0.1:1/", map[string]any{
		"paused": true, "latest_only": true, "message_types": []string{"user.updated", "group.created"},
	})

	postOkta(t, i, "mixed", "user.updated", "group.created")
	postOkta(t, i, "several", "user.updated", "user.updated")
	postOkta(t, i, "older", "user.updated")
	postOkta(t, i, "newer", "user.updated")

	wantWaiting(t, w, "users", "mixed", "several", "newer")
}

// These settings read the first event, which must be one of the handler's.
func TestMixedBatchForHandlersThatReadTheFirstEvent(t *testing.T) {
	t.Parallel()
	w, i := startOkta(t, nil)
	requests := make(chan string, 100)
	app := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests <- r.URL.Path + " " + strings.Join(eventIDs.FindAllString(string(body), -1), " ")
	}))
	t.Cleanup(app.Close)

	postOkta(t, i, "stored", "user.created", "user.deleted")
	const isDeletion = `message_type == "user.deleted" && body.data.events[0].eventType == message_type`
	for name, settings := range map[string]map[string]any{
		"transformed": {"transform": `{"delete": body.data.events[0].uuid}`},
		"filtered":    {"expression": isDeletion},
		"declining":   {"expression": `body.data.events[0].eventType == "user.created"`},
		"routed":      {"type_in_url": true, "url": app.URL + "/routed/{type}"},
	} {
		settings["message_types"] = []string{"user.deleted"}
		rig.RegisterHandler(t, i, name, app.URL+"/"+name, settings)
		i.Expect(t, 0, "replay --missed --to-handler "+name)
	}
	rig.Eventually(t, "the jobs end", func() bool {
		return w.Count(t, `SELECT count(*) FROM job WHERE status = 'running'`) == 0
	})
	postOkta(t, i, "later", "user.created", "user.deleted", "group.created", "user.deleted")
	postOkta(t, i, "first", "user.deleted", "user.created")
	rig.Eventually(t, "the deliveries end", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })

	var got []string
	for len(requests) > 0 {
		got = append(got, <-requests)
	}
	slices.Sort(got)
	want := []string{
		"/filtered first-0 first-1", "/filtered later-0 later-1 later-2 later-3", "/filtered stored-0 stored-1",
		"/routed/user.deleted first-0 first-1", "/routed/user.deleted later-1 later-3", "/routed/user.deleted stored-1",
		"/transformed first-0", "/transformed later-1", "/transformed stored-1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the app got\n%q, want\n%q", got, want)
	}

	var tried client.TriedSubscription
	try := map[string]any{
		"message": "1", "message_types": []string{"user.deleted"}, "expression": isDeletion, "transform": "body.data",
	}
	i.Call(t, http.MethodPost, "/handlers/try", try, &tried)
	if tried.Matched != 1 || strings.Contains(*tried.Items[0].Input+*tried.Items[0].Output, "user.created") {
		t.Errorf("handlers try = %+v, want a match without the first event", tried)
	}
}

var eventIDs = regexp.MustCompile(`[a-z]+-\d`)

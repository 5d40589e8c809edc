//go:build system

package access_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
	"github.com/inboxd/inboxd/program"
)

func TestTeamHasNoOwnAccess(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	team := payTeam(t, i)
	askAPI(t, team, http.StatusCreated, http.MethodPost, "/sources", `{"name": "pay-in", "provider": "none"}`)
	open := rig.NATSWithToken(t, "") + "/?subject=other"
	guarded := rig.NATSWithToken(t, "t0ken") + "/?subject=pay"
	elasticMQ := sqstest.ElasticMQ(t)
	const (
		rabbit = `"url": "amqp://127.0.0.1:1/?routing_key=other"`
		own    = `, "credentials": {"basic": {"username": "pay", "password": "pass"}}`
	)
	for n, tt := range []struct {
		target  string
		allowed bool
	}{
		{`"url": "func:books"`, false},
		{rabbit, false},
		{rabbit + `, "credentials": {"basic": {"username": "guest", "password": "guest"}}`, false},
		{`"url": "kafka://127.0.0.1:1/?topic=other"`, false},
		{`"url": "` + open + `", "credentials": {"bearer": "anything"}`, false},
		{`"url": "` + guarded + `", "credentials": {"bearer": "t0ken"}`, true},
		{rabbit + own, true},
		{`"url": "sqs://eu-central-1/123456789012/other?auth=role"`, false},
		{`"url": "` + sqstest.URL(elasticMQ.Endpoint, "other") + `"`, false},
		{`"url": "` + sqstest.URL(elasticMQ.Endpoint, "other") + `"` + own, false},
		{`"url": "` + sqstest.URL(elasticMQ.Front(t).Endpoint, "pay") + `"` + own, true},
	} {
		created, changed := http.StatusForbidden, http.StatusForbidden
		if tt.allowed {
			created, changed = http.StatusCreated, http.StatusOK
		}
		const handler = `{"name": "pay-%s%d", "sources": ["pay-in"], %s}`
		askAPI(t, team, created, http.MethodPost, "/handlers", fmt.Sprintf(handler, "new", n, tt.target))
		askAPI(t, team, http.StatusCreated, http.MethodPost, "/handlers",
			fmt.Sprintf(handler, "web", n, `"url": "http://127.0.0.1:1/"`))
		askAPI(t, team, changed, http.MethodPatch, fmt.Sprint("/handlers/pay-web", n), "{"+tt.target+"}")
	}
	askAPI(t, team, http.StatusForbidden, http.MethodPatch, "/handlers/pay-new6", `{"credentials": {}}`)
	askAPI(t, team, http.StatusForbidden, http.MethodPatch, "/handlers/pay-new10",
		`{"url": "sqs://eu-central-1/123456789012/other?auth=role"`+own+`}`)

	// The team keeps tuning a handler that an operator has given it.
	askAPI(t, i, http.StatusCreated, http.MethodPost, "/handlers",
		`{"name": "pay-given", "sources": ["pay-in"], `+rabbit+`}`)
	askAPI(t, team, http.StatusOK, http.MethodPatch, "/handlers/pay-given", `{"concurrency": 3, `+rabbit+`}`)
}

func TestNarrowedHandlerKeepsOthersMessages(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"admin", "ingest"} })
	team := payTeam(t, i)
	for _, name := range []string{"pay-in", "ship-in"} {
		askAPI(t, i, http.StatusCreated, http.MethodPost, "/sources", `{"name": "`+name+`", "provider": "none"}`)
	}
	askAPI(t, i, http.StatusCreated, http.MethodPost, "/handlers",
		`{"name": "pay-shared", "sources": ["*"], "url": "http://127.0.0.1:1/"}`)
	askAPI(t, i, http.StatusOK, http.MethodPost, "/sources/pay-in/test", `{}`)
	askAPI(t, i, http.StatusOK, http.MethodPost, "/sources/ship-in/test", `{}`)
	askAPI(t, i, http.StatusOK, http.MethodPatch, "/handlers/pay-shared", `{"sources": ["pay-in"]}`)

	const move = `{"url": "http://127.0.0.1:1/mine"}`
	const others = `source_id = (SELECT id FROM source WHERE name = 'ship-in')`
	for _, status := range []string{"PENDING", "MANUAL_REQUIRED"} {
		w.Exec(t, `UPDATE delivery SET status = $1 WHERE `+others, status)
		askAPI(t, team, http.StatusConflict, http.MethodPatch, "/handlers/pay-shared", move)
		askAPI(t, team, http.StatusConflict, http.MethodPost, "/handlers/pay-shared/pause", `{}`)
		askAPI(t, team, http.StatusConflict, http.MethodPost, "/handlers/pay-shared/secrets/rotate", `{}`)
		askAPI(t, team, http.StatusConflict, http.MethodDelete, "/handlers/pay-shared", "")
	}
	w.Exec(t, `DELETE FROM delivery WHERE `+others)
	askAPI(t, team, http.StatusOK, http.MethodPatch, "/handlers/pay-shared", move)
}

func TestSecretsInURLs(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	var query atomic.Value
	echo := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		query.Store(r.URL.RawQuery)
		fmt.Fprint(w, r.URL)
	})
	whole, masked := echo.URL+"/?code="+hiddenWord+"&tenant=a", echo.URL+"/?code=***&tenant=a"
	reaches := func(handler string) {
		t.Helper()
		query.Store("")
		askAPI(t, i, http.StatusOK, http.MethodPost, "/handlers/"+handler+"/ping", "")
		if !strings.Contains(query.Load().(string), hiddenWord) {
			t.Errorf("the handler %s got the query %q", handler, query.Load())
		}
	}
	inClear := func() int {
		return w.Count(t, `
SELECT count(*) FROM (SELECT h::text FROM handler AS h UNION ALL SELECT s::text FROM source AS s
                      UNION ALL SELECT a::text FROM audit AS a WHERE actor <> 'earlier') AS rows (text)
WHERE strpos(text, $1) > 0`, hiddenWord)
	}
	broker := strings.Replace(rig.NATSWithToken(t, hiddenWord), "://", "://"+hiddenWord+"@", 1)
	for name, target := range map[string]string{
		"web": `"url": "` + whole + `"`, "old": `"url": "` + echo.URL + `"`, "nats": `"url": "` + broker + `/?subject=a"`,
		"oauth": `"url": "` + echo.URL + `",
			"credentials": {"oauth2": {"token_url": "` + whole + `", "client_id": "a", "client_secret": "b"}}`,
	} {
		askAPI(t, i, http.StatusCreated, http.MethodPost, "/handlers",
			`{"name": "`+name+`", "sources": ["*"], `+target+`}`)
	}
	askAPI(t, i, http.StatusCreated, http.MethodPost, "/sources",
		`{"name": "in", "provider": "queue", "queue": "`+broker+`/?stream=a"}`)
	askAPI(t, i, http.StatusConflict, http.MethodPost, "/sources/in/test", `{}`)
	askAPI(t, i, http.StatusOK, http.MethodPatch, "/sources/in", `{"enabled": false}`)
	answer := askAPI(t, i, http.StatusOK, http.MethodPost, "/handlers/nats/ping", "")
	if !strings.Contains(answer, "no stream") {
		t.Errorf("the token doesn't let inboxd in: %s", answer)
	}

	// A masked URL can be written back unchanged, but not with another host.
	askAPI(t, i, http.StatusOK, http.MethodPatch, "/handlers/web", `{"url": "`+masked+`", "concurrency": 2}`)
	askAPI(t, i, http.StatusUnprocessableEntity, http.MethodPatch, "/handlers/web",
		`{"url": "`+strings.Replace(masked, "127.0.0.1", "localhost", 1)+`"}`)
	askAPI(t, i, http.StatusOK, http.MethodPatch, "/handlers/web", `{"url": "`+masked+`b"}`)
	reaches("web")
	if n := inClear(); n != 0 {
		t.Errorf("%d rows have a secret in clear", n)
	}

	// An earlier release stored the whole URL, and may still read it.
	w.Exec(t, `UPDATE handler SET url = $1 WHERE name = 'old'`, whole)
	w.Exec(t, `
INSERT INTO audit (actor, action, object, reason, note, after)
VALUES ('earlier', 'handler.create', 'old', '', '',
    jsonb_build_object('url', $1::text, 'credentials', ARRAY['oauth2 a at ' || $1 || ' (new)']))`, whole)
	askAPI(t, i, http.StatusOK, http.MethodPatch, "/handlers/old", `{"concurrency": 2}`)
	if n := inClear(); n != 1 {
		t.Errorf("%d rows have a secret in clear, want that of the earlier release", n)
	}
	for _, path := range []string{"/handlers", "/sources", "/audit", "/findings"} {
		askAPI(t, i, http.StatusOK, http.MethodGet, path, "")
	}
	reaches("old")
	var out strings.Builder
	rekey := []string{"secrets", "rekey", "--database-url", w.URL, "--secret-keys", rig.SecretKeys}
	if status := program.Run(t.Context(), rekey, &out, &out, nil); status != 0 || inClear() != 0 {
		t.Errorf("rekey ended with %d and left %d rows in clear: %s", status, inClear(), out.String())
	}
	reaches("old")
}

func TestJSONEscapesControls(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	askAPI(t, i, http.StatusCreated, http.MethodPost, "/handlers",
		`{"name": "odd", "sources": ["*"], "url": "http://127.0.0.1:1/\u009b2J"}`)
	for _, args := range [][]string{{"handlers", "list", "--json"}, {"handlers", "list"}, {"audit", "--json"}} {
		if out := i.Command(t, 0, args...); strings.Contains(out, "\u009b") || !strings.Contains(out, `\u009b`) {
			t.Errorf("inboxd %s prints %q", args, out)
		}
	}
}

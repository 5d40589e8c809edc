//go:build system

package delivery_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

func TestWhoGetsASourcesSecret(t *testing.T) {
	t.Parallel()
	const token = "k7Qm2Xv9Lr4Tz8Wc"
	allowed := filepath.Join(t.TempDir(), "allowed")
	private := filepath.Join(t.TempDir(), "private")
	for _, file := range []string{allowed, private} {
		if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.CredentialRefs = []string{"file:" + allowed} })
	to, next := newRecorder(t, nil)
	become := func(provider, variant, secret string) {
		i.Call(t, http.MethodPatch, "/sources/shop",
			map[string]any{"provider": provider, "variant": variant, "secrets": []string{secret}}, nil)
	}
	want := func(after, authorization string) {
		t.Helper()
		for _, command := range []string{"sources test shop --yes", "handlers ping app"} {
			i.Expect(t, 0, command)
			if got := next().Header.Get("Authorization"); got != authorization {
				t.Errorf("after %s, %s sends the Authorization %q, want %q", after, command, got, authorization)
			}
		}
	}
	i.Expect(t, 0, "sources create shop --mock --provider revenuecat --variant signature")
	i.Expect(t, 0, "handlers create app --as-provider --source shop --to "+to)
	become("revenuecat", "authorization", token)
	want("a change of the variant", "")
	i.Expect(t, 0, "handlers change app --source shop --concurrency 2", "inboxd handlers change app --as-provider")
	want("another change of the handler", "")
	i.Expect(t, 0, "handlers change app --as-provider")
	i.Expect(t, 0, "handlers change app --source shop --concurrency 3")
	want("the admin's consent", token)
	become("revenuecat", "authorization", "file:"+private)
	want("a reference to a private file", "")
	become("revenuecat", "authorization", "file:"+allowed)
	want("an allowed reference", token)
	become("okta", "", token)
	want("a change of the provider", "")
	i.Expect(t, 0, "handlers change app --as-provider --source *")
	want("subscribing to all sources", "")
	i.Expect(t, 0, "handlers change app --source shop")
	want("naming the source", token)
	i.Call(t, http.MethodDelete, "/sources/shop", nil, nil)
	i.Expect(t, 0, "sources create shop --mock --provider okta")
	want("a new source with the same name", "")
	i.Call(t, http.MethodPatch, "/handlers/app",
		map[string]any{"as_provider": true, "credentials": map[string]any{"bearer": "its-own"}}, nil)
	want("setting credentials", "Bearer its-own")

	become("veeqo", "", token)
	for own, query := range map[string]string{"a=1": "a=1&token=" + token, "token=own&a=1": "token=own&a=1"} {
		i.Call(t, http.MethodPatch, "/handlers/app",
			map[string]any{"as_provider": true, "url": to + "?" + own, "credentials": map[string]any{}}, nil)
		i.Expect(t, 0, "sources test shop --yes")
		if got := next().URL.RawQuery; got != query {
			t.Errorf("the query is %s, want %s", got, query)
		}
	}
}

func TestASourcesSecretIsMasked(t *testing.T) {
	t.Parallel()
	const password = "Xv9/Lr4ä+Tz8Wc&Qm2"
	w, i := startWithPublicURL(t)
	i.Call(t, http.MethodPost, "/sources",
		map[string]any{"name": "shop", "provider": "chargebee", "secrets": []string{"ada:" + password}}, nil)
	app := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		w.Header().Set("Inbox-Reason", r.Header.Get("Authorization"))
		if r.Header.Get("Inbox-Attempt") == "1" {
			w.WriteHeader(http.StatusNotFound)
		}
		_, got, _ := r.BasicAuth()
		fmt.Fprintf(w, "%s %s %+q %s %s", url.QueryEscape(r.Header.Get("Authorization")), got, got,
			url.QueryEscape(url.QueryEscape(got)), base64.RawURLEncoding.EncodeToString([]byte(got)))
	})
	rig.RegisterHandler(t, i, "app", app.URL,
		map[string]any{"sources": []string{"shop"}, "as_provider": true, "keep_answers": true})
	local, next := newRecorder(t, nil)
	startListen(t, i, i.Token, local, "--as-provider").await(t, "*** stands in its place")
	i.Expect(t, 0, "sources test shop --yes")
	if got := next().Header.Get("Authorization"); got != "Basic ***" {
		t.Errorf("a listener gets the Authorization %q", got)
	}
	rig.Eventually(t, "the retry is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM outcome`) == 1 })

	const want = `Basic+*** *** "***" *** ***`
	var (
		list   client.DeliveryList
		detail client.DeliveryDetail
		ping   client.Ping
	)
	i.Call(t, http.MethodGet, "/deliveries", nil, &list)
	i.Call(t, http.MethodGet, "/deliveries/"+list.Items[0].ID, nil, &detail)
	i.Call(t, http.MethodPost, "/handlers/app/ping", nil, &ping)
	for _, got := range []string{detail.Attempts[0].ResponseBody, *detail.Outcomes[0].ResponseBody, ping.ResponseBody} {
		if got != want {
			t.Errorf("the response is %q, want %q", got, want)
		}
	}
	if got := detail.Attempts[0].Error; got != "answered 404: Basic ***" {
		t.Errorf("the error is %q", got)
	}
	if !strings.Contains(*ping.Note, "The app is reachable, but") {
		t.Errorf("the note on the ping's 404 is %q", *ping.Note)
	}
	i.Expect(t, 0, "deliveries request "+list.Items[0].ID, "Authorization: Basic ***")

	for provider, want := range map[string]string{"veeqo": "?token=***", "microsoft-graph": `"clientState": "***"`} {
		number := registerMock(t, i, provider, provider, "", nil).send(t, i, time.Now())
		var r client.ProviderRequest
		i.Call(t, http.MethodPost, "/messages/"+number+"/as-provider", map[string]any{"url": local}, &r)
		if got := r.URL + string(r.Body); !strings.Contains(got, want) {
			t.Errorf("the request of %s lacks %s: %s", provider, want, got)
		}
	}
}

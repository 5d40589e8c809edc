//go:build system

package access_test

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/program"
)

// TestSecretsStayWhereTheyBelong plants secrets in every setting, causes traffic and failures, and searches all output
// and all tables for them.
func TestSecretsStayWhereTheyBelong(t *testing.T) {
	t.Parallel()
	const (
		authorization = "plant-authorization-7d1f"
		cookie        = "plant-cookie-93ab"
		apiKey        = "plant-api-key-5c0e"
		newSecret     = "plant-source-secret-1b7a"
		addedSecret   = "plant-added-secret-4f02"
		refusedSecret = "sealed:plant-refused-secret-88e2"
	)
	w := rig.NewWorld(t)
	database, err := url.Parse(w.URL)
	if err != nil {
		t.Fatal(err)
	}
	password, given := database.User.Password()
	if !given {
		password = "plant-database-password-62c8" // which the private server doesn't ask for
		database.User = url.UserPassword(database.User.Username(), password)
	}
	var log rig.LockedBuffer
	i := w.Start(t, func(c *gateway.Config) {
		c.Log = zerolog.New(&log).Level(zerolog.DebugLevel)
		c.DatabaseURL = database.String()
	})
	handler := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.WriteHeader(http.StatusInternalServerError)
	})
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret},
		"settings": map[string]any{
			"signature":    map[string]any{"in": "header:X-Proof"}, // the name doesn't suggest a secret
			"message_id":   []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"},
		},
	}, nil)
	var made struct{ Secret string }
	i.Call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "books", "url": handler.URL, "sources": []string{"*"}, "max_retry_count": 0,
	}, &made)
	if made.Secret == "" {
		t.Fatal("the new handler's secret is not shown")
	}

	shown := newGuarded(t)
	credentials, key := shown.credentials(t)
	for name, c := range credentials {
		rig.RegisterHandler(t, i, name, shown.URL+"/"+name, map[string]any{"credentials": c, "max_retry_count": 0})
	}

	var answers bytes.Buffer
	exchange := func(request *http.Request) int {
		t.Helper()
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		fmt.Fprintln(&answers, request.Method, request.URL.Path, response.Status, response.Header)
		if _, err := io.Copy(&answers, response.Body); err != nil {
			t.Fatal(err)
		}
		return response.StatusCode
	}
	operate := func(method, path, body string) int {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), method, i.Admin+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+w.Token)
		request.Header.Set("Content-Type", "application/json")
		return exchange(request)
	}
	signed := rig.ShopRequest(t.Context(), i.Public, "m1", []byte(`{}`))
	signature := signed.Header.Get("X-Signature")
	signed.Header.Del("X-Signature")
	signed.Header.Set("X-Proof", signature)
	signed.Header.Set("Authorization", "Bearer "+authorization)
	signed.Header.Set("Cookie", "session="+cookie)
	signed.Header.Set("X-Api-Key", apiKey)
	if status := exchange(signed); status != http.StatusOK {
		t.Fatalf("the webhook was answered %d", status)
	}
	forged := rig.ShopRequest(t.Context(), i.Public, "m2", []byte(`{}`))
	forged.Header.Set("X-Proof", strings.Repeat("0", 64))
	forged.Header.Set("Authorization", "Bearer "+authorization)
	forged.Header.Set("Cookie", "session="+cookie)
	forged.URL.RawQuery = "key=" + apiKey
	if status := exchange(forged); status != http.StatusUnauthorized {
		t.Fatalf("the forged webhook was answered %d", status)
	}
	operate(http.MethodGet, "/api/v1/quarantine/"+i.Quarantined(t, 1)[0].ID, "")
	rig.Eventually(t, "the deliveries are parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1+len(credentials)
	})
	for _, name := range []string{"bearer", "basic", "oauth2", "tls"} {
		operate(http.MethodPost, "/api/v1/handlers/"+name+"/ping", "")
		operate(http.MethodPatch, "/api/v1/handlers/"+name, `{"url": "https://elsewhere.example"}`)
		operate(http.MethodGet, "/api/v1/handlers/"+name, "")
		operate(http.MethodGet, "/api/v1/deliveries/"+fmt.Sprint(w.Count(t, `SELECT id::int FROM inbox_message`))+
			"."+fmt.Sprint(w.Count(t, `SELECT id::int FROM handler WHERE name = $1`, name)), "")
		operate(http.MethodPatch, "/api/v1/handlers/books", `{"credentials": {"bearer": "`+planted["a bearer token"]+
			`", "basic": {"username": "a:b", "password": "`+planted["a basic password"]+`"}}}`)
	}
	if answered := answers.String(); !strings.Contains(answered, "I broke on Bearer ***") ||
		!strings.Contains(answered, "I broke on Basic ***") {
		t.Error("the answers of handlers are not kept, or not masked")
	}
	id := fmt.Sprint(w.Count(t, `SELECT id::int FROM inbox_message`))
	operate(http.MethodPatch, "/api/v1/sources/shop", `{"secrets": ["`+newSecret+`"]}`)
	if status := operate(http.MethodPatch, "/api/v1/sources/shop", `{"secrets": ["`+refusedSecret+
		`"]}`); status != http.StatusUnprocessableEntity {
		t.Errorf("a secret that begins with sealed: was answered %d", status)
	}
	operate(http.MethodPost, "/api/v1/sources", `{"name": "bad", "provider": "standard-webhooks", "secrets": ["`+newSecret+
		`"]}`)
	operate(http.MethodPost, "/api/v1/sources", `{"name": "shop", "provider": "stripe", "secrets": ["`+newSecret+
		`"], "unknown": 1}`)
	if status := operate(http.MethodPost, "/api/v1/sources/shop/secrets",
		`{"secret": "`+addedSecret+`"}`); status != http.StatusCreated {
		t.Errorf("a secret was added with %d", status)
	}
	operate(http.MethodPost, "/api/v1/sources/shop/secrets", `{"secret": "`+addedSecret+`"}`)
	operate(http.MethodPost, "/api/v1/sources/shop/secrets/rotate", `{"secret": "`+addedSecret+`", "overlap": "1h"}`)
	operate(http.MethodPost, "/api/v1/sources/shop/secrets/rotate", `{"secret": "`+refusedSecret+`"}`)
	for _, path := range []string{
		"/api/v1/sources", "/api/v1/sources/shop", "/api/v1/sources/shop/secrets", "/api/v1/handlers/books/secrets",
		"/api/v1/audit", "/api/v1/system", "/api/v1/stats", "/api/v1/attempts", "/api/v1/messages/" + id + "/timeline",
		"/api/v1/handlers", "/api/v1/handlers/books", "/api/v1/messages", "/api/v1/messages/" + id, "/api/v1/deliveries",
		"/api/v1/findings", "/metrics", "/readyz", "/nowhere",
	} {
		operate(http.MethodGet, path, "")
	}

	operate(http.MethodDelete, "/api/v1/sources/shop?discard_unfinished=true", "") // it still names the header
	operate(http.MethodGet, "/api/v1/messages/"+id, "")

	// The errors for an unreachable database and for an invalid URL.
	var said rig.LockedBuffer
	away := *database
	away.Host = "127.0.0.1:1"
	away.RawQuery = "connect_timeout=2"
	for _, address := range []string{away.String(), strings.Replace(database.String(), "postgres://", "postgres//", 1)} {
		for _, args := range [][]string{
			{"migrate", "status"},
			{"tokens", "list"},
			{"check"},
			{"doctor", "--api", "http://127.0.0.1:1"},
		} {
			if status := program.Run(t.Context(), append(args, "--database-url", address), &said, &said, nil); status == 0 {
				t.Errorf("%v succeeded without a database", args)
			}
		}
	}

	places := map[string]string{
		"the commands": said.String(), "the answers": answers.String(), "the log": log.String(), "the rows": w.Dump(t),
	}
	if !strings.Contains(places["the rows"], "sealed:v1:test:") || !strings.Contains(places["the answers"], `"X-Type"`) {
		t.Fatal("the places looked at don't hold what they should")
	}
	for name, secret := range planted {
		for place, text := range places {
			if strings.Contains(text, secret) {
				t.Errorf("%s has %s", place, name)
			}
		}
	}
	for name, secret := range map[string]string{
		"the client certificate's key": keyLine(key),
		"the basic Authorization":      base64.StdEncoding.EncodeToString([]byte("me:" + planted["a basic password"])),
		"the source's added secret":    addedSecret, "the database's password": password, "the source's secret": newSecret,
		"the source's former secret": rig.ShopSecret, "a refused secret": refusedSecret, "the handler's secret": made.Secret,
		"Authorization": authorization, "the cookie": cookie, "the API key": apiKey, "the token": w.Token,
		"the sealing key": rig.SecretKeys,
	} {
		for place, text := range places {
			if strings.Contains(text, secret) {
				t.Errorf("%s has %s", place, name)
			}
		}
	}
	// The signature is stored: the handler gets it, to verify the message itself. It isn't shown.
	for _, place := range []string{"the answers", "the log", "the commands"} {
		if strings.Contains(places[place], signature) {
			t.Errorf("%s has the webhook's signature", place)
		}
	}
}

func TestFileSecretIsFollowed(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	path := filepath.Join(t.TempDir(), "secret")
	write := func(text string) {
		t.Helper()
		// Replace the file atomically, as Kubernetes does.
		if err := os.WriteFile(path+".new", []byte(text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(path+".new", path); err != nil {
			t.Fatal(err)
		}
	}
	source := map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{"file:" + path},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
		},
	}
	call := rig.Operators{URL: i.Admin, Token: i.Token}
	if status, err := call.Call(t.Context(), http.MethodPost, "/sources", source,
		nil); status != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), "file:"+path) {
		t.Fatalf("a source whose file is missing was answered %d, %v", status, err)
	}
	write(rig.ShopSecret)
	i.Call(t, http.MethodPost, "/sources", source, nil)
	status := func() int {
		got, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "m1", []byte("{}"))
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	if got := status(); got != http.StatusOK {
		t.Fatalf("answered %d", got)
	}
	write("another secret")
	rig.Eventually(t, "the changed file", func() bool { return status() == http.StatusUnauthorized })
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the missing file", func() bool { return status() == http.StatusServiceUnavailable })
	var shown struct {
		SecretError string `json:"secret_error"`
	}
	i.Call(t, http.MethodGet, "/sources/shop", nil, &shown)
	if !strings.Contains(shown.SecretError, "file:"+path) {
		t.Errorf("secret_error is %q", shown.SecretError)
	}
	write(rig.ShopSecret)
	rig.Eventually(t, "the file that is back", func() bool { return status() == http.StatusOK })
}

func TestWithoutKeysSecretsAreRefused(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) { c.Settings.SecretKeys = "" })
	status, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodPost, "/handlers",
		map[string]any{"name": "books", "url": "http://127.0.0.1:1", "sources": []string{"*"}}, nil)
	if status != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), "inboxd secrets key") {
		t.Errorf("answered %d, %v", status, err)
	}

	i.Expect(t, rig.ExitUsage, "sources create open --provider none", "needs a secret URL", "add --no-path-token")
}

func TestRekeyUnderTraffic(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	output := func(args ...string) string {
		t.Helper()
		var out bytes.Buffer
		if status := program.Run(context.Background(), args, &out, &out, nil); status != 0 {
			t.Fatalf("inboxd %v ended with %d: %s", args[:2], status, out.String())
		}
		return strings.TrimSpace(out.String())
	}
	keys := output("secrets", "key", "--id", "new") + "," + rig.SecretKeys
	earlier := w.Start(t)
	rig.RegisterShop(t, earlier)
	if err := earlier.Stop(); err != nil {
		t.Fatal(err)
	}
	i := w.Start(t, withKeys(keys))
	l := rig.StartLoad(2, func() string { return i.Public })
	defer l.Stop()
	rig.Eventually(t, "traffic", func() bool { return l.Count() > 10 })
	for _, want := range []string{"1 secrets", "0 secrets"} {
		if out := output("secrets", "rekey", "--database-url", w.URL, "--secret-keys", keys); !strings.HasPrefix(out, want) {
			t.Errorf("inboxd secrets rekey says %q, want %q", out, want)
		}
	}
	before := l.Count()
	rig.Eventually(t, "traffic afterwards", func() bool { return l.Count() > before+50 })
	l.Stop()
	if len(l.Statuses) != 1 || l.Statuses[http.StatusOK] == 0 {
		t.Errorf("the answers are %v, want 200 only", l.Statuses)
	}
	if rows := w.Dump(t); !strings.Contains(rows, "sealed:v1:new:") || strings.Contains(rows, "sealed:v1:test:") {
		t.Error("the secret is not sealed under the new key")
	}
}

// TestPauseIsEffectiveEverywhere pauses a handler through one instance, and checks which attempts the other,
// delivering instance still starts.
func TestPauseIsEffectiveEverywhere(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	one := w.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"ingest", "admin"} })
	w.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"processor"} })
	handler := rig.NewDownstream(t, nil)
	rig.RegisterShop(t, one)
	rig.RegisterHandler(t, one, "books", handler.URL, nil)
	l := rig.StartLoad(2, func() string { return one.Public })
	defer l.Stop()
	rig.Eventually(t, "deliveries", func() bool { return handler.Distinct() > 20 })
	one.Call(t, http.MethodPost, "/handlers/books/pause", nil, nil)
	rig.Eventually(t, "two hundred messages come in and none is delivered", func() bool {
		return l.Count() > 200 && w.Count(t,
			`SELECT count(*) FROM inbox_message WHERE received_at > (SELECT max(claimed_at) FROM outcome)`) > 200
	})
	l.Stop()
	before := handler.Distinct()
	one.Call(t, http.MethodPost, "/handlers/books/resume", map[string]any{"reason": "they are back"}, nil)
	rig.Eventually(t, "deliveries after the pause", func() bool { return handler.Distinct() > before })
}

// TestRotationIsEffectiveEverywhere rotates a source's and a handler's secret through one instance. On another
// instance, the new secrets work soon, and the old ones until the overlap ends. Disabling the source reaches it too.
func TestRotationIsEffectiveEverywhere(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	one := w.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"admin"} })
	other := w.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"ingest", "processor"} })
	headers := make(chan http.Header, 1000)
	handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) { headers <- r.Header.Clone() })
	rig.RegisterShop(t, one)
	rig.RegisterHandler(t, one, "books", handler.URL, nil)

	sent := 0
	post := func(secret string) int {
		t.Helper()
		sent++
		request := rig.ShopRequest(t.Context(), other.Public, fmt.Sprint("m", sent), []byte(`{}`))
		mac := hmac.New(sha256.New, []byte(secret))
		mac.Write([]byte(`{}`))
		request.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return response.StatusCode
	}
	rig.Eventually(t, "the source is known", func() bool { return post(rig.ShopSecret) == http.StatusOK })
	const next = "the shop's next secret"
	if got := post(next); got != http.StatusUnauthorized {
		t.Fatalf("before the rotation the new secret was answered %d", got)
	}

	one.Call(t, http.MethodPost, "/sources/shop/secrets/rotate", map[string]any{"secret": next, "overlap": "1h"}, nil)
	rig.Eventually(t, "the new secret verifies", func() bool { return post(next) == http.StatusOK })
	if got := post(rig.ShopSecret); got != http.StatusOK {
		t.Errorf("in the overlap the old secret was answered %d", got)
	}
	var secrets struct{ Items []struct{ ID string } }
	one.Call(t, http.MethodGet, "/sources/shop/secrets", nil, &secrets)
	for i, secret := range []string{next, rig.ShopSecret} {
		post(secret)
		if got := verifiedBy(t, w, one, fmt.Sprint("m", sent)); !strings.HasPrefix(got,
			"by the secret with the id "+secrets.Items[i].ID+", as the provider hmac requires") {
			t.Errorf("the timeline says %q, want the secret %s", got, secrets.Items[i].ID)
		}
	}
	former := fmt.Sprint("m", sent)
	w.Exec(t, `UPDATE source SET secret_info = jsonb_set(secret_info, '{1,not_after}', to_jsonb(now()))`)
	rig.Eventually(t, "the old secret no longer verifies", func() bool {
		return post(rig.ShopSecret) == http.StatusUnauthorized
	})
	if got := post(next); got != http.StatusOK {
		t.Errorf("after the overlap the new secret was answered %d", got)
	}

	if got := verifiedBy(t, w, one, former); !strings.Contains(got,
		secrets.Items[1].ID+", which the source no longer has") {
		t.Errorf("after the overlap the timeline says %q", got)
	}
	var message struct{ Headers []struct{ Name string } }
	one.Call(t, http.MethodGet, fmt.Sprint("/messages/", w.Count(t, `SELECT max(id)::int FROM inbox_message`)), nil,
		&message)
	if len(message.Headers) == 0 || slices.ContainsFunc(message.Headers, func(h struct{ Name string }) bool {
		return !strings.Contains("Accept-Encoding User-Agent X-Id X-Signature X-Type", h.Name)
	}) {
		t.Errorf("the API shows the headers %v", message.Headers)
	}

	// Each message has one signature for each of the handler's secrets.
	signatures := func() int {
		t.Helper()
		for len(headers) > 0 {
			<-headers
		}
		if got := post(next); got != http.StatusOK {
			t.Fatalf("answered %d", got)
		}
		select {
		case h := <-headers:
			for name := range h {
				if strings.Contains(strings.ToLower(name), "secret") {
					t.Errorf("the handler got a header %q", name)
				}
			}
			return len(strings.Fields(h.Get("Webhook-Signature")))
		case <-time.After(rig.Patience):
			t.Fatal("nothing was delivered")
			return 0
		}
	}
	var rotated struct{ Secret string }
	one.Call(t, http.MethodPost, "/handlers/books/secrets/rotate", map[string]any{"reason": "yearly"}, &rotated)
	if !strings.HasPrefix(rotated.Secret, "whsec_") {
		t.Error("the handler's new secret is not shown")
	}
	rig.Eventually(t, "both secrets sign", func() bool { return signatures() == 2 })
	w.Exec(t, `UPDATE handler SET secret_info = jsonb_set(secret_info, '{1,not_after}', to_jsonb(now()))`)
	rig.Eventually(t, "the new secret alone signs", func() bool { return signatures() == 1 })

	one.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": false}, nil)
	rig.Eventually(t, "the disabled source takes nothing", func() bool { return post(next) == http.StatusNotFound })
}

// verifiedBy returns how a message was verified, according to its timeline.
func verifiedBy(t *testing.T, w *rig.World, i *rig.Instance, messageID string) string {
	t.Helper()
	var timeline struct {
		Events []struct{ Kind, Detail string }
	}
	i.Call(t, http.MethodGet, fmt.Sprint("/messages/",
		w.Count(t, `SELECT id::int FROM inbox_message WHERE message_id = $1`, messageID), "/timeline"), nil, &timeline)
	for _, event := range timeline.Events {
		if event.Kind == "verified" {
			return event.Detail
		}
	}
	return ""
}

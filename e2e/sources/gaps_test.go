//go:build system

package sources_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
)

// TestGapCheck follows docs/gaps.md. It blocks a check in its request to the provider, and shows that webhooks are
// stored and delivered meanwhile.
func TestGapCheck(t *testing.T) {
	t.Parallel()
	f := eventstest.New(t, "stripe")
	w := rig.NewWorld(t)
	i := w.Start(t, rig.WithSheets(f))
	source := rig.ListedSource(f, "shop")
	url := i.Public + "/in/shop"
	delete(source, "api_key")
	source["lookup_keys"] = []string{"{json:id}"}
	i.Call(t, "POST", "/sources", source, nil)
	var headers sync.Map // by message_id
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		headers.Store(r.Header.Get("Inbox-Message-Id"), r.Header)
	})
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	pager := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{"gap.*"},
	})
	f.Add(6, time.Now().Add(-2*time.Hour), time.Minute, "")

	forged := f.Webhook(0, url)
	forged.Header.Set("Inbox-Fetched", "api.stripe.com")
	refused := f.Webhook(1, url)
	refused.Header.Set("Stripe-Signature", fmt.Sprintf("t=%d,v1=%064d", time.Now().Unix(), 0))
	forged.Path, refused.Path = "/in/shop", "/in/shop"
	if got := []int{i.PostSigned(t, refused), i.PostSigned(t, forged)}; !slices.Equal(got, []int{401, 200}) {
		t.Fatalf("the webhooks were answered with %v", got)
	}
	rig.Eventually(t, "the refused request is kept", func() bool {
		return w.Count(t, `SELECT count(*) FROM quarantine`) == 1
	})

	i.Expect(t, 0, "sources get shop", "The source has no API key")
	i.Expect(t, 0, "gaps get shop", "Events: Read", "--api-key-file")
	i.Expect(t, 4, "gaps check shop", "has no API key")
	i.Command(t, 0, "sources", "change", "shop", "--api-key-file", rig.TempFile(t, f.Key().Reveal()+"\n"))
	i.Expect(t, 2, "gaps check shop", "since", "is needed")
	i.Expect(t, 1, "gaps check shop --since 3d --dry-run", f.ID(2), "Nothing was stored", "wrong secret")
	i.Expect(t, 0, "gaps list", "It isn't known")
	i.Expect(t, 1, "gaps check shop --since 3d")
	i.Expect(t, 0, "gaps get shop --limit 1 --all", "5 events are missing", f.ID(5))
	i.Expect(t, 1, "doctor", "4 events that the provider lists never arrived", "almost certainly has a wrong secret")
	rig.Eventually(t, "the metric counts the events", func() bool {
		return i.Metric(t, `inboxd_gap_missing_events{source="shop"}`) == 5
	})

	blocked := make(chan struct{})
	release := make(chan struct{})
	var once sync.Once
	f.OnRequest(func(r *http.Request) {
		once.Do(func() { close(blocked) })
		select {
		case <-release:
		case <-r.Context().Done():
		}
	})
	i.Expect(t, 0, "gaps check shop --store --refused --detach")
	<-blocked
	if status := f.Post(5, url); status != http.StatusOK {
		t.Fatalf("during the check, a webhook is answered with %d", status)
	}
	rig.Eventually(t, "that webhook is delivered", func() bool { return books.Distinct() == 2 })
	i.Expect(t, 0, "gaps list", "running 0%")
	close(release)
	rig.Eventually(t, "the missing events are delivered", func() bool { return books.Distinct() == 6 })
	rig.Eventually(t, "the stored events are announced", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome JOIN inbox_message USING (id) WHERE message_type = 'gap.found'`) == 1
	})
	i.Expect(t, 0, "gaps check shop --since 3d")
	i.Expect(t, 0, "sources get shop", "Complete up to")
	for n := range 6 {
		header, _ := headers.Load(f.ID(n))
		from := header.(http.Header).Get("Inbox-Fetched")
		signed := header.(http.Header).Get("Stripe-Signature") != ""
		if fetched := n != 0 && n != 5; strings.HasPrefix(from, "127.0.0.1:") != fetched || signed == fetched ||
			(!fetched && from != "") {
			t.Errorf("event %d has inbox-fetched %q and a signature: %t", n, from, signed)
		}
	}

	// The original arrives after all, with other bytes.
	if status := f.Post(2, url); status != http.StatusOK || w.Count(t, `SELECT count(*) FROM quarantine`) != 1 {
		t.Errorf("the late webhook is answered with %d, or was quarantined", status)
	}
	i.Expect(t, 0, "messages timeline "+f.ID(2), "fetched from 127.0.0.1")
	if stored := i.Metric(t, `inboxd_gap_messages_total{result="stored",source="shop"}`); stored != 4 {
		t.Errorf("the metric counts %v stored events, want 4", stored)
	}

	if n := w.Count(t, `SELECT count(*) FROM lookup_value WHERE lookup_key = '{json:id}'`); n != 6 {
		t.Errorf("%d events have the value of their lookup key, want all 6, also the fetched ones", n)
	}

	f.ExpireKey()
	i.Command(t, 0, "sources", "change", "shop", "--on-gap", "store", "--gap-types", "invoice.*")
	i.FindingWith(t, "gap_check_failing", "can't run")
	i.Expect(t, 0, "sources get shop", "degraded", "The gap check of the source shop can't run")
	w.CheckClean(t)
}

// TestAPIKeyStaysSecret tries the calls that could reveal the key, or send it elsewhere.
func TestAPIKeyStaysSecret(t *testing.T) {
	t.Parallel()
	f := eventstest.New(t, "github")
	w := rig.NewWorld(t)
	var requests atomic.Int64
	f.OnRequest(func(*http.Request) { requests.Add(1) })
	// The rule keeps the instance from resolving a vendor's host, whatever else is broken.
	onlyFake := func(cfg *gateway.Config) { cfg.Settings.EgressDeny = []string{"*.stripe.com", "*.chargebee.com"} }
	i := w.Start(t, rig.WithSheets(f), onlyFake)
	key := f.Key().Reveal()
	var said []string
	ask := func(want int, method, path string, in any, part string) {
		t.Helper()
		var out json.RawMessage
		status, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), method, path, in, &out)
		text := fmt.Sprint(string(out), err)
		said = append(said, text)
		if status != want || !strings.Contains(text, part) {
			t.Errorf("%s %s %v = %d %s, want %d with %q", method, path, in, status, text, want, part)
		}
	}
	type object = map[string]any
	ask(201, "POST", "/sources", rig.ListedSource(f, "code"), `"has_api_key":true`)
	rig.Eventually(t, "the key is used", func() bool { return requests.Load() > 0 })

	open := object{"path_token": ""}
	moved := f.Config()
	moved["owner"] = "other"
	for _, change := range []object{
		{"provider": "chargebee", "secrets": []string{"user:password"}},
		{"provider": "none", "secrets": []string{}, "access": open},
		{"api_config": moved},
	} {
		ask(422, "PATCH", "/sources/code", change, "must be given again")
	}
	ask(422, "PATCH", "/sources/code", object{"api_config": moved, "api_key": "***"}, "is masked")
	ask(422, "PATCH", "/sources/code", object{"api_config": object{}, "api_key": key}, "api_config.owner")
	ask(422, "PATCH", "/sources/code", object{"api_key": " "}, "api_key")
	ask(422, "PATCH", "/sources/code", object{"api_key": "env:INBOXD_SECRET_KEYS"}, "is not allowed")
	ask(422, "POST", "/sources", object{"name": "open", "provider": "none", "api_key": key}, "describes none")
	ask(422, "POST", "/sources", object{"name": "shop", "provider": "stripe", "mock": true, "api_key": key}, "egress")

	entry := rig.ListedSource(f, "code")
	entry["secrets"], entry["api_key"] = []string{"***"}, "***"
	apply := object{"owner": "test", "sources": []object{entry}}
	ask(200, "GET", "/export", nil, `"api_key":"***"`)
	ask(200, "POST", "/apply", apply, `"unchanged":1`)
	entry["api_config"] = moved
	ask(422, "POST", "/apply", apply, "must be given again")
	entry["api_key"], entry["on_gap"] = key, "store"
	ask(200, "POST", "/apply", apply, "on_gap")
	entry["name"], entry["api_key"] = "copy", "***"
	ask(200, "POST", "/apply", apply, "has not been entered yet, so the gap check")
	ask(200, "PATCH", "/sources/copy", object{"api_key": key}, `"has_api_key":true`)
	withoutKey := object{"api_key": "", "provider": "none", "secrets": []string{}, "access": open}
	ask(200, "PATCH", "/sources/copy", withoutKey, "")

	// The key verifies nothing, even if its ciphertext is copied to the secrets.
	ask(200, "GET", "/sources/code", nil, `"secret_count":1`)
	var secrets []string
	if err := w.Pool.QueryRow(t.Context(), `SELECT secrets FROM source WHERE name = 'code'`).Scan(&secrets); err != nil {
		t.Fatal(err)
	}
	w.Exec(t, `UPDATE source SET secrets = ARRAY[api_key] WHERE name = 'code'`)
	ask(200, "GET", "/sources/code", nil, "can't be decrypted")
	w.Exec(t, `UPDATE source SET secrets = $1 WHERE name = 'code'`, secrets)

	f.ExpireKey()
	out, beside := i.Say(t, 1, "gaps", "check", "code", "--since", "1h")
	said = append(said, out, beside)
	for _, path := range []string{"/sources", "/sources/code/secrets", "/gaps", "/findings", "/export"} {
		ask(200, "GET", path, nil, "")
	}
	ask(200, "GET", "/audit", nil, `"api_key":"*** (new)"`)
	for _, text := range said {
		if strings.Contains(text, key) {
			t.Errorf("an answer contains the key: %s", text)
		}
	}
	const inRows = `SELECT (SELECT count(*) FROM source AS r WHERE strpos(r::text, $1) > 0)
		+ (SELECT count(*) FROM audit AS r WHERE strpos(r::text, $1) > 0)
		+ (SELECT count(*) FROM gap_check AS r WHERE strpos(r::text, $1) > 0)`
	if n := w.Count(t, inRows, key); n > 0 {
		t.Errorf("%d rows contain the key", n)
	}

	// After a rotation, an instance with only the new encryption key can use it.
	const newKey = "new:YW5vdGhlciBrZXkgdGhhdCBwcm90ZWN0cyBub3RoaW4="
	f.RestoreKey()
	ask(200, "PATCH", "/sources/code", object{"api_key": key, "api_config": f.Config()}, "")
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	keyFile := rig.TempFile(t, newKey+","+rig.SecretKeys)
	rig.Local(t, 0, "secrets", "rekey", "--database-url", w.URL, "--secret-keys-file", keyFile)
	i = w.Start(t, rig.WithSheets(f), onlyFake, func(cfg *gateway.Config) { cfg.Settings.SecretKeys = newKey })
	i.Expect(t, 0, "gaps check code --since 1h")
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}

	// The egress rules apply to each connection, not only when the key is entered.
	before := requests.Load()
	i = w.Start(t, rig.WithSheets(f), func(cfg *gateway.Config) {
		cfg.Settings.SecretKeys, cfg.Settings.EgressDeny = newKey, []string{"private"}
	})
	i.Expect(t, 1, "gaps check code --since 1h", "egress")
	if requests.Load() != before {
		t.Error("the key was sent to a denied address")
	}
	i.Command(t, 0, "sources", "delete", "code")
	if n := w.Count(t, `SELECT count(api_key) FROM source`); n > 0 {
		t.Errorf("%d API keys are left", n)
	}
}

//go:build system

package sources_test

import (
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestNewURLEndsWaits: neither the Retry-After nor the breaker of a handler's former URL holds up the new one.
func TestNewURLEndsWaits(t *testing.T) {
	t.Parallel()
	for name, settings := range map[string]map[string]any{
		"the defaults":     {},
		"an order":         {"ordering": "key", "pass_rejected": true},
		"a strict order":   {"ordering": "key", "pass_rejected": false},
		"an open breaker":  {"ordering": "none", "breaker_failures": 1, "breaker_pause": "1h", "pass_rejected": false},
		"a change by file": nil,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t)
			rig.RegisterOrders(t, i)
			former := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
				rw.Header().Set("Retry-After", "3600")
				rw.WriteHeader(http.StatusServiceUnavailable)
			})
			handler := map[string]any{"name": "app", "url": former.URL, "sources": []string{"*"}}
			maps.Copy(handler, settings)
			i.Call(t, http.MethodPost, "/handlers", handler, nil)
			rig.PostOrders(t, func() string { return i.Public }, []string{"a", "b"}, 3)
			rig.Eventually(t, "a delivery waits for an hour", func() bool {
				return w.Count(t, `SELECT count(*) FROM delivery WHERE asked_until > now()`) > 0
			})

			app := rig.NewDownstream(t, nil)
			if settings == nil {
				file := fmt.Sprintf(`handlers: [{name: app, url: %q, sources: ["*"]}]`, app.URL)
				i.Expect(t, 0, "apply -f "+rig.YAMLFile(t, "inboxd.yaml", file))
			} else {
				i.Expect(t, 0, "handlers change app --to "+app.URL)
			}
			rig.Eventually(t, "the new URL has all messages", func() bool { return app.Distinct() == 6 })
			w.CheckClean(t)
		})
	}
}

// TestNewURLEndsWaitsInLanes: that also holds for failed deliveries that wait behind others of their key.
func TestNewURLEndsWaitsInLanes(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterOrders(t, i)
	former, _ := rig.Answers(t, func(string) int { return http.StatusInternalServerError })
	i.Call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "app", "url": former, "sources": []string{"*"}, "ordering": "key", "pass_rejected": true,
		"pass_after": "1s", "backoff_base": "1h",
	}, nil)
	rig.PostOrders(t, func() string { return i.Public }, []string{"a"}, 3)
	const waitLong = `SELECT count(*) FROM delivery WHERE status = 'WAITING' AND resume_at > now() + '10 minutes'`
	rig.Eventually(t, "a failed delivery waits in its lane", func() bool { return w.Count(t, waitLong) > 0 })
	i.Expect(t, 0, "handlers pause app")
	rig.Eventually(t, "no attempt is in flight", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'PROCESSING'`) == 0
	})

	app := rig.NewDownstream(t, nil)
	i.Expect(t, 0, "handlers change app --to "+app.URL)
	if n := w.Count(t, waitLong); n != 0 {
		t.Errorf("%d deliveries keep the former URL's backoff", n)
	}
	i.Expect(t, 0, "handlers resume app")
	rig.Eventually(t, "the new URL has all messages", func() bool { return app.Distinct() == 3 })
	w.CheckClean(t)
}

// TestAnswerOfFormerURL: an attempt that is in flight during the change doesn't make the new URL wait either. Nor does
// its Retry-After park the delivery as too old.
func TestAnswerOfFormerURL(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	rig.RegisterShop(t, i)
	changed := make(chan struct{})
	former := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		<-changed
		rw.Header().Set("Retry-After", "3600")
		rw.WriteHeader(http.StatusServiceUnavailable)
	})
	answer := sync.OnceFunc(func() { close(changed) })
	defer answer()
	i.Expect(t, 0, "handlers create app --source shop --timeout 10m --max-age 30m --to "+former.URL)
	i.Post(t, "m1")
	rig.Eventually(t, "the attempt is in flight", func() bool { return former.Distinct() == 1 })

	app := rig.NewDownstream(t, nil)
	i.Expect(t, 0, "handlers change app --to "+app.URL)
	answer()
	rig.Eventually(t, "the new URL has the message", func() bool { return app.Distinct() == 1 })
}

// TestAnswerRecordedAfterTheChange: nor does an answer that came before the change, and is committed after it.
func TestAnswerRecordedAfterTheChange(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	former := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.Header().Set("Retry-After", "3600")
		rw.WriteHeader(http.StatusServiceUnavailable)
	})
	i.Expect(t, 0, "handlers create app --source shop --to "+former.URL)

	const lock = 1
	w.Exec(t, fmt.Sprintf(`
CREATE FUNCTION wait_for_test() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN PERFORM pg_advisory_xact_lock_shared(%d); RETURN NULL; END $$;
CREATE TRIGGER wait_for_test AFTER INSERT ON attempt FOR EACH ROW EXECUTE FUNCTION wait_for_test()`, lock))
	tx, err := w.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	release := sync.OnceFunc(func() { _ = tx.Rollback(t.Context()) })
	defer release()
	if _, err := tx.Exec(t.Context(), `SELECT pg_advisory_xact_lock($1)`, lock); err != nil {
		t.Fatal(err)
	}
	i.Post(t, "m1")
	rig.Eventually(t, "the failure waits for its commit", func() bool {
		return w.Count(t, `SELECT count(*) FROM pg_locks JOIN pg_database AS d ON d.oid = database
			WHERE d.datname = current_database() AND locktype = 'advisory' AND objid = $1 AND NOT granted`, lock) > 0
	})

	app := rig.NewDownstream(t, nil)
	i.Expect(t, 0, "handlers change app --to "+app.URL)
	release()
	rig.Eventually(t, "the new URL has the message", func() bool { return app.Distinct() == 1 })
}

// TestHandlerAtItsSourcesURL: no way in makes a handler deliver a source's messages to that source.
func TestHandlerAtItsSourcesURL(t *testing.T) {
	t.Parallel()
	const hooks = "https://hooks.example.com/base"
	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) { c.Settings.PublicURL = hooks })
	apply := func(text string) string { return "apply -f " + rig.YAMLFile(t, "inboxd.yaml", text) }
	i.Expect(t, 0, "sources create shop --provider none --no-path-token")
	i.Expect(t, 0, "sources create next --provider none --no-path-token --public-url https://next.example.com/hook")
	i.Expect(t, 0, "handlers create chain --source shop --to "+hooks+"/in/next")
	i.Expect(t, 0, "handlers create app --source shop --to https://app.example.com/hook")

	local := strings.Replace(i.Public, "127.0.0.1", "localhost", 1)
	for _, line := range []string{
		"connect stripe --to " + hooks + "/in/stripe",
		"connect stripe --dry-run --to " + hooks + "/in/stripe",
		"handlers create loop --source shop --to https://HOOKS.example.com:443/base//in/shop/?a=1",
		"handlers create loop --source shop --to " + local + "/in/shop",
		"handlers create loop --source next --to https://next.example.com/hook",
		"handlers create loop --source * --to " + hooks + "/in/future",
		"handlers change app --to " + hooks + "/in/shop",
		"handlers change chain --source shop --source next",
		"handlers change chain --source *",
		"sources change shop --public-url https://app.example.com/hook",
		apply(`handlers: [{name: loop, url: "https://next.example.com/hook", sources: ["*"]}]`),
		apply(`sources: [{name: shop, provider: none, public_url: "https://app.example.com/hook"}]`),
	} {
		i.Expect(t, 2, line, "return to inboxd")
	}
	if n := w.Count(t, `SELECT count(*) FROM handler`); n != 2 {
		t.Errorf("%d handlers exist after the refusals, want 2", n)
	}

	// One file may move a URL from the app to its source.
	i.Expect(t, 0, apply(`
sources: [{name: shop, provider: none, public_url: "https://app.example.com/hook"}]
handlers: [{name: app, url: "https://internal.example.com/hook", sources: [shop]}]`))

	// A loop of an earlier release can still be changed and applied.
	w.Exec(t, `UPDATE handler SET url = $1 WHERE name = 'chain'`, hooks+"/in/shop")
	i.Expect(t, 0, "handlers change chain --concurrency 3 --source shop --source next")
	i.Expect(t, 0, apply(`handlers: [{name: chain, url: "`+hooks+`/in/shop", sources: [shop], concurrency: 4}]`))
}

// TestRemovedPathToken: the provider's old URL works during the overlap, beside the open one.
func TestRemovedPathToken(t *testing.T) {
	t.Parallel()
	const token = "0123456789abcdef"
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Expect(t, 0, "sources create shop --provider none --path-token-file "+rig.TempFile(t, token))
	wantStatuses := func(when string, want map[string]int) {
		t.Helper()
		for path, status := range want {
			response, err := http.Post(i.Public+"/in/shop"+path, "application/json", strings.NewReader("{}"))
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			if response.StatusCode != status {
				t.Errorf("%s, /in/shop%s = %d, want %d", when, path, response.StatusCode, status)
			}
		}
	}

	i.Expect(t, 0, "sources change shop --no-path-token")
	wantStatuses("during the overlap", map[string]int{"": 200, "/" + token: 200, "/" + token + "0": 404})
	i.Expect(t, 0, "sources change shop --no-path-token --overlap 0s")
	wantStatuses("after the overlap", map[string]int{"": 200, "/" + token: 404})
}

func TestNewPathTokenKeepsTheOverlapOfARemovedOne(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Expect(t, 0, "sources create shop --provider none --path-token-file "+rig.TempFile(t, "0123456789abcdef"))
	i.Expect(t, 0, "sources change shop --no-path-token --overlap 168h")
	access := map[string]any{"path_token": "fedcba9876543210"}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"access": access}, nil)

	const lasting = `SELECT count(*) FROM source, jsonb_array_elements(access_info) AS k
WHERE (k ->> 'not_after')::timestamptz > now() + interval '6 days'`
	if n := w.Count(t, lasting); n != 1 {
		t.Errorf("%d tokens end in a week, want 1", n)
	}
}

// TestSecretsByName: Meta's app secret and its verify token are replaced independently.
func TestSecretsByName(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	i.Call(t, http.MethodPost, "/connect", map[string]any{
		"url":    "https://app.example.com/hook",
		"source": map[string]any{"name": "meta", "provider": "meta", "secrets": []string{"verify_token=first-token"}},
	}, nil)
	rotate := func(secret string) (names []string, list client.SecretList) {
		i.Call(t, http.MethodPost, "/sources/meta/secrets/rotate", map[string]any{"secret": secret, "overlap": "0s"}, &list)
		for _, s := range list.Items {
			names = append(names, rig.OrEmpty(s.Name))
		}
		return names, list
	}
	handshake := func(token string) int {
		status, _ := rig.Get(t, i.Public+"/in/meta?hub.mode=subscribe&hub.challenge=1&hub.verify_token="+token)
		return status
	}

	i.Expect(t, 0, "sources change meta --secret-file "+rig.TempFile(t, "the secret that connect has asked for"))
	for _, secret := range []string{"the first app secret", "the second app secret"} {
		if names, _ := rotate(secret); !slices.Equal(names, []string{"", "verify_token"}) {
			t.Errorf("after a new app secret, the names are %q", names)
		}
		if status := handshake("first-token"); status != http.StatusOK {
			t.Errorf("after a new app secret, the handshake = %d, want 200", status)
		}
	}

	names, list := rotate("verify_token=second-token")
	if !slices.Equal(names, []string{"verify_token", ""}) {
		t.Fatalf("after a new verify token, the names are %q", names)
	}
	if former, current := handshake("first-token"), handshake("second-token"); former != 403 || current != 200 {
		t.Errorf("the handshake = %d with the former token and %d with the new one, want 403 and 200", former, current)
	}
	i.Expect(t, 0, "sources secrets list meta", "verify_token")
	i.Expect(t, 4, "sources secrets retire meta "+list.Items[1].ID, "last secret")
	i.Expect(t, 0, "sources secrets retire meta "+list.Items[0].ID)
}

// TestDryRunOfChange: a dry run stores nothing, and returns what the change then does.
func TestDryRunOfChange(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	for path, change := range map[string]map[string]any{
		"/sources/shop":   {"message_days": 0},
		"/handlers/books": {"url": "https://app.example.com/hook", "ordering": "key"},
	} {
		var planned, changed map[string]any
		audited := w.Count(t, `SELECT count(*) FROM audit`)
		change["dry_run"] = true
		i.Call(t, http.MethodPatch, path, change, &planned)
		if n := w.Count(t, `SELECT count(*) FROM audit`); n != audited {
			t.Errorf("the dry run of %s has changed something", path)
		}

		delete(change, "dry_run")
		i.Call(t, http.MethodPatch, path, change, &changed)
		for _, response := range []map[string]any{planned, changed} {
			delete(response, "updated_at")
			delete(response, "health")
		}
		if !reflect.DeepEqual(planned, changed) {
			t.Errorf("the dry run of %s = %v, want %v", path, planned, changed)
		}
	}
	i.Expect(t, 0, "sources change shop --message-days 30", "still kept forever")

	guess := map[string]any{"dry_run": true, "secrets": []string{rig.ShopSecret}}
	api := rig.Operators{URL: i.Admin, Token: i.Token}
	if status, _ := api.Call(t.Context(), http.MethodPatch, "/sources/shop", guess, nil); status != 422 {
		t.Errorf("a dry run with a secret = %d, want 422", status)
	}
}

func TestLastAcceptedOfDisabledSource(t *testing.T) {
	t.Parallel()
	_, i := rig.ShopAndBooks(t)
	i.Post(t, "m1")
	i.Expect(t, 0, "sources change shop --no-enabled")

	var stats client.Stats
	i.Call(t, http.MethodGet, "/stats", nil, &stats)
	if len(stats.Sources) != 1 || stats.Sources[0].LastAccepted == nil {
		t.Errorf("the sources' statistics are %+v, want the shop's last accepted request", stats.Sources)
	}
}

package api_test

import (
	"fmt"
	"strings"
	"testing"
)

// These are the fields of entries. The old ones name what 0.4.7 has chosen.
const (
	hubspot    = `"provider": "hubspot", "mock": true`
	oldHubspot = hubspot + `, "variant": "v3"`
	gocardless = `"provider": "gocardless", "mock": true`
	bareItems  = `, "body_form": "item"`
)

func sourceEntry(name, fields string) string { return fmt.Sprintf(`{"name": %q, %s}`, name, fields) }

func handlerEntry(name, path, source, more string) string {
	return fmt.Sprintf(`{"name": %q, "url": "http://127.0.0.1:9/%s", "sources": [%q]%s}`, name, path, source, more)
}

// applyFile applies entries with prune, and checks that the answer has the texts. A text after "!" must be absent.
func (g *gateway) applyFile(t *testing.T, status int, sources, handlers string, texts ...string) {
	t.Helper()
	for _, dryRun := range []bool{true, false} {
		body := fmt.Sprintf(`{"owner": "git", "prune": true, "dry_run": %t, "sources": [%s], "handlers": [%s]}`,
			dryRun, sources, handlers)
		answer := strings.ReplaceAll(string(g.must(t, status, "POST", "/api/v1/apply", body).text), `\"`, "")
		for _, text := range texts {
			if text, isAbsent := strings.CutPrefix(text, "!"); strings.Contains(answer, text) == isAbsent {
				t.Errorf("dry run %t: has %q = %t in %s", dryRun, text, isAbsent, answer)
			}
		}
	}
}

func (g *gateway) wantStored(t *testing.T, query, want string) {
	t.Helper()
	var got string
	if err := g.pool.QueryRow(t.Context(), query).Scan(&got); err != nil || got != want {
		t.Errorf("%s = %q, %v; want %q", query, got, err, want)
	}
}

func (g *gateway) execute(t *testing.T, statements string) {
	t.Helper()
	if _, err := g.pool.Exec(t.Context(), statements); err != nil {
		t.Fatal(err)
	}
}

func TestRenamedSourceKeepsItsSettings(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	const oldStripe = newStripe + `, "variant": "objects", "tenant_key": "", "settings": {"duplicate": false}`
	g.applyFile(t, 200, sourceEntry("hub", oldHubspot)+","+sourceEntry("pay", oldStripe),
		handlerEntry("crm", "crm", "hub", bareItems))
	g.execute(t, `UPDATE source SET safe_defaults = false, tenant_key = '', variant = replace(variant, 'v3', '')`)

	g.applyFile(t, 200, sourceEntry("hub2", hubspot)+","+sourceEntry("pay2", newStripe),
		handlerEntry("crm", "crm", "hub2", ""), "hub2 seems to replace hub", "pay2 seems to replace pay")
	const read = `SELECT concat_ws('|', variant, tenant_key, settings->'duplicate', safe_defaults)
		FROM source WHERE name = `
	g.wantStored(t, read+`'hub2'`, "||f")
	g.wantStored(t, read+`'pay2'`, "objects||f")

	g.applyFile(t, 200, sourceEntry("pay2", newStripe)+","+sourceEntry("pay3", newStripe), "", "!seems to replace")
	g.applyFile(t, 200, sourceEntry("pay4", newStripe), "", "pay2 or pay3. Those differ")
}

func TestStoredHandlerGetsNoBareItemsUnasked(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	hub := sourceEntry("hub", oldHubspot)
	crm := handlerEntry("crm", "crm", "hub", bareItems)
	g.applyFile(t, 200, hub, crm)

	both := hub + "," + sourceEntry("hub2", hubspot)
	const advice = "Write variant: v3 for whole requests"
	g.applyFile(t, 422, both, handlerEntry("crm", "crm", "hub2", bareItems), "sources[1].variant", advice)
	g.applyFile(t, 422, both, crm+","+handlerEntry("crm2", "crm", "hub2", ""), advice)

	g.must(t, 201, "POST", "/api/v1/sources", sourceEntry("foreign", hubspot))
	g.applyFile(t, 422, hub, handlerEntry("crm", "crm", "foreign", ""), "handlers[0].body_form")

	crm = handlerEntry("crm", "crm", "hub2", "")
	g.applyFile(t, 200, hub+","+sourceEntry("hub2", hubspot+`, "variant": "v3-events"`), crm)
	g.applyFile(t, 200, both, crm)
}

func TestNewHandlerTakesItsAppsBodyForm(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	const read = `SELECT body_form FROM handler WHERE name = `
	bank := sourceEntry("bank", gocardless)
	books := handlerEntry("books", "books", "bank", bareItems)
	g.applyFile(t, 200, bank, books+","+handlerEntry("mail", "mail", "bank", ""),
		"mail gets each event of bank as a batch of one", "!books gets each")

	g.applyFile(t, 200, bank+","+sourceEntry("bank2", gocardless), books+","+handlerEntry("second", "books", "bank2", ""),
		"like books", "!batch of one")
	g.wantStored(t, read+`'second'`, "item")

	g.applyFile(t, 200, sourceEntry("bank3", gocardless), handlerEntry("moved", "elsewhere", "bank3", ""), "like ")
	g.wantStored(t, read+`'moved'`, "item")

	g.must(t, 201, "POST", "/api/v1/handlers", handlerEntry("posted", "elsewhere", "bank3", ""))
	g.wantStored(t, read+`'posted'`, "item")
	g.must(t, 201, "POST", "/api/v1/handlers", handlerEntry("notices", "shared", "inboxd", ""))
	g.must(t, 201, "POST", "/api/v1/handlers", handlerEntry("fresh", "shared", "bank3", ""))
	g.wantStored(t, read+`'fresh'`, "provider")
}

func TestRevertOfAFile(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	const github = `"provider": "github", "mock": true`
	sources := func(forGitHub, forStripe string) string {
		return sourceEntry("code", github+forGitHub) + "," + sourceEntry("pay", newStripe+forStripe)
	}
	books := handlerEntry("books", "books", "pay", "")
	g.applyFile(t, 200, sources(`, "variant": "event-action"`, `, "variant": "thin"`),
		handlerEntry("books", "books", "pay", `, "ordering": "key"`), "!still has")

	g.applyFile(t, 200, sources("", ""), books, "!code still has", "variant: thin, but a new one would get by-payment",
		"!books still has")
	g.wantStored(t, `SELECT concat_ws(' ', when_parked, pass_rejected) FROM handler`, "skip t")
	g.wantStored(t, `SELECT variant FROM source WHERE name = 'code'`, "")

	const named = `, "variant": "objects", "tenant_key": "{json:shop}", "settings": {"duplicate": {"own_message": true}}`
	g.applyFile(t, 200, sources("", named), books, "!pay still has")
	g.applyFile(t, 200, sources("", ""), books, "has variant: objects", "would get {json:account}", "has settings: ")

	const declined = `, "variant": "by-payment", "tenant_key": "", "settings": {"duplicate": false}`
	g.applyFile(t, 200, sources("", declined), books)
	g.applyFile(t, 200, sources("", ""), books, "!has variant", "has tenant_key: , but", "has settings: {duplicate:false}")
}

func TestChosenSettingsAreNoOldDefaults(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	const old = `SELECT concat_ws(' ', (SELECT name FROM source WHERE NOT safe_defaults AND name <> 'inboxd'),
		(SELECT name FROM handler WHERE NOT safe_defaults))`
	file := func(forSource, forHandler string) {
		t.Helper()
		g.applyFile(t, 200, sourceEntry("pay", newStripe+forSource), handlerEntry("books", "books", "pay", forHandler))
	}
	file("", "")
	file(`, "tenant_key": ""`, `, "keep_answers": false`)
	g.wantStored(t, old, "")
}

func TestNoChangeOpensASourceUnasked(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	const key = `"44782DEF547AAA06C910C43932B1EB0C71FC68D9D0C057550C48EC2ACF6BA056"`
	const adyen = `"provider": "adyen", "secrets": [` + key + `]`
	g.applyFile(t, 200, sourceEntry("pay", `"provider": "adyen", "mock": true`), "")
	g.applyFile(t, 422, sourceEntry("pay", adyen), "", "sources[0].access", "anybody could send")
	g.must(t, 422, "PATCH", "/api/v1/sources/pay", `{"secrets": [`+key+`]}`)
	g.must(t, 422, "POST", "/api/v1/sources/pay/secrets", `{"secret": `+key+`}`)
	g.must(t, 422, "POST", "/api/v1/sources/pay/secrets/rotate", `{"secret": `+key+`}`)
	g.applyFile(t, 200, sourceEntry("pay", adyen+`, "access": {"path_token": ""}`), "")
	g.applyFile(t, 200, sourceEntry("pay", adyen), "")
	g.applyFile(t, 200, sourceEntry("pay", adyen+`, "silent_after": "1h"`), "")
	g.applyFile(t, 422, sourceEntry("pay", `"provider": "none", "secrets": []`), "", "anybody could send")

	for name, c := range map[string]struct{ source, change, access string }{
		"token":    {`"provider": "token", "secrets": ["0123456789abcdef"]`, `"provider": "none", "secrets": [], `, ""},
		"networks": {`"provider": "none", "access": {"networks": ["10.0.0.0/8"]}`, "", `"networks": []`},
		"password": {`"provider": "none", "access": {"username": "u", "password": "0123456789abcdef"}`, "", `"username": ""`},
	} {
		g.must(t, 201, "POST", "/api/v1/sources", sourceEntry(name, c.source))
		g.must(t, 422, "PATCH", "/api/v1/sources/"+name, `{`+c.change+`"access": {`+c.access+`}}`)
		asked := strings.TrimPrefix(c.access+`, "path_token": ""`, ", ")
		g.must(t, 200, "PATCH", "/api/v1/sources/"+name, `{`+c.change+`"access": {`+asked+`}}`)
	}
}

func TestOnlyAStoredTypeBeginsWithAnExclamationMark(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	file := func(status int, types string) {
		t.Helper()
		books := handlerEntry("books", "books", "pay", `, "message_types": `+types)
		g.applyFile(t, status, sourceEntry("pay", newStripe), books)
	}
	file(422, `["*", "!a"]`)
	file(200, `["*"]`)
	g.must(t, 422, "PATCH", "/api/v1/handlers/books", `{"message_types": ["*", "!a"]}`)
	g.must(t, 422, "PATCH", "/api/v1/sources/pay", `{"ignore_unrouted": ["!a"]}`)
	g.execute(t, `UPDATE handler SET message_types = '{*,!a}'`)
	file(200, `["b", "!a"]`)
	file(422, `["!b", "!a"]`)
}

func TestRenamedHandlerKeepsItsSecrets(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	const path = "hook/3f6c1a9e-52b7-4d08-9c41-e7a2b85d60f3"
	pay := sourceEntry("pay", newStripe)
	g.applyFile(t, 200, pay, handlerEntry("books", path, "pay", `, "credentials": {"bearer": "a-long-token"}`))
	first, _ := g.Handler(t.Context(), "books")

	for name, more := range map[string]string{
		"exported": `, "credentials": {"bearer": "***"}, "secrets": ["***"]`, "short": "",
	} {
		g.applyFile(t, 200, pay, handlerEntry(name, "hook/***", "pay", more), "same URL, credentials and signing secret")
		h, err := g.Handler(t.Context(), name)
		if err != nil || h.WholeURL() != first.WholeURL() || h.Secrets[0] != first.Secrets[0] ||
			!h.Credentials.Equal(first.Credentials) {
			t.Errorf("%s: the handler lacks a secret of the one that it replaces: %v", name, err)
		}
	}
	g.applyFile(t, 200, pay, handlerEntry("moved", "other/***", "pay", ""), "!seems to replace", `"fields":["url"]`)
}

func TestExportOfAnOpenMock(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.applyFile(t, 200, sourceEntry("pay", `"provider": "adyen", "mock": true`), "")
	export := string(g.must(t, 200, "GET", "/api/v1/export", "").text)
	if strings.Contains(export, "path_token") || !strings.Contains(export, `"mock":true`) {
		t.Errorf("the export asks for an open URL: %s", export)
	}
}

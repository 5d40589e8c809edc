package api_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	versionsRule = `"duplicate":{"own_message":true,"without":["json:pending_webhooks"]}`
	urlCheck     = `"url_check":true`
	newStripe    = `"provider": "stripe", "secrets": ["whsec_1"]`
)

// chosen describes the settings of a source that have a default.
func (g *gateway) chosen(t *testing.T, name string) string {
	t.Helper()
	s := into[api.Source](t, g.must(t, 200, "GET", "/api/v1/sources/"+name, ""))
	var settings any
	if err := json.Unmarshal(s.Settings, &settings); err != nil {
		t.Fatal(err)
	}
	sorted, _ := json.Marshal(settings)
	tenantKey := ""
	if s.TenantKey != nil {
		tenantKey = *s.TenantKey
	}
	return fmt.Sprintf("%s tenant=%s token=%t", sorted, tenantKey, s.Access.PathToken)
}

func (g *gateway) applySource(t *testing.T, dryRun bool, entry string) api.Applied {
	t.Helper()
	body := fmt.Sprintf(`{"owner": "test", "dry_run": %t, "sources": [%s]}`, dryRun, entry)
	return into[api.Applied](t, g.must(t, 200, "POST", "/api/v1/apply", body))
}

func TestDefaultsOfANewSource(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for n, c := range []struct{ fields, want string }{
		{newStripe, "{" + versionsRule + "} tenant={json:account} token=false"},
		{
			newStripe + `, "settings": {` + urlCheck + `}`,
			"{" + versionsRule + "," + urlCheck + "} tenant={json:account} token=false",
		},
		{newStripe + `, "tenant_key": "", "settings": {"duplicate": false}`, "{} tenant= token=false"},
		{
			newStripe + `, "tenant_key": "{query:a}", "settings": {"duplicate": {"own_message": true}}`,
			`{"duplicate":{"own_message":true}} tenant={query:a} token=false`,
		},
		{
			`"provider": "mollie", "variant": "classic", "access": {"path_token": ""}`,
			`{"keep_query":["key"]} tenant= token=false`,
		},
		{
			`"provider": "mollie", "variant": "classic-token", "mock": true, "settings": {"keep_query": []}`,
			"{} tenant= token=false",
		},
		{`"provider": "none", "access": {"username": "u", "password": "a long password"}`, "{} tenant= token=false"},
		{`"provider": "none", "access": {"networks": ["10.0.0.0/8"]}`, "{} tenant= token=false"},
	} {
		posted, applied := fmt.Sprint("posted", n), fmt.Sprint("applied", n)
		g.must(t, 201, "POST", "/api/v1/sources", `{"name": "`+posted+`", `+c.fields+`}`)
		entry := `{"name": "` + applied + `", ` + c.fields + `}`
		g.applySource(t, false, entry)
		for _, name := range []string{posted, applied} {
			if got := g.chosen(t, name); got != c.want {
				t.Errorf("%s with %s has %s, want %s", name, c.fields, got, c.want)
			}
		}
		if again := g.applySource(t, false, entry); len(again.Changes) > 0 {
			t.Errorf("%s: the second apply changes %+v", c.fields, again.Changes)
		}
	}
}

func TestSecretURLOfANewSource(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for n, fields := range []string{
		`"provider": "none"`,
		`"provider": "none", "access": {"networks": []}`,
		`"provider": "mollie", "variant": "classic"`,
		`"provider": "adyen", "secrets": ["` + strings.Repeat("4c1d", 16) + `"]`,
		`"provider": "shipengine", "access": {"networks": ["192.0.2.0/24"]}`, // its other customers send from there too
	} {
		name := fmt.Sprint("s", n)
		entry := `{"name": "` + name + `", ` + fields + `}`
		for _, dryRun := range []bool{true, false} {
			body := fmt.Sprintf(`{"owner": "test", "dry_run": %t, "sources": [%s]}`, dryRun, entry)
			p := g.refused(t, api.ProblemInvalid, "POST", "/api/v1/apply", body)
			if len(p.Errors) != 1 || p.Errors[0].Field != "sources[0].access" {
				t.Errorf("%s: apply reports %+v", fields, p.Errors)
			}
		}

		made := into[api.Source](t, g.must(t, 201, "POST", "/api/v1/sources", entry))
		if made.URL == nil || !regexp.MustCompile(`/in/`+name+`/[A-Z2-7]{26}$`).MatchString(*made.URL) {
			t.Fatalf("%s: the answer has no secret URL: %+v", fields, made)
		}
		stored, err := g.Source(t.Context(), name)
		if err != nil || !strings.HasSuffix(*made.URL, "/"+stored.PathToken().Reveal()) {
			t.Errorf("%s: the URL doesn't end in the stored token: %v", fields, err)
		}
		if again := g.applySource(t, false, entry); len(again.Changes) > 0 {
			t.Errorf("%s: a file changes the stored source: %+v", fields, again.Changes)
		}
	}

	g.applySource(t, false, `{"name": "mock", "provider": "adyen", "mock": true}`)
	if got := g.chosen(t, "mock"); !strings.HasSuffix(got, "token=false") {
		t.Errorf("an applied mock has %s", got)
	}
}

// The sources are those of 0.4.7, and the entries are as it exports them.
func TestStoredSourcesKeepTheirSettings(t *testing.T) {
	t.Parallel()
	g, empty := newGateway(t), newGateway(t)
	secret := []inbox.Secret{"whsec_1"}
	sources := []*inbox.Source{
		{Name: "unnamed", Provider: "stripe", Secrets: secret},
		{Name: "former", Provider: "stripe", Variant: "objects", Secrets: secret},
		{
			Name: "connected", Provider: "stripe", Variant: "by-payment", Secrets: secret, TenantKey: "{json:account}",
			Settings: []byte("{" + versionsRule + "}"),
		},
		{Name: "classic", Provider: "mollie", Variant: "classic"},
		{Name: "polar", Provider: "polar", Secrets: secret},
		{Name: "open", Provider: "none"},
	}
	for _, s := range sources {
		s.Enabled = true
		s.Retention = inbox.DefaultRetention
		if err := g.CreateSource(t.Context(), operator, s); err != nil {
			t.Fatal(err)
		}
		before := g.chosen(t, s.Name)
		entry := fmt.Sprintf(`{"name": %q, "provider": %q`, s.Name, s.Provider)
		for _, dryRun := range []bool{true, false} {
			if applied := g.applySource(t, dryRun, entry+"}"); len(applied.Changes) > 0 {
				t.Errorf("%s: a file that omits the settings changes %+v", s.Name, applied.Changes)
			}
		}

		changes := g.applySource(t, false, entry+`, "settings": {`+urlCheck+`}}`).Changes
		isOther := func(f api.FieldChange) bool { return f.Field != "settings.url_check" }
		if len(changes) != 1 || slices.ContainsFunc(changes[0].Fields, isOther) {
			t.Errorf("%s: a file with other settings changes %+v", s.Name, changes)
		}
		g.must(t, 200, "PATCH", "/api/v1/sources/"+s.Name, `{"settings": {}}`)
		if got := g.chosen(t, s.Name); got != before {
			t.Errorf("%s: after a change of other settings it has %s, want %s", s.Name, got, before)
		}
	}

	export := g.must(t, 200, "GET", "/api/v1/export", "")
	for _, entry := range into[api.Exported](t, export).Sources {
		if applied := g.applySource(t, false, string(entry)); len(applied.Changes) > 0 {
			t.Errorf("the export %s changes %+v", entry, applied.Changes)
		}
		empty.applySource(t, false, string(entry))
	}
	for _, s := range sources {
		if got, want := empty.chosen(t, s.Name), g.chosen(t, s.Name); got != want {
			t.Errorf("%s: on an empty database it has %s, want %s", s.Name, got, want)
		}
	}
	if again := empty.must(t, 200, "GET", "/api/v1/export", ""); string(again.text) != string(export.text) {
		t.Errorf("the second export is\n%s\nwant\n%s", again.text, export.text)
	}
}

func TestDefaultsFollowTheSheet(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "s", `+newStripe+`}`)
	for _, step := range []struct{ change, want string }{
		{`"provider": "mollie", "secrets": ["a long random secret"]`, "{} tenant= token=false"},
		{`"variant": "classic-token", "secrets": ["a-long-random-secret"]`, `{"keep_query":["key"]} tenant= token=false`},
		{`"settings": {"keep_query": []}`, "{} tenant= token=false"},
		{`"variant": "classic", "secrets": [], "access": {"path_token": ""}`, "{} tenant= token=false"},
	} {
		g.must(t, 200, "PATCH", "/api/v1/sources/s", "{"+step.change+"}")
		if got := g.chosen(t, "s"); got != step.want {
			t.Errorf("after %s the source has %s, want %s", step.change, got, step.want)
		}
	}
}

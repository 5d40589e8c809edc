package api_test

import (
	"testing"

	"github.com/inboxd/inboxd/api"
)

func TestSources(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	a := g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	source := into[api.Source](t, a)
	if source.Name != "shop" || source.SecretCount != 1 || !source.Enabled || source.CreatedAt.IsZero() {
		t.Errorf("created %+v", source)
	}
	if a.header.Get("Cache-Control") != "no-store" || a.header.Get("Inboxd-Version") != "v1.2.3" {
		t.Errorf("headers = %v", a.header)
	}
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "a-none", "provider": "none", "enabled": false, "body_limit": 5}`)

	list := into[api.SourceList](t, g.must(t, 200, "GET", "/api/v1/sources", ""))
	if len(list.Items) != 2 || list.Items[0].Name != "a-none" || list.Items[0].BodyLimit != 5 || list.Items[0].Enabled {
		t.Errorf("the list is %+v", list)
	}
	changed := into[api.Source](t, g.must(t, 200, "PATCH", "/api/v1/sources/shop",
		`{"enabled": false, "secrets": ["whsec_`+planted+`", "whsec_x`+planted+`"]}`))
	if changed.Enabled || changed.SecretCount != 2 || changed.Provider != "stripe" ||
		changed.UpdatedAt.Before(changed.CreatedAt) {
		t.Errorf("changed to %+v", changed)
	}
	if got := into[api.Source](t, g.must(t, 200, "GET", "/api/v1/sources/shop", "")); got.SecretCount != 2 || got.Enabled {
		t.Errorf("read %+v", got)
	}
	kept := func(s api.Source) [3]int { return [3]int{s.MessageDays, s.OutcomeDays, s.KeyDays} }
	if got := kept(source); got != [3]int{30, 30, 45} {
		t.Errorf("a new source keeps its rows for %v days", got)
	}
	for _, test := range []struct {
		change string
		want   [3]int
	}{
		{`{"message_days": 40}`, [3]int{40, 40, 45}},
		{`{"message_days": 7, "outcome_days": 14}`, [3]int{7, 14, 45}},
		{`{"message_days": 0}`, [3]int{}},
	} {
		if got := kept(into[api.Source](t, g.must(t, 200, "PATCH", "/api/v1/sources/shop", test.change))); got != test.want {
			t.Errorf("after %s it keeps its rows for %v days, want %v", test.change, got, test.want)
		}
	}
	g.refused(t, api.ProblemNameTaken, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 204, "DELETE", "/api/v1/sources/shop", "")
	for _, method := range []string{"GET", "PATCH", "DELETE"} {
		body := ""
		if method == "PATCH" {
			body = `{"enabled": true}`
		}
		g.refused(t, api.ProblemNotFound, method, "/api/v1/sources/shop", body)
	}
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource) // the name is free again
	if g.changed != 8 {
		t.Errorf("Changed was called %d times, want once for each of 8 changes", g.changed)
	}
}

func TestSourcesRefused(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	for _, test := range []struct {
		name, method, path, body string
		kind                     api.ProblemType
		fields                   string
	}{
		{"nothing given", "POST", "", `{}`, api.ProblemInvalid, "name provider"},
		{"bad name", "POST", "", `{"name": "Shop!", "provider": "stripe"}`, api.ProblemInvalid, "name"},
		{
			"negative limit", "POST", "", `{"name": "x", "provider": "none", "body_limit": -1}`, api.ProblemInvalid,
			"body_limit",
		},
		{
			"settings no object", "POST", "", `{"name": "x", "provider": "none", "settings": [1]}`, api.ProblemInvalid,
			"settings",
		},
		{"unknown provider", "POST", "", `{"name": "x", "provider": "nobody"}`, api.ProblemInvalid, "provider"},
		{
			"unknown variant", "POST", "",
			`{"name": "x", "provider": "stripe", "variant": "v9", "secrets": ["` + planted + `"]}`,
			api.ProblemInvalid, "variant",
		},
		{
			"unknown setting", "POST", "",
			`{"name": "x", "provider": "stripe", "secrets": ["` + planted + `"], "settings": {"colour": 1}}`,
			api.ProblemInvalid, "settings.colour",
		},
		{"no secret", "POST", "", `{"name": "x", "provider": "stripe"}`, api.ProblemInvalid, "secrets"},
		{
			"empty secret", "POST", "", `{"name": "x", "provider": "stripe", "secrets": [""]}`, api.ProblemInvalid, "secrets[0]",
		},
		{
			"one blank secret of two", "POST", "",
			`{"name": "x", "provider": "stripe", "secrets": ["whsec_` + planted + `", " \t"]}`,
			api.ProblemInvalid, "secrets[1]",
		},
		{"change to no secrets", "PATCH", "/shop", `{"secrets": []}`, api.ProblemInvalid, "secrets"},
		{"change of the name", "PATCH", "/shop", `{"name": "other"}`, api.ProblemBadRequest, "name"},
		{"change to an unknown provider", "PATCH", "/shop", `{"provider": "nobody"}`, api.ProblemInvalid, "provider"},
		{
			"outcomes gone before messages", "POST", "", `{"name": "x", "provider": "none", "outcome_days": 29}`,
			api.ProblemInvalid, "outcome_days",
		},
		{
			"keys gone before messages that stay", "PATCH", "/shop", `{"message_days": 0, "key_days": 45}`,
			api.ProblemInvalid, "key_days",
		},
		{
			"NUL in a secret", "POST", "", `{"name": "x", "provider": "stripe", "secrets": ["a\u0000b"]}`, api.ProblemInvalid,
			"secrets[0]",
		},
	} {
		p := g.refused(t, test.kind, test.method, "/api/v1/sources"+test.path, test.body)
		if got := fields(p); got != test.fields {
			t.Errorf("%s: the fields are %q, want %q", test.name, got, test.fields)
		}
	}
	if got := into[api.Source](t, g.must(t, 200, "GET", "/api/v1/sources/shop", "")); got.SecretCount != 1 ||
		got.Provider != "stripe" {
		t.Errorf("a refused change changed it to %+v", got)
	}
	if g.changed != 1 {
		t.Errorf("Changed was called %d times, want 1", g.changed)
	}
}

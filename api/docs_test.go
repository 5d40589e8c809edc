package api_test

import (
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// TestDocs checks that the page needs no token, lists every operation and schema field, and forbids loading resources.
func TestDocs(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, g.url+"/docs", nil) // no token
	if err != nil {
		t.Fatal(err)
	}
	a := do(t, request)
	policy := a.header.Get("Content-Security-Policy")
	if a.status != 200 || a.header.Get("Content-Type") != "text/html; charset=utf-8" ||
		!strings.HasPrefix(policy, "default-src 'none'; style-src 'sha256-") {
		t.Fatalf("GET /docs = %d %v", a.status, a.header)
	}
	text, err := os.ReadFile("../openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var contract struct {
		Paths      map[string]map[string]any
		Components struct {
			Schemas map[string]struct{ Properties map[string]any }
		}
	}
	if err := yaml.Unmarshal(text, &contract); err != nil {
		t.Fatal(err)
	}
	want := []string{`id="answer-Problem"`}
	for _, item := range contract.Paths {
		for _, o := range item {
			if o, ok := o.(map[string]any); ok {
				id, _ := o["operationId"].(string)
				want = append(want, `id="`+id+`"`, `href="#`+id+`"`)
			}
		}
	}
	for name, schema := range contract.Components.Schemas {
		want = append(want, `id="schema-`+name+`"`)
		for field := range schema.Properties {
			want = append(want, `id="schema-`+name+"."+field+`"`)
		}
	}
	if len(want) < 300 {
		t.Fatalf("only %d things are looked for", len(want))
	}
	for _, part := range want {
		if strings.Count(a.text, part) == 0 {
			t.Errorf("the page has no %s", part)
		}
	}
	loads := regexp.MustCompile(`(?i)<script|<link|<img|<iframe|@import|url\(|(src|href|action)="(https?:)?//`)
	if found := loads.FindString(a.text); found != "" {
		t.Errorf("the page has %s", found)
	}
}

// TestMethods checks that a 405 lists the allowed methods, and that the documents support HEAD.
func TestMethods(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for _, tt := range []struct {
		method, path string
		status       int
		allow        string
	}{
		{http.MethodHead, "/docs", http.StatusOK, ""},
		{http.MethodHead, "/openapi.yaml", http.StatusOK, ""},
		{http.MethodPut, "/api/v1/sources", http.StatusMethodNotAllowed, "GET, POST"},
		{http.MethodPost, "/docs", http.StatusMethodNotAllowed, "GET, HEAD"},
	} {
		request, err := http.NewRequestWithContext(t.Context(), tt.method, g.url+tt.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		if a := do(t, request); a.status != tt.status || a.header.Get("Allow") != tt.allow {
			t.Errorf("%s %s = %d, Allow %q, want %d, %q", tt.method, tt.path, a.status, a.header.Get("Allow"), tt.status,
				tt.allow)
		}
	}
}

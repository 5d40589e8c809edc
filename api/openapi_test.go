package api_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/go-chi/chi/v5"
	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestOptionalFieldsStayOptional checks that no schema field uses the keyword default. Generators such as
// openapi-typescript would make the field required, so defaults are stated in descriptions.
func TestOptionalFieldsStayOptional(t *testing.T) {
	var document struct {
		Components struct{ Schemas map[string]any }
	}
	if err := yaml.Unmarshal(inboxd.OpenAPI, &document); err != nil {
		t.Fatal(err)
	}
	var look func(path string, schema any)
	look = func(path string, schema any) {
		fields, ok := schema.(map[string]any)
		if !ok {
			return
		}
		if properties, ok := fields["properties"].(map[string]any); ok {
			for name, property := range properties {
				if p, ok := property.(map[string]any); ok && p["default"] != nil {
					t.Errorf("%s.%s has a default, which belongs into its description", path, name)
				}
				look(path+"."+name, property)
			}
		}
		look(path+"[]", fields["items"])
		for _, way := range []string{"allOf", "oneOf", "anyOf"} {
			parts, _ := fields[way].([]any)
			for n, part := range parts {
				look(fmt.Sprint(path, " ", way, n), part)
			}
		}
	}
	if len(document.Components.Schemas) == 0 {
		t.Fatal("there are no schemas")
	}
	for name, schema := range document.Components.Schemas {
		look(name, schema)
	}
}

// operation is an operation of openapi.yaml. Its path includes the API prefix.
type operation struct {
	method, path string
	id           string
	role         inbox.Role
	scoped       bool
	query        string // values for the required parameters
}

// operations reads the document once, because that is slow.
var operations = sync.OnceValue(func() []operation {
	text, err := os.ReadFile("../openapi.yaml")
	if err != nil {
		panic(err)
	}
	type parameter struct {
		Name, In string
		Required bool
	}
	var contract struct {
		Servers []struct{ URL string }
		Paths   map[string]map[string]any
	}
	if err := yaml.Unmarshal(text, &contract); err != nil {
		panic(err)
	}
	var list []operation
	for _, path := range slices.Sorted(maps.Keys(contract.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(contract.Paths[path])) {
			if method == "parameters" {
				continue
			}
			part, err := yaml.Marshal(contract.Paths[path][method])
			if err != nil {
				panic(err)
			}
			var o struct {
				OperationID string     `yaml:"operationId"`
				Role        inbox.Role `yaml:"x-role"`
				Scoped      bool       `yaml:"x-scoped"`
				Parameters  []parameter
			}
			if err := yaml.Unmarshal(part, &o); err != nil {
				panic(err)
			}
			query := url.Values{}
			for _, p := range o.Parameters {
				if p.In == "query" && p.Required {
					query.Set(p.Name, "x")
				}
			}
			list = append(list, operation{
				method: strings.ToUpper(method), path: contract.Servers[0].URL + path, id: o.OperationID, role: o.Role,
				scoped: o.Scoped,
				query:  query.Encode(),
			})
		}
	}
	return list
})

// TestContract checks that the routes match openapi.yaml, and that the server returns that file.
func TestContract(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	var routes []string
	err := chi.Walk(g.handler.(chi.Routes),
		func(method, route string, _ http.Handler, _ ...func(http.Handler) http.Handler) error {
			if route != "/openapi.yaml" && route != "/docs" {
				routes = append(routes, method+" "+route)
			}
			return nil
		})
	if err != nil {
		t.Fatal(err)
	}
	var contract []string
	for _, o := range operations() {
		contract = append(contract, o.method+" "+o.path)
	}
	slices.Sort(routes)
	slices.Sort(contract)
	if len(contract) == 0 || !slices.Equal(routes, contract) {
		t.Errorf("the routes are\n%s\nand openapi.yaml has\n%s", strings.Join(routes, "\n"), strings.Join(contract, "\n"))
	}
	request, _ := http.NewRequestWithContext(t.Context(), "GET", g.url+"/openapi.yaml", nil) // no token
	a := do(t, request)
	text, err := os.ReadFile("../openapi.yaml")
	if err != nil || a.status != 200 || a.text != string(text) || a.header.Get("Content-Type") != "application/yaml" {
		t.Errorf("GET /openapi.yaml = %d %s, want the file", a.status, a.header.Get("Content-Type"))
	}
}

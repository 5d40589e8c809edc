package api_test

import (
	"fmt"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/inboxd/inboxd"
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

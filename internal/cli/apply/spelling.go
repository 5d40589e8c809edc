package apply

import (
	"context"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// This file turns the spellings that templates and people use into those that the API takes.

// decimal has no leading zeros, because YAML may read 010 as 8. Helm writes large numbers with an exponent.
var decimal = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$`)

// unquote replaces the texts in value by numbers and booleans where the type t has those. A name or a secret such as
// "5" or "true" stays text. It copies what it changes, because YAML aliases may share a value.
func unquote(value any, t reflect.Type) any {
	if t == nil {
		return value
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch value := value.(type) {
	case string:
		if word := strings.ToLower(value); t.Kind() == reflect.Bool && (word == "true" || word == "false") {
			return word == "true" // templates in Python write True
		}
		if zero := reflect.Zero(t); (zero.CanInt() || zero.CanFloat()) && decimal.MatchString(value) {
			if number, err := json.Number(value).Float64(); err == nil {
				return number
			}
		}
	case []any:
		if t.Kind() == reflect.Slice {
			items := make([]any, len(value))
			for i, item := range value {
				items[i] = unquote(item, t.Elem())
			}
			return items
		}
	case map[string]any:
		if t.Kind() == reflect.Struct {
			fields := make(map[string]any, len(value))
			types := fieldTypes(t)
			for name, field := range value {
				fields[name] = unquote(field, types[name])
			}
			return fields
		}
	}
	return value
}

// spellProviders gives each source's provider the letter case that the server knows. A user's own sheet may have
// capitals in its name, so sheets lists the server's. It is called only for a name that isn't built in.
func (f *configuration) spellProviders(sheets func() []string) {
	known := append(sheetNames(providers.Embedded), inbox.ProviderOutbox, inbox.ProviderQueue)
	asked := false
	for i, entry := range f.request.Sources {
		var (
			fields map[string]json.RawMessage
			name   string
		)
		if json.Unmarshal(entry, &fields) != nil || json.Unmarshal(fields["provider"], &name) != nil {
			continue // the server reports it
		}
		if !slices.Contains(known, name) && !asked {
			own := sheets()
			if len(own) == 0 {
				return // the name may be right as it is
			}
			known = append(known, own...)
			asked = true
		}
		meant := slices.IndexFunc(known, func(k string) bool { return strings.EqualFold(k, name) })
		if meant >= 0 && !slices.Contains(known, name) {
			fields["provider"], _ = json.Marshal(known[meant])
			f.request.Sources[i], _ = json.Marshal(fields)
		}
	}
}

// sheetNames returns nil if the catalog can't be loaded.
func sheetNames(load func() (*providers.Catalog, error)) []string {
	catalog, err := load()
	if err != nil {
		return nil
	}
	return catalog.Names()
}

// remoteSheetNames returns nil if the API fails. The apply that follows then reports why.
func remoteSheetNames(ctx context.Context, api *client.Client) (names []string) {
	list, _ := client.Read[client.ProviderList](api.ListProviders(ctx))
	for _, p := range list.Items {
		names = append(names, p.Name)
	}
	return names
}

package usage_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/usage"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestSettingsAreEverywhere: what can be set on a source or handler is in the API's requests and answers, and a flag.
func TestSettingsAreEverywhere(t *testing.T) {
	t.Parallel()
	commands := make(map[string]reflect.Type)
	for _, command := range usage.Leaves(parserFor(t).Model.Node) {
		commands[cli.CommandLineOf(command)] = command.Target.Type()
	}
	sourceFlags, _ := commands["inboxd sources create"].FieldByName("sourceFlags")
	handlerFlags, _ := commands["inboxd handlers create"].FieldByName("handlerFlags")
	for _, kind := range []struct {
		settings []inbox.Setting
		api      []reflect.Type
		flags    reflect.Type
		byHand   []string // flags of the commands themselves, and what pause and resume do
	}{
		{
			inbox.SourceSettings(&inbox.Source{}),
			[]reflect.Type{
				reflect.TypeFor[client.NewSource](), reflect.TypeFor[client.SourceChange](), reflect.TypeFor[client.Source](),
			},
			sourceFlags.Type,
			[]string{"provider", "settings"},
		},
		{
			inbox.HandlerSettings(&inbox.Handler{}),
			[]reflect.Type{
				reflect.TypeFor[client.NewHandler](), reflect.TypeFor[client.HandlerChange](),
				reflect.TypeFor[client.HandlerView](),
			},
			handlerFlags.Type,
			[]string{"url", "sources", "paused"},
		},
	} {
		for _, s := range kind.settings {
			var field reflect.StructField
			for _, body := range kind.api {
				var ok bool
				field, ok = body.FieldByNameFunc(func(name string) bool {
					f, _ := body.FieldByName(name)
					json, _, _ := strings.Cut(f.Tag.Get("json"), ",")
					return json == s.Name
				})
				if !ok {
					t.Errorf("openapi.yaml: the schema %s has no %s", body.Name(), s.Name)
				}
			}
			if _, ok := kind.flags.FieldByName(field.Name); !ok && !slices.Contains(kind.byHand, s.Name) {
				t.Errorf("%s has no %s for the setting %s", kind.flags, field.Name, s.Name)
			}
		}
	}
}

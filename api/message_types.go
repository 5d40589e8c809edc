package api

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// trimTypes removes the white space around the items of the lists of message types in a request's body, and returns
// the items. An item of only white space is kept, because the empty type selects the messages without a type.
func trimTypes(body any) (all []string) {
	for _, name := range []string{"MessageTypes", "GapTypes", "IgnoreUnrouted"} {
		if field := reflect.Indirect(reflect.ValueOf(body).Elem().FieldByName(name)); field.IsValid() {
			types, _ := reflect.TypeAssert[[]string](field)
			for i, text := range types {
				types[i] = cmp.Or(strings.TrimSpace(text), text)
			}
			all = append(all, types...)
		}
	}
	return all
}

// spellingWarnings names the types of a new subscription that nearly equal a received one. An apply gets none, because
// it would read messages for each of its handlers while it holds its locks.
func (s *server) spellingWarnings(ctx context.Context, before, after *inbox.Handler) (warnings []string) {
	same := slices.Equal(before.MessageTypes, after.MessageTypes) && slices.Equal(before.Sources, after.Sources)
	if same || slices.Contains(after.MessageTypes, "*") || s.file != nil {
		return nil
	}
	sources, _ := s.sourcesInReach(ctx) // the handler is stored already, so its response must not fail
	found, _ := browse.MisspelledTypes(ctx, s.cfg.Store.Pool(), nil, sources, after)
	for _, m := range found {
		warnings = append(warnings, m.Problem()+
			audience.Choose(ctx, " You can add that type to the subscription.", " To add that type, run: "+m.Command()))
	}
	return warnings
}

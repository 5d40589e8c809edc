package usage

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// CheckEnums returns an error if an enum flag or argument has a value that is not allowed.
func CheckEnums(node *kong.Node) error {
	for _, value := range node.Values() {
		allowed := choices(value)
		if !value.Set || len(allowed) == 0 {
			continue
		}
		for _, text := range cli.StringValues(value.Target) {
			if !slices.Contains(allowed, asChoice.Replace(text)) {
				return fmt.Errorf("%s must be one of %s, not %q%s",
					value.ShortSummary(), strings.Join(allowed, ", "), text, cli.DidYouMean(text, allowed))
			}
		}
	}
	return nil
}

// SuggestName returns a "Did you mean" line if a command failed because it names an unknown source, handler or
// provider.
func SuggestName(ctx context.Context, node *kong.Node, failure error) string {
	refusal, remote := errors.AsType[*client.Error](failure)
	aboutValues := []int{http.StatusBadRequest, http.StatusNotFound, http.StatusUnprocessableEntity}
	if !errors.Is(failure, inbox.ErrNotFound) && !(remote && slices.Contains(aboutValues, refusal.Status)) {
		return ""
	}
	for _, value := range node.Values() {
		kind := objectKind(node, value)
		if kind == "" || !value.Set {
			continue
		}
		names := listNames(ctx, kind, cli.FlagValues(node))
		for _, text := range cli.StringValues(value.Target) {
			if !slices.Contains(names, text) && !strings.ContainsAny(text, "*?[") { // a glob is no mistyped name
				if hint := cli.DidYouMean(text, names); hint != "" {
					return hint
				}
			}
		}
	}
	return ""
}

// listNames returns the names of all sources, handlers or providers, or nil on any error. settings returns the value of
// a connection flag, such as "api".
func listNames(ctx context.Context, kind string, settings func(flag string) string) (names []string) {
	if kind == "provider" {
		if catalog, err := providers.Load(settings("providers-dir")); err == nil {
			names = catalog.Names()
		}
		return names
	}
	if settings("token") == "" {
		ctx, err := cli.WithDatabasePassword(ctx, settings)
		if err != nil {
			return nil
		}
		return storedNames(ctx, kind, settings("database-url"))
	}
	api, err := (&cli.RemoteFlags{API: settings("api"), Token: settings("token")}).Connect()
	if err != nil {
		return nil
	}
	if kind == "source" {
		found, _ := client.Read[client.SourceList](api.ListSources(ctx))
		for _, source := range found.Items {
			names = append(names, source.Name)
		}
		return names
	}
	found, _ := client.Read[client.HandlerList](api.ListHandlers(ctx))
	for _, handler := range found.Items {
		names = append(names, handler.Name)
	}
	return names
}

// storedNames is like listNames, for commands that access the database directly.
func storedNames(ctx context.Context, kind, databaseURL string) (names []string) {
	if databaseURL == "" {
		return nil
	}
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return nil
	}
	defer db.Close()
	if kind == "source" {
		sources, _ := db.Sources(ctx)
		for _, source := range sources {
			names = append(names, source.Name)
		}
		return names
	}
	handlers, _ := db.Handlers(ctx)
	for _, handler := range handlers {
		names = append(names, handler.Name)
	}
	return names
}

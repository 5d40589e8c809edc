package registry

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// printSheetWarnings prints how a source's messages can be forged or missed.
func printSheetWarnings(w io.Writer, source client.Source) {
	for _, warning := range source.Warnings {
		fmt.Fprintf(w, "\nWarning: %s\n", cli.Pasteable(warning))
	}
}

// signingBacklogs returns the handlers with as_provider that have unfinished deliveries from a source. It serves the
// hints of operations whose response has no body, so it ignores errors.
func signingBacklogs(ctx context.Context, api *client.Client, source string) (names []string) {
	handlers, _ := client.Read[client.HandlerList](api.ListHandlers(ctx))
	unfinished := client.MessageStatusFilter("PENDING,PROCESSING,FAILED,WAITING,MANUAL_REQUIRED")
	for _, h := range handlers.Items {
		if h.AsProvider == nil || (!slices.Contains(h.Sources, source) && !slices.Contains(h.Sources, "*")) {
			continue
		}
		params := &client.ListMessagesParams{Source: &source, Handler: &h.Name, Status: &unfinished, Limit: new(1)}
		if found, _ := client.Read[client.MessageList](api.ListMessages(ctx, params)); len(found.Items) > 0 {
			names = append(names, h.Name)
		}
	}
	return names
}

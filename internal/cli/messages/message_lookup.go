package messages

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"text/tabwriter"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
)

// maxSameID limits how many messages with the same provider ID are listed.
const maxSameID = 20

// messageReference returns what the API takes for name, and the message's number if name is a number or a webhook-id.
// Only the server knows whether an installation's name is its own. An id without a name becomes a number, which older
// servers need.
func messageReference(name string) (reference string, number int64) {
	installation, number, ok := webhookid.Parse(name)
	switch {
	case !ok:
		return name, 0
	case installation == "":
		return inbox.FormatMessage(number), number
	}
	return webhookid.Format(installation, number), number
}

// withMessage resolves name to a message number, and passes the number to call. name can be the number itself, the
// webhook-id that handlers receive, or the provider's ID, which is what users usually know.
func withMessage[T any](
	ctx context.Context, api *client.Client, name string, call func(number string) (*http.Response, error),
) (T, error) {
	reference, number := messageReference(name)
	answer, err := client.Read[T](call(reference))
	refusal, ok := errors.AsType[*client.Error](err)
	if !ok || refusal.Status != http.StatusNotFound {
		return answer, err
	}
	sameID := &client.ListMessagesParams{MessageID: &name, Limit: new(maxSameID)}
	found, failure := client.Read[client.MessageList](api.ListMessages(ctx, sameID))
	switch {
	case failure != nil:
		return answer, failure
	case len(found.Items) == 0:
		if number == 0 { // the API advises the search that has just found nothing
			refusal.Detail = new(fmt.Sprintf("There is no message %q.", name))
		}
		return answer, err
	case len(found.Items) == 1:
		return client.Read[T](call(found.Items[0].ID))
	}
	var text strings.Builder
	fmt.Fprintf(&text, "several messages have the id %s; use one of these numbers instead:\n", cli.Untrusted(name))
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	messageTable(table, cli.StatusesFor(&text), found.Items)
	_ = table.Flush() // writing to memory can't fail
	several := client.Problem{Status: http.StatusConflict, Title: strings.TrimSpace(text.String())}
	return answer, &client.Error{Problem: several}
}

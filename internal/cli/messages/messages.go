package messages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"

	"github.com/dustin/go-humanize/english"
)

// Command is `inboxd messages`.
type Command struct {
	List     messagesList     `cmd:"" help:"List messages, newest first. With --handler, the table shows their status at that handler."`
	Get      messagesGet      `cmd:"" help:"Show a message with its deliveries and headers. With --json, the output includes the body."`
	Timeline messagesTimeline `cmd:"" help:"Show the history of a message: its receipt, delivery attempts and operators' actions."`
	Retry    messagesRetry    `cmd:"" help:"Like inboxd replay --failed, with the filter flags of list."`
	Replay   messagesReplay   `cmd:"" help:"Like inboxd replay, for finished deliveries, with the filter flags of list."`
	Discard  messagesDiscard  `cmd:"" help:"Discard the parked deliveries of the messages that list shows with the same flags."`
	Export   messagesExport   `cmd:"" help:"Print the messages that list shows with the same flags, as JSON Lines with their headers and bodies, or as CSV."`
	Erase    messagesErase    `cmd:"" help:"Erase the content of one message, or of all messages that match a filter. This can't be undone."`
}

type messagesList struct {
	cli.RemoteFlags
	cli.PageFlags
	messageFilter
	historyFilter
	Failed bool `help:"List only failed and parked messages, as --status failed,parked does."`

	Order *client.ListMessagesParamsOrder `enum:"desc,asc" help:"List the newest (desc) or the oldest (asc) first."`
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *messagesList) Validate() error {
	if cmd.Failed && cmd.Status != nil {
		return errors.New("--failed means --status failed,parked, so give only one of them")
	}
	return nil
}

func (cmd *messagesList) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	if cmd.Failed {
		cmd.Status = new(client.StatusFAILED + "," + client.StatusMANUALREQUIRED)
	}
	var searched *client.Searched
	params := filters.To[client.ListMessagesParams](cmd)
	params.Status = cmd.Status
	params.Job = cmd.Job
	found, err := cli.Collect(c, cmd.PageFlags, func(cursor *string, limit int) ([]client.Message, *string, error) {
		params.Cursor = cursor
		params.Limit = &limit
		params.Order = cmd.Order
		page, err := client.Read[client.MessageList](api.ListMessages(ctx, &params))
		searched = addSearched(searched, page.Searched)
		return page.Items, page.Next, err
	})
	if err != nil {
		return err
	}
	rows := make([]client.Message, len(found.Items))
	for i, m := range found.Items {
		rows[i] = atHandler(m, cmd.Handler)
	}
	if err := cmd.Show(c, found, func(w io.Writer) { searchTable(w, cli.StatusesFor(c.Out), rows) }); err != nil {
		return err
	}
	writeSearched(c.Err, searched)
	if s := cmd.statuses(); slices.Contains(s, client.StatusFAILED) && !slices.Contains(s, client.StatusMANUALREQUIRED) {
		parked := filters.To[client.ListDeliveriesParams](cmd)
		parked.Job = cmd.Job
		hintParked(ctx, c, api, parked, "failed,parked")
	}
	return nil
}

// addSearched adds the progress of a page to that of the whole search, and returns that. Both may be nil.
func addSearched(all, page *client.Searched) *client.Searched {
	if all == nil || page == nil {
		return cmp.Or(all, page)
	}
	all.Messages += page.Messages
	all.Failed += page.Failed
	all.Failure = cmp.Or(all.Failure, page.Failure)
	if page.Unsearched != nil {
		all.Unsearched = new(*cmp.Or(all.Unsearched, new(0)) + *page.Unsearched)
		all.UnsearchedDetail = cmp.Or(all.UnsearchedDetail, page.UnsearchedDetail)
	}
	return all
}

// writeUnsearched reports the bodies in which a text search may have missed the text.
func writeUnsearched[N int | int64](w io.Writer, count *N, detail *string) {
	if count != nil {
		fmt.Fprintf(w, "%s couldn't be searched completely, and may contain the text. The first: %s.\n",
			english.Plural(int(*count), "body", "bodies"), cli.OrDash(detail))
	}
}

func messageTable(w io.Writer, name cli.StatusNamer, messages []client.Message) {
	fmt.Fprintln(w, "ID\tRECEIVED\tSOURCE\tTYPE\tMESSAGE ID\tBUSINESS KEY\tSTATUS")
	for _, m := range messages {
		status := name(string(m.Status))
		if m.Status == client.StatusDUPLICATE && m.DuplicateOf != nil {
			status += " of " + *m.DuplicateOf
		}
		if m.Status == client.StatusDONE && m.Discarded {
			status += ", partly " + name(string(client.StatusDISCARDED))
		}
		if m.ErasedAt != nil {
			status += ", erased"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", m.ID, cli.Stamp(m.ReceivedAt), m.Source,
			cli.Untrusted(m.MessageType), cli.Untrusted(m.MessageID), cli.OrDash(m.BizKey), status)
	}
}

// bodyFlags make a command print only a body.
type bodyFlags struct {
	Body    bool `help:"Print only the body, exactly as it was received. In a terminal, control characters are escaped."`
	Decoded bool `help:"Print only the body, decompressed if necessary. JSON in UTF-16 is converted to UTF-8."`
}

// chosen returns the raw or the decoded body, and whether a flag requested it.
func (f bodyFlags) chosen(body []byte, decoded *[]byte) (_ []byte, asked bool) {
	if f.Decoded && decoded != nil {
		return *decoded, true
	}
	return body, f.Body || f.Decoded
}

type messagesGet struct {
	cli.RemoteFlags
	ID string `arg:"" help:"The number that inboxd gave the message, or the ID that the provider gave it, such as evt_123."`
	bodyFlags
}

func (cmd *messagesGet) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := withMessage[client.MessageDetail](ctx, api, cmd.ID, func(number string) (*http.Response, error) {
		return api.GetMessage(ctx, number)
	})
	if err != nil {
		return err
	}
	if body, asked := cmd.chosen(found.Body, found.DecodedBody); asked {
		if at := found.Message.ErasedAt; at != nil {
			return fmt.Errorf("message %s was erased at %s, so it has no body", found.Message.ID, cli.Stamp(*at))
		}
		return c.WriteBody(body)
	}
	return cmd.Show(c, found, func(w io.Writer) {
		messageTable(w, cli.StatusesFor(c.Out), []client.Message{found.Message})
		if found.DifferentFrom != nil {
			fmt.Fprintf(w, "\nIts id has a suffix, because message %s has the same id and a different body or query.\n",
				*found.DifferentFrom)
		}
		if found.Path != nil {
			fmt.Fprintf(w, "\nPath: %s\n", cli.Untrusted(*found.Path))
		}
		if found.Query != nil {
			fmt.Fprintf(w, "\nQuery: %s\n", cli.Untrusted(*found.Query))
		}
		fmt.Fprintln(w)
		deliveryTable(w, cli.StatusesFor(c.Out), found.Deliveries)
		fmt.Fprintln(w, "\nHEADER\tVALUE")
		for _, h := range found.Headers {
			fmt.Fprintf(w, "%s\t%s\n", cli.Untrusted(h.Name), cli.Untrusted(h.Value))
		}
	})
}

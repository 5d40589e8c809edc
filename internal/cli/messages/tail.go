package messages

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/safejson"
)

// TailCommand is `inboxd tail`.
type TailCommand struct {
	cli.RemoteFlags
	Source  *string        `placeholder:"NAME" help:"Filter by source name."`
	Handler *string        `placeholder:"NAME" help:"Filter by handler name."`
	Type    *string        `placeholder:"GLOB" help:"Filter by message type, or by a glob such as 'charge.*'."`
	Status  *client.Status `placeholder:"S" help:"Filter by status. Separate several with commas, such as failed,parked."`
	Since   *time.Time     `span:"" placeholder:"TIME" help:"Start from this time, or from this long ago, such as 10m. The default is now."`
}

// Run prints events until ctx is done.
func (cmd *TailCommand) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	params := client.TailParams{
		Source: cmd.Source, Handler: cmd.Handler, MessageType: cmd.Type, Status: cmd.Status, Since: cmd.Since,
	}
	lines := json.NewEncoder(safejson.Escaping(c.Out))
	lines.SetEscapeHTML(false)
	warn := func(err error) { fmt.Fprintln(c.Err, "inboxd: disconnected, reconnecting:", err) }
	status := cli.StatusesFor(c.Out)
	return api.Follow(ctx, params, warn, func(e client.TailEvent) error {
		if cmd.JSON {
			return lines.Encode(e)
		}
		if e.Message != nil {
			e.Message = new(atHandler(*e.Message, cmd.Handler))
		}
		_, err := fmt.Fprintln(c.Out, tailLine(e, status))
		return err
	})
}

func tailLine(e client.TailEvent, status cli.StatusNamer) string {
	if m := e.Message; m != nil {
		return fmt.Sprintf("%s  message   %s  %s  %s  %s  %s", cli.Stamp(m.ReceivedAt), m.ID, m.Source,
			cli.Untrusted(m.MessageType), cli.Untrusted(m.MessageID), status(string(m.Status)))
	}
	d := e.Delivery
	at := d.ReceivedAt
	if d.FinishedAt != nil {
		at = *d.FinishedAt
	}
	line := fmt.Sprintf("%s  delivery  %s  %s  %s  %s  to %s  %s", cli.Stamp(at), d.ID, d.Source,
		cli.Untrusted(d.MessageType), cli.Untrusted(d.MessageID), d.Handler, status(string(d.Status)))
	if d.ResponseStatus != nil {
		line += fmt.Sprintf("  %d in %s", *d.ResponseStatus, cli.OrDash(d.Duration))
	}
	if d.LastError != nil {
		line += fmt.Sprintf("  %s", cli.Untrusted(*d.LastError))
	}
	return line
}

package status

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// AuditCommand is `inboxd audit`.
type AuditCommand struct {
	cli.RemoteFlags
	cli.PageFlags
	Actor   *string    `placeholder:"NAME" help:"Only this actor: a token's name, or the user of a local command."`
	Action  *string    `placeholder:"A" help:"Only this action, such as source.change."`
	Object  *string    `placeholder:"NAME" help:"Only this source, handler, token or delivery."`
	Message *string    `placeholder:"N" help:"Only the message with this number."`
	Job     *string    `placeholder:"N" help:"Only the job with this number."`
	From    *time.Time `placeholder:"TIME" help:"At this time or later."`
	To      *time.Time `placeholder:"TIME" help:"Before this time."`
}

// Run lists the audit log.
func (cmd *AuditCommand) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := cli.Collect(c, cmd.PageFlags, func(cursor *string, limit int) ([]client.AuditEntry, *string, error) {
		page, err := client.Read[client.AuditList](api.ListAudit(ctx, &client.ListAuditParams{
			Actor: cmd.Actor, Action: cmd.Action, Object: cmd.Object, Message: cmd.Message, Job: cmd.Job,
			From: cmd.From, To: cmd.To,
			Cursor: cursor, Limit: &limit,
		}))
		return page.Items, page.Next, err
	})
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "AT\tACTOR\tACTION\tOBJECT\tMESSAGE\tREASON\tNOTE")
		for _, e := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", cli.Stamp(e.At), cli.Untrusted(e.Actor), e.Action,
				cli.Untrusted(e.Object), cli.OrDash(e.Message), cli.OrDash(e.Reason), cli.OrDash(e.Note))
		}
	})
}

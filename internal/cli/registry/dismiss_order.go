package registry

import (
	"context"
	"fmt"
	"io"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

type handlersDismissOrder struct {
	cli.RemoteFlags
	Name   string  `arg:""`
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *handlersDismissOrder) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	dismissal := client.OrderDismissal{Reason: cmd.Reason}
	result, err := client.Read[client.DismissedOrder](api.DismissOrder(ctx, cmd.Name, dismissal))
	if err != nil {
		return err
	}
	return cmd.Show(c, result, func(w io.Writer) {
		fmt.Fprintf(w, "Late messages that are no longer reported: %d. Nothing was sent.\n", result.Dismissed)
	})
}

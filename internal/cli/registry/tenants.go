package registry

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

type handlersTenants struct {
	cli.RemoteFlags
	Name  string `arg:""`
	Limit int    `default:"20" placeholder:"N" help:"Maximum number of tenants to list."`
}

func (cmd *handlersTenants) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	params := &client.ListWaitingTenantsParams{Limit: &cmd.Limit}
	found, err := client.Read[client.WaitingTenantList](api.ListWaitingTenants(ctx, cmd.Name, params))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "TENANT\tDUE SINCE\tDELIVERIES\tRELEASED")
		for _, t := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%s\t%t\n", cli.Untrusted(cmp.Or(t.Tenant, "(none)")), cli.Stamp(t.DueSince),
				cli.FormatCount(t.Deliveries), t.Released != nil)
		}
	})
}

type handlersRelease struct {
	cli.RemoteFlags
	Name   string  `arg:""`
	Tenant string  `arg:"" help:"The tenant, as inboxd handlers tenants lists it."`
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *handlersRelease) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	release := client.TenantRelease{Tenant: cmd.Tenant, Reason: cmd.Reason}
	if _, err := client.Read[struct{}](api.ReleaseTenant(ctx, cmd.Name, release)); err != nil {
		return err
	}
	fmt.Fprintln(c.Err, "Released. The rate applies again to the tenant's later messages.")
	return nil
}

package messages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
)

// ParkedCommand is `inboxd parked`.
type ParkedCommand struct {
	List    parkedList    `cmd:"" help:"List parked deliveries, which inboxd no longer retries automatically. The newest message comes first."`
	Causes  parkedCauses  `cmd:"" help:"Count parked deliveries by handler and by cause of failure."`
	Retry   parkedRetry   `cmd:"" help:"Short for inboxd replay --status parked."`
	Done    parkedDone    `cmd:"" help:"Mark parked deliveries as delivered, without sending them. Select them by ID or with filter flags."`
	Discard parkedDiscard `cmd:"" help:"Discard parked deliveries, without sending them. Select them by ID or with filter flags."`
}

type parkedList struct {
	cli.RemoteFlags
	cli.PageFlags
	filters.Set
}

func (cmd *parkedList) Run(ctx context.Context, c *cli.IO) error {
	params := filters.To[client.ListDeliveriesParams](cmd.Set)
	params.Status = new(client.DeliveryStatusMANUALREQUIRED)
	return listDeliveries(ctx, c, &cmd.RemoteFlags, cmd.PageFlags, params)
}

type parkedCauses struct {
	cli.RemoteFlags
	Handler *string `placeholder:"NAME" help:"Filter by handler name."`
}

func (cmd *parkedCauses) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	params := client.ListParkedCausesParams{Handler: cmd.Handler}
	found, err := client.Read[client.ParkedCauseList](api.ListParkedCauses(ctx, &params))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "HANDLER\tERROR CLASS\tRESPONSE STATUS\tDELIVERIES\tOLDEST\tTYPES\tLAST ERROR")
		for _, cause := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\t%s\n",
				cause.Handler, cause.LastErrorClass, cause.LastResponseStatus, cli.FormatCount(cause.Deliveries),
				cli.Stamp(cause.Oldest), cli.Untrusted(strings.Join(cause.MessageTypes, ", ")),
				cli.Untrusted(cause.LastError))
		}
	})
}

// parkedAction acts on one delivery. It exits with status 4 if the delivery's claim_seq differs from --claim-seq.
// Without an ID, it creates a job for all deliveries that match the filter.
type parkedAction struct {
	cli.RemoteFlags
	ID       string `arg:"" optional:"" help:"ID of the delivery, such as 83.6. Omit it to select deliveries with filter flags."`
	ClaimSeq *int64 `placeholder:"N" help:"Act only if the delivery has not been attempted since you listed it. Pass the value of the list's CLAIM SEQ column. Requires a delivery ID."`
	filters.Set
	jobFlags
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
	Note   *string `placeholder:"TEXT" help:"Longer note on this action, recorded in the audit log."`

	also client.JobFilter // its Failed and Waiting select more than parked deliveries
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *parkedAction) Validate() error {
	many := !reflect.DeepEqual(cmd.Set, filters.Set{}) || !reflect.DeepEqual(cmd.jobFlags, jobFlags{})
	switch {
	case cmd.ID != "" && many, cmd.ID == "" && !many:
		return errIDOrFilter
	case cmd.ID == "" && cmd.ClaimSeq != nil:
		return errors.New("--claim-seq needs the id of a delivery")
	}
	return nil
}

func (cmd *parkedAction) act(
	ctx context.Context, c *cli.IO, action client.NewJobAction, wait WaitFlags,
	call func(
		*client.Client, context.Context, string, client.ParkedAction, ...client.RequestEditorFn,
	) (*http.Response, error),
) error {
	if cmd.ID == "" {
		job := client.NewJob{Action: action, Filter: jobFilter(cmd), Reason: cmd.Reason, Note: cmd.Note}
		job.Filter.Failed = cmd.also.Failed
		job.Filter.Waiting = cmd.also.Waiting
		return runJob(ctx, c, &cmd.RemoteFlags, cmd.jobFlags, wait, job)
	}
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	found, err := client.Read[client.DeliveryDetail](api.GetDelivery(ctx, cmd.ID))
	if err != nil {
		return err
	}
	cmd.ClaimSeq = cmp.Or(cmd.ClaimSeq, &found.Delivery.ClaimSeq)
	body := client.ParkedAction{ClaimSeq: *cmd.ClaimSeq, Failed: cmd.also.Failed, Reason: cmd.Reason, Note: cmd.Note}
	now, err := client.Read[client.Delivery](call(api, ctx, cmd.ID, body))
	if err != nil {
		return err
	}
	if action == client.NewJobActionRetry {
		HintLate(c, countLate([]client.Delivery{found.Delivery}))
	}
	shown := []client.Delivery{now}
	if wait.Wait {
		shown[0].ClaimSeq = *cmd.ClaimSeq // it may have been claimed again already
		shown, err = wait.awaitDeliveries(ctx, c, api, shown)
	}
	return cmp.Or(cmd.Show(c, shown[0], func(w io.Writer) { deliveryTable(w, cli.StatusesFor(c.Out), shown) }), err)
}

type parkedRetry struct {
	parkedAction
	WaitFlags
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *parkedRetry) Validate() error {
	return cmp.Or(cmd.parkedAction.Validate(), cmd.checkWait(cmd.WaitFlags))
}

func (cmd *parkedRetry) Run(ctx context.Context, c *cli.IO) error {
	return cmd.act(ctx, c, "retry", cmd.WaitFlags, (*client.Client).RetryDelivery)
}

type parkedDone struct{ parkedAction }

func (cmd *parkedDone) Run(ctx context.Context, c *cli.IO) error {
	return cmd.act(ctx, c, "done", WaitFlags{}, (*client.Client).FinishDelivery)
}

type parkedDiscard struct{ parkedAction }

func (cmd *parkedDiscard) Run(ctx context.Context, c *cli.IO) error {
	return cmd.act(ctx, c, "discard", WaitFlags{}, (*client.Client).DiscardDelivery)
}

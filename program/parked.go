package program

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
	"github.com/inboxd/inboxd/internal/filters"
)

type parkedCommand struct {
	List    parkedList    `cmd:"" help:"List parked deliveries, which inboxd no longer retries automatically. The newest message comes first."`
	Causes  parkedCauses  `cmd:"" help:"Count parked deliveries by handler and by cause of failure."`
	Retry   parkedRetry   `cmd:"" help:"Retry parked deliveries. Select them by ID or with filter flags."`
	Done    parkedDone    `cmd:"" help:"Mark parked deliveries as delivered, without sending them. Select them by ID or with filter flags."`
	Discard parkedDiscard `cmd:"" help:"Discard parked deliveries, without sending them. Select them by ID or with filter flags."`
}

type parkedList struct {
	remoteFlags
	pageFlags
	filters.Set
}

func (cmd *parkedList) Run(ctx context.Context, c *commandIO) error {
	params := filters.To[client.ListDeliveriesParams](cmd.Set)
	params.Status = new(client.DeliveryStatusMANUALREQUIRED)
	return cmd.listDeliveries(ctx, c, cmd.pageFlags, params)
}

type parkedCauses struct {
	remoteFlags
	Handler *string `placeholder:"NAME" help:"Filter by handler name."`
}

func (cmd *parkedCauses) Run(ctx context.Context, c *commandIO, api *client.Client) error {
	params := client.ListParkedCausesParams{Handler: cmd.Handler}
	found, err := client.Read[client.ParkedCauseList](api.ListParkedCauses(ctx, &params))
	if err != nil {
		return err
	}
	return cmd.show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "HANDLER\tERROR CLASS\tRESPONSE STATUS\tDELIVERIES\tOLDEST\tTYPES\tLAST ERROR")
		for _, cause := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\t%s\n",
				cause.Handler, cause.LastErrorClass, cause.LastResponseStatus, count(cause.Deliveries), stamp(cause.Oldest),
				untrusted(strings.Join(cause.MessageTypes, ", ")), untrusted(cause.LastError))
		}
	})
}

// parkedAction acts on one delivery. It exits with status 4 if the delivery's claim_seq differs from --claim-seq.
// Without an ID, it creates a job for all deliveries that match the filter.
type parkedAction struct {
	remoteFlags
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
	ctx context.Context, c *commandIO, action client.NewJobAction, wait waitFlags,
	call func(
		*client.Client, context.Context, string, client.ParkedAction, ...client.RequestEditorFn,
	) (*http.Response, error),
) error {
	if cmd.ID == "" {
		job := client.NewJob{Action: action, Filter: jobFilter(cmd), Reason: cmd.Reason, Note: cmd.Note}
		job.Filter.Failed, job.Filter.Waiting = cmd.also.Failed, cmd.also.Waiting
		return cmd.runJob(ctx, c, cmd.jobFlags, wait, job)
	}
	api, err := cmd.connect()
	if err != nil {
		return err
	}
	if cmd.ClaimSeq == nil {
		found, err := client.Read[client.DeliveryDetail](api.GetDelivery(ctx, cmd.ID))
		if err != nil {
			return err
		}
		cmd.ClaimSeq = &found.Delivery.ClaimSeq
	}
	body := client.ParkedAction{ClaimSeq: *cmd.ClaimSeq, Failed: cmd.also.Failed, Reason: cmd.Reason, Note: cmd.Note}
	now, err := client.Read[client.Delivery](call(api, ctx, cmd.ID, body))
	if err != nil {
		return err
	}
	shown := []client.Delivery{now}
	if wait.Wait {
		shown[0].ClaimSeq = *cmd.ClaimSeq // it may have been claimed again already
		shown, err = wait.awaitDeliveries(ctx, c, api, shown)
	}
	return cmp.Or(cmd.show(c, shown[0], func(w io.Writer) { deliveryTable(w, shown) }), err)
}

type parkedRetry struct {
	parkedAction
	waitFlags
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *parkedRetry) Validate() error {
	return cmp.Or(cmd.parkedAction.Validate(), cmd.checkWait(cmd.waitFlags))
}

func (cmd *parkedRetry) Run(ctx context.Context, c *commandIO) error {
	return cmd.act(ctx, c, "retry", cmd.waitFlags, (*client.Client).RetryDelivery)
}

type parkedDone struct{ parkedAction }

func (cmd *parkedDone) Run(ctx context.Context, c *commandIO) error {
	return cmd.act(ctx, c, "done", waitFlags{}, (*client.Client).FinishDelivery)
}

type parkedDiscard struct{ parkedAction }

func (cmd *parkedDiscard) Run(ctx context.Context, c *commandIO) error {
	return cmd.act(ctx, c, "discard", waitFlags{}, (*client.Client).DiscardDelivery)
}

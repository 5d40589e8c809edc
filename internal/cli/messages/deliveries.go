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
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// DeliveriesCommand is `inboxd deliveries`.
type DeliveriesCommand struct {
	List    deliveriesList    `cmd:"" help:"List deliveries, newest message first."`
	Get     deliveriesGet     `cmd:"" help:"Show a delivery with its failed attempts."`
	Body    deliveriesBody    `cmd:"" help:"Print the body that a handler's transform built for a delivery."`
	Request deliveriesRequest `cmd:"" help:"Print a curl command that sends a signed copy of a delivery to your own machine, for debugging a handler."`
	Retry   deliveriesRetry   `cmd:"" help:"Short for inboxd replay --failed. An ID also ends a delay."`
	Done    deliveriesDone    `cmd:"" help:"Mark failed and parked deliveries as delivered, without sending them. Select them by ID or with filter flags."`
	Discard deliveriesDiscard `cmd:"" help:"Discard failed and parked deliveries, without sending them. Select them by ID or with filter flags."`
}

// listDeliveries prints the deliveries that params selects.
func listDeliveries(
	ctx context.Context, c *cli.IO, f *cli.RemoteFlags, pages cli.PageFlags, params client.ListDeliveriesParams,
) error {
	api, err := f.Connect()
	if err != nil {
		return err
	}
	var searched *client.Searched
	found, err := cli.Collect(c, pages, func(cursor *string, limit int) ([]client.Delivery, *string, error) {
		params.Cursor = cursor
		params.Limit = &limit
		page, err := client.Read[client.DeliveryList](api.ListDeliveries(ctx, &params))
		searched = addSearched(searched, page.Searched)
		return page.Items, page.Next, err
	})
	if err != nil {
		return err
	}
	if params.Status != nil && *params.Status == client.DeliveryStatusFAILED {
		defer hintParked(ctx, c, api, params, "parked")
	}
	defer writeSearched(c.Err, searched)
	return f.Show(c, found, func(w io.Writer) { deliveryTable(w, cli.StatusesFor(c.Out), found.Items) })
}

type deliveriesList struct {
	cli.RemoteFlags
	cli.PageFlags
	filters.Set
	Status  *client.DeliveryStatus `placeholder:"S" help:"Filter by delivery status."`
	Job     *string                `placeholder:"N" help:"List only the deliveries that the job with this number has acted on."`
	Skipped *bool                  `help:"With --job, list the deliveries that the job skipped instead."`
}

func (cmd *deliveriesList) Run(ctx context.Context, c *cli.IO) error {
	params := filters.To[client.ListDeliveriesParams](cmd.Set)
	params.Status = cmd.Status
	params.Job = cmd.Job
	params.Skipped = cmd.Skipped
	return listDeliveries(ctx, c, &cmd.RemoteFlags, cmd.PageFlags, params)
}

func deliveryTable(w io.Writer, name cli.StatusNamer, deliveries []client.Delivery) {
	fmt.Fprintln(w, "ID\tHANDLER\tSOURCE\tMESSAGE ID\tSTATUS\tRETRIES\tCLAIM SEQ\tLAST ERROR")
	for _, d := range deliveries {
		status := name(string(d.Status))
		if d.Status == client.DeliveryStatusPENDING && d.NextRetryTime != nil && d.NextRetryTime.After(time.Now()) {
			status += ", due " + cli.Stamp(*d.NextRetryTime)
		}
		if d.SupersededBy != nil {
			d.LastError = new("superseded by message " + *d.SupersededBy)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%d/%d\t%d\t%s\n",
			d.ID, d.Handler, d.Source, cli.Untrusted(d.MessageID), status, d.RetryCount, d.MaxRetryCount, d.ClaimSeq,
			cli.OrDash(d.LastError))
	}
}

type deliveriesRequest struct {
	cli.RemoteFlags
	ID string  `arg:"" help:"ID of the delivery, such as 83.6, as inboxd deliveries list shows it."`
	To *string `placeholder:"URL" help:"URL that the curl command calls. The default is http://localhost:3000 with the path of the handler's URL."`
}

func (cmd *deliveriesRequest) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	params := &client.GetDeliveryRequestParams{To: cmd.To}
	found, err := client.Read[client.DeliveryRequest](api.GetDeliveryRequest(ctx, cmd.ID, params))
	if err != nil {
		return err
	}
	if found.BodyFile != nil {
		number, _, _ := strings.Cut(cmd.ID, ".")
		fmt.Fprintf(c.Err, "First save the body: inboxd messages get %s --body >%s\n", number, *found.BodyFile)
	}
	return cmd.Show(c, found, func(w io.Writer) { fmt.Fprint(w, found.Curl) })
}

type deliveriesGet struct {
	cli.RemoteFlags
	ID string `arg:"" help:"ID of the delivery, such as 83.6, as inboxd deliveries list shows it."`
}

func (cmd *deliveriesGet) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.DeliveryDetail](api.GetDelivery(ctx, cmd.ID))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		deliveryTable(w, cli.StatusesFor(c.Out), []client.Delivery{found.Delivery})
		if found.Wait != nil {
			fmt.Fprintf(w, "\n%s\n", waitText(found.Wait))
		}
		fmt.Fprintln(w)
		fmt.Fprintln(w, "FINISHED\tCLASS\tERROR")
		for _, r := range foldEvents(failures(found.Attempts)) {
			fmt.Fprintf(w, "%s\t%s\t%s\n", cli.Stamp(r.firstAt), *r.Class, r.detail())
		}
		for _, o := range found.Outcomes {
			if o.ResponseBody != nil {
				fmt.Fprintf(w, "%s\t-\t%s\n", cli.Stamp(o.FinishedAt),
					attemptDetail("done", o.Duration, *o.ResponseBody))
			}
		}
	})
}

// deliveriesRetry accepts both FAILED and parked deliveries, so that the operator doesn't need to know the status.
type deliveriesRetry struct {
	cli.RemoteFlags
	ID string `arg:"" optional:"" help:"A delivery's ID, a message's number or the provider's message ID. Omit it to select deliveries with filter flags."`
	filters.Set
	jobFlags
	WaitFlags
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
	Note   *string `placeholder:"TEXT" help:"Longer note on this action, recorded in the audit log."`
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *deliveriesRetry) Validate() error {
	many := !reflect.DeepEqual(cmd.Set, filters.Set{}) || !reflect.DeepEqual(cmd.jobFlags, jobFlags{})
	if many == (cmd.ID != "") {
		return errIDOrFilter
	}
	return cmd.checkWait(cmd.WaitFlags)
}

func (cmd *deliveriesRetry) Run(ctx context.Context, c *cli.IO) error {
	if cmd.ID == "" {
		job := client.NewJob{Action: client.NewJobActionRetry, Filter: jobFilter(cmd), Reason: cmd.Reason, Note: cmd.Note}
		job.Filter.Failed = new(true)
		return runJob(ctx, c, &cmd.RemoteFlags, cmd.jobFlags, cmd.WaitFlags, job)
	}

	replay := ReplayCommand{
		RemoteFlags: cmd.RemoteFlags, Message: cmd.ID, Failed: true, WaitFlags: cmd.WaitFlags,
		Reason: cmd.Reason, Note: cmd.Note,
	}
	deliveries, _, err := replay.retryMessage(ctx, c, true)
	if deliveries == nil {
		return err
	}
	table := func(w io.Writer) { deliveryTable(w, cli.StatusesFor(c.Out), deliveries) }
	return cmp.Or(cmd.Show(c, cli.List[client.Delivery]{Items: deliveries}, table), err)
}

func hasFailed(status client.DeliveryStatus) bool {
	return status == client.DeliveryStatusFAILED || status == client.DeliveryStatusMANUALREQUIRED
}

type deliveriesDone struct{ parkedAction }

func (cmd *deliveriesDone) Run(ctx context.Context, c *cli.IO) error {
	cmd.also.Failed = new(true)
	return cmd.act(ctx, c, client.NewJobActionDone, WaitFlags{}, (*client.Client).FinishDelivery)
}

type deliveriesDiscard struct {
	parkedAction
	Waiting bool `help:"Select the waiting deliveries too, which haven't failed. It needs filter flags."`
}

func (cmd *deliveriesDiscard) Run(ctx context.Context, c *cli.IO) error {
	if cmd.Waiting && cmd.ID != "" {
		return cli.UsageError{Err: errors.New("--waiting needs filter flags instead of an id, such as " +
			"--handler and --messages")}
	}
	cmd.also.Failed = new(true)
	if cmd.Waiting {
		cmd.also.Waiting = &cmd.Waiting
	}
	return cmd.act(ctx, c, client.NewJobActionDiscard, WaitFlags{}, (*client.Client).DiscardDelivery)
}

// deliveriesOf returns the delivery with this ID or, if id names a message, all deliveries of that message.
func deliveriesOf(ctx context.Context, api *client.Client, id string) ([]client.Delivery, error) {
	if _, err := inbox.ParseDelivery(id); err == nil {
		found, err := client.Read[client.DeliveryDetail](api.GetDelivery(ctx, id))
		return []client.Delivery{found.Delivery}, err
	}
	found, err := withMessage[client.MessageDetail](ctx, api, id, func(number string) (*http.Response, error) {
		return api.GetMessage(ctx, number)
	})
	return found.Deliveries, err
}

// attemptDetail formats an attempt's result, duration and response body as one line.
func attemptDetail(result string, duration *string, body string) cli.Untrusted {
	if duration != nil {
		result += " in " + *duration
	}
	body = strings.Join(strings.Fields(cli.AnswerText(body)), " ")
	if body != "" {
		result += ": " + body
	}
	return cli.Untrusted(result)
}

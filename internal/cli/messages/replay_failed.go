package messages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
)

// A replay of what has failed asks the server for retries, which can't reach a handler that has accepted the
// message.

// statuses returns the values of --status, which can be a list such as failed,parked.
func (cmd *ReplayCommand) statuses() (list []client.DeliveryStatus) {
	if cmd.Status != nil {
		for status := range strings.SplitSeq(string(*cmd.Status), ",") {
			list = append(list, client.DeliveryStatus(status))
		}
	}
	return list
}

func (cmd *ReplayCommand) selectsFailed() bool {
	return cmd.Failed || slices.ContainsFunc(cmd.statuses(), hasFailed)
}

func (cmd *ReplayCommand) onlyParked() bool {
	return !cmd.Failed && !slices.Contains(cmd.statuses(), client.DeliveryStatusFAILED)
}

func (cmd *ReplayCommand) checkFailed() error {
	others := cmd.Set
	if cmd.ToHandler == nil {
		others.Handler = nil // either flag can name the handler of one message
	}
	many := !reflect.DeepEqual(others, filters.Set{}) || cmd.All || cmd.Pace > 0 || cmd.Detach
	switch {
	case slices.ContainsFunc(cmd.statuses(), func(s client.DeliveryStatus) bool { return !hasFailed(s) }):
		return errors.New("a replay of failed deliveries takes no --status other than failed and parked")
	case cmd.DeliveredFrom != nil || cmd.DeliveredTo != nil:
		return errors.New("a failed delivery has no time of delivery; use --from and --to for the time of receipt")
	case cmd.Missed || cmd.OutOfOrder:
		return errors.New("a replay of failed deliveries can't be combined with --missed or --out-of-order")
	case cmd.Message == "" && cmd.ToHandler != nil:
		return errors.New("--to-handler can't redirect failed deliveries; select their handler with --handler")
	case cmd.Message != "" && many:
		return errIDOrFilter
	}
	return nil
}

func (cmd *ReplayCommand) runFailed(ctx context.Context, c *cli.IO) error {
	if cmd.Status != nil && *cmd.Status == client.JobFilterStatusFAILED {
		fmt.Fprintln(c.Err, "The status FAILED includes parked deliveries in a replay.")
	}
	if cmd.Message != "" {
		return cmd.runFailedMessage(ctx, c)
	}
	job := client.NewJob{Action: client.NewJobActionRetry, Filter: jobFilter(cmd), Reason: cmd.Reason, Note: cmd.Note}
	if !cmd.onlyParked() {
		job.Filter.Failed = new(true)
	}
	if err := cmd.refuseLate(ctx, c); err != nil {
		return err
	}
	cmd.All = cmd.All || !cmd.HasCondition()
	return runJob(ctx, c, &cmd.RemoteFlags, cmd.jobFlags, cmd.WaitFlags, job)
}

// checkHandlers returns an error if one of the names is unknown.
func checkHandlers(ctx context.Context, api *client.Client, names []string) error {
	for _, name := range names {
		if _, err := client.Read[client.HandlerView](api.GetHandler(ctx, name)); err != nil {
			return err
		}
	}
	return nil
}

func (cmd *ReplayCommand) runFailedMessage(ctx context.Context, c *cli.IO) error {
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	handlers := cmd.ToHandler
	if cmd.Handler != nil {
		handlers = []string{*cmd.Handler}
	}
	deliveries, err := deliveriesOf(ctx, api, cmd.Message)
	if err = cmp.Or(err, checkHandlers(ctx, api, handlers)); err != nil {
		return err
	}
	var replayed client.Replayed
	for _, d := range deliveries {
		hasStatus := d.Status == client.DeliveryStatusMANUALREQUIRED || (hasFailed(d.Status) && !cmd.onlyParked())
		if hasStatus && (handlers == nil || slices.Contains(handlers, d.Handler)) {
			replayed.Deliveries = append(replayed.Deliveries, d)
		} else if hasFailed(d.Status) {
			replayed.FailedHandlers = append(replayed.FailedHandlers, d.Handler)
		}
	}
	defer hintFailedHandlers(c, replayed.FailedHandlers, deliveries)
	if len(replayed.Deliveries) == 0 {
		fmt.Fprintln(c.Err, "No failed or parked delivery was selected.")
		for _, d := range deliveries {
			fmt.Fprintf(c.Err, "The delivery to %s is %s.\n", d.Handler, d.Status)
		}
		return cli.ExitError(cli.ExitConflict)
	}
	HintLate(c, countLate(replayed.Deliveries))
	hintRisks(ctx, c, api, replayed.Deliveries, cmd.DryRun)
	var failure error
	if !cmd.DryRun {
		// A delivery whose scheduled retry has just started isn't retried, so --wait reports that attempt.
		before := slices.Clone(replayed.Deliveries)
		retried, err := retryEach(ctx, api, replayed.Deliveries, client.ParkedAction{Reason: cmd.Reason, Note: cmd.Note})
		if err != nil {
			return err
		}
		if len(retried) == 0 {
			fmt.Fprintln(c.Err, "Nothing was sent: the deliveries have just changed, or the instance is read-only.")
			return cli.ExitError(cli.ExitConflict)
		}
		if cmd.Wait {
			replayed.Deliveries, failure = cmd.awaitDeliveries(ctx, c, api, before)
		}
	}
	table := func(w io.Writer) { deliveryTable(w, cli.StatusesFor(c.Out), replayed.Deliveries) }
	return cmp.Or(cmd.Show(c, replayed, table), failure)
}

// hintRisks prints the risks of retrying these deliveries of one message. Like a job, it mentions repeated work only in
// a dry run. The retry doesn't depend on the hint, so it ignores errors.
func hintRisks(ctx context.Context, c *cli.IO, api *client.Client, failed []client.Delivery, dryRun bool) {
	request := client.Replay{Failed: new(true), DryRun: new(true)}
	for _, d := range failed {
		request.Handlers = append(request.Handlers, d.Handler)
	}
	plan, _ := client.Read[client.Replayed](api.ReplayMessage(ctx, failed[0].Message, request))
	HintOrder(c, plan.MayOverwrite)
	if dryRun {
		hintRepeat(c, plan.MayRepeat)
	}
}

// hintFailedHandlers names the failed handlers that the replay of one message leaves out. deliveries are any of that
// message.
func hintFailedHandlers(c *cli.IO, handlers []string, deliveries []client.Delivery) {
	if len(handlers) > 0 && len(deliveries) > 0 {
		fmt.Fprintf(c.Err, "This replay leaves out %s, where the message has failed. To send it there: %s %s\n",
			strings.Join(handlers, ", "), retryCommand, deliveries[0].Message)
	}
}

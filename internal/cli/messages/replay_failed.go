package messages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A replay of what has failed is a retry, which can't reach a handler that has accepted the message.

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
	many := !reflect.DeepEqual(others, filters.Set{}) || cmd.needsJob()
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
		_, replayed, err := cmd.retryMessage(ctx, c, false)
		if len(replayed.Deliveries) == 0 {
			return err
		}
		table := func(w io.Writer) { deliveryTable(w, cli.StatusesFor(c.Out), replayed.Deliveries) }
		return cmp.Or(cmd.Show(c, replayed, table), err)
	}

	job := client.NewJob{Action: client.NewJobActionReplay, Filter: jobFilter(cmd), Reason: cmd.Reason, Note: cmd.Note}
	if cmd.onlyParked() {
		job.Filter.Status = new(client.JobFilterStatusMANUALREQUIRED)
	} else {
		job.Filter.Failed = new(true)
	}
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

// retryMessage retries the selected deliveries of one message, and with endsDelay also those that wait for a delay. It
// returns the message's deliveries and the retried ones. After --wait, it can return them together with an error.
func (cmd *ReplayCommand) retryMessage(
	ctx context.Context, c *cli.IO, endsDelay bool,
) (all []client.Delivery, replayed client.Replayed, _ error) {
	api, err := cmd.Connect()
	if err != nil {
		return nil, replayed, err
	}
	handlers := cmd.ToHandler
	if cmd.Handler != nil {
		handlers = []string{*cmd.Handler}
	}
	all, err = deliveriesOf(ctx, api, cmd.Message)
	if err = cmp.Or(err, checkHandlers(ctx, api, handlers)); err != nil {
		return nil, replayed, err
	}

	var selected []client.Delivery
	for _, d := range all {
		hasStatus := d.Status == client.DeliveryStatusMANUALREQUIRED || (hasFailed(d.Status) && !cmd.onlyParked())
		mayBeDelayed := endsDelay && d.ClaimSeq == 0 && d.FinishedAt == nil
		if (hasStatus || mayBeDelayed) && (handlers == nil || slices.Contains(handlers, d.Handler)) {
			selected = append(selected, d)
		} else if hasFailed(d.Status) {
			replayed.FailedHandlers = append(replayed.FailedHandlers, d.Handler)
		}
	}
	defer hintFailedHandlers(c, replayed.FailedHandlers, all)
	if len(selected) > 0 {
		HintLate(c, countLate(selected))
		hintRisks(ctx, c, api, selected, cmd.DryRun)
	}

	now := selected
	if !cmd.DryRun {
		selected, now, err = retryEach(ctx, api, selected, client.ParkedAction{Reason: cmd.Reason, Note: cmd.Note})
	}
	if err != nil {
		return nil, replayed, err
	}
	if len(selected) == 0 {
		explainNothingToRetry(c, all)
		return all, replayed, cli.ExitError(cli.ExitConflict)
	}
	if cmd.Wait {
		now, err = cmd.awaitDeliveries(ctx, c, api, selected)
	}
	replayed.Deliveries = now
	for _, d := range now {
		all[slices.IndexFunc(all, func(old client.Delivery) bool { return old.ID == d.ID })] = d
	}
	return all, replayed, err
}

// retryEach retries deliveries, and returns them as they were before and as they are now. It omits those that wait for
// no delay after all. It keeps one whose scheduled retry has just started, so that --wait reports that attempt.
func retryEach(
	ctx context.Context, api *client.Client, deliveries []client.Delivery, action client.ParkedAction,
) (before, now []client.Delivery, _ error) {
	var refusal error
	isAnySent := false
	for _, d := range deliveries {
		action.ClaimSeq = d.ClaimSeq
		retried, err := client.Read[client.Delivery](api.RetryDelivery(ctx, d.ID, action))
		switch {
		case err == nil:
			isAnySent = true
		case !hasFailed(d.Status) && cli.HasStatus(err, http.StatusConflict, http.StatusUnprocessableEntity):
			continue
		case cli.HasStatus(err, http.StatusConflict):
			refusal = err
			retried = d
		default:
			return nil, nil, err
		}
		before = append(before, d)
		now = append(now, retried)
	}
	if !isAnySent {
		return nil, nil, refusal
	}
	return before, now, nil
}

// explainNothingToRetry prints the status of each delivery, and what the operator may have meant.
func explainNothingToRetry(c *cli.IO, deliveries []client.Delivery) {
	fmt.Fprintln(c.Err, "No failed or parked delivery was selected.")
	for _, d := range deliveries {
		advice := ""
		if d.Status == client.DeliveryStatusWAITING {
			advice = " To see which earlier message it waits for: inboxd deliveries get " + d.ID
		} else if d.FinishedAt != nil && d.DeletedHandler == nil {
			advice = " To send it again: inboxd replay " + d.Message + " --to-handler " + d.Handler
		}
		fmt.Fprintf(c.Err, "The delivery to %s is %s.%s\n", d.Handler, inbox.Status(d.Status).Word(), advice)
	}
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

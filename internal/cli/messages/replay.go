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

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
)

// ReplayCommand delivers one message again, or creates a job for all messages that match its filter.
type ReplayCommand struct {
	cli.RemoteFlags
	Message    string                  `arg:"" optional:"" help:"The number that inboxd gave the message, or the provider's ID, such as evt_123. Without --failed, the handlers that have accepted it get it again, or else those at which it was discarded or marked as delivered. Omit it to select messages with flags."`
	Failed     bool                    `help:"Select the failed and parked deliveries: all of them, or those of the message or the filter flags. A handler that has accepted a message doesn't get it again."`
	ToHandler  []string                `placeholder:"NAME,…" help:"Deliver only to these handlers. With filter flags, give just one. If --handler names another handler, its messages are sent to this handler, except those that this handler already received."`
	Status     *client.JobFilterStatus `placeholder:"S" explains_values:"" help:"Status of the messages to replay: FAILED, parked, DONE, DISCARDED, UNROUTED or DUPLICATE. FAILED is the same as --failed. DONE includes those that were marked as delivered, unless you give a time of delivery. With a time of delivery, the default is DONE."`
	Missed     bool                    `help:"Select stored messages that match the handler in --to-handler and that it has never received. With --status DISCARDED, only those that were discarded at a deleted handler."`
	OutOfOrder bool                    `help:"Select the messages that restore the order at the handler in --handler, after the finding order_broken or order_swapped. Of webhooks, it sends only the newest states. --type adds facts such as invoice.paid, and the states that the provider has swapped, separated by commas. Your app acts again on each event, so use --dry-run first."`
	filters.Set
	jobFlags
	WaitFlags
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
	Note   *string `placeholder:"TEXT" help:"Longer note on this action, recorded in the audit log."`
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *ReplayCommand) Validate() error {
	if cmd.selectsFailed() {
		return cmp.Or(cmd.checkFailed(), cmd.checkWait(cmd.WaitFlags))
	}
	many := !reflect.DeepEqual(cmd.Set, filters.Set{}) || cmd.needsJob() ||
		cmd.Status != nil || cmd.Missed || cmd.OutOfOrder
	impliesStatus := cmd.Missed || cmd.OutOfOrder || cmd.DeliveredFrom != nil || cmd.DeliveredTo != nil
	hasOtherStatus := cmd.Status != nil && *cmd.Status != client.JobFilterStatusDISCARDED
	switch {
	case cmd.Message == "" && !many:
		return fmt.Errorf("%w, or --failed for all that has failed", errIDOrFilter)
	case cmd.Message != "" && many:
		return errIDOrFilter
	case cmd.Missed && (hasOtherStatus || len(cmd.ToHandler) != 1):
		return errors.New("--missed needs exactly one --to-handler, and can't be combined with --status, except DISCARDED")
	case cmd.OutOfOrder && (cmd.Handler == nil || cmd.Status != nil):
		return errors.New("--out-of-order needs --handler, and can't be combined with --status")
	case many && cmd.Status == nil && !impliesStatus:
		return errors.New("choose what to replay: --failed after a failure, --delivered-from after a bug, or --status")
	case many && len(cmd.ToHandler) > 1:
		return errors.New("--to-handler takes one handler when many messages are replayed")
	}
	return cmd.checkWait(cmd.WaitFlags)
}

// Run replays one message, or starts a job for a filter.
func (cmd *ReplayCommand) Run(ctx context.Context, c *cli.IO) error {
	if cmd.selectsFailed() {
		return cmd.runFailed(ctx, c)
	}
	if cmd.Message == "" {
		job := client.NewJob{Action: "replay", Filter: jobFilter(cmd), Reason: cmd.Reason, Note: cmd.Note}
		job.Filter.Status = cmd.Status
		if cmd.Missed {
			job.Filter.Missed = &cmd.Missed
			cmd.All = false // --missed is a filter itself
		}
		if cmd.OutOfOrder {
			job.Filter.OutOfOrder = &cmd.OutOfOrder
		}
		if len(cmd.ToHandler) > 0 {
			job.ToHandler = &cmd.ToHandler[0]
		}
		return runJob(ctx, c, &cmd.RemoteFlags, cmd.jobFlags, cmd.WaitFlags, job)
	}
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	hintSkippedReplay(ctx, c, api, cmd.ToHandler)
	found, err := withMessage[client.Replayed](ctx, api, cmd.Message, func(number string) (*http.Response, error) {
		return api.ReplayMessage(ctx, number, client.Replay{
			Handlers: cmd.ToHandler, DryRun: &cmd.DryRun, Reason: cmd.Reason, Note: cmd.Note,
		})
	})
	if err != nil {
		return err
	}
	HintOrder(c, found.MayOverwrite)
	hintUnsigned(c, found.Unsigned)
	defer hintFailedHandlers(c, found.FailedHandlers, found.Deliveries)
	if cmd.Wait {
		found.Deliveries, err = cmd.awaitDeliveries(ctx, c, api, found.Deliveries)
	}
	table := func(w io.Writer) { deliveryTable(w, cli.StatusesFor(c.Out), found.Deliveries) }
	return cmp.Or(cmd.Show(c, found, table), err)
}

// hintSkippedReplay warns if a replay may go to an app that was written for the provider. It can't tell a replay from a
// repeat. No names, like "*", mean any handler.
func hintSkippedReplay(ctx context.Context, c *cli.IO, api *client.Client, names []string) {
	handlers, _ := client.Read[client.HandlerList](api.ListHandlers(ctx)) // the replay doesn't depend on the hint
	if slices.ContainsFunc(handlers.Items, func(h client.HandlerView) bool {
		return h.AsProvider != nil && (len(names) == 0 || names[0] == "*" || slices.Contains(names, h.Name))
	}) {
		fmt.Fprintln(c.Err, "An app that skips known event IDs, as dj-stripe does, ignores a replay.",
			"Delete its record of the event first.")
	}
}

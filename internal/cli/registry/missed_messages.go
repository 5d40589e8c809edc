package registry

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/messages"

	"github.com/dustin/go-humanize/english"
)

// sinceFlag is for commands after which a handler may subscribe to messages that are already stored.
type sinceFlag struct {
	Since *time.Time `all:"" span:"" placeholder:"TIME" help:"Also deliver stored messages since this time that match the handler and that it has never received. Use all for no time limit."`
}

func missedJob(handler string) client.NewJob {
	return client.NewJob{
		Action: client.NewJobActionReplay, ToHandler: &handler, Filter: client.JobFilter{Missed: new(true)},
	}
}

// deliverMissed sends a handler the stored messages that --since selects.
func (f sinceFlag) deliverMissed(
	ctx context.Context, c *cli.IO, api *client.Client, handler string, wait messages.WaitFlags,
) error {
	request := missedJob(handler)
	if !f.Since.IsZero() {
		request.Filter.From = f.Since
	}
	request.DryRun = new(true)
	plan, err := client.Read[client.JobPlan](api.CreateJob(ctx, request))
	var job client.Job
	if err == nil {
		request.DryRun = nil
		job, err = client.Read[client.Job](api.CreateJob(ctx, request))
	}
	if err != nil {
		return fmt.Errorf("the handler is saved, but its stored messages are not delivered; "+
			"repeat --since with `inboxd handlers change %s`: %w", handler, err)
	}
	fmt.Fprintf(c.Err, "Job %s delivers %s: inboxd jobs get %[1]s\n", job.ID, storedMessages(plan))
	messages.HintLate(c, job.Late)
	messages.HintOrder(c, job.MayOverwrite)
	return wait.AwaitJob(ctx, c, job, messages.JobReader(ctx, api, job.ID))
}

// hintMissed prints how many stored messages match the handler but were never sent to it, and how to deliver them.
// The command has already succeeded, so an error is only a warning.
func hintMissed(ctx context.Context, c *cli.IO, api *client.Client, handler string) {
	request := missedJob(handler)
	request.DryRun = new(true)
	plan, err := client.Read[client.JobPlan](api.CreateJob(ctx, request))
	switch {
	case err != nil:
		fmt.Fprintf(c.Err, "The stored messages that match %s could not be counted: %v\n", handler, err)
	case plan.Deliveries > 0:
		fmt.Fprintf(c.Err, "%s matches %s that it has not received.\n", handler, storedMessages(plan))
	case plan.AtLeast != nil:
		fmt.Fprintf(c.Err, "%s may match stored messages; there are too many to check now.\n", handler)
	default:
		return
	}
	fmt.Fprintf(c.Err, "To deliver them: inboxd handlers change %s --since all    # or a time, such as 24h\n", handler)
}

func storedMessages(plan client.JobPlan) string {
	text := english.Plural(int(plan.Deliveries), "stored message", "stored messages")
	if plan.AtLeast != nil {
		text = "at least " + text
	}
	return text
}

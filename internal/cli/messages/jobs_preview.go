package messages

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
)

// This file has the dry run of a job. A notice gives some commands with --dry-run, and leaves their caveats to it.

const (
	repeatForReal = "Nothing was changed. If that is what you want, repeat the command without --dry-run."
	factsCaveat   = "What your app does on the types in --type, such as booking or shipping, is done again."
)

// previewJob prints what a job would do.
func previewJob(ctx context.Context, c *cli.IO, f *cli.RemoteFlags, api *client.Client, job client.NewJob) error {
	job.DryRun = new(true)
	plan, err := client.Read[client.JobPlan](api.CreateJob(ctx, job))
	if err != nil {
		return adviseOnLate(err, job)
	}
	if repeatsEvents(job) && job.Filter.OutOfOrder == nil {
		hintSkippedReplay(ctx, c, api, job.Handlers)
	}
	resent, err := listResent(ctx, api, plan.Messages)
	if err != nil {
		return err
	}
	if err := f.Show(c, plan, func(w io.Writer) { planTable(w, plan) }); err != nil {
		return err
	}
	if len(resent) > 0 && !f.JSON {
		if err := f.Show(c, nil, func(w io.Writer) { resentTable(w, resent) }); err != nil {
			return err
		}
	}

	writeSearched(c.Err, plan.Searched)
	HintLate(c, plan.Late)
	HintOrder(c, plan.MayOverwrite)
	hintUnsigned(c, plan.Unsigned)
	explainEmptySelection(c, job, plan)
	explainWithheld(c, job, plan.Withheld)
	hintLeftOut(c, job, plan.FailedHandlers)
	if plan.Deliveries == 0 {
		return nil
	}

	if job.Filter.OutOfOrder != nil {
		fmt.Fprintln(c.Err, orderbreak.Caveats)
	}
	if job.Filter.OutOfOrder != nil && job.Filter.MessageType != nil {
		fmt.Fprintln(c.Err, factsCaveat)
	}
	hintSecondRepair(c, job, plan.Hint)
	hintRepeat(c, plan.MayRepeat)
	fmt.Fprintln(c.Err, repeatForReal)
	return nil
}

func planTable(w io.Writer, plan client.JobPlan) {
	least := ""
	if plan.AtLeast != nil && *plan.AtLeast {
		least = "at least "
	}
	fmt.Fprintln(w, "HANDLER\tTYPE\tDELIVERIES")
	for _, g := range plan.Groups {
		fmt.Fprintf(w, "%s\t%s\t%s%d\n", g.Handler, cli.Untrusted(g.MessageType), least, g.Deliveries)
	}
	fmt.Fprintf(w, "all\t\t%s%d\n", least, plan.Deliveries)
}

// listResent returns the messages that the repair of a broken order would send, oldest first.
func listResent(ctx context.Context, api *client.Client, numbers []string) (resent []client.Message, err error) {
	const pageSize = 100 // keeps the URL short enough for a proxy
	for some := range slices.Chunk(numbers, pageSize) {
		params := &client.ListMessagesParams{Messages: new(strings.Join(some, ",")), Limit: new(pageSize)}
		page, err := client.Read[client.MessageList](api.ListMessages(ctx, params))
		if err != nil {
			return nil, err
		}
		slices.Reverse(page.Items)
		resent = append(resent, page.Items...)
	}
	return resent, nil
}

func resentTable(w io.Writer, resent []client.Message) {
	fmt.Fprintln(w, "\nID\tSOURCE\tTYPE\tMESSAGE ID")
	for _, m := range resent {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", m.ID, m.Source, cli.Untrusted(m.MessageType), cli.Untrusted(m.MessageID))
	}
}

// hintSecondRepair prints the server's hint for the repair of a broken order.
func hintSecondRepair(c *cli.IO, job client.NewJob, hint *string) {
	if job.Filter.OutOfOrder != nil && hint != nil {
		fmt.Fprintln(c.Err, cli.OneLine(*hint))
	}
}

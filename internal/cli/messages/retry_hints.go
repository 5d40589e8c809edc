package messages

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/inbox"
)

const retryCommand = "inboxd replay --failed"

// explainEmptySelection explains why a job selected no deliveries. It prints the unfinished deliveries that match the
// filter, when they are due, and the command that acts on them now.
func explainEmptySelection(c *cli.IO, job client.NewJob, plan client.JobPlan) {
	if plan.Deliveries > 0 {
		return
	}
	if len(plan.Instead) == 0 {
		fmt.Fprintln(c.Err, "No deliveries were selected.")
		hintNamesake(c, job)
		return
	}
	var unfinished []string
	retryable := false
	for _, u := range plan.Instead {
		text := fmt.Sprintf("%d %s", u.Deliveries, inbox.Status(u.Status).Word())
		if u.AtLeast != nil {
			text = "at least " + text
		}
		if u.Status == client.DeliveryStatusFAILED && u.NextRetryTime != nil {
			text += ", next due " + shortLocalTime(*u.NextRetryTime)
		}
		unfinished = append(unfinished, text)
		retryable = retryable || hasFailed(u.Status)
	}
	fmt.Fprintln(c.Err, "No deliveries were selected. Unfinished deliveries:", strings.Join(unfinished, "; "))
	if !retryable || len(plan.FailedHandlers) > 0 { // hintLeftOut prints the same command
		return
	}
	fmt.Fprintln(c.Err, "To retry the failed deliveries now: "+retryCommand+filterArguments(job.Filter))
	if ends := job.Action == client.NewJobActionDiscard || job.Action == client.NewJobActionDone; ends {
		fmt.Fprintf(c.Err, "To end them instead: inboxd deliveries %s%s\n", job.Action, filterArguments(job.Filter))
	}
}

// hintNamesake is for a replay that names a deleted handler, after a new handler has taken its name.
func hintNamesake(c *cli.IO, job client.NewJob) {
	f := job.Filter
	if f.Status == nil || f.Handler == nil || job.ToHandler == nil {
		return
	}
	if *f.Status == client.JobFilterStatusDISCARDED && *f.Handler == *job.ToHandler {
		fmt.Fprintln(c.Err, "For those of a deleted handler with the same name:",
			"inboxd replay --missed --status DISCARDED --to-handler", *f.Handler)
	}
}

// HintFailed prints the retry command if FAILED deliveries match the filter. It only adds a hint after a command has
// succeeded, so it ignores errors. The same is true of hintHandlerBlocked.
func HintFailed(ctx context.Context, c *cli.IO, api *client.Client, f client.JobFilter) {
	params := filters.To[client.ListDeliveriesParams](f)
	params.Status = new(client.DeliveryStatusFAILED)
	params.Limit = new(1)
	found, err := client.Read[client.DeliveryList](api.ListDeliveries(ctx, &params))
	if err == nil && len(found.Items) > 0 {
		fmt.Fprintln(c.Err,
			"FAILED deliveries wait for their next scheduled retry. To retry them now: "+retryCommand+filterArguments(f))
	}
}

// hintLeftOut prints the commands that send the failed deliveries which a replay job leaves out. handlers are those
// that the server has named.
func hintLeftOut(c *cli.IO, job client.NewJob, handlers []string) {
	if len(handlers) == 0 {
		return
	}
	fmt.Fprintf(c.Err, "This replay leaves out the failed deliveries to %s. To send them:\n",
		strings.Join(handlers, ", "))

	f := job.Filter
	f.DeliveredFrom = nil
	f.DeliveredTo = nil
	f.All = nil
	if job.Handlers == nil || job.Handlers[0] == "*" {
		fmt.Fprintln(c.Err, "    "+retryCommand+filterArguments(f))
		return
	}
	for _, name := range job.Handlers {
		f.Handler = &name
		fmt.Fprintln(c.Err, "    "+retryCommand+filterArguments(f))
	}
}

// hintPages limits how many pages a hint reads. A page of a filter without an index can be empty.
const hintPages = 5

// hintParked follows a list of what is FAILED. If parked deliveries match its other filters, it prints the status that
// lists them.
func hintParked(ctx context.Context, c *cli.IO, api *client.Client, params client.ListDeliveriesParams, status string) {
	params.Status = new(client.DeliveryStatusMANUALREQUIRED)
	params.Cursor = nil
	params.Limit = new(1)
	for range hintPages {
		page, err := client.Read[client.DeliveryList](api.ListDeliveries(ctx, &params))
		if len(page.Items) > 0 {
			fmt.Fprintln(c.Err, "There are also parked ones, which inboxd no longer retries. To list them, use --status",
				status)
			return
		}
		params.Cursor = page.Next
		if err != nil || page.Next == nil {
			return
		}
	}
}

// hintHandlerBlocked prints a hint if the handler is paused or its circuit breaker is open.
func hintHandlerBlocked(ctx context.Context, c *cli.IO, api *client.Client, name string) {
	h, err := client.Read[client.HandlerView](api.GetHandler(ctx, name))
	switch {
	case err != nil:
	case h.Paused:
		fmt.Fprintf(c.Err, "%s is paused, so its messages wait. To send them: inboxd handlers resume %s\n", name, name)
	case h.Breaker != nil:
		fmt.Fprintf(c.Err, "The breaker of %s is open, so its messages wait until a trial succeeds: %s\n",
			name, cli.Untrusted(h.Breaker.Reason))
	}
}

// HintAcceptable prints how many of a source's refused requests its secrets would now let pass.
func HintAcceptable(ctx context.Context, c *cli.IO, api *client.Client, source string) {
	request := client.QuarantineVerification{DryRun: new(true), Limit: new(500)}
	request.Filter.Source = &source
	passing := 0
	for {
		page, err := client.Read[client.VerifiedList](api.VerifyQuarantine(ctx, request))
		for _, v := range page.Items {
			if v.Genuine && v.Request.RefusedFor != quarantine.RefusedByDatabase {
				passing++
			}
		}
		request.Cursor = page.Next
		if err != nil || page.Next == nil {
			break
		}
	}
	if passing > 0 {
		fmt.Fprintf(c.Err, "Refused requests that would now pass: %d. They expire in the quarantine, unless you "+
			"deliver them:\n    inboxd quarantine verify --source %s\n", passing, source)
	}
}

// shortLocalTime formats t in the local time zone. It omits the date if that is today.
func shortLocalTime(t time.Time) string {
	t = t.Local()
	if t.Format(time.DateOnly) == time.Now().Format(time.DateOnly) {
		return t.Format("15:04")
	}
	return t.Format("2006-01-02 15:04")
}

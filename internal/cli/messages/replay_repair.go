package messages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
)

// This file has what replay --out-of-order says about the events that it doesn't send.

// checkRepair fails if the repair would send nothing, and says why.
func checkRepair(ctx context.Context, c *cli.IO, f *cli.RemoteFlags, api *client.Client, job client.NewJob) error {
	job.DryRun = new(true)
	plan, err := client.Read[client.JobPlan](api.CreateJob(ctx, job))
	if err != nil || plan.Deliveries > 0 {
		return err
	}
	if err := f.Show(c, plan, func(io.Writer) {}); err != nil {
		return err
	}

	explainWithheld(c, job, plan.Withheld)
	if len(plan.Withheld) > 0 {
		return errors.New("nothing was sent, because all overwritten events are withheld")
	}
	return errors.New("nothing was sent, because no overwritten event is known that isn't already on its way")
}

// explainWithheld lists the events that a repair leaves out, and the ways to go on.
func explainWithheld(c *cli.IO, job client.NewJob, withheld []client.WithheldEvents) {
	if len(withheld) == 0 {
		return
	}

	var types []string
	fmt.Fprintln(c.Err, "Withheld:")
	for _, w := range withheld {
		messageType := cli.Untrusted(cmp.Or(w.MessageType, "no type"))
		fmt.Fprintf(c.Err, "  %d of %s, because %s. Messages: %s\n", w.Count, messageType, w.Detail, someNumbers(w.Messages))
		if orderbreak.Reason(w.Reason).NeedsType() {
			types = append(types, w.MessageType)
		}
	}

	handler := *job.Filter.Handler
	if len(types) > 0 {
		var named []string
		if job.Filter.MessageType != nil {
			named = append(named, *job.Filter.MessageType)
		}
		fmt.Fprintln(c.Err, "If your app can take those types twice, send them too. What it does on them is done again:")
		fmt.Fprintln(c.Err, " ", orderbreak.Command(handler, strings.Join(append(named, orderbreak.TypeList(types)), ",")))
	}
	fmt.Fprintln(c.Err, "Otherwise check those objects in your app, and then end the finding:")
	fmt.Fprintln(c.Err, "  inboxd handlers dismiss-order", handler)
}

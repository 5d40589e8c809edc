package messages

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"

	"github.com/dustin/go-humanize/english"
)

// An event that was parked as late could overwrite a newer state at a healthy handler. So a broad replay that would
// send one is refused, and any other says so.

// refuseLate refuses to send deliveries that were parked as late, unless the flags ask for them. The server checks this
// only for the action replay.
func (cmd *ReplayCommand) refuseLate(ctx context.Context, c *cli.IO) error {
	namesClass := cmd.LastErrorClass != nil || (cmd.ErrorClass != nil && *cmd.ErrorClass == inbox.ClassLate)
	if cmd.All || cmd.Handler != nil || namesClass {
		return nil
	}
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	params := filters.To[client.ListDeliveriesParams](cmd.Set)
	params.Status = new(client.DeliveryStatusMANUALREQUIRED)
	handler, err := firstHandler(ctx, api, params, inbox.ClassLate)
	if handler == "" {
		return err
	}
	if !cmd.onlyParked() {
		params.Status = nil // a class alone selects both statuses
	}
	classes, err := filters.FailedBesidesLate(func(class inbox.Class) (bool, error) {
		name, err := firstHandler(ctx, api, params, class)
		return name != "", err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Err, "Nothing was sent: this replay would also send events that %s has parked as late, "+
		"after newer ones.\n", handler)
	if len(classes) == 0 {
		fmt.Fprintln(c.Err, "Nothing else has failed.")
	} else {
		fmt.Fprintln(c.Err, "To send only the others:")
	}
	for _, class := range classes {
		fmt.Fprintln(c.Err, "    "+cmd.forClass(class))
	}
	fmt.Fprintf(c.Err, "To see the late ones: inboxd parked list%s --last-error-class late\n",
		filterArguments(jobFilter(cmd)))
	return cli.ExitError(cli.ExitConflict)
}

// forClass returns this command for one error class. A handler's name instead would select its late events too.
func (cmd *ReplayCommand) forClass(class string) string {
	line := retryCommand
	if cmd.onlyParked() {
		line = "inboxd replay --status parked"
	}
	line += filterArguments(jobFilter(cmd)) + " --last-error-class " + class
	if cmd.Pace > 0 {
		line += fmt.Sprint(" --pace ", cmd.Pace)
	}
	if cmd.DryRun {
		line += " --dry-run"
	}
	return line
}

// firstHandler returns the handler of the newest selected delivery whose last attempt has the class, or "" if there is
// none.
func firstHandler(
	ctx context.Context, api *client.Client, params client.ListDeliveriesParams, class inbox.Class,
) (string, error) {
	params.LastErrorClass = new(client.ListDeliveriesParamsLastErrorClass(class))
	params.Limit = new(1)
	for {
		page, err := client.Read[client.DeliveryList](api.ListDeliveries(ctx, &params))
		if len(page.Items) > 0 {
			return page.Items[0].Handler, nil
		}
		params.Cursor = page.Next
		if err != nil || page.Next == nil {
			return "", err
		}
	}
}

func isLate(d client.Delivery) bool {
	return d.Status == client.DeliveryStatusMANUALREQUIRED &&
		d.LastErrorClass != nil && *d.LastErrorClass == string(inbox.ClassLate)
}

// countLate counts, by handler, the deliveries that are parked as late.
func countLate(deliveries []client.Delivery) map[string]int {
	late := map[string]int{}
	for _, d := range deliveries {
		if isLate(d) {
			late[d.Handler]++
		}
	}
	return late
}

// HintLate says that a retry includes events that were parked as late. late has their number at each handler.
func HintLate(c *cli.IO, late map[string]int) {
	for _, handler := range slices.Sorted(maps.Keys(late)) {
		fmt.Fprintf(c.Err, "This includes %s that %s has parked as late, which can overwrite a newer state.\n",
			english.Plural(late[handler], "event", "events"), handler)
	}
}

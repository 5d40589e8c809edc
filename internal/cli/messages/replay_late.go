package messages

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"

	"github.com/dustin/go-humanize/english"
)

// adviseOnLate adds the commands that send the other failures, if err is the refusal of a job with late events. They
// name error classes, because a handler's name would select its late events too.
func adviseOnLate(err error, job client.NewJob) error {
	refusal, ok := errors.AsType[*client.Error](err)
	if !ok || refusal.Plan == nil || len(refusal.Plan.Late) == 0 {
		return err
	}

	command := "inboxd replay --status parked"
	listed := job.Filter.MessageStatus
	listsFailed := job.Handlers != nil && (listed == nil || slices.Contains(listed, client.StatusFAILED))
	if job.Filter.Failed != nil || listsFailed {
		command = retryCommand
	}
	filter := filterArguments(job.Filter)
	flags := ""
	if job.Pace != nil {
		flags += fmt.Sprint(" --pace ", *job.Pace)
	}
	if job.DryRun != nil {
		flags += " --dry-run"
	}

	lines := []string{"Nothing was sent. Nothing else has failed."}
	if len(refusal.OtherErrorClasses) > 0 {
		lines[0] = "Nothing was sent. To send only the others:"
	}
	for _, class := range refusal.OtherErrorClasses {
		lines = append(lines, "    "+command+filter+" --last-error-class "+class+flags)
	}
	lines = append(lines, "To see the late ones: inboxd parked list"+filter+" --last-error-class late")
	return fmt.Errorf("%w\n%s", err, strings.Join(lines, "\n"))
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

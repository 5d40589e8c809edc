package messages

import (
	"fmt"
	"io"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// messageFilter selects messages.
type messageFilter struct {
	filters.Common
	Status *client.Status `placeholder:"S" help:"Filter by status. Separate several with commas, such as failed,parked."`
}

// historyFilter selects messages by what has happened to them, which a later retry or replay doesn't change.
type historyFilter struct {
	Job            *string `placeholder:"N" help:"Select the messages that the job with this number has acted on."`
	ResponseStatus *int    `placeholder:"N" help:"Select the messages that have ever got this HTTP status code."`
}

// statuses returns the statuses as a request's body has them.
func (f *messageFilter) statuses() (list []client.Status) {
	if f.Status != nil {
		for status := range strings.SplitSeq(string(*f.Status), ",") {
			list = append(list, client.Status(status))
		}
	}
	return list
}

// jobFilter converts a command's filter flags to the filter of a job.
func jobFilter(cmd any) client.JobFilter { return filters.To[client.JobFilter](cmd) }

// filterArguments returns the flags that select the same deliveries as f, except for the status. Each flag has a
// leading space.
func filterArguments(f client.JobFilter) string {
	var line strings.Builder
	for filter, value := range filters.Read(f).Given() {
		switch text := filters.Format(value, ","); {
		case value == true && filter.Is("negatable"): // the default
		case value == false && filter.Is("negatable"):
			line.WriteString(" --no-" + filter.Flag)
		case filter.IsRepeated():
			for _, one := range value.([]string) {
				line.WriteString(" " + shell.Flag("--"+filter.Flag, one))
			}
		default:
			line.WriteString(" " + shell.Flag("--"+filter.Flag, text))
		}
	}
	if f.All != nil && *f.All {
		line.WriteString(" --all")
	}
	return line.String()
}

// writeSearched reports how much a search has covered. searched is nil if there was no search.
func writeSearched(w io.Writer, searched *client.Searched) {
	if searched == nil {
		return
	}
	fmt.Fprintf(w, "Searched %d messages.\n", searched.Messages)
	if searched.Failure != nil {
		fmt.Fprintf(w, "The expression failed on %d of them. First error: %s\n", searched.Failed, *searched.Failure)
	}
	writeUnsearched(w, searched.Unsearched, searched.UnsearchedDetail)
}

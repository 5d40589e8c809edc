package sheets

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/inboxd/inboxd/providers"
)

// showEventList prints what an operator must know about a provider's list of past events.
func showEventList(w io.Writer, e *providers.EventFacts) {
	if e == nil {
		return
	}
	fmt.Fprintln(w, "\nList of past events, for inboxd gaps check")
	fmt.Fprintf(w, "  API key\t%s\n  least right\t%s\n", e.Key, e.Right)
	for _, config := range e.Config {
		about := config.About
		if !config.Required {
			about += " (optional)"
		}
		fmt.Fprintf(w, "  API config %s\t%s\n", config.Name, about)
	}
	fmt.Fprintf(w, "  key is sent to\t%s\n", strings.Join(e.Hosts, " or "))
	fmt.Fprintf(w, "  lists\t%s of the last %s\n", e.Sees, listReach(e.Back))
	fmt.Fprintf(w, "  if nothing is missing\t%s\n", e.Proves)
}

// listReach formats how far back a list goes, in days if they are whole.
func listReach(back time.Duration) string {
	const day = 24 * time.Hour
	if back%day != 0 || back == day {
		return back.String()
	}
	return fmt.Sprintf("%d days", back/day)
}

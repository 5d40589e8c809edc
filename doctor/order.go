package doctor

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// orderBreaks reports the messages that a handler got after newer ones, because they were passed or quarantined. The
// operator may have reason to leave it at that, so it is a note.
func (v *verdict) orderBreaks(h *inbox.Handler, b tally.OrderBreaks) {
	if b.Count == 0 {
		return
	}
	numbers := make([]string, len(b.Resend))
	for i, message := range b.Resend {
		numbers[i] = inbox.FormatMessage(message)
	}
	effect := "They had been rejected or quarantined, and may have overwritten a newer state. If the handler can take " +
		"repeats, send the newer messages again. inboxd doesn't do that by itself."
	if b.More {
		effect += " They are too many for one command, so this finding then shows the next."
	}
	v.report(severityNote, "order_broken", fmt.Sprintf(
		"The handler %s has accepted %s after newer ones of the same object, most recently message %s", h.Name,
		formatCount(inbox.Count{N: b.Count}, "message", "messages"), inbox.FormatMessage(b.Latest)), effect,
	).addActions(inbox.FindingAction{
		Label: "Send the newer ones again", Operation: "CreateJob", Method: http.MethodPost, Path: "/jobs",
		Body:    object{"action": "replay", "filter": object{"handler": h.Name, "status": inbox.Done, "messages": numbers}},
		Command: "inboxd replay --handler " + h.Name + " --status DONE --messages " + strings.Join(numbers, ","),
	})
}

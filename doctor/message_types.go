package doctor

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/typelist"
)

// doubtfulTypes reports the types of a handler that probably match nothing. One that may be a real type gets a note.
func (v *verdict) doubtfulTypes(h *inbox.Handler) {
	for _, text := range h.MessageTypes {
		problem, severity := typelist.Problem(text), severityNote
		if problem == "" {
			continue
		}
		if typelist.IsPadded(text) || typelist.IsList(text) {
			severity = severityWarning
		}
		v.advise(severity, "handler_type_doubtful", fmt.Sprintf("The type %q of the handler %s %s", text, h.Name, problem),
			"It is matched as one type, so the handler may miss messages. Give all its types again. If the type is right, "+
				"write ? for each space or separator in it.",
		).addCommand("inboxd handlers change " + h.Name + " --type TYPE,TYPE")
	}
}

// failingTypes returns sentences that name the types on which a handler fails, with a space before them, or "".
func failingTypes(h *inbox.Handler, types []string) string {
	const shown = 5
	if len(types) == 0 || types[0] == "" {
		return ""
	}
	var names []string
	for _, messageType := range types[:min(len(types), shown)] {
		names = append(names, strconv.Quote(messageType))
	}
	filter := "message_type != " + names[0]
	if h.Expression != "" {
		filter = "(" + h.Expression + ") && " + filter
	}
	if len(types) > shown {
		names = append(names, "and others")
	}
	return fmt.Sprintf(" These types fail: %s. If the handler doesn't need a type, filter it out: "+
		"inboxd handlers change %s --expression %s", strings.Join(names, ", "), h.Name, ShellWord(filter))
}

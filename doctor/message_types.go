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

// failingTypes returns a sentence that names the types on which a handler fails, with a space before it, or "".
func failingTypes(types []string) string {
	const shown = 5
	if len(types) == 0 || types[0] == "" {
		return ""
	}
	var names []string
	for _, messageType := range types[:min(len(types), shown)] {
		names = append(names, strconv.Quote(messageType))
	}
	if len(types) > shown {
		names = append(names, "and others")
	}
	return " These types fail: " + strings.Join(names, ", ") + "."
}

// filterAdvice is like failingTypes, for the command that filters out the unwanted types which the handler still gets.
func filterAdvice(h *inbox.Handler, unwanted []string) string {
	var conditions []string
	for _, messageType := range unwanted {
		condition := "message_type != " + strconv.Quote(messageType)
		if messageType != "" && !strings.Contains(h.Expression, condition) {
			conditions = append(conditions, condition)
		}
	}
	if len(conditions) == 0 {
		return ""
	}
	filter := strings.Join(conditions, " && ")
	if h.Expression != "" {
		filter = "(" + h.Expression + ") && " + filter
	}
	return " If the handler doesn't need a type, filter it out: inboxd handlers change " + h.Name + " --expression " +
		ShellWord(filter)
}

package doctor

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// doubtfulTypes reports the types of a handler that probably match nothing. One that may be a real type gets a note.
func (v *verdict) doubtfulTypes(h *inbox.Handler) {
	for _, text := range h.MessageTypes {
		problem := messagetype.Problem(text)
		severity := severityNote
		if problem == "" {
			continue
		}
		if messagetype.IsPadded(text) || messagetype.IsList(text) {
			severity = severityWarning
		}
		v.advise(severity, "handler_type_doubtful", fmt.Sprintf("The type %q of the handler %s %s", text, h.Name, problem),
			"It is matched as one type, so the handler may miss messages. Give all its types again. If the type is right, "+
				"write ? for each space or separator in it.",
		).addCommand("inboxd handlers change " + h.Name + " --type TYPE,TYPE")
	}

	for _, problem := range h.OutdatedWarnings() {
		severity, effect := severityNote, "Its alerts still arrive."
		if setting := h.OutdatedSetting(); setting != "types" && setting != "expression" {
			severity, effect = severityWarning, "Until then, its alerts may be wrong or fail."
		}
		v.advise(severity, "handler_type_doubtful", problem, effect)
	}
}

// misspelledTypes notes the types that nearly equal a received one. If another handler takes that one, its messages
// aren't unrouted, so nothing else shows the mistake. It reads messages, and so is no part of a handler's health.
func (e *examination) misspelledTypes(
	ctx context.Context, store Store, within *inbox.Reach, sources []*inbox.Source, handlers []*inbox.Handler,
) {
	found, err := browse.MisspelledTypes(ctx, store.Pool(), within, sources, handlers...)
	if err != nil {
		e.checkFailed("the latest messages", err)
	}
	for _, m := range found {
		e.report(severityNote, "handler_type_doubtful", m.Problem(),
			"The handler doesn't get those messages. If it needs them, add that type. You can then replay the stored "+
				"ones to it.", m.Command()).Handler = m.Handler.Name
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

// unwantedHint is like failingTypes, for a sentence that leads from an alert to the finding of rejectedTypes.
func unwantedHint(types tally.Types) string {
	if !slices.ContainsFunc(types.Unwanted, func(t string) bool { return t != "" }) {
		return ""
	}
	return " If it doesn't need a type that it always rejects, its note about rejected types says how to stop that."
}

// rejectedTypes offers to stop sending the types that a handler never accepts. Its commands drop events, and the app
// may just have a bug. So they are a note of their own, without a button, and no step of the finding about failures.
func (v *verdict) rejectedTypes(h *inbox.Handler, types tally.Types, sources []*inbox.Source) {
	unwanted := slices.DeleteFunc(slices.Clone(types.Unwanted), func(t string) bool { return t == "" })
	if len(unwanted) == 0 {
		return
	}
	slices.Sort(unwanted) // otherwise the commands would change with the counts of failures
	list := quotedList(unwanted)
	f := v.advise(severityNote, "types_rejected",
		"The handler "+h.Name+" accepts other messages, but has rejected all of these types: "+list,
		"If it needs them, fix it and retry. Otherwise run these commands. They stop the types from being sent to "+
			"it or reported as unrouted, and discard their unfinished deliveries.")
	for _, s := range sources {
		globs := slices.Clone(s.IgnoreUnrouted)
		for _, messageType := range unwanted {
			if slices.Contains(types.Sources, s.ID) && !s.IgnoresUnrouted(messageType) {
				globs = append(globs, literalGlob.Replace(messageType))
			}
		}
		if len(globs) > len(s.IgnoreUnrouted) && len(globs) <= maxIgnoredTypes {
			f.addCommand(ignoreUnrouted(s.Name, globs).Command)
		}
	}
	if filter := withoutTypes(h, unwanted); filter != h.Expression {
		f.addCommand("inboxd handlers change " + h.Name + " --expression " + ShellWord(filter))
	}
	f.addCommand("inboxd deliveries discard --handler " + h.Name + " --waiting --expression " +
		ShellWord("message_type in ["+list+"]") + " --reason 'the handler does not need this type'")
}

// withoutTypes returns the handler's expression, with a condition against those of the types that it still gets.
func withoutTypes(h *inbox.Handler, types []string) string {
	types = slices.DeleteFunc(slices.Clone(types), func(t string) bool {
		subscribes := slices.ContainsFunc(h.MessageTypes, func(glob string) bool { return inbox.Match(glob, t) })
		return !subscribes || excludes(h.Expression, t)
	})
	if len(types) == 0 {
		return h.Expression
	}
	filter := "!(message_type in [" + quotedList(types) + "])"
	if h.Expression != "" {
		filter = "(" + h.Expression + ") && " + filter
	}
	return filter
}

var exclusion = regexp.MustCompile(`!\(message_type in \[.*?\]\)`)

// excludes reports whether an expression has a condition of withoutTypes against the type.
func excludes(expression, messageType string) bool {
	return slices.ContainsFunc(exclusion.FindAllString(expression, -1), func(condition string) bool {
		return strings.Contains(condition, strconv.Quote(messageType))
	})
}

func quotedList(texts []string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = strconv.Quote(text)
	}
	return strings.Join(quoted, ", ")
}

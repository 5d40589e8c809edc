package doctor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	maxShownHandlers = 5
	maxShownTypes    = 5
	maxIgnoredTypes  = 1000 // the maximum length of a source's ignore_unrouted
)

// unrouted reports messages that reached no handler. Types that a handler subscribes to now get one finding, and all
// other types get another.
func (v *verdict) unrouted(s *inbox.Source, types []inbox.UnroutedType, handlers []*inbox.Handler) {
	var wanted, unwanted []inbox.UnroutedType
	for _, u := range types {
		// A message that arrived after the handler's last change was filtered out by the current expression, so a
		// replay would filter it out again.
		wants := func(h *inbox.Handler) bool {
			return h.Subscribes(s.Name, u.Type) && (h.Expression == "" || u.Oldest.Before(h.UpdatedAt))
		}
		switch {
		case s.IgnoresUnrouted(u.Type):
		case slices.ContainsFunc(handlers, wants):
			wanted = append(wanted, u)
		default:
			unwanted = append(unwanted, u)
		}
	}
	if len(wanted) > 0 {
		v.unroutedEarlier(s, wanted, handlers)
	}
	if len(unwanted) > 0 {
		v.unroutedStill(s, unwanted, handlers)
	}
}

// unroutedEarlier reports messages that a replay may deliver.
func (v *verdict) unroutedEarlier(s *inbox.Source, types []inbox.UnroutedType, handlers []*inbox.Handler) {
	f := v.report(severityWarning, inbox.FindingUnrouted, unroutedProblem(s, types),
		"A handler subscribes to these types now, but the messages arrived before it subscribed. "+
			"Replay them to deliver them.")
	f.counts(countUnrouted(types)).inShort(f.Problem, "A handler may want them now. Replay them, or ignore these types.")
	if filtering := filteringHandlers(s, handlers, types...); len(filtering) > 0 {
		// The handler's last change may have been to another setting.
		f.Effect = "A handler's expression has left the messages out, or they arrived before the handler subscribed. " +
			"A replay delivers those that it selects now. " + ignoreIfIntended
		v.nameFiltering(filtering)
	}
	f.addActions(deliverUnrouted(s.Name)).orIgnore(s, types)
}

// unroutedStill reports messages that no handler would get now either.
func (v *verdict) unroutedStill(s *inbox.Source, types []inbox.UnroutedType, handlers []*inbox.Handler) {
	f := v.report(severityWarning, inbox.FindingUnrouted, unroutedProblem(s, types), "")
	f.counts(countUnrouted(types))
	filtering := filteringHandlers(s, handlers, types...)
	unsubscribed := func(u inbox.UnroutedType) bool { return len(filteringHandlers(s, filtering, u)) == 0 }
	name := v.nameFiltering(filtering)
	command := createHandler(s.Name)
	commandRisk := safe
	f.needs(inbox.NeedsHandler)
	switch {
	case len(filtering) == 0:
		f.Effect = "No handler subscribes to these messages. " +
			"Create a handler and replay them, or ignore these types if they need no handler."
	case slices.ContainsFunc(types, unsubscribed):
		f.Effect = "A handler's expression has left some of them out, and no handler subscribes to the others. " +
			ignoreIfIntended + " Otherwise change or create a handler, and replay them."
		f.inShort(f.Problem, "Change or create a handler and replay them, or ignore these types.")
	default:
		f.Effect = "A handler's expression has left these messages out. " + ignoreIfIntended +
			" Otherwise correct the expression, and replay them."
		command = "inboxd handlers change " + name + " --expression EXPRESSION"
		f.inShort(f.Problem, "A handler's expression has left them out. Correct it and replay them, or ignore these types.")
		commandRisk = needsReader // the source's team may not see that handler
		f.Needs = ""
	}
	f.addRiskyCommand(commandRisk, command).addCommand(deliverUnrouted(s.Name).Command).orIgnore(s, types)
}

const ignoreIfIntended = "If they need no handler, ignore these types. That only ends this warning: " +
	"handlers still get the messages that they select."

// filteringHandlers returns the handlers that have an expression, and subscribe to any of the types.
func filteringHandlers(s *inbox.Source, all []*inbox.Handler, types ...inbox.UnroutedType) (found []*inbox.Handler) {
	for _, h := range all {
		subscribes := func(u inbox.UnroutedType) bool { return h.Subscribes(s.Name, u.Type) }
		if h.Expression != "" && slices.ContainsFunc(types, subscribes) {
			found = append(found, h)
		}
	}
	return found
}

// nameFiltering lets the latest finding name those of the handlers that the caller may see. It returns the word for
// the handler in a command.
func (v *verdict) nameFiltering(handlers []*inbox.Handler) string {
	var names []string
	for _, h := range handlers {
		if v.within.Handler(h.ID) {
			names = append(names, h.Name)
		}
	}
	if len(names) == 1 {
		v.addForCaller(" The expression belongs to the handler " + names[0] + ".")
		return names[0]
	}
	if len(names) > maxShownHandlers {
		names = append(names[:maxShownHandlers], "and others")
	}
	if len(names) > 0 {
		v.addForCaller(" The expressions belong to the handlers " + strings.Join(names, ", ") + ".")
	}
	return "HANDLER"
}

func countUnrouted(types []inbox.UnroutedType) (sum inbox.Count) {
	for _, u := range types {
		sum = sum.Add(u.Count)
	}
	return sum
}

func unroutedProblem(s *inbox.Source, types []inbox.UnroutedType) string {
	var named []string
	for _, u := range types {
		if len(named) < maxShownTypes {
			name := "without a type"
			if u.Type != "" {
				name = fmt.Sprintf("%.80q", u.Type)
			}
			named = append(named, strconv.FormatInt(u.Count.N, 10)+" "+name)
		}
	}
	if more := len(types) - len(named); more > 0 {
		named = append(named, "and "+formatCount(inbox.Count{N: int64(more)}, "more type", "more types"))
	}
	return fmt.Sprintf("%s of the source %s reached no handler: %s",
		formatCount(countUnrouted(types), "message", "messages"), s.Name, strings.Join(named, ", "))
}

// literalGlob escapes a message type, so that it matches only itself when it is used as a glob.
var literalGlob = strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`)

// orIgnore adds an action that appends the types to the source's ignore_unrouted, unless the list would get too long.
func (f finding) orIgnore(s *inbox.Source, types []inbox.UnroutedType) {
	globs := slices.Clone(s.IgnoreUnrouted)
	for _, u := range types {
		globs = append(globs, literalGlob.Replace(u.Type))
	}
	if len(globs) <= maxIgnoredTypes {
		f.addAlternative(ignoreUnrouted(s.Name, globs))
	}
}

// unroutedUnmeasured reports that the leader can't count unrouted messages. reason is "" if it can.
func (v *verdict) unroutedUnmeasured(s *inbox.Source, reason string) {
	if reason != "" {
		v.report(severityWarning, "unrouted_unmeasured",
			"The leader can't count the unrouted messages of the source "+s.Name+
				", because a database query failed: "+reason,
			"Messages that reach no handler may go unnoticed. The leader tries again every few seconds.",
		).addCommand("inboxd messages list --status UNROUTED --source " + s.Name)
	}
}

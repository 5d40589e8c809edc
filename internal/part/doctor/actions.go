package doctor

import (
	"net/http"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// finding wraps an inbox.Finding with methods that add the steps to fix it, in order.
type finding struct {
	*inbox.Finding
	*brief
}

// addCommand adds a step that is only a shell command, without a button, because it needs the operator's input.
func (f finding) addCommand(command string) finding {
	f.Commands = append(f.Commands, command)
	return f
}

// addActions adds steps that are available both as a shell command and as a button.
func (f finding) addActions(actions ...inbox.FindingAction) finding {
	for _, a := range actions {
		f.addAlternative(a).addCommand(a.Command)
	}
	return f
}

// addRiskyCommand is like addCommand, for a step that can do harm if it is pasted from a notice.
func (f finding) addRiskyCommand(r risk, command string) finding {
	f.setRisk(command, r)
	return f.addCommand(command)
}

// addRiskyAction is like addRiskyCommand, for a step that has a button too.
func (f finding) addRiskyAction(r risk, a inbox.FindingAction) finding {
	return f.addAlternative(a).addRiskyCommand(r, a.Command)
}

// addAlternative adds a button that is an alternative to the steps.
func (f finding) addAlternative(a inbox.FindingAction) finding {
	f.Actions = append(f.Actions, a)
	return f
}

// addOther adds a command that is no step, with the occasion for it.
func (f finding) addOther(purpose, command string) finding {
	if !slices.Contains(f.Commands, command) {
		f.OtherCommands = append(f.OtherCommands, inbox.OtherCommand{Purpose: purpose, Command: command})
	}
	return f
}

// counts sets the finding's main number.
func (f finding) counts(n inbox.Count) finding {
	f.Count = n
	return f
}

// needs says what the finding's steps need from a person.
func (f finding) needs(need inbox.Need) finding {
	f.Needs = need
	return f
}

// addSteps adds the commands that may end a source's refusals.
func (f finding) addSteps(source string, commands ...string) {
	f.Commands = append(f.Commands, commands...)
	if slices.Contains(commands, inbox.AddSecretCommand(source)) {
		f.needs(inbox.NeedsSecret)
	}
}

type object = map[string]any

func ping(handler string) inbox.FindingAction {
	return inbox.FindingAction{
		Label: "Ping", Operation: "PingHandler", Method: http.MethodPost, Path: "/handlers/" + handler + "/ping",
		Command: "inboxd handlers ping " + handler,
	}
}

// addRetry adds the step that retries a handler's deliveries.
func (f finding) addRetry(h *inbox.Handler) finding {
	return f.addRiskyAction(riskOfRetry(h), retryAll(h.Name))
}

// riskOfRetry depends on the handler, because a retry also sends the deliveries that were parked as late.
// Late events can overwrite newer states.
func riskOfRetry(h *inbox.Handler) risk {
	if h.Late == inbox.LateHold {
		return needsReader
	}
	return safe
}

func retryAll(handler string) inbox.FindingAction {
	return inbox.FindingAction{
		Label: "Retry all", Operation: "CreateJob", Method: http.MethodPost, Path: "/jobs",
		Body:    object{"action": "retry", "filter": object{"handler": handler, "failed": true}},
		Command: "inboxd replay --failed --handler " + handler,
	}
}

func resume(handler string) inbox.FindingAction {
	return inbox.FindingAction{
		Label: "Resume", Operation: "ResumeHandler", Method: http.MethodPost, Path: "/handlers/" + handler + "/resume",
		Command: "inboxd handlers resume " + handler,
	}
}

func enable(source string) inbox.FindingAction {
	return changeSource("Enable", source, object{"enabled": true}, "--enabled")
}

func ignoreUnrouted(source string, globs []string) inbox.FindingAction {
	flags := make([]string, len(globs))
	for i, glob := range globs {
		flags[i] = "--ignore-unrouted=" + ShellWord(glob)
	}
	return changeSource("Ignore these types", source, object{"ignore_unrouted": globs}, strings.Join(flags, " "))
}

func changeSource(label, source string, body object, flags string) inbox.FindingAction {
	return inbox.FindingAction{
		Label: label, Operation: "ChangeSource", Method: http.MethodPatch, Path: "/sources/" + source, Body: body,
		Command: "inboxd sources change " + source + " " + flags,
	}
}

func deliverUnrouted(source string) inbox.FindingAction {
	return inbox.FindingAction{
		Label: "Deliver them", Operation: "CreateJob", Method: http.MethodPost, Path: "/jobs",
		Body:    object{"action": "replay", "filter": object{"source": source, "status": inbox.Unrouted}},
		Command: "inboxd replay --status UNROUTED --source " + source,
	}
}

// verifyAgain verifies a source's quarantined requests again. If held is true, it selects only queue messages.
func verifyAgain(source string, held bool) inbox.FindingAction {
	filter := object{"source": source}
	flags := "--source " + source
	if held {
		filter["held"] = true
		flags = "--held " + flags
	}
	return inbox.FindingAction{
		Label: "Verify again", Operation: "VerifyQuarantine", Method: http.MethodPost, Path: "/quarantine/verify",
		Body: object{"filter": filter, "limit": 500}, Command: "inboxd quarantine verify " + flags,
	}
}

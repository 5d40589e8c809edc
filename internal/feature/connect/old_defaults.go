package connect

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// An upgrade changes no stored source or handler. This file has the finding about those that lack today's defaults.

// OldDefaults is the kind of that finding.
const OldDefaults = "old_defaults"

// difference is a default that a stored source or handler lacks.
type difference struct {
	setting string
	cost    string   // of doing without it
	flags   []string // they adopt it
	command string   // adopts it, if no flag does
	// onlyWhen has the conditions under which the change does no harm. It is empty if inboxd knows that they hold.
	onlyWhen  []string
	readFirst string // the command that shows the notes which a condition refers to
	// serious makes the finding a warning. That changes the exit status of doctor, so it needs a forged or stale event.
	serious bool
	inSheet bool // setting is a key of the source's sheet settings
}

// key is what an acceptance is stored under. Release 0.4.7 had a finding of that kind for each setting, and
// the acceptances that it has stored stay valid.
func (d difference) key() string { return "no_" + d.setting }

// labels has the console's label for each setting. The others are names that an operator types.
var labels = map[string]string{
	"body_form": "Items of a batch", "breaker_failures": "Breaker threshold", "check_answer": "Check the answer",
	"keep_answers": "Stored responses", "ordering": "Ordering", "pass_after": "Pass after",
	"pass_rejected": "Pass rejected messages", "path_token": "Path token", "tenant_key": "Tenant key",
	"variant": "Variant",
}

func (d difference) label() string {
	if d.inSheet {
		return strconv.Quote(d.setting) + " in the sheet settings"
	}
	return strconv.Quote(cmp.Or(labels[d.setting], d.setting))
}

// oldObject is a source or a handler from before 0.5.0.
type oldObject struct {
	kind, name string // kind is inbox.KindSource or inbox.KindHandler
	subject    Subject
}

func (o oldObject) change(flags []string) string {
	return "inboxd " + o.kind + "s change " + o.name + " " + strings.Join(flags, " ")
}

// missing returns the finding without its texts.
func (o oldObject) missing() Missing {
	m := Missing{Severity: inbox.SeverityNote, Kind: OldDefaults, Subject: o.subject}
	if o.kind == inbox.KindSource {
		m.Source = o.name
	} else {
		m.Handler = o.name
	}
	return m
}

// finding describes the differences that aren't accepted, or all of them if they all are.
func (o oldObject) finding(all []difference, accepted Acceptances) Missing {
	m := o.missing()
	for _, d := range all {
		m.keys = append(m.keys, d.key())
	}
	shown := slices.DeleteFunc(slices.Clone(all), func(d difference) bool { return accepted.has(d.key(), o.subject) })
	isAccepted := len(shown) == 0
	if isAccepted {
		shown = all
	}

	var settings, sentences, safeFlags []string
	for _, d := range shown {
		settings = append(settings, d.label())
		sentences = append(sentences, d.cost)
		if d.serious {
			m.Severity = inbox.SeverityWarning
		}
		if len(d.onlyWhen) == 0 {
			safeFlags = appendNew(safeFlags, d.flags)
			continue
		}
		command := d.command
		if command == "" {
			command = o.change(d.flags)
		}
		sentences = append(sentences, "Change "+d.label()+" only when "+strings.Join(d.onlyWhen, ", and when ")+".")
		if d.readFirst != "" {
			m.OtherCommands = append(m.OtherCommands, inbox.OtherCommand{Purpose: "To read the notes", Command: d.readFirst})
		}
		purpose := "To change " + d.label() + ", only under the conditions above"
		m.OtherCommands = append(m.OtherCommands, inbox.OtherCommand{Purpose: purpose, Command: command})
	}
	if len(safeFlags) > 0 {
		m.Commands = []string{o.change(safeFlags)}
		sentences = append(sentences, "The first command is safe while this finding shows it.")
	}

	m.Problem = "The " + o.kind + " " + o.name + " is older than 0.5.0, and lacks today's defaults for " +
		strings.Join(settings, ", ") + "."
	m.Effect = strings.Join(append(sentences, changeTheFile), " ")
	if isAccepted {
		m.markAccepted()
	}
	return m
}

const changeTheFile = "If you apply a file that names such a setting, change the file too, or it undoes the change."

func appendNew(list, more []string) []string {
	for _, item := range more {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

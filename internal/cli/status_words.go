package cli

import (
	"cmp"
	"io"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A terminal shows statuses in the console's words. Pipes, files and JSON get the API's values, which scripts match.

// statusWords has the words that differ from the value in more than their case.
var statusWords = map[inbox.Status]string{inbox.ManualRequired: "parked", inbox.Failed: "failed, will retry"}

// StatusWord returns the console's word for a status.
func StatusWord(status string) string {
	return cmp.Or(statusWords[inbox.Status(status)], strings.ToLower(status))
}

// StatusNamer returns how a status is shown.
type StatusNamer func(status string) string

// StatusesFor returns how statuses are shown in the output w.
func StatusesFor(w io.Writer) StatusNamer {
	if IsTerminal(w) {
		return StatusWord
	}
	return func(status string) string { return status }
}

// StatusFlag reads a status, or several separated by commas. It accepts the words too.
var StatusFlag kong.MapperFunc = func(ctx *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := ctx.Scan.PopValueInto("status", &text); err != nil {
		return err
	}
	text = strings.ReplaceAll(text, statusWords[inbox.Failed], string(inbox.Failed))
	target.Set(reflect.New(target.Type().Elem()))
	target.Elem().SetString(filters.SpellStatuses(text))
	return nil
}

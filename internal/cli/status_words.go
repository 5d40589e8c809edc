package cli

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A terminal shows statuses in the console's words. Pipes, files and JSON get the API's values, which scripts match.

// statusWords has the words that differ from the value in more than their case.
var statusWords = map[inbox.Status]string{inbox.ManualRequired: "parked", inbox.Failed: "failed, will retry"}

var statusValue = regexp.MustCompile(`\b(` + strings.Join(Strings(inbox.Statuses()), "|") + `)\b`)

// InWords replaces the statuses in a text with their words.
func InWords(text string) string {
	return statusValue.ReplaceAllStringFunc(text, func(value string) string {
		return cmp.Or(statusWords[inbox.Status(value)], strings.ToLower(value))
	})
}

// TablesInWords applies InWords to the column STATUS of tab-separated tables. Other columns can contain a stranger's
// text, which must stay as it is. The first line with a tab after an empty line is a table's header.
func TablesInWords(tables string) string {
	lines := strings.Split(tables, "\n")
	inTable, column := false, -1
	for i, line := range lines {
		switch cells := strings.Split(line, "\t"); {
		case line == "":
			inTable = false
		case len(cells) == 1:
		case !inTable:
			inTable = true
			column = slices.Index(cells, "STATUS")
		case column >= 0 && column < len(cells):
			cells[column] = InWords(cells[column])
			lines[i] = strings.Join(cells, "\t")
		}
	}
	return strings.Join(lines, "\n")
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

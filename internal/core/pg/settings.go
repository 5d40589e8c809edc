package pg

import (
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// SettingColumns contains the SQL fragments for a table's settings.
type SettingColumns struct {
	Names   string // for SELECT and INSERT
	Values  string // for VALUES
	Changes string // for UPDATE
}

// ColumnsOf returns the SQL fragments for settings.
func ColumnsOf(settings []inbox.Setting) SettingColumns {
	var names, changes []string
	for _, s := range settings {
		names = append(names, s.Name)
		changes = append(changes, s.Name+" = @"+s.Name)
	}
	return SettingColumns{
		Names: strings.Join(names, ", "), Values: "@" + strings.Join(names, ", @"), Changes: strings.Join(changes, ", "),
	}
}

// Fields returns the scan targets for a row's settings, in column order.
func Fields(settings []inbox.Setting) []any {
	list := make([]any, len(settings))
	for i, s := range settings {
		list[i] = s.Field
	}
	return list
}

// SettingArgs returns the arguments for the fragments Values and Changes.
func SettingArgs(settings []inbox.Setting) pgx.StrictNamedArgs {
	args := make(pgx.StrictNamedArgs, len(settings))
	for _, s := range settings {
		args[s.Name] = s.Field
	}
	return args
}

// HasOrder is inbox.Handler.HasOrder for a handler h. The ordering is auto if both columns have the same value.
const HasOrder = `h.ordering IN ('key', h.auto_ordering)`

package cli

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/envfile"
)

// SettingsFile is the file of --env-file. It is zero if there is none.
type SettingsFile struct {
	Path  string
	Lines envfile.File
}

// where returns the place in which the file sets a variable, as the start of a warning, or "".
func (f SettingsFile) where(name, value string) string {
	if line := f.Lines.Line(name, value); line > 0 {
		return fmt.Sprintf("%s, line %d: ", f.Path, line)
	}
	return ""
}

var (
	comment       = regexp.MustCompile(`[ \t]#`)
	shellVariable = regexp.MustCompile(`\$\{\w+\}|(^|[/:])\$[A-Z_]+(/|$)`)
)

// WarnOfMistakes prints what is probably wrong with a command's settings, and keeps it for inboxd doctor. It quotes no
// value except a path, because others may be secrets.
func (c *IO) WarnOfMistakes(command *kong.Node) {
	for _, flag := range command.Flags {
		if len(flag.Envs) == 0 {
			continue
		}
		name := flag.Envs[0]
		value := strings.Join(StringValues(flag.Target), ",")
		about := fmt.Sprintf("%s--%s (%s) contains ", c.Settings.where(name, os.Getenv(name)), flag.Name, name)
		if comment.MatchString(value) {
			c.noteMistake(about + `" #". systemd and Docker keep a comment as part of the value, so put it on its ` +
				"own line." + createdBy(flag.Name, value))
		}
		if shellVariable.MatchString(value) && flag.Name != "database-password-command" {
			c.noteMistake(about + "a variable, and variables aren't expanded." + createdBy(flag.Name, value))
		}
	}
	if command.Name == "serve" {
		c.warnOfUnknownVariables(command)
	}
}

// createdBy names the file or folder that inboxd creates because of a setting, or returns "".
func createdBy(flag, value string) string {
	store, _ := blob.Open(value)
	folder, isFolder := store.(blob.Folder)
	switch {
	case flag == "secret-keys-file":
		return fmt.Sprintf(" The key is in the file %q, which is created if it is missing.", value)
	case isFolder && (flag == "spool" || flag == "archive"):
		return fmt.Sprintf(" The %s is the folder %q, which is created if it is missing.", flag, string(folder))
	}
	return ""
}

// otherVariables are read by other commands, which may share the server's file.
var otherVariables = []string{"url", "config-dir"}

// warnOfUnknownVariables checks only the file, because Kubernetes adds INBOXD_ variables to the environment.
func (c *IO) warnOfUnknownVariables(serve *kong.Node) {
	values := c.Settings.Lines.Values()
	for _, name := range slices.Sorted(maps.Keys(values)) {
		rest, isOwn := strings.CutPrefix(name, "INBOXD_")
		flag := strings.ToLower(strings.ReplaceAll(rest, "_", "-"))
		known := slices.Contains(envFlags, flag) || slices.Contains(otherVariables, flag) ||
			slices.ContainsFunc(serve.Flags, func(f *kong.Flag) bool { return slices.Contains(f.Envs, name) })
		if isOwn && !known {
			c.noteMistake(c.Settings.where(name, values[name]) + name + " is not a setting, so it has no effect. " +
				"inboxd help serve lists the settings.")
		}
	}
}

func (c *IO) noteMistake(text string) {
	c.Mistakes = append(c.Mistakes, text)
	fmt.Fprintln(c.Err, "warning:", text)
}

// neverEmptySettings are the texts and lists without which serve doesn't start.
var neverEmptySettings = []string{"listen", "admin-listen", "roles"}

// ignoreEmptyVariables lets an empty variable count as unset, unless the setting can be empty.
func ignoreEmptyVariables(command *kong.Node) {
	for _, flag := range command.Flags {
		kind := flag.Target.Kind()
		canBeEmpty := (kind == reflect.String || kind == reflect.Slice) && flag.Enum == "" &&
			(command.Name != "serve" || !slices.Contains(neverEmptySettings, flag.Name))
		if !canBeEmpty {
			flag.Tag.Envs = slices.DeleteFunc(slices.Clone(flag.Tag.Envs), func(name string) bool {
				value, set := os.LookupEnv(name)
				return set && value == ""
			})
		}
	}
}

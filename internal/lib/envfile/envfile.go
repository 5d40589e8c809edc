// Package envfile reads and edits files of variables, with the syntax of EnvironmentFile in systemd.exec(5). It also
// accepts "export" before a name. It refuses the mistakes that systemd would skip or misread.
package envfile

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

const (
	quoted   = `'([^']*)'[ \t]*|"((?:[^"\\]|\\.)*)"[ \t]*`
	unquoted = `(?:[^\s'"\\]|\\.)(?:[ \t]*(?:[^\s\\]|\\.))*` // after its first character, quotes are literal
)

var (
	// line matches an empty line, a comment or an assignment, whose value can go on over several lines.
	line = regexp.MustCompile(`(?s)^[ \t]*(?:[#;][^\n]*|(?:export[ \t]+)?(?P<name>[A-Za-z_]\w*)[ \t]*=[ \t]*` +
		`(?P<quoted>(?:` + quoted + `)*)(?P<rest>` + unquoted + `)?)?[ \t]*\n`)
	quotedPart   = regexp.MustCompile(`(?s)` + quoted)
	escape       = regexp.MustCompile(`\\(?:\n|(.))`)
	quotedEscape = regexp.MustCompile("\\\\(?:\n|([\"\\\\`$]))")
	special      = regexp.MustCompile("[\"\\\\`$]")
	plain        = regexp.MustCompile(`^[\w.,:/@%+=-]*$`)
)

// File is the lines of a file. The zero value is an empty file.
type File []entry

type entry struct{ text, name, value string } // name is "" for a comment

// Parse reads a file's text. An error names the line but doesn't quote it, because it may have a secret.
func Parse(text string) (f File, _ error) {
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	for number := 1; text != ""; {
		match := line.FindStringSubmatch(text)
		if match == nil {
			return nil, fmt.Errorf("line %d isn't NAME=VALUE, or lacks a closing quotation mark", number)
		}
		e := entry{text: match[0], name: match[line.SubexpIndex("name")]}
		rest := match[line.SubexpIndex("rest")]
		for _, part := range quotedPart.FindAllStringSubmatch(match[line.SubexpIndex("quoted")], -1) {
			if strings.HasPrefix(rest, "#") {
				return nil, fmt.Errorf("line %d ends in a comment, which systemd adds to the value; give it its own line", number)
			}
			e.value += part[1] + quotedEscape.ReplaceAllString(part[2], "$1")
		}
		e.value += escape.ReplaceAllString(rest, "$1")
		f = append(f, e)
		text = text[len(e.text):]
		number += strings.Count(e.text, "\n")
	}
	return f, nil
}

// Values returns the variables. Of two assignments, the later one counts.
func (f File) Values() map[string]string {
	values := make(map[string]string)
	for _, e := range f {
		values[e.name] = e.value
	}
	delete(values, "")
	return values
}

// Line returns the number of the line that sets a variable to this value, or 0.
func (f File) Line(name, value string) (found int) {
	number := 1
	for _, e := range f {
		if e.name == name && e.value == value {
			found = number
		}
		number += strings.Count(e.text, "\n")
	}
	return found
}

// With returns the text of the file with these values, and the names that have changed. All other lines stay. systemd
// and sh read the new lines alike.
func (f File) With(values map[string]string) (text string, changed []string) {
	before := f.Values()
	lines := make([]string, len(f))
	last := make(map[string]int)
	for i, e := range f {
		lines[i] = e.text
		last[e.name] = i
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		value := values[name]
		if value == before[name] {
			continue
		}
		changed = append(changed, name)
		if !plain.MatchString(value) {
			value = `"` + special.ReplaceAllString(value, `\$0`) + `"`
		}
		if i, ok := last[name]; ok {
			start, _, _ := strings.Cut(lines[i], "=")
			lines[i] = start + "=" + value + "\n"
		} else {
			lines = append(lines, name+"="+value+"\n")
		}
	}
	return strings.Join(lines, ""), changed
}

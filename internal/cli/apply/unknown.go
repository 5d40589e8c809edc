package apply

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/inbox"
)

// inboxd validate knows neither the server's secrets nor the variables that are unset. It must not refuse a file that
// is right with some values of those, and should find the mistakes that don't depend on them.

// standIn begins the text that replaces an unset variable. It is valid in a name, a host and a path.
const standIn = "unset0"

// unsetVariables has the stand-in of each unset variable that a file has used.
type unsetVariables map[string]string

func (u unsetVariables) getenv(name string) string {
	if value := os.Getenv(name); strings.TrimSpace(value) != "" {
		return value
	}
	if u[name] == "" {
		u[name] = fmt.Sprint(standIn, len(u), "x")
	}
	return u[name]
}

// restore writes the variables in a line of the output as the file has them.
func (u unsetVariables) restore(line string) string {
	for name, text := range u {
		line = strings.ReplaceAll(line, text, "${"+name+"}")
	}
	return line
}

// secretField matches the paths within an entry where *** can stand for a secret.
var secretField = regexp.MustCompile(`^(secrets\[\d+\]|access\.(path_token|password)|credentials\.(bearer|` +
	`headers\[\d+\]\.value|basic\.password|oauth2\.(client_secret|ca|params\..*)|tls\..*))$`)

// decidingFields change the rules for the other fields of their entry.
var decidingFields = []string{
	"provider", "variant", "mock", "settings", "queue", "access", "credentials", "api_config", "message_days",
	"outcome_days", "key_days", "pull", "as_provider", "ordering", "when_parked", "pass_rejected", "backoff_base",
	"message_types",
}

// uncertainEntry is an entry of the request, which is edited until its unknown values are out of the way.
type uncertainEntry struct {
	text     *json.RawMessage
	isSource bool
	fields   map[string]any
	unknown  []string // the paths of the values that have a stand-in
	setAside []string // the fields that were removed or replaced because of those
}

// unknownValues has the entries by their paths.
type unknownValues map[string]*uncertainEntry

// newUnknownValues replaces the unknown secrets in the file's request, and notes its other unknown values.
func newUnknownValues(f *configuration) unknownValues {
	all := make(unknownValues)
	for kind, entries := range map[string][]json.RawMessage{"sources": f.request.Sources, "handlers": f.request.Handlers} {
		for i := range entries {
			e := &uncertainEntry{text: &entries[i], isSource: kind == "sources"}
			decoder := json.NewDecoder(strings.NewReader(string(entries[i])))
			decoder.UseNumber()
			if decoder.Decode(&e.fields) != nil || e.fields == nil {
				continue // the check reports it
			}
			e.scan("", e.fields)
			e.store()
			all[fmt.Sprintf("%s[%d]", kind, i)] = e
		}
	}
	return all
}

func (e *uncertainEntry) store() { *e.text, _ = json.Marshal(e.fields) } // they were decoded from JSON

// scan returns the value to check in place of the one at a path.
func (e *uncertainEntry) scan(path string, value any) any {
	switch value := value.(type) {
	case map[string]any:
		for name, member := range value {
			value[name] = e.scan(strings.TrimPrefix(path+"."+name, "."), member)
		}
	case []any:
		for i, item := range value {
			value[i] = e.scan(fmt.Sprintf("%s[%d]", path, i), item)
		}
	case string:
		isUnknown := strings.Contains(value, standIn)
		switch {
		case secretField.MatchString(path) && (isUnknown || inbox.Secret(value).Reference()):
			return masked
		case path == "api_key" && isUnknown:
			return "env:UNSET" // with ***, api_config wouldn't be checked
		case isUnknown:
			e.unknown = append(e.unknown, path)
		}
	}
	return value
}

// find returns the entry that a mistake or note is about, and the path within it.
func (u unknownValues) find(e client.FieldError) (entry *uncertainEntry, path string) {
	if m := entryPath.FindStringSubmatch(e.Field); m != nil {
		return u[m[1]], m[3]
	}
	return nil, ""
}

// affects reports whether a mistake or note is about an unknown value.
func (u unknownValues) affects(e client.FieldError) bool {
	entry, path := u.find(e)
	return entry != nil && slices.ContainsFunc(entry.unknown, func(unknown string) bool {
		return isWithin(path, unknown) || isWithin(unknown, path)
	})
}

func isWithin(path, parent string) bool {
	return path == parent || strings.HasPrefix(path, parent+".") || strings.HasPrefix(path, parent+"[")
}

// setAside edits the entries whose mistakes may come from unknown values, and reports whether there were any.
func (u unknownValues) setAside(mistakes []client.FieldError) bool {
	edited := make(map[*uncertainEntry]bool)
	for _, mistake := range mistakes {
		if at, ok := strings.CutSuffix(mistake.Field, ".type_in_url"); ok && !u.affects(mistake) {
			mistake.Field = at + ".url" // its unknown part may have {type}
		}
		entry, path := u.find(mistake)
		if entry == nil || edited[entry] || path == "name" {
			continue
		}

		field, _, _ := strings.Cut(strings.ReplaceAll(path, "[", "."), ".")
		switch {
		case entry.hasLostBasisOf(field):
			entry.giveUp()
		case u.affects(mistake):
			entry.remove(field)
		default:
			continue
		}
		entry.store()
		edited[entry] = true
	}
	return len(edited) > 0
}

// hasLostBasisOf reports whether the rules for a field depend on one that was set aside.
func (e *uncertainEntry) hasLostBasisOf(field string) bool {
	standsAlone := field == "expression" || field == "transform"
	return slices.ContainsFunc(e.setAside, func(aside string) bool {
		return aside == field || (!standsAlone && slices.Contains(decidingFields, aside))
	})
}

// remove lets a field have its default. A URL has none, and gets one that fits all other settings.
func (e *uncertainEntry) remove(field string) {
	e.setAside = append(e.setAside, field)
	delete(e.fields, field)
	if field == "url" {
		e.fields[field] = "https://" + standIn + ".invalid/{type}"
	}
}

// giveUp replaces the entry by a valid one, so that the others keep their paths and can refer to its name.
func (e *uncertainEntry) giveUp() {
	valid := map[string]any{"pull": true, "sources": []string{"*"}}
	if e.isSource { // Stripe's key allows all settings of a handler
		valid = map[string]any{"provider": "stripe", "secrets": []string{masked}}
	}
	valid["name"] = e.fields["name"]
	*e = uncertainEntry{text: e.text, fields: valid}
}

package apply

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/configfile"
)

// fileFields are the fields of the API's ApplyRequest that a file may have.
var fileFields = []string{"owner", "sources", "handlers"}

// configuration is a file or folder that was read. The server checks its entries.
type configuration struct {
	path     string
	document *configfile.Document
	request  client.ApplyRequest

	hasChosenOwner bool // the owner is from the file's field or from --owner
}

// fileError lists the mistakes in a configuration. The exit status is that of the refusal that it wraps.
type fileError struct {
	lines   []string
	refusal *client.Error
	isCheck bool // nothing was to be applied
}

func (e *fileError) Error() string {
	if e.isCheck {
		return "the configuration has mistakes:\n" + strings.Join(e.lines, "\n")
	}
	return "nothing was applied:\n" + strings.Join(e.lines, "\n")
}

func (e *fileError) Unwrap() error { return e.refusal }

// invalidFile is a refusal of a file that never reached the server.
func invalidFile() *client.Error {
	return &client.Error{Status: http.StatusUnprocessableEntity}
}

// readConfiguration reads a file or folder. If owner is empty, the file's field or name is the owner.
func readConfiguration(path, owner string, getenv func(string) string) (*configuration, error) {
	document, err := configfile.Read(path, os.Stdin, getenv)
	if err != nil {
		lines := strings.Split(err.Error(), "\n")
		for i, line := range lines {
			lines[i] = cli.Printable(line)
		}
		return nil, &fileError{lines: lines, refusal: invalidFile()}
	}
	f := &configuration{path: path, document: document}
	f.request.Expanded = expandedFields(document.Expansions)
	refusal := invalidFile()
	refusal.Errors = checkExpansions(document.Expansions)
	refuse := func(field, detail string) {
		refusal.Errors = append(refusal.Errors, client.FieldError{Field: field, Detail: detail})
	}
	lists := map[string]*[]json.RawMessage{"sources": &f.request.Sources, "handlers": &f.request.Handlers}
	types := fieldTypes(reflect.TypeFor[fileShape]())
	for _, name := range slices.Sorted(maps.Keys(document.Fields)) {
		items, isList := unquote(document.Fields[name], types[name]).([]any)
		text, _ := document.Fields[name].(string)
		switch {
		case name == "owner" && text == "":
			refuse(name, "must be text that is not empty")
		case name == "owner":
			f.request.Owner = text
		case lists[name] == nil:
			refuse(name, "is not a known field. A file has "+strings.Join(fileFields, ", "))
		case !isList:
			refuse(name, `must be a list. Begin each entry with "- name: NAME"`)
		default:
			*lists[name] = []json.RawMessage{} // the API tells an empty list from none
		}
		for _, item := range items {
			if list := lists[name]; list != nil {
				entry, _ := json.Marshal(item) // the document has JSON's types
				*list = append(*list, entry)
			}
		}
	}
	if refusal.Errors != nil {
		return nil, f.locate(refusal)
	}
	if document.Fields["sources"] == nil && document.Fields["handlers"] == nil {
		return nil, &fileError{lines: []string{path + ": there is neither sources nor handlers"}, refusal: refusal}
	}
	f.hasChosenOwner = owner != "" || f.request.Owner != ""
	f.request.Owner = cmp.Or(owner, f.request.Owner, defaultOwner(path))
	return f, nil
}

// defaultOwner is the same wherever a repository is checked out or a file is mounted. Other repositories may have a
// file of the same name, so it is not enough for --prune.
func defaultOwner(path string) string {
	if path == "-" {
		return "stdin"
	}
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	name := filepath.Base(path)
	return cmp.Or(strings.TrimSuffix(strings.TrimSuffix(name, ".yaml"), ".yml"), name)
}

// locate returns a refusal with the file and line of each mistake.
func (f *configuration) locate(refusal *client.Error) error {
	if refusal.Status == http.StatusRequestEntityTooLarge {
		line := f.path + ": the entries are too large for one request. Apply them in parts, each with its own owner"
		return &fileError{lines: []string{line}, refusal: refusal}
	}
	if len(refusal.Errors) == 0 {
		return refusal
	}
	mistakes := slices.Clone(refusal.Errors)
	slices.SortStableFunc(mistakes, func(a, b client.FieldError) int {
		first, _ := f.document.Locate(a.Field)
		second, _ := f.document.Locate(b.Field)
		return cmp.Or(cmp.Compare(first.File, second.File), cmp.Compare(first.Line, second.Line))
	})
	e := &fileError{refusal: refusal}
	for _, mistake := range mistakes {
		if meant := likelyField(mistake.Field); meant != "" {
			mistake.Detail = "is not a known field. " + meant
		}
		e.lines = append(e.lines, f.describe(mistake))
	}
	return e
}

var (
	entryPath = regexp.MustCompile(`^((source|handler)s\[\d+\])\.?(.*)$`)
	listIndex = regexp.MustCompile(`\[\d+\]`)
)

// describe returns a line such as "inboxd.yaml:12: handler books: timeout: must be …".
func (f *configuration) describe(e client.FieldError) string {
	var parts []string
	if at, ok := f.document.Locate(e.Field); ok {
		parts = append(parts, at.String())
	}
	field := e.Field
	if m := entryPath.FindStringSubmatch(field); m != nil {
		parts = append(parts, strings.TrimSpace(m[2]+" "+f.nameAt(m[2], m[1])))
		field = m[3]
	}
	if field != "" {
		parts = append(parts, field)
	}
	if e.SameAs != nil {
		if at, ok := f.document.Locate(*e.SameAs); ok {
			e.Detail = "is also the name of the entry at " + at.String()
		}
	}
	return cli.Printable(strings.Join(append(parts, strings.ReplaceAll(e.Detail, "\n", " ")), ": "))
}

// nameAt returns the name of the entry at a path, or "".
func (f *configuration) nameAt(kind, path string) string {
	var i int
	entries, _ := f.document.Fields[kind+"s"].([]any)
	if _, err := fmt.Sscanf(path, kind+"s[%d]", &i); err != nil || i >= len(entries) {
		return ""
	}
	fields, _ := entries[i].(map[string]any)
	name, _ := fields["name"].(string)
	return name
}

// fileShape has the types of a file's fields.
type fileShape struct {
	Owner    string              `json:"owner"`
	Sources  []client.NewSource  `json:"sources"`
	Handlers []client.NewHandler `json:"handlers"`
}

// fieldTypes returns the types of a struct's fields by their names in JSON.
func fieldTypes(t reflect.Type) map[string]reflect.Type {
	types := make(map[string]reflect.Type)
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		types[name] = field.Type
	}
	return types
}

// likelyField returns a question with the field that was probably meant, if the path ends in an unknown one.
func likelyField(path string) string {
	t := reflect.TypeFor[fileShape]()
	for name := range strings.SplitSeq(listIndex.ReplaceAllString(path, ""), ".") {
		for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct {
			return ""
		}
		types := fieldTypes(t)
		t = types[name]
		if t == nil {
			return strings.TrimSpace(cli.DidYouMean(name, slices.Sorted(maps.Keys(types))))
		}
	}
	return ""
}

// writeNotes prints what the user should know besides the diff.
func (f *configuration) writeNotes(w io.Writer, applied client.Applied) {
	for _, warning := range f.document.Warnings {
		fmt.Fprintf(w, "warning: %s\n", cli.Printable(warning))
	}
	for _, note := range applied.Notes {
		fmt.Fprintf(w, "note: %s\n", f.describe(note))
	}
	for _, missing := range applied.MissingSecrets {
		fmt.Fprintf(w, "warning: %s\n    %s\n", missingSecretsText(missing), missing.Command)
	}
}

func missingSecretsText(m client.MissingSecrets) string {
	effect := "accepts no messages"
	if m.Kind == client.ObjectHandler {
		effect = "is sent nothing"
	}
	return fmt.Sprintf("the %s %s %s until you enter its %s", m.Kind, m.Name, effect, strings.Join(m.Fields, " and "))
}

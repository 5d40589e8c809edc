package configfile_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"

	"github.com/inboxd/inboxd/internal/lib/configfile"
)

const sample = "# für alle\nitems:\n  - name: a\n    types: [\"x.*\"]\n  - name: b\n    rate: 0.5\n"

// read reads a file in an empty environment.
func read(path string, stdin io.Reader) (*configfile.Document, error) {
	return configfile.Read(path, stdin, func(string) string { return "" })
}

func asJSON(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestReadAsEditorsSave(t *testing.T) {
	crlf := strings.ReplaceAll(sample, "\n", "\r\n")
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(crlf)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"plain": sample, "byte order mark": "\ufeff" + sample, "CRLF": crlf, "UTF-16": utf16,
		"CR": strings.ReplaceAll(sample, "\n", "\r"), "no final line feed": strings.TrimSpace(sample),
		"empty document at the end": sample + "---\n", "no zero": strings.Replace(sample, "0.5", ".5", 1),
	} {
		d, err := read("-", strings.NewReader(text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		const want = `{"items":[{"name":"a","types":["x.*"]},{"name":"b","rate":0.5}]}`
		if got := asJSON(t, d.Fields); got != want {
			t.Errorf("%s: read %s, want %s", name, got, want)
		}
		for path, line := range map[string]int{"items[1].rate": 6, "items[1].absent[0]": 5, "items[0].types[0]": 4} {
			if at, _ := d.Locate(path); at.Line != line {
				t.Errorf("%s: %s is in line %d, want %d", name, path, at.Line, line)
			}
		}
	}
}

func TestReadAnchorsAndNumbers(t *testing.T) {
	d, err := read("-", strings.NewReader(
		"x-common: &c {a: 1, b: 2}\nitems:\n  - {b: 3, <<: *c}\n---\nitems: [0123, 1_000, no, True, '7', env:X]\n"))
	const want = `{"items":[{"a":1,"b":3},"0123","1_000","no",true,"7","env:X"]}`
	if err != nil || asJSON(t, d.Fields) != want {
		t.Errorf("read %s, %v, want %s", asJSON(t, d.Fields), err, want)
	}
}

func TestReadNamesTheCause(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"", "stdin: the file is empty"},
		{"# only a comment\n", "stdin: the file is empty"},
		{"- a\n", "stdin:1: the top level must be a mapping"},
		{"a:\n\t- b\n", "stdin:2: invalid YAML: the line is indented with a tab"},
		{"a:\n  - b: 1\n   c: hunter2\n", "stdin:3: invalid YAML"},
		{"a: 1\nb: [*]\n", "stdin:2: invalid YAML: * begins an alias"},
		{"a: 1\nb: *.hunter2\n", "stdin:2: invalid YAML: * begins an alias"},
		{"a:\n  b: 1\n  b: 2\n", `stdin:3: "b" is already set in line 2`},
		{"a:\n  b:\n", "stdin:2: a.b has no value"},
		{"a: 1\nb: “hunter2”\n", "stdin:2: b begins with “"},
		{"a: 1\nb: !hunter2 x\n", "stdin:2: b begins with !"},
		{"a:\n\u00a0 b: 1\n", "stdin:2: the line has a no-break space"},
		{"a: x\u200b\n", "stdin:1: a contains an invisible character"},
		{"a: 1\nb: f\xfcr\n", "stdin:2: the text is not UTF-8"},
		{"a\x00:\x00", "stdin:1: the text is not UTF-8"},
		{"a: x\n---\na: z\n", "stdin:3: a has another value in stdin:1"},
		{"a: 1\n<<<<<<< HEAD\nb: 2\n=======\n", "stdin:2: invalid YAML: the file has an unresolved merge conflict"},
		{"a: &a [*a]\n", "stdin:1: "},
		{"a: 1\nb: ! body.hunter2\n", "stdin:2: b begins with !"},
		{"a: [! 'hunter2']\n", "stdin:1: a[0] begins with !"},
		{"a: !\n  (hunter2)\n", "stdin:1: a begins with !"},
		{"a: ! [hunter2]\n", "stdin:1: a begins with !"},
		{"a:\n  ! b: hunter2\n", "stdin:2: the name of a field begins with !"},
		{"a: b == 'no #hunter2'\n", "stdin:1: a ends at #"},
		{"a:\n  - b\n    - hunter2\n", "stdin:2: a[0] continues on a line that begins with -"},
	} {
		_, err := read("-", strings.NewReader(c.text))
		if err == nil || !strings.HasPrefix(err.Error(), c.want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("Read(%q) = %v, want %s… without a value", c.text, err, c.want)
		}
	}
}

func TestReadWarnsOfAmbiguousText(t *testing.T) {
	for text, want := range map[string]string{
		"a: &hunter2 b\n":                           "stdin:1: a begins with &",
		"a: b #hunter2\n":                           "stdin:1: a ends at #",
		`a: "x.matches('\bhunter2')"`:               "stdin:1: a contains a control character",
		"a: b // hunter2\n  && c\n":                 "stdin:1: a has a // comment",
		"a: >\n  b // hunter2\n  && c\n":            "stdin:1: a has a // comment",
		"a: |\n  b // note\n  && c\n":               "",
		"a: >\n  b\n  && c // note\n":               "",
		"a: b\n  - c\nd: [e - f]\n":                 "",
		"a: &a b\nc: *a # it's a note\n":            "",
		"x-a: &a b\nc: bob's # note\nd: \"e\\n\"\n": "",
	} {
		d, err := read("-", strings.NewReader(text))
		got := strings.Join(d.Warnings, "\n")
		if err != nil || !strings.HasPrefix(got, want) || (want == "" && got != "") || strings.Contains(got, "hunter2") {
			t.Errorf("Read(%q) warns %q, %v, want %q… without a value", text, got, err, want)
		}
	}
}

func TestReadLimitsWhatAliasesExpandTo(t *testing.T) {
	long := strings.Repeat("x", 100_000)
	aliases := strings.Repeat("*a,", 2000)
	var fields strings.Builder
	for n := range 5000 {
		fmt.Fprintf(&fields, "f%d: 1,", n)
	}
	for name, text := range map[string]string{
		"text":    "x-a: &a " + long + "\nitems: [" + aliases + "]",
		"name":    "x-a: &a {? " + long + ": 1}\nitems: [" + aliases + "]",
		"path":    "x-a: &a 1\nitems: {? " + long + ": [" + aliases + "]}",
		"merges":  "x-a: &a {" + fields.String() + "}\nitems: {<<: [" + aliases + "]}",
		"mistake": "x-a: &a [" + strings.Repeat("~,", 400) + "]\nitems: [" + aliases + "]",
	} {
		_, err := read("-", strings.NewReader(text))
		if err == nil || len(err.Error()) > 20_000 ||
			(name != "mistake" && !strings.Contains(err.Error(), "aliases expand")) {
			t.Errorf("%s: Read = %.200v, want a short error about aliases", name, err)
		}
	}
	if _, err := read("-", strings.NewReader("a: "+strings.Repeat("x", 9<<20))); err != nil {
		t.Errorf("a large file without aliases: %v", err)
	}
}

func TestReadRefusesDeepNesting(t *testing.T) {
	for _, value := range []string{
		strings.Repeat("[", 190_000),
		strings.Repeat("{a: ", 50_000),
		"\n" + strings.Repeat("- ", 100_000) + "b",
		strings.Repeat("[", 9000) + strings.Repeat("]", 9000),
	} {
		_, err := read("-", strings.NewReader("a: "+value))
		if err == nil || (!strings.Contains(err.Error(), "max depth") && !strings.Contains(err.Error(), "too deeply")) {
			t.Errorf("Read(%.10q…) = %.200v, want an error about the depth", value, err)
		}
	}
}

func TestReadFolder(t *testing.T) {
	folder := t.TempDir()
	if _, err := read(folder, nil); err == nil {
		t.Error("a folder without files was read")
	}
	for name, text := range map[string]string{
		"a.yaml": "items: [a]", "sub/b.YML": "\nitems: [b]", "..data/c.yaml": "items: [c]", "README.md": "text",
	} {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("..data/c.yaml", filepath.Join(folder, "c.yaml")); err != nil { // as in a ConfigMap
		t.Fatal(err)
	}
	d, err := read(folder, nil)
	if err != nil || asJSON(t, d.Fields) != `{"items":["a","c","b"]}` {
		t.Fatalf("read %v, %v", d, err)
	}
	if at, _ := d.Locate("items[2]"); at.String() != filepath.Join(folder, "sub/b.YML:2") {
		t.Errorf("the last item is at %s", at)
	}
}

// TestTextSurvives writes texts that mean something in YAML, as names and as values, and reads them back.
func TestTextSurvives(t *testing.T) {
	texts := []string{
		"", " ", "a b", "yes", "null", "~", "1", "1.0", "1e3", "0x1", "2026-01-01", "1:30", "10s", ".inf", "<<", "=",
		"http://a/b?c=d&e=***", "a: b", "a #b", `body.a == "b's"`, "line\nline\n", "\ufeffa", "a\u00a0b", "“a”", "a:",
		"\u2028", "\u0085", "\x1b[0m", "😀", "---", strings.Repeat("word ", 200), "True", "a?b", "a:b",
		"a\u202eb", `"a"` + "\u2066", "\\\u200b", "a\u00ad", "a\ufeff", "a\U000e0041", "\u061c", "\u009b", "👩\u200d💻",
	}
	for r := range rune(utf8.RuneSelf) {
		texts = append(texts, string(r), "a"+string(r), "a"+string(r)+"b")
	}
	invisible := regexp.MustCompile(`[^\n\P{Cc}]|\p{Cf}`)
	for _, text := range texts {
		want := map[string]any{"list": []any{text}, "object": map[string]any{text: text}, "empty": []any{}}
		written, err := configfile.ToYAML([]byte(asJSON(t, want)))
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if invisible.Match(written) {
			t.Errorf("%+q was written with an invisible character: %+q", text, written)
		}
		d, err := read("-", bytes.NewReader(written))
		if err != nil || !reflect.DeepEqual(d.Fields, want) {
			t.Errorf("%q was written as\n%sand read as %q, %v", text, written, d.Fields, err)
		}
	}
}

package docs

import (
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// folderRow is a row of ARCHITECTURE.md's table of folders.
var folderRow = regexp.MustCompile("(?m)^\\| `([\\w/]+)` \\| [^|]+ \\|$")

// rowOf returns the row that describes a folder. The small libraries share one. So do the test support and the system
// tests.
func rowOf(folder string) string {
	if strings.HasPrefix(folder, "e2e/") {
		return "e2e"
	}
	if parent := path.Dir(folder); parent == "internal/lib" || parent == "internal/testing" {
		return parent
	}
	return folder
}

// goFiles returns the imports of each Go file of this repository, by its path, and the folders that are modules.
func goFiles(t *testing.T) (imports map[string][]string, modules []string) {
	t.Helper()
	imports = make(map[string][]string)
	err := filepath.WalkDir("..", func(file string, entry fs.DirEntry, err error) error {
		switch name := filepath.ToSlash(strings.TrimPrefix(file, "../")); {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || entry.Name() == "node_modules" ||
			len(entry.Name()) > 2 && entry.Name()[0] == '.'):
			return fs.SkipDir
		case entry.Name() == "go.mod":
			modules = append(modules, path.Dir(name))
		case path.Ext(name) == ".go":
			parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)
			if err != nil {
				return err
			}
			imports[name] = nil
			for _, spec := range parsed.Imports {
				imported, _ := strconv.Unquote(spec.Path.Value)
				imports[name] = append(imports[name], imported)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return imports, modules
}

// TestFolders: each folder with Go code or a module has its row in ARCHITECTURE.md, and each row has its folder.
func TestFolders(t *testing.T) {
	t.Parallel()
	imports, folders := goFiles(t)
	for file := range imports {
		folders = append(folders, rowOf(path.Dir(file)))
	}
	slices.Sort(folders)
	folders = slices.Compact(folders)
	var rows []string
	for _, row := range folderRow.FindAllStringSubmatch(string(readFile(t, "../ARCHITECTURE.md")), -1) {
		rows = append(rows, row[1])
	}
	for _, folder := range folders {
		if folder != "." && !slices.Contains(rows, folder) {
			t.Errorf("ARCHITECTURE.md has no row for the folder %s", folder)
		}
	}
	for _, folder := range rows {
		if there, err := filepath.Glob("../" + folder + "/*"); err != nil || len(there) == 0 {
			t.Errorf("ARCHITECTURE.md has a row for %s, which isn't there", folder)
		}
	}
}

// TestHoldsNameFiles: each row of ARCHITECTURE.md's table of what holds a delivery back ends in files that exist.
func TestHoldsNameFiles(t *testing.T) {
	t.Parallel()
	_, table, found := strings.Cut(string(readFile(t, "../ARCHITECTURE.md")), "| decided in |\n|---|---|---|---|\n")
	if !found {
		t.Fatal("ARCHITECTURE.md has no table of what holds a delivery back")
	}
	table, _, _ = strings.Cut(table, "\n\n")
	for row := range strings.Lines(table) {
		cells := strings.Split(strings.Trim(row, "|\n"), "|")
		for file := range strings.SplitSeq(cells[len(cells)-1], ",") {
			file = strings.Trim(file, " `")
			if info, err := os.Stat("../" + file); err != nil || info.IsDir() {
				t.Errorf("ARCHITECTURE.md names the file %q, which isn't there, in the row %s", file, row)
			}
		}
	}
}

// TestImportsPointDown: each package in ARCHITECTURE.md's picture imports only from lower rows, and no package below
// the picture imports from it.
func TestImportsPointDown(t *testing.T) {
	t.Parallel()
	page := string(readFile(t, "../ARCHITECTURE.md"))
	_, picture, _ := strings.Cut(page, "holds the code to this picture:\n\n")
	picture, _, _ = strings.Cut(picture, "\n\n")
	rows, depth := strings.Split(picture, "▼"), map[string]int{}
	for i, row := range rows {
		for folder := range strings.FieldsSeq(row) {
			depth[folder] = i
		}
	}
	depth["internal/lib"] = len(rows)
	imports, _ := goFiles(t)
	arrows := 0
	for file, imported := range imports {
		from, listed := depth[rowOf(path.Dir(file))]
		if !listed || strings.HasSuffix(file, "_test.go") {
			continue
		}
		for _, name := range imported {
			to, listed := depth[strings.TrimPrefix(name, "github.com/inboxd/inboxd/")]
			if !listed {
				continue
			}
			if arrows++; to <= from {
				t.Errorf("%s imports %s, which isn't below it", file, name)
			}
		}
	}
	if arrows == 0 {
		t.Error("ARCHITECTURE.md has no picture of the imports")
	}
}

// importRule is one of the linter's depguard rules.
type importRule struct {
	Files, Allow []string
	Deny         []struct{ Pkg string }
}

// TestImportRules: each file pattern of the linter's import rules matches a file, and each exception and allowed
// import is needed.
func TestImportRules(t *testing.T) {
	t.Parallel()
	var config struct {
		Linters struct {
			Settings struct {
				Depguard struct{ Rules map[string]importRule }
			}
		}
	}
	if err := yaml.Unmarshal(readFile(t, "../.golangci.yml"), &config); err != nil {
		t.Fatal(err)
	}
	rules := config.Linters.Settings.Depguard.Rules
	if len(rules) == 0 {
		t.Fatal(".golangci.yml has no import rules")
	}
	imports, _ := goFiles(t)
	// imported reports whether a file that fits does import such a package.
	imported := func(fits func(file string) bool, pkg string) bool {
		for file, packages := range imports {
			if fits(file) && slices.ContainsFunc(packages, func(p string) bool { return isPackage(p, pkg) }) {
				return true
			}
		}
		return false
	}
	for name, rule := range rules {
		for _, pattern := range rule.Files {
			exception, negated := strings.CutPrefix(pattern, "!")
			files := filePattern(exception)
			if !slices.ContainsFunc(slices.Collect(maps.Keys(imports)), files.MatchString) {
				t.Errorf("%s: there is no file %s", name, pattern)
			} else if negated && len(rule.Allow) == 0 && !slices.ContainsFunc(rule.Deny, func(d struct{ Pkg string }) bool {
				return imported(files.MatchString, d.Pkg)
			}) {
				t.Errorf("%s: no file %s needs the exception", name, exception)
			}
		}
		for _, pkg := range rule.Allow {
			if !imported(rule.covers(), pkg) {
				t.Errorf("%s: no file imports %s", name, pkg)
			}
		}
	}
}

// covers returns a function that reports whether the rule is about a file.
func (r *importRule) covers() func(file string) bool {
	patterns := map[bool][]*regexp.Regexp{} // by whether they are exceptions
	for _, pattern := range r.Files {
		pattern, negated := strings.CutPrefix(pattern, "!")
		patterns[negated] = append(patterns[negated], filePattern(pattern))
	}
	return func(file string) bool {
		matches := func(pattern *regexp.Regexp) bool { return pattern.MatchString(file) }
		return slices.ContainsFunc(patterns[false], matches) && !slices.ContainsFunc(patterns[true], matches)
	}
}

// filePattern translates a pattern of the linter's for paths.
func filePattern(pattern string) *regexp.Regexp {
	pattern = strings.NewReplacer("$all", "**", "$test", "**_test.go", "${base-path}/", "").Replace(pattern)
	pattern = strings.NewReplacer(`\*\*`, ".*", `\*`, "[^/]*", `\{`, "(", ",", "|", `\}`, ")").
		Replace(regexp.QuoteMeta(pattern))
	return regexp.MustCompile("^" + pattern + "$")
}

// isPackage reports whether an import is meant by a rule's pkg: exactly, or with all that begins so.
func isPackage(imported, pkg string) bool {
	if exact, ok := strings.CutSuffix(pkg, "$"); ok {
		return imported == exact
	}
	host, _, _ := strings.Cut(imported, "/")
	return strings.HasPrefix(imported, pkg) || pkg == "$gostd" && !strings.Contains(host, ".")
}

// Package docs has the tests that compare the documents, the alerts and the dashboard with the code.
package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/program"
)

var (
	// pageRow is a row of the tables in the manual's index.
	pageRow    = regexp.MustCompile(`(?m)^\| \[[^\]]+\]\(([\w/-]+\.md)\) \|`)
	codeBlocks = regexp.MustCompile("(?ms)^```.*?^```$")
	linkTarget = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading    = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInSlug  = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	quotedWord = regexp.MustCompile(`'[^']*'|\S+`)
	inCode     = regexp.MustCompile("`inboxd ([^`]+)`")
	nameInCode = regexp.MustCompile("`([a-zA-Z][\\w./]*)`")
	// directModule is a module that the code imports itself, without its host and version.
	directModule = regexp.MustCompile(`(?m)^\t(?:github\.com/)?(\S+?)(?:/v\d+)? v\S+$`)
)

// manual returns the README, the index, and the pages that the index lists.
func manual(t *testing.T) (pages []string) {
	t.Helper()
	for _, row := range pageRow.FindAllStringSubmatch(string(readFile(t, "../docs/README.md")), -1) {
		pages = append(pages, "docs/"+row[1])
	}
	return append([]string{"README.md", "docs/README.md"}, pages...)
}

// TestManualPages: the README's figures are in the benchmarks, the index lists each page once, and each link leads
// to a file and a heading.
func TestManualPages(t *testing.T) {
	t.Parallel()
	readme := readFile(t, "../README.md")
	benchmarks := string(readFile(t, "../docs/benchmarks.md"))
	for _, figure := range regexp.MustCompile(`\d+,\d+`).FindAllString(string(readme), -1) {
		if !strings.Contains(benchmarks, strings.ReplaceAll(figure, ",", "")) {
			t.Errorf("README.md has the figure %s, and docs/benchmarks.md doesn't", figure)
		}
	}
	listed := manual(t)[1:]
	there, err := filepath.Glob("../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	guides, err := filepath.Glob("../docs/guides/*.md")
	if err != nil {
		t.Fatal(err)
	}
	there = append(there, guides...)
	slices.Sort(there)
	// The plan is for developers, and is removed when the work is done.
	there = slices.DeleteFunc(there, func(page string) bool { return page == "../docs/plan.md" })
	for i := range there {
		there[i] = strings.TrimPrefix(there[i], "../")
	}
	slices.Sort(listed)
	if !slices.Equal(listed, there) {
		t.Errorf("docs/README.md lists the pages\n%v\nand docs has\n%v", listed, there)
	}
	known := map[string][]string{}
	headings := func(file string) (slugs []string) {
		if known[file] != nil {
			return known[file]
		}
		for _, h := range heading.FindAllStringSubmatch(codeBlocks.ReplaceAllString(string(readFile(t, file)), ""), -1) {
			slugs = append(slugs, strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-"))
		}
		known[file] = slugs
		return slugs
	}
	others := []string{"README.md", "CONTRIBUTING.md", "CHANGELOG.md", "e2e/chaos/README.md"}
	for _, page := range slices.Concat(there, designPages(t), others) {
		text := codeBlocks.ReplaceAllString(string(readFile(t, "../"+page)), "")
		for _, link := range linkTarget.FindAllStringSubmatch(text, -1) {
			if strings.Contains(link[1], "://") {
				continue
			}
			path, anchor, _ := strings.Cut(link[1], "#")
			file := filepath.Join("..", filepath.Dir(page), path)
			if path == "" {
				file = "../" + page
			}
			if _, err := os.Stat(file); err != nil {
				t.Errorf("%s links to %s: %v", page, link[1], err)
			} else if anchor != "" && !slices.Contains(headings(file), anchor) {
				t.Errorf("%s links to %s, and there is no such heading", page, link[1])
			}
		}
	}
}

// designPages returns the pages for developers.
func designPages(t *testing.T) []string {
	t.Helper()
	pages, err := filepath.Glob("../docs/design/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for i := range pages {
		pages[i] = strings.TrimPrefix(pages[i], "../")
	}
	return append(pages, "ARCHITECTURE.md")
}

// TestDesignNamesExist: each name in backticks on a design page is a file or occurs in the code, and each path of a Go
// file exists. Each module that go.mod requires has a reason.
func TestDesignNamesExist(t *testing.T) {
	t.Parallel()
	code := make(map[string]bool)
	endsWord := func(r rune) bool { return !syntax.IsWordChar(r) }
	err := filepath.WalkDir("..", func(path string, file fs.DirEntry, err error) error {
		isCI := path == "../.ci/run" || filepath.Dir(path) == "../.github/workflows"
		if err == nil && (isCI || slices.Contains([]string{".go", ".sql", ".yaml"}, filepath.Ext(path))) {
			for word := range strings.FieldsFuncSeq(string(readFile(t, path)), endsWord) {
				code[word] = true
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range designPages(t) {
		for _, name := range nameInCode.FindAllStringSubmatch(string(readFile(t, "../"+page)), -1) {
			_, err := os.Stat("../" + name[1])
			last := name[1][strings.LastIndex(name[1], ".")+1:]
			isGoPath := last == "go" && strings.Contains(name[1], "/") // the word "go" always occurs in the code
			if err != nil && (isGoPath || !code[last]) {
				t.Errorf("%s names %s, which isn't there", page, name[1])
			}
		}
	}
	reasons := string(readFile(t, "../docs/design/dependencies.md"))
	for _, module := range directModule.FindAllStringSubmatch(string(readFile(t, "../go.mod")), -1) {
		if !strings.Contains(reasons, module[1]) {
			t.Errorf("docs/design/dependencies.md doesn't say why inboxd needs %s", module[1])
		}
	}
}

// TestManualNamesCommands: each command that the manual mentions exists, with its flags.
func TestManualNamesCommands(t *testing.T) {
	t.Parallel()
	seen := make(map[string]bool)
	for _, page := range manual(t) {
		for _, command := range inCode.FindAllStringSubmatch(string(readFile(t, "../"+page)), -1) {
			line, _, _ := strings.Cut(command[1], "[") // optional arguments
			if seen[line] {
				continue
			}
			seen[line] = true
			words := quotedWord.FindAllString(line, -1)
			for i, word := range words {
				words[i], _, _ = strings.Cut(strings.Trim(word, "'"), `\|`) // the first of several
			}
			var out strings.Builder
			if status := program.Run(t.Context(), append(words, "--help"), &out, &out, nil); status != 0 {
				t.Errorf("%s names `inboxd %s`: %s", page, command[1], out.String())
			}
		}
	}
}

// TestManualExplains: an operator finds each reason of a refusal, each class of a failed attempt, and each notice.
func TestManualExplains(t *testing.T) {
	t.Parallel()
	code := sources(t)
	for page, said := range map[string]string{
		"../docs/recipes.md":    `(?:\b(?:Reason|Class) += |s\.fail\(w, [\w.]+, )"(\w+)"`,
		"../docs/monitoring.md": `\bNoticeType += "([\w.]+)"`,
	} {
		text := string(readFile(t, page))
		found := regexp.MustCompile(said).FindAllStringSubmatch(code, -1)
		if len(found) < 8 {
			t.Errorf("the code says only %q of what %s explains", found, page)
		}
		for _, name := range found {
			if !strings.Contains(text, "`"+name[1]+"`") {
				t.Errorf("%s doesn't explain %s", page, name[1])
			}
		}
	}
}

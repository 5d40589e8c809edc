package delivery_test

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var (
	writes = regexp.MustCompile(
		`(?i)\b(update|(insert|merge)\s+into|delete\s+from|truncate(\s+table)?)\s+(only\s+)?(\w+\.)?"?(delivery|lane)\b`)

	// exempt matches migrations, benchmarks, tests and their support, and folders without our code.
	exempt = regexp.MustCompile(`^(migrations|internal/cli/bench|e2e|internal/testing|\.git)$|/node_modules$|_test\.go$`)
)

// TestOnlyThisPackageWrites: a package that changes deliveries or lanes itself doesn't know of the others' columns,
// and can strand them.
func TestOnlyThisPackageWrites(t *testing.T) {
	t.Parallel()
	module := os.DirFS("../../..")
	own := 0
	err := fs.WalkDir(module, ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && exempt.MatchString(path) {
			return fs.SkipDir
		}
		if err != nil || exempt.MatchString(path) || !strings.HasSuffix(path, ".go") {
			return err
		}
		source, err := fs.ReadFile(module, path)
		for _, statement := range writes.FindAllString(stringsOf(source), -1) {
			if strings.HasPrefix(path, "internal/core/delivery/") {
				own++
			} else {
				t.Errorf("%s has %q; call a transition of internal/core/delivery instead", path, statement)
			}
		}
		return err
	})
	if err != nil || own == 0 {
		t.Errorf("the search found %d statements of this package, and returned %v", own, err)
	}
}

// stringsOf returns the string literals of a Go file. It joins those that are concatenated.
func stringsOf(source []byte) string {
	var (
		tokens scanner.Scanner
		all    strings.Builder
	)
	tokens.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		switch _, kind, literal := tokens.Scan(); kind {
		case token.EOF:
			return all.String()
		case token.STRING:
			text, _ := strconv.Unquote(literal)
			all.WriteString(text)
		case token.ADD:
		default:
			all.WriteByte(';')
		}
	}
}

package audience_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// quoted matches a command that follows other words, or that continues a sentence from the line before.
var quoted = regexp.MustCompile("(?:[ (`]inboxd (?:deliveries|doctor|gaps|handlers|providers|quarantine|replay|" +
	`sources)\b|\b(?:[Rr]un(?: at once)?|with): $)`)

// TestAdviceHasAVersionForTheConsole reads the packages that word the API's warnings and errors.
func TestAdviceHasAVersionForTheConsole(t *testing.T) {
	t.Parallel()
	// The console doesn't apply files, pull deliveries, or offer a provider that connect.Choose refuses.
	notInConsole := regexp.MustCompile(`_test\.go$|api/(apply.*|api_key|gen|pull)\.go$|connect/choose\.go$`)
	var files []string
	for _, folder := range []string{
		"api", "providers", "internal/core/copyhold", "internal/feature/affected", "internal/feature/asprovider",
		"internal/feature/connect", "internal/feature/erasure", "internal/inbox", "internal/part/forward",
		"internal/part/postgres",
	} {
		found, _ := filepath.Glob("../../../" + folder + "/*.go")
		if len(found) == 0 {
			t.Fatalf("%s has no Go files", folder)
		}
		files = append(files, slices.DeleteFunc(found, notInConsole.MatchString)...)
	}

	choices := 0
	for _, name := range files {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		var check func(ast.Node) bool
		check = func(node ast.Node) bool {
			if call, ok := node.(*ast.CallExpr); ok && isChoose(call) {
				choices++
				ast.Inspect(call.Args[1], check)
				return false
			}
			if literal, ok := node.(*ast.BasicLit); ok {
				text, _ := strconv.Unquote(literal.Value)
				if quoted.MatchString(text) && !strings.HasPrefix(text, "inboxd ") {
					t.Errorf("%s has a command for the console: %s", positions.Position(node.Pos()), text)
				}
			}
			return true
		}
		ast.Inspect(file, check)
	}
	if choices < 10 {
		t.Errorf("the source has %d calls of Choose, want at least 10", choices)
	}
}

func isChoose(call *ast.CallExpr) bool {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	name, ok := selector.X.(*ast.Ident)
	return ok && name.Name == "audience" && selector.Sel.Name == "Choose"
}

package constanttime

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"testing"
)

// TestSecretsAreComparedInConstantTime reads the source, because a measurement would fail on a busy machine. If you
// move a comparison, move its row.
func TestSecretsAreComparedInConstantTime(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ file, function string }{
		{"ingest/access.go", "containsHash"},
		{"internal/lib/openid/openid.go", "same"},
		{"providers/paytm.go", "matches"},
		{"providers/request_state.go", "isCandidate"},
		{"providers/requirement.go", "constantTimeEqual"},
		{"receiver/receiver.go", "Verify"},
	} {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("../../..", test.file), nil, 0)
		if err != nil {
			t.Fatal(err)
		}

		calls := callsOf(file, test.function)
		if !calls["subtle.ConstantTimeCompare"] && !calls["hmac.Equal"] {
			t.Errorf("%s in %s calls neither subtle.ConstantTimeCompare nor hmac.Equal", test.function, test.file)
		}
	}
}

// callsOf returns the names that a file's functions and methods with this name call.
func callsOf(file *ast.File, name string) map[string]bool {
	calls := make(map[string]bool)
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || function.Name.Name != name {
			continue
		}
		for node := range ast.Preorder(function) {
			if call, ok := node.(*ast.CallExpr); ok {
				calls[types.ExprString(call.Fun)] = true
			}
		}
	}
	return calls
}

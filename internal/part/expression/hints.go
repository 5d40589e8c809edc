package expression

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// A hint follows an error, and says how to fix a common mistake. It quotes only the expression, never a message.

const (
	hintDouble = "; both sides need the same type, so convert with double(), as in double(body.amount) / 100.0"
	hintString = `; both sides need the same type, so convert with string(), as in "No. " + string(body.number)`
)

var arithmetic = []string{operators.Add, operators.Subtract, operators.Multiply, operators.Divide}

// findNode returns the node with an id, or nil.
func findNode(tree *cel.Ast, id int64) ast.NavigableExpr {
	root := ast.NavigateAST(tree.NativeRep())
	found := ast.MatchDescendants(root, func(e ast.NavigableExpr) bool { return e.ID() == id })
	if len(found) == 0 {
		return nil
	}
	return found[0]
}

func isArithmetic(e ast.Expr) bool {
	return e != nil && e.Kind() == ast.CallKind && slices.Contains(arithmetic, e.AsCall().FunctionName())
}

// withHint returns the text of a compile error, with a hint if there is one. tree is nil after a syntax error.
func withHint(tree *cel.Ast, issue *cel.Error) string {
	text := issue.Message
	if tree == nil {
		return text
	}
	switch e := findNode(tree, issue.ExprID); {
	case isArithmetic(e) && (strings.HasSuffix(text, "'(int, double)'") || strings.HasSuffix(text, "'(double, int)'")):
		return text + hintDouble
	case e == nil || e.Kind() != ast.IdentKind:
	case isKey(e): // CEL would suggest a variable
		return fmt.Sprintf("undeclared reference to '%s'; quote the key, as in {%[1]q: …}", e.AsIdent())
	case !hasParent(e, ast.SelectKind): // otherwise it is probably a mistyped variable
		return fmt.Sprintf("%s; write body.%s for a field of the body, or %[2]q for a string", text, e.AsIdent())
	}
	return text
}

func hasParent(e ast.NavigableExpr, kind ast.ExprKind) bool {
	parent, ok := e.Parent()
	return ok && parent.Kind() == kind
}

// isKey reports whether e is the key of an object in a transform. addGuards has wrapped the keys, but not the values.
func isKey(e ast.NavigableExpr) bool {
	guard, _ := e.Parent()
	return hasParent(e, ast.CallKind) && guard.AsCall().FunctionName() == guardRead && hasParent(guard, ast.MapKind)
}

// runHint returns the hint for an error of an evaluation, or "". The types of a message's values are known only then.
func runHint(tree *cel.Ast, err error) string {
	failed, ok := errors.AsType[*types.Err](err)
	if !ok || !strings.Contains(err.Error(), "no such overload") {
		return ""
	}
	e := findNode(tree, failed.NodeID())
	if !isArithmetic(e) {
		return ""
	}
	has := func(kinds ...types.Kind) bool {
		return slices.ContainsFunc(e.AsCall().Args(), func(operand ast.Expr) bool {
			return slices.Contains(kinds, tree.NativeRep().GetType(operand.ID()).Kind())
		})
	}
	switch {
	case has(types.StringKind):
		return hintString
	case has(types.IntKind, types.DoubleKind), e.AsCall().FunctionName() != operators.Add:
		return hintDouble
	}
	return ""
}

package expression

import (
	"fmt"
	"regexp/syntax"
	"strconv"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// Literals returns the strings and numbers with which an expression compares a message. It omits the names of fields,
// as in body["email"]. Of a regular expression, it returns the literal parts.
func (e *Evaluator) Literals(text string) (literals []string) {
	c, err := e.programs.program(text)
	if err != nil {
		return nil
	}

	root := ast.NavigateAST(c.tree.NativeRep())
	for _, node := range ast.MatchDescendants(root, ast.KindMatcher(ast.LiteralKind)) {
		switch value := node.AsLiteral().(type) {
		case types.Int, types.Uint:
			literals = append(literals, fmt.Sprint(value.Value()))
		case types.Double:
			literals = append(literals, strconv.FormatFloat(float64(value), 'f', -1, 64))
		case types.String:
			literals = append(literals, stringLiterals(node, string(value))...)
		}
	}
	return literals
}

func stringLiterals(node ast.NavigableExpr, value string) []string {
	parent, ok := node.Parent()
	if !ok || parent.Kind() != ast.CallKind {
		return []string{value}
	}

	switch parent.AsCall().FunctionName() {
	case operators.Index, operators.OptIndex, operators.OptSelect:
		if isFieldName(value) {
			return nil
		}
	case "matches":
		if pattern, err := syntax.Parse(value, syntax.Perl); err == nil {
			return append(patternLiterals(pattern), value)
		}
	}
	return []string{value}
}

// isFieldName tells the name of a field from a value in that place, as in body.users["ada@example.com"].
func isFieldName(text string) bool {
	for _, r := range text {
		isLetter := (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z')
		if !isLetter && r != '_' && r != '-' {
			return false
		}
	}
	return true
}

func patternLiterals(pattern *syntax.Regexp) (literals []string) {
	if pattern.Op == syntax.OpLiteral {
		return []string{string(pattern.Rune)}
	}
	for _, part := range pattern.Sub {
		literals = append(literals, patternLiterals(part)...)
	}
	return literals
}

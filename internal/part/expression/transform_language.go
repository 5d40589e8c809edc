package expression

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/internal/inbox"
)

// newTransformEnv returns the language of transforms: that of expressions, and the means to build values. CEL's own
// string extension is not used, because one call of its replace or join can fill the memory before it is charged.
func newTransformEnv() (*cel.Env, error) {
	text := cel.StringType
	list := cel.ListType(cel.TypeParamType("T"))
	method := func(name string, result *cel.Type, call func(...ref.Val) ref.Val, args ...*cel.Type) cel.EnvOption {
		id := fmt.Sprintf("%s_%d", name, len(args))
		return cel.Function(name, cel.MemberOverload(id, args, result, cel.FunctionBinding(call)))
	}
	common := commonOptions("dyn")
	return cel.NewCustomEnv(slices.Concat(common, guardFunctions(), []cel.EnvOption{
		cel.ParserExpressionSizeLimit(maxTransformSize),
		cel.ASTValidators(literalPatterns{}, cel.ValidateRegexLiterals()),
		cel.Macros(cel.StandardMacros...),

		cel.Function(operators.Add,
			cel.Overload("add_int64", []*cel.Type{cel.IntType, cel.IntType}, cel.IntType),
			cel.Overload("add_uint64", []*cel.Type{cel.UintType, cel.UintType}, cel.UintType),
			cel.Overload("add_double", []*cel.Type{cel.DoubleType, cel.DoubleType}, cel.DoubleType),
			cel.Overload("add_string", []*cel.Type{text, text}, text),
			cel.Overload("add_list", []*cel.Type{list, list}, list),
			cel.SingletonBinaryBinding(add)),
		cel.Function("string", cel.Overload("large_number_to_string", []*cel.Type{largeNumberType}, text,
			cel.UnaryBinding(func(n ref.Val) ref.Val { return types.String(n.(largeNumber)) }))),
		cel.Function("rfc3339", cel.Overload("rfc3339_int", []*cel.Type{cel.IntType}, text, cel.UnaryBinding(rfc3339))),
		method("lowerAscii", text, changeCase('A', 'a'), text),
		method("upperAscii", text, changeCase('a', 'A'), text),
		method("trim", text, trim, text),
		method("replace", text, replace, text, text, text),
		method("substring", text, substring, text, cel.IntType),
		method("substring", text, substring, text, cel.IntType, cel.IntType),
		method("split", cel.ListType(text), split, text, text),
		method("join", text, join, cel.ListType(cel.DynType), text),
	})...)
}

func compileTransform(env *cel.Env, text string) (*transform, error) {
	parsed, issues := env.Parse(text)
	if issues.Err() != nil {
		return nil, compileError("transform", nil, issues)
	}
	addGuards(parsed.NativeRep())
	tree, issues := env.Check(parsed)
	if issues.Err() != nil {
		return nil, compileError("transform", parsed, issues)
	}
	if kind := tree.OutputType().Kind(); kind != types.MapKind && kind != types.ListKind && kind != types.DynKind {
		return nil, &inbox.InvalidError{
			Field:  "transform",
			Detail: `must build an object or a list, such as {"id": body.id}, but has the type ` + tree.OutputType().String(),
		}
	}
	program, err := env.Program(tree,
		cel.CostLimit(maxTransformCost), cel.CostTracking(transformCosts{}), cel.OptimizeRegex(regex))
	if err != nil {
		return nil, &inbox.InvalidError{Field: "transform", Detail: err.Error()}
	}
	return &transform{text: text, tree: tree, program: program}, nil
}

// literalPatterns is a validator that refuses patterns that aren't literals.
type literalPatterns struct{}

func (literalPatterns) Name() string { return "inboxd.literal_patterns" }

func (literalPatterns) Validate(_ *cel.Env, _ cel.ValidatorConfig, a *ast.AST, issues *cel.Issues) {
	for _, e := range ast.MatchDescendants(ast.NavigateAST(a), ast.FunctionMatcher("matches")) {
		if pattern := e.AsCall().Args()[0]; pattern.Kind() != ast.LiteralKind {
			issues.ReportErrorAtID(pattern.ID(), "a pattern must be a string literal")
		}
	}
}

// The functions below check the size of a result before they build it.

func tooLong() ref.Val { return fail(fmt.Sprintf("a string would be longer than %d bytes", maxOutput)) }

func tooMany() ref.Val { return fail(fmt.Sprintf("a list would have more than %d elements", maxItems)) }

func wrongType() ref.Val { return types.NewErr("no such overload") }

func str(v ref.Val) string { return string(v.(types.String)) }

func sizeOf(v traits.Sizer) int { return int(v.Size().(types.Int)) }

func add(a, b ref.Val) ref.Val {
	switch a := a.(type) {
	case types.String:
		b, ok := b.(types.String)
		if !ok {
			return wrongType()
		}
		if len(a)+len(b) > maxOutput {
			return tooLong()
		}
		return a + b
	case traits.MutableLister: // the result of map or filter, which grows by one element
		return a.Add(b)
	case traits.Lister:
		if b, ok := b.(traits.Lister); ok {
			return concat(a, b)
		}
	}
	return addNumbers(a, b)
}

// concat copies the elements. CEL would chain the two lists, and reading an element would cost more with each link.
func concat(a, b traits.Lister) ref.Val {
	if sizeOf(a)+sizeOf(b) > maxItems {
		return tooMany()
	}
	elements := make([]ref.Val, 0, sizeOf(a)+sizeOf(b))
	for _, list := range []traits.Lister{a, b} {
		for i := range sizeOf(list) {
			elements = append(elements, list.Get(types.Int(i)))
		}
	}
	return types.NewRefValList(types.DefaultTypeAdapter, elements)
}

// rfc3339 formats seconds since 1970 as a time in UTC.
func rfc3339(seconds ref.Val) ref.Val {
	const year1, year10000 = -62135596800, 253402300800
	if s := int64(seconds.(types.Int)); s >= year1 && s < year10000 {
		return types.String(time.Unix(s, 0).UTC().Format(time.RFC3339))
	}
	return fail("rfc3339 takes seconds since 1970, and this time is outside the years 1 to 9999")
}

// changeCase returns a function that maps the 26 letters that start at from to those that start at to.
func changeCase(from, to byte) func(...ref.Val) ref.Val {
	return func(args ...ref.Val) ref.Val {
		text := []byte(str(args[0]))
		for i, c := range text {
			if c >= from && c < from+26 {
				text[i] = c - from + to
			}
		}
		return types.String(text)
	}
}

func trim(args ...ref.Val) ref.Val { return types.String(strings.TrimSpace(str(args[0]))) }

func replace(args ...ref.Val) ref.Val {
	text := str(args[0])
	old := str(args[1])
	with := str(args[2])
	fits := func(count int) bool { return int64(len(text))+int64(count)*int64(len(with)-len(old)) <= maxOutput }
	if len(old) > maxShortPart {
		if parts := splitLong(text, old); fits(len(parts) - 1) {
			return types.String(strings.Join(parts, with))
		}
	} else if fits(strings.Count(text, old)) {
		return types.String(strings.ReplaceAll(text, old, with))
	}
	return tooLong()
}

// substring counts characters. Unlike in CEL's string extension, an end beyond the string is allowed, so that
// substring(0, 80) shortens any text.
func substring(args ...ref.Val) ref.Val {
	text := str(args[0])
	start := args[1].(types.Int)
	end := max(start, types.Int(len(text)))
	if len(args) > 2 {
		end = args[2].(types.Int)
	}
	if start < 0 || end < start {
		return fail("substring needs a start that is neither negative nor after the end")
	}
	text = text[offsetOf(text, start):]
	return types.String(text[:offsetOf(text, end-start)])
}

// offsetOf returns the number of bytes in the first n characters of text.
func offsetOf(text string, n types.Int) (offset int) {
	for ; n > 0 && offset < len(text); n-- {
		_, width := utf8.DecodeRuneInString(text[offset:])
		offset += width
	}
	return offset
}

func split(args ...ref.Val) ref.Val {
	text := str(args[0])
	separator := str(args[1])
	if len(separator) > maxShortPart { // no string is long enough for maxItems of them
		return types.NewStringList(types.DefaultTypeAdapter, splitLong(text, separator))
	}
	if strings.Count(text, separator) >= maxItems {
		return tooMany()
	}
	return types.NewStringList(types.DefaultTypeAdapter, strings.Split(text, separator))
}

func join(args ...ref.Val) ref.Val {
	list := args[0].(traits.Lister)
	separator := str(args[1])
	var joined strings.Builder
	for i := range sizeOf(list) {
		part, ok := list.Get(types.Int(i)).(types.String)
		if !ok {
			return fail("join needs a list of strings")
		}
		if i > 0 {
			joined.WriteString(separator)
		}
		if joined.Len()+len(part) > maxOutput {
			return tooLong()
		}
		joined.WriteString(string(part))
	}
	return types.String(joined.String())
}

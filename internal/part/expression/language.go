package expression

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/env"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Limits on the evaluation time. CEL charges the cost of a call after the call returns, so every single call must be
// fast. Therefore expressions can't build strings or lists, can't compare two lists or objects from the body, and can
// use only small regular expressions on short strings. A meter limits the rest. BenchmarkEvaluate measures the worst
// cases.
const (
	maxCost         = 100_000
	maxNesting      = 50
	maxRegexProgram = 100     // instructions
	maxRegexText    = 1 << 12 // bytes
	maxDecodeText   = 1 << 17 // bytes
)

// language is what differs between expressions and transforms while they are evaluated.
type language struct {
	maxSteps   int64 // the limit of CEL's cost
	maxDecoded int   // bytes of a string that a decoder accepts
	builds     bool  // it builds values, so it can copy any number and compare any values of a message
}

var (
	expressions = &language{maxSteps: maxCost, maxDecoded: maxDecodeText}
	transforms  = &language{maxSteps: maxTransformCost, maxDecoded: maxOutput, builds: true}
)

// functions lists the parts of CEL's standard library that expressions can use. Its time functions are omitted,
// because some read files and some modify a shared error value. Macros that build lists are omitted too.
var functions = []string{
	operators.Conditional, operators.LogicalAnd, operators.LogicalOr, operators.LogicalNot, operators.NotStrictlyFalse,
	operators.Equals, operators.NotEquals, operators.Less, operators.LessEquals, operators.Greater,
	operators.GreaterEquals, operators.Subtract, operators.Multiply, operators.Divide, operators.Modulo,
	operators.Negate, operators.In, operators.Index,
	"startsWith", "endsWith", "size", "int", "uint", "string", "bool",
}

// commonOptions returns what expressions and transforms share. more names further functions of the standard library.
func commonOptions(more ...string) []cel.EnvOption {
	library := &env.LibrarySubset{}
	for _, name := range slices.Concat(functions, more) {
		library.IncludeFunctions = append(library.IncludeFunctions, &env.Function{Name: name})
	}
	toDouble := func(name string, from *cel.Type) cel.FunctionOpt {
		return cel.Overload(name+"_to_double", []*cel.Type{from}, cel.DoubleType, cel.LateFunctionBinding())
	}
	return slices.Concat([]cel.EnvOption{
		cel.StdLib(cel.StdLibSubset(library)),
		cel.CustomTypeAdapter(types.DefaultTypeAdapter),
		cel.OptionalTypes(cel.OptionalTypesVersion(1)),
		// The macros of optional values are omitted. Their variables have static types, which can double with each use.
		cel.ClearMacros(), cel.Macros(cel.HasMacro, cel.AllMacro, cel.ExistsMacro, cel.ExistsOneMacro),
		cel.CrossTypeNumericComparisons(true),
		cel.ParserRecursionLimit(maxNesting),
		cel.RegexProgramSizeLimit(maxRegexProgram),

		cel.Variable("source", cel.StringType),
		cel.Variable("message_type", cel.StringType),
		cel.Variable("message_id", cel.StringType),
		cel.Variable("biz_key", cel.StringType),
		cel.Variable("ordering_key", cel.StringType),
		cel.Variable("headers", cel.MapType(cel.StringType, cel.StringType)),
		cel.Variable("path", cel.StringType),
		cel.Variable("query", cel.MapType(cel.StringType, cel.DynType)),
		cel.Variable("body", cel.DynType),
		cel.Variable("form", cel.MapType(cel.StringType, cel.DynType)),
		cel.Variable("xml", cel.MapType(cel.StringType, cel.DynType)),
		cel.Variable("event", cel.DynType),

		cel.Function("contains", cel.MemberOverload("contains_string", []*cel.Type{cel.StringType, cel.StringType},
			cel.BoolType, cel.BinaryBinding(func(text, part ref.Val) ref.Val {
				return types.Bool(index(str(text), str(part)) >= 0)
			}))),
		cel.Function("double", toDouble("double", cel.DoubleType), toDouble("int64", cel.IntType),
			toDouble("uint64", cel.UintType), toDouble("string", cel.StringType)),
		cel.Function("matches",
			cel.MemberOverload("matches_string", []*cel.Type{cel.StringType, cel.StringType}, cel.BoolType),
			// Never called: a validator requires a literal pattern, and regex handles literal patterns.
			cel.SingletonBinaryBinding(func(ref.Val, ref.Val) ref.Val { return fail("a pattern must be a string literal") })),
	}, decodeFunctions(), moneyFunctions(), timeFunctions())
}

func newEnv() (*cel.Env, error) {
	return cel.NewCustomEnv(append(commonOptions(),
		cel.ParserExpressionSizeLimit(MaxSize),
		cel.ASTValidators(constants{}, cel.ValidateRegexLiterals()),

		// Only numbers can be added. Concatenation would let strings and lists grow without a limit.
		cel.Function(operators.Add,
			cel.Overload("add_int64", []*cel.Type{cel.IntType, cel.IntType}, cel.IntType),
			cel.Overload("add_uint64", []*cel.Type{cel.UintType, cel.UintType}, cel.UintType),
			cel.Overload("add_double", []*cel.Type{cel.DoubleType, cel.DoubleType}, cel.DoubleType),
			cel.SingletonBinaryBinding(addNumbers)),
	)...)
}

func addNumbers(a, b ref.Val) ref.Val {
	switch a := a.(type) {
	case types.Int, types.Uint, types.Double:
		return a.(traits.Adder).Add(b)
	}
	return types.NewErr("no such overload")
}

// regex compiles each literal pattern once, and limits the length of the input.
var regex = &interpreter.RegexOptimization{
	Function: "matches", RegexIndex: 1,
	Factory: func(call interpreter.InterpretableCall, pattern string) (interpreter.InterpretableCall, error) {
		matcher, err := regexp.Compile(pattern)
		if err != nil {
			return nil, err
		}
		return interpreter.NewCall(call.ID(), call.Function(), call.OverloadID(), call.Args(), func(args ...ref.Val) ref.Val {
			text, ok := args[0].(types.String)
			if !ok {
				return types.NewErr("no such overload")
			}
			if len(text) > maxRegexText {
				return fail(fmt.Sprintf("a string is longer than the %d bytes that matches accepts", maxRegexText))
			}
			return types.Bool(matcher.MatchString(string(text)))
		}), nil
	},
}

// compiled is a compiled expression or transform.
type compiled struct {
	text    string
	tree    *cel.Ast
	program cel.Program
}

func compileText(env *cel.Env, text string) (*compiled, error) {
	parsed, issues := env.Parse(text)
	if issues.Err() != nil {
		return nil, compileError("expression", nil, issues)
	}
	checked, issues := env.Check(parsed)
	if issues.Err() != nil {
		return nil, compileError("expression", parsed, issues)
	}
	if kind := checked.OutputType(); !kind.IsExactType(cel.BoolType) && !kind.IsExactType(cel.DynType) {
		return nil, &inbox.InvalidError{
			Field:  "expression",
			Detail: "must evaluate to true or false, but has the type " + kind.String(),
		}
	}
	program, err := env.Program(checked, cel.CostLimit(maxCost), cel.CostTracking(costs{}), cel.OptimizeRegex(regex))
	if err != nil {
		return nil, err
	}
	return &compiled{text: text, tree: checked, program: program}, nil
}

// compileError converts compile errors into an InvalidError that contains the position of each error. tree is nil if
// the text couldn't be parsed.
func compileError(field string, tree *cel.Ast, issues *cel.Issues) error {
	var text []string
	for _, e := range issues.Errors() {
		reason := withHint(tree, e)
		text = append(text, fmt.Sprintf("line %d, column %d: %s", e.Location.Line(), e.Location.Column()+1, reason))
	}
	return &inbox.InvalidError{Field: field, Detail: strings.Join(text, "; ")}
}

// constants is a validator that refuses object literals, and list elements and patterns that aren't literals.
type constants struct{}

func (constants) Name() string { return "inboxd.constants" }

func (constants) Validate(_ *cel.Env, _ cel.ValidatorConfig, a *ast.AST, issues *cel.Issues) {
	for _, e := range ast.MatchDescendants(ast.NavigateAST(a), ast.AllMatcher()) {
		switch e.Kind() {
		case ast.ListKind:
			for _, element := range e.AsList().Elements() {
				if element.Kind() != ast.LiteralKind {
					issues.ReportErrorAtID(element.ID(), "a list can contain only constants")
				}
			}
		case ast.MapKind, ast.StructKind:
			issues.ReportErrorAtID(e.ID(), "an expression can't create objects")
		case ast.CallKind:
			if call := e.AsCall(); call.FunctionName() == "matches" && call.Args()[0].Kind() != ast.LiteralKind {
				issues.ReportErrorAtID(call.Args()[0].ID(), "a pattern must be a string literal")
			}
		}
	}
}

// costs charges each call by the size of its arguments. CEL's own cost model treats some such calls as free, for
// example size on a string.
type costs struct{}

func (costs) CallCost(function, _ string, args []ref.Val, _ ref.Val) *uint64 {
	cost := 1 + conversionCost(function, args)
	for _, arg := range args {
		arg, _ = present(arg) // comparing two optional values compares their contents
		switch arg := arg.(type) {
		case types.String:
			if function == "matches" {
				cost += uint64(len(arg)) * 10
			} else {
				cost += uint64(len(arg)) / 10
			}
		case traits.Lister:
			if size, ok := arg.Size().(types.Int); ok && function != operators.Index && function != asWritten {
				cost += uint64(size)
			}
		}
	}
	return &cost
}

// conversionCost returns the additional cost of a function that is slower than other work on its arguments.
func conversionCost(function string, args []ref.Val) uint64 {
	switch {
	case decoders[function] != nil:
		text, _ := args[0].(types.String)
		return 10 + uint64(len(text))/2
	case function == "toMinor" || function == "fromMinor" || function == "timestamp":
		return 20
	}
	return 0
}

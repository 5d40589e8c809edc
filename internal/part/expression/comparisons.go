package expression

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Warnings evaluates an expression, and describes the comparisons that probably don't do what its author meant. They
// contain no part of the message. Warnings is slower than Evaluate, so it is only for operators' tests.
func (e *Evaluator) Warnings(ctx context.Context, m *inbox.Message, source *inbox.Source, text string) []string {
	c, err := e.programs.program(text)
	if err != nil {
		return nil
	}
	var seen comparisons
	program, err := e.env.Program(c.tree, cel.CostLimit(maxCost), cel.CostTracking(&seen), cel.OptimizeRegex(regex))
	if err != nil {
		return nil
	}
	e.withInput(ctx, m, source, func(input *message) {
		_ = input.run(func() error { // Evaluate reports failures
			_, _, err := program.Eval(input)
			return err
		})
	})
	return seen.warnings
}

// comparisons collects the warnings of one evaluation. As its cost model, it sees the arguments of every call.
type comparisons struct{ warnings []string }

func (c *comparisons) CallCost(function, overload string, args []ref.Val, result ref.Val) *uint64 {
	problem := ""
	switch function {
	case operators.Equals, operators.NotEquals:
		problem = differentKinds(args[0], args[1]) + comparedAsText(args[0], args[1], false)
	case operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		problem = comparedAsText(args[0], args[1], true)
	case operators.In:
		if list, ok := args[1].(traits.Lister); ok {
			for i := range sizeOf(list) {
				problem = differentKinds(args[0], list.Get(types.Int(i)))
				if problem == "" {
					break
				}
			}
		}
	}
	if problem != "" {
		operator, _ := operators.FindReverse(function)
		if warning := "The operator " + operator + " compared " + problem; !slices.Contains(c.warnings, warning) {
			c.warnings = append(c.warnings, warning)
		}
	}
	return costs{}.CallCost(function, overload, args, result)
}

// kindNames omits null, because comparing any value with it is usual.
var kindNames = map[ref.Type]string{
	types.StringType: "a string", types.IntType: "a number", types.UintType: "a number", types.DoubleType: "a number",
	types.BoolType: "a boolean", types.ListType: "a list", types.MapType: "an object", types.TimestampType: "a time",
	types.OptionalType: "an optional value",
}

func differentKinds(a, b ref.Val) string {
	left := kindNames[a.Type()]
	right := kindNames[b.Type()]
	if left == right || left == "" || right == "" {
		return ""
	}
	return fmt.Sprintf("%s with %s, which are never equal. Give both sides the same type: add or remove quotes, "+
		"or convert one side.", left, right)
}

var decimalText = regexp.MustCompile(`^-?\d{1,30}(\.\d{1,30})?$`)

// comparedAsText describes two strings that may compare differently than the numbers or times in them.
func comparedAsText(a, b ref.Val, ordered bool) string {
	if a.Type() != types.StringType || b.Type() != types.StringType {
		return ""
	}
	left := str(a)
	right := str(b)
	if decimalText.MatchString(left) && decimalText.MatchString(right) &&
		(ordered || (left != right && withoutTrailingZeros(left) == withoutTrailingZeros(right))) {
		return "two numbers as text, character by character. Convert both sides with double() or toMinor()."
	}
	if from, ok := parseTime(left); ok {
		if to, ok := parseTime(right); ok && (ordered || (left != right && from.Equal(to))) {
			return "two times as text, which ignores their zones. Convert both sides with timestamp()."
		}
	}
	return ""
}

func withoutTrailingZeros(number string) string {
	whole, fraction, _ := strings.Cut(number, ".")
	return whole + "." + strings.TrimRight(fraction, "0")
}

package expression

import (
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
)

const (
	maxTimeText = 64 // bytes
	needsTime   = `timestamp needs a time with a zone, such as "2026-12-01T00:00:00Z", or seconds since 1970`
)

// timeLayouts all have a zone, because a guessed zone would select the wrong messages.
var timeLayouts = []string{
	time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05 Z0700", time.RFC1123Z,
}

func timeFunctions() []cel.EnvOption {
	return []cel.EnvOption{
		cel.ASTValidators(literalTimes{}),
		cel.Function("timestamp",
			cel.Overload("timestamp_string", []*cel.Type{cel.StringType}, cel.TimestampType, cel.UnaryBinding(timestamp)),
			cel.Overload("timestamp_int", []*cel.Type{cel.IntType}, cel.TimestampType, cel.UnaryBinding(timestamp))),
	}
}

func timestamp(v ref.Val) ref.Val {
	if v.Type() == types.IntType {
		v = rfc3339(v)
	}
	text, _ := v.(types.String)
	if at, ok := parseTime(string(text)); ok {
		return types.Timestamp{Time: at.UTC()}
	}
	return fail(needsTime)
}

func parseTime(text string) (time.Time, bool) {
	if len(text) <= maxTimeText {
		for _, layout := range timeLayouts {
			if at, err := time.ParseInLocation(layout, text, time.UTC); err == nil {
				return at, true
			}
		}
	}
	return time.Time{}, false
}

// literalTimes is a validator that refuses an invalid literal time, which would fail on every message.
type literalTimes struct{}

func (literalTimes) Name() string { return "inboxd.literal_times" }

func (literalTimes) Validate(_ *cel.Env, _ cel.ValidatorConfig, a *ast.AST, issues *cel.Issues) {
	for _, e := range ast.MatchDescendants(ast.NavigateAST(a), ast.FunctionMatcher("timestamp")) {
		if arg := e.AsCall().Args()[0]; arg.Kind() == ast.LiteralKind && types.IsError(timestamp(arg.AsLiteral())) {
			issues.ReportErrorAtID(arg.ID(), needsTime)
		}
	}
}

package expression

import (
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
)

// The cost of a transform bounds both its time and its memory. CEL charges a call after it returns, and charges nothing
// for constants. That isn't enough for a language that builds values: [a, a] doubles a list at no cost, and comparing
// two such lists would never return. So addGuards wraps the operands of such operations in calls of guards. A guard
// returns its argument, and is charged for the work that follows it.

// The guards. A transform can't call them, because a name can't start with @.
const (
	guardRead   = "@read"   // the value is compared or used as a key, which may read all of it
	guardSearch = "@search" // the value is the right side of in
	guardLoop   = "@loop"   // a macro iterates over the value; the second argument is the size of the loop's code
)

const (
	bytesPerCost = 10 // bytes of a string that are read or built for a cost of 1
	elementCost  = 4  // for reading or building one element of a list or an object
)

func guardFunctions() []cel.EnvOption {
	same := cel.SingletonUnaryBinding(func(v ref.Val) ref.Val { return v })
	dyn := cel.DynType
	return []cel.EnvOption{
		cel.Function(guardRead, cel.Overload("guard_read", []*cel.Type{dyn}, dyn), same),
		cel.Function(guardSearch, cel.Overload("guard_search", []*cel.Type{dyn}, dyn), same),
		// The result is dyn, so a loop's variable has no static type. With one, each map(x, {x: x}) would double the type,
		// and the time to check it.
		cel.Function(guardLoop, cel.Overload("guard_loop", []*cel.Type{dyn, cel.IntType}, dyn),
			cel.SingletonBinaryBinding(func(v, _ ref.Val) ref.Val { return loopRange(v) })),
	}
}

// loopRange replaces an object by its sorted keys. Go's order is random, and every attempt must get the same body.
func loopRange(v ref.Val) ref.Val {
	switch v := v.(type) {
	case traits.Lister:
		return v
	case traits.Mapper:
		if sizeOf(v) > maxItems {
			return tooMany()
		}
		keys, err := sortedKeys(v)
		if err != nil {
			return types.WrapErr(err)
		}
		return types.NewStringList(types.DefaultTypeAdapter, keys)
	}
	return wrongType()
}

// addGuards inserts the guards into a parsed transform.
func addGuards(tree *ast.AST) {
	factory := ast.NewExprFactory()
	id := ast.MaxID(tree)
	guard := func(name string, e ast.Expr, more ...ast.Expr) ast.Expr {
		if e.Kind() == ast.LiteralKind && name != guardLoop {
			return e
		}
		id++
		if position, ok := tree.SourceInfo().GetOffsetRange(e.ID()); ok {
			tree.SourceInfo().SetOffsetRange(id, position)
		}
		return factory.NewCall(id, name, append([]ast.Expr{e}, more...)...)
	}
	isLiteral := func(e ast.Expr) bool { return e.Kind() == ast.LiteralKind }
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		switch e.Kind() {
		case ast.CallKind:
			name := e.AsCall().FunctionName()
			args := e.AsCall().Args()
			switch {
			case (name == operators.Equals || name == operators.NotEquals) && !slices.ContainsFunc(args, isLiteral):
				e.SetKindCase(factory.NewCall(e.ID(), name, guard(guardRead, args[0]), guard(guardRead, args[1])))
			case name == operators.In:
				e.SetKindCase(factory.NewCall(e.ID(), name, guard(guardRead, args[0]), guard(guardSearch, args[1])))
			case name == operators.Index || name == operators.OptIndex:
				e.SetKindCase(factory.NewCall(e.ID(), name, args[0], guard(guardRead, args[1])))
			}
		case ast.MapKind:
			var entries []ast.EntryExpr
			for _, entry := range e.AsMap().Entries() {
				was := entry.AsMapEntry()
				key := guard(guardRead, was.Key())
				entries = append(entries, factory.NewMapEntry(entry.ID(), key, was.Value(), was.IsOptional()))
			}
			e.SetKindCase(factory.NewMap(e.ID(), entries))
		case ast.ComprehensionKind:
			loop := e.AsComprehension()
			id++
			size := factory.NewLiteral(id, types.Int(codeSize(loop.LoopStep())))
			e.SetKindCase(factory.NewComprehension(e.ID(), guard(guardLoop, loop.IterRange(), size), loop.IterVar(),
				loop.AccuVar(), loop.AccuInit(), loop.LoopCondition(), loop.LoopStep(), loop.Result()))
		}
	}))
}

// codeSize returns the cost of evaluating each node of an expression once.
func codeSize(e ast.Expr) (size int) {
	ast.PostOrderVisit(e, ast.NewExprVisitor(func(ast.Expr) { size++ }))
	return size
}

// transformCosts charges each call by the size of what it reads and builds.
type transformCosts struct{}

func (transformCosts) CallCost(function, _ string, args []ref.Val, result ref.Val) *uint64 {
	cost := 1 + conversionCost(function, args)
	switch function {
	case guardRead:
		cost += readCost(result, maxTransformCost)
	case guardSearch:
		if _, ok := result.(traits.Lister); ok {
			cost += readCost(result, maxTransformCost)
		}
	case guardLoop:
		if _, ok := args[0].(traits.Mapper); ok {
			cost += 4 * readCost(result, maxTransformCost) // for sorting the keys
			if types.IsError(result) {
				cost += elementCost * elements(args[0])
			}
		}
		cost += elements(result) * uint64(args[1].(types.Int))
	case "matches":
		cost += 100 * textCost(args[0])
	default:
		cost += textCost(result)
		for _, arg := range args {
			cost += textCost(arg)
		}
		if function == "join" {
			cost += elementCost * elements(args[0])
		}
		if _, grows := result.(traits.MutableLister); !grows && (function == operators.Add || function == "split") {
			cost += elementCost * elements(result)
		}
		if function == "join" && types.IsError(result) {
			cost += maxOutput / bytesPerCost // it may have copied that much before it failed
		}
	}
	return &cost
}

func textCost(v ref.Val) uint64 {
	switch v := v.(type) {
	case types.String:
		return uint64(len(v)+bytesPerCost-1) / bytesPerCost
	case largeNumber:
		return textCost(types.String(v))
	}
	return 0
}

// elements returns the size of a list or an object, and 0 for any other value.
func elements(v ref.Val) uint64 {
	switch v := v.(type) {
	case traits.Lister:
		return uint64(sizeOf(v))
	case traits.Mapper:
		return uint64(sizeOf(v))
	}
	return 0
}

// readCost returns the cost of reading all of a value. It stops counting when the cost exceeds limit.
func readCost(v ref.Val, limit uint64) uint64 {
	cost := textCost(v) + elementCost*elements(v)
	read := func(part ref.Val) {
		if cost <= limit {
			cost += readCost(part, limit-cost)
		}
	}
	switch v := v.(type) {
	case *types.Optional:
		cost++
		if v.HasValue() {
			read(v.GetValue())
		}
	case traits.Lister:
		for i := 0; i < sizeOf(v) && cost <= limit; i++ {
			read(v.Get(types.Int(i)))
		}
	case traits.Mapper:
		if cost > limit {
			break
		}
		for keys := v.Iterator(); keys.HasNext() == types.True && cost <= limit; {
			key := keys.Next()
			read(key)
			read(v.Get(key))
		}
	}
	return cost
}

package expression

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// Amounts are converted by moving the decimal point in their text, so no float takes part.

const (
	maxDecimals = 18
	floatDigits = 15 // a decimal with up to this many significant digits survives the conversion to a float and back

	// asWritten is like an index, but returns a JSON number as its text. A name that starts with @ can't be called.
	asWritten = "@written"
)

func moneyFunctions() []cel.EnvOption {
	two := []*cel.Type{cel.DynType, cel.DynType}
	return []cel.EnvOption{
		cel.Function("toMinor", cel.Overload("toMinor", two, cel.IntType, cel.BinaryBinding(toMinor))),
		cel.Function("fromMinor", cel.Overload("fromMinor", two, cel.StringType, cel.BinaryBinding(fromMinor))),
		cel.Function(asWritten, cel.Overload("as_written", two, cel.DynType, cel.BinaryBinding(written))),
		cel.Macros(readAsWritten("toMinor"), readAsWritten("fromMinor")),
	}
}

// readAsWritten returns a macro that makes a function read an amount such as body.price before it becomes a float.
func readAsWritten(function string) cel.Macro {
	expand := func(f cel.MacroExprFactory, _ ast.Expr, args []ast.Expr) (ast.Expr, *common.Error) {
		amount := args[0]
		switch call := amount.AsCall(); {
		case amount.Kind() == ast.SelectKind && !amount.AsSelect().IsTestOnly():
			field := amount.AsSelect()
			amount = f.NewCall(asWritten, field.Operand(), f.NewLiteral(types.String(field.FieldName())))
		case call.FunctionName() == operators.Index && call.Args()[1].Kind() == ast.LiteralKind:
			amount = f.NewCall(asWritten, call.Args()...)
		}
		return f.NewCall(function, amount, args[1]), nil
	}
	return cel.GlobalMacro(function, 2, expand)
}

func written(parent, key ref.Val) ref.Val {
	var parsed any
	switch parent := parent.(type) {
	case *object:
		parsed, _ = parent.member(key)
	case traits.Mapper:
	case traits.Lister:
		i, ok := key.(types.Int)
		if ok && (i < 0 || int(i) >= sizeOf(parent)) {
			return types.NewErr("index out of bounds")
		}
		if elements, inMessage := parent.(*list); ok && inMessage {
			parsed = elements.element(int(i))
		}
	case *types.Optional:
		return notAmount()
	default:
		return types.NewErr("no such key: %v", key)
	}
	if number, ok := parsed.(document.JSON); ok && number.IsNumber() {
		return types.String(number.Text())
	}
	return parent.(traits.Indexer).Get(key)
}

// toMinor converts an amount such as "19.99" to the number of its minor units.
func toMinor(amount, unit ref.Val) ref.Val {
	decimals, err := decimalsOf(unit)
	if err != nil {
		return err
	}
	return shift(amount, decimals)
}

// fromMinor converts a number of minor units to a string with all of the unit's decimals.
func fromMinor(amount, unit ref.Val) ref.Val {
	decimals, err := decimalsOf(unit)
	if err != nil {
		return err
	}
	minor := shift(amount, 0)
	whole, ok := minor.(types.Int)
	if !ok {
		return minor
	}
	digits, negative := strings.CutPrefix(strconv.FormatInt(int64(whole), 10), "-")
	if decimals > 0 {
		digits = strings.Repeat("0", max(0, decimals+1-len(digits))) + digits
		digits = digits[:len(digits)-decimals] + "." + digits[len(digits)-decimals:]
	}
	if negative {
		digits = "-" + digits
	}
	return types.String(digits)
}

var decimalNumber = regexp.MustCompile(`^([+-]?)([0-9]*)(?:\.([0-9]*))?(?:[eE]([+-]?[0-9]{1,4}))?$`)

func notAmount() ref.Val { return fail(`an amount must be a number, or a string such as "19.99"`) }

// shift multiplies an amount by 10 to the power of places. It fails unless the result is exactly an int.
func shift(amount ref.Val, places int) ref.Val {
	var text string
	switch amount := amount.(type) {
	case types.String:
		text = string(amount)
	case largeNumber:
		text = string(amount)
	case types.Int, types.Uint:
		text = fmt.Sprint(amount.Value())
	case types.Double:
		text = strconv.FormatFloat(float64(amount), 'e', -1, 64)
	}
	if len(text) > maxNumberText {
		return fail(fmt.Sprintf("an amount is longer than %d characters", maxNumberText))
	}
	parts := decimalNumber.FindStringSubmatch(text)
	if parts == nil || parts[2]+parts[3] == "" {
		return notAmount()
	}
	sign, whole, fraction := parts[1], parts[2], parts[3]
	exponent, _ := strconv.Atoi(parts[4]) // 0 if there is none
	all := strings.TrimLeft(whole+fraction, "0")
	digits := strings.TrimRight(all, "0")
	zeros := places + exponent - len(fraction) + len(all) - len(digits)
	switch {
	case digits == "":
		return types.IntZero
	case zeros < 0:
		return fail("an amount has a fraction of a minor unit, which would be lost")
	case amount.Type() == types.DoubleType && len(digits)+zeros > floatDigits:
		return fail(fmt.Sprintf("an amount is a float with more than %d digits, so it may be inexact", floatDigits))
	}
	minor, err := strconv.ParseInt(sign+digits+strings.Repeat("0", min(zeros, 20)), 10, 64)
	if err != nil {
		return fail("an amount doesn't fit into 64 bits")
	}
	return types.Int(minor)
}

// decimalsOf accepts a number of decimals, or the code of a currency in either case.
func decimalsOf(unit ref.Val) (int, *types.Err) {
	switch unit := unit.(type) {
	case types.Int:
		if unit >= 0 && unit <= maxDecimals {
			return int(unit), nil
		}
	case types.String:
		if len(unit) == 3 {
			if decimals, ok := currencyDecimals[strings.ToUpper(string(unit))]; ok {
				return decimals, nil
			}
		}
		return 0, fail("a currency isn't in ISO 4217: give its number of decimals as an int instead")
	}
	return 0, fail(fmt.Sprintf("an amount needs a currency code, or from 0 to %d decimals", maxDecimals))
}

// currencyDecimals has the minor units of ISO 4217: its list of 2024-06-25, and XCG. The table in x/text is CLDR's,
// which describes how prices are displayed, and has no decimals for IDR or COP.
var currencyDecimals = func() map[string]int {
	byCode := map[string]int{}
	for decimals, codes := range map[int]string{
		0: "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF",
		2: `AED AFN ALL AMD ANG AOA ARS AUD AWG AZN BAM BBD BDT BGN BMD BND BOB BOV BRL BSD BTN BWP BYN BZD CAD CDF CHE
			CHF CHW CNY COP COU CRC CUC CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD
			HNL HTG HUF IDR ILS INR IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU
			MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR PLN QAR RON RSD RUB SAR SBD SCR SDG
			SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD USN UYU UZS VED VES WST
			XCD XCG YER ZAR ZMW ZWG`,
		3: "BHD IQD JOD KWD LYD OMR TND",
		4: "CLF UYW",
	} {
		for code := range strings.FieldsSeq(codes) {
			byCode[code] = decimals
		}
	}
	return byCode
}()

package expression

import (
	"fmt"
	"unicode/utf8"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/internal/document"
	"github.com/inboxd/inboxd/providers"
)

// decoders are the functions that unwrap a string. Their errors contain no part of it.
var decoders = map[string]func(text string) (any, error){
	"parseJSON": func(text string) (any, error) { return parseJSON([]byte(text)) },
	// A string is UTF-8, whatever charset the document in it declares.
	"parseXML":  func(text string) (any, error) { return document.XML([]byte(text), "text/xml; charset=utf-8") },
	"parseForm": func(text string) (any, error) { return document.Form([]byte(text), "", providers.NoText) },
	"decodeJWS": func(text string) (any, error) {
		payload, err := document.JWSPayload(text)
		if err != nil {
			return nil, err
		}
		return parseJSON(payload)
	},
	"decodeBase64": func(text string) (any, error) {
		decoded, err := document.Base64(text)
		if err == nil && !utf8.Valid(decoded) {
			err = &failure{"the decoded bytes aren't UTF-8 text"}
		}
		return string(decoded), err
	},
}

func parseJSON(doc []byte) (any, error) {
	if value, ok := providers.ReadJSON(doc); ok {
		return value, nil
	}
	return nil, &failure{"the text isn't JSON"}
}

// decodeFunctions returns the decoders, which accept strings of up to maxText bytes, and the functions that give a
// decoded value a fixed shape.
func decodeFunctions(adapter types.Adapter, maxText int) []cel.EnvOption {
	dyn := cel.DynType
	options := []cel.EnvOption{
		cel.Function("asList", cel.Overload("asList", []*cel.Type{dyn}, cel.ListType(dyn),
			cel.UnaryBinding(func(v ref.Val) ref.Val {
				v, ok := present(v)
				if !ok {
					return adapter.NativeToValue([]any{})
				}
				if _, ok := v.(traits.Lister); ok {
					return v
				}
				return adapter.NativeToValue([]any{v})
			}))),
		cel.Function("coalesce", cel.Overload("coalesce", []*cel.Type{dyn, dyn}, dyn,
			cel.BinaryBinding(func(v, fallback ref.Val) ref.Val {
				if v, ok := present(v); ok {
					return v
				}
				return fallback
			}))),
	}
	for name, decode := range decoders {
		options = append(options, cel.Function(name, cel.Overload(name, []*cel.Type{cel.StringType}, dyn,
			cel.UnaryBinding(func(text ref.Val) ref.Val {
				if len(str(text)) > maxText {
					return fail(fmt.Sprintf("a string is longer than the %d bytes that %s accepts", maxText, name))
				}
				value, err := decode(str(text))
				if err != nil {
					return fail(name + ": " + err.Error())
				}
				return adapter.NativeToValue(value)
			}))))
	}
	return options
}

// present returns the value in an optional value, or v itself. It reports false if that is missing or null.
func present(v ref.Val) (ref.Val, bool) {
	for {
		optional, ok := v.(*types.Optional)
		if !ok {
			return v, v.Type() != types.NullType
		}
		if !optional.HasValue() {
			return v, false
		}
		v = optional.GetValue()
	}
}

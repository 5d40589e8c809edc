package expression

import (
	"fmt"
	"unicode/utf8"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/internal/lib/document"
	"github.com/inboxd/inboxd/providers"
)

// decoders are the functions that unwrap a string. Their errors contain no part of it.
var decoders = map[string]func(text string) (any, error){
	"parseJSON": parseJSON,
	// A string is UTF-8, whatever charset the document in it declares.
	"parseXML":  func(text string) (any, error) { return document.XML([]byte(text), "text/xml; charset=utf-8") },
	"parseForm": func(text string) (any, error) { return document.Form([]byte(text), "", providers.NoText) },
	"decodeJWS": func(text string) (any, error) {
		payload, err := document.JWSPayload(text)
		if err != nil {
			return nil, err
		}
		return parseJSON(string(payload))
	},
	"decodeBase64": func(text string) (any, error) {
		decoded, err := document.Base64(text)
		if err == nil && !utf8.Valid(decoded) {
			err = &failure{"the decoded bytes aren't UTF-8 text"}
		}
		return string(decoded), err
	},
}

func parseJSON(text string) (any, error) {
	if value, ok := document.ReadJSON(text); ok {
		return value, nil
	}
	return nil, &failure{"the text isn't JSON"}
}

// decodeFunctions declares the decoders, and the functions that give a decoded value a fixed shape.
func decodeFunctions() []cel.EnvOption {
	dyn := cel.DynType
	options := []cel.EnvOption{
		cel.Function("asList", cel.Overload("asList", []*cel.Type{dyn}, cel.ListType(dyn), cel.LateFunctionBinding())),
		cel.Function("coalesce", cel.Overload("coalesce", []*cel.Type{dyn, dyn}, dyn,
			cel.BinaryBinding(func(v, fallback ref.Val) ref.Val {
				if v, ok := present(v); ok {
					return v
				}
				return fallback
			}))),
	}
	for name := range decoders {
		overload := cel.Overload(name, []*cel.Type{cel.StringType}, dyn, cel.LateFunctionBinding())
		options = append(options, cel.Function(name, overload))
	}
	return options
}

// decode calls the decoder with this name.
func (m *meter) decode(name, text string) ref.Val {
	if limit := m.language.maxDecoded; len(text) > limit {
		return fail(fmt.Sprintf("a string is longer than the %d bytes that %s accepts", limit, name))
	}
	value, err := decoders[name](text)
	if err != nil {
		return fail(name + ": " + err.Error())
	}
	return m.value(value)
}

func (m *meter) asList(v ref.Val) ref.Val {
	v, ok := present(v)
	if !ok {
		return &list{meter: m}
	}
	if _, ok := v.(traits.Lister); ok {
		return v
	}
	return &list{meter: m, tree: []any{v}}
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

package expression

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/internal/lib/document"
	"github.com/inboxd/inboxd/providers"
)

// maxNumberText is the length up to which a transform parses a number.
const maxNumberText = 64

// largeNumber is a number in a body that doesn't fit into 64 bits. A transform can copy it or convert it to a string,
// but can't calculate with it.
type largeNumber string

var largeNumberType = types.NewOpaqueType("large_number")

func (n largeNumber) ConvertToNative(reflect.Type) (any, error) { return nil, errors.ErrUnsupported }
func (n largeNumber) ConvertToType(ref.Type) ref.Val            { return wrongType() }
func (n largeNumber) Equal(other ref.Val) ref.Val               { return types.Bool(other == ref.Val(n)) }
func (n largeNumber) Type() ref.Type                            { return largeNumberType }
func (n largeNumber) Value() any                                { return providers.Number(n) }

var (
	errOutputSize  = fmt.Errorf("the result is larger than %d bytes", maxOutput)
	errOutputDepth = fmt.Errorf("the result is nested more than %d levels deep", maxOutputDepth)
)

// encode writes the result of a transform as compact JSON, with the keys of objects in sorted order.
func encode(result ref.Val, m *meter) ([]byte, error) {
	e := encoder{meter: m}
	e.scalars = json.NewEncoder(&e.out)
	e.scalars.SetEscapeHTML(false)
	if err := e.value(result, 0); err != nil {
		return nil, err
	}
	if e.out.Len() > maxOutput {
		return nil, errOutputSize
	}
	if first := e.out.Bytes()[0]; first != '{' && first != '[' {
		return nil, errors.New("the result is neither an object nor a list")
	}
	return e.out.Bytes(), nil
}

// encoder stops when the output is too large. Each value adds at least one byte, so that also bounds its time.
type encoder struct {
	meter   *meter
	out     bytes.Buffer
	scalars *json.Encoder // writes to out
}

// value writes a CEL value or a part of the parsed body. depth is the number of objects and lists around it.
func (e *encoder) value(v any, depth int) error {
	if e.out.Len() > maxOutput {
		return errOutputSize
	}
	switch v := v.(type) {
	case nil, types.Null:
		e.out.WriteString("null")
		return nil
	case providers.Number:
		if e.out.Len()+len(v) > maxOutput {
			return errOutputSize
		}
		e.out.WriteString(string(v))
		return nil
	case string:
		if e.out.Len()+len(v) > maxOutput {
			return errOutputSize
		}
		return e.scalar(v)
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return errors.New("the result contains a number that is infinite or undefined")
		}
		return e.scalar(v)
	case bool, int64, uint64:
		return e.scalar(v)
	case types.String, types.Bool, types.Int, types.Uint, types.Double, largeNumber:
		return e.value(v.(ref.Val).Value(), depth)
	case types.Timestamp:
		return e.value(v.ConvertToType(types.StringType), depth)
	case document.JSON:
		if v.IsNumber() { // it stays as it was written
			return e.value(providers.Number(v.Text()), depth)
		}
		return e.value(e.meter.value(v), depth)
	case providers.Unclear, []any, map[string]any:
		return e.value(e.meter.value(v), depth)
	case *types.Err:
		return errors.New(explain(v, ""))
	case *types.Optional:
		if !v.HasValue() {
			return e.value(nil, depth)
		}
		return e.value(v.GetValue(), depth)
	case *list:
		return e.list(v.size(), v.element, depth)
	case traits.Lister:
		return e.list(sizeOf(v), func(i int) any { return v.Get(types.Int(i)) }, depth)
	case traits.Mapper:
		keys, err := sortedKeys(v)
		if err != nil {
			return err
		}
		return e.object(keys, func(key string) any {
			if o, ok := v.(*object); ok {
				parsed, _ := o.member(types.String(key))
				return parsed
			}
			return v.Get(types.String(key))
		}, depth)
	}
	return errors.New("the result contains a value that JSON doesn't have, such as bytes")
}

func (e *encoder) scalar(v any) error {
	if err := e.scalars.Encode(v); err != nil {
		return errors.New("the result contains a value that can't be written as JSON") // err may quote the value
	}
	e.out.Truncate(e.out.Len() - len("\n"))
	return nil
}

func (e *encoder) list(size int, element func(int) any, depth int) error {
	if depth >= maxOutputDepth {
		return errOutputDepth
	}
	e.out.WriteByte('[')
	for i := range size {
		if i > 0 {
			e.out.WriteByte(',')
		}
		if err := e.value(element(i), depth+1); err != nil {
			return err
		}
	}
	return e.out.WriteByte(']')
}

func (e *encoder) object(keys []string, member func(string) any, depth int) error {
	if depth >= maxOutputDepth {
		return errOutputDepth
	}
	e.out.WriteByte('{')
	for i, key := range keys {
		if i > 0 {
			e.out.WriteByte(',')
		}
		if err := e.value(key, depth); err != nil {
			return err
		}
		e.out.WriteByte(':')
		if err := e.value(member(key), depth+1); err != nil {
			return err
		}
	}
	return e.out.WriteByte('}')
}

func sortedKeys(object traits.Mapper) ([]string, error) {
	keys := make([]string, 0, sizeOf(object))
	for all := object.Iterator(); all.HasNext() == types.True; {
		key, ok := all.Next().(types.String)
		if !ok {
			return nil, &failure{`the key of an object isn't a string; quote a key that is meant as it is, as in {"body": …}`}
		}
		keys = append(keys, string(key))
	}
	slices.Sort(keys)
	return keys, nil
}

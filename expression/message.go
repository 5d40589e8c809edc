package expression

import (
	"strconv"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/providers"
)

// message provides the variables of an expression. The body and the headers are parsed once, on first use.
type message struct {
	*inbox.Message
	source    *inbox.Source // nil if the source no longer exists
	signature func(*inbox.Source) string
	body      any
	headers   any
}

// Parent implements cel.Activation.
func (m *message) Parent() cel.Activation { return nil }

// ResolveName implements cel.Activation.
func (m *message) ResolveName(name string) (any, bool) {
	switch name {
	case "source":
		if m.source == nil {
			return fail("the message's source no longer exists"), true
		}
		return types.String(m.source.Name), true
	case "message_type":
		return types.String(m.MessageType), true
	case "message_id":
		return types.String(m.MessageID), true
	case "biz_key":
		return types.String(m.BizKey), true
	case "ordering_key":
		return types.String(m.OrderingKey), true
	case "headers":
		if m.headers == nil {
			m.headers = m.readHeaders()
		}
		return m.headers, true
	case "body":
		if m.body == nil {
			m.body = readBody(m.Message)
		}
		return m.body, true
	}
	return nil, false
}

// readHeaders omits the headers that are masked for operators. Otherwise an expression could extract a signature one
// character at a time.
func (m *message) readHeaders() any {
	if m.source == nil {
		return fail("the message's source no longer exists, so its secret headers can't be identified")
	}
	signature := m.signature(m.source)
	values := map[string]string{"content-type": m.ContentType}
	for name, value := range m.Headers.All() {
		if inbox.IsSecretHeader(name) || strings.EqualFold(name, signature) {
			continue
		}
		name = strings.ToLower(name)
		if before, again := values[name]; again {
			value = before + ", " + value // RFC 9110 section 5.3
		}
		values[name] = value
	}
	return headers{types.NewStringStringMap(types.DefaultTypeAdapter, values)}
}

// headers is a map with case-insensitive keys.
type headers struct{ traits.Mapper }

func lower(name ref.Val) ref.Val {
	if text, ok := name.(types.String); ok {
		return types.String(strings.ToLower(string(text)))
	}
	return name
}

func (h headers) Find(name ref.Val) (ref.Val, bool) { return h.Mapper.Find(lower(name)) }
func (h headers) Get(name ref.Val) ref.Val          { return h.Mapper.Get(lower(name)) }
func (h headers) Contains(name ref.Val) ref.Val     { return h.Mapper.Contains(lower(name)) }

// readBody parses the body as strict JSON. An ambiguous value makes an expression fail only if the expression reads
// that value.
func readBody(m *inbox.Message) any {
	body, err := m.DecodedBody()
	if err != nil {
		return fail(err.Error())
	}
	if value, ok := providers.ReadJSON(body); ok {
		return bodyAdapter.NativeToValue(value)
	}
	return fail("the body isn't JSON")
}

// readNumber keeps integers exact. As doubles, two different ids above 2^53 could compare as equal.
func readNumber(text string) ref.Val {
	if strings.ContainsAny(text, ".eE") {
		if double, err := strconv.ParseFloat(text, 64); err == nil {
			return types.Double(double)
		}
	} else if whole, err := strconv.ParseInt(text, 10, 64); err == nil {
		return types.Int(whole)
	} else if whole, err := strconv.ParseUint(text, 10, 64); err == nil {
		return types.Uint(whole)
	}
	return fail("a number in the body is too large")
}

// adapter converts the values of a body to CEL values when an expression reads them.
type adapter struct{ types.Adapter }

var bodyAdapter = adapter{types.DefaultTypeAdapter}

func (a adapter) NativeToValue(value any) ref.Val {
	switch value := value.(type) {
	case map[string]any:
		return object{types.NewStringInterfaceMap(a, value)}
	case []any:
		return list{types.NewDynamicList(a, value)}
	case providers.Number:
		return readNumber(string(value))
	case providers.Unclear:
		return fail("a value in the body is ambiguous: " + string(value))
	}
	return a.Adapter.NativeToValue(value)
}

// An object or list from the body can be compared with a literal, but not with another object or list from the body.
// That comparison could take as long as reading the whole body.
type (
	object struct{ traits.Mapper }
	list   struct{ traits.Lister }
)

func (o object) Equal(other ref.Val) ref.Val {
	if _, ok := other.(object); ok {
		return fail("two objects can't be compared")
	}
	return types.False
}

func (l list) Equal(other ref.Val) ref.Val {
	if _, ok := other.(list); ok {
		return fail("two lists from the body can't be compared")
	}
	return other.Equal(l.Lister)
}

func (l list) Add(ref.Val) ref.Val { return types.NewErr("no such overload") }

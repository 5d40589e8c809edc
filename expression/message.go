package expression

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/document"
	"github.com/inboxd/inboxd/providers"
)

// sheets is what expressions need to know about a source's provider.
type sheets struct {
	signature func(*inbox.Source) string
	readEvent func(source *inbox.Source, contentType string, body []byte) (any, error)
}

// builtinSheets reads events as the built-in sheets describe them.
func builtinSheets(signature func(*inbox.Source) string) (sheets, error) {
	catalog, err := providers.Embedded()
	if err != nil {
		return sheets{}, err
	}
	return sheets{signature, catalog.ReadEvent}, nil
}

// message provides the variables of an expression or a transform.
type message struct {
	*inbox.Message
	*sheets
	source  *inbox.Source // nil if the source no longer exists
	adapter types.Adapter
	maxBody int // the largest decoded body that is read; 0 for no limit

	headers, query, body, form, xml, event any // each is parsed on first use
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
	case "query":
		if m.query == nil {
			m.query = m.value(document.Form([]byte(m.Headers.Query()), "", providers.NoText))
		}
		return m.query, true
	case "body":
		return m.parse(&m.body, readJSON), true
	case "form":
		return m.parse(&m.form, readForm), true
	case "xml":
		return m.parse(&m.xml, readXML), true
	case "event":
		return m.parse(&m.event, m.unwrap), true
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

// parse returns a variable that is read from the decoded body. The errors of read must contain no part of the body.
func (m *message) parse(variable *any, read func(body []byte, contentType string) (any, error)) any {
	if *variable != nil {
		return *variable
	}
	switch body, err := m.DecodedBody(); {
	case err != nil:
		*variable = fail(err.Error())
	case m.maxBody > 0 && len(body) > m.maxBody:
		*variable = fail(fmt.Sprintf("the body is larger than the %d bytes that a transform can read", m.maxBody))
	default:
		*variable = m.value(read(body, m.contentType()))
	}
	return *variable
}

func (m *message) value(parsed any, err error) ref.Val {
	if err != nil {
		return fail(err.Error())
	}
	return m.adapter.NativeToValue(parsed)
}

// contentType also covers a quarantined request, which has its content type among its headers.
func (m *message) contentType() string {
	if m.ContentType == "" {
		for name, value := range m.Headers.All() {
			if strings.EqualFold(name, "Content-Type") {
				return value
			}
		}
	}
	return m.ContentType
}

// readJSON parses strict JSON. An ambiguous value makes an expression fail only if the expression reads that value.
func readJSON(body []byte, contentType string) (any, error) {
	if value, ok := providers.ReadJSON(body); ok {
		return value, nil
	}
	return nil, wrongFormat("JSON", body, contentType)
}

func readForm(body []byte, contentType string) (any, error) {
	if !document.IsForm(body, contentType) {
		return nil, wrongFormat("a form", body, contentType)
	}
	return document.Form(body, contentType, providers.NoText)
}

func readXML(body []byte, contentType string) (any, error) {
	if !document.IsXML(body) {
		return nil, wrongFormat("XML", body, contentType)
	}
	return document.XML(body, contentType)
}

func (m *message) unwrap(body []byte, contentType string) (any, error) {
	if m.source == nil {
		return nil, errors.New("the message's source no longer exists, so its event can't be unwrapped")
	}
	return m.readEvent(m.source, contentType, body)
}

// wrongFormat returns the error for a body that doesn't have the wanted format. It names the variable that fits.
func wrongFormat(wanted string, body []byte, contentType string) error {
	advice := ""
	switch {
	case document.IsXML(body):
		advice = " but XML: use the variable xml or event"
	case document.IsForm(body, contentType) && len(body) > 0:
		advice = " but a form: use the variable form or event"
	case wanted != "JSON" && json.Valid(body):
		advice = " but JSON: use the variable body or event"
	}
	return fmt.Errorf("the body isn't %s%s", wanted, advice)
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

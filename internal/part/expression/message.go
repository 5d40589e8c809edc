package expression

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	celfunctions "cel.dev/cel-go/common/functions"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/document"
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
	meter
	source *inbox.Source // nil if the source no longer exists

	headers, query, body, form, xml, event any // each is parsed on first use
}

// ResolveFunction implements interpreter.FunctionActivation. It provides the functions that need the meter.
func (m *message) ResolveFunction(name string) (celfunctions.LateBoundOp, bool) {
	return func(_ string, args ...ref.Val) ref.Val {
		switch name {
		case "double":
			return m.toDouble(args[0])
		case "asList":
			return m.asList(args[0])
		}
		return m.decode(name, str(args[0]))
	}, true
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
	case "path":
		return types.String(m.Headers.Path()), true
	case "query":
		if m.query == nil {
			m.query = m.result(document.Form([]byte(m.Headers.Query()), "", providers.NoText))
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
	size := 0
	repeated := map[string][]string{} // appending to a string for each repetition would take quadratic time
	for name, value := range m.Headers.All() {
		if inbox.IsSecretHeader(name) || strings.EqualFold(name, signature) {
			continue
		}
		size += len(name) + len(value)
		name = strings.ToLower(name)
		if _, again := values[name]; again {
			repeated[name] = append(repeated[name], value)
		} else {
			values[name] = value
		}
	}
	for name, more := range repeated {
		values[name] += ", " + strings.Join(more, ", ") // RFC 9110 section 5.3
	}
	names := types.NewStringList(types.DefaultTypeAdapter, slices.Collect(maps.Keys(values)))
	return headers{types.NewStringStringMap(types.DefaultTypeAdapter, values), names, &m.meter, size}
}

// parse returns a variable that is read from the decoded body. The errors of read must contain no part of the body.
func (m *message) parse(variable *any, read func(body []byte, contentType string) (any, error)) any {
	if *variable != nil {
		return *variable
	}
	switch body, err := m.DecodedBody(); {
	case err != nil:
		*variable = fail(err.Error())
	case m.language.builds && len(body) > maxInput:
		*variable = fail(fmt.Sprintf("the body is larger than the %d bytes that a transform can read", maxInput))
	default:
		m.bodySize = len(body)
		*variable = m.result(read(body, m.contentType()))
	}
	return *variable
}

func (m *message) result(parsed any, err error) ref.Val {
	if err != nil {
		return fail(err.Error())
	}
	return m.value(parsed)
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
	if value, ok := document.ReadJSON(string(body)); ok {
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

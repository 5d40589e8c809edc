package providers

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/document"
	"github.com/inboxd/inboxd/providers/keys"
)

// ReadEvent returns the event in the decoded body of a stored message, as a value for the ReadEventsWith methods of the
// package expression. The event is the document that the source's scheme or the sheet's payload wraps, or else the body
// itself. It may be JSON, XML or a form; any other text is returned as a string.
//
// ReadEvent verifies nothing and reads no header, so it never returns the claims of a bearer token. No error contains a
// part of the message.
func (c *Catalog) ReadEvent(src *inbox.Source, contentType string, body []byte) (any, error) {
	var s spec
	if src.Provider != "" { // inboxd's notices have no provider
		var err error
		if s, _, err = c.configured(src); err != nil {
			return nil, errors.New("the source's sheet or variant is unknown, so the event can't be unwrapped")
		}
	}
	isForm := document.IsForm(body, contentType)
	if in := s.signature.in; in != nil && in.kind == inForm && !isForm {
		// Signed fields could be hidden in a string of a forged JSON document.
		return nil, errors.New("the provider signs a form, but the body isn't one")
	}
	if s.payload.in != nil && s.payload.in.kind == inBody && s.payload.encoding != "plain" {
		return s.payload.decode(string(body))
	}
	var outer any
	var err error
	if isForm {
		outer, err = document.Form(body, contentType, NoText)
	} else {
		outer, err = readDocument(body, contentType)
	}
	if err != nil {
		return nil, err
	}
	wrapped, in := s.payload, s.payload.in
	switch {
	case s.signature.scheme == "wechatpay":
		return s.decryptResource(outer, src.Secrets)
	case s.signature.scheme == "app-store":
		wrapped.encoding = encodingJWS
		in = s.signature.in
	case s.signature.scheme == "sns" && in == nil:
		in = &place{kind: inJSON, path: []step{{"Message", -1}}}
	}
	var inner any
	switch {
	case in != nil && in.kind == inForm && isForm:
		inner = parsedAt(outer, step{in.name, -1})
		if _, repeated := inner.([]any); repeated {
			inner = Twice
		}
	case in != nil && in.kind == inJSON && !isForm:
		inner = parsedAt(outer, in.path...)
	}
	switch inner := inner.(type) {
	case nil: // many providers wrap only some of their messages
		return outer, nil
	case Unclear:
		return nil, fmt.Errorf("the field with the event is ambiguous: %s", inner)
	case string:
		return wrapped.decode(inner)
	}
	return inner, nil
}

// encodingJWS is the encoding of Apple's event. A sheet can't name it, because the scheme implies it.
const encodingJWS = "jws"

// decode returns the document in the text of a payload.
func (s *payloadSpec) decode(text string) (any, error) {
	if s.encoding == "plain" {
		return readDocument([]byte(text), "text/plain; charset=utf-8") // whatever an XML declaration still says
	}
	decode := document.Base64
	if s.encoding == encodingJWS {
		decode = document.JWSPayload
	}
	doc, err := decode(text)
	if err != nil {
		return nil, fmt.Errorf("the event can't be unwrapped: %w", err)
	}
	return readDocument(doc, "")
}

// readDocument detects the format, because one provider may send several.
func readDocument(doc []byte, contentType string) (any, error) {
	if document.IsXML(doc) {
		return document.XML(doc, contentType)
	}
	switch value, ok := document.ReadJSON(string(doc)); {
	case ok && (value.IsObject() || value.IsList()):
		return value, nil
	case value.IsObject(): // a malformed list may be a text such as "[ALARM] …"
		return nil, errors.New("the event isn't valid JSON")
	}
	if !utf8.Valid(doc) || bytes.IndexByte(doc, 0) >= 0 {
		return nil, errors.New("the event is neither JSON, XML, a form nor UTF-8 text")
	}
	return string(doc), nil
}

// parsedAt returns the value at a path, the Unclear value that is in the way, or nil.
func parsedAt(value any, path ...step) any {
	for _, s := range path {
		switch parent := value.(type) {
		case Unclear:
			return parent
		case document.JSON:
			value = childOf(parent, s)
			continue
		case map[string]any:
			if s.index < 0 {
				value = parent[s.name]
				continue
			}
		case []any:
			if s.index >= 0 && s.index < len(parent) {
				value = parent[s.index]
				continue
			}
		}
		return nil
	}
	return value
}

// childOf returns a string, an Unclear, any other value as a document.JSON, or nil if the child is missing or null.
func childOf(parent document.JSON, s step) any {
	var found []document.JSON
	index := 0
	for quoted, child := range parent.Children() {
		wanted := parent.IsList() && index == s.index
		if parent.IsObject() && s.index < 0 {
			name, ok := document.Unquote(quoted)
			wanted = ok && name == s.name
		}
		index++
		if wanted {
			found = append(found, child)
			if len(found) > 1 {
				return Twice
			}
		}
	}
	switch {
	case len(found) == 0 || found[0].Text() == "null":
		return nil
	case !found[0].IsString():
		return found[0]
	}
	if text, ok := document.Unquote(found[0].Text()); ok {
		return text
	}
	return NoText
}

// decryptResource returns the event in a notification of WeChat Pay. AES-GCM authenticates the ciphertext, so only what
// was encrypted with the source's key is returned, and it reveals nothing about the key.
func (s *spec) decryptResource(notification any, secrets []inbox.Secret) (any, error) {
	field := func(name string) string {
		text, _ := parsedAt(notification, step{"resource", -1}, step{name, -1}).(string)
		return text
	}
	failure := errors.New("the event is encrypted: add the secret apiv3_key to the source")
	for _, secret := range secrets {
		about, key, verifies := s.purposeOf(secret)
		if verifies || about.name != "apiv3_key" {
			continue
		}
		doc, err := keys.OpenWeChatPay([]byte(key), field("nonce"), field("associated_data"), field("ciphertext"))
		if err == nil {
			return readDocument(doc, "")
		}
		failure = errors.New("no apiv3_key of the source decrypts the event")
	}
	return nil, failure
}

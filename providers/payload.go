package providers

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	"encoding/xml"
	"strings"
)

// payloadSpec describes a document that is embedded in a request, such as base64 JSON in a JSON field.
type payloadSpec struct {
	in       *place
	encoding string
	format   string
}

// payload is the embedded document of one request.
type payload struct {
	read   bool
	text   []byte  // nil if there is none
	valid  bool    // it is JSON
	values []value // the scanned values, for JSON
	xml    map[string]xmlText
	broken []byte // the raw content if it can't be decoded; otherwise nil
}

// payloadEncodings are the decoders for a payload's text.
var payloadEncodings = map[string]func(string) ([]byte, error){
	"plain": func(text string) ([]byte, error) { return []byte(text), nil },
	// Line ends are skipped.
	"base64":    func(text string) ([]byte, error) { return base64.StdEncoding.DecodeString(text) },
	"base64url": base64.RawURLEncoding.DecodeString,
}

// compile returns a reader for a value of the payload.
func (s *payloadSpec) compile(b *compiler, path []step) textReader {
	if s.in == nil {
		return func(*requestState) (string, bool) { return "", false }
	}
	if b.readPayload == nil {
		b.readPayload = s.in.compile(b)
	}
	load := func(c *requestState) *payload {
		p := &c.payload
		if p.read {
			return p
		}
		*p = payload{read: true, values: p.values}
		c.unusableRaw = nil
		text, ok := b.readPayload(c)
		ok = ok && (s.in.kind != inBody || c.mayReadBody()) // other places in the body have asked already
		var err error
		p.broken = c.unusableRaw
		if ok {
			p.text, err = payloadEncodings[s.encoding](text)
		}
		if s.format == "xml" {
			p.xml = b.inXML.scan(p.text)
			if p.xml == nil && ok {
				p.broken = []byte(text)
			}
			return p
		}
		if p.values == nil {
			p.values = make([]value, b.inPayload.slots())
		}
		p.valid = b.inPayload.scan(p.text, p.values)
		if !p.valid && err != nil {
			p.broken = []byte(text)
		}
		return p
	}
	if s.format == "xml" {
		var names []string
		for _, s := range path {
			names = append(names, s.name)
		}
		name := strings.Join(names, ".")
		b.inXML.add(name)
		return func(c *requestState) (string, bool) {
			p := load(c)
			found := p.xml[name]
			switch {
			case p.broken != nil:
				return c.unusable(flawUnreadable, p.broken)
			case found.unclear:
				return c.unusable(flawTwice, p.text)
			}
			return found.text, found.text != ""
		}
	}
	slot := b.inPayload.add(path)
	return func(c *requestState) (string, bool) {
		p := load(c)
		if p.broken != nil {
			return c.unusable(flawUnreadable, p.broken)
		}
		return c.textOf(p.values[slot], p.text, p.valid)
	}
}

// rootName returns the name of a JSON object's only member or of an XML document's root element, or "".
func rootName(doc string) string {
	text := trimBOM([]byte(doc))
	if object := bytes.TrimSpace(text); bytes.HasPrefix(object, []byte("{")) && json.Valid(text) {
		return onlyMember(object)
	}
	for dec := xml.NewDecoder(bytes.NewReader(text)); ; {
		token, err := dec.Token()
		if err != nil {
			return ""
		}
		if root, ok := token.(xml.StartElement); ok {
			return root.Name.Local
		}
	}
}

// onlyMember returns the name that all members of a valid JSON object have, or "".
func onlyMember(object []byte) (only string) {
	// Unlike a document.JSONDecoder, this one reads as many levels as json.Valid.
	dec := jsontext.NewDecoder(bytes.NewBuffer(object),
		jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	_, _ = dec.ReadToken() // no read of a valid object fails
	for first := true; dec.PeekKind() == '"'; first = false {
		token, _ := dec.ReadToken()
		name := token.String() // it repairs invalid text
		if !first && name != only {
			return ""
		}
		only = name
		_ = dec.SkipValue()
	}
	return only
}

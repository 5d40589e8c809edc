package document

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
)

const (
	maxXMLDepth  = 100
	maxXMLMarkup = 100_000 // tags and attributes
)

var (
	errXML       = errors.New("the XML is malformed, or uses an entity that XML doesn't predefine")
	errXMLText   = errors.New("the XML isn't valid in its charset")
	errXMLDepth  = fmt.Errorf("the XML is nested more than %d levels deep", maxXMLDepth)
	errXMLMarkup = fmt.Errorf("the XML has more than %d tags and attributes", maxXMLMarkup)
)

// IsXML reports whether a document starts like XML.
func IsXML(doc []byte) bool {
	return firstByte(doc) == '<' || bytes.HasPrefix(doc, []byte("\xff\xfe<\x00")) ||
		bytes.HasPrefix(doc, []byte("\xfe\xff\x00<"))
}

// XML reads a document into an object whose only member is the root element.
//
//   - An element without attributes and children is its trimmed text.
//   - Any other element is an object with its children, its attributes as "@name", and its text, if any, as "#text".
//   - A repeated child becomes a list.
//   - Names have no namespace.
//   - An empty element with the attribute nil is nil. An attribute that only names the type of a text is omitted.
//
// XML loads no DTD, and expands no entity that the document defines. contentType may be "".
func XML(doc []byte, contentType string) (map[string]any, error) {
	text, ok := xmlToUTF8(doc, charsetOf(contentType))
	if !ok {
		return nil, errXMLText
	}
	// Count first, because the decoder returns all attributes of a tag at once.
	if strings.Count(text, "<")+strings.Count(text, "=") > maxXMLMarkup {
		return nil, errXMLMarkup
	}
	decoder := xml.NewDecoder(strings.NewReader(text))
	decoder.CharsetReader = func(_ string, converted io.Reader) (io.Reader, error) { return converted, nil }
	open := []element{{}} // the document, and the elements that haven't ended
	for {
		token, err := decoder.Token()
		last := &open[len(open)-1]
		if errors.Is(err, io.EOF) && len(last.members) == 1 && len(bytes.TrimSpace(last.text)) == 0 {
			return last.members, nil
		}
		if err != nil {
			return nil, errXML
		}
		switch token := token.(type) {
		case xml.StartElement:
			if len(open) == 1 && last.members != nil {
				return nil, errXML // a second root
			}
			if len(open) > maxXMLDepth {
				return nil, errXMLDepth
			}
			open = append(open, element{attributes: token.Attr})
		case xml.CharData:
			last.text = append(last.text, token...)
		case xml.EndElement:
			open = open[:len(open)-1]
			open[len(open)-1].add(token.Name.Local, last.value())
		}
	}
}

var declaredCharset = regexp.MustCompile(`^\s*<\?xml[^>]*\sencoding\s*=\s*["']([\w.:-]+)`)

// xmlToUTF8 takes the charset from the byte order mark, the content type or the declaration (RFC 7303, section 3.2).
func xmlToUTF8(doc []byte, label string) (string, bool) {
	text := string(doc)
	if rest, ok := strings.CutPrefix(text, "\ufeff"); ok {
		return toUTF8(rest, nil)
	}
	if strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff") {
		return toUTF8(text, unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM))
	}
	if declared := declaredCharset.FindStringSubmatch(text[:min(len(text), 200)]); label == "" && declared != nil {
		label = declared[1]
	}
	return toUTF8(text, lookUpCharset(label))
}

type element struct {
	attributes []xml.Attr
	members    map[string]any // nil while there are none
	text       []byte
}

func (e *element) add(name string, value any) {
	if e.members == nil {
		e.members = map[string]any{}
	}
	add(e.members, name, value)
}

// textTypes are the values of the attribute type with which Braintree and Recurly mark a text that isn't a string.
var textTypes = []string{"boolean", "date", "dateTime", "datetime", "decimal", "float", "integer", "symbol"}

func (e *element) value() any {
	text := string(bytes.TrimSpace(e.text))
	isLeaf := e.members == nil
	for _, a := range e.attributes {
		switch name := a.Name.Local; {
		case name == "xmlns" || a.Name.Space == "xmlns":
		case isLeaf && name == "type" && slices.Contains(textTypes, a.Value):
		case isLeaf && name == "nil" && text == "" && a.Value != "false" && a.Value != "0":
			return nil
		default:
			e.add("@"+name, a.Value)
		}
	}
	if e.members == nil {
		return text
	}
	if text != "" {
		e.members["#text"] = text
	}
	return e.members
}

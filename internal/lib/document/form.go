package document

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"strconv"
	"strings"
)

// maxFields is the limit of net/url.
const maxFields = 10_000

var (
	errFields    = fmt.Errorf("the form or query has more than %d fields", maxFields)
	errMultipart = errors.New("the multipart form is damaged or incomplete")
)

// field is a field of a form, before its charset is converted.
type field struct {
	name, text string
	charset    string         // "" unless the field's part names one
	file       map[string]any // nil unless the field is a file
}

// IsForm reports whether a body is a form. Content types are often wrong or missing, so a body that starts like JSON or
// XML is never a form, and a body that starts with a name and "=" always is.
func IsForm(body []byte, contentType string) bool {
	if first := firstByte(body); first == '{' || first == '[' || first == '<' {
		return false
	}
	kind, _, _ := mime.ParseMediaType(contentType)
	if kind == "application/x-www-form-urlencoded" || kind == "multipart/form-data" {
		return true
	}
	name, _, found := bytes.Cut(body, []byte("="))
	return found && len(name) > 0 && !bytes.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r == '"' })
}

// Form reads a form, which is URL-encoded unless its content type is multipart/form-data. A repeated field becomes a
// list, and a file becomes an object with filename, content_type and size. A value that isn't valid in the form's
// charset is replaced by invalid.
//
// The charset is that of the content type, or else that of the field _charset_ (HTML) or charset (Alipay), or UTF-8.
func Form(body []byte, contentType string, invalid any) (map[string]any, error) {
	var fields []field
	var err error
	if kind, params, _ := mime.ParseMediaType(contentType); kind == "multipart/form-data" {
		fields, err = multipartFields(body, params["boundary"])
	} else {
		fields, err = encodedFields(string(body))
	}
	if err != nil {
		return nil, err
	}
	label := charsetOf(contentType)
	for _, f := range fields {
		if label == "" && (f.name == "_charset_" || f.name == "charset") {
			label = f.text
		}
	}
	charset := lookUpCharset(label)
	form := make(map[string]any, len(fields))
	for _, f := range fields {
		name, ok := toUTF8(f.name, charset)
		if !ok {
			continue // an invalid name can't be looked up
		}
		ofField := charset
		if f.charset != "" {
			ofField = lookUpCharset(f.charset)
		}
		switch text, ok := toUTF8(f.text, ofField); {
		case f.file != nil:
			add(form, name, f.file)
		case ok:
			add(form, name, text)
		default:
			add(form, name, invalid)
		}
	}
	return form, nil
}

// encodedFields follows the WHATWG URL Standard, section 5.1. Unlike net/url, it accepts ";" and a stray "%".
func encodedFields(form string) (fields []field, _ error) {
	for pair := range strings.SplitSeq(form, "&") {
		if pair == "" {
			continue
		}
		if len(fields) == maxFields {
			return nil, errFields
		}
		name, text, _ := strings.Cut(pair, "=")
		fields = append(fields, field{name: FormDecode(name), text: FormDecode(text)})
	}
	return fields, nil
}

// FormDecode decodes plus signs and valid percent escapes. Unlike url.QueryUnescape, it keeps a stray "%". Stored
// hashes of queries depend on its result.
func FormDecode(text string) string {
	if !strings.ContainsAny(text, "%+") {
		return text
	}
	plain := make([]byte, 0, len(text))
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c == '+' {
			c = ' '
		} else if c == '%' && i+2 < len(text) && isHex(text[i+1]) && isHex(text[i+2]) {
			escaped, _ := strconv.ParseUint(text[i+1:i+3], 16, 8) // two hex digits always fit
			c = byte(escaped)
			i += 2
		}
		plain = append(plain, c)
	}
	return string(plain)
}

func isHex(c byte) bool {
	return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F')
}

func multipartFields(body []byte, boundary string) (fields []field, _ error) {
	parts := multipart.NewReader(bytes.NewReader(body), boundary)
	for count := 0; ; count++ {
		part, err := parts.NextPart()
		if err == io.EOF { //nolint:errorlint // a wrapped EOF means that the last boundary is missing
			return fields, nil
		}
		if err != nil {
			return nil, errMultipart
		}
		if count == maxFields {
			return nil, errFields
		}
		contentType := part.Header.Get("Content-Type")
		f := field{name: part.FormName(), charset: charsetOf(contentType)}
		if filename := part.FileName(); filename != "" {
			var size int64
			size, err = io.Copy(io.Discard, part)
			// RFC 7578, section 4.4, has the default type.
			f.file = map[string]any{
				"filename":     strings.ToValidUTF8(filename, "\ufffd"),
				"content_type": strings.ToValidUTF8(cmp.Or(contentType, "text/plain"), "\ufffd"),
				"size":         size,
			}
		} else {
			var text []byte
			text, err = io.ReadAll(part)
			f.text = string(text)
		}
		if err != nil {
			return nil, errMultipart
		}
		if f.name != "" {
			fields = append(fields, f)
		}
	}
}

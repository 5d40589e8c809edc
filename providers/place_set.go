package providers

import (
	"bytes"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// set writes a text to the place, and leaves all other bytes of the request as they are. It adds a missing header,
// parameter or form field, but no JSON member.
func (p place) set(r *ResignRequest, text string) {
	switch p.kind {
	case inHeader:
		names := slices.DeleteFunc(append([]string{p.name}, p.others...), func(name string) bool {
			return r.Header[name] == nil
		})
		if len(names) == 0 {
			names = []string{p.name}
		}
		for _, name := range names {
			r.Header.Set(name, text)
		}
	case inHeaders:
		maps.DeleteFunc(r.Header, func(name string, _ []string) bool { return strings.HasPrefix(name, p.name) })
		r.Header.Set(p.name+"1", text)
	case inQuery:
		r.Query = setParameter(r.Query, p.name, text)
	case inJSON:
		r.Body = setJSON(r.Body, p.path, text)
	case inForm:
		if !strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/") {
			r.Body = []byte(setParameter(string(r.Body), p.name, text))
			return
		}
		c := &requestState{}
		c.begin(&Request{Header: r.Header, Body: r.Body})
		if old, ok := c.field(p.name); ok {
			at := max(bytes.Index(r.Body, []byte(` name="`+p.name+`"`)), 0) // an earlier field may have the same value
			rest := bytes.Replace(r.Body[at:], []byte("\r\n\r\n"+old+"\r\n"), []byte("\r\n\r\n"+text+"\r\n"), 1)
			r.Body = slices.Concat(r.Body[:at], rest)
		}
	}
}

// setParameter sets a parameter of a query or of a URL-encoded form.
func setParameter(encoded, name, value string) string {
	parameters := strings.Split(encoded, "&")
	for i, parameter := range parameters {
		escaped, _, _ := strings.Cut(parameter, "=")
		if has, _ := url.QueryUnescape(escaped); has == name {
			parameters[i] = escaped + "=" + url.QueryEscape(value)
			return strings.Join(parameters, "&")
		}
	}
	return strings.TrimPrefix(encoded+"&", "&") + url.QueryEscape(name) + "=" + url.QueryEscape(value)
}

// setJSON returns the document with another text in a string or a number.
func setJSON(document []byte, path []step, text string) []byte {
	v := valueAt(document, path)
	if v.kind != valueString && v.kind != valueNumber {
		return document
	}
	return replaceAt(document, offsetIn(document, v.raw), len(v.raw), []byte(quotings["json"](text)))
}

// offsetIn returns where a part begins in the slice from which it was cut.
func offsetIn(whole, part []byte) int { return cap(whole) - cap(part) }

func replaceAt(text []byte, at, length int, with []byte) []byte {
	return slices.Concat(text[:at], with, text[at+length:])
}

// cutQuery splits a URL at its query. For an empty URL it returns the fallback as the query.
func cutQuery(url, fallback string) (base, query string) {
	if url == "" {
		return "", fallback
	}
	base, query, _ = strings.Cut(url, "?")
	return base, query
}

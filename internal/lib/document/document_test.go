package document_test

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// describe returns a document as JSON, or the error.
func describe(doc map[string]any, err error) string {
	if err != nil {
		return err.Error()
	}
	text, _ := json.Marshal(doc)
	return string(text)
}

func TestForm(t *testing.T) {
	t.Parallel()
	const (
		encoded   = "application/x-www-form-urlencoded; charset="
		multipart = "multipart/form-data; boundary=b"
	)
	part := func(head, text string) string {
		return "--b\r\nContent-Disposition: form-data; " + head + "\r\n\r\n" + text + "\r\n"
	}
	for _, test := range []struct{ name, contentType, body, want string }{
		{"escapes", "", "a+b=%41%2b&&c&d=50%;%4", `{"a b":"A+","c":"","d":"50%;%4"}`},
		{"repeated", "", "a=1&a=2&a=3", `{"a":["1","2","3"]}`},
		{"invalid UTF-8", "", "a=%FF&%FF=1", `{"a":false}`},
		{"GBK", encoded + "GBK", "%B6%A9=%B5%A5&a=%B5", `{"a":false,"订":"单"}`},
		{"the content type wins", encoded + "utf-8", "charset=GBK&a=%C3%A9", `{"a":"é","charset":"GBK"}`},
		{"HTML's field", "", "a=%E9&_charset_=ISO-8859-1", `{"_charset_":"ISO-8859-1","a":"é"}`},
		{"unknown charset", encoded + "x", "a=%C3%A9", `{"a":"é"}`},
		{"too many fields", "", strings.Repeat("a=&", 10_001), "more than 10000 fields"},
		{
			"multipart", multipart,
			part("name=a", "1") + part("name=a\r\nContent-Type: text/plain; charset=GBK", "\xb5\xa5") +
				part("name=f; filename=x", "abc") + "--b--",
			`{"a":["1","单"],"f":{"content_type":"text/plain","filename":"x","size":3}}`,
		},
		{"incomplete multipart", multipart, part("name=a", "1"), "damaged"},
		{"another boundary", multipart, "--c\r\n", "damaged"},
		{"too many parts", multipart, strings.Repeat(part("x=y", ""), 10_001) + "--b--", "more than 10000 fields"},
	} {
		got := describe(document.Form([]byte(test.body), test.contentType, false))
		if !strings.Contains(got, test.want) {
			t.Errorf("%s: Form = %.100s, want %s", test.name, got, test.want)
		}
	}
}

func TestXML(t *testing.T) {
	t.Parallel()
	nested := func(depth int) string { return strings.Repeat("<a>", depth) + strings.Repeat("</a>", depth) }
	for _, test := range []struct{ name, contentType, doc, want string }{
		{"text", "", "\ufeff<!-- c --><a> x &amp; <![CDATA[y]]> </a>\n", `{"a":"x \u0026 y"}`},
		{"children", "", `<a n="1">t<b/><c>1</c><c>2</c></a>`, `{"a":{"#text":"t","@n":"1","b":"","c":["1","2"]}}`},
		{"namespaces", "", `<s:a xmlns:s="u" xmlns="v"><b>1</b></s:a>`, `{"a":{"b":"1"}}`},
		{
			"types", "", `<a><b type="integer">1</b><c type="home">2</c><d nil="nil"/><e xsi:nil="true"/></a>`,
			`{"a":{"b":"1","c":{"#text":"2","@type":"home"},"d":null,"e":null}}`,
		},
		{"declared charset", "", "<?xml version='1.0' encoding='GBK'?><a>\xb5\xa5</a>", `{"a":"单"}`},
		{"content type", "text/xml; charset=ISO-8859-1", "<a>\xe9</a>", `{"a":"é"}`},
		{"UTF-16", "", "\xff\xfe<\x00a\x00/\x00>\x00", `{"a":""}`},
		{"invalid UTF-8", "", "<a>\xe9</a>", "charset"},
		{"unused DTD", "", `<!DOCTYPE a SYSTEM "a.dtd"><a/>`, `{"a":""}`},
		{"internal entity", "", `<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>`, "entity"},
		{"external entity", "", `<!DOCTYPE a [<!ENTITY e SYSTEM "document_test.go">]><a>&e;</a>`, "entity"},
		{"two roots", "", `<a/><a/>`, "malformed"},
		{"text after the root", "", `<a/>x`, "malformed"},
		{"no end", "", `<a><b/>`, "malformed"},
		{"no start", "", `</a>`, "malformed"},
		{"the deepest", "", nested(100), `{"a":""}`},
		{"deeper", "", nested(101), "100 levels"},
		{"too many tags", "", "<a>" + strings.Repeat("<b/>", 100_000) + "</a>", "100000 tags"},
		{"too many attributes", "", "<a" + strings.Repeat(` b=""`, 100_000) + "/>", "100000 tags"},
	} {
		if got := describe(document.XML([]byte(test.doc), test.contentType)); !strings.Contains(got, test.want) {
			t.Errorf("%s: XML = %.100s, want %s", test.name, got, test.want)
		}
	}
}

// TestFormAgreesWithSignatures compares Form with net/url, with which signatures are verified, on all short texts.
func TestFormAgreesWithSignatures(t *testing.T) {
	t.Parallel()
	var check func(body string)
	check = func(body string) {
		if values, err := url.ParseQuery(body); err == nil {
			want := map[string]any{}
			for name, texts := range values {
				want[name] = texts
				if len(texts) == 1 {
					want[name] = texts[0]
				}
			}
			got := describe(document.Form([]byte(body), "", nil))
			if got != describe(want, nil) {
				t.Fatalf("Form(%q) = %s, want %v", body, got, want)
			}
		}
		for i := 0; i < 6 && len(body) < 6; i++ {
			check(body + "&=%+26"[i:i+1])
		}
	}
	check("")
}

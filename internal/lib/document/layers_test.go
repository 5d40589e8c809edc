package document_test

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"math/rand/v2"
	"mime/quotedprintable"
	"net/url"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// find searches with a matcher that decodes nothing but "+".
func find(text, doc, contentType string) (bool, error) {
	match := func(in []byte) bool {
		return bytes.Contains(in, []byte(text)) || bytes.Contains(in, []byte(strings.ReplaceAll(text, " ", "+")))
	}
	return document.Finder{Match: match, Text: text}.Find([]byte(doc), contentType)
}

func written[W io.WriteCloser](text string, newWriter func(io.Writer) W) string {
	var out strings.Builder
	w := newWriter(&out)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return out.String()
}

func gzipped(text string) string  { return written(text, gzip.NewWriter) }
func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
func inForm(text string) string   { return "id=7&payload=" + url.QueryEscape(text) }

// inJSON escapes all characters outside ASCII, as Python does.
func inJSON(text string) string {
	quoted, _ := json.Marshal(text)
	var out strings.Builder
	for _, unit := range utf16.Encode([]rune(string(quoted))) {
		if unit < 0x80 {
			out.WriteByte(byte(unit))
		} else {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return `{"Message":` + out.String() + `}`
}

func inXML(text string) string {
	var out strings.Builder
	_ = xml.EscapeText(&out, []byte(text))
	return "<a>" + out.String() + "</a>"
}

func inCharset(charset encoding.Encoding, text string) string {
	encoded, err := charset.NewEncoder().String(text)
	if err != nil {
		panic(err)
	}
	return encoded
}

func TestFind(t *testing.T) {
	t.Parallel()
	const name = "Jürgen O'Neil"
	latin := inCharset(charmap.Windows1252, name)
	gbk := inCharset(simplifiedchinese.GBK, "郑伟")
	wide := inCharset(unicode.UTF16(unicode.BigEndian, unicode.UseBOM), inXML(name))
	long := gzipped(strings.Repeat("order ", 1000) + name)
	filler := strings.Repeat("order, ", 10)
	noise := make([]byte, 1000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	nested := name
	for range 20 {
		nested = url.QueryEscape(nested)
	}
	for _, test := range []struct {
		name, text, doc, contentType string
		found                        bool
		reason                       string
	}{
		{"JSON in a form", name, inForm(inJSON(name)), "", true, ""},
		{"JSON in JSON", name, inJSON(inJSON(name)), "", true, ""},
		{"a plus beside a space", "+49 30 ü", inForm(inJSON("+49 30 ü")), "", true, ""},
		{"XML entities", name, "<a>J&#252;rgen O&apos;Neil</a>", "", true, ""},
		{"HTML entities", name, "<p>J&uuml;rgen O&#x27;Neil</p>", "", true, ""},
		{"a form that names windows-1252", name, inForm(latin) + "&charset=windows-1252", "", true, ""},
		{"a form that names no charset", name, inForm(latin), "", true, ""},
		{"GBK that is also valid UTF-8", "郑伟", inForm(gbk) + "&charset=GBK", "", true, ""},
		{"GBK in the content type", "郑伟", inForm(gbk), "application/x-www-form-urlencoded; charset=gbk", true, ""},
		{"GBK in an XML declaration", "郑伟", `<?xml version="1.0" encoding="GB2312"?><a>` + gbk + "</a>", "", true, ""},
		{
			"a multipart form's _charset_", "郑伟",
			"--b\r\nContent-Disposition: form-data; name=\"_charset_\"\r\n\r\ngbk\r\n--b\r\n\r\n" + gbk, "", true, "",
		},
		{
			"Shift JIS with the byte of a backslash", "表nü",
			inForm(inCharset(japanese.ShiftJIS, "表n")+"&#252;") + "&_charset_=Shift_JIS", "", true, "",
		},
		{"ISO-2022-JP", "山田", inCharset(japanese.ISO2022JP, "山田"), "text/plain; charset=ISO-2022-JP", true, ""},
		{"XML in UTF-16", name, wide, "", true, ""},
		{"UTF-16 in gzip", name, gzipped(wide), "", true, ""},
		{
			"quoted-printable", name,
			"Content-Transfer-Encoding: quoted-printable\r\n\r\n" + written(filler+name, quotedprintable.NewWriter),
			"", true, "",
		},
		{"zlib", name, written(filler+name, zlib.NewWriter), "", true, ""},
		{"text that starts like zlib", name, "x^ " + name, "", true, ""},
		{"gzip in gzip", name, gzipped(long), "", true, ""},
		{"gzip in base64", name, inJSON(inBase64(long)), "", true, ""},
		{"a JWS", name, inJSON("e30." + base64.RawURLEncoding.EncodeToString([]byte(inJSON(name))) + ".c2ln"), "", true, ""},
		{
			"wrapped base64 in a form", name,
			inForm(regexp.MustCompile(".{60}").ReplaceAllString(inBase64(inXML(filler+"some order, "+name)), "$0\n")),
			"", true, "",
		},
		{"text beside binary data", name, string(noise) + inJSON(name), "", true, ""},
		{"text before the damage in gzip", name, long[:len(long)-4], "", true, ""},

		{"another name", name, inForm(inJSON(inBase64(inXML("Jurgen O'Neil")))), "", false, ""},
		{"UTF-16 with another name", "Grace", wide, "", false, ""},
		{"an ASCII text in an unknown charset", "Grace", inForm(gbk + latin), "", false, ""},
		{"an attachment in base64", name, inJSON(inBase64(string(noise))), "", false, ""},
		{"no body", name, "", "", false, ""},
		{"binary", name, string(noise), "", false, "binary"},
		{"binary in gzip", name, gzipped(string(noise)), "", false, "binary"},
		{"UTF-32", "Jü", "J\x00\x00\x00\xfc\x00\x00\x00", "", false, "binary"},
		{"an unknown charset", "张三", inForm(inCharset(simplifiedchinese.GBK, "张三")), "", false, "charset"},
		{"truncated gzip", name, long[:len(long)/2], "", false, "damaged"},
		{"too many layers", name, nested, "", false, "nested"},
		{"too much gzip in gzip", name, gzipped(gzipped(long)), "", false, "nested"},
	} {
		found, err := find(test.text, test.doc, test.contentType)
		if found != test.found || (err == nil) != (test.reason == "") || !strings.Contains(fmt.Sprint(err), test.reason) {
			t.Errorf("%s: Find = %t, %v; want %t and the reason %q", test.name, found, err, test.found, test.reason)
		}
	}
}

// TestFindInRandomLayers wraps a text with the standard library's encoders, in any order.
func TestFindInRandomLayers(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	layers := []func(string) string{
		inJSON, inForm, inXML, func(text string) string { return inJSON(inBase64(text)) },
		func(text string) string { return inForm(inBase64(gzipped(text))) },
	}
	for range 500 {
		text := []string{`Müller & "Söhne"`, "ada+1@example.com", "张三🎉", `C:\new/<b>`}[random.IntN(4)]
		doc := strings.Repeat(".", random.IntN(3)) + text
		order := random.Perm(len(layers))[:1+random.IntN(4)]
		for _, layer := range order {
			doc = layers[layer](doc)
		}
		if found, err := find(text, doc, ""); !found {
			t.Fatalf("%q in the layers %v: Find = false, %v", text, order, err)
		}
		if found, err := find(text+"x", doc, ""); found || err != nil {
			t.Fatalf("another text than %q in the layers %v: Find = %t, %v", text, order, found, err)
		}
	}
}

// TestFindInLargeDocuments isn't parallel, because it measures the heap.
func TestFindInLargeDocuments(t *testing.T) {
	const name, window = "Jürgen O'Neil", 4 << 20
	for name, doc := range map[string]string{
		"across a window's end":   strings.Repeat(" ", window-25) + inJSON(inJSON(name)),
		"late in a long base64":   `{"data":"` + inBase64(strings.Repeat(" ", window)+inJSON(name)) + `"}`,
		"across a window of gzip": gzipped(strings.Repeat(" ", window-5) + name),
	} {
		if found, err := find("Jürgen O'Neil", doc, ""); !found {
			t.Errorf("%s: Find = false, %v", name, err)
		}
	}

	// gzip allows a sequence of members.
	member := gzipped(strings.Repeat(" ", 1<<20))
	var before, after runtime.MemStats
	doc := strings.Repeat(member, 64) + gzipped(name)
	runtime.ReadMemStats(&before)
	found, err := find(name, doc, "")
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; !found || allocated > 48<<20 {
		t.Errorf("after 64 MiB: Find = %t, %v, and allocated %d MiB; want true and at most 48", found, err, allocated>>20)
	}
	found, err = find("Grace", strings.Repeat(member, 10_000), "")
	if found || !strings.Contains(fmt.Sprint(err), "too large") {
		t.Errorf("in 10 GB: Find = %t, %v; want that it is too large", found, err)
	}
	hurried := document.Finder{Match: func([]byte) bool { return false }, Text: name, Timeout: time.Nanosecond}
	if _, err := hurried.Find([]byte(doc), ""); !strings.Contains(fmt.Sprint(err), "too long") {
		t.Errorf("after the timeout: Find = %v, want that it takes too long", err)
	}
}

func FuzzFind(f *testing.F) {
	f.Add("ü+", inForm(inJSON(inBase64(gzipped("a")))))
	f.Add("abc", `quoted-printable =\r\n&#x41;\ud83c\udf89%4`)
	f.Fuzz(func(t *testing.T, text, doc string) {
		kept := []byte(doc)
		match := func(in []byte) bool { return bytes.Contains(in, []byte(text)) }
		found, _ := document.Finder{Match: match, Text: text}.Find(kept, "")
		if string(kept) != doc {
			t.Error("Find has changed the document")
		}
		if isCompressed := strings.HasPrefix(doc, "x") || strings.HasPrefix(doc, "\x1f"); !found && !isCompressed &&
			strings.Contains(doc, text) {
			t.Error("Find misses a text that isn't encoded")
		}
	})
}

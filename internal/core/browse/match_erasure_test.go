package browse_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/core/browse"
)

const ann = "ann@example.org"

// encodings write a text as a payload may contain it.
var encodings = map[string]func(string) string{
	"plain": func(s string) string { return s },
	"JSON": func(s string) string {
		encoded, _ := json.Marshal(map[string]string{"text": s})
		return string(encoded)
	},
	"all as \\u": eachRune(`\u%04x`),
	"all as &#":  eachRune(`&#%d;`),
	"all as &#x": eachRune(`&#x%X;`),
	"a form":     func(s string) string { return "id=1&text=" + url.QueryEscape(s) + "&more=2" },
	"XML":        func(s string) string { return "<text>" + html.EscapeString(s) + "</text>" },
	"base64": func(s string) string {
		return `{"data":"` + base64.StdEncoding.EncodeToString([]byte(s+"      ")) + `"}`
	},
}

func eachRune(format string) func(string) string {
	return func(s string) (escaped string) {
		for _, r := range s {
			escaped += fmt.Sprintf(format, r)
		}
		return `"` + escaped + `"`
	}
}

// TestWholeInEveryEncoding: no encoding, and no two nested ones, change whether a match is whole.
func TestWholeInEveryEncoding(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		text        string
		whole, part []string
	}{
		{
			ann,
			[]string{
				ann, "Hello\n" + ann + "\n", "a\t" + ann + "\tb", "write to " + ann + " now", "Ann <ANN@example.org>",
				"It is " + ann + ".", ann + ". Then", "wait..." + ann, "bob@example.org," + ann + ";x", "'" + ann + "'",
				"mailto:" + ann + "?subject=x", "/users/" + ann + "/orders", "_" + ann + "_", "a\u00a0" + ann, "to=" + ann,
				"请联系" + ann + "谢谢", ann + "입니다", "✉\ufe0f" + ann, ann + "-welcome", ann + "_17",
				"jo" + ann + " " + ann, "b'" + ann + "'", "[u'" + ann + "']", "=N'" + ann + "'", "email LIKE'" + ann + "'",
			},
			[]string{
				"jo" + ann, "jo." + ann, "jo+" + ann, "jo_" + ann, "jo-" + ann, "o'" + ann, "1" + ann, "jö" + ann,
				"jo\u0308" + ann, ann + ".uk", ann + "anic.com", ann + "-mail.com", "n'" + ann, "'n'" + ann + "'",
				"'to o'" + ann + "'", "'o''" + ann + "'",
			},
		},
		{
			"4711",
			[]string{"#4711", "order-4711", "4711.0", "1,4711,2", "No. 4711.", "Nº4711", "a 4711 b", "4711@sms.example"},
			[]string{
				"47110", "14711", "A4711", "0.4711", "4711.50", "555-4711", "4711-2", "jo.4711@example.org",
				"0b1c2d3e-4711-abcd-abcd-0123456789ab", "0b1c2d3e-abcd-abcd-4711-a123456789ab", "order_4711", "4711_2",
				"4711.05", "4711.000", "4711.0.1", "4711.0e3", "4711.0@example.org",
			},
		},
		{
			"Ann Lee",
			[]string{"Dear Ann Lee,", "Ann Lee's order", "x\nAnn\nLee\ny"},
			[]string{"Joann Lee", "Jo-Ann Lee", "Ann Leeds", "Ann Lee-Smith", "Ann Leeé", "Ann Lee\u0301"},
		},
		{"cus_9aB", []string{"/cus_9aB/", "cus_9aB.json"}, []string{"cus_9aBc", "focus_9aB", "key_cus_9aB_secret"}},
		{
			"bob99",
			[]string{"@bob99", "It is bob99.", "_bob99_", "user:bob99"},
			[]string{"jim.bob99", "jim_bob99", "jim-bob99", "jim2__bob99", "bob99_x", "bob99.lee", "bob99@other.org"},
		},
		{"user_42", []string{"user_42, user_43"}, []string{"user_42_7", "other_user_42", "user_42-b"}},
		{"bob", []string{"bob: 7"}, []string{"bob_7", "bob@163.com"}},
		{"+4930123", []string{"tel:+4930123", "tel+4930123"}, []string{"+49301234"}},
		{"@example.org", []string{ann}, []string{ann + ".uk"}},
		{"张三丰", []string{"我是张三丰的朋友"}, nil},
		{"สมชาย", []string{"คุณสมชายครับ"}, nil},
	} {
		for want, payloads := range map[bool][]string{true: test.whole, false: test.part} {
			for _, payload := range payloads {
				for inner, encodeInner := range encodings {
					for outer, encodeOuter := range encodings {
						body := encodeOuter(encodeInner(payload))
						if found, isWhole := browse.FindIn(body, test.text); !found || isWhole != want {
							t.Errorf("%q in %q as %s in %s: found %t, whole %t; want whole %t\n%s", test.text, payload, inner,
								outer, found, isWhole, want, body)
						}
					}
				}
			}
		}
	}
}

func TestWholeBesideEscapes(t *testing.T) {
	t.Parallel()
	const (
		mail   = "Content-Transfer-Encoding: quoted-printable\r\n\r\n"
		window = 4 << 20 // of a search
		later  = window - 64<<10
	)
	spaces := func(n int) string { return strings.Repeat(" ", n) }
	for name, test := range map[string]struct {
		text, body string
		want       bool
	}{
		"an escaped @ after an escaped line":  {ann, `{"a":"hi\nann\u0040example.org\r\n"}`, true},
		"an escaped accent before it":         {ann, `{"a":"j\u00f6ann@example.org"}`, false},
		"an escaped accent after it":          {"Ann", "name=Ann%C3%A9e", false},
		"a named entity before it":            {ann, "jos&eacute;ann@example.org", false},
		"the end of an escaped line":          {"nann@example.org", `{"a":"hi\nann@example.org"}`, false},
		"the end of an escaped space":         {"2012345", "a=order%2012345", false},
		"the number of an entity":             {"1040", "<a>&#1040;</a>", false},
		"a user of Windows":                   {"nancy", `user CORP\nancy`, true},
		"a user of Windows in JSON":           {"nancy", `{"user":"CORP\\nancy"}`, true},
		"a pattern of SQL":                    {"ada@example.com", "LIKE '%ada@example.com%be'", true},
		"a form that doesn't escape the @":    {ann, "text=Hello+ann@example.org", true},
		"a link that doesn't escape the plus": {ann, `{"url":"https://a.example/?to=jo+ann@example.org"}`, false},
		"an escape of JavaScript":             {ann, `\x3cann@example.org\x3e`, true},
		"a terminal's color":                  {ann, `{"log":"\u001b[31mann@example.org\u001b[0m"}`, true},
		"quoted-printable":                    {ann, mail + "to=C2=A0ann=40exam=\r\nple.org=3E", true},
		"a soft line break in an address":     {ann, mail + "jo=\r\nann@example.org", false},
		"undeclared quoted-printable":         {ann, "Ann=20=3Cann@example.org=3E", true},
		"an undeclared colon":                 {ann, "mailto=3Aann@example.org", true},
		"an undeclared comma":                 {ann, "bob=2Cann@example.org", true},
		"a number of JSON with a fraction":    {"191167", `{"id":191167.0}`, true},
		"a number that looks like it":         {"12345", "id=2012345", false},
		"a letter in Latin-1":                 {ann, "j\xf6ann@example.org", false},
		"Chinese in GBK":                      {ann, "text=%C1%AA%CF%B5ann%40example.org%D0%BB", true},
		"Shift JIS, which ends like ASCII":    {ann, "charset=Shift_JIS&text=\x97\x6cann@example.org", true},
		"the fields of Protobuf":              {ann, "\x0a\x0fann@example.org\x12\x01", true},
		"the end of a window":                 {ann, spaces(window-len(ann)) + ann + ".uk", false},
		"whole at the end of a window":        {ann, spaces(window-len(ann)) + ann + " uk", true},
		"the start of a window":               {ann, spaces(later-2) + "jo" + ann + spaces(1<<17), false},
	} {
		if found, isWhole := browse.FindIn(test.body, test.text); !found || isWhole != test.want {
			t.Errorf("%s: found %t, whole %t; want whole %t", name, found, isWhole, test.want)
		}
	}
}

package inbox_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestText(t *testing.T) {
	const headers = ":secret: s1\r\nX-Topic: Orders\r\nX-Proof: abc123\r\nAuthorization: Bearer hunter2\r\n"
	for _, test := range []struct {
		name, text, body string
		want             bool
	}{
		{"another case", "ADA@example.COM", `{"email":"Ada@Example.com"}`, true},
		{"not there", "bob@example.com", `{"email":"ada@example.com"}`, false},
		{"as a page lays JSON out", `"amount": 1200, "paid": true`, `{"amount":1200,"paid":true}`, true},
		{
			"as JSON came, in a laid out body",
			`"amount":1200,"paid":true`, "{\n  \"amount\": 1200,\n  \"paid\": true\n}", true,
		},
		{"a name and its value", "amount 1200", `{"amount": 12000}`, false},
		{"letters that JSON escapes", "Müller & Söhne", `{"name":"M\u00fcller \u0026 S\u00D6hne"}`, true},
		{"letters in upper case", "MÜLLER", `{"name":"müller"}`, true},
		{"an emoji that JSON escapes", "thanks 🎉", `"Thanks \ud83c\udf89"`, true},
		{
			"a URL whose slashes PHP escapes",
			"https://shop.example/orders/7", `{"url":"https:\/\/shop.example\/orders\/7"}`, true,
		},
		{"a path as it is meant", `C:\new\file`, `{"path":"C:\\new\\file"}`, true},
		{"a path as JSON has it", `C:\\new\\file`, `{"path":"C:\\new\\file"}`, true},
		{"a form", "Ada Lovelace", "From=%2B4930&Name=Ada+Lovelace", true},
		{"an address in a form", "ada+1@example.com", "email=ada%2B1%40example.com", true},
		{"a letter in a form", "müller", "name=M%C3%9Cller", true},
		{"a share", "100% sure", "we are 100% sure", true},
		{"several lines", "first second", "first\n\t second", true},
		{"words that aren't apart", "first second", "firstsecond", false},
		{"one word of two", "firstsecond", "first second", false},
		{"bytes that are no text", "ok", "\xff\x00ok", true},
		{"the end of a body", "end", "th\\u00e", false},
		{"nothing", " ", "a b", false},

		{"a header", "x-topic: orders", "", true},
		{"the type", "application/json", "", true},
		{"a signature", "abc123", "", false},
		{"a credential", "hunter2", "", false},
		{"a note", "s1", "", false},
	} {
		m := &inbox.Message{Headers: inbox.Headers(headers), ContentType: "application/json", Body: []byte(test.body)}
		if got := inbox.NewText(test.text).In(m, "X-Proof"); got != test.want {
			t.Errorf("%s: %q is in %s: %t, want %t", test.name, test.text, test.body, got, test.want)
		}
	}
}

func BenchmarkText(b *testing.B) {
	m := &inbox.Message{Body: make([]byte, 0, 1<<20)}
	for len(m.Body) < 1<<20 {
		m.Body = append(m.Body, `{"id": "evt_1", "amount": 1200, "email": "ada@example.com", "paid": true},`...)
	}
	text := inbox.NewText("ada@example.org")
	b.SetBytes(int64(len(m.Body)))
	for b.Loop() {
		text.In(m, "")
	}
}

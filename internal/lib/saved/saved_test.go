package saved_test

import (
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/inboxd/inboxd/internal/lib/saved"
)

func wide(text string, little bool) string {
	var b strings.Builder
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		high := byte(unit >> 8)
		low := byte(unit)
		if little {
			high, low = low, high
		}
		b.Write([]byte{high, low})
	}
	return b.String()
}

func TestText(t *testing.T) {
	const text = "ключ: ü\r\n"
	for name, content := range map[string]string{
		"UTF-8": text, "with a mark": "\ufeff" + text,
		"UTF-16, little-endian": wide(text, true), "UTF-16, big-endian": wide(text, false),
	} {
		if got := string(saved.Text([]byte(content))); got != text {
			t.Errorf("%s: Text = %q", name, got)
		}
	}
}

func TestJSON(t *testing.T) {
	var to struct{ Name string }
	if err := saved.JSON([]byte(wide(`{"name": "ü"}`, true)), &to); err != nil || to.Name != "ü" {
		t.Errorf("JSON = %v, and read is %q", err, to.Name)
	}
	for text, want := range map[string]string{
		"{\n \u201cname\u201d: 1}": "line 2, column 2: U+201C '\u201c' is not valid JSON here",
		"{\"name\": \"ü\",\n}":     "line 2, column 1: invalid character '}'",
		`{"name": `:                "line 1, column 9: unexpected end",
		`{"name": "ü`:              "line 1, column 11: unexpected end",
		`{"name": 17}`:             "line 1, column 12: json: cannot unmarshal number",
		"":                         "line 1, column 1: unexpected end",
	} {
		if err := saved.JSON([]byte(text), &to); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("JSON(%q) = %v, want %s", text, err, want)
		}
	}
}

func TestURL(t *testing.T) {
	const url = "postgres://u:p%22w@db.example/inboxd?sslmode=require"
	for _, text := range []string{
		url, url + "\r\n", "\ufeff" + url, `"` + url + `"`, "“" + url + "”",
		"DATABASE_URL=" + url, "export DATABASE_URL='" + url + "'\n",
	} {
		if got := saved.URL(text); got != url {
			t.Errorf("URL(%q) = %s", text, got)
		}
	}
	const words = "host=db.example password='a b' dbname='x'"
	if got := saved.URL(words); got != words {
		t.Errorf("URL(%q) = %s", words, got)
	}
}

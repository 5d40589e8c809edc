package expression_test

import (
	"encoding/base64"
	"fmt"
	"math/big"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/expression"
)

var (
	evaluator = sync.OnceValues(func() (*expression.Evaluator, error) {
		return expression.New(func(*inbox.Source) string { return "" })
	})
	transformer = sync.OnceValues(func() (*expression.Transformer, error) {
		return expression.NewTransformer(func(*inbox.Source) string { return "" })
	})
)

func answer(t *testing.T, source *inbox.Source, m *inbox.Message, text string) inbox.Answer {
	t.Helper()
	e, err := evaluator()
	if err == nil {
		err = e.Check(text)
	}
	if err != nil {
		t.Fatalf("Check(%s) = %v", text, err)
	}
	return e.Evaluate(m, source, []string{text})[0]
}

func transform(t *testing.T, source *inbox.Source, m *inbox.Message, text string) (string, error) {
	t.Helper()
	tr, err := transformer()
	if err != nil {
		t.Fatal(err)
	}
	out, err := tr.Transform(t.Context(), &inbox.Handler{Transform: text}, source, m)
	return string(out), err
}

// wantValue checks a value in an expression and in a transform. want is both JSON and CEL.
func wantValue(t *testing.T, source *inbox.Source, m *inbox.Message, text, want string) {
	t.Helper()
	if got := answer(t, source, m, "("+text+") == "+want); !got.Yes {
		t.Errorf("%s: %s == %s is %+v", source.Provider, text, want, got)
	}
	want = "[" + strings.ReplaceAll(want, `", "`, `","`) + "]"
	if got, err := transform(t, source, m, "["+text+"]"); got != want {
		t.Errorf("%s: the transform [%s] = %s, %v, want %s", source.Provider, text, got, err, want)
	}
}

// wantFailure checks that an expression and a transform give a reason, and don't quote the word PRIVATE.
func wantFailure(t *testing.T, source *inbox.Source, m *inbox.Message, text, want string) {
	t.Helper()
	_, err := transform(t, source, m, "["+text+"]")
	for _, got := range []string{answer(t, source, m, text+" == body").Failure, fmt.Sprint(err)} {
		if !strings.Contains(got, want) || strings.Contains(got, "PRIVATE") {
			t.Errorf("%s fails with %q, want %q and no content", text, got, want)
		}
	}
}

func withBody(body string) *inbox.Message { return &inbox.Message{Body: []byte(body)} }

func encoded(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func jws(payload string) string {
	return "e30." + base64.RawURLEncoding.EncodeToString([]byte(payload)) + ".c2ln"
}

const multipartBody = "--b\r\nContent-Disposition: form-data; name=\"to\"\r\n\r\nada\r\n" +
	"--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.pdf\"\r\n\r\n\xff\x00\r\n--b--\r\n"

func TestFormats(t *testing.T) {
	t.Parallel()
	const form, multipart = "application/x-www-form-urlencoded", "multipart/form-data; boundary=b"
	for _, test := range []struct{ contentType, body, text, want string }{
		{form, "a=1+%2B%202", `form.a`, `"1 + 2"`},
		{form, "", `size(form)`, `0`},
		{form, `{"a": 1}`, `event.a`, `1`},
		{"", "a=1&a=2&b=3", `event.a`, `["1", "2"]`},
		{"", "a=1&a=2&b=3", `"2" in asList(form.a) && "3" in asList(form.b)`, `true`},
		{form + "; charset=GBK", "subject=%B6%A9%B5%A5", `form.subject`, `"订单"`},
		{form, "subject=%B6%A9%B5%A5&charset=gbk", `event.subject`, `"订单"`},
		{form, "subject=%B6%A9%B5%A5&n=1", `form.n`, `"1"`},
		{multipart, multipartBody, `form.to`, `"ada"`},
		{multipart, multipartBody, `event.file.size`, `2`},
		{"", `<d:Info xmlns:d="urn:d"><Status>Sent</Status></d:Info>`, `event.Info.Status`, `"Sent"`},
		{"", `<a><b n="1"/><b n="2"/></a>`, `asList(xml.a.b).exists(b, b["@n"] == "2")`, `true`},
		{"", `<a><b n="2"/></a>`, `asList(xml.a.b).exists(b, b["@n"] == "2")`, `true`},
		{"", "Hello", `event`, `"Hello"`},
		{"", `{"s": "a=1&b=%7B%22c%22%3A7%7D"}`, `parseJSON(parseForm(body.s).b).c`, `7`},
		{"", `{"s": "<?xml version='1.0' encoding='GBK'?><a>订单</a>"}`, `parseXML(body.s).a`, `"订单"`},
		{"", `{"s": "` + jws(`{"id": 9007199254740993}`) + `"}`, `decodeJWS(body.s).id`, `9007199254740993`},
		{"", `{"n": null}`, `coalesce(body.?n, 0) > 5`, `false`},
		{"", `{"n": 0}`, `coalesce(body.n, 1)`, `0`},

		// Stored expressions may use the names of variables in their loops.
		{"", `[{"a": [1]}]`, `body.exists(event, event.a.exists(form, form == 1))`, `true`},
		{"", `[1]`, `body.all(xml, body.all(query, query == xml))`, `true`},
	} {
		m := &inbox.Message{ContentType: test.contentType, Body: []byte(test.body)}
		wantValue(t, shop, m, test.text, test.want)
	}

	quarantined := withBody(multipartBody)
	quarantined.Headers = quarantined.Headers.Append("Content-Type", multipart)
	wantValue(t, shop, quarantined, `form.to`, `"ada"`)

	m := &inbox.Message{Headers: inbox.NewHeaders(inbox.Notes{Query: "data.id=1%2F2&tag=a&tag=b"}, nil, nil)}
	wantValue(t, shop, m, `query["data.id"]`, `"1/2"`)
	wantValue(t, shop, m, `query.tag`, `["a", "b"]`)
	wantValue(t, shop, withBody(""), `size(query)`, `0`)
}

func TestFormatFailures(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ body, text, want string }{
		{"a=PRIVATE", `body.a`, "isn't JSON but a form: use the variable form"},
		{"<PRIVATE/>", `body.?a.orValue(1)`, "isn't JSON but XML: use the variable xml"},
		{`{"a": "&b=PRIVATE&"}`, `form.b`, "isn't a form but JSON: use the variable body"},
		{"a=PRIVATE", `xml.a`, "isn't XML but a form"},
		{"a=PRIVATE%FF", `form.a`, "no valid text"},
		{"<a><PRIVATE></a>", `xml.a`, "malformed"},
		{`{"PRIVATE"`, `event.a`, "isn't valid JSON"},
		{`"PRIVATE!"`, `parseJSON(body)`, "isn't JSON"},
		{`"PRIVATE!"`, `parseXML(body)`, "malformed"},
		{`"PRIVATE!"`, `decodeBase64(body)`, "isn't base64"},
		{`"/w=="`, `decodeBase64(body)`, "aren't UTF-8"},
		{`"PRIVATE!"`, `decodeJWS(body)`, "isn't a JWS"},
		{`[1]`, `parseJSON(body)`, "wrong type"},
		{`{}`, `body.?a.value()`, "missing field"},
	} {
		wantFailure(t, shop, withBody(test.body), test.text, test.want)
	}
	wantFailure(t, nil, withBody("{}"), `event`, "source no longer exists")
}

// TestDecodeLimits checks that the documented sizes also fit into the budgets.
func TestDecodeLimits(t *testing.T) {
	t.Parallel()
	list := func(size int) *inbox.Message { return withBody(`"[` + strings.Repeat(" ", size-2) + `]"`) }
	for extra, want := range []string{"", "bytes that parseJSON accepts"} {
		got := answer(t, shop, list(128<<10+extra), `size(parseJSON(body)) == 0`)
		if got.Yes != (want == "") || !strings.Contains(got.Failure, want) {
			t.Errorf("128 KiB + %d in an expression: %+v, want the failure %q", extra, got, want)
		}
		_, err := transform(t, shop, list(1<<20+extra), `parseJSON(body)`)
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("1 MiB + %d in a transform: %v, want the failure %q", extra, err, want)
		}
	}
}

func TestMoney(t *testing.T) {
	t.Parallel()
	m := withBody(`{"price": 19.99, "long": 90071992547409.93, "hidden": 19.990000000000000001, "tiny": 1e-400,
		"exponent": 1.999E3, "list": [90071992547409.93], "null": null, "text": "PRIVATE", "twice": 1, "twice": 2}`)
	for text, want := range map[string]string{
		`toMinor(body.price, 2)`:                    `1999`,
		`toMinor(body.?price.orValue(0), "usd")`:    `1999`,
		`toMinor(body.long, 2)`:                     `9007199254740993`,
		`toMinor(body["long"], 2)`:                  `9007199254740993`,
		`toMinor(body.list[0], 2)`:                  `9007199254740993`,
		`toMinor(body.exponent, "JPY")`:             `1999`,
		`toMinor("-.5", "BHD")`:                     `-500`,
		`toMinor("+1999e-2", "IDR")`:                `1999`,
		`toMinor("-0.000", 0)`:                      `0`,
		`toMinor(7, 3)`:                             `7000`,
		`toMinor("-92233720368547758.08", 2)`:       `-9223372036854775808`,
		`fromMinor(-9223372036854775808, 2)`:        `"-92233720368547758.08"`,
		`fromMinor(-5, "KWD")`:                      `"-0.005"`,
		`fromMinor("500", "JPY")`:                   `"500"`,
		`fromMinor(0, 2)`:                           `"0.00"`,
		`fromMinor(toMinor(body.price, 2) * 3, 2) `: `"59.97"`,
	} {
		wantValue(t, shop, m, text, want)
	}
	for text, want := range map[string]string{
		`toMinor("19.999", 2)`:                "would be lost",
		`toMinor(body.price, "JPY")`:          "would be lost",
		`toMinor(body.hidden, 2)`:             "would be lost",
		`toMinor(body.tiny, 2)`:               "would be lost",
		`fromMinor(body.price, 2)`:            "would be lost",
		`toMinor(body.?long.orValue(0), 2)`:   "may be inexact",
		`toMinor("92233720368547758.08", 2)`:  "64 bits",
		`toMinor("1e9999", 2)`:                "64 bits",
		`toMinor("1,000.00", 2)`:              "must be a number",
		`toMinor("", 2)`:                      "must be a number",
		`toMinor(0.0 / 0.0, 2)`:               "must be a number",
		`toMinor(body.text, 2)`:               "must be a number",
		`toMinor(body["null"], 2)`:            "must be a number",
		`toMinor(body.?price, 2)`:             "must be a number",
		`toMinor(body.missing, 2)`:            "no such key: missing",
		`toMinor(body["null"].price, 2)`:      "no such key: price",
		`toMinor(body.list[1], 2)`:            "out of range",
		`toMinor(body.twice, 2)`:              "ambiguous",
		`toMinor(1, body.text)`:               "ISO 4217",
		`toMinor(1, "BTC")`:                   "ISO 4217",
		`fromMinor(1, 9223372036854775807)`:   "from 0 to 18 decimals",
		`fromMinor(1, -1)`:                    "from 0 to 18 decimals",
		`fromMinor(18446744073709551615u, 2)`: "64 bits",
	} {
		wantFailure(t, shop, m, text, want)
	}
}

// TestMoneyAgainstRationals compares random amounts with math/big.
func TestMoneyAgainstRationals(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		amount := fmt.Sprintf("%d.%0*de%d", random.Int64N(2<<random.IntN(60))-50, random.IntN(5), random.IntN(200),
			random.IntN(9)-4)
		decimals := random.IntN(5)
		exact, _ := new(big.Rat).SetString(amount)
		scale, _ := new(big.Rat).SetString(fmt.Sprint("1e", decimals))
		want := ""
		if minor := new(big.Rat).Mul(exact, scale); minor.IsInt() && minor.Num().IsInt64() {
			want = fmt.Sprintf(`[%s,%[1]s,"%s"]`, minor.Num(), exact.FloatString(decimals))
		}
		m := withBody(fmt.Sprintf(`{"n": %s, "s": "%[1]s", "d": %d}`, amount, decimals))
		const text = `[toMinor(body.n, body.d), toMinor(body.s, body.d), fromMinor(toMinor(body.n, body.d), body.d)]`
		if got, err := transform(t, shop, m, text); got != want {
			t.Fatalf("%s with %d decimals = %s, %v, want %q", amount, decimals, got, err, want)
		}
	}
}

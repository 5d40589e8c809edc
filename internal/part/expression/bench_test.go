package expression_test

import (
	"strings"
	"testing"
)

// long returns a body with a long list of zeros and a string.
func long(text string) string {
	return `{"l": [` + strings.Repeat("0,", 1<<18) + `0], "s": "` + text + `"}`
}

// hostile lists the most expensive expressions, each with a worst-case body of up to 1 MiB.
var hostile = []struct{ name, text, body string }{
	{"iterate", `body.l.all(a, body.l.all(b, body.l.all(c, c == 0 && b == 0)))`, long("")},
	{"look for", `body.l.all(a, !(1 in body.l))`, long("")},
	{"size", `body.l.all(a, size(body.s) > 0)`, long(strings.Repeat("é", 1<<18))},
	{"compare", `body.l.all(a, body.s == body.s)`, long(strings.Repeat("a", 1<<19))},
	{"contains", `body.l.all(a, !body.s.contains("` + strings.Repeat("a", 60) + `b"))`, long(strings.Repeat("a", 1<<19))},
	{
		"matches", `body.l.all(a, !body.s.matches("(.*)(.*)(.*)(.*)(.*)(.*)(.*)(.*)(.*)(.*)(.*)[^a]"))`,
		long(strings.Repeat("a", 1<<12)),
	},
	{"matches many", `body.l.all(a, !body.s.matches("(a?){24}[^a]"))`, long(strings.Repeat("a", 1<<12))},
	{"compare optional values", `body.l.all(a, body.?s == body.?s)`, long(strings.Repeat("a", 1<<19))},
	{"parse JSON", `body.l.all(a, size(parseJSON(body.s)) > 0)`, long("[" + strings.Repeat("{},", 1<<15) + "0]")},
	{"parse XML", `body.l.all(a, size(parseXML(body.s)) > 0)`, long("<a>" + strings.Repeat("<b/>", 1<<14) + "</a>")},
	{"money", `body.l.all(a, toMinor(body.s, "EUR") > 0)`, long("19.99")},
	{"convert", `body.l.all(a, double(string(double(body.s))) < 1.0)`, long("1.2345678912e-300")},
}

func BenchmarkEvaluate(b *testing.B) {
	e := newEvaluator(b)
	usual := `{"id": "evt_1", "type": "payment_intent.succeeded", "data": {"object": {"id": "pi_1", "amount": 12000, ` +
		`"currency": "eur", "description": "` +
		strings.Repeat("x", 1300) + `"}}}`
	event := `{"id": "evt_1", "type": "invoice.paid", "data": {"object": {"amount": 12000, "currency": "eur", ` +
		numbered(`"field_%d": "some value"`, ", ", 60) + `, "lines": [` + numbered(`{"id": "il_1", "amount": 600, `+
		`"description": "one of several lines", "price": {"id": "price_%d", "active": true, "meta": {}}, "tax": null, `+
		`"tags": []}`, ", ", 20) + `]}}}`
	for _, c := range append(hostile, []struct{ name, text, body string }{
		{"usual type", `message_type != "order.paid"`, usual},
		{"usual header", `headers["X-Topic"] == "Orders"`, usual},
		{"usual body", `body.data.object.amount >= 10000 && body.data.object.currency in ["eur", "usd"]`, usual},
		{"usual event of 4.6 KB", `body.data.object.amount >= 10000 && body.data.object.currency in ["eur", "usd"]`, event},
		{"usual loop in 4.6 KB", `body.data.object.lines.exists(l, l.price.id == "price_19")`, event},
		{"long body of objects", `size(body) == 0`, "[" + strings.Repeat(`{"a":{}},`, 1<<20/9) + "0]"},
		{"long body of numbers", `size(body) == 0`, "[" + strings.Repeat(`1e1,`, 1<<20/4) + "0]"},
	}...) {
		b.Run(c.name, func(b *testing.B) {
			m := order()
			m.Body = []byte(c.body)
			b.ReportAllocs()
			for b.Loop() {
				e.Evaluate(m, shop, []string{c.text})
			}
		})
	}
}

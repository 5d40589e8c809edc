package expression_test

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/expression"
)

func newEvaluator(t testing.TB) *expression.Evaluator {
	t.Helper()
	e, err := expression.New(func(*inbox.Source) string { return "X-Proof" })
	if err != nil {
		t.Fatal(err)
	}
	return e
}

var shop = &inbox.Source{Name: "shop"}

func order() *inbox.Message {
	return &inbox.Message{
		MessageID: "evt_1", MessageType: "order.paid", BizKey: "order 7", OrderingKey: "customer 3",
		ContentType: "application/json; charset=utf-8",
		Headers: []byte(":secret: s1\r\nStripe-Signature: t=1,v1=abc\r\nX-Api-Token: hunter2\r\nX-Proof: abc\r\nX-Region: " +
			"eu\r\nX-Region: us\r\nX-Topic: Orders\r\n"),
		Body: []byte(`{"id": 9007199254740993, "huge": 99999999999999999999, "unsigned": 18446744073709551615, "price": ` +
			`19.5, "count": 20,
			"twice": 1, "twice": 2, "tags": ["new", "gift"], "lines": [{"sku": "A-1", "count": 2}, {"sku": "B-2", "count": 0}],
			"note": null, "key": "it is a secret", "customer": {"vip": true}}`),
	}
}

func TestEvaluate(t *testing.T) {
	e := newEvaluator(t)
	const yes, no = "yes", "no"
	for text, want := range map[string]string{
		`source == "shop" && message_type == "order.paid" && message_id == "evt_1"`: yes,
		`biz_key == "order 7" && ordering_key.endsWith("3")`:                        yes,
		`body.customer.vip`:      yes,
		`!body.customer.vip`:     no,
		`body.note == null`:      yes,
		`body.count in [19, 20]`: yes,
		`body.count in [19, 21]`: no,
		`body.price > 19 && body.count >= 19.5 && body.count + 1 == 21`: yes,

		// Numbers that are too large and duplicate keys cause a failure.
		`body.id == 9007199254740993`:              yes,
		`body.id == 9007199254740992`:              no,
		`string(body.id) == "9007199254740993"`:    yes,
		`body.unsigned == 18446744073709551615u`:   yes,
		`body.huge > 1`:                            "a number in the body is too large",
		`body.twice == 2`:                          "a value in the body is ambiguous: its name is there twice",
		`body.twice == 2 || message_id == "evt_1"`: yes,

		`"gift" in body.tags`: yes,
		`body.tags == ["new", "gift"] && ["new"] != body.tags`:        yes,
		`body.lines.exists(l, l.sku.startsWith("A-") && l.count > 1)`: yes,
		`body.lines.all(l, l.count > 0)`:                              no,
		`size(body.lines) == 2 && body.lines[1].sku == "B-2"`:         yes,
		`body.lines[0].sku.matches("^[A-Z]-[0-9]+$")`:                 yes,

		`headers["x-topic"] == "Orders" && headers["X-Topic"] == "Orders"`: yes,
		`headers["X-Region"] == "eu, us"`:                                  yes,
		`headers["Content-Type"].startsWith("application/json")`:           yes,
		`"X-Nothing" in headers`:                                           no,
		`headers["X-Nothing"] == ""`:                                       "no such key: X-Nothing",

		// Masked headers aren't visible: well-known secret headers, the source's signature header, and inboxd's own.
		`"Stripe-Signature" in headers || "X-Api-Token" in headers || "X-Proof" in headers || ":secret" in headers`: no,
		`headers.exists(name, headers[name].contains("abc"))`:                                                       no,

		// Failures give a reason without quoting the message.
		`body.amount > 1`:                     "no such key: amount",
		`has(body.amount) && body.amount > 1`: no,
		`body[body.key] == 1`:                 "no such key",
		`int(body.key) == 1`:                  "a value can't be converted or used in this way",
		`body.count / 100.0 > 1.0`: "a value has the wrong type; both sides need the same type, so convert with " +
			"double(), as in double(body.amount) / 100.0",
		`body.key > 1`:                   "a value has the wrong type",
		`body.lines[7].sku == ""`:        "a list index is out of range",
		`body.count / 0 == 1`:            "division by zero",
		`body.count`:                     "the result is neither true nor false",
		`body.lines == body.lines`:       "two lists from the body can't be compared",
		`body.tags + body.tags == ["a"]`: "a value has the wrong type",
	} {
		if err := e.Check(text); err != nil {
			t.Errorf("Check(%s) = %v", text, err)
			continue
		}
		answer := e.Evaluate(order(), shop, []string{text})[0]
		if got := map[bool]string{true: yes, false: no}[answer.Yes]; answer.Failure != want &&
			(got != want || answer.Failure != "") {
			t.Errorf("%s: %+v, want %s", text, answer, want)
		}
	}
}

func TestEvaluateBodies(t *testing.T) {
	e := newEvaluator(t)
	large := `{"a": 1, ` + numbered(`"k%d": 0`, ",", 50)
	for body, want := range map[string]string{
		"":                         "the body isn't JSON",
		"a=b":                      "the body isn't JSON but a form: use the variable form or event",
		`{"a": 1} {"a": 2}`:        "the body isn't JSON",
		`{"a": 1,}`:                "the body isn't JSON",
		"{\"a\": \"\xff\"}":        "a value in the body is ambiguous: it is no valid text",
		strings.Repeat("[", 1<<20): "the body isn't JSON",
		`[1]`:                      "a value has the wrong type",
		`{"a": 1}`:                 "",

		// A large object has another index than a small one.
		large + `}`:              "",
		large + `, "\u0061": 1}`: "a value in the body is ambiguous: its name is there twice",
	} {
		m := &inbox.Message{Body: []byte(body)}
		answers := e.Evaluate(m, shop, []string{`body.a == 1`, `source == "shop"`})
		if answers[0] != (inbox.Answer{Yes: want == "", Failure: want}) {
			t.Errorf("%.20q: %+v, want %q", body, answers[0], want)
		}
		if !answers[1].Yes {
			t.Errorf("%.20q: what doesn't ask for the body is %+v", body, answers[1])
		}
	}
	if answer := e.Evaluate(order(), nil, []string{`"x-topic" in headers`})[0]; answer.Failure == "" {
		t.Errorf("headers of a source that nothing is known of: %+v, want a failure", answer)
	}
}

func TestCheck(t *testing.T) {
	e := newEvaluator(t)
	for text, want := range map[string]string{
		`bodi.amount > 1`:                                             "line 1, column 1: undeclared reference to 'bodi'",
		"body.amount > 1 &&\n  body.paid ==":                          "line 2, column 15: Syntax error",
		`amount > 1`:                                                  "write body.amount for a field",
		`message_type == 1`:                                           "line 1, column 14: found no matching overload",
		`[body.a, body.b] == [1, 2]`:                                  "line 1, column 6: a list can contain only constants",
		`{"a": 1} == body`:                                            "line 1, column 1: an expression can't create objects",
		`message_type.matches("(")`:                                   "line 1, column 22: ",
		`message_type.matches("(a{30}){30}")`:                         "line 1, column 22: ",
		`body.lines.map(l, l.sku) == ["A"]`:                           "undeclared reference to 'map'",
		`message_type + "a" == "b"`:                                   "found no matching overload",
		strings.Repeat("(", 300) + "true":                             "",
		"source == '" + strings.Repeat("a", expression.MaxSize) + "'": "",

		`source`:                             "must evaluate to true or false, but has the type string",
		`message_type.matches(body.pattern)`: "line 1, column 26: a pattern must be a string literal",
	} {
		err := e.Check(text)
		wrong, ok := errors.AsType[*inbox.InvalidError](err)
		if !ok || wrong.Field != "expression" || !strings.Contains(wrong.Detail, want) {
			t.Errorf("Check(%.40s) = %v, want an InvalidError with %q", text, err, want)
		}
		if answer := e.Evaluate(order(), shop, []string{text})[0]; answer.Yes || answer.Failure == "" {
			t.Errorf("%.40s is no expression, and says %+v", text, answer)
		}
	}
}

// TestCostIsLimited checks that expensive expressions fail at the cost limit, which doesn't depend on timing.
// BenchmarkEvaluate measures how long that takes.
func TestCostIsLimited(t *testing.T) {
	e := newEvaluator(t)
	for _, h := range hostile {
		answer := e.Evaluate(&inbox.Message{Body: []byte(h.body)}, shop, []string{h.text})[0]
		if answer.Failure != "the evaluation takes too long on this message" {
			t.Errorf("%s: %+v", h.name, answer)
		}
	}
}

// TestManyAtOnce evaluates concurrently for the race detector, because CEL shares some error values.
func TestManyAtOnce(t *testing.T) {
	e := newEvaluator(t)
	texts := []string{
		`body.tags + 1 == 2`, `body.key > 1`, `body.key.matches("a")`, `body.nothing == 1`,
		`headers["x"] == ""`, `body.count == 20`,
	}
	want := e.Evaluate(order(), shop, texts)
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 50 {
				if got := e.Evaluate(order(), shop, texts); !slices.Equal(got, want) {
					t.Errorf("%+v, want %+v", got, want)
				}
			}
		})
	}
	wg.Wait()
}

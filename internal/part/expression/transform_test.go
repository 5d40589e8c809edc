package expression

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/inboxd/inboxd/internal/inbox"
)

var transformSource = &inbox.Source{Name: "shop"}

func newTransformer(t testing.TB) *Transformer {
	t.Helper()
	transformer, err := NewTransformer(func(*inbox.Source) string { return "X-Proof" })
	if err != nil {
		t.Fatal(err)
	}
	return transformer
}

func transformed(t testing.TB, transformer *Transformer, text, body string) (string, error) {
	t.Helper()
	if err := transformer.Check(text); err != nil {
		t.Fatalf("Check(%.80s) = %v", text, err)
	}
	out, err := transformer.Transform(t.Context(), &inbox.Handler{Transform: text}, transformSource, &inbox.Message{
		MessageID: "evt_1", MessageType: "order.paid", BizKey: "o-1", OrderingKey: "c-1", Body: []byte(body),
		ContentType: "application/json", Headers: inbox.Headers(nil).Append("X-Shop", "berlin").Append("X-Proof", "s"),
	})
	return string(out), err
}

func TestTransform(t *testing.T) {
	t.Parallel()
	const body = `{"id": 9007199254740993, "big": 18446744073709551615, "huge": 123456789012345678901234567890,
		"price": 10.50, "name": " Zoë <z@example.com> ", "nothing": null, "created": 1700000000, "tags": ["a", "b"],
		"lines": [{"sku": "A", "n": 2, "at": 1.10}, {"sku": "B", "n": 0}], "meta": {"z": 1, "y": 2, "x": 3, "w": 4}}`
	transformer := newTransformer(t)
	for _, test := range []struct{ name, transform, want string }{
		{"sorted keys", `{"b": body.tags, "a": true, "c": null}`, `{"a":true,"b":["a","b"],"c":null}`},
		{
			"variables", `[source, message_type, message_id, biz_key, ordering_key, headers["x-SHOP"]]`,
			`["shop","order.paid","evt_1","o-1","c-1","berlin"]`,
		},
		{"headers without the signature", `headers`, `{"content-type":"application/json","x-shop":"berlin"}`},
		{
			"large integers", `[body.id, body.id + 2, body.big, body.huge, string(body.id), string(body.huge)]`,
			`[9007199254740993,9007199254740995,18446744073709551615,123456789012345678901234567890,` +
				`"9007199254740993","123456789012345678901234567890"]`,
		},
		{"a copied object keeps its numbers", `[body.lines[0], body.price]`, `[{"at":1.10,"n":2,"sku":"A"},10.5]`},
		{"arithmetic", `[double(body.created) / 100.0, 7 / 2]`, `[17000000,3]`},
		{"text stays text", `["\"" + body.name + "\n"]`, `["\" Zoë <z@example.com> \n"]`},
		{
			"map and filter", `body.lines.filter(l, l.n > 0).map(l, {l.sku: l.n}) + [{}]`, `[{"A":2},{}]`,
		},
		{"keys in sorted order", `body.meta.map(k, k + string(body.meta[k]))`, `["w4","x3","y2","z1"]`},
		{
			"optional fields",
			`{?"a": body.?missing, "b": body.?missing.orValue(1), "c": body.?nothing.?x, ?"d": body.tags[?1]}`,
			`{"b":1,"c":null,"d":"b"}`,
		},
		{
			"conditions", `[has(body.id) ? dyn("yes") : null, "a" in body.tags, "id" in body, body.tags == ["a", "b"]]`,
			`["yes",true,true,true]`,
		},
		{
			"strings", `[body.name.trim().upperAscii(), "AÄ".lowerAscii(), body.name.substring(1, 4), "abc".substring(1, 80),
				"abc".substring(2), "a.b".replace(".", "--"), "a,b".split(","), body.tags.join("+"), body.name.matches("Z.ë")]`,
			`["ZOë <Z@EXAMPLE.COM>","aÄ","Zoë","bc","c","a--b",["a","b"],"a+b",true]`,
		},
		{"time", `[rfc3339(body.created)]`, `["2023-11-14T22:13:20Z"]`},
	} {
		if got, err := transformed(t, transformer, test.transform, body); got != test.want || err != nil {
			t.Errorf("%s: Transform = %s, %v, want %s", test.name, got, err, test.want)
		}
	}
}

func TestTransformOfCompressedBody(t *testing.T) {
	t.Parallel()
	var body bytes.Buffer
	w := gzip.NewWriter(&body)
	if _, err := w.Write([]byte(`{"id": 7}`)); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	if got, err := transformed(t, newTransformer(t), `[body.id]`, body.String()); got != `[7]` {
		t.Errorf("Transform = %s, %v, want [7]", got, err)
	}
}

// TestTransformFailures: the error gives the cause, and no part of the message.
func TestTransformFailures(t *testing.T) {
	t.Parallel()
	const body = `{"text": "PRIVATE", "n": 1, "max": 9223372036854775807, "twice": {"a": 1, "a": 2}}`
	transformer := newTransformer(t)
	for _, test := range []struct{ transform, body, want string }{
		{"{\n\"a\": body.missing}", body, "line 2, column 10: no such key: missing"},
		{`[body[body.text]]`, body, "no such key"},
		{`[int(body.text)]`, body, "can't be converted"},
		{`[body.text + body.n]`, body, "wrong type"},
		{`{"total": body.n / 100.0}`, body, "line 1, column 18: a value has the wrong type" + hintDouble},
		{`[[body.n].map(n, 2.5 * n)]`, body, hintDouble},
		{`[body.n * body.price]`, `{"n": 2, "price": 1.5}`, hintDouble},
		{`["No. " + body.n]`, body, hintString},
		{`{body: 1}`, `{}`, "quote a key"},
		{`[body.n.trim()]`, body, "wrong type"},
		{`[body.max + 1]`, body, "out of range"},
		{`[1.0 / 0.0]`, body, "infinite"},
		{`[b"x"]`, body, "bytes"},
		{`{body.n: 1}`, body, "key of an object isn't a string"},
		{`body.text`, body, "neither an object nor a list"},
		{`body.twice`, body, "ambiguous"},
		{`[[1].join("")]`, body, "list of strings"},
		{`[body.text.substring(3, 1)]`, body, "substring needs"},
		{`[rfc3339(body.max)]`, body, "outside the years"},
		{`[body.n]`, `text=PRIVATE`, "isn't JSON"},
	} {
		got, err := transformed(t, transformer, test.transform, test.body)
		if err == nil || !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "PRIVATE") {
			t.Errorf("%s = %s, %v, want an error with %q and without payload", test.transform, got, err, test.want)
		}
	}
}

func TestCheckTransform(t *testing.T) {
	t.Parallel()
	transformer := newTransformer(t)
	for text, want := range map[string]string{
		`{"a": bdy.id}`:                     "line 1, column 7",
		`{order: body.id}`:                  `undeclared reference to 'order'; quote the key, as in {"order": …}`,
		`[{"a": {?order: body.?id}}]`:       "quote the key",
		`{"a": order}`:                      `write body.order for a field of the body, or "order" for a string`,
		`[size(body) / 2.0]`:                hintDouble,
		`{"a": body.id`:                     "Syntax error",
		`body.amount > 5`:                   "must build an object or a list",
		`[body.a.matches(body.b)]`:          "string literal",
		`[body.?a.optMap(x, x)]`:            "optMap",
		`["` + repeat("x", 4000) + `"]`:     "size",
		repeat("[", 500) + repeat("]", 500): "recursion",
	} {
		wrong, ok := errors.AsType[*inbox.InvalidError](transformer.Check(text))
		if !ok || wrong.Field != "transform" || !strings.Contains(wrong.Detail, want) {
			t.Errorf("Check(%.40s) = %v, want an invalid transform with %q", text, wrong, want)
		}
	}
}

var repeat = strings.Repeat

// hostileBody has long strings, a long list and a large object.
var hostileBody = func() string {
	var object []string
	for i := range 5000 {
		object = append(object, fmt.Sprintf(`"k%d":0`, i))
	}
	return fmt.Sprintf(`{"text":"%sa","other":"%[1]sb","list":[%s0],"object":{%s},"number":%s,"deep":%s1%s,
		"json":"[%s0]","xml":"<a>%s</a>","tiny":5e-324}`,
		repeat("x", 200_000), repeat("0,", 9999), strings.Join(object, ","), repeat("9", 200_000),
		repeat("[", 500), repeat("]", 500), repeat("{},", 10_000), repeat("<b c=''/>", 3000))
}()

// doubled returns a list with one element, which is seed after step has been applied to it 40 times.
func doubled(seed, step string) string { return "[" + seed + "]" + repeat(".map(a, "+step+")", 40) }

const tooCostly = "takes too long"

// hostileTransforms would take hours or gigabytes without the limits.
var hostileTransforms = []struct{ name, transform, want string }{
	{"a doubling string", doubled(`"x"`, "a + a"), "string would be longer"},
	{"a doubling list", doubled(`[1]`, "a + a"), "list would have more"},
	{"a doubling tree", doubled("1", "[a, a]"), "result is larger"},
	{"a doubling type", doubled(`"x"`, "{a: a}"), tooCostly},
	{"comparing doubling trees", doubled("1", "[a, a]") + ".map(a, a == a)", tooCostly},
	{"searching doubling trees", doubled("1", "[a, a]") + ".map(a, 1 in [a] || a in [a])", tooCostly},
	{"comparing optional trees", doubled("1", "[a, a]") + ".map(a, optional.of(a) != optional.of(a))", tooCostly},
	{"replace", `[body.text.replace("x", body.text)]`, "string would be longer"},
	{"join", `[body.list.map(i, body.text).join("")]`, "string would be longer"},
	{"split", `body.text.split("")`, "list would have more"},
	{"many references to a text", `body.list.map(i, body.text)`, "result is larger"},
	{"many references to a number", `body.list.map(i, body.number)`, "result is larger"},
	{"many copies of a text", `body.list.map(i, body.text + "x")`, tooCostly},
	{"many copies of a list", `body.list.map(i, body.list + [1])`, tooCostly},
	{"many constants", `body.list.map(i, [` + repeat("1,", 1500) + `1])`, tooCostly},
	{"many small objects", `body.list.map(i, body.list.map(j, {"a": {"b": j}}))`, tooCostly},
	{"nested loops", `[body.list.all(i, body.list.all(j, body.list.all(k, true)))]`, tooCostly},
	{"loops over an object", `[body.list.all(i, body.object.exists(k, true))]`, tooCostly},
	{"long keys", `[body.list.all(i, !headers[?body.text].hasValue())]`, tooCostly},
	{"long keys of new objects", `body.list.map(i, {body.text: 1})`, tooCostly},
	{"comparing long texts", `[body.list.all(i, body.text != body.other)]`, tooCostly},
	{"failing joins", `[body.list.all(i, [body.text, 1].join("") == "")]`, tooCostly},
	{"patterns", `[body.list.all(i, !"` + repeat("x", 3000) + `".matches("(x|y)*z"))]`, tooCostly},
	{"parsing JSON", `body.list.map(i, parseJSON(body.json))`, tooCostly},
	{"parsing XML", `body.list.map(i, parseXML(body.xml))`, tooCostly},
	{"failing to parse", `[body.list.all(i, parseJSON(body.text) == 1)]`, tooCostly},
	{"slow floats", `[body.list.all(i, body.list.all(j, j < body.tiny))]`, "reading this message takes too long"},
	{"a deep body", `body.deep`, "nested more than"},
	{"a deep result", doubled("1", "[[[a]]]"), "nested more than"},
}

// TestTransformBounds isn't parallel, because it counts the bytes that the whole process allocates.
func TestTransformBounds(t *testing.T) {
	const maxAllocated = 128 << 20 // includes garbage, so it is more than the memory in use at any time
	transformer := newTransformer(t)
	for _, test := range hostileTransforms {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		got, err := transformed(t, transformer, test.transform, hostileBody)
		runtime.ReadMemStats(&after)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: Transform = %.40s, %v, want an error with %q", test.name, got, err, test.want)
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > maxAllocated {
			t.Errorf("%s: %d MiB were allocated, want at most %d", test.name, allocated>>20, maxAllocated>>20)
		}
	}
}

// TestTransformSizes: the limits are exact, and leave room for real work.
func TestTransformSizes(t *testing.T) {
	t.Parallel()
	transformer := newTransformer(t)
	text := func(size int) string { return `["` + repeat("x", size-len(`[""]`)) + `"]` }
	nested := func(depth int) string { return repeat("[", depth) + repeat("]", depth) }
	objects := func(depth int) string { return repeat(`{"a":`, depth) + "1" + repeat("}", depth) }
	for _, test := range []struct {
		name, transform, body string
		ok                    bool
	}{
		{"the largest result", `body`, text(maxOutput), true},
		{"a larger result", `body`, text(maxOutput + 1), false},
		{"the largest body", `[size(body)]`, text(maxInput), true},
		{"a larger body", `[size(body)]`, text(maxInput + 1), false},
		{"a larger body that isn't read", `[message_id]`, text(maxInput + 1), true},
		{"the deepest result", `body`, nested(maxOutputDepth), true},
		{"a deeper result", `body`, nested(maxOutputDepth + 1), false},
		{"the deepest objects", `body`, objects(maxOutputDepth), true},
		{"deeper objects", `body`, objects(maxOutputDepth + 1), false},
		{"deeper objects, one of them built", `{"a": body}`, objects(maxOutputDepth), false},
		{"the largest form", `[size(form)]`, "a=" + repeat("x", maxInput-2), true},
		{"a larger form", `[size(form)]`, "a=" + repeat("x", maxInput-1), false},
		{"a larger event", `[size(event)]`, text(maxInput + 1), false},
		{
			"10,000 lines", `body.map(l, {"sku": l.sku, "count": l.n})`,
			"[" + repeat(`{"sku":"A","n":1},`, 9999) + `{"sku":"A","n":1}]`, true,
		},
	} {
		if _, err := transformed(t, transformer, test.transform, test.body); (err == nil) != test.ok {
			t.Errorf("%s: Transform = %v, want success: %t", test.name, err, test.ok)
		}
	}
}

// TestTransformDelaysNoOtherHandler holds one handler's transform in its evaluation. However many attempts of that
// handler wait, the transforms of other handlers run, even on large bodies.
func TestTransformDelaysNoOtherHandler(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		evaluating := make(chan struct{}, 100)
		finish := make(chan struct{})
		transformer, err := NewTransformer(func(*inbox.Source) string {
			evaluating <- struct{}{}
			<-finish
			return ""
		})
		if err != nil {
			t.Fatal(err)
		}
		transformer.gate.large = make(chan struct{}, 2) // as with two CPUs
		large := &inbox.Message{Body: []byte(`["` + repeat("x", largeBody) + `"]`)}
		ctx, cancel := context.WithCancel(t.Context())
		errs := make(chan error, cap(evaluating))
		for range cap(errs) {
			go func() {
				_, err := transformer.Transform(ctx, &inbox.Handler{ID: 1, Transform: "headers"}, transformSource, large)
				errs <- err
			}()
		}
		synctest.Wait()
		if len(evaluating) != 1 {
			t.Errorf("%d evaluations of one handler run concurrently, want 1", len(evaluating))
		}
		other := &inbox.Handler{ID: 2, Transform: "[size(body)]"}
		if got, err := transformer.Transform(ctx, other, transformSource, large); string(got) != "[1]" {
			t.Errorf("the other handler's Transform = %s, %v, want [1]", got, err)
		}
		cancel()
		for range cap(errs) - 1 {
			if err := <-errs; !errors.Is(err, context.Canceled) {
				t.Errorf("a waiting Transform = %v, want it canceled", err)
			}
		}
		close(finish)
	})
}

// BenchmarkTransform measures a typical transform, and the worst cases.
func BenchmarkTransform(b *testing.B) {
	transformer := newTransformer(b)
	run := func(name, text, body string) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				_, _ = transformed(b, transformer, text, body)
			}
		})
	}
	run("typical", `{"order": body.data.id, "cents": body.data.amount}`,
		`{"data": {"id": "pi_1", "amount": 4200`+repeat(`, "field": "some value"`, 40)+`}}`)
	run("largest body", `[size(body)]`, "["+repeat("0,", maxInput/2-2)+"0]")
	for _, test := range hostileTransforms {
		run(test.name, test.transform, hostileBody)
	}
}

func TestTransformWritesTimestampInUTC(t *testing.T) {
	t.Parallel()
	got, err := transformed(t, newTransformer(t), `[timestamp(body.at)]`, `{"at": "2026-11-30T21:30:00-05:00"}`)
	if want := `["2026-12-01T02:30:00Z"]`; got != want {
		t.Errorf("Transform = %s, %v, want %s", got, err, want)
	}
}

package expression_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/expression"
)

const (
	tooLong  = "reading this message takes too long"
	tooLarge = "reading this message takes too much memory"
)

// numbered returns n copies of format, each with its number, separated by separator.
func numbered(format, separator string, n int) string {
	var all strings.Builder
	for i := range n {
		if i > 0 {
			all.WriteString(separator)
		}
		fmt.Fprintf(&all, format, i)
	}
	return all.String()
}

// measure evaluates an expression, and returns the answer as a text and the bytes that the whole process has allocated.
func measure(t *testing.T, e *expression.Evaluator, m *inbox.Message, text string) (string, int) {
	t.Helper()
	if err := e.Check(text); err != nil {
		t.Fatalf("Check(%s) = %v", text, err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	answer := e.Evaluate(m, shop, []string{text})[0]
	runtime.ReadMemStats(&after)
	if answer.Stopped != (answer.Failure == tooLong || answer.Failure == tooLarge) {
		t.Errorf("%s: %+v, want only the limits on reading to stop it", text, answer)
	}
	if answer.Failure == "" {
		answer.Failure = fmt.Sprint(answer.Yes)
	}
	return answer.Failure, int(after.TotalAlloc - before.TotalAlloc)
}

// costlyReads have few steps by CEL's count, but each step can read much of the message.
var costlyReads = func() []struct{ name, text, body, headers, want string } {
	lines := `"lines":[` + strings.Repeat(`{"p":1},`, 6999) + `{"p":1}]`
	with := func(name, value string) string { return `{` + lines + `,"` + name + `":` + value + `}` }
	text := func(s string, n int) string { return `"` + strings.Repeat(s, n) + `"` }
	headers := numbered("X-%d: 1", "\r\n", 2000) + "\r\n"
	return []struct{ name, text, body, headers, want string }{
		{
			"a long float", `body.lines.exists(l, l.p > body.total)`, with("total", "1."+strings.Repeat("1", 60_000)),
			"", "false",
		},
		{
			"a long integer", `body.lines.exists(l, l.p > body.total)`, with("total", strings.Repeat("9", 60_000)), "",
			"a number in the body is too large",
		},
		{"a long escaped text", `body.lines.all(l, has(body.s))`, with("s", text(`\n`, 30_000)), "", "true"},
		{"a tiny float", `body.lines.exists(l, l.p < body.x)`, with("x", "5e-324"), "", tooLong},
		{"a tiny float in a text", `body.lines.exists(l, l.p < double(body.x))`, with("x", `"5e-324"`), "", tooLong},
		{"a long key", `body.lines.exists(l, l[body.key] == 1)`, with("key", text("k", 60_000)), "", tooLong},
		{"a long header name", `body.lines.exists(l, headers[body.key] == "")`, with("key", text("K", 60_000)), "", tooLong},
		{
			"a long key of a decoded value", `body.lines.exists(l, parseJSON("{}")[body.key] == 1)`,
			with("key", text("k", 60_000)), "", tooLong,
		},
		{
			"loops over an object", `body.lines.all(l, body.o.exists(k, true))`,
			with("o", "{"+numbered(`"k%d":0`, ",", 10_000)+"}"), "", "true",
		},
		{
			"loops over a form", `form.all(a, form.exists(b, true))`, numbered("k%d=0", "&", 10_000), "", tooLong,
		},
		{
			"loops over XML", `xml.a.all(a, xml.a.exists(b, true))`, "<a>" + numbered("<k%d/>", "", 10_000) + "</a>", "",
			tooLong,
		},
		{"loops over headers", `body.lines.all(l, headers.exists(k, true))`, "{" + lines + "}", headers, tooLong},
		{"comparing headers", `body.lines.all(l, headers == headers)`, "{" + lines + "}", headers, tooLong},
		{"a repeated header", `size(headers) == 2`, "{}", strings.Repeat("A: 0123456789\r\n", 10_000), "true"},
		{
			// strings.Contains would compare megabytes at each of 200,000 positions, before CEL charges the call.
			"a long substring", `body.text.contains(body.part)`,
			fmt.Sprintf(`{"text":%s,"part":%sc"}`, text("abbbbbbbbbbbbbbbbbbb", 400_000),
				strings.TrimSuffix(text("abbbbbbbbbbbbbbbbbbb", 200_000), `"`)),
			"", "the evaluation takes too long on this message",
		},
	}
}()

// TestReadingIsLimited isn't parallel, because it counts the bytes that the whole process allocates.
func TestReadingIsLimited(t *testing.T) {
	const maxAllocated = 48 << 20 // includes garbage
	e := newEvaluator(t)
	for _, test := range costlyReads {
		got, allocated := measure(t, e, &inbox.Message{Body: []byte(test.body), Headers: []byte(test.headers)}, test.text)
		if got != test.want || allocated > maxAllocated {
			t.Errorf("%s: %q with %d MiB allocated, want %q with at most %d MiB",
				test.name, got, allocated>>20, test.want, maxAllocated>>20)
		}
	}
}

// TestMemoryIsNearTheBodysSize counts garbage too. A tree of Go values would take 50 times the size of tiny objects.
func TestMemoryIsNearTheBodysSize(t *testing.T) {
	const size, maxFactor = 6 << 20, 5
	objects := `{"id":1,"l":[` + strings.Repeat(`{"a":{}},`, size/9) + `{"a":7}]}`
	e := newEvaluator(t)
	for _, test := range []struct{ name, text, body, want string }{
		{"a field beside tiny objects", `body.id == 1`, objects, "true"},
		{"the last of tiny objects", `body.l[699050].a == 7`, objects, "true"},
		{"the event", `event.l[0].a != 7`, objects, "true"},
		{"tiny numbers", `body[7] == 0`, "[" + strings.Repeat("0,", size/2) + "0]", "true"},
		{
			"deep lists", `size(body) > 0`,
			"[" + strings.Repeat(strings.Repeat("[", 900)+strings.Repeat("]", 900)+",", size/1800) + "0]", "true",
		},
		{"half a million names", `body.k7 == 0`, "{" + numbered(`"k%d":0`, ",", size/12) + "}", tooLarge},
		{"a form", `has(form.a)`, "a=" + strings.Repeat("x+", size/2), "true"},
		{"XML", `has(xml.a)`, "<a>" + strings.Repeat("<b>"+strings.Repeat("x", 300)+"</b>", size/307) + "</a>", "true"},
	} {
		got, allocated := measure(t, e, &inbox.Message{Body: []byte(test.body)}, test.text)
		if got != test.want || allocated > maxFactor*size {
			t.Errorf("%s: %q with %d MiB allocated, want %q with at most %d MiB",
				test.name, got, allocated>>20, test.want, maxFactor*size>>20)
		}
	}
}

// TestEachExpressionHasItsOwnBudget: one handler's expression can't stop that of another.
func TestEachExpressionHasItsOwnBudget(t *testing.T) {
	t.Parallel()
	m := &inbox.Message{Body: []byte(`{"l":[` + strings.Repeat("5e-324,", 5000) + `0]}`)}
	got := newEvaluator(t).Evaluate(m, shop, []string{`1 in body.l || true`, `body.l[5000] == 0`})
	if got[0] != (inbox.Answer{Failure: tooLong, Stopped: true}) || got[1] != (inbox.Answer{Yes: true}) {
		t.Errorf("Evaluate = %+v, want the first stopped and the second true", got)
	}
}

// TestSourceDelaysNoOtherSource holds the evaluations of one source. However many of its messages wait, those of
// another source are evaluated, even large ones.
func TestSourceDelaysNoOtherSource(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		finish := make(chan struct{})
		defer close(finish)
		e, err := expression.New(func(*inbox.Source) string {
			<-finish
			return ""
		})
		if err != nil {
			t.Fatal(err)
		}
		large := &inbox.Message{Body: []byte(`["` + strings.Repeat("x", 1<<20) + `"]`)}
		for range 2 * runtime.GOMAXPROCS(0) {
			go e.Evaluate(large, &inbox.Source{ID: 1}, []string{`"a" in headers`})
		}
		synctest.Wait()
		answered := make(chan inbox.Answer, 1)
		go func() { answered <- e.Evaluate(large, &inbox.Source{ID: 2}, []string{`size(body) == 1`})[0] }()
		synctest.Wait()
		if len(answered) == 0 {
			t.Fatal("the other source's message waits")
		}
		if answer := <-answered; !answer.Yes {
			t.Errorf("Evaluate = %+v, want true", answer)
		}
	})
}

// BenchmarkCostlyReads measures the worst cases of reading a message.
func BenchmarkCostlyReads(b *testing.B) {
	e := newEvaluator(b)
	for _, test := range costlyReads {
		b.Run(test.name, func(b *testing.B) {
			m := &inbox.Message{Body: []byte(test.body), Headers: []byte(test.headers)}
			b.ReportAllocs()
			for b.Loop() {
				e.Evaluate(m, shop, []string{test.text})
			}
		})
	}
}

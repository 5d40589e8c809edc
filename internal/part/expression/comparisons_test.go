package expression_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestComparisons(t *testing.T) {
	t.Parallel()
	e := newEvaluator(t)
	m := withBody(`{"order_number": 1002, "total_price": "250.00", "test": false, "tags": [7, "a"], "note": null,
		"created_at": "2026-11-30T21:30:00-05:00", "seconds": 1796092200}`)
	for _, c := range []struct {
		text    string
		yes     bool
		warning string
	}{
		{`body.total_price == 250.00`, false, "== compared a string with a number"},
		{`body.order_number == "1002"`, false, "== compared a number with a string"},
		{`body.order_number != "1002"`, true, "!= compared a number with a string"},
		{`body.test == "false"`, false, "a boolean with a string"},
		{`body.tags == "a"`, false, "a list with a string"},
		{`body.order_number in ["1002"]`, false, "in compared a number with a string"},
		{`body.tags.exists(t, t == "7")`, false, "a number with a string"},
		{`body.total_price > "1000.00"`, true, "> compared two numbers as text"},
		{`body.total_price == "250"`, false, "two numbers as text"},
		{`body.created_at >= "2026-12-01T00:00:00Z"`, false, "two times as text"},
		{`body.created_at == "2026-12-01T02:30:00Z"`, false, "two times as text"},
		{`body.created_at == timestamp(body.seconds)`, false, "a string with a time"},
		{`body.order_number == 1002.0 && body.note != "a" && body.test != null && "a" in body.tags`, true, ""},
		{`body.total_price != "25" && double(body.total_price) < 1000 && source > "a"`, true, ""},
		{`timestamp(body.created_at) >= timestamp("2026-12-01T00:00:00Z")`, true, ""},
		{`timestamp(body.created_at) == timestamp(body.seconds)`, true, ""},
		{`timestamp(body.created_at) < timestamp("2026-12-01T03:30:00.001+0100")`, true, ""},
		{`timestamp("2026-12-01 03:30:00 +0100") == timestamp("Tue, 01 Dec 2026 02:30:00 +0000")`, true, ""},
	} {
		if got := e.Evaluate(m, shop, []string{c.text})[0]; got != (inbox.Answer{Yes: c.yes}) {
			t.Errorf("%s = %+v, want %t", c.text, got, c.yes)
		}
		got := strings.Join(e.Warnings(t.Context(), m, shop, c.text), "\n")
		if !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
			t.Errorf("%s has the warnings %q, want %q", c.text, got, c.warning)
		}
	}
}

func TestInvalidTimestamps(t *testing.T) {
	t.Parallel()
	e := newEvaluator(t)
	for _, value := range []string{`"2026-12-01"`, `"2026-12-01T02:30:00"`, `1796092200000`} {
		const want = "needs a time with a zone"
		if err := e.Check(`timestamp(` + value + `) > timestamp(0)`); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Check with the literal %s = %v", value, err)
		}
		got := e.Evaluate(withBody(`{"at": `+value+`}`), shop, []string{`timestamp(body.at) > timestamp(0)`})[0]
		if !strings.Contains(got.Failure, want) {
			t.Errorf("Evaluate with the field %s = %+v", value, got)
		}
	}
}

package messagetype_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

func TestProblem(t *testing.T) {
	for _, c := range []struct {
		types         []string
		problem, list bool
	}{
		{[]string{"", "*", "invoice.*", "orders/create", "Push Hook", "* Hook", "a[b]", "a.b?a.c", "{urn:a}b"}, false, false},
		{[]string{" a.b", "a.b\u00a0", " ", "push,issues", "push issues", "A_B C"}, true, false},
		{[]string{"a.b a.c", "a.b,a.c", "a/b; a/*", "a.b\na.c", "a.{b,c}", "a.(b|c)", "a.{b", "c}"}, true, true},
	} {
		for _, text := range c.types {
			problem := messagetype.Problem(text)
			list := messagetype.IsList(text)
			if (problem != "") != c.problem || list != c.list {
				t.Errorf("%q: Problem = %q and IsList = %t, want %t and %t", text, problem, list, c.problem, c.list)
			}
		}
	}
}

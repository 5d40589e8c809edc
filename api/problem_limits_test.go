package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
)

func TestAnErrorStaysSmall(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	many := func(format string) string {
		list := make([]string, 5000)
		for n := range list {
			list[n] = fmt.Sprintf(format, n)
		}
		return strings.Join(list, ",")
	}
	nulls := strings.Repeat("null,", 4999) + "null"
	entries := many(`{"name":"h%d","f":1}`)
	for name, test := range map[string]struct {
		path, body, ending string
		status, most       int
	}{
		"unknown fields": {"handlers", "{" + many(`"f%d":1`) + "}", "listed: 4980)", 400, 20_000},
		"a long name":    {"handlers", `{"` + strings.Repeat("<", 500_000) + `":1}`, "", 400, 5000},
		"nulls":          {"handlers", `{"sources":[` + nulls + `]}`, "listed: 4000)", 400, 100_000},
		"many entries":   {"apply", `{"owner":"a","handlers":[` + entries + "]}", ")", 422, 300_000},
		"unknown settings": {
			"sources", `{"name":"x","provider":"none","settings":{` + many(`"f%d":1`) + "}}", "", 422, 300_000,
		},
	} {
		p := into[api.Problem](t, g.must(t, test.status, "POST", "/api/v1/"+test.path, test.body))
		text, _ := json.Marshal(p)
		last := len(p.Errors) - 1
		if len(text) > test.most || last < 0 || !strings.HasSuffix(p.Errors[last].Detail, test.ending) {
			t.Errorf("%s: the error has %d bytes, and ends with %s", name, len(text), text[max(len(text)-200, 0):])
		}
	}
}

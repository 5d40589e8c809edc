package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/core/counted"
)

func TestOversizedInputNamesItsLimit(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	list := func(item string, n int) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }
	selection := (&counted.Set{Action: "discard", Items: make([]counted.Item, 200_001)}).String()
	for name, test := range map[string]struct {
		path, body string
		status     int
		want       string
	}{
		"too many values":  {"apply", `{"owner":"a","sources":` + list("{}", 199_998) + "}", 413, "200000 JSON values"},
		"many bad entries": {"apply", `{"owner":"a","sources":` + list("{}", 199_997) + "}", 422, "has refused 1000"},
		"a job's selection": {
			"jobs", `{"action":"discard","filter":{"all":true},"selection":"` + selection + `"}`, 422, "200000 items",
		},
		"settings": {
			"sources", `{"name":"x","provider":"none","settings":{"message_id":` + list("1", 50_000) + "}}", 422,
			"50000 values",
		},
	} {
		text, _ := json.Marshal(into[api.Problem](t, g.must(t, test.status, "POST", "/api/v1/"+test.path, test.body)))
		if !strings.Contains(string(text), test.want) {
			t.Errorf("%s: the error is %.300s, want it to have %q", name, text, test.want)
		}
	}
}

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

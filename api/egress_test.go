package api_test

import (
	"encoding/json"
	"strings"
	"testing"
)

// The API of these tests only asks the policy. Nothing could dial a handler that it accepted by mistake.
func TestNoHandlerAtAMetadataAddress(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/handlers", `{"name": "books", "url": "http://127.0.0.1:1/", "sources": ["*"]}`)
	for _, host := range []string{
		"169.254.169.254", "2852039166", "0xa9fea9fe", "025177524776", "0251.0376.0251.0376", "0xa9.0xfe.0xa9.0xfe",
		"169.16689662", "169.254.169.254.", "[::ffff:169.254.169.254]", "[::ffff:a9fe:a9fe]", "[::a9fe:a9fe]",
		"[64:ff9b::a9fe:a9fe]", "[64:ff9b:1::a9fe:a9fe]", "[2002:a9fe:a9fe::1]", "[2001:0:a9fe:a9fe::f5f6:fdfc]",
		"[fd00:ec2::254]", "[fe80::1%25eth0]",
	} {
		url := `"url": "http://` + host + `:80/"`
		for _, got := range []answer{
			g.must(t, 422, "POST", "/api/v1/handlers", `{"name": "other", "sources": ["*"], `+url+`}`),
			g.must(t, 422, "PATCH", "/api/v1/handlers/books", `{`+url+`}`),
		} {
			if problem := string(into[json.RawMessage](t, got)); !strings.Contains(problem, "the egress rules don't allow") {
				t.Errorf("%s is refused with %s, want a refusal by the egress rules", host, problem)
			}
		}
	}
}

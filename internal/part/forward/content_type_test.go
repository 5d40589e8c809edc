package forward

import "testing"

func TestMissingContentType(t *testing.T) {
	t.Parallel()
	url, got := record(t)
	f := newForwarder(t, Config{})
	for _, test := range []struct{ name, own, fallback, body, want string }{
		{"an object", "", "", `{"a": 1}`, "application/json"},
		{"an array", "", "", "\n[1]", "application/json"},
		{"broken JSON", "", "", `{"a": `, ""},
		{"a number", "", "", `17`, ""},
		{"a default", "", "application/xml", `<a/>`, "application/xml"},
		{"a default for JSON", "", "application/cloudevents+json", `{}`, "application/cloudevents+json"},
		{"a type of its own", "text/plain", "application/xml", `{}`, "text/plain"},
		{"no body", "", "application/json", ``, ""},
	} {
		h := handlerAt(url)
		h.DefaultContentType = test.fallback
		c, m := testMessage(test.body)
		m.ContentType = test.own
		f.Forward(t.Context(), h, "shop", c, m)
		if sent := (<-got).header.Get("Content-Type"); sent != test.want {
			t.Errorf("%s: Content-Type = %q, want %q", test.name, sent, test.want)
		}
	}
}

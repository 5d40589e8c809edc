package gateway

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

// TestWhichRequestsAreDirect: such a request gets /metrics without a token. Each row breaks one condition.
func TestWhichRequestsAreDirect(t *testing.T) {
	t.Parallel()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	g := &Gateway{admin: &port{Listener: listener}}
	_, own, _ := net.SplitHostPort(listener.Addr().String())

	withHeader := func(name string) func(*http.Request) {
		return func(r *http.Request) { r.Header.Set(name, "any") }
	}
	for name, test := range map[string]struct {
		change func(*http.Request)
		want   bool
	}{
		"a local program":          {func(*http.Request) {}, true},
		"HEAD":                     {func(r *http.Request) { r.Method = http.MethodHead }, true},
		"a name with the own port": {func(r *http.Request) { r.Host = "inboxd.example:" + own }, true},
		"a name with another port": {func(r *http.Request) { r.Host = "inboxd.example:1" }, false},
		"a name without a port":    {func(r *http.Request) { r.Host = "inboxd.example" }, false},
		"another machine":          {func(r *http.Request) { r.RemoteAddr = "192.0.2.1:1" }, false},
		"POST":                     {func(r *http.Request) { r.Method = http.MethodPost }, false},
		"HTTP/1.0":                 {func(r *http.Request) { r.ProtoMinor = 0 }, false},
		"Forwarded":                {withHeader("Forwarded"), false},
		"Via":                      {withHeader("Via"), false},
		"X-Real-IP":                {withHeader("X-Real-IP"), false},
		"X-Forwarded-":             {withHeader("X-Forwarded-Proto"), false},
		"X-Envoy-":                 {withHeader("X-Envoy-Internal"), false},
	} {
		r := httptest.NewRequest(http.MethodGet, "http://localhost/metrics", nil)
		r.RemoteAddr = "127.0.0.1:1"
		test.change(r)
		if got := g.isDirect(r); got != test.want {
			t.Errorf("%s: isDirect = %t, want %t", name, got, test.want)
		}
	}
}

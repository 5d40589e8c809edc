package forward

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestURLAsPeopleTypeIt(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]string{
		"http://BÜCHER.test:81/hook":           "xn--bcher-kva.test:81 xn--bcher-kva.test:81/hook",
		"http://bücher.test/hook":              "xn--bcher-kva.test:80 xn--bcher-kva.test/hook",
		"http://My_App.test/hook?shop=my shop": "My_App.test:80 My_App.test/hook?shop=my%20shop",
		"http://app.test/hook?a=b+c%2c|d":      "app.test:80 app.test/hook?a=b+c%2c|d",
	} {
		for _, netHTTP := range []bool{false, true} {
			seen := make(chan string, 2)
			app := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				seen <- r.Host + r.RequestURI
			}))
			t.Cleanup(app.Close)
			f := New(Config{NetHTTP: netHTTP, Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
				seen <- address
				return (&net.Dialer{}).DialContext(ctx, network, app.Listener.Addr().String())
			}})
			t.Cleanup(f.Close)
			c, m := testMessage("{}")
			if r := f.Forward(t.Context(), handlerAt(url), "shop", c, m); r.Verdict != inbox.VerdictDone {
				t.Errorf("%s, NetHTTP %t: Forward = %s", url, netHTTP, show(r))
			} else if got := <-seen + " " + <-seen; got != want {
				t.Errorf("%s, NetHTTP %t: the address and the request are %s, want %s", url, netHTTP, got, want)
			}
		}
	}
}

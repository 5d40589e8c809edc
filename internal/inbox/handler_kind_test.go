package inbox

import "testing"

func TestHandlerKind(t *testing.T) {
	for _, tt := range []struct {
		name    string
		handler Handler
		want    HandlerKind
	}{
		{"http", Handler{URL: "http://books/hook"}, HandlerHTTP},
		{"https in capitals", Handler{URL: "HTTPS://books/hook"}, HandlerHTTP},
		{"an unknown scheme", Handler{URL: "ftp://books/hook"}, HandlerHTTP},
		{"a queue", Handler{URL: "kafka+tls://a,b/orders"}, HandlerQueue},
		{"a queue in capitals", Handler{URL: "AMQP://broker/?queue=orders"}, HandlerQueue},
		{"a function", Handler{URL: "func:books"}, HandlerFunction},
		{"pull", Handler{Pull: true}, HandlerPull},
		{"pull with its stored URL", Handler{Pull: true, URL: "func:(pull)"}, HandlerPull},
		{"pull with a format", Handler{Pull: true, Format: FormatSlack}, HandlerPull},
		{"a format", Handler{URL: "https://chat/hook", Format: FormatSlack}, HandlerAlert},
	} {
		var got HandlerKind
		if allocs := testing.AllocsPerRun(1, func() { got = tt.handler.Kind() }); got != tt.want || allocs > 0 {
			t.Errorf("%s: Kind = %v with %v allocations, want %v with none", tt.name, got, allocs, tt.want)
		}
	}
}

package handlerkind

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestOf(t *testing.T) {
	for _, tt := range []struct {
		name    string
		handler inbox.Handler
		want    Kind
	}{
		{"http", inbox.Handler{URL: "http://books/hook"}, HTTP},
		{"https in capitals", inbox.Handler{URL: "HTTPS://books/hook"}, HTTP},
		{"an unknown scheme", inbox.Handler{URL: "ftp://books/hook"}, HTTP},
		{"a queue", inbox.Handler{URL: "kafka+tls://a,b/orders"}, Queue},
		{"a queue in capitals", inbox.Handler{URL: "AMQP://broker/?queue=orders"}, Queue},
		{"a function", inbox.Handler{URL: "func:books"}, Function},
		{"pull", inbox.Handler{Pull: true}, Pull},
		{"pull with its stored URL", inbox.Handler{Pull: true, URL: "func:(pull)"}, Pull},
		{"pull with a format", inbox.Handler{Pull: true, Format: inbox.FormatSlack}, Pull},
		{"a format", inbox.Handler{URL: "https://chat/hook", Format: inbox.FormatSlack}, Alert},
	} {
		var got Kind
		if allocs := testing.AllocsPerRun(1, func() { got = Of(&tt.handler) }); got != tt.want || allocs > 0 {
			t.Errorf("%s: Of = %v with %v allocations, want %v with none", tt.name, got, allocs, tt.want)
		}
	}
}

//go:build system

package access_test

import (
	"net"
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestDenyBeatsAllowedName: --egress-allow has the handler's name, and --egress-deny has its addresses.
func TestDenyBeatsAllowedName(t *testing.T) {
	t.Parallel()
	app := serveOn(t, "127.0.0.1", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("a request has reached the denied address")
	}))
	_, port, _ := net.SplitHostPort(app.Listener.Addr().String())
	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) {
		c.Settings.EgressAllow = []string{"localhost"}
		c.Settings.EgressDeny = []string{"127.0.0.0/8", "::1"}
	})
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "by-name", "http://localhost:"+port, map[string]any{"max_retry_count": 0})

	i.Post(t, "order-1")
	rig.Eventually(t, "the attempt is refused", func() bool {
		const refused = `SELECT count(*) FROM attempt WHERE class = 'refused' AND error LIKE '%on the deny list'`
		return t.Failed() || w.Count(t, refused) > 0
	})
}

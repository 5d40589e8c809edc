package gateway

import (
	"net"
	"strings"

	"github.com/inboxd/inboxd/console"
)

// consoleURL returns the URL at which people open the console, without a trailing slash, or "" if it is unknown. A
// listener on a wildcard address doesn't know the name by which others reach it.
func (g *Gateway) consoleURL() string {
	base := g.cfg.Settings.AdminURL
	if base == "" {
		if tcp, ok := g.admin.Addr().(*net.TCPAddr); !ok || tcp.IP.IsUnspecified() || !g.hasRole("admin") {
			return ""
		}
		base = g.AdminURL()
	}
	return strings.TrimSuffix(base, "/") + strings.TrimSuffix(console.Path, "/")
}

package gateway

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// proxyHeaders are set by proxies and tunnels. So is every header that begins with X-Forwarded- or X-Envoy-.
var proxyHeaders = []string{
	"Forwarded", "Via", "X-Real-Ip", "X-Client-Ip", "True-Client-Ip", "Cf-Connecting-Ip", "X-Original-Forwarded-For",
}

// isDirect reports whether a program on this machine sent the request directly. A loopback address is not enough: a
// local proxy has one too, and so does inboxd itself if a handler's URL points here.
func (g *Gateway) isDirect(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	switch {
	case err != nil || !peer.Addr().Unmap().IsLoopback():
		return false
	case r.Method != http.MethodGet && r.Method != http.MethodHead: // inboxd POSTs to handlers and token endpoints
		return false
	case !r.ProtoAtLeast(1, 1): // by default, nginx proxies with HTTP/1.0 and adds no header
		return false
	}
	for name := range r.Header {
		if slices.Contains(proxyHeaders, name) || strings.HasPrefix(name, "X-Forwarded-") ||
			strings.HasPrefix(name, "X-Envoy-") {
			return false
		}
	}
	return g.isOwnHost(r.Host)
}

// isOwnHost reports whether a Host header names the operators' listener, and not a proxy in front of it.
func (g *Gateway) isOwnHost(host string) bool {
	called := &url.URL{Host: host}
	address, err := netip.ParseAddr(called.Hostname())
	if (err == nil && address.IsLoopback()) || strings.EqualFold(called.Hostname(), "localhost") {
		return true
	}
	// Any other name of this machine must come with the listener's port.
	_, port, _ := net.SplitHostPort(g.admin.Addr().String())
	return called.Port() == port
}

// allowDirect serves direct requests with open, and all other requests with guarded.
func (g *Gateway) allowDirect(open, guarded http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if g.isDirect(r) {
			open.ServeHTTP(w, r)
		} else {
			guarded.ServeHTTP(w, r)
		}
	})
}

// detailedIfAllowed serves requests that pass guard with detailed, and all other requests with brief. A probe must get
// its status even if its token is invalid or the database that stores tokens is down.
func detailedIfAllowed(guard func(http.Handler) http.Handler, detailed, brief http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handler := brief
		if r.Header.Get("Authorization") != "" {
			ctx, cancel := context.WithTimeout(r.Context(), readyTimeout)
			defer cancel()
			allow := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { handler = detailed })
			guard(allow).ServeHTTP(discardWriter{}, r.WithContext(ctx))
		}
		handler.ServeHTTP(w, r)
	})
}

// discardWriter is an http.ResponseWriter that discards the response.
type discardWriter struct{}

func (discardWriter) Header() http.Header            { return http.Header{} }
func (discardWriter) Write(text []byte) (int, error) { return len(text), nil }
func (discardWriter) WriteHeader(int)                {}

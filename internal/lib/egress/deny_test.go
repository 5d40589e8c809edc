package egress_test

import (
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/egress"
)

// TestDenyBeatsAllowedName dials a name that the allow list has, and that resolves to a listener on loopback.
func TestDenyBeatsAllowedName(t *testing.T) {
	t.Parallel()
	resolver := fakeDNS(func() []netip.Addr { return []netip.Addr{netip.MustParseAddr("127.0.0.1")} })
	for _, tc := range []struct {
		name, allow, deny string
		denied            bool
	}{
		{"another address is denied", "books.test", "127.0.0.2", false},
		{"its address is denied", "books.test", "127.0.0.1", true},
		{"its network is denied", "books.test", "127.0.0.0/8", true},
		{"private networks are denied", "*.test", "private", true},
		{"the name is denied too", "*.test", "books.test", true},
		{"its domain is denied", "books.test", "*.test", true},
	} {
		for _, route := range []string{"without a proxy", "through a proxy", "past a proxy"} {
			t.Run(tc.name+" "+route, func(t *testing.T) {
				t.Parallel()
				policy := egress.Policy{Allow: rules(t, tc.allow), Deny: rules(t, tc.deny), Resolver: resolver}
				if route != "without a proxy" {
					policy.Proxy = newProxy(t, false).url(t, "")
				}
				if route == "past a proxy" {
					policy.Direct = rules(t, "books.test")
				}
				_, port, _ := net.SplitHostPort(listen(t).Addr().String())

				conn, err := egress.NewOnLoopback(t, policy).DialContext(t.Context(), "tcp", "books.test:"+port)
				if err == nil {
					_ = conn.Close()
				}
				denied := errors.Is(err, egress.ErrDenied) && strings.Contains(err.Error(), "on the deny list")
				if denied != tc.denied || (!denied && err != nil) {
					t.Errorf("DialContext = %v, want denied to be %t", err, tc.denied)
				}
			})
		}
	}
}

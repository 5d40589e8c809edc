package egress

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"
	"testing"
)

// Denies reports whether the dialer refuses to connect to the resolved address.
func Denies(d *Dialer, address string) bool {
	return errors.Is(d.checkAddr(netip.MustParseAddr(address), false), ErrDenied)
}

// NewOnLoopback is like New, but its Dialer can't leave this machine. If the policy lets another address pass, the test
// fails before the socket connects. Only the policy's own resolver is asked for names.
func NewOnLoopback(t *testing.T, p Policy) *Dialer {
	if p.Resolver == nil {
		p.Resolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
			return nil, errors.New("this test has no name server")
		}}
	}
	d := New(p)
	d.dial = func(dialer *net.Dialer, ctx context.Context, network, address string) (net.Conn, error) {
		confined := *dialer
		confined.ControlContext = func(ctx context.Context, network, address string, socket syscall.RawConn) error {
			if check := dialer.ControlContext; check != nil {
				if err := check(ctx, network, address, socket); err != nil {
					return err
				}
			}
			if to, _ := netip.ParseAddrPort(address); !to.Addr().IsLoopback() {
				t.Errorf("the dialer would have connected to %s", address)
				return errors.New("the address isn't on loopback")
			}
			return nil
		}
		return confined.DialContext(ctx, network, address)
	}
	return d
}

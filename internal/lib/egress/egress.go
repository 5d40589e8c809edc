// Package egress dials only allowed destinations. It refuses link-local and cloud metadata addresses, and whatever the
// operator's rules deny. It checks the resolved address just before the socket connects. So neither an unusual
// spelling of an address nor a changing DNS answer can bypass the check.
package egress

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"syscall"
	"time"
)

// ErrDenied matches every refusal with errors.Is. A DeniedError has the refused address.
var ErrDenied = errors.New("the egress rules don't allow the address")

// DeniedError is the refusal of one address or name. It matches ErrDenied.
type DeniedError struct {
	Addr string // the resolved IP address or the host name, without the port
	Why  string // the reason
}

// Error names the address.
func (e *DeniedError) Error() string {
	return fmt.Sprintf("the egress rules don't allow %.64s: %s", e.Addr, e.Why)
}

// Is reports whether target is ErrDenied.
func (e *DeniedError) Is(target error) bool { return target == ErrDenied }

// Why an address or name is refused.
const (
	whyAlways   = "metadata services, link-local, multicast and reserved addresses are never allowed"
	whyDenied   = "it is on the deny list"
	whyUnlisted = "it is not on the allow list"
	whySpelling = "write an IPv4 address as four decimal numbers"
	whyForm     = "it is not a valid TCP host address"
)

// connectTimeout limits the total time for resolving a name and trying all its addresses.
const connectTimeout = 10 * time.Second

// Policy has a Dialer's rules in addition to the built-in ones, and its proxy. The zero value is ready for use.
type Policy struct {
	// Allow, if not empty, lists the only names and networks that may be dialled. It doesn't override Deny or the
	// built-in rules.
	Allow Rules

	// Deny lists refused names and networks. A network is refused for every name that resolves to it, and also when an
	// IPv6 address embeds one of its IPv4 addresses. Loopback and private networks are allowed unless they are listed,
	// because most handlers run there.
	Deny Rules

	// Proxy is an http or https URL, optionally with a user and password. The Dialer still resolves names and checks
	// addresses, and then asks the proxy to CONNECT to the checked address. The proxy's own address is not checked.
	Proxy *url.URL

	// Direct lists the names and networks that are dialled without Proxy. It allows nothing that other rules refuse.
	Direct Rules

	ProxyRoots *x509.CertPool // the roots for an https proxy's certificate; nil uses the system's
	Resolver   *net.Resolver  // nil uses the system's resolver
}

// Dialer dials TCP under a Policy. It is safe for concurrent use.
type Dialer struct {
	policy Policy
	dialer net.Dialer
	// dial makes every connection. Tests wrap it, so that they stay on loopback even if a check is broken.
	dial func(dialer *net.Dialer, ctx context.Context, network, address string) (net.Conn, error)
}

// New returns a Dialer.
func New(p Policy) *Dialer {
	dialer := net.Dialer{Timeout: connectTimeout, Resolver: p.Resolver}
	return &Dialer{policy: p, dialer: dialer, dial: (*net.Dialer).DialContext}
}

// DialContext connects like net.Dialer, with a timeout of 10 seconds. If a name has several addresses, it skips the
// denied ones. The error matches ErrDenied if all addresses are denied, or if the network is not TCP.
func (d *Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	switch network {
	case "tcp", "tcp4", "tcp6":
	default:
		return nil, &DeniedError{network, whyForm}
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, &DeniedError{address, whyForm}
	}
	named, err := d.checkHost(host)
	if err != nil {
		return nil, err
	}
	if d.policy.Proxy != nil && !d.policy.Direct.hasName(host) {
		return d.dialProxy(ctx, network, host, port, named)
	}
	dialer := d.dialer
	// Called for each socket with the address that it is about to connect to.
	dialer.ControlContext = func(_ context.Context, _, address string, _ syscall.RawConn) error {
		ap, err := netip.ParseAddrPort(address)
		if err != nil {
			return &DeniedError{address, whyForm}
		}
		return d.checkAddr(ap.Addr(), named)
	}
	return d.dial(&dialer, ctx, network, address)
}

// CheckHost returns an error that matches ErrDenied if DialContext would always refuse the host. That is the case for
// a denied address in any spelling, and for a name that the rules refuse regardless of its addresses.
func (d *Dialer) CheckHost(host string) error {
	named, err := d.checkHost(host)
	if err != nil {
		return err
	}
	if addr, err := netip.ParseAddr(host); err == nil {
		return d.checkAddr(addr, named)
	}
	return nil
}

// checkHost checks a host before it is resolved. named reports that the allow list has the host's name, so its
// addresses need not be listed.
func (d *Dialer) checkHost(host string) (named bool, err error) {
	if _, err := netip.ParseAddr(host); err == nil {
		return false, nil
	}
	if host == "" {
		return false, &DeniedError{host, whyForm}
	}
	if endsInNumber(host) {
		return false, &DeniedError{host, whySpelling}
	}
	if d.policy.Deny.hasName(host) {
		return false, &DeniedError{host, whyDenied}
	}
	named = d.policy.Allow.hasName(host)
	if !named && len(d.policy.Allow.networks) == 0 && !d.policy.Allow.empty() {
		return false, &DeniedError{host, whyUnlisted}
	}
	return named, nil
}

// checkAddr checks a resolved address before connecting.
func (d *Dialer) checkAddr(addr netip.Addr, named bool) error {
	// Prefix.Contains is false for an address with a zone, so fe80::1%eth0 would pass.
	addr = addr.WithZone("").Unmap()
	if why := d.denied(addr); why != "" {
		return &DeniedError{addr.String(), why}
	}
	if !named && !d.policy.Allow.empty() && !d.policy.Allow.has(addr) {
		return &DeniedError{addr.String(), whyUnlisted}
	}
	return nil
}

// denied returns the reason why the address, or an IPv4 address embedded in it, is refused. It returns "" otherwise.
func (d *Dialer) denied(addr netip.Addr) string {
	switch {
	case slices.ContainsFunc(alwaysDenied, func(p netip.Prefix) bool { return p.Contains(addr) }):
		return whyAlways
	case d.policy.Deny.has(addr):
		return whyDenied
	case addr.Is6():
		for _, v4 := range embeddedIPv4(addr) {
			if why := d.denied(v4); why != "" {
				return why
			}
		}
	}
	return ""
}

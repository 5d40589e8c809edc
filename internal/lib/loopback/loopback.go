// Package loopback finds free local addresses for servers that run as separate processes.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync/atomic"
)

// The range of ports to assign. It is below the ephemeral ports (from 32768 on Linux), which the system uses for
// outgoing connections and for port 0. Another socket could take an ephemeral port before the server starts or
// restarts. It is above 10080, the highest port to which browsers and Node's fetch refuse to connect.
const (
	firstPort = 10_100
	ports     = 22_000
)

// Each process starts at a random port and counts up, so that two processes rarely get the same port.
var (
	begin = rand.Uint32N(ports)
	given atomic.Uint32
)

// Free returns an unused address on 127.0.0.1. The address stays free, even while its server restarts, unless another
// program binds that exact port. If no port is free, Free returns the last port's error.
func Free() (netip.AddrPort, error) {
	var last error
	for range ports {
		port := firstPort + (begin+given.Add(1))%ports
		address := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), uint16(port))
		listener, err := net.Listen("tcp4", address.String())
		if err == nil {
			return address, listener.Close()
		}
		last = err
	}
	return netip.AddrPort{}, fmt.Errorf("find a free port: %w", last)
}

// Package loopback finds free local addresses for servers that run as separate processes.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
)

// The range of ports to assign. It is below the ephemeral ports (from 32768 on Linux), which the system uses for
// outgoing connections and for port 0. Another socket could take an ephemeral port before the server starts or
// restarts. It is above 10080, the highest port to which browsers and Node's fetch refuse to connect.
const (
	firstPort = 10_100
	ports     = 22_000
)

// Each process starts at a random port and counts up, so that it rarely has to skip another process's ports.
var (
	begin = rand.Uint32N(ports)
	given atomic.Uint32
)

// reservations keeps the sockets of Reserve, which the garbage collector would otherwise close.
var reservations sync.Map

// Free returns an unused address on 127.0.0.1, and reserves it as Reserve does. The address stays free, even while its
// server restarts, unless another program binds that exact port. If no port is free, Free returns the last port's
// error.
func Free() (address netip.AddrPort, err error) {
	for range ports {
		port := firstPort + (begin+given.Add(1))%ports
		if address, err = Reserve(uint16(port)); err == nil {
			return address, nil
		}
	}
	return netip.AddrPort{}, fmt.Errorf("find a free port: %w", err)
}

// Reserve returns the address of a TCP port on 127.0.0.1, or an error if the port is in use or reserved. Until this
// process ends, neither Reserve nor Free returns the port again, in any process.
//
// The reservation is a UDP socket with the same number. It leaves the TCP port to the server, and the system releases
// it even if the process is killed.
func Reserve(port uint16) (netip.AddrPort, error) {
	address := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), port)
	reservation, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(address))
	if err != nil {
		return netip.AddrPort{}, err
	}
	if err := try(address.String()); err != nil {
		_ = reservation.Close() // nothing was written
		return netip.AddrPort{}, err
	}

	reservations.Store(port, reservation)
	return address, nil
}

// try returns an error unless a server could listen on the address now.
func try(address string) error {
	listener, err := net.Listen("tcp4", address)
	if err != nil {
		return err
	}
	if err := listener.Close(); err != nil {
		return err
	}
	// A process that is being started has a copy of the listener until it runs its program. The server couldn't bind
	// the port meanwhile, and a caller that waits for the server would take that copy for it.
	if conn, err := net.Dial("tcp4", address); err == nil {
		_ = conn.Close() // it has served its purpose
		return fmt.Errorf("%s is still open", address)
	}
	return nil
}

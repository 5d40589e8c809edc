//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/inboxd/inboxd/internal/lib/loopback"
)

// network connects the nodes. Each node has a namespace with a link to a bridge. The bridge is in the namespace of
// this process, which runs the senders and handlers. No namespace has a route to anything else.
type network struct {
	loopback bool       // all nodes share 127.0.0.1 instead
	last     netip.Addr // the address that was assigned last
}

const namespaceDir = "/run/netns" // where the program ip keeps the names of namespaces

// The addresses of this process are in a range that RFC 2544 reserves for tests.
var (
	bridgeAddress = netip.MustParseAddr("198.18.0.1")
	proxyAddress  = netip.MustParseAddr("198.18.0.254") // of the storage's proxy, so that a partition can include it
)

func newNetwork(ctx context.Context, onLoopback bool) (*network, error) {
	if onLoopback {
		return &network{loopback: true}, nil
	}
	for _, kind := range []string{"net", "mnt"} {
		own, _ := os.Readlink("/proc/self/ns/" + kind)
		if outer, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/%s", supervisor, kind)); err != nil || own == outer {
			return nil, errors.New("the test has no namespaces of its own: unset " + supervisorVariable)
		}
	}
	// The mount hides the names from the rest of the machine, and ends with this process.
	if err := errors.Join(os.MkdirAll(namespaceDir, 0o755), syscall.Mount("", namespaceDir, "tmpfs", 0, "")); err != nil {
		return nil, fmt.Errorf("mount %s: %w", namespaceDir, err)
	}
	return &network{last: bridgeAddress}, script(ctx, []string{"ip", "-batch", "-"}, `
		link set lo up
		link add name hub type bridge
		address add %s/24 dev hub
		address add %s/24 dev hub
		link set hub up`, bridgeAddress, proxyAddress)
}

// listen opens a port of this process that the nodes can reach.
func (w *network) listen(address netip.Addr) (net.Listener, error) {
	if w.loopback {
		return net.Listen("tcp4", "127.0.0.1:0")
	}
	return net.Listen("tcp4", address.String()+":0")
}

// attach gives the node its addresses.
func (w *network) attach(ctx context.Context, n *node, port, apiPort uint16) (err error) {
	if w.loopback {
		if n.Address, err = loopback.Free(); err == nil {
			n.API, err = loopback.Free()
		}
		return err
	}
	w.last = w.last.Next()
	n.Address = netip.AddrPortFrom(w.last, port)
	n.API = netip.AddrPortFrom(w.last, apiPort)
	if err := script(ctx, []string{"ip", "-batch", "-"}, `
		netns add %[1]s
		link add name %[1]s type veth peer name eth0 netns %[1]s
		link set dev %[1]s master hub up`, n.Name); err != nil {
		return err
	}
	return script(ctx, w.commandOn(n, nil, "ip", "-batch", "-"), `
		link set lo up
		address add %s/24 dev eth0
		link set eth0 up`, w.last)
}

// commandOn returns the command line that runs a program in the node's namespace.
func (w *network) commandOn(n *node, user *syscall.Credential, args ...string) []string {
	if w.loopback {
		return args
	}
	enter := []string{"nsenter", "--net=" + namespaceDir + "/" + n.Name}
	if user != nil {
		enter = append(enter, fmt.Sprint("--setuid=", user.Uid), fmt.Sprint("--setgid=", user.Gid))
	}
	return append(enter, args...)
}

// partition drops all packets between the node and the others. Neither side gets an error. The test itself can still
// reach the node, to observe what it reports.
func (w *network) partition(ctx context.Context, n *node, others []*node) error {
	var addresses []string
	for _, other := range others {
		if other != n {
			addresses = append(addresses, other.Address.Addr().String())
		}
	}
	return script(ctx, w.commandOn(n, nil, "nft", "-f", "-"), `
		table ip chaos {
			chain input { type filter hook input priority 0; ip saddr { %[1]s } drop; }
			chain output { type filter hook output priority 0; ip daddr { %[1]s } drop; }
		}`, strings.Join(addresses, ", "))
}

// heal ends the node's partition.
func (w *network) heal(ctx context.Context, n *node) error {
	return script(ctx, w.commandOn(n, nil, "nft", "-f", "-"), "delete table ip chaos")
}

// script runs a command with the formatted text as its input.
func script(ctx context.Context, command []string, format string, args ...any) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdin = strings.NewReader(fmt.Sprintf(format, args...) + "\n")
	_, err := output(cmd)
	return err
}

// output runs a command and returns its output. An error contains what the command has printed.
func output(cmd *exec.Cmd) (string, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s%s", strings.Join(cmd.Args, " "), err, out, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

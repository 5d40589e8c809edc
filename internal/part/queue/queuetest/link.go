package queuetest

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
)

// link is the network path between a driver and its server, which a test can cut and freeze. Each connection passes
// through a pair of real sockets, so that deadlines and full buffers behave as they do in the kernel.
type link struct {
	mu     sync.Mutex
	thawed chan struct{} // closed unless the link is frozen
	conns  []net.Conn
	ended  atomic.Bool // no more connections can be opened
}

func newLink() *link {
	thawed := make(chan struct{})
	close(thawed)
	return &link{thawed: thawed}
}

// dial is a queue.Config's Dial.
func (l *link) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if l.ended.Load() {
		return nil, net.ErrClosed
	}
	server, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	near, far, err := pair(ctx)
	if err != nil {
		return nil, errors.Join(err, server.Close())
	}
	l.mu.Lock()
	l.conns = append(l.conns, near, far, server)
	l.mu.Unlock()
	if l.ended.Load() { // end has run meanwhile, and may have missed these connections
		l.cut()
		return nil, net.ErrClosed
	}

	go l.copy(server, far)
	go l.copy(far, server)
	return near, nil
}

// room is the socket buffer size. It is less than a test writes into a frozen link, but doesn't slow down other tests.
const room = 64 * 1024

// pair returns both ends of a local connection with small buffers.
func pair(ctx context.Context) (near, far net.Conn, err error) {
	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	defer ln.Close()
	near, err = new(net.Dialer).DialContext(ctx, "tcp", ln.Addr().String())
	if err != nil {
		return nil, nil, err
	}
	far, err = ln.Accept()
	if err != nil {
		return nil, nil, errors.Join(err, near.Close())
	}
	return near, far, errors.Join(near.(*net.TCPConn).SetWriteBuffer(room), far.(*net.TCPConn).SetReadBuffer(room))
}

func (l *link) copy(to, from net.Conn) {
	defer to.Close()
	defer from.Close()
	buffer := make([]byte, 32*1024)
	for {
		n, err := from.Read(buffer)
		l.mu.Lock()
		thawed := l.thawed
		l.mu.Unlock()
		<-thawed
		if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
			return
		}
	}
}

// cut ends all connections.
func (l *link) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		_ = c.Close()
	}
	l.conns = nil
}

// end cuts the link permanently.
func (l *link) end() {
	l.ended.Store(true)
	l.cut()
}

// freeze stops all traffic until thaw is called. Connections stay open, and new ones can be opened.
func (l *link) freeze() (thaw func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	thawed := make(chan struct{})
	l.thawed = thawed
	return sync.OnceFunc(func() { close(thawed) })
}

package nats

import (
	"errors"
	"net"
	"sync"
)

// socket is a connection whose Write never blocks. nats.go writes under a lock that all of its calls need, so a frozen
// server would otherwise block calls beyond their contexts.
type socket struct {
	net.Conn
	sender sync.WaitGroup

	mu      sync.Mutex
	more    sync.Cond // signals changes of the fields below, which mu guards
	waiting []byte
	err     error // why sending has stopped
}

// The maximum bytes waiting to be sent, and the largest buffer that is reused.
const (
	maxWaiting = 64 << 20
	maxKept    = 1 << 20
)

var errStalled = errors.New("the server has stopped reading")

func newSocket(conn net.Conn) *socket {
	s := &socket{Conn: conn}
	s.more.L = &s.mu
	s.sender.Go(s.send)
	return s
}

// Write copies p to the send buffer and returns immediately.
func (s *socket) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) > maxWaiting {
		s.end(errStalled)
	}
	if s.err != nil {
		return 0, s.err
	}
	s.waiting = append(s.waiting, p...)
	s.more.Signal()
	return len(p), nil
}

func (s *socket) send() {
	var sending []byte
	for {
		s.mu.Lock()
		for len(s.waiting) == 0 && s.err == nil {
			s.more.Wait()
		}
		if s.err != nil {
			s.mu.Unlock()
			return
		}
		sending, s.waiting = s.waiting, sending[:0]
		s.mu.Unlock()
		if _, err := s.Conn.Write(sending); err != nil {
			s.mu.Lock()
			s.end(err)
			s.mu.Unlock()
			return
		}
		if cap(sending) > maxKept {
			sending = nil
		}
	}
}

// lingerer is a connection that can drop its unsent bytes when it is closed.
type lingerer interface{ SetLinger(seconds int) error }

var _ lingerer = (*net.TCPConn)(nil)

// end closes the connection. The caller must hold mu.
func (s *socket) end(err error) {
	if s.err != nil {
		return
	}
	s.err = err
	s.more.Signal()
	// Drop the bytes that the kernel hasn't sent yet, which could arrive after the next connection's data.
	if tcp, ok := s.Conn.(lingerer); ok {
		_ = tcp.SetLinger(0)
	}
	_ = s.Conn.Close()
}

// Close closes the connection immediately, even during a Write.
func (s *socket) Close() error {
	s.mu.Lock()
	s.end(net.ErrClosed)
	s.mu.Unlock()
	s.sender.Wait()
	return nil
}

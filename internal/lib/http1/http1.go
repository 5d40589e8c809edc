// Package http1 sends requests over HTTP/1.1. The calling goroutine writes the request and reads the response.
// net/http instead runs two more goroutines for each connection, and hands each request over twice. This package still
// uses net/http to parse responses.
package http1

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"golang.org/x/net/http/httpguts"
)

const (
	readSize = 4 << 10

	// A longer body is written concurrently with reading, because the server may respond before it has read the body.
	writeSize = 16 << 10
)

var (
	errHeader  = errors.New("the answer's headers are too long")
	errRequest = errors.New("the request can't be sent: its host, a header or its length isn't valid")
)

// Transport is an http.RoundTripper for http URLs. It supports TLS and proxies only through Dial. It calls httptrace's
// GotConn, WroteRequest and GotFirstResponseByte. It never sends a request twice: before it reuses an idle connection,
// it checks that the server hasn't closed it. A Transport is safe for concurrent use, but a response body is not.
type Transport struct {
	Dial      func(ctx context.Context, network, address string) (net.Conn, error)
	MaxHeader int           // the size limit of a response's headers, in bytes
	MaxIdle   int           // the most idle connections for one address
	IdleTime  time.Duration // how long an idle connection is kept

	mu      sync.Mutex
	idle    map[string][]*conn // by address, the latest last; no list is empty
	sweeper *time.Timer        // set while there are idle connections
	closing bool               // CloseIdleConnections was called after the latest request began
}

// RoundTrip sends a request, whose length must be known, and returns the response when its headers have arrived. The
// end of the request's context aborts the exchange, even while the body is being read. If the response comes early, the
// request is written on until the response's body is closed or has been read to its end.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx := r.Context()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	address, err := httpguts.PunycodeHostPort(net.JoinHostPort(r.URL.Hostname(), cmp.Or(r.URL.Port(), "80")))
	if err != nil {
		return nil, err
	}
	c := t.take(address)
	reused := c != nil
	if !reused {
		network, err := t.Dial(ctx, "tcp", address)
		if err != nil {
			return nil, err
		}
		c = &conn{Conn: network, transport: t, address: address, socket: socketOf(network)}
		c.in = bufio.NewReaderSize(c, readSize)
		c.out = bufio.NewWriterSize(network, writeSize)
	}
	trace := httptrace.ContextClientTrace(ctx)
	if trace != nil && trace.GotConn != nil {
		trace.GotConn(httptrace.GotConnInfo{Conn: c.Conn, Reused: reused})
	}
	c.unwatch = context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Unix(1, 0)) })
	response, err := c.exchange(r, trace)
	switch {
	case err != nil:
		c.release(false)
		return nil, err
	case c.writing(): // the server may never read the rest, so the connection isn't reused
		response.Body = &body{Reader: response.Body, conn: c}
	case response.Body == http.NoBody:
		c.release(!response.Close)
	default:
		response.Body = &body{Reader: response.Body, conn: c, keep: !response.Close}
	}
	return response, nil
}

// CloseIdleConnections closes the connections that are not in use. Like net/http, it closes the others when their
// exchanges end, unless another request begins first.
func (t *Transport) CloseIdleConnections() {
	t.mu.Lock()
	t.closing = true
	t.mu.Unlock()
	t.closeIdle(0)
}

// closeIdle closes the connections that have been idle for the duration unused, and schedules the next sweep.
func (t *Transport) closeIdle(unused time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	for address, list := range t.idle {
		young := slices.IndexFunc(list, func(c *conn) bool { return now.Sub(c.since) < unused })
		if young < 0 {
			young = len(list)
		}
		for _, c := range list[:young] {
			_ = c.Close()
		}
		t.idle[address] = slices.Delete(list, 0, young)
		if young == len(list) {
			delete(t.idle, address)
		}
	}
	switch {
	case t.sweeper == nil:
	case len(t.idle) > 0:
		t.sweeper.Reset(t.IdleTime)
	default:
		t.sweeper.Stop()
		t.sweeper = nil
	}
}

// take returns an idle connection to the address that the server hasn't closed, or nil.
func (t *Transport) take(address string) *conn {
	for {
		t.mu.Lock()
		t.closing = false
		list := t.idle[address]
		if len(list) == 0 {
			t.mu.Unlock()
			return nil
		}
		c := list[len(list)-1]
		list[len(list)-1] = nil
		t.idle[address] = list[:len(list)-1]
		if len(list) == 1 {
			delete(t.idle, address)
		}
		t.mu.Unlock()
		if time.Since(c.since) < t.IdleTime && c.quiet() {
			return c
		}
		_ = c.Close()
	}
}

// put keeps a connection for the next request.
func (t *Transport) put(c *conn) {
	c.since = time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closing || len(t.idle[c.address]) >= t.MaxIdle {
		_ = c.Close()
		return
	}
	if t.idle == nil {
		t.idle = make(map[string][]*conn)
	}
	t.idle[c.address] = append(t.idle[c.address], c)
	if t.sweeper == nil {
		t.sweeper = time.AfterFunc(t.IdleTime, func() { t.closeIdle(t.IdleTime) })
	}
}

// conn is a connection, which has one exchange at a time.
type conn struct {
	net.Conn
	transport *Transport
	address   string
	socket    syscall.RawConn // nil if there is none
	in        *bufio.Reader   // reads through conn.Read
	out       *bufio.Writer
	since     time.Time // the end of its last exchange

	// The state of the current exchange.
	headers int           // the bytes that may still be read before the headers end
	unwatch func() bool   // stops watching the context; false if the context has ended
	written chan struct{} // closed when a concurrent write has finished; otherwise nil
}

// Read reads from the network, and enforces the size limit until the response's headers have ended.
func (c *conn) Read(p []byte) (int, error) {
	if c.headers <= 0 {
		return 0, errHeader
	}
	n, err := c.Conn.Read(p[:min(len(p), c.headers)])
	c.headers -= n
	return n, err
}

// exchange writes a request and reads the headers of its response.
func (c *conn) exchange(r *http.Request, trace *httptrace.ClientTrace) (*http.Response, error) {
	c.headers = c.transport.MaxHeader
	c.written = nil
	if r.ContentLength > writeSize {
		written := make(chan struct{})
		c.written = written
		go func() {
			err := c.write(r)
			if err == nil {
				close(written)
			} else if _, broken := errors.AsType[*net.OpError](err); !broken {
				// A broken connection ends the read by itself, and may still have an answer that closing would discard.
				_ = c.Close()
			}
			wrote(trace, err)
		}()
	} else {
		err := c.write(r)
		wrote(trace, err)
		if err != nil {
			return nil, err
		}
	}
	if _, err := c.in.Peek(1); err != nil {
		return nil, err
	}
	if trace != nil && trace.GotFirstResponseByte != nil {
		trace.GotFirstResponseByte()
	}
	for {
		response, err := http.ReadResponse(c.in, r)
		if err != nil {
			return nil, err
		}
		// RFC 9110 section 15.2: any number of interim responses may precede the final one.
		if response.StatusCode >= 200 || response.StatusCode == http.StatusSwitchingProtocols {
			c.headers = math.MaxInt
			response.Close = response.Close || response.StatusCode == http.StatusSwitchingProtocols
			return response, nil
		}
	}
}

func wrote(trace *httptrace.ClientTrace, err error) {
	if trace != nil && trace.WroteRequest != nil {
		trace.WroteRequest(httptrace.WroteRequestInfo{Err: err})
	}
}

// write writes a request like net/http, except that it doesn't sort the headers.
func (c *conn) write(r *http.Request) error {
	host, err := httpguts.PunycodeHostPort(cmp.Or(r.Host, r.URL.Host))
	if err != nil || !httpguts.ValidHostHeader(host) {
		return errRequest
	}
	for _, text := range []string{r.Method, " ", r.URL.RequestURI(), " HTTP/1.1\r\nHost: ", host, "\r\nContent-Length: "} {
		_, _ = c.out.WriteString(text) // Flush returns any write error
	}
	_, _ = c.out.Write(strconv.AppendInt(c.out.AvailableBuffer(), r.ContentLength, 10))
	for name, values := range r.Header {
		for _, value := range values {
			if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
				return errRequest
			}
			for _, text := range []string{"\r\n", name, ": ", value} {
				_, _ = c.out.WriteString(text)
			}
		}
	}
	_, _ = c.out.WriteString("\r\n\r\n")
	if r.Body != nil {
		defer r.Body.Close()
		if n, err := io.Copy(c.out, r.Body); err != nil || n != r.ContentLength {
			return cmp.Or(err, errRequest)
		}
	}
	return c.out.Flush()
}

// writing reports whether a concurrent write is still running, or has failed.
func (c *conn) writing() bool {
	select {
	case <-c.written:
		return false
	default:
		return c.written != nil
	}
}

// release ends an exchange. It keeps the connection if keep is set, the context is still active, and no data is left
// over.
func (c *conn) release(keep bool) {
	if c.unwatch() && keep && c.socket != nil && c.in.Buffered() == 0 {
		c.transport.put(c)
		return
	}
	_ = c.Close()
}

// quiet reports whether neither data nor a close has arrived since the last exchange.
func (c *conn) quiet() bool {
	quiet := false
	err := c.socket.Read(func(fd uintptr) bool {
		var b [1]byte
		_, _, err := syscall.Recvfrom(int(fd), b[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		quiet = errors.Is(err, syscall.EAGAIN)
		return true
	})
	return err == nil && quiet
}

// socketOf returns the socket underneath a connection and its wrappers, or nil.
func socketOf(c net.Conn) syscall.RawConn {
	for {
		switch wrapped := c.(type) {
		case syscall.Conn:
			socket, err := wrapped.SyscallConn()
			if err != nil {
				return nil
			}
			return socket
		case interface{ NetConn() net.Conn }:
			c = wrapped.NetConn()
		default:
			return nil
		}
	}
}

// body is a response body that releases its connection at the end.
type body struct {
	io.Reader
	conn *conn
	keep bool  // the connection can be reused afterwards
	err  error // the error that ended the body
}

func (b *body) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.Reader.Read(p)
	if err != nil {
		b.end(err)
	}
	return n, err
}

// Close closes the connection if the body was not read to its end.
func (b *body) Close() error {
	if b.err == nil {
		b.end(http.ErrBodyReadAfterClose)
	}
	return nil
}

func (b *body) end(err error) {
	b.err = err
	b.conn.release(b.keep && errors.Is(err, io.EOF))
}

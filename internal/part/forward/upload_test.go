package forward

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// beyondBuffers is the length of a body that doesn't fit into the buffers of a connection on loopback.
const beyondBuffers = 16 << 20

func TestAppReadsAfterItsAnswer(t *testing.T) {
	t.Parallel()
	withEachClient(t, func(t *testing.T, protocol string, cfg Config) {
		app := startNode(t, protocol)
		var logged bytes.Buffer
		cfg.RootCAs, cfg.Logger = app.roots, zerolog.New(&logged)
		f := New(cfg)
		defer f.Close()
		paths := []string{"/text", "/slow"}
		if protocol == "http2" || !cfg.NetHTTP { // otherwise net/http waits only 50 ms after an empty answer
			paths = append(paths, "/empty")
		}
		for _, path := range paths {
			for _, length := range []int{100, 100 << 10, 1 << 20, beyondBuffers} {
				c, m := testMessage(strings.Repeat("x", length))
				r := f.Forward(t.Context(), handlerAt(app.url+path), "shop", c, m)
				if got := app.line(t); r.Verdict != inbox.VerdictDone || got != strconv.Itoa(length) {
					t.Fatalf("%s with %d bytes: %s, and the app got: %s", path, length, show(r), got)
				}
			}
		}
		if logged.Len() > 0 {
			t.Errorf("the log has %s, want nothing", &logged)
		}
	})
}

// With HTTP/2, a short body waits too while long ones have used up the connection's window.
func TestShortBodiesBesideLongOnes(t *testing.T) {
	t.Parallel()
	app := startNode(t, "http2")
	f := newForwarder(t, Config{RootCAs: app.roots})
	var sending sync.WaitGroup
	missing := map[string]int{}
	for i := range 60 {
		length := []int{256 << 10, 10_000, 10_000}[i%3]
		missing[strconv.Itoa(length)]++
		c, m := testMessage(strings.Repeat("x", length))
		sending.Go(func() {
			if r := f.Forward(t.Context(), handlerAt(app.url+"/text"), "shop", c, m); r.Verdict != inbox.VerdictDone {
				t.Errorf("result = %s, want done", show(r))
			}
		})
	}
	sending.Wait()
	if t.Failed() {
		return // the app has no line for a request that didn't reach it
	}
	for range 60 {
		got := app.line(t)
		missing[got]--
		if missing[got] < 0 {
			t.Fatalf("the app got: %s", got)
		}
	}
}

// Bodies share an HTTP/2 connection's window, and net/http gives it to them in no order. So one can wait for longer
// than uploadStall while the app reads the others.
func TestBodyWaitsForItsTurn(t *testing.T) {
	t.Parallel()
	lender := httptest.NewTLSServer(http.NotFoundHandler()) // of a certificate for 127.0.0.1
	lender.Close()
	roots := x509.NewCertPool()
	roots.AddCert(lender.Certificate())

	synctest.Test(t, func(t *testing.T) {
		const parts = 20 // the app reads one a second
		firstIsRead := make(chan struct{})
		secondLength := make(chan int64, 1)
		serve := func(w http.ResponseWriter, r *http.Request) {
			_ = http.NewResponseController(w).Flush()
			if r.Header.Get("Content-Type") == "text/second" {
				<-firstIsRead
				length, _ := io.Copy(io.Discard, r.Body)
				secondLength <- length
				return
			}
			for range parts {
				time.Sleep(time.Second)
				_, _ = io.CopyN(io.Discard, r.Body, pipedPart)
			}
			close(firstIsRead)
		}

		pipes := &pipeListener{conns: make(chan net.Conn)}
		app := &http.Server{
			Handler: http.HandlerFunc(serve), TLSConfig: &tls.Config{Certificates: lender.TLS.Certificates},
			HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: pipedPart},
		}
		go func() { _ = app.ServeTLS(pipes, "", "") }()
		defer app.Close()

		f := newForwarder(t, Config{Dial: pipes.dial, RootCAs: roots})
		var sending sync.WaitGroup
		for _, contentType := range []string{"text/first", "text/second"} {
			c, m := testMessage(strings.Repeat("x", parts*pipedPart))
			m.ContentType = contentType
			sending.Go(func() { f.Forward(t.Context(), handlerAt("https://127.0.0.1"), "shop", c, m) })
			synctest.Wait() // the second uses the first one's connection
		}
		sending.Wait()

		if got := <-secondLength; got != parts*pipedPart {
			t.Errorf("the app got %d bytes of the second body, want %d", got, parts*pipedPart)
		}
	})
}

// pipeListener connects a client and a server in memory, for tests with a fake clock.
type pipeListener struct {
	conns chan net.Conn // closed by Close
}

func (l *pipeListener) dial(context.Context, string, string) (net.Conn, error) {
	near, far := net.Pipe()
	l.conns <- far
	return near, nil
}

func (l *pipeListener) Accept() (net.Conn, error) {
	conn, ok := <-l.conns
	if !ok {
		return nil, net.ErrClosed
	}
	return conn, nil
}

func (l *pipeListener) Close() error {
	close(l.conns)
	return nil
}

func (*pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

func TestAppAcceptsWithoutReading(t *testing.T) {
	t.Parallel()
	withEachClient(t, func(t *testing.T, protocol string, cfg Config) {
		app := startNode(t, protocol)
		cfg.RootCAs = app.roots
		f := New(cfg)
		defer f.Close()
		c, m := testMessage(strings.Repeat("x", beyondBuffers))
		for range 3 {
			if r := f.Forward(t.Context(), handlerAt(app.url+"/unread"), "shop", c, m); r.Verdict != inbox.VerdictDone {
				t.Errorf("result = %s, want done", show(r))
			}
		}
	})
}

const pipedPart = 64 << 10

// answerFirst returns a dialer for tests with a fake clock. Its app answers with the status and "success" at once. It
// then reads so many parts of the body, with a pause before each, and keeps the connection open.
func answerFirst(
	t *testing.T, status, parts int, pause time.Duration,
) func(context.Context, string, string) (net.Conn, error) {
	return func(context.Context, string, string) (net.Conn, error) {
		near, app := net.Pipe()
		context.AfterFunc(t.Context(), func() { _ = app.Close() })
		go func() {
			req, err := http.ReadRequest(bufio.NewReader(app))
			if err != nil {
				return
			}
			_, _ = fmt.Fprintf(app, "HTTP/1.1 %d X\r\nContent-Length: 7\r\n\r\n", status)
			go func() { _, _ = io.WriteString(app, "success") }()
			for range parts {
				select {
				case <-time.After(pause):
					_, _ = io.CopyN(io.Discard, req.Body, pipedPart)
				case <-t.Context().Done():
				}
			}
		}()
		return near, nil
	}
}

func TestUploadTime(t *testing.T) {
	t.Parallel()
	const parts, s = 6, time.Second
	for name, c := range map[string]struct {
		status, parts  int
		timeout, takes time.Duration
		warns          bool
	}{
		"slow but steady":         {200, parts, 30 * s, 24 * s, false},
		"never read":              {200, 0, 30 * s, 5 * s, true},
		"read in part":            {200, 2, 30 * s, 13 * s, true},
		"slower than the timeout": {200, parts, 10 * s, 9 * s, true},
		"a short timeout":         {200, 0, s, s / 2, true},
		"unauthorized":            {401, 0, 30 * s, 0, false},
		"too large":               {413, 0, 30 * s, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var logged bytes.Buffer
				cfg := Config{Dial: answerFirst(t, c.status, c.parts, 4*s), Logger: zerolog.New(&logged)}
				h := handlerAt("http://127.0.0.1")
				h.Timeout = c.timeout
				r := checkedAttemptWith(t, cfg, h, needsSuccess, strings.Repeat("x", parts*pipedPart))
				if r.ResponseStatus != c.status || (r.Verdict == inbox.VerdictDone) != (c.status == 200) ||
					r.Duration.Truncate(s/2) != c.takes {
					t.Errorf("result = %s, want the status %d after %v", show(r), c.status, c.takes)
				}
				if (logged.Len() > 0) != c.warns {
					t.Errorf("the log has %q, want a warning: %v", &logged, c.warns)
				}
			})
		})
	}
}

func TestUnfinishedUploadsDontFloodTheLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var logged bytes.Buffer
		f := newForwarder(t, Config{Dial: answerFirst(t, 200, 0, 0), Logger: zerolog.New(&logged)})
		c, m := testMessage(strings.Repeat("PAYLOAD", pipedPart))
		h := handlerAt("http://127.0.0.1/?token=QUERY")
		other := handlerAt("http://127.0.0.1")
		other.ID = 4
		other.Name = "other"
		for range 20 { // of 5 s each
			f.Forward(t.Context(), h, "shop", c, m)
		}
		f.Forward(t.Context(), other, "shop", c, m)
		text := logged.String()
		if strings.Count(text, `"orders"`) != 2 || strings.Count(text, `"other"`) != 1 ||
			!strings.Contains(text, `"unlogged":11`) || strings.Contains(text, "PAYLOAD") || strings.Contains(text, "QUERY") {
			t.Errorf("the log has %s, want a line a minute for each handler", text)
		}
	})
}

// An app that is still reading would lose the event to inboxd's own restart.
func TestStoppedDuringUpload(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newForwarder(t, Config{Dial: answerFirst(t, 200, 6, time.Second)})
		ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
		defer cancel()
		c, m := testMessage(strings.Repeat("x", 6*pipedPart))
		if r := f.Forward(ctx, handlerAt("http://127.0.0.1"), "shop", c, m); r.Verdict != inbox.VerdictRetry {
			t.Errorf("result = %s, want a retry", show(r))
		}
	})
}

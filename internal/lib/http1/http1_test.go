package http1_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/lib/http1"
)

func newTransport(t *testing.T) *http1.Transport {
	t.Helper()
	transport := &http1.Transport{
		Dial: new(net.Dialer).DialContext, MaxHeader: 64 << 10, MaxIdle: 2, IdleTime: time.Minute,
	}
	t.Cleanup(transport.CloseIdleConnections)
	return transport
}

// serve passes each complete request to answer, and counts the connections.
func serve(t *testing.T, answer func(net.Conn, *http.Request)) (url string, accepted *atomic.Int64) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	accepted = new(atomic.Int64)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			accepted.Add(1)
			go func() {
				defer conn.Close()
				for in := bufio.NewReader(conn); ; {
					r, err := http.ReadRequest(in)
					if err != nil {
						return
					}
					if _, err := io.Copy(io.Discard, r.Body); err != nil {
						return
					}
					answer(conn, r)
				}
			}()
		}
	}()
	return "http://" + listener.Addr().String(), accepted
}

func post(
	ctx context.Context, t *testing.T, transport http.RoundTripper, url, body string,
) (status int, answer string, err error) {
	t.Helper()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	response, err := transport.RoundTrip(r)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, string(text), err
}

// All kinds of responses are read as net/http reads them, and connections are reused where possible.
func TestAnswers(t *testing.T) {
	t.Parallel()
	for name, raw := range map[string]string{
		"length": "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntext",
		"chunks": "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nTrailer: A\r\n\r\n2\r\nte\r\n2\r\nxt\r\n" +
			"0\r\nA: b\r\n\r\n",
		"no body": "HTTP/1.1 204 No Content\r\n\r\n",
		"interim": "HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 103 Early Hints\r\nA: b\r\n\r\nHTTP/1.1 202 " +
			"Accepted\r\nContent-Length: 0\r\n\r\n",
		"to the end":    "HTTP/1.1 200 OK\r\n\r\ntext",
		"asks to close": "HTTP/1.1 500 Oh\r\nConnection: close\r\nContent-Length: 4\r\n\r\ntext",
		"HTTP/1.0":      "HTTP/1.0 200 OK\r\nContent-Length: 4\r\n\r\ntext",
		"HTTP/1.0 kept": "HTTP/1.0 200 OK\r\nConnection: keep-alive\r\nContent-Length: 4\r\n\r\ntext",
		"more than was asked": "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntextHTTP/1.1 200 OK\r\nContent-Length: 5\r\n" +
			"\r\nfalse",
		"cut off":      "HTTP/1.1 200 OK\r\nContent-Length: 40\r\n\r\ntext",
		"no HTTP":      "SSH-2.0-OpenSSH_9.2\r\n",
		"long headers": "HTTP/1.1 200 OK\r\nA: " + strings.Repeat("b", 70<<10) + "\r\nContent-Length: 0\r\n\r\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			whole := (!strings.Contains(raw, "Content-Length") && !strings.Contains(raw, "chunked") &&
				!strings.Contains(raw, "204")) || name == "cut off"
			url, accepted := serve(t, func(conn net.Conn, _ *http.Request) {
				_, _ = io.WriteString(conn, raw)
				if whole {
					_ = conn.Close()
				}
			})
			oracle := &http.Transport{MaxResponseHeaderBytes: 64 << 10}
			defer oracle.CloseIdleConnections()
			transport := newTransport(t)
			// Only once: whether net/http reuses its connection depends on timing.
			wantStatus, wantText, wantErr := post(t.Context(), t, oracle, url, "{}")
			for range 2 {
				status, text, err := post(t.Context(), t, transport, url, "{}")
				if status != wantStatus || text != wantText || (err == nil) != (wantErr == nil) {
					t.Errorf("answer = %d %q %v, want %d %q %v", status, text, err, wantStatus, wantText, wantErr)
				}
			}
			want := int64(2)
			if slices.Contains([]string{"length", "chunks", "no body", "interim", "HTTP/1.0 kept"}, name) {
				want = 1
			}
			if n := accepted.Load() - 1; n != want {
				t.Errorf("%d connections for two requests, want %d", n, want)
			}
		})
	}
}

// A connection that the server closed while it was idle is detected, so no request is lost.
func TestClosedWhileIdle(t *testing.T) {
	t.Parallel()
	conns := make(chan net.Conn, 1)
	url, accepted := serve(t, func(conn net.Conn, _ *http.Request) {
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
		conns <- conn
	})
	transport := newTransport(t)
	for range 10 {
		if status, _, err := post(t.Context(), t, transport, url, "{}"); status != http.StatusOK {
			t.Fatalf("status %d, %v", status, err)
		}
		_ = (<-conns).Close()
	}
	if n := accepted.Load(); n != 10 {
		t.Errorf("%d connections, want 10", n)
	}
}

// A response is read even if the server sends it early and never reads the body.
func TestEarlyAnswer(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			defer conn.Close()
			_, _ = http.ReadRequest(bufio.NewReader(conn))
			_, _ = io.WriteString(conn, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
		}
	}()
	transport := newTransport(t)
	for range 2 { // the second request must not use the connection that the first still writes to
		if status, _, err := post(t.Context(), t, transport, "http://"+listener.Addr().String(),
			strings.Repeat("x", 16<<20)); status != http.StatusRequestEntityTooLarge {
			t.Errorf("status %d, %v", status, err)
		}
	}
}

// The failure of the write must not hide the answer that has arrived before it.
func TestEarlyAnswerAndReset(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = http.ReadRequest(bufio.NewReader(conn))
			_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")
			_ = conn.Close() // with unread data, so it resets the connection
		}
	}()
	transport := newTransport(t)
	body := strings.Repeat("x", 16<<20)
	for range 300 {
		if status, _, err := post(t.Context(), t, transport, "http://"+listener.Addr().String(), body); status != 200 {
			t.Fatalf("status %d, %v, want 200", status, err)
		}
	}
}

// The end of the context aborts an exchange at any stage.
func TestStopped(t *testing.T) {
	t.Parallel()
	for name, raw := range map[string]string{
		"before the answer": "", "within the headers": "HTTP/1.1 200 OK\r\n",
		"within the body": "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\ntext",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithCancel(t.Context())
			url, _ := serve(t, func(conn net.Conn, _ *http.Request) {
				_, _ = io.WriteString(conn, raw)
				cancel()
			})
			if _, _, err := post(ctx, t, newTransport(t), url, "{}"); err == nil {
				t.Error("no error")
			}
			if _, _, err := post(ctx, t, newTransport(t), url, "{}"); !errors.Is(err, context.Canceled) {
				t.Errorf("with a context that has ended: %v", err)
			}
		})
	}
}

// socketPipe makes the transport keep a pipe as if it were a socket. It can't be reused, since that reads the socket.
type socketPipe struct{ net.Conn }

func (socketPipe) SyscallConn() (syscall.RawConn, error) { return struct{ syscall.RawConn }{}, nil }

// TestIdle: idle connections beyond MaxIdle are closed immediately, and the others after IdleTime.
func TestIdle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var open atomic.Int64
		answer := make(chan struct{})
		transport := newTransport(t)
		transport.Dial = func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			open.Add(1)
			go func() {
				defer open.Add(-1)
				if request, err := http.ReadRequest(bufio.NewReader(server)); err == nil {
					_, _ = io.Copy(io.Discard, request.Body)
				}
				<-answer
				_, _ = io.WriteString(server, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
				_, _ = io.Copy(io.Discard, server) // until the client closes
			}()
			return socketPipe{client}, nil
		}
		send := func() {
			if status, _, err := post(t.Context(), t, transport, "http://127.0.0.1:1", "{}"); status != http.StatusOK {
				t.Errorf("post = %d, %v", status, err)
			}
		}
		wantOpen := func(when string, want int64) {
			t.Helper()
			synctest.Wait()
			if open.Load() != want {
				t.Errorf("%s, %d connections are open, want %d", when, open.Load(), want)
			}
		}
		for range 5 {
			go send()
		}
		wantOpen("during five requests", 5)
		close(answer)
		wantOpen("after the answers", 2)
		time.Sleep(transport.IdleTime - time.Second) // the clock of synctest
		wantOpen("just before IdleTime", 2)
		time.Sleep(time.Second)
		wantOpen("after IdleTime", 0)
		send()
		wantOpen("after another request", 1)
		time.Sleep(transport.IdleTime)
		wantOpen("after another IdleTime", 0)

		answer = make(chan struct{})
		go send()
		synctest.Wait()
		transport.CloseIdleConnections()
		wantOpen("during a request that outlasts CloseIdleConnections", 1)
		close(answer)
		wantOpen("after its answer", 0)
		send()
		wantOpen("after the next request", 1)
	})
}

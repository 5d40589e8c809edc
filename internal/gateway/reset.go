package gateway

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
)

// connKey is the context key of a request's TCP connection.
type connKey struct{}

// withConn is an http.Server's ConnContext.
func withConn(ctx context.Context, conn net.Conn) context.Context {
	if encrypted, ok := conn.(*tls.Conn); ok {
		conn = encrypted.NetConn()
	}
	return context.WithValue(ctx, connKey{}, conn)
}

// resetUnfinished makes a cut response to HTTP/1.0, which nginx uses by default, end with a TCP reset. That protocol
// has no chunks, and ends a stream by closing the connection. So the export of a killed instance would look complete.
func resetUnfinished(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, isTCP := r.Context().Value(connKey{}).(*net.TCPConn)
		if r.ProtoAtLeast(1, 1) || !isTCP {
			next.ServeHTTP(w, r)
			return
		}

		// The kernel now sends a reset when the socket is closed, also at the end of the process. These calls fail only
		// if the connection has already ended.
		_ = conn.SetLinger(0)
		finished := false
		defer func() {
			if finished {
				_ = conn.SetLinger(-1)
			} else {
				_ = conn.Close() // before net/http announces a regular end of TLS
			}
		}()

		next.ServeHTTP(w, r)
		finished = true
	})
}

//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
)

// storageProxy is the load balancer in front of the S3 gateways. It has a port for each instance, so it can also stop
// the instance that sends a certain request. inboxd needs no hook for that.
type storageProxy struct {
	gateways atomic.Pointer[[]*node] // those that work; a real load balancer would find them with health checks
	turn     atomic.Uint64
	trap     atomic.Pointer[trap] // the first request that matches removes it
	servers  []*http.Server
}

// trap holds one request for a file of the spool, so that the instance gets no response.
type trap struct {
	method   string
	executed bool // whether the storage has executed the request by then

	caught chan *node // gets the instance; it is buffered
}

// serve forwards the requests of one instance.
func (p *storageProxy) serve(listener net.Listener, instance *node) {
	forward := &httputil.ReverseProxy{
		Transport: storageTransport, ErrorLog: log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) { // the header Host is signed, so it stays
			r.Out.URL.Scheme = "http"
			r.Out.URL.Host = p.gateway().Address.String()
		},
	}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body) // the server notices a closed connection only after the body
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		t := p.trap.Load()
		if t == nil || !t.matches(r) {
			forward.ServeHTTP(w, r)
			return
		}
		if t.executed {
			result := httptest.NewRecorder()
			forward.ServeHTTP(result, r)
			if result.Code != http.StatusOK || !p.trap.CompareAndSwap(t, nil) {
				replay(w, result)
				return
			}
		} else if !p.trap.CompareAndSwap(t, nil) {
			forward.ServeHTTP(w, r)
			return
		}
		t.caught <- instance
		<-r.Context().Done()
		panic(http.ErrAbortHandler) // to return would be a 200
	})}
	p.servers = append(p.servers, server)
	go func() { _ = server.Serve(listener) }()
}

func replay(w http.ResponseWriter, result *httptest.ResponseRecorder) {
	maps.Copy(w.Header(), result.Header())
	w.WriteHeader(result.Code)
	_, _ = result.Body.WriteTo(w)
}

func (t *trap) matches(r *http.Request) bool {
	return r.Method == t.method && isRequestFile(strings.TrimPrefix(r.URL.Path, "/"+bucket+"/"))
}

func (p *storageProxy) use(gateways []*node) { p.gateways.Store(&gateways) }

// gateway returns the gateways in turn.
func (p *storageProxy) gateway() *node {
	gateways := *p.gateways.Load()
	return gateways[p.turn.Add(1)%uint64(len(gateways))]
}

// arm sets a trap, and returns a function that waits for the instance that it catches.
func (p *storageProxy) arm(method string, executed bool) (wait func(context.Context) (*node, error)) {
	t := &trap{method: method, executed: executed, caught: make(chan *node, 1)}
	p.trap.Store(t)
	return func(ctx context.Context) (*node, error) {
		ctx, cancel := context.WithTimeoutCause(ctx, patience, errImpatient)
		defer cancel()
		select {
		case n := <-t.caught:
			return n, nil
		case <-ctx.Done():
			return nil, fmt.Errorf("wait until an instance sends %s for a file of the spool: %w", method, context.Cause(ctx))
		}
	}
}

func (p *storageProxy) stop() {
	for _, server := range p.servers {
		_ = server.Close()
	}
}

package gateway

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	maxHeaderBytes  = 64 << 10         // of a request; providers send a few hundred bytes
	inFlightTimeout = 15 * time.Second // limits the wait for requests in flight, after the listener has closed
)

// serve answers requests until ctx is done, and then shuts down without interrupting one. During the drain delay it
// still accepts requests, so that load balancers have time to see that the instance is not ready. It goes on
// accepting them until await returns.
func (g *Gateway) serve(ctx context.Context, p *port, handler http.Handler, await func()) error {
	var draining atomic.Bool
	server := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if draining.Load() {
				// Make the client reconnect elsewhere. SetKeepAlivesEnabled(false) would close idle connections
				// immediately, and so break requests that are just being sent on them.
				w.Header().Set("Connection", "close")
			}
			handler.ServeHTTP(w, r)
		}),
		ReadHeaderTimeout: 10 * time.Second,
		ReadTimeout:       30 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    maxHeaderBytes,
		TLSConfig:         p.certificate,
		ConnContext:       withConn,
	}
	failed := make(chan error, 1)
	go func() {
		if p.certificate != nil {
			failed <- server.ServeTLS(p.Listener, "", "")
		} else {
			failed <- server.Serve(p.Listener)
		}
	}()
	select {
	case err := <-failed:
		return fmt.Errorf("serve %s: %w", p.Addr(), err)
	case <-ctx.Done():
	}
	draining.Store(true)
	time.Sleep(g.cfg.Settings.DrainDelay)
	await()
	stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), inFlightTimeout)
	defer cancel()
	err := server.Shutdown(stop)
	if err != nil {
		_ = server.Close()
		err = fmt.Errorf("stop %s: requests were still in flight: %w", p.Addr(), err)
	}
	if serveErr := <-failed; !errors.Is(serveErr, http.ErrServerClosed) {
		err = errors.Join(err, serveErr)
	}
	return err
}

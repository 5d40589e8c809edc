package forward

import (
	"net/http"
	"sync"
	"time"
)

// reuseTime is how long connections are reused. Steady traffic would otherwise keep them for ever, and so never follow
// a change of the DNS or of a load balancer.
const reuseTime = time.Minute

// renewed is a transport that is replaced after reuseTime, because net/http can't limit a connection's age.
// So a busy handler opens its connections again every minute, with full TLS handshakes.
type renewed struct {
	build func() transport
	clock func() time.Time

	mu      sync.Mutex
	current transport // guarded by mu
	since   time.Time // the time of its first request; guarded by mu
}

func newRenewed(clock func() time.Time, build func() transport) *renewed {
	return &renewed{build: build, clock: clock, current: build()}
}

// RoundTrip implements http.RoundTripper.
func (r *renewed) RoundTrip(req *http.Request) (*http.Response, error) {
	current, retired := r.renew()
	if retired != nil {
		// An idle connection can occupy one of the app's workers, for which the new connections would wait. Requests in
		// flight finish. Their connections are closed then, or at the latest after idleTimeout.
		retired.CloseIdleConnections()
	}
	return current.RoundTrip(req)
}

// renew returns the transport for a request, and the one that it has just replaced, if any.
func (r *renewed) renew() (current, retired transport) {
	now := r.clock()
	r.mu.Lock()
	defer r.mu.Unlock()

	switch {
	case r.since.IsZero():
		r.since = now
	case now.Sub(r.since).Abs() >= reuseTime: // the clock can be set back
		retired = r.current
		r.current = r.build()
		r.since = now
	}
	return r.current, retired
}

// CloseIdleConnections closes the connections that are not in use.
func (r *renewed) CloseIdleConnections() {
	r.mu.Lock()
	current := r.current
	r.mu.Unlock()
	current.CloseIdleConnections()
}

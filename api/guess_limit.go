package api

import (
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// The default limit of unknown tokens per address. The burst allows for a user who pastes the wrong token a few times.
// After that, one guess is allowed every two seconds.
const (
	guessBurst    = 20
	guessInterval = 2 * time.Second
)

// lruSize is the minimum number of addresses, and of valid tokens, that a GuessLimit keeps. It keeps at most twice
// this number.
const lruSize = 10_000

// GuessLimit limits the rate of requests with unknown tokens, per client address. A recently valid token is never
// limited, so an attacker can't lock out users who are behind the same proxy.
type GuessLimit struct {
	burst    int
	interval time.Duration

	mu        sync.Mutex // guards the fields below
	addresses lruMap[netip.Prefix, *rate.Limiter]
	valid     lruMap[[32]byte, struct{}] // hashes of tokens
}

// NewGuessLimit returns a limit that allows each address burst failures, and then one failure per interval.
func NewGuessLimit(burst int, interval time.Duration) *GuessLimit {
	return &GuessLimit{burst: burst, interval: interval}
}

// DefaultGuessLimit returns a limit of 20 failures per address, and then one failure every two seconds.
func DefaultGuessLimit() *GuessLimit { return NewGuessLimit(guessBurst, guessInterval) }

// begin must be called before a token is looked up. If the address is over its limit, end is nil and wait is the time
// until the next allowed guess. Otherwise the caller must call end with the result of the lookup.
func (l *GuessLimit) begin(address netip.Prefix, hash [32]byte) (wait time.Duration, end func(valid, failed bool)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, ok := l.valid.get(hash); ok {
		return 0, func(valid, failed bool) {
			if failed {
				l.mu.Lock()
				defer l.mu.Unlock()
				l.valid.drop(hash)
			}
		}
	}
	limiter, ok := l.addresses.get(address)
	if !ok {
		limiter = rate.NewLimiter(rate.Every(l.interval), l.burst)
		l.addresses.put(address, limiter)
	}
	// Count the guess before the lookup, so that concurrent requests can't exceed the limit.
	now := time.Now()
	guess := limiter.ReserveN(now, 1)
	if wait := guess.DelayFrom(now); wait > 0 {
		guess.CancelAt(now)
		return wait, nil
	}
	return 0, func(valid, failed bool) {
		if !failed {
			guess.CancelAt(now)
		}
		if valid {
			l.markValid(hash)
		}
	}
}

// markValid marks a token as valid, which exempts it from the limit of its address.
func (l *GuessLimit) markValid(hash [32]byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.valid.put(hash, struct{}{})
}

// clientAddress returns the key under which guesses are counted: an IPv4 address, or the /64 network of an IPv6
// address, because one client usually controls that whole network. Forwarding headers are ignored, because the client
// can forge them.
func clientAddress(r *http.Request) netip.Prefix {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		host = r.RemoteAddr
	}
	address, err := netip.ParseAddr(host)
	if err != nil {
		return netip.Prefix{} // the listener has no IP addresses
	}
	address = address.Unmap().WithZone("")
	bits := 64
	if address.Is4() {
		bits = 32
	}
	network, _ := address.Prefix(bits) // the length is valid for the address family
	return network
}

// lruMap is a map that evicts keys that weren't used recently. It keeps at least the last lruSize keys, and at
// most twice that number.
type lruMap[K comparable, V any] struct{ current, previous map[K]V }

func (m *lruMap[K, V]) get(key K) (V, bool) {
	if value, ok := m.current[key]; ok {
		return value, true
	}
	value, ok := m.previous[key]
	if ok {
		m.put(key, value)
	}
	return value, ok
}

func (m *lruMap[K, V]) put(key K, value V) {
	if len(m.current) >= lruSize || m.current == nil {
		m.previous = m.current
		m.current = make(map[K]V)
	}
	m.current[key] = value
}

func (m *lruMap[K, V]) drop(key K) {
	delete(m.current, key)
	delete(m.previous, key)
}

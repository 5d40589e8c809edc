package api

import (
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// What an address may get wrong, unless Config says something else: a few in a row, as of somebody who pastes the
// wrong token, then one every two seconds.
const (
	guessBurst    = 20
	guessInterval = 2 * time.Second
)

// remembered is how many addresses, and how many valid tokens, are kept in mind at least; it is never more than
// twice as many.
const remembered = 10_000

// GuessLimit limits how often an address may come with an unknown token. A token that was valid lately is never held
// up, so that nobody behind the same proxy as a guesser is locked out.
type GuessLimit struct {
	burst    int
	interval time.Duration

	mu        sync.Mutex // guards what follows
	addresses recent[netip.Prefix, *rate.Limiter]
	valid     recent[[32]byte, struct{}] // hashes of tokens
}

// NewGuessLimit returns a limit of so many failures at once, and then one each interval. Each address counts for
// itself.
func NewGuessLimit(burst int, interval time.Duration) *GuessLimit {
	return &GuessLimit{burst: burst, interval: interval}
}

// DefaultGuessLimit returns the limit that is good for everybody.
func DefaultGuessLimit() *GuessLimit { return NewGuessLimit(guessBurst, guessInterval) }

// Tries is the earlier name of GuessLimit.
//
// Deprecated: Use GuessLimit.
type Tries = GuessLimit

// NewTries is the earlier name of NewGuessLimit.
//
// Deprecated: Use NewGuessLimit.
func NewTries(burst int, interval time.Duration) *GuessLimit { return NewGuessLimit(burst, interval) }

// DefaultTries is the earlier name of DefaultGuessLimit.
//
// Deprecated: Use DefaultGuessLimit.
func DefaultTries() *GuessLimit { return DefaultGuessLimit() }

// begin is called before a token is looked up. It returns how long to wait instead, or what to call with how
// the look-up ended.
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
	// The guess counts before it is made, so that many at once are as few as many in a row.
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
			l.know(hash)
		}
	}
}

// know lets what is valid pass, whatever else comes from its address.
func (l *GuessLimit) know(hash [32]byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.valid.put(hash, struct{}{})
}

// clientAddress is whom a guess is counted for: an IPv4 address, or the network of an IPv6 address, of which
// everybody has as many as they like. Forwarding headers are whatever the client writes, so they don't count.
func clientAddress(r *http.Request) netip.Prefix {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		host = r.RemoteAddr
	}
	address, err := netip.ParseAddr(host)
	if err != nil {
		return netip.Prefix{} // a listener that has no addresses
	}
	address = address.Unmap().WithZone("")
	bits := 64
	if address.Is4() {
		bits = 32
	}
	network, _ := address.Prefix(bits) // both lengths fit
	return network
}

// recent is a map that forgets what was not used lately: it keeps the last `remembered` keys at least, and twice
// as many at most.
type recent[K comparable, V any] struct{ young, old map[K]V }

func (m *recent[K, V]) get(key K) (V, bool) {
	if value, ok := m.young[key]; ok {
		return value, true
	}
	value, ok := m.old[key]
	if ok {
		m.put(key, value)
	}
	return value, ok
}

func (m *recent[K, V]) put(key K, value V) {
	if len(m.young) >= remembered || m.young == nil {
		m.young, m.old = make(map[K]V), m.young
	}
	m.young[key] = value
}

func (m *recent[K, V]) drop(key K) {
	delete(m.young, key)
	delete(m.old, key)
}

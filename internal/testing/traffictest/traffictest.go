// Package traffictest counts the bytes that a call reads from PostgreSQL.
package traffictest

import (
	"math"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/dbproxy"
)

// Meter counts the traffic of the connections to its URL.
type Meter struct {
	URL string // has a query, so a test can append "&name=value"

	proxy *dbproxy.Proxy
}

// New returns a Meter in front of a database. Close the connections to it in a later t.Cleanup.
func New(t *testing.T, databaseURL string) *Meter {
	t.Helper()
	proxy, err := dbproxy.Start(t.Context(), databaseURL, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(proxy.Close)
	return &Meter{URL: proxy.URL + "?sslmode=disable", proxy: proxy}
}

// Read returns the fewest bytes that call reads in several runs. That leaves out what only some runs need, such as
// connecting, preparing statements and pinging.
func (m *Meter) Read(t *testing.T, call func() error) int64 {
	t.Helper()
	fewest := int64(math.MaxInt64)
	for range 10 {
		before, _ := m.proxy.Bytes()
		if err := call(); err != nil {
			t.Fatal(err)
		}
		after, _ := m.proxy.Bytes()
		fewest = min(fewest, after-before)
	}
	return fewest
}

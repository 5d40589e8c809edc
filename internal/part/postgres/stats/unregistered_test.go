package stats_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestUnregisteredPaths: the instances' counts for a path add up, and a client that tries thousands of paths evicts
// only its own entries.
func TestUnregisteredPaths(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	count := func(paths ...inbox.UnregisteredPath) {
		t.Helper()
		for i := range paths {
			paths[i].Reason, paths[i].Requests = inbox.UnknownSource, 1
			paths[i].FirstAt, paths[i].LastAt = time.Now(), time.Now()
		}
		if err := f.CountUnregistered(t.Context(), paths); err != nil {
			t.Error(err)
		}
	}
	list := func() map[string]inbox.UnregisteredPath {
		t.Helper()
		list, err := f.UnregisteredPaths(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		byPath := make(map[string]inbox.UnregisteredPath, len(list))
		for _, p := range list {
			byPath[p.Path] = p
		}
		return byPath
	}
	const address = "192.0.2.1"
	provider := inbox.UnregisteredPath{
		Path: "/webhooks/pay", Likelihood: 1, Method: "POST", Client: address, Network: address, UserAgent: "P\x00\xff",
	}
	count(provider)
	var wg sync.WaitGroup
	for instance := range 3 { // they meet at some of the paths
		wg.Go(func() {
			for n := range 10 {
				paths := make([]inbox.UnregisteredPath, 100)
				for i := range paths {
					path := fmt.Sprint("/scan/", (instance+1)*(n*100+i))
					paths[i] = inbox.UnregisteredPath{Path: path, Likelihood: 2, Network: "198.51.100.7"}
				}
				count(paths...)
			}
		})
	}
	wg.Wait()
	count(provider)
	paths := list()
	p := paths["/webhooks/pay"]
	if p.Requests != 2 || p.Client != address || p.UserAgent != "P\uFFFD\uFFFD" || time.Since(p.LastAt) > time.Hour {
		t.Errorf("the provider's path is %+v", p)
	}
	if n := f.Value(t, `SELECT count(*) FROM unregistered_path`); len(paths) != 200 || n != 200 {
		t.Errorf("%d paths are listed and %d kept, want 200", len(paths), n)
	}
	f.Exec(t, `UPDATE unregistered_path SET last_at = now() - interval '15 days' WHERE path <> '/webhooks/pay'`)
	if n := len(list()); n != 1 {
		t.Errorf("%d paths are listed after two weeks, want 1", n)
	}
	count(provider)
	if n := f.Value(t, `SELECT count(*) FROM unregistered_path`); n != 1 {
		t.Errorf("%d paths are kept after two weeks, want 1", n)
	}
}

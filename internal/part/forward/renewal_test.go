package forward

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// movingName stands for a name in the DNS, and for the time that passes.
type movingName struct {
	address atomic.Value
	passed  atomic.Int64
	dials   atomic.Int64
}

func (n *movingName) configure(cfg Config) Config {
	started := time.Now()
	cfg.Clock = func() time.Time { return started.Add(time.Duration(n.passed.Load())) }
	cfg.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
		n.dials.Add(1)
		return new(net.Dialer).DialContext(ctx, network, n.address.Load().(string))
	}
	return cfg
}

func TestSteadyTrafficFollowsTheName(t *testing.T) {
	t.Parallel()
	withEachClient(t, func(t *testing.T, protocol string, cfg Config) {
		old := startNode(t, protocol)
		present := startNode(t, protocol)
		cfg.RootCAs = old.roots
		var name movingName
		name.address.Store(old.address)
		f := New(name.configure(cfg))
		defer f.Close()
		send := func(f *Forwarder, path string) {
			c, m := testMessage("{}")
			if r := f.Forward(t.Context(), handlerAt(old.url+path), "shop", c, m); r.Verdict != inbox.VerdictDone {
				t.Errorf("%s: %s, want done", path, show(r))
			}
		}
		held := make(chan struct{})
		go func() {
			defer close(held)
			send(f, "/held")
		}()
		old.line(t)
		send(f, "/unread")

		name.address.Store(present.address)
		dials := name.dials.Load()
		for range 40 {
			name.passed.Add(int64(2 * time.Second))
			send(f, "/unread")
		}
		if added := name.dials.Load() - dials; added == 0 || added > 20 {
			t.Errorf("40 requests in 80 s opened %d connections, want a new one that is reused", added)
		} else {
			send(f, "/text")
			present.line(t)
		}

		direct := New(cfg)
		defer direct.Close()
		send(direct, "/release")
		<-held
	})
}

// A token endpoint that fails is asked at each attempt, which keeps its connection in use.
func TestTokenRequestsFollowTheName(t *testing.T) {
	t.Parallel()
	old := httptest.NewServer(http.NotFoundHandler())
	defer old.Close()
	var name movingName
	name.address.Store(old.Listener.Addr().String())
	client := newForwarder(t, name.configure(Config{})).http.tokenClient(nil)
	for range 2 {
		req, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, old.URL, nil)
		resp, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		_, err = io.Copy(io.Discard, resp.Body)
		if err := errors.Join(err, resp.Body.Close()); err != nil {
			t.Fatal(err)
		}
		name.passed.Add(int64(2 * time.Minute))
	}
	if n := name.dials.Load(); n != 2 {
		t.Errorf("%d connections, want 2", n)
	}
}

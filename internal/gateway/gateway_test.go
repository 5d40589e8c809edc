package gateway

import (
	"net"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/lib/loopback"
)

// newConfig has the default settings and free ports.
func newConfig(t *testing.T, databaseURL string) Config {
	t.Helper()
	cfg := Config{DatabaseURL: databaseURL}
	parser, err := kong.New(&cfg.Settings)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse(nil); err != nil {
		t.Fatal(err)
	}
	cfg.Settings.Listen, cfg.Settings.AdminListen = "127.0.0.1:0", "127.0.0.1:0"
	return cfg
}

func newGateway(t *testing.T, databaseURL string) *Gateway {
	t.Helper()
	g, err := New(t.Context(), newConfig(t, databaseURL))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.Close)
	return g
}

// TestNewThatFails: resources opened before the error are closed, so a second call finds its port free.
func TestNewThatFails(t *testing.T) {
	t.Parallel()
	free, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	cfg := newConfig(t, "postgres://127.0.0.1/nowhere")
	cfg.Settings.Listen, cfg.Settings.AdminListen = free.String(), taken.Addr().String()
	if _, err := New(t.Context(), cfg); err == nil {
		t.Fatal("a port that is taken is no error")
	}
	again, err := net.Listen("tcp", free.String())
	if err != nil {
		t.Fatalf("the public listener was left open: %v", err)
	}
	_ = again.Close()
}

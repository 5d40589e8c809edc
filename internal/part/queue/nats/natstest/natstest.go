// Package natstest runs NATS servers for tests, in the test's process. They listen only on loopback.
package natstest

import (
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/lib/loopback"
)

// The administrator of each server, and the server's maximum message size.
const (
	User       = "inboxd"
	Password   = "made-up-9kW3"
	MaxPayload = 256 << 10
)

// Server is a NATS server with JetStream.
type Server struct {
	Addr string // host:port
	JS   jetstream.JetStream

	options server.Options
	server  *server.Server
	client  *nats.Conn
}

// New starts a server that stops when the test ends. set changes its options; if it replaces the users, JS is nil.
func New(t testing.TB, set func(*server.Options)) *Server {
	t.Helper()
	address, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Addr: address.String(), options: server.Options{
		Host: "127.0.0.1", Port: int(address.Port()), Username: User, Password: Password, MaxPayload: MaxPayload,
		JetStream: true, StoreDir: t.TempDir(), NoLog: true, NoSigs: true,
	}}
	if set != nil {
		set(&s.options)
	}
	s.Start(t)
	t.Cleanup(func() { s.Stop(t) })
	return s
}

// Cluster starts a cluster of three servers.
func Cluster(t testing.TB) []*Server {
	t.Helper()
	options := server.Options{}
	for range 3 {
		address, err := loopback.Free()
		if err != nil {
			t.Fatal(err)
		}
		options.Routes = append(options.Routes, server.RoutesFromStr("nats://"+address.String())...)
	}
	servers := make([]*Server, len(options.Routes))
	for i, route := range options.Routes {
		port, err := strconv.Atoi(route.Port())
		if err != nil {
			t.Fatal(err)
		}
		servers[i] = New(t, func(o *server.Options) {
			o.ServerName = "server-" + strconv.Itoa(i)
			o.Routes = options.Routes
			o.Cluster = server.ClusterOpts{Name: "test", Host: "127.0.0.1", Port: port}
		})
	}
	return servers
}

// Start restarts the server with its data after Stop.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	options := s.options // a copy, because the server modifies its options
	var err error
	if s.server, err = server.NewServer(&options); err != nil {
		t.Fatal(err)
	}
	s.server.Start()
	if !s.server.ReadyForConnections(time.Minute) {
		t.Fatal("the NATS server doesn't start")
	}
	if s.client != nil || (s.options.Username == "" && s.options.Users == nil) {
		return
	}
	s.client, err = nats.Connect("nats://"+s.Addr, nats.UserInfo(User, Password),
		nats.MaxReconnects(-1), nats.ReconnectWait(10*time.Millisecond), nats.ReconnectJitter(0, 0))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.client.Close)
	if s.JS, err = jetstream.New(s.client); err != nil {
		t.Fatal(err)
	}
}

// Stop stops the server.
func (s *Server) Stop(testing.TB) {
	s.server.Shutdown()
	s.server.WaitForShutdown()
}

package gateway

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// port accepts connections. It uses TLS if it has a certificate.
type port struct {
	net.Listener
	certificate *tls.Config
}

func (g *Gateway) openPublic(context.Context) (err error) {
	if !g.hasRole("ingest") {
		return nil
	}
	settings := &g.cfg.Settings
	g.public, err = g.openPort("public", "--listen", settings.Listen, settings.TLSCert, settings.TLSKey)
	if err != nil {
		return err
	}
	g.readiness.db.Announce(g.PublicURL(), Hostname())
	return nil
}

func (g *Gateway) openAdmin(context.Context) (err error) {
	settings := &g.cfg.Settings
	if g.signIn, err = settings.signIn(); err != nil {
		return err
	}
	g.admin, err = g.openPort("admin", "--admin-listen", settings.AdminListen, settings.AdminTLSCert, settings.AdminTLSKey)
	if err != nil {
		return err
	}
	g.scrapeTokens = &scrapeTokens{store: g.adminDB, now: g.snapshots.Now}
	g.tasks = append(g.tasks, periodic.Task{
		Name: "scrape_tokens", Every: scrapeTokenEvery, Timeout: scrapeTokenTimeout,
		// Slow lists can occupy the API's pool, and must not keep a revoked token alive.
		Do: func(ctx context.Context) error { return g.scrapeTokens.forget(ctx, g.db) },
	})
	g.components = append(g.components, func(ctx context.Context) error {
		routes := g.afterStart(callsAPI, mux(g.adminRoutes(ctx.Done())))
		return g.serve(ctx, g.admin, resetUnfinished(stripOptionalPrefix(g.adminPrefix(), routes)), func() {})
	})
	return nil
}

func (g *Gateway) openPort(name, flag, address, cert, key string) (*port, error) {
	certificate, err := g.loadTLS(name+"_certificate", cert, key)
	if err != nil {
		return nil, err
	}
	opened, err := net.Listen("tcp", address)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("%w: stop the program that listens there, such as inboxd dev, or change %s", err, flag)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	g.closers = append(g.closers, func() { _ = opened.Close() })
	return &port{opened, certificate}, nil
}

// PublicURL returns the local URL of the public port, or "" if the instance has none.
func (g *Gateway) PublicURL() string {
	if g.public == nil {
		return ""
	}
	return g.public.url()
}

// AdminURL returns the local URL of the operators' port.
func (g *Gateway) AdminURL() string { return g.admin.url() }

// url returns the URL at which a program on this machine reaches the port.
func (p *port) url() string {
	scheme := "http"
	address := p.Addr().String()
	if p.certificate != nil {
		scheme = "https"
	}
	if tcp, ok := p.Addr().(*net.TCPAddr); ok && tcp.IP.IsUnspecified() {
		address = net.JoinHostPort("127.0.0.1", strconv.Itoa(tcp.Port))
	}
	return scheme + "://" + address
}

// local reports whether the port is bound to a loopback address.
func (p *port) local() bool {
	tcp, ok := p.Addr().(*net.TCPAddr)
	return ok && tcp.IP.IsLoopback()
}

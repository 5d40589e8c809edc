// Package dbproxy is a proxy on loopback that counts and delays the traffic of a PostgreSQL database.
package dbproxy

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Proxy passes connections on to one database.
type Proxy struct {
	URL string // leads through the proxy; it has the original's user, password and database, but no parameters

	listener net.Listener
	running  sync.WaitGroup

	fromDatabase, toDatabase atomic.Int64
}

// Start starts a proxy that adds delay to each round trip.
func Start(ctx context.Context, databaseURL string, delay time.Duration) (*Proxy, error) {
	cfg, err := pgx.ParseConfig(databaseURL)
	if err != nil {
		return nil, err
	}
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, fmt.Errorf("start the database's proxy: %w", err)
	}
	proxied := url.URL{
		Scheme: "postgres", User: url.UserPassword(cfg.User, cfg.Password), Path: cfg.Database,
		Host: listener.Addr().String(),
	}
	p := &Proxy{URL: proxied.String(), listener: listener}

	network, address := pgconn.NetworkAddress(cfg.Host, cfg.Port)
	p.running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			p.running.Go(func() {
				defer client.Close()
				if server, err := (&net.Dialer{}).DialContext(ctx, network, address); err == nil {
					p.running.Go(func() { copyLate(server, countingReader{client, &p.toDatabase}, delay) })
					_, _ = io.Copy(client, countingReader{server, &p.fromDatabase})
				}
			})
		}
	})
	return p, nil
}

// Bytes returns the traffic so far. A byte is counted before it is passed on.
func (p *Proxy) Bytes() (fromDatabase, toDatabase int64) {
	return p.fromDatabase.Load(), p.toDatabase.Load()
}

// Close stops listening, and waits until the clients have closed their connections.
func (p *Proxy) Close() {
	_ = p.listener.Close()
	p.running.Wait()
}

type countingReader struct {
	from  io.Reader
	total *atomic.Int64
}

func (r countingReader) Read(buffer []byte) (int, error) {
	n, err := r.from.Read(buffer)
	r.total.Add(int64(n))
	return n, err
}

// copyLate writes each chunk delay after it was read, without limiting the bandwidth. It closes to at the end.
func copyLate(to io.WriteCloser, from io.Reader, delay time.Duration) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	chunks := make(chan chunk, 1000)
	go func() {
		defer close(chunks)
		buffer := make([]byte, 256<<10)
		for n, err := from.Read(buffer); err == nil; n, err = from.Read(buffer) {
			chunks <- chunk{append([]byte(nil), buffer[:n]...), time.Now().Add(delay)}
		}
	}()
	defer to.Close()
	for c := range chunks {
		time.Sleep(time.Until(c.due))
		_, _ = to.Write(c.data) // the reader ends too, because its connection is closed then
	}
}

package bench

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// moveAway starts a proxy that adds delay to each round trip to a database, and returns the URL through it.
func moveAway(ctx context.Context, databaseURL string, delay time.Duration) (through string, stop func(), err error) {
	cfg, err := pgx.ParseConfig(databaseURL)
	if err != nil {
		return "", nil, err
	}
	network, address := pgconn.NetworkAddress(cfg.Host, cfg.Port)
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return "", nil, fmt.Errorf("start the database's proxy: %w", err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			running.Go(func() {
				defer client.Close()
				if server, err := (&net.Dialer{}).DialContext(ctx, network, address); err == nil {
					running.Go(func() { copyLate(server, client, delay) })
					_, _ = io.Copy(client, server)
				}
			})
		}
	})
	proxied := url.URL{
		Scheme: "postgres", User: url.UserPassword(cfg.User, cfg.Password), Path: cfg.Database,
		Host: "127.0.0.1:" + strconv.Itoa(listener.Addr().(*net.TCPAddr).Port),
	}
	return proxied.String(), func() { _ = listener.Close(); running.Wait() }, nil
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

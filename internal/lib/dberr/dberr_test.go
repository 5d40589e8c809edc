package dberr_test

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/lib/dberr"
)

type dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// serving returns a dialer whose server sends a greeting, and then stays silent or hangs up.
func serving(t *testing.T, greeting string, hangUp bool) dialer {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	return func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()
		t.Cleanup(func() { _ = server.Close() })
		running.Go(func() { _, _ = io.Copy(io.Discard, server) })
		running.Go(func() {
			if greeting != "" {
				_, _ = io.WriteString(server, greeting)
			}
			if hangUp {
				_ = server.Close()
			}
		})
		return hungUp{client}, nil
	}
}

// hungUp accepts a write to a closed pipe, like the first write to a closed socket.
type hungUp struct{ net.Conn }

func (c hungUp) Write(p []byte) (int, error) {
	_, _ = c.Conn.Write(p)
	return len(p), nil
}

func failing(cause error) dialer {
	return func(context.Context, string, string) (net.Conn, error) {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: cause}
	}
}

// TestNetwork connects with both drivers through dialers of its own.
func TestNetwork(t *testing.T) {
	t.Parallel()
	missing := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "unix", "no-such-socket") // TMPDIR may be too long for one
	}
	for _, test := range []struct {
		name  string
		dial  dialer
		limit time.Duration
		want  string
	}{
		{"no socket", missing, time.Minute, "socket does not exist"},
		{"no such host", failing(&net.DNSError{Name: "s3cret", IsNotFound: true}), time.Minute, "not exist in DNS"},
		{"packets are dropped", failing(os.ErrDeadlineExceeded), time.Minute, "firewall"},
		{"silent", serving(t, "", false), time.Second, "did not answer the handshake in time"},
		{"hangs up", serving(t, "", true), time.Minute, "closed the connection during the handshake"},
		{"another protocol", serving(t, "\x06\x00\x00\x00\x09s3cret", false), time.Minute, "does not answer as"},
	} {
		pg, err := pgconn.ParseConfig("host=/s3cret user=s3cret dbname=s3cret")
		if err != nil {
			t.Fatal(err)
		}
		my := mysql.NewConfig()
		pg.DialFunc, my.DialFunc, my.Logger = test.dial, test.dial, &mysql.NopLogger{}
		connector, err := mysql.NewConnector(my)
		if err != nil {
			t.Fatal(err)
		}
		for driver, connect := range map[string]func(context.Context) error{
			"pgx":   func(ctx context.Context) error { _, err := pgconn.ConnectConfig(ctx, pg); return err },
			"mysql": func(ctx context.Context) error { _, err := dberr.Connector(connector).Connect(ctx); return err },
		} {
			ctx, cancel := context.WithTimeout(t.Context(), test.limit)
			raw := connect(ctx)
			cancel()
			got := dberr.Advice{}.Wrap(raw)
			if !strings.Contains(got.Error(), test.want) || strings.Contains(got.Error(), "s3cret") {
				t.Errorf("%s, %s: %q for %q, want %q", test.name, driver, got, raw, test.want)
			}
			if !errors.Is(got, raw) {
				t.Errorf("%s, %s: the cause is lost", test.name, driver)
			}
		}
	}
}

// TestOnlyTheCodeIsKept: a server's message can repeat a row.
func TestOnlyTheCodeIsKept(t *testing.T) {
	t.Parallel()
	for want, err := range map[string]error{
		"(SQLSTATE 22P02)":    &pgconn.PgError{Code: "22P02", Message: "s3cret", Detail: "s3cret"},
		"(SQLSTATE P0001)":    &pgconn.PgError{Code: "P0001", Message: "s3cret"},
		"(SQLSTATE unknown)":  &pgconn.PgError{Code: "s3cret"},
		"has no session left": &pgconn.PgError{Code: "XX000", Message: "s3cret: max clients reached"},
		"(error 1062)":        &mysql.MySQLError{Number: 1062, Message: "s3cret"},
		"column types":        errors.New("scan s3cret"),
	} {
		if got := (dberr.Advice{}).Explain(err).Error(); !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
			t.Errorf("Explain = %q, want %q", got, want)
		}
	}
}

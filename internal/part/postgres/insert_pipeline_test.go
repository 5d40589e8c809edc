package postgres_test

import (
	"io"
	"net"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// wire is a proxy for one connection. It counts the client's writes, and can stop passing them on.
type wire struct {
	writes atomic.Int64
	budget atomic.Int64 // the bytes that it still passes on
}

func (w *wire) open(t *testing.T, databaseURL string) *postgres.DB {
	t.Helper()
	w.budget.Store(1 << 40)
	cfg, err := pgconn.ParseConfig(databaseURL)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	network, address := pgconn.NetworkAddress(cfg.Host, cfg.Port)
	server, err := net.Dial(network, address)
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		client, err := listener.Accept()
		_ = listener.Close()
		if err != nil {
			return
		}
		go func() { _, _ = io.Copy(client, server); _ = client.Close() }()
		buffer := make([]byte, 1<<20)
		for n, err := client.Read(buffer); err == nil; n, err = client.Read(buffer) {
			w.writes.Add(1)
			_, _ = server.Write(buffer[:max(0, n+int(min(0, w.budget.Add(int64(-n)))))])
		}
	}()
	target := url.URL{
		Scheme: "postgres", User: url.UserPassword(cfg.User, cfg.Password), Host: listener.Addr().String(),
		Path: cfg.Database, RawQuery: "sslmode=disable",
	}
	db, err := postgres.Open(t.Context(), target.String(), 2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close(); db.Close() })
	return db
}

func TestRoundTripsOfAnOrderedBatch(t *testing.T) {
	t.Parallel()
	databaseURL := pgtest.New(t).URL
	f := storetest.Open(t, databaseURL)
	w := &wire{}
	db := w.open(t, databaseURL)
	ids := 0
	for bizKey, want := range map[bool]int64{false: 1, true: 2} {
		fewest := int64(100)
		for range 5 { // the first prepares statements, and one after a pause begins with a ping
			ids++
			m := f.Ordered(string(rune('a'+ids)), "key")
			if bizKey {
				m.BizKey = m.MessageID
			}
			before := w.writes.Load()
			if _, err := db.Insert(t.Context(), f.Version, []inbox.Message{m}); err != nil {
				t.Fatal(err)
			}
			fewest = min(fewest, w.writes.Load()-before)
		}
		if fewest != want {
			t.Errorf("with a business key: %t; an insert takes %d round trips, want %d", bizKey, fewest, want)
		}
	}
	f.CheckClean(t)
}

package postgres

import (
	"cmp"
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// closeGrace is how long the server has to acknowledge the closing of a broken connection. pgx would wait 15 s,
	// during which the connection would occupy its slot in the pool.
	closeGrace  = time.Second
	pingTimeout = 2 * time.Second
	pingIdle    = time.Second            // a connection that was idle for longer is pinged before use
	slowHost    = 250 * time.Millisecond // if the earlier hosts take longer to fail, they are not tried first again
)

// server is what an instance's pools know about the server behind their URL. When one pool detects a crash or a
// failover, the others needn't detect it again on each of their connections.
type server struct {
	breaks    atomic.Int64             // the number of connections that have broken
	preferred atomic.Pointer[endpoint] // the host to try first; nil uses the URL's order
	pinging   atomic.Bool
	sessions  sessionDetector

	mu    sync.Mutex // guards the fields below
	pools []*pgxpool.Pool
	links map[*link]time.Time // open connections to a primary, with that server's start time
}

// Beside makes a pool share its knowledge of server failures with another pool for the same URL.
func Beside(other *DB) Option { return func(db *DB) { db.server = other.server } }

func (s *server) add(pool *pgxpool.Pool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pools = append(s.pools, pool)
}

// endpoint is a host of the URL, with the address that was dialed.
type endpoint struct{ host, address string }

// link is the network side of one connection: its socket, and the sockets of its cancel requests.
type link struct {
	cut    context.CancelFunc // closes the sockets and cancels dials
	breaks int64              // server.breaks when it last worked; used only by the connection's user

	mu          sync.Mutex // guards the fields below
	first, last time.Time  // the times of the first and the last dial
	reached     endpoint   // the target of the last dial
}

const linkKey = "inboxd.link"

func linkOf(conn *pgx.Conn) *link { return conn.PgConn().CustomData()[linkKey].(*link) }

// route is called before each connection is opened. It gives the connection a link, and moves the preferred address to
// the front. Otherwise each new connection would first wait for a dead primary at the start of the URL.
func (s *server) route(cfg *pgx.ConnConfig) {
	open, cut := context.WithCancel(context.Background())
	l := &link{cut: cut, breaks: s.breaks.Load()}
	preferred := cmp.Or(s.preferred.Load(), &endpoint{})
	_, preferredPort, _ := net.SplitHostPort(preferred.address)
	first := &pgconn.FallbackConfig{Host: cfg.Host, Port: cfg.Port, TLSConfig: cfg.TLSConfig}
	hosts := append([]*pgconn.FallbackConfig{first}, cfg.Fallbacks...)
	moveToFront(hosts, func(h *pgconn.FallbackConfig) bool {
		_, address := pgconn.NetworkAddress(h.Host, h.Port)
		return address == preferred.address || address == net.JoinHostPort(preferred.host, preferredPort)
	})
	cfg.Host = hosts[0].Host
	cfg.Port = hosts[0].Port
	cfg.TLSConfig = hosts[0].TLSConfig
	cfg.Fallbacks = hosts[1:]

	hostOf := make(map[string]string) // by IP address; guarded by l.mu
	lookup, dial := cfg.LookupFunc, cfg.DialFunc
	cfg.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		ips, err := lookup(ctx, host)
		ips = slices.Clone(ips)
		moveToFront(ips, func(ip string) bool { return net.JoinHostPort(ip, preferredPort) == preferred.address })
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, ip := range ips {
			hostOf[ip] = host
		}
		return ips, err
	}
	cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		ip, _, _ := net.SplitHostPort(address)
		l.mu.Lock()
		l.last = time.Now()
		l.reached = endpoint{hostOf[ip], address}
		l.first = cmp.Or(l.first, l.last)
		l.mu.Unlock()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(open, cancel)()
		socket, err := dial(ctx, network, address)
		if err == nil {
			context.AfterFunc(open, func() { _ = socket.Close() })
		}
		return socket, err
	}
	cfg.AfterConnect = func(_ context.Context, conn *pgconn.PgConn) error {
		conn.CustomData()[linkKey] = l
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.last.Sub(l.first) > slowHost {
			s.preferred.Store(new(l.reached))
		}
		l.first = time.Time{}
		return nil
	}
}

func moveToFront[T any](list []T, wanted func(T) bool) {
	front := slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !wanted(x) })
	copy(list, append(front, slices.DeleteFunc(slices.Clone(list), wanted)...))
}

// readPrimary identifies a writable server by its start time. On a standby it returns no row.
const readPrimary = `SELECT pg_postmaster_start_time() WHERE current_setting('transaction_read_only') = 'off'`

// trackPrimary is called for each new connection that has its own session. If the connection has reached a different
// primary than older connections, those are closed, even during a statement, because their server may never respond.
func (s *server) trackPrimary(ctx context.Context, conn *pgx.Conn) error {
	rows, _ := conn.Query(ctx, readPrimary, pgx.QueryExecModeExec)
	started, err := pgx.CollectRows(rows, pgx.RowTo[time.Time])
	if err != nil || len(started) == 0 {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for l, other := range s.links {
		if !other.Equal(started[0]) {
			s.breaks.Add(1)
			l.cut()
			delete(s.links, l)
		}
	}
	if s.links == nil {
		s.links = make(map[*link]time.Time)
	}
	s.links[linkOf(conn)] = started[0]
	return nil
}

// shouldPing checks a connection before use if it was idle, or if another connection has broken since its last check.
func (s *server) shouldPing(_ context.Context, p pgxpool.ShouldPingParams) bool {
	l := linkOf(p.Conn)
	breaks := s.breaks.Load()
	doubtful := l.breaks != breaks
	l.breaks = breaks
	return doubtful || p.IdleDuration > pingIdle
}

// closing is called before a connection is closed.
func (s *server) closing(conn *pgx.Conn) {
	l := linkOf(conn)
	s.mu.Lock()
	delete(s.links, l)
	s.mu.Unlock()
	if !conn.IsClosed() {
		return
	}
	s.breaks.Add(1)
	select {
	case <-conn.PgConn().CleanupDone():
	case <-time.After(closeGrace):
		l.cut()
		go s.pingIdleConns() // in the background, because closing a pool waits for acquired connections
	}
}

// pingIdleConns pings all idle connections concurrently after the server has stopped responding on one. The pools drop
// those that fail. Otherwise each would cost some caller a timeout.
func (s *server) pingIdleConns() {
	if !s.pinging.CompareAndSwap(false, true) {
		return
	}
	defer s.pinging.Store(false)
	ctx, cancel := context.WithTimeout(context.Background(), pingTimeout)
	defer cancel()
	s.mu.Lock()
	pools := slices.Clone(s.pools)
	s.mu.Unlock()
	var pings sync.WaitGroup
	for _, pool := range pools {
		for _, conn := range pool.AcquireAllIdle(ctx) {
			pings.Go(func() {
				defer conn.Release()
				_ = conn.Ping(ctx)
			})
		}
	}
	pings.Wait()
}

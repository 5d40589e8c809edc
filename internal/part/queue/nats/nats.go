// Package nats reads and writes NATS JetStream streams. It never creates streams. The only state that it stores on the
// server is a durable consumer for each source, which tracks the messages that the inbox has stored.
package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// Driver is the queue.Driver for URLs with nats and nats+tls.
type Driver struct{}

const (
	connectTime = 15 * time.Second
	pingEvery   = 10 * time.Second // the connection is closed after two unanswered pings
)

// notInNames lists the characters that are invalid in the name of a stream, consumer or domain.
const notInNames = " \t\r\n.*>/\\"

// link contains the servers' addresses and the credentials.
type link struct {
	queue.Config
	options client.Options
	user    string // the user for error messages; never the URL's user, which may be a token
	domain  string // the JetStream domain; "" for the server's own
}

func newLink(cfg queue.Config) (*link, error) {
	u := cfg.URL
	l := &link{Config: cfg, options: client.GetDefaultOptions(), domain: u.Query.Get("domain")}
	o := &l.options
	switch u.Scheme {
	case "nats":
	case "nats+tls":
		o.Secure = true
	default:
		return nil, invalid("must begin with nats:// or nats+tls://")
	}
	if u.Path != "" {
		return nil, invalid("must have no path: a stream is a parameter, as in nats://host/?stream=orders")
	}
	if strings.ContainsAny(l.domain, notInNames) {
		return nil, invalid("must have a domain without spaces, dots, slashes, * and >")
	}
	for _, host := range u.Hosts {
		o.Servers = append(o.Servers, "nats://"+host)
	}
	o.Name = "inboxd " + cfg.Instance
	o.PingInterval = pingEvery
	o.MaxPingsOut = 2
	o.SkipHostLookup = true // Dial resolves names itself and checks the addresses
	// nats.go would resume its subscriptions on a new connection, although messages in flight were lost.
	o.AllowReconnect = false
	return l, l.authenticate()
}

func invalid(detail string) error { return &inbox.InvalidError{Field: "url", Detail: detail} }

// credentialsFile is the first line of the credentials files that NATS tools write. They contain a user's JWT and key.
const credentialsFile = "-----BEGIN NATS USER JWT-----"

func (l *link) authenticate() error {
	c, o := l.Credentials, &l.options
	if c.Empty() {
		// NATS clients treat a user without a password as a token. The server reads whichever field it expects.
		o.User = l.URL.User
		o.Token = l.URL.User
		return nil
	}
	if len(c.Headers) > 0 {
		return &inbox.InvalidError{Field: "credentials.headers", Detail: "can't be used with a queue"}
	}
	if c.TLS != nil {
		if !o.Secure {
			return &inbox.InvalidError{Field: "credentials.tls", Detail: "needs a URL with nats+tls"}
		}
		var err error
		if o.TLSConfig, err = c.TLS.Config(); err != nil {
			return err
		}
	}
	switch {
	case c.Basic != nil:
		l.user = c.Basic.Username
		o.User = cmp.Or(l.user, l.URL.User)
		o.Password = c.Basic.Password.Reveal()
	case strings.Contains(c.Bearer.Reveal(), credentialsFile):
		return client.UserCredentialBytes([]byte(c.Bearer.Reveal()))(o)
	case c.Bearer != "":
		o.Token = c.Bearer.Reveal()
	case c.OAuth2 == nil:
		o.Token = l.URL.User
	}
	return nil
}

// connection is a connection to one of the servers. It never reconnects; its user creates a new one.
type connection struct {
	*client.Conn
	js     jetstream.JetStream
	socket *socket
	gone   chan struct{}          // closed when the connection has ended
	denied atomic.Pointer[denial] // the latest denial; nil for none
}

type dialer func(network, address string) (net.Conn, error)

func (d dialer) Dial(network, address string) (net.Conn, error) { return d(network, address) }

// connect tries the servers in turn. The server doesn't respond to a request that the user has no permission for. With
// closeIfDenied, the connection is closed in that case, so that no call waits for the response.
func (l *link) connect(ctx context.Context, closeIfDenied bool) (*connection, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	c := &connection{gone: make(chan struct{})}
	o := l.options
	if l.Credentials != nil && l.Credentials.OAuth2 != nil {
		token, err := l.Token(ctx)
		if err != nil {
			return nil, err
		}
		o.Token = token
	}
	var refused error // the dial error, which nats.go doesn't return
	release := func() bool { return true }
	o.CustomDialer = dialer(func(network, address string) (net.Conn, error) {
		conn, err := l.Dial(ctx, network, address)
		if err != nil {
			refused = err
			return nil, err
		}
		c.socket = newSocket(conn)
		release()
		release = context.AfterFunc(ctx, func() { _ = c.socket.Close() })
		return c.socket, nil
	})
	o.ClosedCB = func(*client.Conn) { close(c.gone) }
	o.AsyncErrorCB = func(conn *client.Conn, _ *client.Subscription, err error) {
		switch {
		case errors.Is(err, client.ErrPermissionViolation):
			c.denied.Store(newDenial(err))
			if closeIfDenied {
				conn.Close()
			}
		case errors.Is(err, client.ErrBadHeaderMsg):
			l.Logger.Warn().Msg("the headers of a NATS message are malformed; it is stored without them")
		default:
			// The calls return the relevant errors.
			l.Logger.Debug().Err(err).Msg("a NATS server or its client reports an error")
		}
	}
	var err error
	c.Conn, err = o.Connect()
	switch {
	case !release() || ctx.Err() != nil:
		if err == nil {
			c.close()
		}
		why := context.Cause(ctx)
		if errors.Is(why, context.DeadlineExceeded) {
			why = errors.New("no server answers") // callers treat a context error as an empty queue
		}
		return nil, fmt.Errorf("connect to %s: %w", strings.Join(l.URL.Hosts, ", "), why)
	case errors.Is(err, client.ErrNoServers) && refused != nil:
		return nil, refused
	case err != nil:
		return nil, l.explain(err)
	}
	if l.domain == "" {
		c.js, err = jetstream.New(c.Conn)
	} else {
		c.js, err = jetstream.NewWithDomain(c.Conn, l.domain)
	}
	return c, err
}

func (c *connection) close() {
	_ = c.socket.Close() // drop unsent data, which could arrive after the next connection's data
	c.Close()
}

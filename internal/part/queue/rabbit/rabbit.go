// Package rabbit reads and writes queues of RabbitMQ and of other AMQP 0-9-1 brokers. It never declares queues,
// exchanges or bindings.
package rabbit

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// Driver is the queue.Driver for URLs with amqp and amqps.
type Driver struct{}

// link contains the server's address and the credentials.
type link struct {
	queue.Config
	address string // host:port
	vhost   string
	tls     *tls.Config // nil for amqp
	user    string      // the user for error messages
}

func newLink(cfg queue.Config) (*link, error) {
	u := cfg.URL
	l := &link{Config: cfg, vhost: u.Path, user: u.User}
	if l.vhost == "" {
		l.vhost = "/"
	}
	if len(u.Hosts) != 1 {
		return nil, invalid("must name one host, such as a load balancer: RabbitMQ clients connect to a single host")
	}
	port := "5672"
	switch u.Scheme {
	case "amqp":
	case "amqps":
		port = "5671"
		l.tls = &tls.Config{}
	default:
		return nil, invalid("must begin with amqp:// or amqps://")
	}
	l.address = u.Hosts[0]
	if _, _, err := net.SplitHostPort(l.address); err != nil {
		l.address = net.JoinHostPort(strings.Trim(l.address, "[]"), port)
	}
	if c := cfg.Credentials; !c.Empty() {
		switch {
		case len(c.Headers) > 0:
			return nil, &inbox.InvalidError{Field: "credentials.headers", Detail: "can't be used with a queue"}
		case c.TLS != nil && l.tls == nil:
			return nil, &inbox.InvalidError{Field: "credentials.tls", Detail: "needs a URL with amqps"}
		case c.TLS != nil:
			var err error
			if l.tls, err = c.TLS.Config(); err != nil {
				return nil, err
			}
		}
		if c.Basic != nil && c.Basic.Username != "" {
			l.user = c.Basic.Username
		}
	}
	if l.tls != nil {
		l.tls.ServerName, _, _ = net.SplitHostPort(l.address)
	}
	return l, nil
}

func invalid(detail string) error { return &inbox.InvalidError{Field: "url", Detail: detail} }

// number parses a URL parameter that must be between 1 and most.
func number(u *inbox.QueueURL, name string, fallback, most int) (int, error) {
	text := u.Query.Get(name)
	if text == "" {
		return fallback, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > most {
		return 0, invalid(fmt.Sprintf("must have %s from 1 to %d", name, most))
	}
	return n, nil
}

// auth returns the authentication mechanism for a connection.
func (l *link) auth(ctx context.Context) (amqp.Authentication, error) {
	plain := &amqp.PlainAuth{Username: l.user}
	switch c := l.Credentials; {
	case c.Empty():
		if l.user == "" {
			plain.Username, plain.Password = "guest", "guest" // a new server's default user for local connections
		}
	case c.Basic != nil:
		plain.Password = c.Basic.Password.Reveal()
	// RabbitMQ's OAuth 2 expects the token as the password, and reads the user from the token.
	case c.Bearer != "":
		plain.Password = c.Bearer.Reveal()
	case c.OAuth2 != nil:
		token, err := l.Token(ctx)
		if err != nil {
			return nil, err
		}
		plain.Password = token
	case c.TLS != nil && c.TLS.Certificate != "":
		return &amqp.ExternalAuth{}, nil
	}
	return plain, nil
}

const (
	// The server closes a connection after two to three missed heartbeats, and only then can another reader take over.
	// RabbitMQ advises against less than 5 s.
	readerHeartbeat = 5 * time.Second
	writerHeartbeat = 10 * time.Second
	connectTime     = 15 * time.Second
	closeTime       = 3 * time.Second
	tokenPoll       = time.Second // cheap, because Config.Token caches the token until it needs renewal
)

// connection is a connection to the server. Its channels' methods take no context, so they are cancelled by closing
// it.
type connection struct {
	*amqp.Connection
	socket  *socket
	frames  *frames
	running sync.WaitGroup // goroutines that end with the connection
}

// connect opens a connection and completes its handshake.
func (l *link) connect(ctx context.Context, heartbeat time.Duration, to listener) (*connection, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	auth, err := l.auth(ctx)
	if err != nil {
		return nil, err
	}
	raw, err := l.Dial(ctx, "tcp", l.address)
	if err != nil {
		return nil, err
	}
	var token string
	if plain, ok := auth.(*amqp.PlainAuth); ok {
		token = plain.Password
	}
	open, closed := context.WithCancel(context.WithoutCancel(ctx))
	c := &connection{socket: &socket{Conn: raw, silence: 2 * heartbeat, closed: closed}}
	var opened error
	err = c.within(ctx, func() error {
		var conn net.Conn = c.socket
		if l.tls != nil {
			client := tls.Client(conn, l.tls)
			if err := client.HandshakeContext(ctx); err != nil {
				return err
			}
			conn = client
		}
		name := amqp.NewConnectionProperties()
		name["connection_name"] = "inboxd " + l.Instance
		c.frames = newFrames(conn, open.Done(), to)
		c.Connection, opened = amqp.Open(c.frames, amqp.Config{
			SASL: []amqp.Authentication{auth}, Vhost: l.vhost, Heartbeat: heartbeat, Properties: name, Locale: "en_US",
		})
		return opened
	})
	if err != nil {
		_ = c.socket.Close()
		return nil, l.explain(err)
	}
	if given := l.Credentials; given != nil && given.OAuth2 != nil && given.Basic == nil && given.Bearer == "" {
		c.running.Go(func() { l.renewToken(open, c, token) })
	}
	return c, nil
}

// renewToken sends each new token to the server until ctx ends. After a token expires, RabbitMQ 3.10 rejects all of
// the connection's requests, and RabbitMQ 4 closes it. A reconnect would count against a quorum queue's delivery
// limit.
func (l *link) renewToken(ctx context.Context, c *connection, current string) {
	for logged := false; ; {
		select {
		case <-time.After(tokenPoll):
		case <-ctx.Done():
			return
		}
		token, err := l.Token(ctx)
		if err == nil && token != current {
			if err = c.UpdateSecret(token, "the token was renewed"); err == nil {
				current = token
			}
		}
		if err != nil && !logged && ctx.Err() == nil {
			l.Logger.Warn().Err(l.explain(err)).Str("broker", l.address).Msg("the connection's token can't be renewed")
		}
		logged = err != nil
	}
}

var errSilent = errors.New("the server doesn't answer")

// within runs a call that takes no context, and closes the connection if ctx ends first.
func (c *connection) within(ctx context.Context, call func() error) error {
	stop := context.AfterFunc(ctx, func() { _ = c.socket.Close() })
	defer stop()
	err := call()
	if err == nil || ctx.Err() == nil {
		return err
	}
	if errors.Is(context.Cause(ctx), errClosed) {
		return errClosed
	}
	return errSilent
}

// close closes the connection gracefully, so that the server processes the last frames. It waits at most closeTime.
func (c *connection) close() {
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	_ = c.within(ctx, c.Close)
	_ = c.socket.Close()
	c.running.Wait()
}

// hasCode reports whether the server has closed a channel or connection with this reply code.
func hasCode(err error, code int) bool {
	serverErr, ok := errors.AsType[*amqp.Error](err)
	return ok && serverErr.Code == code
}

// explain adds the cause and how to fix it to a server's error.
func (l *link) explain(err error) error {
	serverErr, ok := errors.AsType[*amqp.Error](err)
	switch {
	case !ok:
		return err
	case serverErr.Code == amqp.NotFound:
		return fmt.Errorf("the server says %s. Declare it, because inboxd doesn't declare queues or exchanges",
			inbox.ErrorText(serverErr.Reason))
	case serverErr == amqp.ErrSASL:
		return errors.New("the server supports none of the offered authentication mechanisms; use another kind of " +
			"credentials")
	case serverErr == amqp.ErrCredentials, strings.Contains(serverErr.Reason, "Login was refused"):
		return fmt.Errorf("the server refuses the credentials of user %q", l.user)
	}
	return errors.New("the server says " + inbox.ErrorText(serverErr.Reason))
}

// socket is a connection that detects a dead server only by read timeouts.
//
// A server that is low on memory stops reading but keeps sending heartbeats. Its connection must stay open, because
// the server could read a closed connection's buffered data after the next connection's. amqp091-go can't be relied on
// here: it stops reading while it can't write a heartbeat, and doesn't notice a closed connection while it writes a
// message.
type socket struct {
	net.Conn
	silence time.Duration // the connection is dead if the server is silent for this long
	closed  func()        // called by Close
}

func (s *socket) Read(p []byte) (int, error) {
	err := s.Conn.SetReadDeadline(time.Now().Add(s.silence))
	if err != nil {
		return 0, err
	}
	n, err := s.Conn.Read(p)
	if err != nil {
		_ = s.Close() // unblocks a waiting write
	}
	return n, err
}

// lingerer is a connection that can drop its unsent bytes when it is closed.
type lingerer interface{ SetLinger(seconds int) error }

var _ lingerer = (*net.TCPConn)(nil)

// Close drops the bytes that the kernel hasn't sent yet, which could arrive after the next connection's data.
func (s *socket) Close() error {
	s.closed()
	if tcp, ok := s.Conn.(lingerer); ok {
		_ = tcp.SetLinger(0)
	}
	return s.Conn.Close()
}

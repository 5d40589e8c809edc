//go:build system

package rabbit_test

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

func open(t *testing.T, cfg queue.Config) queue.Reader {
	t.Helper()
	r, err := rabbit.Driver{}.Reader(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

// through makes the connections of cfg pass through wrap.
func through(cfg queue.Config, wrap func(net.Conn) net.Conn) queue.Config {
	cfg.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return wrap(c), nil
	}
	return cfg
}

func TestStreamIsRefused(t *testing.T) { onEach(t, testStreamIsRefused) }

func testStreamIsRefused(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "stream", amqp.Table{"x-queue-type": "stream"})
	addUser(t, s, "streams", "^$", "^stream$")
	user := &inbox.Credentials{Basic: &inbox.BasicCredential{Username: "streams", Password: rabbittest.Password}}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, more := range []string{"", "&exclusive=false"} {
		_, err := reader(t, "amqp://"+s.Addr+"/?queue=stream"+more, user).Next(ctx, 1)
		if err == nil || !strings.Contains(err.Error(), "is a stream") {
			t.Errorf("Next = %v, want to hear that it is a stream", err)
		}
	}
}

// TestQuorumTakeover checks that each reader waits for the one before, and then gets its messages first.
func TestQuorumTakeover(t *testing.T) { onEach(t, testQuorumTakeover) }

func testQuorumTakeover(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "takeover", amqp.Table{"x-queue-type": "quorum"})
	for i := range 60 {
		put(t, s, "", "takeover", queue.Outgoing{ID: fmt.Sprint(i)})
	}
	address := "amqp://" + s.Addr + "/?queue=takeover&prefetch=40"
	r := reader(t, address, password)
	for want := range 60 {
		if want%20 == 5 {
			following := reader(t, address, password)
			if _, err := following.Next(t.Context(), 1); err == nil || !strings.Contains(err.Error(), "another consumer") {
				t.Fatalf("Next = %v beside another reader, want to hear of it", err)
			}
			r.Close()
			r = following
		}
		if got := next(t, r, 1)[0].Header.Get(inbox.HeaderQueueID); got != fmt.Sprint(want) {
			t.Fatalf("read message %s, want %d", got, want)
		}
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// TestRefusedPassiveDeclare clears the passive bit, so that the server wants the right to configure, as 4.2.6 does.
func TestRefusedPassiveDeclare(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared4(t)
	declare(t, s, "blind", nil)
	put(t, s, "", "blind", queue.Outgoing{ID: "msg_1"})
	addUser(t, s, "blind", "^$", "^blind$")
	user := &inbox.Credentials{Basic: &inbox.BasicCredential{Username: "blind", Password: rabbittest.Password}}
	r := open(t, through(config(t, "amqp://"+s.Addr+"/?queue=blind", user), func(c net.Conn) net.Conn {
		return rewriting{c, "\x05blind\x03", "\x05blind\x02"}
	}))
	if _, err := r.Next(t.Context(), 1); err == nil || !strings.Contains(err.Error(), "waits") {
		t.Errorf("Next = %v, want to hear that it waits", err)
	}
	next(t, r, 1)
	if state, err := r.State(t.Context()); err != nil || state.Lag != 1 || state.CountError == "" {
		t.Errorf("State = %+v, %v; want the message that is held, and why no more are counted", state, err)
	}
}

type counting struct {
	net.Conn
	read *atomic.Int64
}

func (c counting) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.read.Add(int64(n))
	return n, err
}

func TestReadAheadIsBounded(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	declare(t, s, "large", nil)
	const n, size = 80, 1 << 20
	for range n {
		publish(t, s, "large", amqp.Publishing{Body: make([]byte, size)})
	}
	var read atomic.Int64
	r := open(t, through(config(t, "amqp://"+s.Addr+"/?queue=large", password), func(c net.Conn) net.Conn {
		return counting{c, &read}
	}))
	for settled := range int64(n) {
		next(t, r, 1)
		if _, err := r.State(t.Context()); err != nil {
			t.Fatal(err)
		}
		if held := read.Load() - settled*size; held > 2*queue.BatchBytes+2*size {
			t.Fatalf("the reader holds %d bytes", held)
		}
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func token(expires time.Time) string {
	encode := base64.RawURLEncoding.EncodeToString
	text := encode([]byte(`{"alg":"HS256","kid":"test"}`)) + "." + encode(fmt.Appendf(nil,
		`{"sub":"inboxd","aud":["rabbitmq"],"exp":%d,"scope":["rabbitmq.read:*/*","rabbitmq.write:*/*"]}`, expires.Unix()))
	mac := hmac.New(sha256.New, []byte(rabbittest.TokenKey))
	mac.Write([]byte(text))
	return text + "." + encode(mac.Sum(nil))
}

// TestTokenIsRenewed checks that a reader and a writer outlive their first token, without a new connection.
func TestTokenIsRenewed(t *testing.T) { onEach(t, testTokenIsRenewed) }

func testTokenIsRenewed(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "oauth", amqp.Table{"x-queue-type": "quorum"})
	var (
		mu           sync.Mutex
		short, final string // until there is a final token, each call gets a new short one, however slow the machine is
	)
	current := func(context.Context) (string, error) {
		mu.Lock()
		defer mu.Unlock()
		if final == "" {
			short = token(time.Now().Add(15 * time.Second))
		}
		return cmp.Or(final, short), nil
	}
	var dials atomic.Int64
	with := func(query string) queue.Config {
		cfg := config(t, "amqp://"+s.Addr+"/?"+query, &inbox.Credentials{OAuth2: &inbox.OAuth2Credential{}})
		cfg.Token = current
		return through(cfg, func(c net.Conn) net.Conn { dials.Add(1); return c })
	}
	r := open(t, with("queue=oauth"))
	w, err := rabbit.Driver{}.Writer(with("routing_key=oauth"))
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	pass := func() {
		t.Helper()
		if err := w.Write(t.Context(), &queue.Outgoing{ID: "msg_1"}); err != nil {
			t.Fatal(err)
		}
		next(t, r, 1)
		_, err := r.State(t.Context())
		if err := errors.Join(err, r.Settle(t.Context())); err != nil {
			t.Fatal(err)
		}
	}
	pass()
	before := dials.Load()
	mu.Lock()
	first := short
	final = token(time.Now().Add(time.Hour))
	mu.Unlock()
	for range time.Tick(200 * time.Millisecond) { // until the server refuses the first token
		conn, err := amqp.Dial("amqp://inboxd:" + first + "@" + s.Addr)
		if err != nil {
			break
		}
		_ = conn.Close()
	}
	pass()
	if dials.Load() != before {
		t.Errorf("%d connections were made after the first token", dials.Load()-before)
	}
}

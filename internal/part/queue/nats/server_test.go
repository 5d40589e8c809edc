//go:build system

package nats_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/nats"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
)

func TestLimitsOfUnacknowledged(t *testing.T) {
	t.Parallel()
	for _, limit := range []struct{ server, stream int }{{0, 7}, {5, 0}} {
		b := broker{natstest.New(t, func(o *server.Options) { o.JetStreamLimits.MaxAckPending = limit.server })}
		b.makeWith(t, jetstream.StreamConfig{ConsumerLimits: jetstream.StreamConsumerLimits{MaxAckPending: limit.stream}})
		b.put(t, "orders", numbered(20, 1)...)
		wantOrder(t, b.reader(t, "stream=orders", nil), 0, 20)
	}
}

func TestDomainBehindLeafNode(t *testing.T) {
	t.Parallel()
	address, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	hub := broker{natstest.New(t, func(o *server.Options) {
		o.ServerName = "hub"
		o.JetStreamDomain = "hub"
		o.LeafNode.Host, o.LeafNode.Port = "127.0.0.1", int(address.Port())
	})}
	leaf := broker{natstest.New(t, func(o *server.Options) {
		o.ServerName = "leaf"
		o.JetStreamDomain = "leaf"
		to := "nats://" + natstest.User + ":" + natstest.Password + "@" + address.String()
		o.LeafNode.Remotes = []*server.RemoteLeafOpts{{URLs: server.RoutesFromStr(to)}}
	})}
	hub.make(t, "orders")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	w := leaf.writer(t, "subject=orders.0&domain=hub", nil)
	for err := w.Check(ctx); err != nil; err = w.Check(ctx) {
		if ctx.Err() != nil {
			t.Fatalf("Check = %v", err)
		}
	}
	if err := w.Write(ctx, &queue.Outgoing{Delivery: "msg_1/1"}); err != nil {
		t.Fatal(err)
	}
	r := leaf.reader(t, "stream=orders&domain=hub", nil)
	wantOrder(t, r, 0, 1)
	if err := r.Settle(ctx); err != nil {
		t.Errorf("Settle = %v", err)
	}
	if err := leaf.writer(t, "subject=other&domain=gone", nil).Check(ctx); !errors.Is(err, queue.ErrNotSent) {
		t.Errorf("Check = %v for a domain that is unreachable, want ErrNotSent", err)
	}
}

func TestRightsOfAckSubjectsV2(t *testing.T) {
	t.Parallel()
	const acks, flow = "$JS.ACK.*.*.orders.inboxd.>", "$JS.FC.*.*.orders.inboxd.>"
	for lacks, has := range map[string][]string{acks: {flow}, flow: {acks}, "": {acks, flow}} {
		has = append(has, "$JS.API.STREAM.INFO.orders", "$JS.API.CONSUMER.*.orders.inboxd")
		b := broker{natstest.New(t, func(o *server.Options) {
			o.Username = ""
			o.Password = ""
			o.FeatureFlags = map[string]bool{server.FeatureFlagJsAckFormatV2: true}
			o.Users = []*server.User{{Username: natstest.User, Password: natstest.Password}, {
				Username: "source", Password: natstest.Password,
				Permissions: &server.Permissions{Publish: &server.SubjectPermission{Allow: has}},
			}}
		})}
		b.make(t, "orders")
		const n = 30 // more than the server sends without an answer
		b.put(t, "orders", numbered(n, natstest.MaxPayload/2)...)
		r := b.reader(t, "stream=orders", &inbox.Credentials{
			Basic: &inbox.BasicCredential{Username: "source", Password: natstest.Password},
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		var err error
		for i := 0; i < n && err == nil; i++ {
			if _, err = r.Next(ctx, 1); err == nil {
				err = r.Settle(ctx)
			}
		}
		cancel()
		if (err == nil) != (lacks == "") || (err != nil && !strings.Contains(err.Error(), lacks)) {
			t.Errorf("the error is %v, and the user lacks %q", err, lacks)
		}
	}
}

// latestToken admits the test's own client and any client that presents the latest token.
type latestToken struct{ atomic.Value }

func (l *latestToken) Check(c server.ClientAuthentication) bool {
	return c.GetOpts().Password == natstest.Password || c.GetOpts().Token == l.Load()
}

func TestTokenIsRenewed(t *testing.T) {
	t.Parallel()
	var token latestToken
	token.Store("made-up-1")
	b := broker{natstest.New(t, func(o *server.Options) { o.CustomClientAuthentication = &token })}
	b.make(t, "orders")
	b.put(t, "orders", numbered(1, 1)...)
	cfg := b.config(t, "stream=orders", &inbox.Credentials{OAuth2: &inbox.OAuth2Credential{}})
	cfg.Token = func(context.Context) (string, error) { return token.Load().(string), nil }
	r, err := nats.Driver{}.Reader(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	wantOrder(t, r, 0, 1)
	token.Store("made-up-2")
	b.Stop(t) // it ends the connection, as it does when a token expires
	b.Start(t)
	for r.Hold(t.Context()) == nil {
		continue
	}
	wantOrder(t, r, 0, 1)
}

// A cluster of nats-server 2.10 gives this answer to the retry of a message that a full stream has refused; see
// processClusteredInboundMsg in its version 2.10.22.
func TestConfirmWithoutSequence(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	conn := b.JS.Conn()
	_, err := conn.Subscribe("orders.0", func(m *client.Msg) {
		_ = m.Respond([]byte(`{"stream":"orders","seq":0,"duplicate": true}`))
	})
	if err := errors.Join(err, conn.Flush()); err != nil {
		t.Fatal(err)
	}
	err = b.writer(t, "subject=orders.0", nil).Write(t.Context(), &queue.Outgoing{Delivery: "msg_1/1"})
	if err == nil || !strings.Contains(err.Error(), "hasn't stored") {
		t.Errorf("Write = %v, want an error that says that the message isn't stored", err)
	}
}

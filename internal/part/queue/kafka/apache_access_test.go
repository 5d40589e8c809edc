//go:build system && !nokafka

package kafka_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/testing/kafkatest"
)

func says(err error, text string) bool { return err != nil && strings.Contains(err.Error(), text) }

func TestApacheLogins(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1)
	admin := loginOf(kafkatest.Admin)
	user := a.CreateUser(t)
	a.AllowTopic(t, user, kmsg.ACLOperationWrite, a.name)
	for _, tt := range []struct {
		name, host, sasl string
		credentials      *inbox.Credentials
		refusal          string
	}{
		{"PLAIN", a.SASLAddr, "", admin, ""},
		{"SCRAM-SHA-256", a.SASLAddr, "scram-sha-256", loginOf(user), ""},
		{"SCRAM-SHA-512", a.SASLAddr, "scram-sha-512", loginOf(user), ""},
		{"a user of another mechanism", a.SASLAddr, "plain", loginOf(user), "refuses the credentials"},
		{"no login", a.SASLAddr, "", nil, "other credentials"},
		{"a mechanism that is off", a.SASLAddr, "", &inbox.Credentials{Bearer: kafkatest.Password}, "sasl="},
		{"a port without SASL", a.Addr, "", admin, "expects no login"},
	} {
		w := openWriter(t, config(t, "kafka://"+tt.host+"?topic="+a.name+"&sasl="+tt.sasl, tt.credentials))
		switch err := w.Write(patient(t), &queue.Outgoing{}); {
		case says(err, kafkatest.Password):
			t.Errorf("%s: the error has the secret: %v", tt.name, err)
		case tt.refusal == "" && err != nil:
			t.Errorf("%s: Write = %v, want nil", tt.name, err)
		case tt.refusal != "" && !(errors.Is(err, queue.ErrNotSent) && says(err, tt.refusal)):
			t.Errorf("%s: Write = %v, want ErrNotSent with %q", tt.name, err, tt.refusal)
		}
	}
}

// A reader names each permission that it lacks, and continues when it gets them.
func TestApachePermissionsToRead(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1)
	want := a.fill(t, "", 3)
	user := a.CreateUser(t)
	group := kafkatest.Name("group")
	r := open(t, a.as(t, user, "&group="+group))
	refused := func(what string) {
		t.Helper()
		var err error
		for ctx := patient(t); !says(err, "AUTHORIZATION_FAILED") && ctx.Err() == nil; {
			_, err = r.Next(ctx, 1)
		}
		if !says(err, what) || !says(err, user) {
			t.Errorf("Next = %v, want an error that names %s and %s", err, user, what)
		}
	}
	refused(a.name)
	a.AllowTopic(t, user, kmsg.ACLOperationRead, a.name)
	refused(group)
	a.AllowGroup(t, user, group)
	expect(t, r, want...)
}

// Kafka gives no producer id to a user who may write to no topic, and the client never asks again.
func TestApachePermissionsToWrite(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1, "max.message.bytes=3000000")
	user := a.CreateUser(t)
	a.AllowTopic(t, user, kmsg.ACLOperationRead, a.name)
	w := openWriter(t, a.as(t, user, ""))
	for _, err := range []error{w.Write(patient(t), &queue.Outgoing{}), w.Check(patient(t))} {
		if !errors.Is(err, queue.ErrNotSent) || !says(err, a.name) {
			t.Errorf("Write or Check = %v without the permission Write, want ErrNotSent with the topic's name", err)
		}
	}
	a.AllowTopic(t, user, kmsg.ACLOperationWrite, a.name)
	if err := w.Check(patient(t)); err != nil {
		t.Errorf("Check = %v with the permission Write", err)
	}
	write(t, w, &queue.Outgoing{})

	large := &queue.Outgoing{Body: make([]byte, 2_000_000)}
	if err := w.Write(patient(t), large); !errors.Is(err, queue.ErrRefused) {
		t.Errorf("Write = %v for 2 MB without the permission DescribeConfigs, want ErrRefused", err)
	}
	a.AllowTopic(t, user, kmsg.ACLOperationDescribeConfigs, a.name)
	write(t, w, large)
}

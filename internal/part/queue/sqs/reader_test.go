//go:build system

package sqs_test

import (
	"bytes"
	"context"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/sqs"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

// next repeats Next while a busy server doesn't answer in time.
func next(t testing.TB, r queue.Reader) ([]inbox.QueueMessage, error) {
	for {
		if batch, err := r.Next(t.Context(), 256); !says(err, "doesn't answer") {
			return batch, err
		}
	}
}

// TestUnsettledStayHidden: while a commit hangs, nobody calls the reader. Close then gives the message back.
func TestUnsettledStayHidden(t *testing.T) {
	onEachServer(t, func(t *testing.T, s *sqstest.Server) {
		front := s.Front(t)
		name := s.NewQueue(t, "orders")
		extended := make(chan struct{}, 100)
		front.Set(func(_ http.ResponseWriter, c sqstest.Call) bool {
			if c.Action == "ChangeMessageVisibilityBatch" {
				extended <- struct{}{}
			}
			return false
		})
		s.Put(t, name, sqstest.Message{Body: "first"})
		r := newReader(t, front.Endpoint, name)
		_, err := next(t, r)
		must(t, err)
		receives := len(front.Calls("Receive"))
		s.Put(t, name, sqstest.Message{Body: "second"})
		for range 1 + 5 { // the check of the right, and then longer than the receive has hidden it
			<-extended
		}
		if batch, err := next(t, r); err != nil || len(batch) != 1 || len(front.Calls("Receive")) != receives {
			t.Errorf("Next = %v, %v; want the first message again, without a receive", batch, err)
		}
		if got := s.Drain(t, name); len(got) != 1 || got[0].Body != "second" {
			t.Fatalf("another consumer gets %v, want only the second message", got)
		}
		r.Close()
		calls := front.Calls("Change")
		if last := calls[len(calls)-1].Body; !bytes.Contains(last, []byte(`"VisibilityTimeout":0`)) {
			t.Errorf("Close has sent %s, want the message to become visible at once", last)
		}
		if batch, err := next(t, newReader(t, s.Endpoint, name)); err != nil || string(batch[0].Body) != "first" {
			t.Errorf("after Close, another reader gets %v, %v; want the first message", batch, err)
		}
	})
}

func TestMissingRightsOfAReader(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	front := s.Front(t)
	name := s.NewQueue(t, "orders.fifo")
	s.Put(t, name, sqstest.Message{Body: "first", Group: "a"})
	r := newReader(t, front.Endpoint, name)
	for _, right := range []string{"GetQueueAttributes", "ChangeMessageVisibility", "ReceiveMessage"} {
		front.Refuse(right, http.StatusForbidden, "AccessDenied")
		if _, err := next(t, r); !says(err, "sqs:"+right) {
			t.Errorf("Next = %v, want the right %s", err, right)
		}
	}
	front.Refuse("Delete", http.StatusForbidden, "AccessDenied")
	_, err := next(t, r)
	must(t, err)
	receives := front.Calls("Receive")
	if !bytes.Equal(receives[0].Body, receives[1].Body) || !bytes.Contains(receives[0].Body, []byte("AttemptId")) {
		t.Errorf("a failed receive was %s, and its repeat %s; want the same id", receives[0].Body, receives[1].Body)
	}
	errSettle := r.Settle(t.Context())
	_, err = next(t, r)
	if !says(errSettle, "sqs:DeleteMessage") || !says(err, "sqs:DeleteMessage") {
		t.Errorf("Settle = %v and Next = %v, want the right from both", errSettle, err)
	}
	front.Set(nil)
	s.Put(t, name, sqstest.Message{Body: "second", Group: "a"})
	if batch, err := next(t, r); err != nil || len(batch) != 1 || string(batch[0].Body) != "second" {
		t.Errorf("with the right, Next = %v, %v; want only the second message", batch, err)
	}
}

// TestPollOutlivesNext: SQS would give a message to an abandoned poll, and hide it.
func TestPollOutlivesNext(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	front := s.Front(t)
	name := s.NewQueue(t, "orders")
	put := make(chan struct{})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	front.Set(func(_ http.ResponseWriter, c sqstest.Call) bool {
		if c.Action == "ReceiveMessage" {
			cancel()
			<-put
		}
		return false
	})
	r := newReader(t, front.Endpoint, name)
	for ctx.Err() == nil {
		_, _ = r.Next(ctx, 1)
	}
	s.Put(t, name, sqstest.Message{Body: "late"})
	close(put)
	if batch, err := next(t, r); err != nil || len(batch) != 1 || len(front.Calls("Receive")) != 1 {
		t.Errorf("Next = %v, %v after %d polls; want the message from the first", batch, err, len(front.Calls("Receive")))
	}
}

func TestWarnsOfFewReceives(t *testing.T) {
	onEachServer(t, func(t *testing.T, s *sqstest.Server) {
		for limit, warns := range map[int]bool{2: true, 10: false} {
			var log bytes.Buffer
			name := s.NewQueue(t, "orders", sqstest.DeadLetters(s.NewQueue(t, "dead"), limit))
			s.Put(t, name, sqstest.Message{Body: "{}"})
			cfg := config(t, sqstest.URL(s.Endpoint, name), sqstest.Keys())
			cfg.Logger = zerolog.New(&log)
			r, err := sqs.Driver{}.Reader(cfg)
			must(t, err)
			_, err = next(t, r)
			r.Close()
			if err != nil || strings.Contains(log.String(), "maxReceiveCount") != warns {
				t.Errorf("with the limit %d, Next = %v, and the log is %q", limit, err, &log)
			}
		}
	})
}

// TestEachGroupKeepsItsOrder leaves out moto, which notes the blocked groups only at the start of a poll. It so divides
// a group among concurrent polls, which SQS doesn't.
//
// It runs alone. Beside TestContract's interruptions, the server can be so slow that receipts expire.
func TestEachGroupKeepsItsOrder(t *testing.T) {
	s := sqstest.ElasticMQ(t)
	const groups, total = 20, 300
	name := s.NewQueue(t, "orders.fifo")
	var put []sqstest.Message
	for n := range total {
		put = append(put, sqstest.Message{Body: strconv.Itoa(n / groups), Group: strconv.Itoa(n % groups)})
	}
	s.Put(t, name, put...)
	r := newReader(t, s.Endpoint, name)
	seen := map[string]bool{}
	count := map[string]int{}
	for len(seen) < total {
		batch, err := next(t, r)
		must(t, err)
		for _, m := range batch {
			id := m.Header.Get(inbox.HeaderQueueID)
			key := m.Header.Get(inbox.HeaderQueueKey)
			if seen[id] {
				continue
			}
			if string(m.Body) != strconv.Itoa(count[key]) {
				t.Fatalf("message %s of the group %q came after %d others", m.Body, key, count[key])
			}
			seen[id], count[key] = true, count[key]+1
		}
		must(t, r.Settle(t.Context()))
	}
	if state, err := r.State(t.Context()); err != nil || state.Lag != 0 {
		t.Errorf("State = %+v, %v; want an empty queue", state, err)
	}
}

//go:build system

package rabbit_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

// The classes and numbers of methods, as a frame encodes them.
const (
	basicReturn         = "\x00\x3c\x00\x32"
	basicAck            = "\x00\x3c\x00\x50"
	basicNack           = "\x00\x3c\x00\x78"
	channelOpenOK       = "\x00\x14\x00\x0b"
	connectionBlocked   = "\x00\x0a\x00\x3c"
	connectionUnblocked = "\x00\x0a\x00\x3d"
)

func isMethod(frame []byte, method string) bool {
	return frame[0] == 1 && bytes.HasPrefix(frame[7:], []byte(method))
}

// editedConn replaces each frame from the server with what edit returns.
type editedConn struct {
	net.Conn
	in      *bufio.Reader
	edit    func(frame []byte) []byte
	pending bytes.Buffer
}

func (c *editedConn) Read(p []byte) (int, error) {
	for c.pending.Len() == 0 {
		header, err := c.in.Peek(7)
		if err != nil {
			return 0, err
		}
		frame := make([]byte, 8+binary.BigEndian.Uint32(header[3:]))
		if _, err := io.ReadFull(c.in, frame); err != nil {
			return 0, err
		}
		c.pending.Write(c.edit(frame))
	}
	return c.pending.Read(p)
}

// editedWriter returns a writer to the queue that a message's type names. The server's frames pass through edit.
func editedWriter(t *testing.T, s *rabbittest.Server, edit func(frame []byte) []byte) queue.Writer {
	t.Helper()
	cfg := config(t, "amqp://"+s.Addr+"/?routing_key={message_type}", password)
	cfg.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &editedConn{Conn: conn, in: bufio.NewReader(conn), edit: edit}, nil
	}
	w, err := rabbit.Driver{}.Writer(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

// startWrite writes a message in the background.
func startWrite(t *testing.T, w queue.Writer, id, queueName string) <-chan error {
	result := make(chan error, 1)
	go func() { result <- w.Write(t.Context(), &queue.Outgoing{ID: id, Type: queueName}) }()
	return result
}

// The client library discards a return that it can't hand over within 5 s, as happens if the process is frozen. It also
// discards a return that lacks its first frame, which this test uses instead of a freeze.
func TestReturnThatTheLibraryDrops(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	declare(t, s, t.Name(), nil)
	dropped := false
	w := editedWriter(t, s, func(frame []byte) []byte {
		if !dropped && isMethod(frame, basicReturn) {
			dropped = true
			return nil
		}
		return frame
	})
	for n := range 4 {
		if err := <-startWrite(t, w, fmt.Sprint("msg_", n), "nowhere"); !errors.Is(err, queue.ErrUnroutable) {
			t.Errorf("Write of unroutable message %d = %v, want ErrUnroutable", n, err)
		}
	}
	if err := <-startWrite(t, w, "msg_4", t.Name()); err != nil {
		t.Errorf("Write of a routable message = %v", err)
	}
}

// Heartbeats keep a connection open even if the server never opens its channel. The writer must connect again.
func TestChannelThatNeverOpens(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	declare(t, s, t.Name(), nil)
	var dropped atomic.Bool
	w := editedWriter(t, s, func(frame []byte) []byte {
		if isMethod(frame, channelOpenOK) && !dropped.Swap(true) {
			return nil
		}
		return frame
	})
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	m := &queue.Outgoing{ID: "msg_1", Type: t.Name()}
	if err := w.Write(ctx, m); !errors.Is(err, queue.ErrNotSent) || ctx.Err() != nil {
		t.Fatalf("Write = %v, want ErrNotSent before its context ends", err)
	}
	if err := w.Write(ctx, m); err != nil {
		t.Errorf("the next Write = %v", err)
	}
}

func TestReturnOfAnUnknownMessage(t *testing.T) {
	t.Parallel()
	w := editedWriter(t, rabbittest.Shared(t), func(frame []byte) []byte {
		return bytes.ReplaceAll(frame, []byte("msg_1"), []byte("msg_2"))
	})
	if err := <-startWrite(t, w, "msg_1", "nowhere"); err == nil {
		t.Error("Write = nil, although the server has returned a message")
	}
}

// A return doesn't say which copy of a message it belongs to. Here it is the second, while the first is unconfirmed.
func TestReturnOfARetry(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	declare(t, s, t.Name(), nil)
	var held []byte
	stored := make(chan struct{})
	w := editedWriter(t, s, func(frame []byte) []byte {
		if !isMethod(frame, basicAck) {
			return frame
		}
		if held == nil {
			held = frame
			close(stored)
			return nil
		}
		return slices.Concat(held, frame)
	})
	startWrite(t, w, "msg_1", t.Name())
	<-stored
	as(t, s, func(c *amqp.Channel) error {
		_, err := c.QueueDelete(t.Name(), false, false, false)
		return err
	})
	if err := <-startWrite(t, w, "msg_1", t.Name()); !errors.Is(err, queue.ErrUnroutable) {
		t.Errorf("Write of the retry = %v, want ErrUnroutable", err)
	}
}

// The server may refuse message 2 and then confirm 1 and 3 with one ack "up to 3". The client library reports all three
// as confirmed.
func TestAckDoesNotCoverAnEarlierNack(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	open := t.Name()
	full := t.Name() + "-full"
	declare(t, s, open, nil)
	declare(t, s, full, amqp.Table{"x-max-length": int32(0), "x-overflow": "reject-publish"})
	answered := make(chan struct{}, 3)
	acks := 0
	w := editedWriter(t, s, func(frame []byte) []byte {
		switch {
		case isMethod(frame, basicNack):
			answered <- struct{}{}
			frame[len(frame)-2] = 0 // only this message
		case isMethod(frame, basicAck):
			answered <- struct{}{}
			acks++
			if acks == 1 {
				return nil
			}
			frame[len(frame)-2] = 1 // all messages up to this one
		}
		return frame
	})
	var results []<-chan error
	for n, name := range []string{open, full, open} {
		results = append(results, startWrite(t, w, fmt.Sprint("msg_", n), name))
		<-answered
	}
	if a, b, c := <-results[0], <-results[1], <-results[2]; a != nil || b == nil || c != nil {
		t.Errorf("Write = %v, %v and %v, want an error for the second message only", a, b, c)
	}
}

func TestBlockedTwice(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	declare(t, s, t.Name(), nil)
	blocked := []byte("\x01\x00\x00\x00\x00\x00\x05" + connectionBlocked + "\x00\xce")
	unblocked := []byte("\x01\x00\x00\x00\x00\x00\x04" + connectionUnblocked + "\xce")
	w := editedWriter(t, s, func(frame []byte) []byte {
		if isMethod(frame, basicAck) {
			return slices.Concat(blocked, blocked, unblocked, frame)
		}
		return frame
	})
	for _, id := range []string{"msg_1", "msg_2"} {
		if err := <-startWrite(t, w, id, t.Name()); err != nil {
			t.Errorf("Write of %s = %v", id, err)
		}
	}
}

package rabbit

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// A session reads the server's answers from the connection's frames, so it gets each one, in the server's order. The
// notifications of amqp091-go can't be relied on:
//
//   - It drops a return, a confirm or a notice about blocking that isn't received within 5 s, as after a freeze.
//   - It reports a refused message as confirmed if a later ack for several messages spans its number.

// The methods that a session handles: the class, followed by the method's number.
const (
	connectionBlocked   = 10<<16 | 60
	connectionUnblocked = 10<<16 | 61
	basicAck            = 60<<16 | 80
	basicNack           = 60<<16 | 120
)

func (s *session) handleMethod(id uint32, arguments []byte) {
	switch id {
	case connectionBlocked, connectionUnblocked:
		s.setBlocked(id == connectionBlocked)
	case basicAck, basicNack:
		if len(arguments) > 8 { // otherwise the library ends the connection
			s.confirm(binary.BigEndian.Uint64(arguments), arguments[8]&1 != 0, id == basicAck)
		}
	}
}

var errUnknownReturn = errors.New("a message was returned that matches none of those in flight")

// markReturned records that a message was unroutable. The server still sends a positive confirm for it afterwards. A
// writer consumes nothing, so every message that it receives is a return.
func (s *session) markReturned(_ <-chan struct{}, properties []byte, _ uint64) error {
	ids := identify(properties)
	s.mu.Lock()
	defer s.mu.Unlock()
	// A return has no sequence number. If several copies of the message are in flight, it may be any of them.
	err := errUnknownReturn // ends the connection, because no later confirm could be trusted
	for _, a := range s.waiting {
		if a.ids == ids {
			a.returned = true
			err = nil
		}
	}
	return err
}

// identify returns the message-id and the webhook-id from encoded properties. The message-id alone isn't enough,
// because a producer's may be missing or repeated.
func identify(encoded []byte) (ids [2]string) {
	p := parseProperties(encoded)
	ids[0] = string(p[propMessageID])
	for name, f := range tableFields(p[propHeaders]) {
		if name == "webhook-id" {
			ids[1] = string(f.value)
		}
	}
	return ids
}

// confirm finishes the attempt with the sequence number last. With multiple, it also finishes all earlier ones.
func (s *session) confirm(last uint64, multiple, ack bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !multiple {
		s.finish(last, ack)
		return
	}
	for number := range s.waiting {
		if number <= last {
			s.finish(number, ack)
		}
	}
}

// finish gives an attempt its result. The caller must hold s.mu.
func (s *session) finish(number uint64, ack bool) {
	a := s.waiting[number]
	delete(s.waiting, number)
	switch {
	case a == nil:
	case a.returned:
		a.result <- fmt.Errorf("%w with the routing key %q", queue.ErrUnroutable, a.key)
	case !ack:
		a.result <- errors.New("the server refuses it now, as a full queue does")
	default:
		a.result <- nil
	}
}

func (s *session) isBlocked() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.blocked
}

func (s *session) setBlocked(blocked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.blocked:
		if !blocked {
			s.blocked = make(chan struct{})
		}
	default:
		if blocked {
			close(s.blocked)
		}
	}
}

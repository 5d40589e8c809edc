package queuetest

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/testing/waiting" //nolint:depguard // this package is test support too
)

// step is a part of a scenario.
type step struct {
	name string
	run  func(*scenario)
}

const (
	inFlight  = "while its acknowledgement is in flight"
	overtaken = "the queue is recreated and another reader has fetched"
)

// points are a reader's calls between a fetch and its acknowledgement, in order. Each batch is smaller than the queue,
// so the driver may have fetched messages that it hasn't returned.
var points = []step{
	{"after Next", func(s *scenario) { s.next(4) }},
	{"after Hold", (*scenario).hold},
	{"after State", (*scenario).count},
	{"after Next is repeated", func(s *scenario) { s.next(4) }},
	{"after Next for fewer", func(s *scenario) { s.next(1) }},
	{"after Settle", (*scenario).finish},
	{"after Settle and State", (*scenario).count},
	{"after the second batch", func(s *scenario) { s.next(3) }},
	{"after the second Settle", (*scenario).finish}, // a driver may wait only for its first acknowledgement
	{"after the third batch", func(s *scenario) { s.next(3) }},
	{inFlight, (*scenario).finishSlowly},
}

// interruptions are what can happen at a point. Unless it calls finish, the current batch is never stored.
var interruptions = []step{
	{"the reader is closed", (*scenario).replaceReader},
	{"the reader is killed", func(s *scenario) {
		s.link.end()
		s.replaceReader()
	}},
	{"the connection breaks", func(s *scenario) { s.link.cut() }},
	{"the connection breaks and the batch is settled", func(s *scenario) {
		s.link.cut()
		s.finish()
	}},
	{"the queue is recreated", (*scenario).recreate},
	{"the queue is recreated and the batch is settled", func(s *scenario) {
		s.recreate()
		s.finish()
	}},
	{"the queue is recreated and the reader is closed", func(s *scenario) {
		s.recreate()
		s.finish()
		s.replaceReader()
	}},
	{overtaken, func(s *scenario) {
		s.recreate()
		other := s.fetchBeside()
		s.finish()
		s.reading.Close()
		other.Close()
		s.replaceReader()
	}},
}

// Interrupt is the part of Run that tries each interruption at each point. Afterwards the queue must still deliver
// every message that isn't stored.
func Interrupt(t *testing.T, b Broker) {
	for _, interruption := range interruptions {
		t.Run(interruption.name, func(t *testing.T) {
			var running sync.WaitGroup // a broker takes many seconds to notice a killed reader
			for i, point := range points {
				if b.BareAcks && point.name == inFlight && interruption.name == overtaken {
					continue
				}
				running.Go(func() {
					b.run(t, point.name, func(f *fixture) { interrupt(f, points[:i+1], interruption) })
				})
				if !waiting.Declared() {
					running.Wait()
				}
			}
			running.Wait()
		})
	}
}

func interrupt(f *fixture, before []step, interruption step) {
	s := &scenario{fixture: f, reading: f.reader(), thaw: func() {}}
	defer func() { s.thaw() }()
	s.fill(0)

	for _, point := range before {
		point.run(s)
	}
	interruption.run(s)
	s.thaw()

	// The queue keeps its order, so a message that hasn't arrived before this one is lost.
	last := messages(999, 1)
	s.Put(s, s.name, last...)
	for !slices.Contains(s.stored, string(last[0].Body)) {
		s.next(3)
		s.finish()
	}
	for _, body := range s.published {
		if !slices.Contains(s.stored, body) {
			s.Errorf("%s was never stored, and the queue doesn't deliver it again", body)
		}
	}
}

// scenario uses a reader as the relay does, and stands in for the inbox.
type scenario struct {
	*fixture
	reading   queue.Reader
	batch     []inbox.QueueMessage // from the last Next, until it is stored
	published []string             // the bodies that the current queue has got
	stored    []string             // the bodies that the inbox has
	thaw      func()               // lets a delayed acknowledgement arrive
}

// callTime is the time that the relay gives to a call.
const callTime = 5 * time.Second

// fill creates the queue with ten messages, numbered from first.
func (s *scenario) fill(first int) {
	put := messages(first, 10)
	s.Make(s, s.name)
	s.Put(s, s.name, put...)
	s.published = sent(put)
}

// recreate replaces the queue by one that has other messages at the same positions.
func (s *scenario) recreate() {
	s.Delete(s, s.name)
	s.fill(100)
}

// next waits for a batch of up to n messages.
func (s *scenario) next(n int) {
	s.retry("Next", func() (err error) {
		ctx, cancel := context.WithTimeout(s.ctx, callTime)
		defer cancel()
		if s.batch, err = s.reading.Next(ctx, n); err != nil {
			s.count()
		}
		return err
	})
}

func (s *scenario) hold() {
	if err := s.reading.Hold(s.ctx); err != nil {
		s.Fatalf("Hold: %v", err)
	}
}

func (s *scenario) count() {
	ctx, cancel := context.WithTimeout(s.ctx, callTime)
	defer cancel()
	_, _ = s.reading.State(ctx) // it fails while the queue is missing
}

// finish stores and settles the current batch, if there is one. A delayed acknowledgement arrives first.
func (s *scenario) finish() {
	s.thaw()
	s.settleWithin(callTime)
}

// finishSlowly stores and settles the current batch, but the network delays the acknowledgement until thaw.
func (s *scenario) finishSlowly() {
	s.thaw = s.link.freeze()
	s.settleWithin(200 * time.Millisecond) // no answer can arrive
}

func (s *scenario) settleWithin(timeout time.Duration) {
	if len(s.batch) == 0 {
		return
	}
	s.stored = append(s.stored, bodies(s.batch)...)
	s.batch = nil

	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	_ = s.reading.Settle(ctx) // after an error, the messages may come again
}

// replaceReader closes the reader, and opens one on another instance.
func (s *scenario) replaceReader() {
	s.reading.Close()
	s.thaw()
	s.link = newLink()
	s.reading = s.reader()
}

// fetchBeside opens a reader that takes over while the first one is stalled. It never stores what it fetches.
func (s *scenario) fetchBeside() queue.Reader {
	s.link = newLink()
	other := s.reader()
	if _, ok := other.(queue.Balanced); !ok { // a balanced reader may have to wait for the first one
		s.read(other, 1)
	}
	return other
}

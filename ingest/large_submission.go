package ingest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// largeBytes is the size above which a submission is committed separately, so that other submissions don't wait for
// its transfer to the database.
const largeBytes = 256 << 10

// errStopping means that a shutdown interrupted a large submission. The rest is stored when the sender retries.
var errStopping = fmt.Errorf("%w: the instance is shutting down", inbox.ErrUnavailable)

// isLarge reports whether a submission is so large that it would delay other submissions in the same or the next
// batch.
func (c *committer) isLarge(s *submission) bool {
	return len(s.messages) > c.cfg.BatchRows || s.bytes > largeBytes
}

// submitLarge is submit for a large submission. It bypasses the flushers, so that other submissions don't wait for it.
//
// The commit may take longer than the sender waits, even if every message is a duplicate. So a retry of the same
// request doesn't start over. It waits for the first commit and uses its result.
func (c *committer) submitLarge(s *submission, timeout <-chan time.Time) ([]inbox.Stored, error) {
	for {
		first, again := c.large.join(s)
		if !again {
			go func() { // submitLarge or Server.follow waits for s.done
				defer close(s.done)
				s.err = c.commitParts(s)
			}()
		}

		select {
		case <-first.done:
		case <-timeout:
			c.large.keep(first)
			return nil, errCommitTimeout
		}
		c.large.forget(first)

		if !again {
			return s.stored, s.err
		}
		if first.err == nil {
			s.stored = slices.Clone(first.stored)
			for i := range s.stored {
				s.stored[i].Duplicate = true
			}
			return s.stored, nil
		}
	}
}

// largeSubmissions tracks the large submissions that are in flight, and finished ones whose senders haven't received
// the result yet.
type largeSubmissions struct {
	mu       sync.Mutex
	byHash   map[[sha256.Size]byte]*submission
	timedOut []*submission // submissions whose senders got a 503, oldest first
}

// maxTimedOut is how many timed-out submissions are remembered for their senders' retries.
const maxTimedOut = 16

// join returns the tracked submission with the same messages, and true. If there is none, it starts tracking s and
// returns s and false.
func (l *largeSubmissions) join(s *submission) (first *submission, again bool) {
	hash := sha256.New()
	for i := range s.messages {
		m := &s.messages[i]
		_, _ = fmt.Fprintf(hash, "%d %q %q %x ", m.SourceID, m.MessageID, m.MessageType, m.Headers.QueryHash())
		hash.Write(m.BodyHash[:])
	}
	key := [sha256.Size]byte(hash.Sum(nil))

	s.done = make(chan struct{})
	s.err = nil

	l.mu.Lock()
	defer l.mu.Unlock()
	first = l.byHash[key]
	if first != nil {
		close(s.done) // s itself will not be committed
		return first, true
	}

	if l.byHash == nil {
		l.byHash = make(map[[sha256.Size]byte]*submission)
	}
	l.byHash[key] = s
	return s, false
}

// keep remembers a timed-out submission for the sender's retry, unless a retry has already received its result.
func (l *largeSubmissions) keep(s *submission) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if slices.Contains(l.timedOut, s) || !slices.Contains(slices.Collect(maps.Values(l.byHash)), s) {
		return
	}

	l.timedOut = append(l.timedOut, s)
	if len(l.timedOut) > maxTimedOut {
		l.drop(l.timedOut[0])
	}
}

func (l *largeSubmissions) forget(s *submission) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.drop(s)
}

func (l *largeSubmissions) drop(s *submission) {
	maps.DeleteFunc(l.byHash, func(_ [sha256.Size]byte, known *submission) bool { return known == s })
	l.timedOut = slices.DeleteFunc(l.timedOut, func(kept *submission) bool { return kept == s })
}

// commitParts commits a submission in consecutive parts of limited size, because a statement's time grows faster than
// its number of rows. It stops at the first part that fails, which preserves the order of messages. s.stored then
// covers the earlier parts. When the sender retries, those messages are duplicates.
func (c *committer) commitParts(s *submission) error {
	s.stored = make([]inbox.Stored, 0, len(s.messages))
	for len(s.stored) < len(s.messages) {
		if c.isClosed() {
			return errStopping
		}

		part := c.nextPart(s)
		if err := c.commitPart(part); err != nil {
			return err
		}
		s.stored = append(s.stored, part.stored...)
	}
	return nil
}

// nextPart returns the next messages that are not stored yet, up to the limits of a batch.
func (c *committer) nextPart(s *submission) *submission {
	rest := s.messages[len(s.stored):]
	n := 1
	bytes := len(rest[0].Body)
	for n < min(len(rest), c.cfg.BatchRows) && bytes+len(rest[n].Body) <= c.cfg.BatchBytes {
		bytes += len(rest[n].Body)
		n++
	}
	return &submission{source: s.source, messages: rest[:n:n], version: s.version, bytes: bytes, spooled: s.spooled}
}

// commitPart commits one part as its own batch, concurrently with the flushers. Only one part of any large submission
// is in flight at a time.
func (c *committer) commitPart(part *submission) error {
	for range maxReroutes {
		part.done = make(chan struct{})
		part.err = nil
		c.largePartSlot <- struct{}{}
		c.flush(context.Background(), []*submission{part})
		<-c.largePartSlot

		if !errors.Is(part.err, errReroute) {
			return part.err
		}
		part.route(c.cfg.Snapshots.Current())
	}
	return fmt.Errorf("route a part of a request: %w", errChanging)
}

func (c *committer) isClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

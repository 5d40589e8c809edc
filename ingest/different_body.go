package ingest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// errNotCompared means that a message's id is known, but its body couldn't be compared with the stored body.
var errNotCompared = fmt.Errorf("%w: can't compare a duplicate with the stored message", inbox.ErrUnavailable)

// describeFunc returns the quarantine record for the request, outbox event or queue message that contained message i of
// a submission. end is the index after the last message that it contained. Calls have increasing values of i.
type describeFunc func(i int) (kept inbox.Quarantined, end int, err error)

// keepDifferentBodies makes sure that no data is lost when a committed submission has messages with a known id but a
// different body. If the provider's sheet says that such a message is a new one, it is stored under a new id. Otherwise
// its request, outbox event or queue message is quarantined. The caller may acknowledge the submission only after this
// has succeeded. timeout limits the wait for the additional commits, and ctx's cancellation is ignored.
func (s *Server) keepDifferentBodies(
	ctx context.Context, submitted *submission, traffic *counter, timeout <-chan time.Time, describe describeFunc,
) error {
	records, err := s.sortOutDifferent(submitted, traffic, timeout, describe)
	if err != nil {
		return err
	}
	return s.differentWriter.commit(ctx, records, timeout)
}

// sortOutDifferent is keepDifferentBodies without its last step. It returns the records that must be quarantined.
func (s *Server) sortOutDifferent(
	submitted *submission, traffic *counter, timeout <-chan time.Time, describe describeFunc,
) (records []inbox.Quarantined, _ error) {
	if found, err := submitted.hasDifferentBody(); !found {
		return nil, err
	}

	for _, onlyTypes := range []bool{false, true} { // a different body may be stored already, with another type
		if err := s.storeApart(submitted, onlyTypes, traffic, timeout); err != nil {
			return nil, err
		}
	}
	if found, err := submitted.hasDifferentBody(); !found {
		return nil, err
	}

	for i := 0; i < len(submitted.stored); {
		if !submitted.stored[i].DifferentBody {
			i++
			continue
		}

		kept, end, err := describe(i)
		if err != nil {
			return nil, err
		}
		for ; i < end; i++ {
			if row := &submitted.stored[i]; row.DifferentBody {
				_, difference, _ := submitted.messages[i].Separate(*row)
				kept.Differences = append(kept.Differences, difference)
			}
		}
		records = append(records, kept)
	}
	return records, nil
}

// hasDifferentBody reports whether any message has a known id but a different body. It returns false and errNotCompared
// if that is unknown for one of the messages.
func (s *submission) hasDifferentBody() (found bool, err error) {
	for i := range s.stored {
		row := &s.stored[i]
		if row.Duplicate && row.ID == 0 {
			return false, errNotCompared
		}
		found = found || row.DifferentBody
	}
	return found, nil
}

// storeApart commits messages with a different body or type again, under new ids, if that needs no operator's approval.
func (s *Server) storeApart(submitted *submission, onlyTypes bool, traffic *counter, timeout <-chan time.Time) error {
	apart := &submission{source: submitted.source, spooled: submitted.spooled}
	var places []int
	for i, row := range submitted.stored {
		if !row.DifferentBody || (onlyTypes && row.OtherType == messagetype.Same) {
			continue
		}
		if own, _, allowed := submitted.messages[i].Separate(row); allowed {
			apart.messages = append(apart.messages, own)
			places = append(places, i)
			apart.bytes += len(own.Body)
		}
	}
	if len(places) == 0 {
		return nil
	}

	apart.route(s.cfg.Snapshots.Current())
	stored, err := s.committer.submit(apart, timeout)
	if errors.Is(err, errCommitTimeout) {
		s.follow(apart, traffic, 0)
	}
	if err != nil {
		return err
	}

	for i, at := range places {
		if !stored[i].Duplicate && submitted.stored[at].OtherType == messagetype.Same {
			id := submitted.messages[at].MessageID
			s.quarantine.different.add(inbox.DifferentBodies{
				SourceID: submitted.source.ID, MessageID: id, Count: 1, Stored: stored[i].ID,
			})
		}

		// The store refuses a copy in a known API version, by reporting it as a duplicate of the first message.
		if refused := stored[i].Duplicate && stored[i].ID == submitted.stored[at].ID; !refused {
			submitted.messages[at] = apart.messages[i]
		}
		submitted.stored[at] = stored[i]
	}
	return nil
}

// maxPendingCounts limits the number of messages with buffered counts, such as while the database is unreachable.
const maxPendingCounts = 10_000

// differentCounts buffers the counts for QuarantineStore.CountDifferentBodies, so that a flood of requests doesn't
// cause a write for each request.
type differentCounts struct {
	mu     sync.Mutex
	counts map[messageKey]inbox.DifferentBodies
}

type messageKey struct {
	source    int64
	messageID string
}

func (d *differentCounts) add(n inbox.DifferentBodies) {
	d.mu.Lock()
	defer d.mu.Unlock()

	key := messageKey{n.SourceID, n.MessageID}
	before, ok := d.counts[key]
	if !ok && len(d.counts) >= maxPendingCounts {
		return
	}

	if d.counts == nil {
		d.counts = make(map[messageKey]inbox.DifferentBodies)
	}
	n.Count += before.Count
	n.Stored = max(n.Stored, before.Stored)
	d.counts[key] = n
}

// flush writes the buffered counts.
func (d *differentCounts) flush(ctx context.Context, store QuarantineStore) {
	d.mu.Lock()
	counts := d.counts
	d.counts = nil
	d.mu.Unlock()

	if len(counts) == 0 {
		return
	}

	list := make([]inbox.DifferentBodies, 0, len(counts))
	for _, n := range counts {
		list = append(list, n)
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if err := store.CountDifferentBodies(ctx, list); err != nil && !errors.Is(err, inbox.ErrRefused) {
		for _, n := range list {
			d.add(n)
		}
	}
}

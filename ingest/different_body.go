package ingest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/providers"
)

// DifferentStore is an optional extension of QuarantineStore. It stores requests that have a known message id but a
// different body. Such requests are answered with 2xx. If the QuarantineStore doesn't implement DifferentStore, they
// are not stored.
type DifferentStore interface {
	// QuarantineDifferent stores a request in the quarantine. Repeats of the same request are stored only once.
	QuarantineDifferent(ctx context.Context, q inbox.Quarantined) error
	// CountDifferentBodies records on each message how many different bodies arrived with its id and were not
	// quarantined.
	CountDifferentBodies(ctx context.Context, list []inbox.DifferentBodies) error
}

// errNotCompared means that a message's id is known, but its body couldn't be compared with the stored body.
var errNotCompared = fmt.Errorf("%w: can't compare a duplicate with the stored message", inbox.ErrUnavailable)

var errDifferentRefused = fmt.Errorf("%w: can't quarantine a request with a different body", inbox.ErrUnavailable)

// keepDifferentBodies handles a request that has a known message id but a different body. It must succeed before the
// request is answered with 2xx.
func (s *Server) keepDifferentBodies(
	r *http.Request, in *ingress, request *providers.Request, submitted *submission, timeout <-chan time.Time,
) error {
	differ, err := differences(submitted)
	if err != nil || len(differ) == 0 {
		return err
	}
	if err := s.storeApart(submitted, in.traffic, timeout); err != nil {
		return err
	}
	if differ, err = differences(submitted); err != nil || len(differ) == 0 {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), s.cfg.CommitTimeout)
	defer cancel()
	kept := describe(in, request, clientAddress(r, s.cfg.TrustedProxies), inbox.DifferentBody)
	kept.Differences, kept.Waited = differ, s.cfg.Clock().Sub(request.Now)
	return s.quarantine.keepDifferent(ctx, submitted.source, &kept)
}

// differences returns the messages whose bodies differ from the stored messages with the same ids.
func differences(submitted *submission) (differ []inbox.Difference, err error) {
	for i := range submitted.stored {
		switch row := &submitted.stored[i]; {
		case row.Duplicate && row.ID == 0:
			return nil, errNotCompared
		case row.DifferentBody:
			differ = append(differ, submitted.messages[i].Differs(row.ID))
		}
	}
	return differ, nil
}

// storeApart commits messages with a different body again, under new ids. It does so only if the provider's sheet says
// that a different body is a different message.
func (s *Server) storeApart(submitted *submission, traffic *counter, timeout <-chan time.Time) error {
	apart := &submission{source: submitted.source}
	var places []int
	for i, row := range submitted.stored {
		if m := &submitted.messages[i]; row.DifferentBody && m.OwnMessage {
			apart.messages, places = append(apart.messages, m.Apart(row.ID)), append(places, i)
			apart.bytes += len(m.Body)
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
		if !stored[i].Duplicate {
			id := submitted.messages[at].MessageID
			s.quarantine.different.add(inbox.DifferentBodies{
				SourceID: submitted.source.ID, MessageID: id, Count: 1, Stored: stored[i].ID,
			})
		}
		submitted.messages[at], submitted.stored[at] = apart.messages[i], stored[i]
	}
	return nil
}

// keepDifferent stores a request synchronously. A request beyond the quarantine's limits is only counted.
func (q *quarantine) keepDifferent(ctx context.Context, source *inbox.Source, kept *inbox.Quarantined) error {
	store, ok := q.store.(DifferentStore)
	if !ok {
		return nil
	}
	if !q.allowDifferent(source, int64(len(kept.Body)+len(kept.Headers)+len(kept.Head))) {
		for _, d := range inbox.CountDifferences(source.ID, kept.Differences) {
			q.different.add(d)
		}
		return nil
	}
	err := store.QuarantineDifferent(ctx, *kept)
	if errors.Is(err, inbox.ErrRefused) {
		return errDifferentRefused // not ErrRefused: a 422 would blame the message, which is valid
	}
	if err == nil {
		q.different.touch(source.ID)
	}
	return err
}

// allowDifferent reports whether a request with a different body is within the quarantine's limits. If it isn't, it is
// counted in the metrics.
func (q *quarantine) allowDifferent(source *inbox.Source, size int64) bool {
	if q.limits.Count == 0 {
		return false
	}
	q.mu.Lock()
	why := q.exceededLimit(sampleKey{source.ID, inbox.DifferentBody}, size)
	q.mu.Unlock()
	if why != "" {
		q.metrics.leftOut.WithLabelValues(source.Name, why).Inc()
	}
	return why == ""
}

// maxPendingCounts limits the number of messages with buffered counts, such as while the database is unreachable.
const maxPendingCounts = 10_000

// differentCounts buffers the counts for DifferentStore.CountDifferentBodies, so that a flood of requests doesn't
// cause a write for each request.
type differentCounts struct {
	mu      sync.Mutex
	counts  map[messageKey]inbox.DifferentBodies
	touched map[int64]bool // sources with new requests in the quarantine, which may need trimming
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

func (d *differentCounts) touch(source int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.touched == nil {
		d.touched = make(map[int64]bool)
	}
	d.touched[source] = true
}

// flush writes the buffered counts. It adds the sources with new requests in the quarantine to touched.
func (d *differentCounts) flush(ctx context.Context, to QuarantineStore, touched map[int64]bool) {
	d.mu.Lock()
	counts := d.counts
	d.counts = nil
	for source := range d.touched {
		touched[source] = true
	}
	d.touched = nil
	d.mu.Unlock()
	store, ok := to.(DifferentStore)
	if len(counts) == 0 || !ok {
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

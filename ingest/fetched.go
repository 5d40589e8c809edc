package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Fetched stores the events that a gap check has fetched from a provider. It routes and stores them like the messages
// of a request, but bypasses the intake and the flushers, so that requests never wait behind it. All fields except
// Failures are required.
type Fetched struct {
	Store     Store
	Snapshots Snapshots
	Committed func()    // see Config.Committed
	Failures  *Failures // see Config.Failures
}

// Accept commits complete events in order, marked as fetched from host by the given check. It returns the same errors
// as Store.Insert.
func (f *Fetched) Accept(
	ctx context.Context, source *inbox.Source, host string, check int64, events []providers.Event,
) ([]inbox.Stored, error) {
	all := &submission{source: source, messages: make([]inbox.Message, len(events))}
	for i, event := range events {
		m := newSubmission(source, event.Header, []providers.Item{*event.Item}).messages[0]
		m.Headers = m.Headers.WithListed(event.Time, event.Followers).WithFetched(host, check)
		// The webhook has other bytes than the list. Without a hash, it is a plain duplicate if it still arrives.
		m.BodyHash = [16]byte{}
		all.messages[i] = m
	}

	for range maxReroutes {
		snapshot := f.Snapshots.Current()
		all.route(snapshot)
		stored, err := f.Store.Insert(ctx, snapshot.Version, all.messages)
		if !errors.Is(err, inbox.ErrStaleSnapshot) {
			f.Failures.count(snapshot, all.messages, stored)
			if slices.ContainsFunc(stored, func(s inbox.Stored) bool { return !s.Duplicate }) {
				f.Committed()
			}
			return stored, err
		}

		if err := f.Snapshots.Refresh(ctx); err != nil {
			return nil, err
		}
	}

	return nil, fmt.Errorf("route fetched events: %w", errChanging)
}

// Request returns a quarantined request as a sheet reads it. If its head was not kept, it has the masked headers.
func (*Fetched) Request(q *inbox.Quarantined) *providers.Request {
	head := q.Head
	if head == nil {
		head = append([]byte("\r\n"), q.Headers...)
	}
	return parseRequest(head, q.Body, q.ReceivedAt)
}

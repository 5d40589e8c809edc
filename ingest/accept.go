package ingest

import (
	"context"
	"crypto/sha256"
	"net/textproto"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// Accept commits messages that didn't arrive by HTTP, such as events from a service's outbox. The messages are
// numbered in order, and share group commits with providers' requests. Accept ignores the cancellation of ctx and
// returns only when the commit has ended. So the messages of consecutive calls are stored in the order of the calls.
//
// It returns inbox.ErrRefused if the database refuses one of the messages. It returns inbox.ErrUnavailable if they may
// not be stored, in which case the caller should retry.
func (s *Server) Accept(ctx context.Context, source *inbox.Source, messages []inbox.Message) ([]inbox.Stored, error) {
	snapshot := s.cfg.Snapshots.Current()
	if snapshot.Version == 0 {
		return nil, inbox.ErrUnavailable
	}

	submitted := &submission{source: source, messages: messages}
	for i := range messages {
		m := &messages[i]
		sum := sha256.Sum256(m.Body)
		m.SourceID = source.ID
		m.BodyHash = [16]byte(sum[:16])
		m.Headers = keptHeaders(m.Headers)
		m.TypeRule = messagetype.UnknownRule
		scopeBizKey(source, m)
		submitted.bytes += len(m.Body)
	}

	traced := s.traceEvents(source, messages)
	submitted.route(snapshot)
	stored, err := s.committer.submit(submitted, nil)
	traced.end(stored, err)
	if err != nil {
		return nil, err
	}

	traffic := s.traffic.of(source.ID)
	err = s.keepDifferentBodies(ctx, submitted, traffic, nil, func(i int) (inbox.Quarantined, int, error) {
		kept, err := describeEvent(&messages[i])
		return kept, i + 1, err
	})
	if err != nil {
		return nil, err
	}

	s.count(submitted, traffic)
	return stored, nil
}

// keptHeaders removes the same headers that are removed from an HTTP request before it is stored.
func keptHeaders(headers inbox.Headers) inbox.Headers {
	kept := make(inbox.Headers, 0, len(headers))
	for name, value := range headers.All() {
		if !inbox.IsDroppedHeader(textproto.CanonicalMIMEHeaderKey(name)) {
			kept = kept.Append(name, value)
		}
	}
	return kept
}

package ingest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// errMisconfigured means that an operator must fix the source's settings.
var errMisconfigured = fmt.Errorf("%w: the source can't be used; see the log for the cause", inbox.ErrUnavailable)

// errNoQuarantine means that a message must be quarantined, but the Server has no store for that.
var errNoQuarantine = fmt.Errorf("%w: there is no quarantine", inbox.ErrUnavailable)

// queued is one message from a queue. It is wrapped as a request, so that it can be parsed like a webhook.
type queued struct {
	request  *providers.Request
	original *inbox.QueueOriginal
	messages []inbox.Message
	err      error // why the sheet refused the message
}

// Take stores a batch of messages from a queue, in order. If it returns nil, every message is committed: as a new
// message, as a duplicate, or in the quarantine, where it stays until an operator handles it. Only then may the caller
// acknowledge the batch. After an error, the caller must retry the whole batch.
func (s *Server) Take(ctx context.Context, source *inbox.Source, batch []inbox.QueueMessage) error {
	snapshot := s.cfg.Snapshots.Current()
	if snapshot.Version == 0 {
		return inbox.ErrUnavailable
	}

	in := s.ingresses(snapshot)[source.Name]
	if in == nil || in.verifier == nil || in.source.ID != source.ID { // a name may be reused after a deletion
		return errMisconfigured
	}

	ctx = context.WithoutCancel(ctx) // finish the batch, or the completed part would be repeated
	var unreadable []inbox.Quarantined
	for len(batch) > 0 {
		read := in.read(batch, s.cfg.Clock())
		readable := make([]queued, 0, len(read))
		for _, q := range read {
			switch reason := rejectionReason(q.err); {
			case q.err == nil:
				readable = append(readable, q)
			case reason == providers.KeyUnavailable:
				return fmt.Errorf("%w: %w", inbox.ErrUnavailable, q.err)
			default:
				s.traceUnreadable(in.source, q, string(reason))
				unreadable = append(unreadable, s.describeQueued(in, q, string(reason)))
			}
		}

		if err := s.commitQueued(ctx, in, readable); err != nil {
			return err
		}
		batch = batch[len(read):]
	}

	// Quarantine these last. If a commit above fails, the batch is retried, and each retry would quarantine them again.
	for _, kept := range unreadable {
		if err := s.quarantineMessage(ctx, in, kept); err != nil {
			return err
		}
	}
	return nil
}

// messagesPerGoroutine is the number of messages in a batch for which read starts one goroutine.
const messagesPerGoroutine = 32

// readBytes limits the memory of the messages that are committed together. The items decoded from a body can be much
// larger than the body.
const readBytes = 32 << 20

// read runs the source's sheet on a prefix of the batch, at least one message. It works in parallel, because the queue
// and the database are idle in the meantime. It stops early after readBytes, or after a message whose verification key
// is unavailable.
func (in *ingress) read(batch []inbox.QueueMessage, now time.Time) []queued {
	all := make([]queued, len(batch))
	path := inbox.SourcePath(in.source.Name)
	for i, m := range batch {
		all[i].request = &providers.Request{Method: http.MethodPost, Path: path, Header: m.Header, Body: m.Body, Now: now}
		all[i].original = m.Original
	}

	var (
		wg          sync.WaitGroup
		next, size  atomic.Int64 // indexes are taken in order, so the result is a prefix of the batch
		unavailable atomic.Bool
	)
	for range (len(all) + messagesPerGoroutine - 1) / messagesPerGoroutine {
		wg.Go(func() {
			for size.Load() <= readBytes && !unavailable.Load() {
				i := int(next.Add(1)) - 1
				if i >= len(all) {
					return
				}

				q := &all[i]
				items, err := in.verifier.Verify(q.request)
				q.err = err
				if err == nil {
					s := newSubmission(in.source, q.request.Header, items)
					s.keepOriginal(q.original, q.request.Body, items)
					q.messages = s.messages
					size.Add(int64(s.bytes + len(items)*(itemOverhead+len(s.messages[0].Headers))))
				} else if rejectionReason(err) == providers.KeyUnavailable {
					unavailable.Store(true)
				}
			}
		})
	}
	wg.Wait()

	return all[:min(int(next.Load()), len(all))]
}

// commitQueued commits messages together. If the database refuses one, commitQueued finds it by splitting the batch in
// halves, and quarantines it.
func (s *Server) commitQueued(ctx context.Context, in *ingress, batch []queued) error {
	if len(batch) == 0 {
		return nil
	}

	all := &submission{source: in.source, messages: make([]inbox.Message, 0, len(batch))}
	for _, q := range batch {
		all.messages = append(all.messages, q.messages...)
		for i := range q.messages {
			all.bytes += len(q.messages[i].Body)
		}
	}

	traced := s.traceQueued(in.source, batch, all.messages)
	all.route(s.cfg.Snapshots.Current())
	stored, err := s.committer.submit(all, nil)
	traced.end(stored, err)

	switch {
	case errors.Is(err, inbox.ErrRefused) && len(batch) == 1:
		return s.quarantineMessage(ctx, in, s.describeQueued(in, batch[0], refusedRow))
	case errors.Is(err, inbox.ErrRefused):
		half := len(batch) / 2
		if err := s.commitQueued(ctx, in, batch[:half]); err != nil {
			return err
		}
		return s.commitQueued(ctx, in, batch[half:])
	case err != nil:
		return err
	}

	next, end := 0, 0 // batch[:next] contains all.messages[:end]
	err = s.keepDifferentBodies(ctx, all, in.traffic, nil, func(i int) (inbox.Quarantined, int, error) {
		for ; end <= i; next++ {
			end += len(batch[next].messages)
		}
		kept := s.describeQueued(in, batch[next-1], inbox.DifferentBody)
		kept.Position = "" // the same body may arrive again at another position
		return kept, end, nil
	})
	if err != nil {
		return err
	}

	s.count(all, in.traffic)
	return nil
}

// quarantineMessage synchronously quarantines a queue message that can't be stored in the inbox. It returns nil after
// the commit.
func (s *Server) quarantineMessage(ctx context.Context, in *ingress, kept inbox.Quarantined) error {
	if s.quarantine.store == nil {
		return errNoQuarantine
	}

	ctx, cancel := context.WithTimeout(ctx, s.cfg.CommitTimeout)
	defer cancel()
	if err := s.quarantine.store.Quarantine(ctx, []inbox.Quarantined{kept}); err != nil {
		return err
	}

	in.traffic.refused.Add(1)
	s.metrics.rejected.WithLabelValues(in.source.Name, kept.RefusedFor).Inc()
	return nil
}

// describeQueued returns the quarantine record for a queue message.
func (s *Server) describeQueued(in *ingress, q queued, reason string) inbox.Quarantined {
	kept := describe(in, q.request, netip.Addr{}, reason)
	kept.Held = true
	kept.Position = q.request.Header.Get(inbox.HeaderQueuePosition)

	// The head is stored only if there is an encryption key. So the producer's original headers also go into Headers,
	// without secrets, as a fallback.
	line, headers, _ := bytes.Cut(kept.Head, []byte("\r\n"))
	kept.Head = slices.Concat(line, []byte("\r\n"), inbox.Headers(headers).WithOriginal(q.original))
	unsealed := withoutCredentials(q.original, in.signature).Without(func(name string) bool {
		return inbox.IsSecretHeader(name) || slices.ContainsFunc(q.request.Header.Values(name), in.source.HasSecretIn)
	})
	kept.Headers = kept.Headers.WithOriginal(unsealed)

	kept.Method = "" // a queue message has no HTTP method
	return kept
}

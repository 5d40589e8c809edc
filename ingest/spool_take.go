package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// taken is a spooled request on its way to the database.
type taken struct {
	*submission
	request *spool.Request
	in      *ingress
}

// takeSpooled implements spool.Take. It commits one batch after the other, and bypasses the flushers, which may commit
// their batches in any order.
func (s *Server) takeSpooled(ctx context.Context, requests []*spool.Request) error {
	if err := s.cfg.Snapshots.Refresh(ctx); err != nil {
		return err
	}
	snapshot := s.cfg.Snapshots.Current()

	var all []taken
	for _, r := range requests {
		in := s.ingresses(snapshot)[r.Source]
		if r.Disabled != "" {
			if err := s.quarantineSpooled(ctx, r, in); err != nil {
				return err
			}
			continue
		}

		r.Held = whyHeld(r, in, s.cfg.Clock())
		if r.Held == "" {
			all = append(all, taken{spooledSubmission(r, in, s.cfg.Clock()), r, in})
			all[len(all)-1].route(snapshot)
		}
	}

	for len(all) > 0 {
		batch := s.nextSpooled(all)
		if err := s.commitSpooled(ctx, batch); err != nil {
			return err
		}
		all = all[len(batch):]
	}
	return nil
}

// whyHeld returns why a request must wait for an operator, or "". in is the source that now has its name.
func whyHeld(r *spool.Request, in *ingress, now time.Time) spool.Reason {
	if in == nil || !in.source.TakesRequests() {
		return spool.SourceDeleted
	}
	nameWasReused := in.source.ID != r.SourceID
	if nameWasReused && !r.Accepted {
		return spool.SourceDeleted
	}
	if in.source.SecretFault != "" && in.source.UpdatedAt.Equal(r.SourceUpdatedAt) {
		return "" // this instance can't read the secrets, but nobody has changed them
	}

	var current []spool.Secret
	for i := range in.source.Secrets {
		current = append(current, signingSecret(in.source, i))
	}
	for _, key := range in.source.AccessKeys {
		current = append(current, accessSecret(key))
	}

	for _, passed := range r.Secrets {
		inForce := slices.ContainsFunc(current, func(c spool.Secret) bool { return c.Hash == passed.Hash })
		expiredSince := r.ArrivedAt.Before(passed.NotAfter) && !passed.NotAfter.After(now.Add(time.Second))
		if !inForce && !expiredSince && !r.Accepted {
			return spool.SecretRemoved
		}
	}
	return ""
}

// spooledSubmission returns the messages of a spooled request, with its time of arrival. If the source's retention
// would end them soon, they get the current time instead: their day may already be archived.
func spooledSubmission(r *spool.Request, in *ingress, now time.Time) *submission {
	s := &submission{source: in.source, messages: slices.Clone(r.Messages), spooled: true}
	receivedAt := r.ArrivedAt
	if days := in.source.Retention.MessageDays; days > 0 && now.Add(time.Hour).After(receivedAt.AddDate(0, 0, days)) {
		receivedAt = now
	}

	for i := range s.messages {
		m := &s.messages[i]
		m.SourceID = in.source.ID
		m.ReceivedAt = receivedAt
		m.Headers = m.Headers.WithSpooled(now.Sub(r.ArrivedAt))
		if r.Whole {
			m.Body = r.Body
		}
		if in.verifier != nil {
			m.Compared = in.verifier.Compared(!r.Whole)
			m.TypeRule = spooledTypeRule(m, in.verifier.TypeRule(!r.Whole))
			m.ItemTypes = in.verifier.ItemTypes(m) // an earlier release spools none
		} else {
			m.TypeRule = cmp.Or(m.TypeRule, messagetype.UnknownRule)
		}
		s.bytes += len(m.Body)
	}
	return s
}

// spooledTypeRule returns the rule for a spooled message, whose type an earlier sheet or setting may have read.
func spooledTypeRule(m *inbox.Message, current *messagetype.Rule) *messagetype.Rule {
	if current == nil {
		return m.TypeRule
	}
	if current.Read(m.Headers, m.Headers.Query(), m.Body) == m.MessageType {
		return current
	}

	renamed := *current
	renamed.ID = 0
	return &renamed
}

// nextSpooled returns the requests that share the next transaction. A message that may turn out to need an id of its
// own is stored only after that transaction, so the next one with its ordering key must not be in it.
func (s *Server) nextSpooled(all []taken) []taken {
	type lane struct {
		source int64
		key    string
	}

	rows := 0
	bytes := 0
	uncertain := make(map[lane]bool)
	for n, t := range all {
		rows += len(t.messages)
		bytes += t.bytes
		follows := slices.ContainsFunc(t.messages, func(m inbox.Message) bool {
			return uncertain[lane{m.SourceID, m.OrderingKey}]
		})
		if follows || rows > s.cfg.BatchRows || bytes > s.cfg.BatchBytes {
			return all[:max(n, 1)]
		}

		for i := range t.messages {
			if m := &t.messages[i]; m.OwnMessage && isOrdered(m) {
				uncertain[lane{m.SourceID, m.OrderingKey}] = true
			}
		}
	}
	return all
}

// commitSpooled commits a batch. If the database refuses a row, it splits the batch until that request is alone, and
// holds it.
func (s *Server) commitSpooled(ctx context.Context, batch []taken) error {
	err := s.insertSpooled(ctx, batch)
	switch {
	case errors.Is(err, inbox.ErrRefused) && len(batch) == 1:
		batch[0].request.Held = spool.Refused
		return nil
	case errors.Is(err, inbox.ErrRefused):
		if err := s.commitSpooled(ctx, batch[:len(batch)/2]); err != nil {
			return err
		}
		return s.commitSpooled(ctx, batch[len(batch)/2:])
	case err != nil:
		return err
	}

	s.cfg.Committed()
	if err := s.keepSpooledDifferent(ctx, batch); err != nil {
		return err
	}
	for _, t := range batch {
		s.count(t.submission, t.in.traffic)
	}
	return nil
}

// keepSpooledDifferent is keepDifferentBodies for a batch, whose records share a commit. It holds the requests that the
// database refuses.
func (s *Server) keepSpooledDifferent(ctx context.Context, batch []taken) error {
	var (
		records   []inbox.Quarantined
		different []*spool.Request
	)
	for _, t := range batch {
		own, err := s.sortOutDifferent(t.submission, t.in.traffic, nil, func(int) (inbox.Quarantined, int, error) {
			return s.describeSpooled(t.request, t.in, inbox.DifferentBody), len(t.messages), nil
		})
		switch {
		case errors.Is(err, inbox.ErrRefused):
			t.request.Held = spool.Refused
		case err != nil:
			return err
		case len(own) > 0:
			records = append(records, own...)
			different = append(different, t.request)
		}
	}

	err := s.differentWriter.commit(ctx, records, nil)
	if !errors.Is(err, errDifferentRefused) {
		return err
	}
	for _, r := range different {
		r.Held = spool.Refused
	}
	return nil
}

// insertSpooled sets the results of the batch's submissions.
func (s *Server) insertSpooled(ctx context.Context, batch []taken) error {
	if len(batch) == 1 && s.committer.isLarge(batch[0].submission) {
		return s.committer.commitParts(batch[0].submission)
	}

	submissions := make([]*submission, len(batch))
	for i, t := range batch {
		submissions[i] = t.submission
	}

	for range maxReroutes {
		stored, err := s.committer.insert(ctx, submissions)
		if !errors.Is(err, errReroute) {
			if err == nil {
				distribute(stored, submissions)
			}
			return err
		}
		for _, t := range batch {
			t.route(s.cfg.Snapshots.Current())
		}
	}

	return fmt.Errorf("route spooled requests: %w", errChanging)
}

// describeSpooled returns the quarantine record for a spooled request.
func (s *Server) describeSpooled(r *spool.Request, in *ingress, reason string) inbox.Quarantined {
	request := parseRequest(r.Head, r.Body, r.ArrivedAt)
	client, _ := netip.ParseAddr(r.Client) // the zero address if it is unknown
	kept := describe(in, request, client, reason)
	if len(r.Messages) > 0 {
		kept.Query = maskQuery(request.RawQuery, strings.Split(r.Messages[0].Headers.Query(), "&")...)
	}
	kept.Waited = s.cfg.Clock().Sub(r.ArrivedAt)
	return kept
}

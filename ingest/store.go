package ingest

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// store stores a verified request. It returns the committed submission, or nil if the request is in the spool.
func (s *Server) store(
	w http.ResponseWriter, r *http.Request, a *arrival, snapshot *inbox.Snapshot,
) (*submission, error) {
	submitted, err := s.prepare(a, snapshot)

	spooled := false
	if _, isTest := untraced(w).(*testAnswer); s.cfg.Spool != nil && !isTest {
		spooled, err = s.commitOrSpool(r, a, submitted, err)
	} else if err == nil {
		limit := s.cfg.CommitTimeout
		if a.in.deadline > 0 {
			limit = min(limit, a.in.deadline-time.Since(a.complete))
		}
		err = s.commit(r, a, submitted, limit)
	}

	if err != nil || spooled {
		a.trace.endCommit(nil, err)
		return nil, err
	}
	a.trace.endCommit(submitted.stored, nil)
	return submitted, nil
}

// prepare creates the messages of a request, and routes them. It fails only if the intake is full.
func (s *Server) prepare(a *arrival, snapshot *inbox.Snapshot) (*submission, error) {
	submitted := a.submission()
	a.trace.startCommit(submitted.messages)
	return submitted, s.routeRequest(a, submitted, snapshot)
}

func (a *arrival) submission() *submission {
	header := withoutSecrets(withoutDropped(a.request, a.items[0].Query), a.in.source)
	return newSubmission(a.in.source, header, a.items)
}

// commit waits for at most limit. If it returns no error, every message is in the inbox, and every message with a known
// id but a different body has been handled by keepDifferentBodies.
func (s *Server) commit(r *http.Request, a *arrival, submitted *submission, limit time.Duration) error {
	timeout := time.NewTimer(limit) // a timer costs a tenth of a context with a deadline
	defer timeout.Stop()

	_, err := s.committer.submit(submitted, timeout.C)
	if errors.Is(err, errCommitTimeout) {
		if s.cfg.Spool == nil || !s.committer.withdraw(submitted) {
			s.follow(submitted, a.in.traffic, a.reserved)
			a.reserved = 0
		}
		return err
	}

	if err == nil {
		describeRequest := func(int) (inbox.Quarantined, int, error) {
			kept := describe(a.in, a.request, clientAddress(r, s.cfg.TrustedProxies), inbox.DifferentBody)
			kept.Query = maskQuery(a.request.RawQuery, strings.Split(a.items[0].Query, "&")...)
			kept.Waited = s.cfg.Clock().Sub(a.request.Now)
			return kept, len(submitted.messages), nil
		}
		err = s.keepDifferentBodies(r.Context(), submitted, a.in.traffic, timeout.C, describeRequest)
	}

	if err != nil && len(submitted.stored) > 0 {
		s.count(submitted, a.in.traffic)
	}
	return err
}

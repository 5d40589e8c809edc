package ingest

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

// maxNumbers is the maximum number of message numbers in the Inbox-Message header. Proxies reject answers with more
// than a few kilobytes of headers.
const maxNumbers = 100

// answer writes the 2xx that the provider expects. It adds the headers Inbox-Message and Inbox-Duplicate for senders
// that want to know how the request was stored.
func (s *Server) answer(w http.ResponseWriter, in *ingress, submitted *submission) {
	duplicate := s.count(submitted, in.traffic) == 0

	ids := make([]string, min(len(submitted.stored), maxNumbers))
	for i := range ids {
		ids[i] = inbox.FormatMessage(submitted.stored[i].ID)
	}

	header := w.Header()
	header.Set("Inbox-Message", strings.Join(ids, ","))
	if duplicate {
		header.Set("Inbox-Duplicate", "true")
	}

	write(w, in.verifier.Answer())
}

// answerSpooled is like answer for a request in the spool, whose messages have no numbers yet.
func (s *Server) answerSpooled(w http.ResponseWriter, a *arrival) {
	if !providers.IsUnverified(a.items[0].MessageID) { // see submission.isUnverified
		s.cfg.Tally.Take(a.in.source.ID)
	}

	w.Header().Set("Inbox-Spooled", "true")
	write(w, a.in.verifier.Answer())
}

// isUnverified reports whether the submission is an unsigned notice. Health doesn't count those as taken, because they
// are accepted even while a wrong secret makes the source refuse every webhook.
func (s *submission) isUnverified() bool {
	return len(s.messages) == 1 && providers.IsUnverified(s.messages[0].MessageID)
}

// count updates the metrics and traffic counts for a committed submission. It returns the number of messages that are
// not duplicates.
func (s *Server) count(submitted *submission, traffic *counter) (accepted int) {
	name := submitted.source.Name
	if !submitted.isUnverified() {
		s.cfg.Tally.Take(submitted.source.ID)
		traffic.accepted.Add(1)
	}
	s.cfg.Failures.count(s.cfg.Snapshots.Current(), submitted.messages, submitted.stored)

	for _, row := range submitted.stored {
		switch {
		case !row.Duplicate:
			accepted++
			if row.DupOf != 0 {
				s.metrics.sameFact.WithLabelValues(name).Inc()
			}
		case row.DifferentBody:
			s.metrics.duplicates.WithLabelValues(name, "different").Inc()
			if submitted.source.Kind() != inbox.SourceQueue { // a queue's are held, and count as unreadable
				s.cfg.Tally.Add(tally.Key{SourceID: submitted.source.ID, Kind: tally.Different}, tally.Event{Sample: row.ID})
			}
		default:
			s.metrics.duplicates.WithLabelValues(name, "same").Inc()
		}
	}

	s.metrics.accepted.WithLabelValues(name).Add(float64(accepted))
	return accepted
}

// follow waits in the background for a commit whose request has timed out. Then it counts the stored messages and
// releases the request's bytes in the intake.
func (s *Server) follow(submitted *submission, traffic *counter, reserved int64) {
	s.followed.Go(func() {
		defer s.intake.release(reserved)
		<-submitted.done
		if len(submitted.stored) > 0 {
			s.count(submitted, traffic)
		}
		submitted.messages = nil // free the bodies: largeSubmissions may keep the submission until the retry
	})
}

func write(w http.ResponseWriter, answer providers.Answer) {
	header := w.Header()
	for name, value := range answer.Headers {
		header.Set(name, value)
	}
	if answer.ContentType != "" {
		header.Set("Content-Type", answer.ContentType)
	}

	header.Set("Content-Length", strconv.Itoa(len(answer.Body)))
	w.WriteHeader(answer.Status)
	_, _ = w.Write(answer.Body)
}

// notStored answers a verified request whose messages were not stored, or may not have been.
func (s *Server) notStored(w http.ResponseWriter, r *http.Request, a *arrival, err error) {
	name := a.in.source.Name
	if !errors.Is(err, inbox.ErrRefused) {
		s.fail(w, r, a.in, reasonOf(err), err)
		return
	}

	s.rejected(w, r, a.in, refusedRow, nil)
	s.quarantineRequest(r, a.in, a.request, refusedRow)
	s.log.Warn().Str("source", name).Err(err).Func(spans.Log(traceparentOf(w))).Msg("the database refused a message")

	const why = "the message can't be stored: its id, type or a key is too long or not valid text"
	http.Error(w, why, http.StatusUnprocessableEntity)
}

// refusedRow is the refusal reason for a verified request that PostgreSQL refuses to store.
const refusedRow = "refused"

// rejectionReason returns the reason for an error from the verifier. An error that is not a refusal counts as
// providers.KeyUnavailable.
func rejectionReason(err error) providers.Reason {
	if rejected, ok := errors.AsType[*providers.RejectError](err); ok {
		return rejected.Reason
	}
	return providers.KeyUnavailable
}

// rejectionDetail returns the explanation for operators in an error from the verifier, or "" if it has none.
func rejectionDetail(err error) string {
	if rejected, ok := errors.AsType[*providers.RejectError](err); ok {
		return rejected.Detail
	}
	return ""
}

// reject quarantines and answers a request that failed verification. The answer reveals at most the general reason,
// never the expected value.
func (s *Server) reject(w http.ResponseWriter, r *http.Request, in *ingress, request *providers.Request, err error) {
	if errors.Is(err, providers.ErrBusy) {
		s.fail(w, r, in, "intake_full", err)
		return
	}

	name := in.source.Name
	reason := rejectionReason(err)
	s.quarantineRequest(r, in, request, string(reason))
	if reason == providers.KeyUnavailable {
		s.fail(w, r, in, string(reason), err)
		return
	}

	s.rejected(w, r, in, string(reason), nil)
	s.log.Info().Str("source", name).Str("reason", string(reason)).Func(spans.Log(traceparentOf(w))).
		Msg("request rejected")

	refusal := in.verifier.Refusal(reason)
	if refusal.Status == http.StatusUnauthorized {
		in.challenge(w.Header(), request)
	}
	write(w, refusal)
}

// needsConfirmation is the quarantine reason for a correctly signed request that an operator must confirm with the
// provider, such as a subscription with a confirmation URL in its body. inboxd never opens such URLs itself.
const needsConfirmation = "needs_confirmation"

var errNotKept = errors.New("the subscription needs an operator's confirmation, but the request was not quarantined")

// tooLarge answers 413, before or while the body is read. It closes the connection to avoid reading the rest of the
// body.
func (s *Server) tooLarge(w http.ResponseWriter, r *http.Request, in *ingress) {
	s.rejected(w, r, in, "too_large", nil)
	s.log.Info().Str("source", in.source.Name).Str("reason", "too_large").Int64("content_length", r.ContentLength).
		Int64("body_limit", in.bodyLimit).Func(spans.Log(traceparentOf(w))).Msg("request rejected")

	w.Header().Set("Connection", "close")
	http.Error(w, "the body is larger than "+strconv.FormatInt(in.bodyLimit, 10)+" bytes",
		http.StatusRequestEntityTooLarge)
}

// bodyFailed answers a request whose body is incomplete, is too large or didn't fit into the intake.
func (s *Server) bodyFailed(w http.ResponseWriter, r *http.Request, in *ingress, err error) {
	_, tooLarge := errors.AsType[*http.MaxBytesError](err)
	switch {
	case tooLarge:
		s.tooLarge(w, r, in)
	case errors.Is(err, errIntakeFull):
		s.fail(w, r, in, "intake_full", err)
	case errors.Is(err, errNoRoomForLarge):
		w.Header().Set("Connection", "close") // the read may have been aborted
		s.fail(w, r, in, "intake_full", err)
	case errors.Is(err, errStalled):
		w.Header().Set("Connection", "close")
		s.fail(w, r, in, bodyIncomplete, err)
	default:
		// The sender disconnected, and a partial body must not be stored.
		s.rejected(w, r, in, bodyIncomplete, nil)
		w.Header().Set("Connection", "close")
		http.Error(w, "the body is incomplete", http.StatusBadRequest)
	}
}

// bodyIncomplete is the refusal reason for a request whose body didn't arrive completely.
const bodyIncomplete = "body_incomplete"

// errRateLimited means that a source has exceeded its rate limit. The answer is 503, because some providers don't
// retry after a 429.
var errRateLimited = errors.New("the source has exceeded its rate limit")

// retryAfterSeconds is the Retry-After of a 503. It is short because an outage is usually a restart or a failover.
const retryAfterSeconds = "5"

// rejected counts a request that isn't taken. Every answer other than a success passes through here, so that health
// knows of each. in is nil for an unknown source. err is the failure on inboxd's side, if any.
func (s *Server) rejected(w http.ResponseWriter, r *http.Request, in *ingress, reason string, err error) {
	s.metrics.rejected.WithLabelValues(in.name(), reason).Inc()
	traceOf(w).refused(reason)

	if test, ok := untraced(w).(*testAnswer); ok {
		test.refusedFor = reason
	} else if in != nil {
		event := tally.Event{Reason: reason}
		if err != nil {
			event.Detail = err.Error()
		}

		hasToken := r.Method == http.MethodPost && matchesAny(in.access.tokens, chi.URLParam(r, "token"))
		kind := tally.KindOf(reason, hasToken || in.resembles(r))
		mayBeForged := errors.Is(err, errNoRoomForLarge) || errors.Is(err, providers.ErrBusy)
		if kind == tally.Unstored && mayBeForged {
			kind = tally.Unproven
		}
		s.cfg.Tally.Add(tally.Key{SourceID: in.source.ID, Kind: kind}, event)

		if kind == tally.Foreign && hasToken {
			s.cfg.Tally.Add(tally.Key{SourceID: in.source.ID, Kind: tally.Unsigned}, event)
		}
		if unkept, ok := tally.Unkept(reason); ok && kind != tally.Foreign {
			s.cfg.Tally.Add(tally.Key{SourceID: in.source.ID, Kind: unkept}, event)
		}
	}
}

// fail answers 503 for a failure on inboxd's side, so that the provider retries.
func (s *Server) fail(w http.ResponseWriter, r *http.Request, in *ingress, reason string, err error) {
	s.rejected(w, r, in, reason, err)
	s.log.Warn().Str("source", in.name()).Str("reason", reason).Err(err).Func(spans.Log(traceparentOf(w))).
		Msg("answered 503")

	w.Header().Set("Retry-After", retryAfterSeconds)
	http.Error(w, "the message may not have been stored: send it again", http.StatusServiceUnavailable)
}

func reasonOf(err error) string {
	switch {
	case errors.Is(err, spool.ErrFull):
		return "spool_full"
	case errors.Is(err, errIntakeFull):
		return "intake_full"
	case errors.Is(err, context.DeadlineExceeded):
		return "commit_timeout"
	}
	return "database_unavailable"
}

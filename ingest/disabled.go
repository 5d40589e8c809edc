package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// keepForDisabled quarantines a request to a disabled source if it is authentic. It writes no answer, so the sender
// can't tell whether it was. Forged requests aren't kept, because they would evict authentic ones.
func (s *Server) keepForDisabled(w http.ResponseWriter, r *http.Request, in *ingress) {
	_, isTest := untraced(w).(*testAnswer)
	arrivedAt := s.cfg.Clock()
	client := clientAddress(r, s.cfg.TrustedProxies)

	canQuarantine := !isTest && !s.quarantine.isOff() && in.verifier != nil
	isPostWithinLimit := r.Method == http.MethodPost && r.ContentLength <= in.bodyLimit
	if !canQuarantine || !isPostWithinLimit {
		return
	}

	if in.admitPath(r) != "" || in.access.refuses(client, r.Header) != "" {
		return
	}
	if parameter := in.verifier.TokenParameter(); parameter != "" {
		stripParameter(r.Header, r.URL.RawQuery, parameter)
	}

	body, err := s.readBody(w, r, in.bodyLimit)
	if err != nil {
		return
	}
	a := s.newArrival(r, in, body, arrivedAt)
	defer s.release(&a)
	request := a.request

	position, authentic := s.identify(&a)
	if !authentic {
		return
	}
	if in.exceedsRate() { // or this source could fill the spool, which all sources share
		s.metrics.leftOut.WithLabelValues(in.source.Name, "rate_limited").Inc()
		return
	}

	sp := s.cfg.Spool
	answerBy := time.Now().Add(cmp.Or(in.deadline, s.cfg.CommitTimeout))
	limit := time.Until(answerBy) / 3
	spoolFirst := sp != nil && (sp.DatabaseDown() || sp.MayOvertake(time.Until(answerBy)))
	limit = min(limit, time.Until(answerBy)/2)
	toSpool := func() bool {
		return sp != nil && sp.Write(&spool.Request{
			SourceID: in.source.ID, Source: in.source.Name, ArrivedAt: arrivedAt, Disabled: position,
			Head: formatHead(request), Body: body, Client: client.String(),
		}, limit) == nil
	}

	if spoolFirst && toSpool() {
		return
	}

	kept := describe(in, request, client, inbox.SourceDisabled)
	kept.Position = position
	if !s.quarantine.writeNow(in, kept, estimateSize(int64(len(body)), r.Header), limit) && !spoolFirst {
		toSpool()
	}
}

// identify verifies a request. Its retries and replays get the same position, so the quarantine keeps only the first.
func (s *Server) identify(a *arrival) (position string, authentic bool) {
	in, r := a.in, a.request
	if greeting, err := in.verifier.Handshake(r); greeting != nil || err != nil {
		return "", false
	}

	items, err := s.verify(a)
	hash := sha256.New()
	if err != nil && !hasTooManyItems(err) && !isNoRoom(err) { // the items of an authentic batch are left unread
		if reason := rejectionReason(err); reason != providers.MalformedBody && reason != providers.NoMessageID {
			return "", false
		}
		hash.Write(formatHead(r)) // other settings may find an id there
	}

	for _, item := range items {
		_, _ = fmt.Fprintf(hash, "%q %q %q ", item.MessageID, item.MessageType, item.QueryHash)
	}
	_, _ = fmt.Fprintf(hash, "%q %s", verifiedBy(in.source, items), r.Body) // a retry may outlast the first try's secret
	return hex.EncodeToString(hash.Sum(nil)), true
}

// writeNow buffers an authentic request without sampling, and reports whether it was written within limit. Waiting
// keeps the order of a sender's requests across instances. If the write fails, the request stays in the buffer.
func (q *quarantine) writeNow(in *ingress, kept inbox.Quarantined, size int64, limit time.Duration) bool {
	q.mu.Lock()
	why := ""
	written := make(chan bool, 1)
	switch {
	case size > q.limits.Bytes:
		why = "too_large"
	case q.bytes+size > 2*queueBytes: // forged requests can fill only half of this
		why = "queue_full"
	default:
		q.waiting = append(q.waiting, kept)
		q.waiters = append(q.waiters, written)
		q.weight += size
		q.bytes += size
	}
	q.mu.Unlock()

	if why != "" {
		q.metrics.leftOut.WithLabelValues(in.source.Name, why).Inc()
		return false
	}

	select {
	case q.wake <- struct{}{}:
	default:
	}

	select {
	case ok := <-written:
		return ok
	case <-time.After(limit):
		return false
	}
}

// quarantineSpooled stores a request that keepForDisabled has spooled. It drops that of a deleted source, which nobody
// could accept.
func (s *Server) quarantineSpooled(ctx context.Context, r *spool.Request, in *ingress) error {
	if s.quarantine.isOff() || in == nil || in.source.ID != r.SourceID {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, s.cfg.CommitTimeout)
	defer cancel()
	defer s.quarantine.noteWritten(in.source.ID)

	kept := s.describeSpooled(r, in, inbox.SourceDisabled)
	kept.Position = r.Disabled
	return s.quarantine.store.Quarantine(ctx, []inbox.Quarantined{kept})
}

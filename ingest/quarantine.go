package ingest

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/time/rate"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/providers"
)

// QuarantineStore stores refused requests, and requests that have a known message id but a different body.
type QuarantineStore interface {
	// Quarantine stores requests. It may be retried after any error except inbox.ErrRefused.
	Quarantine(ctx context.Context, batch []inbox.Quarantined) error
	// QuarantineDifferent stores requests with different bodies. Repeats of the same request are stored only once.
	QuarantineDifferent(ctx context.Context, batch ...inbox.Quarantined) error
	// CountDifferentBodies records on each message how many different bodies with its id became separate messages.
	CountDifferentBodies(ctx context.Context, list []inbox.DifferentBodies) error
	// TrimQuarantine enforces the count and size limits for the given sources, and removes all expired requests.
	TrimQuarantine(ctx context.Context, sources []int64, limits inbox.QuarantineLimits) error
}

// Limits of the quarantine writer. Anyone can send forged requests, so these limits bound the cost of a flood.
const (
	sampleBurst    = 100      // requests per source and reason that are stored before sampling starts
	sampleRate     = 5        // requests per second that are stored after the burst
	sampleBytes    = 16 << 10 // a request counts once more for each multiple of this size
	queueBytes     = 16 << 20 // maximum size of the write buffer, also while the database is unreachable
	storeInterval  = time.Second
	trimInterval   = 10 * time.Second // between trims while new requests arrive
	expireInterval = time.Minute      // between trims otherwise, to remove expired requests
	storeTimeout   = 5 * time.Second  // time limit of one statement
)

// quarantine stores refused requests asynchronously. HTTP handlers only append to a bounded buffer, and one goroutine
// writes the buffer to the database periodically.
type quarantine struct {
	store   QuarantineStore
	limits  inbox.QuarantineLimits
	metrics *metrics
	log     zerolog.Logger
	clock   func() time.Time // Config.Clock, which also sets the requests' arrival times
	wake    chan struct{}    // starts the next write early

	mu       sync.Mutex // guards samplers, written, waiting, waiters and the two sizes
	samplers map[sampleKey]*rate.Limiter
	written  []int64 // sources with requests that have bypassed the buffer, and may need trimming
	waiting  []inbox.Quarantined
	waiters  []chan<- bool // each learns whether the next write has succeeded
	weight   int64         // estimated size of waiting
	bytes    int64         // estimated size of waiting, of the batch in flight and of reservations

	different differentCounts
}

type sampleKey struct {
	source int64
	reason string
}

func (q *quarantine) isOff() bool { return q.store == nil || q.limits.Count == 0 }

// add buffers a refused request unless a limit is exceeded, and reports whether it did. It blocks only at the
// request's gate.
func (q *quarantine) add(in *ingress, request *providers.Request, client netip.Addr, reason string) bool {
	if !q.reserve(in, reason, int64(len(request.Body)), request.Header) {
		return false
	}
	q.put(in, request, client, reason)
	return true
}

// addAndWait is like add, but reports whether the request was written within limit.
func (q *quarantine) addAndWait(
	in *ingress, request *providers.Request, client netip.Addr, reason string, limit time.Duration,
) bool {
	body := int64(len(request.Body))
	if !q.reserve(in, reason, body, request.Header) {
		return false
	}

	q.unreserve(body, request.Header) // writeNow makes its own reservation
	return q.writeNow(in, describe(in, request, client, reason), estimateSize(body, request.Header), limit)
}

// noteWritten makes the next trim check a source whose request has bypassed the buffer.
func (q *quarantine) noteWritten(source int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !slices.Contains(q.written, source) {
		q.written = append(q.written, source)
	}
}

// reserve reports whether a request with the given body size will be stored. If so, it reserves buffer space, and the
// caller must call put or unreserve.
func (q *quarantine) reserve(in *ingress, reason string, body int64, h http.Header) bool {
	if q.isOff() {
		return false
	}

	why := q.reserveBytes(sampleKey{in.source.ID, reason}, estimateSize(body, h))
	if why != "" {
		q.metrics.leftOut.WithLabelValues(in.source.Name, why).Inc()
	}
	return why == ""
}

func (q *quarantine) unreserve(body int64, h http.Header) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.bytes -= estimateSize(body, h)
}

// estimateSize estimates the memory of a buffered request. Headers count twice, because both the original and a masked
// copy are kept.
func estimateSize(body int64, h http.Header) int64 {
	size := body + 1024
	for name, values := range h {
		for _, value := range values {
			size += 2 * int64(len(name)+len(value)+len(": \r\n"))
		}
	}
	return size
}

func (q *quarantine) put(in *ingress, request *providers.Request, client netip.Addr, reason string) {
	kept := describe(in, request, client, reason)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = append(q.waiting, kept)
	q.weight += estimateSize(int64(len(request.Body)), request.Header)
}

// describe returns the quarantine record for a request.
func describe(in *ingress, request *providers.Request, client netip.Addr, reason string) inbox.Quarantined {
	kept := inbox.Quarantined{
		SourceID: in.source.ID, ReceivedAt: request.Now, RefusedFor: reason, Method: request.Method,
		Query: maskQuery(request.RawQuery), Body: request.Body,
		Head: formatHead(request),
	}

	shown := allHeaders(withoutQueryCredentials(request, in.source.Secrets)).Masked(in.signature).MaskedFor(in.source)
	kept.Headers = append(inbox.NewHeaders(inbox.Notes{Path: request.KeptPath}, nil, nil), shown...)
	if in.verifier != nil { // a spooled request may outlast its sheet
		kept.Items = in.verifier.Count(*request)
	}

	switch providers.Reason(reason) {
	case providers.MalformedBody, providers.NoMessageID, providers.TooLarge:
		// Verify again to get the error's detail. Only sampled requests get here, so the cost is small.
		_, err := in.verifier.Verify(request)
		kept.Headers = kept.Headers.WithRemarks(rejectionDetail(err))
	}

	if client.IsValid() {
		kept.Client = client.String()
	}
	return kept
}

// reserveBytes reserves buffer space for a request and returns "". If a limit is exceeded, it returns the reason
// instead.
func (q *quarantine) reserveBytes(kind sampleKey, size int64) string {
	q.mu.Lock()
	defer q.mu.Unlock()
	if why := q.exceededLimit(kind, size); why != "" {
		return why
	}
	if q.bytes+size > queueBytes {
		return "queue_full"
	}
	q.bytes += size
	return ""
}

// exceededLimit returns the reason why a request exceeds the size or sampling limit, or "" if it doesn't. The caller
// must lock q.mu.
func (q *quarantine) exceededLimit(kind sampleKey, size int64) string {
	sampler := q.samplers[kind]
	if sampler == nil {
		sampler = rate.NewLimiter(sampleRate, sampleBurst)
		q.samplers[kind] = sampler
	}

	if size > q.limits.Bytes {
		return "too_large" // trimming would evict all other requests, and then this one
	}
	if !sampler.AllowN(time.Now(), int(min(1+size/sampleBytes, sampleBurst))) {
		return "sampled"
	}
	return ""
}

// run writes the buffer and trims the quarantine periodically. When ctx is done, it tries to write the buffer one last
// time.
func (q *quarantine) run(ctx context.Context) {
	if q.store == nil {
		return
	}
	ticker := time.NewTicker(storeInterval)
	defer ticker.Stop()

	touched := make(map[int64]bool)
	trimmed := time.Time{}
	wake := q.wake
	for done := false; !done; {
		select {
		case <-ctx.Done():
			done = true
		case <-ticker.C:
		case <-wake:
		}

		wake = q.wake
		if !q.flush(context.WithoutCancel(ctx), touched) {
			wake = nil // don't send the whole buffer again for each request
		}
		q.different.flush(context.WithoutCancel(ctx), q.store)

		since := time.Since(trimmed)
		trimIsDue := since >= expireInterval || (len(touched) > 0 && since >= trimInterval)
		if !done && trimIsDue {
			trimmed = time.Now()
			q.trim(ctx, touched)
		}
	}
}

// flush writes the buffered requests and adds their sources to touched. If the database is unavailable, the requests
// stay in the buffer. It reports whether it succeeded.
func (q *quarantine) flush(ctx context.Context, touched map[int64]bool) bool {
	q.mu.Lock()
	batch, weight, waiters := q.waiting, q.weight, q.waiters
	q.waiting = nil
	q.weight = 0
	q.waiters = nil
	for _, source := range q.written {
		touched[source] = true
	}
	q.written = nil
	q.mu.Unlock()

	if len(batch) == 0 {
		return true
	}

	now := q.clock()
	for i := range batch {
		batch[i].Waited = now.Sub(batch[i].ReceivedAt)
	}

	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	err := q.store.Quarantine(ctx, batch)
	for _, written := range waiters {
		written <- err == nil
	}

	q.mu.Lock()
	defer q.mu.Unlock()
	if err != nil && !errors.Is(err, inbox.ErrRefused) {
		q.waiting = append(batch, q.waiting...)
		q.weight += weight
		return false
	}

	q.bytes -= weight
	for i := range batch {
		touched[batch[i].SourceID] = true
	}
	if err != nil {
		q.log.Error().Err(err).Int("requests", len(batch)).Msg("can't store refused requests in the quarantine")
	}
	return err == nil
}

// trim removes the stored requests that exceed the limits. After an error, the next call tries the same sources again.
func (q *quarantine) trim(ctx context.Context, touched map[int64]bool) {
	sources := make([]int64, 0, len(touched))
	for id := range touched {
		sources = append(sources, id)
	}

	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	err := q.store.TrimQuarantine(ctx, sources, q.limits)
	periodic.Record(ctx, "quarantine_trim", err)
	if err == nil {
		clear(touched)
	}
}

// formatHead serializes a request's path and query as one line, followed by its headers. The kept path follows the
// path after a space: the source may have other settings when the head is read.
func formatHead(r *providers.Request) []byte {
	paths := strings.TrimSuffix(r.Path+" "+r.KeptPath, " ")
	return slices.Concat([]byte(paths+"?"+r.RawQuery+"\r\n"), allHeaders(r.Header))
}

func allHeaders(h http.Header) inbox.Headers {
	return inbox.NewHeaders(inbox.Notes{}, h, func(string) bool { return true })
}

// parseRequest returns the POST request with a head that formatHead has written.
func parseRequest(head, body []byte, arrivedAt time.Time) *providers.Request {
	r := &providers.Request{Method: http.MethodPost, Header: make(http.Header), Body: body, Now: arrivedAt}
	first, lines, _ := bytes.Cut(head, []byte("\r\n"))
	r.Path, r.RawQuery, _ = strings.Cut(string(first), "?")
	r.Path, r.KeptPath, _ = strings.Cut(r.Path, " ")

	for name, value := range inbox.Headers(lines).All() {
		r.Header[name] = append(r.Header[name], value)
	}
	return r
}

// maskQuery replaces the values in a query with *** and keeps the parameter names. Any value may be a token, and so
// may a part without a name. stored are the parameters that a verified request has kept, in order. They are not masked.
func maskQuery(query string, stored ...string) string {
	if query == "" {
		return ""
	}

	var parts []string
	for _, p := range inbox.ParseQuery(query) {
		switch name, _, named := strings.Cut(p.Raw, "="); {
		case len(stored) > 0 && stored[0] == p.Raw:
			parts = append(parts, p.Raw)
			stored = stored[1:]
		case named:
			parts = append(parts, name+"=***")
		default:
			parts = append(parts, "***")
		}
	}
	return strings.Join(parts, "&")
}

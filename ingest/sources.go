package ingest

import (
	"cmp"
	"errors"
	"math"
	"net/http"
	"reflect"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// compiled contains the sources of one snapshot, ready to verify requests.
type compiled struct {
	snapshot *inbox.Snapshot
	byName   map[string]*ingress
}

// ingress is one source with its compiled sheet.
type ingress struct {
	source    *inbox.Source
	verifier  *providers.Verifier // nil if the source's configuration is unusable
	fault     error               // why verifier is nil
	signature string              // the header that authenticates its requests; "" if there is none
	traffic   *counter
	bodyLimit int64
	deadline  time.Duration // time from a request's last byte to the answer; 0 means CommitTimeout
	limiter   *rate.Limiter // limits verified requests; nil means no limit
	access    access
	routing   *atomic.Int64 // bytes of the intake that its requests hold while they are routed
	turn      chan struct{} // a semaphore of the size 1; see unverifiedTurns
}

// name returns the source's name, or "" for an unknown source. Arbitrary names must not become metric labels.
func (in *ingress) name() string {
	if in == nil {
		return ""
	}
	return in.source.Name
}

// resembles reports whether a request looks like the provider's, as far as its method and headers tell.
func (in *ingress) resembles(r *http.Request) bool {
	return r.Method == http.MethodPost && (in.signature == "" || r.Header.Get(in.signature) != "")
}

// exceedsRate counts a request against the source's rate limit. Call it only after verification, so that forged
// requests can't use up the provider's allowance.
func (in *ingress) exceedsRate() bool { return in.limiter != nil && !in.limiter.Allow() }

// ingresses returns the compiled sources of a snapshot, by name. The result is cached. Concurrent requests may each
// compile a new snapshot, which is harmless because the results are the same.
func (s *Server) ingresses(snapshot *inbox.Snapshot) map[string]*ingress {
	if c := s.sources.Load(); c.snapshot == snapshot {
		return c.byName
	}

	before := s.sources.Load()
	c := &compiled{snapshot: snapshot, byName: make(map[string]*ingress, len(snapshot.Sources))}
	for _, source := range snapshot.Sources {
		if source.Kind() == inbox.SourceOutbox {
			continue // outbox events don't go through a sheet
		}

		// Compare all fields, not only UpdatedAt: the source may have been changed with psql, or a file with its secrets may
		// have changed.
		known := before.byName[source.Name]
		if known != nil && (known.source == source || reflect.DeepEqual(known.source, source)) {
			c.byName[source.Name] = known
			continue
		}

		in := &ingress{
			source: source, signature: s.cfg.SignatureHeader(source), traffic: s.traffic.of(source.ID),
			bodyLimit: source.BodyLimit, deadline: source.AnswerDeadline, limiter: newLimiter(source),
			routing: new(atomic.Int64), turn: make(chan struct{}, 1),
		}
		verifier, err := configureSafely(s.cfg.Configure, source)
		if err == nil {
			in.access, err = newAccess(source)
		}
		if err != nil {
			// The source was valid when it was saved, with another release or other sheets. The provider gets 503 and retries
			// until the source is fixed.
			s.log.Error().Str("source", source.Name).Err(err).Msg("a source can't be used")
			in.fault = err
		} else {
			in.verifier = verifier
			if in.deadline == 0 {
				in.deadline = verifier.Answer().Deadline
			}
			// A body larger than the intake could never be reserved, and would get 503 forever instead of 413.
			in.bodyLimit = min(bodyLimit(source, verifier, s.cfg.BodyLimit), s.intake.limit-1)
		}

		c.byName[source.Name] = in
	}

	s.sources.Store(c)
	return c.byName
}

// bodyLimit returns the maximum body size for the source's requests. fallback is the server's limit.
func bodyLimit(source *inbox.Source, verifier *providers.Verifier, fallback int64) int64 {
	return cmp.Or(source.BodyLimit, max(fallback, verifier.BodyLimit()))
}

// newLimiter returns the source's rate limiter, or nil if it has no rate limit.
func newLimiter(source *inbox.Source) *rate.Limiter {
	if source.RateLimit == 0 {
		return nil
	}

	burst := source.RateBurst
	if burst == 0 {
		burst = int(math.Ceil(source.RateLimit))
	}
	return rate.NewLimiter(rate.Limit(source.RateLimit), burst)
}

// configureSafely calls configure, but fails if any of the source's secrets is unavailable. With secrets missing, the
// verifier might accept unsigned requests.
func configureSafely(
	configure func(*inbox.Source) (*providers.Verifier, error), source *inbox.Source,
) (*providers.Verifier, error) {
	if source.SecretFault != "" {
		return nil, errors.New(source.SecretFault)
	}
	return configure(source)
}

package gateway

import (
	"cmp"
	"math"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// effective returns the limits that ingest and the relays apply to a source, or nil if the source can't be used.
func (g *Gateway) effective(s *inbox.Source) *api.EffectiveSourceSettings {
	server := g.cfg.Settings
	if s.Kind() == inbox.SourceOutbox {
		return &api.EffectiveSourceSettings{BodyLimit: cmp.Or(s.BodyLimit, server.BodyLimit)}
	}
	verifier, err := g.catalog.Configure(s)
	if err != nil {
		return nil // the source's secret_error has the reason
	}
	limit := cmp.Or(s.BodyLimit, max(server.BodyLimit, verifier.BodyLimit()))
	e := &api.EffectiveSourceSettings{BodyLimit: min(limit, server.IntakeBytes-1)}
	if s.TakesRequests() {
		deadline := cmp.Or(s.AnswerDeadline, verifier.Answer().Deadline, server.CommitTimeout)
		e.AnswerDeadline = new(min(deadline, server.CommitTimeout).String())
	}
	if s.RateLimit > 0 {
		e.RateBurst = new(cmp.Or(s.RateBurst, int(math.Ceil(s.RateLimit))))
	}
	return e
}

package tracing

import (
	"encoding/binary"
	"math/rand/v2"
	"strings"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"github.com/inboxd/inboxd/internal/lib/spans"
)

// sampler applies the configured sampler in a way that gives strangers no influence on the decision.
type sampler struct {
	root    sdk.Sampler // decides by the trace id
	trusted sdk.Sampler // for the children of trusted senders' spans
	own     sdk.Sampler // for the children of inboxd's spans
}

func newSampler(name string, ratio float64) sdk.Sampler {
	if name == "always_off" {
		return sdk.NeverSample()
	}
	root := sdk.TraceIDRatioBased(ratio)
	s := sampler{root: root, trusted: root, own: sdk.ParentBased(root)}
	if strings.HasPrefix(name, "parentbased_") {
		s.trusted = s.own
	}
	return s
}

func (s sampler) ShouldSample(p sdk.SamplingParameters) sdk.SamplingResult {
	parent := trace.SpanContextFromContext(p.ParentContext)
	origin := spans.OriginOf(p.ParentContext)
	switch {
	case !parent.IsValid():
		return s.root.ShouldSample(p)
	case !parent.IsRemote() || origin == spans.Stored:
		// One decision holds for all spans of a message, even if the sampler isn't parent-based.
		return s.own.ShouldSample(p)
	case origin == spans.Trusted:
		return s.trusted.ShouldSample(p)
	}
	// The stranger has chosen both the sampled flag and the trace id, so decide by a random id instead.
	binary.BigEndian.PutUint64(p.TraceID[:8], rand.Uint64())
	binary.BigEndian.PutUint64(p.TraceID[8:], rand.Uint64())
	return s.root.ShouldSample(p)
}

func (s sampler) Description() string { return "IgnoreStrangers{" + s.trusted.Description() + "}" }

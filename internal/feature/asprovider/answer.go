package asprovider

import (
	"context"
	"errors"
	"fmt"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// AnswerRules are the rules of the sources for which a request stands. A delivery has at most one.
type AnswerRules []providers.AnswerRule

// Judge returns nil if there is no rule, or if one of them takes the answer for a success.
func (rules AnswerRules) Judge(r *Request, answer []byte) (first *providers.WrongAnswer) {
	for i, rule := range rules {
		wrong := rule.Judge(&r.ResignRequest, answer)
		if wrong == nil {
			return nil
		}
		if i == 0 {
			first = wrong
		}
	}
	return first
}

func (rules AnswerRules) with(scheme providers.ResignScheme) AnswerRules {
	if scheme.Answer == nil {
		return rules
	}
	return append(rules, scheme.Answer)
}

// DeliveryRules returns the rule for the answers to a source's messages. A deleted source keeps its rule, because its
// messages can still be retried and replayed.
func (b *Builder) DeliveryRules(ctx context.Context, sourceID int64) (rules AnswerRules, err error) {
	snapshot := b.Snapshot()
	if source := snapshot.SourceByID(sourceID); source != nil || b.Backlogs == nil {
		signer, err := b.signer(snapshot, source)
		if signer == nil {
			return nil, err
		}
		return rules.with(signer.Scheme()), nil
	}
	source, err := b.Backlogs.Source(ctx, sourceID)
	if errors.Is(err, inbox.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("read the rule for the answer from a former source: %w", err)
	}
	scheme, _ := b.Sheets.ResignScheme(source) // its sheet may be gone too
	return rules.with(scheme), nil
}

// PingRules returns the rule of the source that signs the handler's ping. An unsigned ping stands for all its sources.
func (b *Builder) PingRules(h *inbox.Handler) (rules AnswerRules) {
	snapshot := b.Snapshot()
	signing := b.pingSource(snapshot, h)
	for _, source := range snapshot.Sources {
		if source == signing || (signing == nil && h.SubscribesTo(source.Name)) {
			scheme, _ := b.Sheets.ResignScheme(source)
			rules = rules.with(scheme)
		}
	}
	return rules
}

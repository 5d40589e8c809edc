package gateway

import (
	"context"
	"runtime"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/expression"
)

// operatorEvaluator evaluates what operators ask for: searches, tests, timelines, replays and erasures. It shares no
// queue and no cache with the evaluator that routes new messages, and uses at most half of the CPUs.
type operatorEvaluator struct {
	*expression.Evaluator
	slots chan struct{} // semaphore
}

// openExpressions sets up the evaluation of expressions and transforms.
func (g *Gateway) openExpressions() (err error) {
	if g.evaluator, err = expression.New(g.catalog.SignatureHeader); err != nil {
		return err
	}
	g.operatorEvaluator.slots = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))
	if g.operatorEvaluator.Evaluator, err = expression.New(g.catalog.SignatureHeader); err != nil {
		return err
	}
	if g.transformer, err = expression.NewTransformer(g.catalog.SignatureHeader); err != nil {
		return err
	}
	g.evaluator.ReadEventsWith(g.readEvent)
	g.operatorEvaluator.ReadEventsWith(g.readEvent)
	g.transformer.ReadEventsWith(g.readEvent)
	return nil
}

// Evaluate implements inbox.Expressions.
func (e operatorEvaluator) Evaluate(m *inbox.Message, source *inbox.Source, texts []string) []inbox.Answer {
	e.slots <- struct{}{}
	defer func() { <-e.slots }()
	return e.Evaluator.Evaluate(m, source, texts)
}

// operatorOutgoing builds a handler's body for an operator, within the limit of operatorEvaluator.
func (g *Gateway) operatorOutgoing(
	ctx context.Context, h *inbox.Handler, source *inbox.Source, m *inbox.Message,
) (*inbox.Message, error) {
	select {
	case g.operatorEvaluator.slots <- struct{}{}:
		defer func() { <-g.operatorEvaluator.slots }()
		return g.forwarder.Outgoing(ctx, h, source, m)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

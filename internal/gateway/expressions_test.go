package gateway

import (
	"runtime"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestOperatorsDelayNoRouting holds as many of the API's evaluations as may run. A new message of the same source is
// still routed. If it weren't, the test would never end.
func TestOperatorsDelayNoRouting(t *testing.T) {
	t.Parallel()
	g := newGateway(t, pgtest.New(t).URL)
	evaluating := make(chan struct{}, runtime.GOMAXPROCS(0))
	finish := make(chan struct{})
	held := func(*inbox.Source, string, []byte) (any, error) {
		evaluating <- struct{}{}
		<-finish
		return nil, nil
	}
	g.evaluator.ReadEventsWith(held)
	g.operatorEvaluator.ReadEventsWith(held)
	source, m := &inbox.Source{ID: 1}, &inbox.Message{Body: []byte("[1]")}
	var searches sync.WaitGroup
	defer searches.Wait()
	defer close(finish)
	for range cap(evaluating) {
		searches.Go(func() { g.apiConfig(nil, nil).Expressions.Evaluate(m, source, []string{"event == 1"}) })
	}
	for range cap(g.operatorEvaluator.slots) {
		<-evaluating
	}
	if err := g.snapshots.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	if answer := g.snapshots.Current().Expressions.Evaluate(m, source, []string{"body[0] == 1"})[0]; !answer.Yes {
		t.Errorf("Evaluate = %+v, want true", answer)
	}
}

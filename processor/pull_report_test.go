package processor

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestAWorkersFailureHasJitter: deliveries that have failed together must not all be retried together.
func TestAWorkersFailureHasJitter(t *testing.T) {
	t.Parallel()
	h := &inbox.Handler{Backoff: inbox.Backoff{Base: time.Hour, Cap: time.Hour, Jitter: 0.1}}
	for _, status := range []int{0, 500} {
		report := inbox.Report{Verdict: inbox.VerdictRetry, ResponseStatus: status}
		r := resultOf(h, report, inbox.StoredClaim{}, time.Time{})
		if r.Delay <= time.Hour || r.Delay > 66*time.Minute {
			t.Errorf("with the status %d the delay is %s, want an hour and up to a tenth more", status, r.Delay)
		}
	}
}

// reportWorld has one pulled delivery, whose message arrived an hour ago. It keeps the last recorded result.
type reportWorld struct {
	Store     // only for the methods that the test doesn't reach
	PullStore // likewise
	snapshot  *inbox.Snapshot
	event     inbox.InOrder
	recorded  inbox.Result
}

func (w *reportWorld) Current() *inbox.Snapshot { return w.snapshot }

func (w *reportWorld) Claims(
	_ context.Context, refs []inbox.ClaimRef,
) (map[inbox.DeliveryID]inbox.StoredClaim, time.Time, error) {
	now := time.Now()
	c := inbox.Claim{DeliveryID: refs[0].DeliveryID, ReceivedAt: now.Add(-time.Hour)}
	return map[inbox.DeliveryID]inbox.StoredClaim{c.DeliveryID: {Claim: c, Status: inbox.Processing}}, now, nil
}

func (w *reportWorld) MessageHeads(_ context.Context, messages pg.IDSpan) (map[int64]browse.Head, error) {
	heads := make(map[int64]browse.Head)
	for _, id := range messages.IDs {
		heads[id] = browse.Head{OrderingKey: w.event.Key, EventTime: w.event.EventTime}
	}
	return heads, nil
}

func (w *reportWorld) Record(_ context.Context, _ string, results []inbox.Result) ([]inbox.Recorded, error) {
	w.recorded = results[0]
	return make([]inbox.Recorded, len(results)), nil
}

// TestAReportFollowsTheHandlersSettings: a worker's result doesn't take the path of an attempt, which applies them too.
func TestAReportFollowsTheHandlersSettings(t *testing.T) {
	t.Parallel()
	const done, retry, park = inbox.VerdictDone, inbox.VerdictRetry, inbox.VerdictPermanent
	event := inbox.InOrder{Key: "cart 1", EventTime: time.Unix(1e9, 0)}

	for name, test := range map[string]struct {
		handler        inbox.Handler
		reported, want inbox.Verdict
		tracked        inbox.InOrder // later events are compared with it
	}{
		"--late ignore":    {inbox.Handler{Late: inbox.LateIgnore}, done, done, inbox.InOrder{}},
		"--late mark":      {inbox.Handler{Late: inbox.LateMark}, done, done, event},
		"--late hold":      {inbox.Handler{Late: inbox.LateHold}, done, done, event},
		"a failure":        {inbox.Handler{Late: inbox.LateHold}, retry, retry, inbox.InOrder{}},
		"within --max-age": {inbox.Handler{MaxAge: 24 * time.Hour}, retry, retry, inbox.InOrder{}},
		"beyond --max-age": {inbox.Handler{MaxAge: time.Minute}, retry, park, inbox.InOrder{}},
	} {
		h := &test.handler
		w := &reportWorld{snapshot: &inbox.Snapshot{Handlers: []*inbox.Handler{h}}, event: event}
		p := New(Config{
			Store: w, Pulls: w, Snapshots: w, Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
		})

		_, err := p.Report(t.Context(), h, []inbox.Report{{Verdict: test.reported}})
		if err != nil || w.recorded.Verdict != test.want || w.recorded.InOrder != test.tracked {
			t.Errorf("%s: Report = %v, and records %v with %v; want %v with %v",
				name, err, w.recorded.Verdict, w.recorded.InOrder, test.want, test.tracked)
		}
	}
}

package relay

import (
	"context"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// outboxLink is the Store of an outbox.
type outboxLink struct{ *link }

func (l outboxLink) Claim(
	ctx context.Context, _ string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	wants = slices.Clone(wants)
	claims, err := call(ctx, l.link, "outbox claim", func() (claims []inbox.Claim) {
		for _, w := range wants {
			for i, t := range l.tasks {
				if w.Free == 0 || t.track() != w.HandlerID || t.finished || !t.leaseEnd.IsZero() {
					continue
				}
				w.Free--
				t.token = token
				t.leaseEnd = time.Now().Add(w.Lease)
				id := inbox.DeliveryID{Message: int64(i + 1), Handler: w.HandlerID}
				claims = append(claims, inbox.Claim{DeliveryID: id, Token: token, MaxRetryCount: 5})
			}
		}
		return claims
	})
	return claims, time.Now(), err
}

func (l outboxLink) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	claims = slices.Clone(claims)
	return call(ctx, l.link, "outbox read", func() map[int64]*inbox.Message {
		messages := make(map[int64]*inbox.Message)
		for _, c := range claims {
			name := l.tasks[c.Message-1].name
			messages[c.Message] = &inbox.Message{ID: c.Message, MessageID: name, OrderingKey: name[:1], Body: []byte{}}
		}
		return messages
	})
}

func (l outboxLink) Record(ctx context.Context, _ string, results []inbox.Result) ([]inbox.Recorded, error) {
	results = slices.Clone(results)
	return call(ctx, l.link, "outbox record", func() []inbox.Recorded {
		recorded := make([]inbox.Recorded, len(results))
		for i, r := range results {
			t := l.tasks[r.Message-1]
			recorded[i].Stale = t.token != r.Token || t.leaseEnd.IsZero()
			if !recorded[i].Stale {
				t.leaseEnd = time.Time{}
				t.finished = r.Verdict == inbox.VerdictDone || r.Verdict == inbox.VerdictPermanent
			}
		}
		return recorded
	})
}

func (l outboxLink) Reclaim(
	ctx context.Context, _ string, _ int, _ func(int64, int) time.Duration,
) ([]inbox.Recorded, error) {
	return nil, l.do(ctx, "outbox reclaim", func() {
		for _, t := range l.tasks {
			if t.leaseEnd.Before(time.Now()) {
				t.leaseEnd = time.Time{}
			}
		}
	})
}

func (outboxLink) Admit(context.Context, time.Duration) error { return nil }
func (outboxLink) Check(context.Context) error                { return nil }

func (l outboxLink) OrderedClaimed(ctx context.Context) (bool, error) {
	isOrderedClaim := func(t *task) bool { return t.track() == inbox.OrderedTasks && !t.leaseEnd.IsZero() }
	return call(ctx, l.link, "outbox check", func() bool { return slices.ContainsFunc(l.tasks, isOrderedClaim) })
}

func (l outboxLink) Lead(ctx context.Context, owner string, lease time.Duration) (int64, error) {
	return call(ctx, l.link, "outbox lead", func() int64 {
		if l.leader != owner {
			if time.Now().Before(l.leaseEnd) {
				return 0
			}
			l.leader = owner
			l.term++
		}
		l.leaseEnd = time.Now().Add(lease)
		return l.term
	})
}

func (outboxLink) Yield(context.Context, string) error                    { return nil }
func (outboxLink) Sweep(context.Context, time.Duration, int) (int, error) { return 0, nil }
func (outboxLink) Close()                                                 {}

func (outboxLink) State(context.Context, int) (state inbox.OutboxState, _ error) { return state, nil }

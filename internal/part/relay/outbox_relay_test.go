package relay

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/processor"
)

// fakeOutbox keeps ordered tasks in memory. Tasks are claimed in order, and released tasks can be claimed again.
type fakeOutbox struct {
	States // for the refusals, which no queue of these tests has

	mu      sync.Mutex
	waiting []*inbox.Message // ID is the task's number
	claimed map[int64]*inbox.Message
	ended   map[int64]inbox.Verdict
	claims  int
	foreign bool  // another instance still has an ordered task
	lost    bool  // the next claim succeeds, but its response is lost
	endless bool  // sweeps and counts exceed their time limit
	terms   int64 // how often another instance has led in between
	sweeps  int
	counts  int
}

func (f *fakeOutbox) Claim(
	_ context.Context, _ string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var claims []inbox.Claim
	for _, w := range wants {
		for w.HandlerID == inbox.OrderedTasks && len(claims) < w.Free && len(f.waiting) > 0 {
			m := f.waiting[0]
			f.waiting = f.waiting[1:]
			f.claimed[m.ID] = m
			claims = append(claims, inbox.Claim{
				Message: m.ID, Handler: w.HandlerID, Token: token, MaxRetryCount: 5,
			})
		}
	}
	if len(claims) == 0 {
		return nil, time.Now(), nil
	}
	f.claims++
	if f.lost {
		f.lost = false
		f.foreign = true
		return nil, time.Time{}, inbox.ErrUnavailable
	}
	return claims, time.Now(), nil
}

func (f *fakeOutbox) Messages(_ context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	messages := make(map[int64]*inbox.Message)
	for _, c := range claims {
		messages[c.Message] = f.claimed[c.Message]
	}
	return messages, nil
}

func (f *fakeOutbox) Record(_ context.Context, _ string, results []inbox.Result) ([]inbox.Recorded, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range results {
		f.ended[r.Message] = r.Verdict
		if r.Verdict == inbox.VerdictRelease {
			f.waiting = append(f.waiting, f.claimed[r.Message])
		}
		delete(f.claimed, r.Message)
	}
	slices.SortFunc(f.waiting, func(a, b *inbox.Message) int { return int(a.ID - b.ID) })
	return make([]inbox.Recorded, len(results)), nil
}

// OrderedClaimed also simulates Reclaim: tasks claimed by another instance are released a minute later.
func (f *fakeOutbox) Admit(context.Context, time.Duration) error { return nil }
func (f *fakeOutbox) Check(context.Context) error                { return nil }

func (f *fakeOutbox) OrderedClaimed(context.Context) (bool, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.foreign, nil
}

func (f *fakeOutbox) expire() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.foreign = false
	for _, m := range f.claimed {
		f.waiting = append(f.waiting, m)
	}
	clear(f.claimed)
	slices.SortFunc(f.waiting, func(a, b *inbox.Message) int { return int(a.ID - b.ID) })
}

func (f *fakeOutbox) Lead(context.Context, string, time.Duration) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return 1 + f.terms, nil
}

// setForeign sets whether an ordered task has a claim that this instance doesn't know of.
func (f *fakeOutbox) setForeign(claimed bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.foreign = claimed
}

func (f *fakeOutbox) Yield(context.Context, string) error { return nil }
func (f *fakeOutbox) Close()                              {}

func (f *fakeOutbox) Sweep(ctx context.Context, _ time.Duration, _ int) (int, error) {
	f.sweeps++
	return 0, f.endlessly(ctx)
}

func (f *fakeOutbox) State(ctx context.Context, _ int) (inbox.OutboxState, error) {
	f.counts++
	return inbox.OutboxState{}, f.endlessly(ctx)
}

func (f *fakeOutbox) endlessly(ctx context.Context) error {
	if !f.endless {
		return nil
	}
	<-ctx.Done()
	return inbox.ErrUnavailable
}

func (f *fakeOutbox) Reclaim(context.Context, string, int, func(int64, int) time.Duration) ([]inbox.Recorded, error) {
	return nil, nil
}

func (f *fakeOutbox) SaveOutboxState(context.Context, int64, inbox.OutboxState) error { return nil }

func (f *fakeOutbox) SaveQueueState(context.Context, int64, inbox.QueueState) (held inbox.HeldMessages, err error) {
	return held, nil
}

// write writes events, named key and number.
func (f *fakeOutbox) write(names ...string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range names {
		id := int64(len(f.waiting) + len(f.claimed) + len(f.ended) + 1)
		f.waiting = append(f.waiting, &inbox.Message{ID: id, MessageType: name, OrderingKey: name[:1], Body: []byte{}})
	}
}

// fakeInbox stores the messages that accept allows.
type fakeInbox struct {
	mu     sync.Mutex
	stored []string
	accept func(name string) error
}

func (f *fakeInbox) Accept(_ context.Context, _ *inbox.Source, messages []inbox.Message) ([]inbox.Stored, error) {
	for _, m := range messages {
		if err := f.accept(m.MessageType); err != nil {
			return nil, err
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, m := range messages {
		f.stored = append(f.stored, m.MessageType)
	}
	return make([]inbox.Stored, len(messages)), nil
}

func (f *fakeInbox) Take(context.Context, *inbox.Source, []inbox.QueueMessage) error { return nil }

// of returns the stored messages of a key.
func (f *fakeInbox) of(key string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return strings.Join(slices.DeleteFunc(slices.Clone(f.stored), func(name string) bool { return name[:1] != key }), " ")
}

func startRelay(t *testing.T, outbox *fakeOutbox, to *fakeInbox, batch string) *Relays {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	source := &inbox.Source{
		ID: 1, Name: "orders", Provider: inbox.ProviderOutbox, Enabled: true,
		Settings: json.RawMessage(`{"batch":` + batch + `}`),
	}
	relays := New(Config{
		Open: func(context.Context, *inbox.Source) (Store, error) { return outbox, nil }, Inbox: to, States: outbox,
		Snapshots: fixed{&inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}}}, Owner: "me",
		Registerer: prometheus.NewRegistry(), Logger: zerolog.Nop(),
	})
	done := make(chan error)
	go func() { done <- relays.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return relays
}

// fixed is sources that don't change.
type fixed struct{ snapshot *inbox.Snapshot }

func (f fixed) Current() *inbox.Snapshot { return f.snapshot }

func newFakeOutbox() *fakeOutbox {
	return &fakeOutbox{claimed: make(map[int64]*inbox.Message), ended: make(map[int64]inbox.Verdict)}
}

// later advances the bubble's clock, and returns when all work that this triggered has finished.
func later(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func TestOrderedBatchesFollowEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outbox := newFakeOutbox()
		slow := make(chan struct{})
		to := &fakeInbox{accept: func(name string) error {
			if name == "a1" {
				<-slow
			}
			return nil
		}}
		outbox.write("a1", "b1", "a2", "b2")
		startRelay(t, outbox, to, "2")
		later(time.Second)
		if outbox.claims != 1 || to.of("b") != "b1" {
			t.Fatalf("%d batches were claimed and %q stored while the first was under way, want 1 and b1", outbox.claims,
				to.stored)
		}
		close(slow)
		later(time.Second)
		if to.of("a") != "a1 a2" || to.of("b") != "b1 b2" {
			t.Errorf("stored %q", to.stored)
		}
	})
}

func TestRelayLeavesOutWhatIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outbox := newFakeOutbox()
		to := &fakeInbox{accept: func(name string) error {
			if name == "a2" {
				return inbox.ErrRefused
			}
			return nil
		}}
		outbox.write("a1", "a2", "a3", "b1")
		startRelay(t, outbox, to, "10")
		later(time.Second)
		if to.of("a") != "a1 a3" || to.of("b") != "b1" || outbox.ended[2] != inbox.VerdictPermanent ||
			outbox.ended[3] != inbox.VerdictDone {
			t.Errorf("stored %q, ended as %v; want all but a2, which is parked", to.stored, outbox.ended)
		}
	})
}

// The inbox is unavailable for longer than a claim may wait for it.
func TestRelayWaitsForTheInbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outbox := newFakeOutbox()
		back := time.Now().Add(time.Minute)
		to := &fakeInbox{accept: func(string) error {
			if time.Now().Before(back) {
				return errors.Join(errors.New("away"), inbox.ErrUnavailable)
			}
			return nil
		}}
		outbox.write("a1", "a2", "a3")
		startRelay(t, outbox, to, "2")
		later(time.Minute + 2*time.Second)
		if to.of("a") != "a1 a2 a3" {
			t.Errorf("2 s after the inbox was back %q is stored, want all three in order", to.stored)
		}
		if outbox.claims > 15 {
			t.Errorf("%d claims in the meantime: the outbox is written to without need", outbox.claims)
		}
	})
}

// While an old snapshot is open, sweeps and counts scan every task relayed since then. They run rarely in that case,
// and don't delay relaying.
func TestRelayBesideAnOldSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outbox := newFakeOutbox()
		outbox.endless = true
		relays := startRelay(t, outbox, &fakeInbox{accept: func(string) error { return nil }}, "2")
		for range 5 * 60 {
			later(time.Second)
			if problems := relays.Problems(); len(problems) > 0 {
				t.Fatalf("the relay waits: %v", problems)
			}
		}
		if outbox.counts < 5 || outbox.counts > 10 || outbox.sweeps < 5 || outbox.sweeps > 10 {
			t.Errorf("counted %d times and swept %d times in five minutes, want one in 30 s", outbox.counts, outbox.sweeps)
		}
	})
}

// A claim that has failed for the relay may still be running in the database, and commit a little later.
func TestRunningClaimHoldsUpItsFollowers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outbox := newFakeOutbox()
		outbox.lost = true
		to := &fakeInbox{accept: func(string) error { return nil }}
		outbox.write("a1", "a2", "a3")
		startRelay(t, outbox, to, "2")
		later(turnEvery / 2)

		outbox.setForeign(false) // no other statement sees the claim yet
		later(processor.ClaimTimeout - turnEvery)
		outbox.setForeign(true)
		later(30 * time.Second)
		outbox.expire()
		later(2 * time.Second)
		if to.of("a") != "a1 a2 a3" {
			t.Errorf("stored %q, want all three in order", to.stored)
		}
	})
}

// Another instance has led in between, and still has an ordered task.
func TestNewTermWaitsForTheFormerLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outbox := newFakeOutbox()
		to := &fakeInbox{accept: func(string) error { return nil }}
		startRelay(t, outbox, to, "2")
		later(time.Second)

		outbox.mu.Lock()
		outbox.terms = 2
		outbox.foreign = true
		outbox.mu.Unlock()
		later(10 * time.Second)
		outbox.write("a2")
		later(10 * time.Second)
		if got := to.of("a"); got != "" {
			t.Errorf("%s has overtaken the former leader's task", got)
		}

		outbox.expire()
		later(2 * time.Second)
		if got := to.of("a"); got != "a2" {
			t.Errorf("stored %q after that claim has ended, want a2", got)
		}
	})
}

// After a refusal, a key's events are committed one by one. If one of them fails, the rest must wait for it.
func TestFailureAfterARefusalKeepsTheOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outbox := newFakeOutbox()
		back := time.Now().Add(commitTime + 2*time.Second)
		to := &fakeInbox{accept: func(name string) error {
			switch {
			case name == "a1":
				return inbox.ErrRefused
			case name == "a2" && time.Now().Before(back):
				return inbox.ErrUnavailable
			}
			return nil
		}}
		outbox.write("a1", "a2", "a3")
		startRelay(t, outbox, to, "10")
		later(time.Minute)
		if got := to.of("a"); got != "a2 a3" {
			t.Errorf("stored %q, want a2 a3", got)
		}
	})
}

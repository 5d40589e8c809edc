package health_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// board stands for the table of instances, so that the tests can use the clock of synctest.
type board struct {
	mu   sync.Mutex
	rows map[string]tally.Instance
}

func (b *board) Report(
	_ context.Context, self *tally.Instance, _ tally.Batch, _ float64,
) (all []tally.Instance, _ error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.rows[self.Name] = *self
	for _, row := range b.rows {
		all = append(all, row)
	}
	return all, nil
}

func (*board) Leave(context.Context, string) error { return nil } // as if each instance were killed

// start runs an instance that can't use the secrets of the sources that lacks returns.
func (b *board) start(ctx context.Context, name, roles string, lacks func() []int64) *health.Reporter {
	r := &health.Reporter{
		Store: b, Counter: tally.NewCounter(time.Now), Clock: time.Now, Name: name, Roles: strings.Fields(roles),
		Tasks:  periodic.NewResults(time.Now).Tasks,
		Keys:   func() []string { return nil },
		Ready:  func() bool { return true },
		Faults: func() tally.Faults { return tally.Faults{Version: 1, Sources: lacks(), Cause: "a key is missing"} },
	}
	go r.Run(ctx)
	synctest.Wait()
	return r
}

func TestOnlyAnInstanceWithABetterOneIsUnable(t *testing.T) {
	t.Parallel()
	const all = "ingest processor admin"
	for _, test := range []struct {
		name, want     string
		rolesA, rolesB string
		a, b           []int64
	}{
		{"one has a wrong key", "[a]", all, all, []int64{1, 2}, nil},
		{"both have", "[]", all, all, []int64{1, 2}, []int64{1, 2}},
		{"each lacks another", "[]", all, all, []int64{1}, []int64{2}},
		{"one lacks more", "[b]", all, all, []int64{1}, []int64{1, 2}},
		{"the able one has no console", "[]", all, "ingest", []int64{1}, nil},
		{"it doesn't need the secret", "[]", "processor", all, []int64{1}, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := &board{rows: map[string]tally.Instance{}}
			lost := new(atomic.Bool)
			lacks := func(ids []int64) func() []int64 {
				return func() []int64 { return map[bool][]int64{true: ids}[lost.Load()] }
			}
			instances := []*health.Reporter{b.start(t.Context(), "a", test.rolesA, lacks(test.a))}
			time.Sleep(2 * time.Second) // of the bubble's clock, like all times here
			instances = append(instances, b.start(t.Context(), "b", test.rolesB, lacks(test.b)))
			lost.Store(true)
			unable := []string{} // at any time, also while the reports are on their way
			for range 60 {
				time.Sleep(time.Second)
				for _, r := range instances {
					if r.Unable() != nil && !slices.Contains(unable, r.Name) {
						unable = append(unable, r.Name)
					}
				}
			}
			if fmt.Sprint(unable) != test.want {
				t.Errorf("%s: unable are %v, want %s", test.name, unable, test.want)
			}
		})
	}
}

func TestProblemsOfOtherInstances(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := &board{rows: map[string]tally.Instance{}}
		none := func() []int64 { return nil }
		running, kill := context.WithCancel(t.Context())
		asked := b.start(t.Context(), "a", "processor", none)
		other := b.start(running, "b", "processor", none)
		expect := func(want string, failing ...*health.Reporter) {
			t.Helper()
			for range 30 {
				for _, r := range []*health.Reporter{asked, other} {
					err := map[bool]error{true: errors.New("locked")}[slices.Contains(failing, r)]
					r.Note(health.TaskClaim, time.Now(), err)
				}
				time.Sleep(time.Second) // of the bubble's clock
			}
			var got []string
			for _, p := range asked.Problems(&inbox.Snapshot{}) {
				if !p.Over {
					got = append(got, p.Kind+" "+string(p.Severity))
				}
			}
			if strings.Join(got, ", ") != want {
				t.Errorf("the problems are %q, want %q", got, want)
			}
		}
		expect("")
		expect("instance_failing warning", other)
		expect("instance_failing critical, instance_failing critical", asked, other)
		expect("")
		kill()
		expect("instance_silent warning")
		b.start(t.Context(), "c", "processor", none)
		expect("")
	})
}

// quiet is a database without incidents, in which notices may be blocked.
type quiet struct {
	health.IncidentStore
	blocked atomic.Bool
}

func (*quiet) Unsettled(context.Context) ([]health.Incident, error) { return nil, nil }
func (*quiet) Tidy(context.Context) error                           { return nil }
func (*quiet) Expire(context.Context) error                         { return nil }

func (q *quiet) CanNotify(context.Context) error {
	return map[bool]error{true: inbox.ErrUnavailable}[q.blocked.Load()]
}

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestHeartbeat(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var (
			store             quiet
			beats             atomic.Int64
			follows, isBroken atomic.Bool
			failure           atomic.Value
		)
		w := health.NewWatcher(health.WatcherConfig{
			Store: &store, Leading: func() bool { return !follows.Load() }, Clock: time.Now,
			Problems: func() []health.Problem { return nil },
			Note: func(_ string, _ time.Time, err error) {
				if err != nil {
					failure.Store(err.Error())
				}
			},
		})
		heartbeat := w.Heartbeat(&http.Client{Transport: roundTrip(func(*http.Request) (*http.Response, error) {
			if isBroken.Load() {
				return nil, errors.New("no route")
			}
			beats.Add(1)
			return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
		})}, "https://heartbeat.example/secret")
		go func() { _ = w.Run(t.Context(), heartbeat) }()
		expect := func(when string, want int64, assesses bool) {
			t.Helper()
			for turn := range 48 { // the first minute is left to the state before
				if turn == 12 {
					beats.Store(0)
				}
				if assesses {
					w.Observe(nil, &tally.Counts{})
				}
				time.Sleep(5*time.Second + time.Millisecond) // of the bubble's clock
			}
			if got := beats.Load(); got != want {
				t.Errorf("%s: %d calls in three minutes, want %d", when, got, want)
			}
		}
		expect("while all works", 3, true)
		expect("without assessments", 0, false)
		store.blocked.Store(true)
		expect("while notices can't be stored", 0, true)
		store.blocked.Store(false)
		expect("after the repair", 3, true)
		follows.Store(true)
		expect("as a follower", 0, true)
		follows.Store(false)
		isBroken.Store(true)
		expect("while the service is away", 0, true)
		if failure.Load() != "no route" {
			t.Errorf("the failure is %q, want the cause without the URL", failure.Load())
		}
	})
}

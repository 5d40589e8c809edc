package delivery_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestLanes: a lane advances only when a delivery ends, is parked or is brought back. Each case starts with three
// messages of one key, and the first is claimed.
func TestLanes(t *testing.T) {
	t.Parallel()
	retry := func(t *testing.T, f *fixture, c inbox.Claim) {
		t.Helper()
		if _, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq); err != nil {
			t.Errorf("Retry = %v", err)
		}
	}
	sweep := func(t *testing.T, f *fixture, want int) {
		t.Helper()
		if n, next, err := f.SweepLanes(t.Context(), inbox.Lane{}, 100); n != want || next != (inbox.Lane{}) || err != nil {
			t.Errorf("SweepLanes = %d, %v, %v, want %d and the end", n, next, err, want)
		}
	}
	for _, test := range []struct {
		name   string
		parked inbox.WhenParked
		do     func(t *testing.T, f *fixture, c inbox.Claim)
		want   string
	}{
		{"the others wait", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, _ inbox.Claim) {
			if more := f.MustClaim(t, 10); len(more) > 0 {
				t.Errorf("claimed %d more of the key", len(more))
			}
			sweep(t, f, 0)
		}, "PROCESSING WAITING WAITING"},
		{"finish: success", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Done(c))
		}, "DONE PENDING WAITING"},
		{
			"finish: success, with the guard against late arrivals", inbox.WhenParkedBlock,
			func(t *testing.T, f *fixture, c inbox.Claim) {
				r := storetest.Done(c)
				r.InOrder = inbox.InOrder{Key: "a", EventTime: time.Now()}
				f.MustRecord(t, r)
			}, "DONE PENDING WAITING",
		},
		{"finish: a lost commit had recorded it", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Done(c))
			f.MustRecord(t, storetest.Done(c))
		}, "DONE PENDING WAITING"},
		{
			"finish: a function that ends in its own transaction", inbox.WhenParkedBlock,
			func(t *testing.T, f *fixture, c inbox.Claim) {
				if err := f.FinishWith(t.Context(), storetest.Done(c), func(pgx.Tx) error { return nil }); err != nil {
					t.Error(err)
				}
			}, "DONE PENDING WAITING",
		},
		{"finish: a function whose claim was lost", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			c.Token = storetest.NewToken()
			if err := f.FinishWith(t.Context(), storetest.Done(c), func(pgx.Tx) error {
				return nil
			}); !errors.Is(err, inbox.ErrConflict) {
				t.Errorf("FinishWith = %v, want %v", err, inbox.ErrConflict)
			}
		}, "PROCESSING WAITING WAITING"},
		{"finish: all of them", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			for range 2 {
				f.MustRecord(t, storetest.Done(c))
				c = f.MustClaim(t, 10)[0]
			}
			f.MustRecord(t, storetest.Done(c))
		}, "DONE DONE DONE no lane"},
		{"retry: a failed one, now", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Failed(c))
			retry(t, f, c)
			if next := f.MustClaim(t, 10); len(next) != 1 || next[0].Message != c.Message {
				t.Errorf("claimed %+v, want the one that had failed", next)
			}
		}, "PROCESSING WAITING WAITING"},
		{"retry: a parked and a failed one, now", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			f.MustRecord(t, storetest.Failed(f.MustClaim(t, 10)[0]))
			both := inbox.Filter{OrderingKey: "a", Also: []inbox.Status{inbox.Failed}}
			f.RunJob(t, f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry, Filter: both}).ID, 1)
		}, "PENDING WAITING WAITING"},
		{"fail: a failure with retries left", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Failed(c))
			sweep(t, f, 0)
		}, "FAILED WAITING WAITING"},
		{"park: parked at block", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			sweep(t, f, 0)
		}, "MANUAL_REQUIRED WAITING WAITING"},
		{"park: parked at skip", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
		}, "MANUAL_REQUIRED PENDING WAITING"},
		{"park: no retry left at skip", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Failed(f.SetRetries(t, c, 2)))
		}, "MANUAL_REQUIRED PENDING WAITING"},
		{"release: released", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Release(c))
		}, "PENDING WAITING WAITING"},
		{"reclaim: reclaimed with retries left", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			f.MustReclaim(t)
		}, "FAILED WAITING WAITING"},
		{"reclaim and park: no retry left at block", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.SetRetries(t, c, 2)
			f.Expire(t, c)
			f.MustReclaim(t)
		}, "MANUAL_REQUIRED WAITING WAITING"},
		{"reclaim and park: no retry left at skip", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.SetRetries(t, c, 2)
			f.Expire(t, c)
			f.MustReclaim(t)
		}, "MANUAL_REQUIRED PENDING WAITING"},
		{"ignore stale: a stale success", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.Expire(t, c)
			f.MustReclaim(t)
			f.MustRecord(t, storetest.Done(c))
		}, "FAILED WAITING WAITING"},
		{"retry: retried at block", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			retry(t, f, c)
		}, "PENDING WAITING WAITING"},
		{
			"retry: retried at skip, while a later one is under way", inbox.WhenParkedSkip,
			func(t *testing.T, f *fixture, c inbox.Claim) {
				f.MustRecord(t, storetest.Permanent(c))
				f.MustClaim(t, 10)
				retry(t, f, c)
			}, "WAITING PROCESSING WAITING",
		},
		{"retry: and is the next then", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			second := f.MustClaim(t, 10)[0]
			retry(t, f, c)
			f.MustRecord(t, storetest.Done(second))
		}, "PENDING DONE WAITING"},
		{"step back: a head that wasn't tried", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			retry(t, f, c)
		}, "PENDING WAITING WAITING"},
		{"step back: not a head that has failed", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			f.MustRecord(t, storetest.Failed(f.MustClaim(t, 10)[0]))
			retry(t, f, c)
		}, "WAITING FAILED WAITING"},
		{"retry: retried at skip, after all others", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			f.MustRecord(t, storetest.Done(f.MustClaim(t, 10)[0]))
			f.MustRecord(t, storetest.Done(f.MustClaim(t, 10)[0]))
			if n := f.Value(t, `SELECT count(*) FROM lane`); n != 0 {
				t.Error("the lane stays for what is parked")
			}
			retry(t, f, c)
		}, "PENDING DONE DONE"},
		{"retry: by a job", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			f.MustRecord(t, storetest.Permanent(f.MustClaim(t, 10)[0]))
			third := f.MustClaim(t, 10)[0]
			j := f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry})
			if got := storetest.JobCounts(f.RunJob(t, j.ID, 1)); got != [3]int64{2, 2, 0} {
				t.Errorf("the job came to %v", got)
			}
			f.MustRecord(t, storetest.Done(third))
		}, "PENDING WAITING DONE"},
		{"discard: discarded at block", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			if _, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq,
				inbox.Discarded); err != nil {
				t.Error(err)
			}
		}, "DISCARDED PENDING WAITING"},
		{"discard: done at skip", inbox.WhenParkedSkip, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			if _, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq, inbox.Done); err != nil {
				t.Error(err)
			}
		}, "DONE PENDING WAITING"},
		{"discard: by a job", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			f.RunJob(t, f.MustCreateJob(t, inbox.Job{Action: inbox.JobDiscard}).ID, 10)
		}, "DISCARDED PENDING WAITING"},
		{
			"replay: replayed behind another, and before those that came later", inbox.WhenParkedBlock,
			func(t *testing.T, f *fixture, c inbox.Claim) {
				f.MustRecord(t, storetest.Done(c))
				second := f.MustClaim(t, 10)[0]
				if made, err := f.Replay(t.Context(), storetest.Operator, c.Message, nil); err != nil || len(made) != 1 ||
					made[0].Status != inbox.Waiting {
					t.Errorf("Replay = %+v, %v, want one that waits", made, err)
				}
				f.MustRecord(t, storetest.Done(second))
			}, "PENDING DONE WAITING",
		},
		{"replay: by a job", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Done(c))
			f.MustRecord(t, storetest.Done(f.MustClaim(t, 10)[0]))
			f.MustRecord(t, storetest.Done(f.MustClaim(t, 10)[0]))
			f.RunJob(t, f.MustCreateJob(t, inbox.Job{
				Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Done},
			}).ID, 10)
		}, "PENDING WAITING WAITING"},
		{"discard orphan: the handler is deleted", inbox.WhenParkedBlock, func(t *testing.T, f *fixture, c inbox.Claim) {
			f.MustRecord(t, storetest.Permanent(c))
			f.discardOrphans(t, 3)
		}, "DISCARDED DISCARDED DISCARDED no lane"},
		{
			"discard orphan: the handler is deleted while one is under way", inbox.WhenParkedBlock,
			func(t *testing.T, f *fixture, c inbox.Claim) {
				f.discardOrphans(t, 2)
				f.MustRecord(t, storetest.Done(c))
				f.discardOrphans(t, 0)
			}, "DONE DISCARDED DISCARDED no lane",
		},
		{
			"the handler skips what is parked from now on", inbox.WhenParkedBlock,
			func(t *testing.T, f *fixture, c inbox.Claim) {
				f.MustRecord(t, storetest.Permanent(c))
				f.KeepOrder(t, inbox.WhenParkedSkip)
				sweep(t, f, 1)
			}, "MANUAL_REQUIRED PENDING WAITING",
		},
		{
			"the release before, which knows no lanes, has ended one", inbox.WhenParkedBlock,
			func(t *testing.T, f *fixture, c inbox.Claim) {
				c.OrderingKey = ""
				f.MustRecord(t, storetest.Done(c))
				if got := f.LaneStatuses(t, "a"); got != "DONE WAITING WAITING" {
					t.Errorf("without a sweep: %s", got)
				}
				sweep(t, f, 1)
				sweep(t, f, 0)
			}, "DONE PENDING WAITING",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.KeepOrder(t, test.parked)
			f.MustInsert(t, f.Ordered("1", "a"), f.Ordered("2", "a"))
			f.MustInsert(t, f.Ordered("3", "a"), f.Ordered("1", "a"))
			claims := f.MustClaim(t, 10)
			if len(claims) != 1 || claims[0].OrderingKey != "a" {
				t.Fatalf("claimed %+v, want the first", claims)
			}
			test.do(t, f, claims[0])
			if got := f.LaneStatuses(t, "a"); got != test.want {
				t.Errorf("the lane is\n%s, want\n%s", got, test.want)
			}
			f.CheckClean(t)
		})
	}
}

// TestLanesOfOthers: ordering applies per source, handler and key. Messages without a key are unordered.
func TestLanesOfOthers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddHandler(t, "other")
	bank := f.Value(t, `INSERT INTO source (name, provider) VALUES ('bank', 'none') RETURNING id`)
	f.KeepOrder(t, inbox.WhenParkedBlock)
	elsewhere := f.Ordered("1", "a")
	elsewhere.SourceID = bank
	plain := f.NewMessage("plain")
	both := f.Ordered("2", "a")
	both.Routes = append(both.Routes, inbox.Route{HandlerID: other, MaxRetryCount: 2})
	f.MustInsert(t, f.Ordered("1", "a"), both, elsewhere, plain, f.NewMessage("plain too"))
	if claims := f.MustClaim(t, 10); len(claims) != 4 {
		t.Errorf("claimed %d, want the first of each source and the two without a key", len(claims))
	}
	if n := f.Value(t,
		`SELECT count(*) FROM delivery WHERE handler_id = $1 AND status = 'PENDING' AND ordering_key IS NULL`,
		other); n != 1 {
		t.Error("the handler that keeps no order waits")
	}
	f.CheckClean(t)
}

// TestAcceptIntoLane: a message accepted from quarantine is older than the waiting messages, and is delivered first.
func TestAcceptIntoLane(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.KeepOrder(t, inbox.WhenParkedBlock)
	id := f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Items: 1})
	f.MustInsert(t, f.Ordered("1", "a"), f.Ordered("2", "a"))
	first := f.MustClaim(t, 1)[0]
	if _, err := f.Accept(t.Context(), storetest.Operator, f.Version, id,
		[]inbox.Message{f.Ordered("0", "a")}); err != nil {
		t.Fatal(err)
	}
	if got := f.LaneStatuses(t, "a"); got != "WAITING PROCESSING WAITING" {
		t.Errorf("the lane is %s", got)
	}
	f.MustRecord(t, storetest.Done(first))
	if got := f.LaneStatuses(t, "a"); got != "PENDING DONE WAITING" {
		t.Errorf("the lane is %s", got)
	}
	f.CheckClean(t)
}

// TestOrderUnderContention: messages of few keys come in batches. Several processors claim them, fail, and lose their
// claims. All messages of a key are done, in the order of their numbers, and no transaction deadlocks.
func TestOrderUnderContention(t *testing.T) {
	t.Parallel()
	const keys = 20
	messages := long.Or(450, 1500)
	f := newFixture(t)
	f.KeepOrder(t, inbox.WhenParkedSkip)
	var (
		wg       sync.WaitGroup
		mu       sync.Mutex
		seen     = make(map[string][]int64) // by key: messages in the order in which they were done
		finished atomic.Int64
	)
	for w := range 3 {
		wg.Go(func() {
			for n := 0; n < messages/3; {
				var batch []inbox.Message
				for range min(1+rand.IntN(20), messages/3-n) {
					batch = append(batch, f.Ordered(fmt.Sprintf("%d/%d", w, n), fmt.Sprint("key ", rand.IntN(keys))))
					n++
				}
				if _, err := f.Insert(t.Context(), f.Version, batch); err != nil {
					t.Errorf("Insert = %v", err)
					return
				}
			}
		})
	}
	for w := range 4 {
		wg.Go(func() {
			for turn := 0; finished.Load() < int64(messages) && !t.Failed(); turn++ {
				token := inbox.Token{1, byte(w), byte(turn >> 16), byte(turn >> 8), byte(turn), 6: 0x40, 8: 0x80}
				claims, _, err := f.Claim(t.Context(), storetest.Owner, token, []inbox.Want{
					{HandlerID: f.HandlerID, Free: 8, Lease: storetest.Lease},
				})
				if err != nil {
					t.Errorf("Claim = %v", err)
					return
				}
				results := make([]inbox.Result, len(claims))
				for i, c := range claims {
					switch {
					case c.RetryCount < c.MaxRetryCount && rand.IntN(5) == 0:
						results[i] = storetest.Failed(c)
						results[i].Delay = 0
					case rand.IntN(10) == 0:
						results[i] = storetest.Release(c)
					default:
						results[i] = storetest.Done(c)
						mu.Lock()
						seen[c.OrderingKey] = append(seen[c.OrderingKey], c.Message)
						mu.Unlock()
						finished.Add(1)
					}
				}
				if _, err := f.Record(t.Context(), storetest.Owner, results); err != nil {
					t.Errorf("Record = %v", err)
					return
				}
				if _, _, err := f.SweepLanes(t.Context(), inbox.Lane{}, 100); err != nil {
					t.Errorf("SweepLanes = %v", err)
				}
			}
		})
	}
	wg.Wait()
	for _, key := range slices.Sorted(maps.Keys(seen)) {
		if !slices.IsSorted(seen[key]) {
			t.Errorf("%s was done in the order %v", key, seen[key])
		}
	}
	if n := f.Value(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`); n != int64(messages) {
		t.Errorf("%d are done, want %d", n, messages)
	}
	if n := f.Value(t, `SELECT count(*) FROM lane`); n != 0 {
		t.Errorf("%d lanes are left", n)
	}
	f.CheckClean(t)
	// A session reports its deadlocks at the latest when it ends.
	f.Close()
	for f.Value(t,
		`SELECT count(*) FROM pg_stat_activity `+
			`WHERE datname = current_database() AND application_name = 'inboxd'`) > 0 {
	}
	if n := f.Value(t, `SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()`); n != 0 {
		t.Errorf("%d deadlocks", n)
	}
}

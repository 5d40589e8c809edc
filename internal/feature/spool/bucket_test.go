package spool

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// traffic sends ordered requests for 80 s, and has an outage of the database at its start. Each sender has
// one key, and changes its instance with each request. traffic returns when the last request was spooled, and when the
// last one had to wait.
func (r *rig) traffic(t *testing.T, instances int, deadline, outage time.Duration) (spooled, waited time.Duration) {
	t.Helper()
	const senders = 30
	var all []*Spool
	for range instances {
		all = append(all, r.start(t))
	}
	time.Sleep(2 * troubleWindow)
	var sending sync.WaitGroup
	start := time.Now()
	sent := 0
	for key := range senders {
		sending.Go(func() {
			for n := 0; time.Since(start) < 80*time.Second; n++ {
				time.Sleep(rand.N(time.Second))
				began := time.Now()
				inSpool := r.sendWithin(t, all[(key+n)%instances], fmt.Sprintf("%d/%04d", key, n), deadline)
				r.with(func() {
					sent++
					if inSpool {
						spooled = time.Since(start)
					}
					if time.Since(began) > 0 {
						waited = time.Since(start)
					}
				})
			}
		})
	}
	r.setDown(true)
	time.Sleep(outage)
	r.setDown(false)
	sending.Wait()
	time.Sleep(10 * time.Second)
	r.with(func() {
		last := make(map[string]string)
		for _, name := range r.committed {
			key, _, _ := strings.Cut(name, "/")
			if name < last[key] {
				t.Errorf("%s was committed after %s", name, last[key])
			}
			last[key] = name
		}
		if len(r.committed) != sent {
			t.Errorf("%d of %d requests are committed", len(r.committed), sent)
		}
	})
	return spooled, waited
}

func TestSpoolingEndsInASlowBucket(t *testing.T) {
	t.Parallel()
	for name, latency := range map[string]func() time.Duration{
		"always 150 ms": always(150 * time.Millisecond),
		"always 500 ms": always(500 * time.Millisecond),
		"up to 500 ms":  func() time.Duration { return 1 + rand.N(500*time.Millisecond) },
	} {
		for _, instances := range []int{1, 3} {
			for _, deadline := range []time.Duration{2500 * time.Millisecond, 5 * time.Second} {
				synctest.Test(t, func(t *testing.T) {
					r := newRig()
					r.latency = latency
					spooled, waited := r.traffic(t, instances, deadline, 3*time.Second)
					if spooled == 0 || spooled > 30*time.Second || waited > 70*time.Second {
						t.Errorf("calls of %s, %d instances, a deadline of %s: requests were spooled for %s, and waited for %s",
							name, instances, deadline, spooled, waited)
					}
				})
			}
		}
	}
}

// A store may also be slow because it is overloaded. More scans would then make writes miss their deadlines.
func TestSpoolingEndsInABusyBucket(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig()
		r.busyFor = 20 * time.Millisecond
		if spooled, _ := r.traffic(t, 3, 5*time.Second, 10*time.Second); spooled > 70*time.Second {
			t.Errorf("requests were spooled for %s", spooled)
		}
	})
}

// If a deadline has no room for both a list and a write, order holds and the operator is told.
func TestSpoolingThatCannotEndIsReported(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig()
		r.latency = always(500 * time.Millisecond)
		r.traffic(t, 1, 1400*time.Millisecond, 3*time.Second)
		r.with(func() {
			if !strings.Contains(fmt.Sprint(r.unfit), "keep being spooled") {
				t.Errorf("the check reports %v", r.unfit)
			}
		})
		time.Sleep(time.Minute)
		r.with(func() {
			if r.unfit != nil {
				t.Errorf("without traffic, the check reports %v", r.unfit)
			}
		})
	})
}

// A store that doesn't sort is reported before an outage. It still takes requests, and keeps the order of a few.
func TestBucketThatDoesNotSort(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig()
		r.unsorted = true
		s := r.start(t)
		time.Sleep(10 * time.Second)
		r.with(func() {
			if !errors.Is(r.unfit, errUnsorted) || s.Unusable() != nil {
				t.Errorf("the check reports %v, and the spool is unusable for %v", r.unfit, s.Unusable())
			}
		})
		r.setDown(true)
		r.send(t, s, "first")
		r.send(t, s, "second")
		r.setDown(false)
		time.Sleep(10 * time.Second)
		r.want(t, "first", "second")
	})
}

// docs/spool.md states these numbers.
func TestCallsOfAnIdleInstance(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig()
		calls := make(map[string]int)
		r.start(t)
		time.Sleep(2 * troubleWindow)
		r.with(func() { r.fault = func(operation, _ string) error { calls[operation]++; return nil } })
		time.Sleep(time.Hour)
		r.with(func() {
			if calls["list"]+calls["put"] > 19*60 || calls["get"]+calls["delete"] > 6*60 {
				t.Errorf("the calls of an hour are %v", calls)
			}
		})
	})
}

// A second try doesn't cancel a first one that is about to succeed.
func TestWriteThatTakesMostOfItsDeadline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig()
		r.putDelay = 4 * time.Second
		r.setDown(true)
		r.send(t, r.start(t), "first")
		r.setDown(false)
		time.Sleep(time.Minute)
		r.want(t, "first")
	})
}

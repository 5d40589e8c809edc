//go:build system

package retries_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var drawnApps = flag.Uint64("apps", 600, "the number of apps in TestDrawnApps")

// totals has the figures of many drawn apps.
type totals struct {
	harm
	longest, drains []time.Duration // of each app
}

func (sum *totals) add(h harm) {
	for i, n := range h.runs {
		sum.runs[i] = max(sum.runs[i], n)
	}
	sum.calls += h.calls
	sum.repeats += h.repeats
	sum.missing += h.missing
	sum.stale += h.stale
	sum.waits, sum.longest = append(sum.waits, h.waits...), append(sum.longest, quantile(h.waits, 1))
	if h.drain > 0 {
		sum.drains = append(sum.drains, h.drain)
	}
}

func (sum *totals) log(t *testing.T, name string) {
	t.Helper()
	seconds := func(list []time.Duration) (s []int) {
		slices.Sort(list)
		for _, q := range []float64{0.5, 0.9, 0.99, 1} {
			s = append(s, int(quantile(list, q).Seconds()))
		}
		return s
	}
	t.Logf("%s: runs %v, %d calls, %d repeats, %d missing, %d stale; p50, p90, p99, max: waits %v, longest %v, drains %v",
		name, sum.runs, sum.calls, sum.repeats, sum.missing, sum.stale,
		seconds(sum.waits), seconds(sum.longest), seconds(sum.drains))
}

// TestDrawnApps limits the harm to apps that nobody has chosen. With -v, it prints the figures.
func TestDrawnApps(t *testing.T) {
	t.Parallel()
	for _, most := range []int{0, 64} {
		t.Run(fmt.Sprint("max_concurrency ", most), func(t *testing.T) {
			withEachPassAfter(t, func(t *testing.T, passAfter time.Duration) { testDrawnApps(t, passAfter, most) })
		})
	}
}

func testDrawnApps(t *testing.T, passAfter time.Duration, maxConcurrency int) {
	var (
		ours, twins                           totals
		delayed, drainLate, plain, plainTwins int
	)
	for seed := *firstSeed; seed < *firstSeed+*drawnApps; seed++ {
		s, trouble, description := draw(seed)
		s.passAfter = passAfter
		s.maxConcurrency = maxConcurrency
		s.furtherInstances = int(seed / uint64(len(troubles)) % 2)
		a := newWorld(s, seed)
		b := newWorld(s, seed)
		a.runInboxd()
		b.runTwin()
		got := a.harm()
		twin := b.harm()
		ours.add(got)
		twins.add(twin)
		if quantile(got.waits, 1) > quantile(twin.waits, 1)+5*time.Minute {
			delayed++
		}
		if got.drain > twin.drain+5*time.Minute {
			drainLate++
		}
		if trouble == plainOutage && got.repeats == 0 { // else the backlog has swamped the app
			plain, plainTwins = plain+got.stale, plainTwins+twin.stale
		}
		mostInADay := 60
		if s.failing > 0 { // each recovery ends a pause
			mostInADay = 200
		}
		if got.runs[0] > 25 || got.runs[1] > 45 || got.runs[2] > mostInADay || (trouble == plainOutage && got.missing > 0) {
			t.Errorf("seed %d, %s: one event ran %v times, and %d are missing", seed, description, got.runs, got.missing)
		}
	}
	ours.log(t, "inboxd")
	twins.log(t, "twins")
	atMost := func(what string, got, percent, of int) {
		t.Logf("%s: %d of %d", what, got, of)
		if 100*got > percent*of {
			t.Errorf("%s: want at most %d %%", what, percent)
		}
	}
	atMost("calls", ours.calls, 115, twins.calls)
	atMost("stale keys", ours.stale, 35, twins.stale)
	atMost("stale keys after a plain outage", plain, 4, plainTwins)
	atMost("apps that wait 5 minutes longer than their twin", delayed, 5, int(*drawnApps))
	atMost("apps that drain 5 minutes later", drainLate, 3, int(*drawnApps))
}

// TestAnHourOfOutage: a busy app gets its backlog in order within five minutes, however few keys it has.
func TestAnHourOfOutage(t *testing.T) { withEachPassAfter(t, testAnHourOfOutage) }

func testAnHourOfOutage(t *testing.T, passAfter time.Duration) {
	for _, status := range []int{502, refused} {
		for _, hotKeys := range []int{0, 1, 5, 50} {
			t.Run(fmt.Sprint(status, " with ", hotKeys, " active keys"), func(t *testing.T) {
				t.Parallel()
				for seed := *firstSeed; seed < *firstSeed+8; seed++ {
					s := &scenario{random: rand.New(rand.NewPCG(seed, 4)), furtherInstances: int(seed % 2), passAfter: passAfter}
					s.down = time.Minute
					s.status = status
					s.failsAfter = quickly
					s.up = s.down + time.Hour + s.between(0, 2*time.Minute)
					s.addTraffic(1000, 70*time.Minute, hotKeys, float64(min(hotKeys, 1)))
					w := newWorld(s, seed)
					if o := w.runInboxd(); o.missing+o.repeats+w.outOfOrder > 0 || o.afterRecovery > 5*time.Minute {
						t.Errorf("seed %d: %d missing, %d out of order, %s", seed, o.missing, w.outOfOrder, o.String())
					}
				}
			})
		}
	}
}

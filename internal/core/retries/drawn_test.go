package retries_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// This file draws apps at random, and measures what they suffer. It knows nothing of the rules.

// The troubles of a drawn app.
const (
	plainOutage  = "outage"
	maskedOutage = "masked" // the app still accepts the types that it ignores
	oneBad       = "one bad"
	manyBad      = "many bad"
	badAndOutage = "both"
	fixedLate    = "fixed late"
	flaky        = "flaky"
	slowApp      = "slow" // many slow workers, and a stall, a hanging event or timeouts at random
	wholeDay     = "day"  // one bad event, and traffic until it is parked
)

var (
	troubles = []string{
		plainOutage, plainOutage, plainOutage, maskedOutage, oneBad, manyBad, manyBad, badAndOutage, fixedLate, flaky,
		slowApp, wholeDay,
	}
	windows = [...]time.Duration{10 * time.Minute, time.Hour, 27 * time.Hour}
)

// spread draws a number whose logarithm is uniform.
func spread[T ~int | ~int64 | ~float64](s *scenario, low, high T) T {
	return T(float64(low) * math.Pow(float64(high)/float64(low), s.random.Float64()))
}

// draw returns an app whose first attempts take at most half of the time of its workers, of ten slots and of a hot key.
func draw(seed uint64) (s *scenario, trouble, description string) {
	s = &scenario{random: rand.New(rand.NewPCG(seed, 2)), drawn: true}
	trouble = troubles[seed%uint64(len(troubles))]
	s.slowness, s.workers = spread(s, 20*time.Millisecond, 15*time.Second), pick(s, 1, 2, 4, 16, 64, 64)
	types := spread(s, 1, 41)
	hotKeys := spread(s, 1, 6)
	hotShare := pick(s, 0, 0, 0.3, 1)
	answer := pick(s, 500, 500, 500, 502, hangs)
	badShare := 0.0
	badBy := ""
	s.badTakes = pick(s, quickly, spread(s, time.Second, 10*time.Second))
	if answer == hangs {
		s.badTakes = timeout
	}
	if trouble == manyBad || trouble == badAndOutage || trouble == fixedLate {
		badShare, badBy = spread(s, 0.01, 0.4), pick(s, "type", "object", "event")
	}
	gap := spread(s, 500*time.Millisecond, 5*time.Minute)
	most := 400
	span := s.between(20*time.Minute, 2*time.Hour)
	if trouble == wholeDay {
		gap = spread(s, time.Minute, 30*time.Minute)
		most = 2000
		span = 27 * time.Hour
	}
	if trouble == slowApp {
		s.slowness = s.between(8*time.Second, 25*time.Second)
		s.workers = 64
		hotShare = 0
		gap = spread(s, 2*time.Second, 20*time.Second)
	}
	cost := float64(s.slowness) + badShare*float64(s.badTakes)
	gap = max(gap, time.Duration(2*cost*max(1/float64(min(s.workers, 10)), hotShare/float64(hotKeys))))
	span = min(span, time.Duration(most)*gap)
	s.addTraffic(int(span/gap), span, hotKeys, hotShare)

	ignored := pick(s, 0, 0.3)
	switch trouble {
	case plainOutage:
		ignored = 0
	case maskedOutage:
		ignored = 0.3
		types = max(types, 2)
	}
	for _, e := range s.events {
		e.kind = fmt.Sprint(spread(s, 1, types+1))
	}
	s.changeGroups(ignored, "type", func(e *event) { e.ignored = true })
	s.changeGroups(badShare, badBy, func(e *event) {
		e.bad = answer
		e.ignored = false
	})
	switch trouble {
	case oneBad, wholeDay:
		e := s.events[s.random.IntN(min(len(s.events), 10))]
		e.bad, e.ignored, e.kind = answer, false, pick(s, e.kind, "rare")
		s.failing = pick(s, 0, 0, spread(s, 0.03, 0.4))
	case slowApp:
		switch s.random.IntN(3) {
		case 0:
			s.down = span / 4
			s.up = span/4 + 45*time.Second
			s.status = hangs
		case 1:
			s.events[0].bad, s.events[0].ignored = hangs, false
		default:
			s.hanging = 0.05
		}
	case fixedLate:
		s.fixed = s.between(span/2, span+time.Hour/2)
	case flaky:
		s.failing = spread(s, 0.01, 0.4)
		if pick(s, true, false) {
			s.drawOutage(span, false)
		}
	case plainOutage, maskedOutage, badAndOutage:
		s.drawOutage(span, trouble == maskedOutage)
	}
	return s, trouble, fmt.Sprintf(
		"%s: %d events, each %.1f s, %g in %d hot keys, %d types, %d workers, %.2f s; "+
			"%.2f bad by %s, %d after %.1f s; down %.0f to %.0f s, %d after %.1f s",
		trouble, len(s.events), gap.Seconds(), hotShare, hotKeys, types, s.workers, s.slowness.Seconds(),
		badShare, badBy, answer, s.badTakes.Seconds(), s.down.Seconds(), s.up.Seconds(), s.status, s.failsAfter.Seconds())
}

func (s *scenario) addTraffic(events int, span time.Duration, hotKeys int, hotShare float64) {
	hot := int(float64(events) * hotShare)
	for key := hotKeys; len(s.events) < events-hot; key++ {
		at := s.between(0, span)
		gap := spread(s, time.Second, 10*time.Minute)
		for range 1 + s.random.IntN(6) {
			s.events = append(s.events, &event{at: at, key: key})
			at += s.slowness + time.Duration(s.random.ExpFloat64()*float64(gap))
		}
	}
	for range hot {
		s.events = append(s.events, &event{at: s.between(0, span), key: s.random.IntN(hotKeys)})
	}
	s.sort()
	for n, e := range s.events {
		e.version = n + 1
	}
}

// changeGroups changes whole types, whole objects or single events, up to the given share. If none is small enough, it
// gives that share of the events a new type.
func (s *scenario) changeGroups(share float64, by string, change func(*event)) {
	var groups [][]*event
	numbers := map[any]int{}
	for _, e := range s.events {
		var name any = e
		switch by {
		case "type":
			name = e.kind
		case "object":
			name = e.key
		}
		if _, ok := numbers[name]; !ok {
			numbers[name], groups = len(groups), append(groups, nil)
		}
		groups[numbers[name]] = append(groups[numbers[name]], e)
	}
	left := int(math.Ceil(share * float64(len(s.events))))
	found := false
	for _, n := range s.random.Perm(len(groups)) {
		if len(groups[n]) <= left {
			left -= len(groups[n])
			found = true
			for _, e := range groups[n] {
				change(e)
			}
		}
	}
	if !found {
		s.change(share, func(e *event) { e.kind = fmt.Sprint(share); change(e) })
	}
}

func (s *scenario) drawOutage(span time.Duration, masked bool) {
	s.down = s.between(0, span/2)
	s.up = s.down + spread(s, 20*time.Second, 2*time.Hour)
	s.failsAfter = quickly
	s.status = pick(s, 500, 500, 502, 503, refused, hangs)
	if masked {
		s.status = 500
	}
	switch s.status {
	case 500:
		s.failsAfter = pick(s, quickly, spread(s, time.Second, 10*time.Second))
	case 503:
		s.retryAfter = pick(s, 0, 10*time.Second, time.Minute)
	}
}

// harm is what a drawn app has seen.
type harm struct {
	runs                           [len(windows)]int // the most of one event, from its first
	waits                          []time.Duration   // of the good events that came while the app worked, sorted
	drain                          time.Duration     // from the end of the outage or the bug until its last event ran
	calls, repeats, missing, stale int
}

// harm measures a run that has ended.
func (w *world) harm() harm {
	h := harm{calls: w.calls, repeats: w.repeats}
	newest := map[int]int{}
	for _, e := range w.events {
		if runs := w.runs[e]; len(runs) > 0 {
			for i, window := range windows {
				n, _ := slices.BinarySearch(runs, runs[0]+window)
				h.runs[i] = max(h.runs[i], n)
			}
		}
		if e.ignored || (e.bad != 0 && w.fixed == 0) {
			continue
		}
		newest[e.key] = e.version
		switch began, ok := w.began[e]; {
		case !ok:
			h.missing++
		case e.bad != 0 && e.at < w.fixed:
			h.drain = max(h.drain, began-w.fixed)
		case e.at < w.up && began >= w.up:
			h.drain = max(h.drain, began-w.up)
		default:
			h.waits = append(h.waits, began-e.at)
		}
	}
	for key, version := range newest {
		if w.state[key] != version {
			h.stale++
		}
	}
	slices.Sort(h.waits)
	return h
}

// quantile takes a sorted list.
func quantile[T any](sorted []T, q float64) (value T) {
	if len(sorted) > 0 {
		value = sorted[int(math.Ceil(q*float64(len(sorted))))-1]
	}
	return value
}

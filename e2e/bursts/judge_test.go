package bursts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// promises is what a handler's settings promise it.
type promises struct {
	latestOnly, ordered bool
	passRejected        bool
	mayOvertake         map[event][]event // the earlier events that were in the quarantine when an event could be sent
}

// hold is how long a rejected event keeps its place with pass_rejected. On a slow machine, an outage can last longer.
const hold = 45 * time.Second

// rejections follows the events that an app rejects, to know for which of them the order may give way.
type rejections struct {
	since  map[event]time.Duration // of those that it still rejects
	passed map[event]bool
}

func (r *rejections) add(e event, s seen) {
	if !s.accepted {
		if _, known := r.since[e]; !known {
			r.since[e] = s.at
		}
		return
	}
	delete(r.since, e)
	var inLane []event
	for other := range r.since {
		if other.lane() == e.lane() {
			inLane = append(inLane, other)
		}
	}
	if slices.ContainsFunc(inLane, func(other event) bool { return s.at-r.since[other] >= hold }) {
		for _, other := range inLane {
			r.passed[other] = true
		}
	}
}

// lane is equal for the events that a user expects in order: those of one object, or of one repository. Only the shops
// count their own ids.
func (e event) lane() thing {
	switch e.source {
	case "github":
		return thing{source: e.source, parent: e.parent}
	case "shops":
		return thing{source: e.source, parent: e.parent, object: e.object}
	}
	return thing{source: e.source, object: e.object}
}

// judge compares the events that were received, in that order, with what an app saw. It knows nothing of inboxd.
func judge(sent []event, saw []seen, p promises) (violations []string) {
	report := func(format string, args ...any) { violations = append(violations, fmt.Sprintf(format, args...)) }
	var (
		arrived     = make(map[string]bool)
		newest      = make(map[thing]int)
		last        = make(map[thing]event)
		inLane      = make(map[thing][]int) // indexes of sent, in the order of arrival
		laneVersion = make(map[thing]int)
		rejected    = rejections{since: map[event]time.Duration{}, passed: map[event]bool{}}
	)
	for _, s := range saw {
		at := slices.IndexFunc(sent, func(e event) bool { return e.name == s.name })
		if at < 0 {
			report("unknown: nobody sent %q", s.name)
			continue
		}
		e := sent[at]
		if last[e.thing] = e; s.late && laneVersion[e.lane()] <= e.version {
			report("not late: %s is marked, but no newer event of its key had arrived", e.name)
		}
		if p.passRejected {
			rejected.add(e, s)
		}
		if !s.accepted {
			continue
		}
		if p.ordered && !s.replay && !arrived[e.name] {
			for _, before := range inLane[e.lane()] {
				if before > at && !rejected.passed[e] && !slices.Contains(p.mayOvertake[sent[before]], e) {
					report("out of order: %s arrived after %s", e.name, sent[before].name)
					break
				}
			}
			inLane[e.lane()] = append(inLane[e.lane()], at)
		}
		arrived[e.name], newest[e.thing] = true, max(newest[e.thing], e.version)
		laneVersion[e.lane()] = max(laneVersion[e.lane()], e.version)
	}
	for _, e := range sent {
		if !arrived[e.name] && (!p.latestOnly || newest[e.thing] <= e.version) {
			report("lost: %s never arrived", e.name)
		}
	}
	for _, e := range last {
		if p.latestOnly && e.version < newest[e.thing] {
			report("stale: %s came last, after version %d", e.name, newest[e.thing])
		}
	}
	return violations
}

// TestJudgeOfOrder: each request is an event's number and a second, with "!" if the app rejects it.
func TestJudgeOfOrder(t *testing.T) {
	t.Parallel()
	sent := []event{payment(1, 0), payment(1, 1), payment(1, 2), payment(2, 3)}
	for _, test := range []struct {
		requests              string
		passRejected, inOrder bool
	}{
		{"0@0! 1@45 0@46 2@47 3@48", true, true},
		{"0@0! 1@45! 2@45 1@46 0@47 3@48", true, true},
		{"0@0! 1@45 0@46 2@47 3@48", false, false},
		{"0@0! 1@44 0@46 2@47 3@48", true, false},
		{"0@0! 2@45 0@46 1@47 3@48", true, false},       // 1 was never tried
		{"3@0! 0@44! 1@45 0@46 2@47 3@48", true, false}, // 3 has another key
		{"0@0! 0@45 1@46! 2@47 1@48 3@49", true, false},
	} {
		var saw []seen
		for request := range strings.FieldsSeq(test.requests) {
			var number, second int
			if _, err := fmt.Sscanf(request, "%d@%d", &number, &second); err != nil {
				t.Fatal(err)
			}
			saw = append(saw, seen{
				name: sent[number].name, at: time.Duration(second) * time.Second,
				accepted: !strings.HasSuffix(request, "!"),
			})
		}
		got := judge(sent, saw, promises{ordered: true, passRejected: test.passRejected})
		if (len(got) == 0) != test.inOrder {
			t.Errorf("%+v has the violations %q", test, got)
		}
	}
}

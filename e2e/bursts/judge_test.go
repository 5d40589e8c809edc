//go:build system

package bursts_test

import (
	"fmt"
	"slices"
)

// promises is what a handler's settings promise it.
type promises struct {
	latestOnly, ordered bool
	mayOvertake         map[event][]event // the earlier events that were in the quarantine when an event could be sent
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
	)
	for _, s := range saw {
		at := slices.IndexFunc(sent, func(e event) bool { return e.name == s.name })
		if at < 0 {
			report("unknown: nobody sent %q", s.name)
			continue
		}
		e := sent[at]
		last[e.thing] = e
		if s.late && laneVersion[e.lane()] <= e.version {
			report("not late: %s is marked, but no newer event of its key had arrived", e.name)
		}
		if !s.accepted {
			continue
		}
		if p.ordered && !s.replay && !arrived[e.name] {
			for _, before := range inLane[e.lane()] {
				if before > at && !slices.Contains(p.mayOvertake[sent[before]], e) {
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

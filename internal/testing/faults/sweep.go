// Package faults runs a scenario many times on a virtual clock, and lets another of its calls fail each time.
//
// A test passes each call of its fakes through Call or Do, and checks a promise at the end. So a call that the code
// gains later is made to fail too, without a new test case. The name of a call begins with the system that is called,
// as in "store delete".
package faults

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/inboxd/inboxd/internal/testing/long"
)

// Scenario starts processes with Run.Start, lets them work, and checks what they have promised.
type Scenario func(*testing.T, *Run)

// Each runs the scenario without a fault, and counts its calls. Then it runs a subtest for each call and each kind of
// fault, and some seeded subtests with two faults. Calls are counted by name, because the order of concurrent calls
// differs between runs.
func Each(t *testing.T, scenario Scenario) { EachCallOf(t, "", scenario) }

// EachCallOf is like Each, but only the second of two faults may be in another system than this one.
func EachCallOf(t *testing.T, system string, scenario Scenario) {
	// This run isn't a subtest, so that -run can select one of the others.
	calls := scenario.run(t).calls
	if system != "" {
		maps.DeleteFunc(calls, func(name string, _ int) bool { return systemOf(name) != system })
	}
	if len(calls) == 0 {
		t.Fatal("the scenario makes no call that could fail")
	}

	for _, name := range slices.Sorted(maps.Keys(calls)) {
		for nth := 1; nth <= calls[name]; nth++ {
			if t.Failed() {
				return // the later calls would mostly repeat the failure
			}
			scenario.failCall(t, name, nth)
		}
	}

	for seed := range long.Or[uint64](40, 400) {
		if t.Failed() {
			return
		}
		t.Run(fmt.Sprint("two faults ", seed), func(t *testing.T) { scenario.failTwice(t, calls, seed) })
	}
}

func (s Scenario) run(t *testing.T, planned ...fault) *Run {
	r := newRun(planned)
	synctest.Test(t, func(t *testing.T) {
		defer r.late.Wait()
		s(t, r)
	})
	return r
}

func (s Scenario) failCall(t *testing.T, name string, nth int) {
	for _, kind := range kinds {
		f := fault{kind: kind, call: name, nth: nth}
		t.Run(f.String(), func(t *testing.T) { s.run(t, f) })
	}
}

// failTwice chooses the second fault among the calls that follow the first. So it also reaches the calls that the code
// makes only to recover.
func (s Scenario) failTwice(t *testing.T, calls map[string]int, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 0))
	first := choose(random, calls)
	t.Log("first:", first)

	alone := s.run(t, first)
	if len(alone.callsAfterFault) == 0 {
		return
	}

	second := choose(random, alone.callsAfterFault)
	second.nth += alone.calls[second.call] - alone.callsAfterFault[second.call]
	t.Log("second:", second)
	s.run(t, first, second)
}

// choose gives each name the same chance, so that frequent polls don't crowd out the rare calls.
func choose(random *rand.Rand, calls map[string]int) fault {
	names := slices.Sorted(maps.Keys(calls))
	name := names[random.IntN(len(names))]
	return fault{kind: kinds[random.IntN(len(kinds))], call: name, nth: 1 + random.IntN(calls[name])}
}

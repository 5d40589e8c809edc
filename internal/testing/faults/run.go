package faults

import (
	"sync"
	"time"
)

// Run is one run of a scenario. It counts the calls, and decides which of them fail.
type Run struct {
	late sync.WaitGroup // effects that outlast their calls

	mu              sync.Mutex // guards the fields below
	planned         []fault
	paused          bool
	calls           map[string]int // by name, like the following maps
	callsAfterFault map[string]int
	failures        map[string]int
}

func newRun(planned []fault) *Run {
	return &Run{
		planned: planned,
		calls:   make(map[string]int), callsAfterFault: make(map[string]int), failures: make(map[string]int),
	}
}

// HasFailed reports whether any call has failed yet.
func (r *Run) HasFailed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.failures) > 0
}

// Failures returns how many calls with this name have failed.
func (r *Run) Failures(call string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failures[call]
}

// Pause stops counting calls, so that no further fault begins. A lasting fault goes on until its Length is over.
func (r *Run) Pause() { r.setPaused(true) }

// Resume ends a Pause.
func (r *Run) Resume() { r.setPaused(false) }

func (r *Run) setPaused(paused bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.paused = paused
}

// decide counts a call, and reports whether and how it fails.
func (r *Run) decide(call string) (how kind, fails bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if !r.paused {
		r.calls[call]++
		if len(r.failures) > 0 {
			r.callsAfterFault[call]++
		}
	}

	for i := range r.planned {
		f := &r.planned[i]
		begins := !r.paused && call == f.call && r.calls[call] == f.nth
		if begins {
			f.endsAt = time.Now().Add(Length)
		}
		if begins || f.stillAffects(call) {
			how = f.kind
			fails = true
		}
	}

	if fails {
		r.failures[call]++
	}
	return how, fails
}

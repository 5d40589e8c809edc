//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
)

const (
	readinessInterval = 250 * time.Millisecond
	healthInterval    = 2 * time.Second
)

// monitor acts as an operator's monitoring. It asks each instance for its readiness and for the handlers' health.
type monitor struct {
	clock func() time.Duration

	mu     sync.Mutex // guards the fields below
	polls  map[subject][]checker.Poll
	states map[subject]string // the latest health state of each handler
}

// subject is what a poll is about. The handler is empty for an instance's readiness.
type subject struct{ instance, handler string }

func newMonitor(clock func() time.Duration) *monitor {
	return &monitor{clock: clock, polls: make(map[subject][]checker.Poll), states: make(map[subject]string)}
}

// run polls until ctx is done.
func (m *monitor) run(ctx context.Context, instances []*node, token string) {
	var wg sync.WaitGroup
	for _, n := range instances {
		wg.Go(func() {
			for pause(ctx, readinessInterval) == nil {
				_, err := get(ctx, n.Address, "/readyz", "")
				m.record(subject{instance: n.Name}, err == nil, "")
			}
		})
		for _, handler := range []string{ordered, unordered} {
			wg.Go(func() {
				for pause(ctx, healthInterval) == nil {
					state, fine := handlerHealth(ctx, n, handler, token)
					m.record(subject{n.Name, handler}, fine, state)
				}
			})
		}
	}
	wg.Wait()
}

// handlerHealth returns a handler's state, and whether an operator would conclude that its messages are moving.
func handlerHealth(ctx context.Context, n *node, handler, token string) (state string, fine bool) {
	type finding struct{ Kind string }
	var response struct {
		Health struct {
			State    string
			Findings []finding
		}
	}
	body, err := get(ctx, n.API, "/api/v1/handlers/"+handler, token)
	if err != nil || json.Unmarshal(body, &response) != nil {
		return "", false
	}
	// The handlers refuse some attempts all the time, so this finding must not excuse a standstill.
	problems := slices.DeleteFunc(response.Health.Findings, func(f finding) bool { return f.Kind == "deliveries_failed" })
	return response.Health.State, len(problems) == 0 && response.Health.State != "unknown"
}

func (m *monitor) record(s subject, fine bool, state string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.polls[s] = append(m.polls[s], checker.Poll{At: m.clock(), Fine: fine})
	m.states[s] = state
}

// readiness returns nil if each instance's latest answer is newer than since, and is the wanted one.
func (m *monitor) readiness(instances []*node, since time.Duration, want bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, n := range instances {
		polls := m.polls[subject{instance: n.Name}]
		if len(polls) == 0 || polls[len(polls)-1].At <= since {
			return fmt.Errorf("%s hasn't been asked yet", n.Name)
		}
		if polls[len(polls)-1].Fine != want {
			return fmt.Errorf("the readiness of %s is %t", n.Name, !want)
		}
	}
	return nil
}

// health returns nil if each instance's latest answer about each handler is one of the wanted states.
func (m *monitor) health(instances []*node, want ...string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, n := range instances {
		for _, handler := range []string{ordered, unordered} {
			if state := m.states[subject{n.Name, handler}]; !slices.Contains(want, state) {
				return fmt.Errorf("%s reports the state %q for the handler %s", n.Name, state, handler)
			}
		}
	}
	return nil
}

// series returns all polls. run must have returned.
func (m *monitor) series() (readiness, health []checker.Series) {
	for s, polls := range m.polls {
		series := checker.Series{Instance: s.instance, Handler: s.handler, Interval: healthInterval, Polls: polls}
		if s.handler == "" {
			series.Interval = readinessInterval
			readiness = append(readiness, series)
		} else {
			health = append(health, series)
		}
	}
	return readiness, health
}

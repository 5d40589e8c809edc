package faults_test

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/testing/faults"
)

// A sweep that injects nothing would pass for ever. So this test checks that each kind of fault has its effect, and
// that a second fault reaches a call that only follows a failure.
func TestEach(t *testing.T) {
	t.Parallel()
	seen := make(map[string]bool)
	var killed atomic.Bool

	faults.Each(t, func(_ *testing.T, run *faults.Run) {
		var (
			mu     sync.Mutex
			events []string
		)
		note := func(event string) {
			mu.Lock()
			defer mu.Unlock()
			events = append(events, event)
		}

		stop := run.Start(func(ctx context.Context, p *faults.Process) {
			call := func(name string) bool {
				limited, cancel := context.WithTimeout(ctx, time.Minute)
				defer cancel()
				began := time.Now()
				err := faults.Do(limited, p, "bank "+name, func() error {
					note(name)
					return nil
				})
				if time.Since(began) == faults.Length {
					note("wait")
				}
				if err != nil && !p.IsDead() {
					note("error")
				}
				return err == nil
			}

			paid := call("pay")
			if !paid {
				paid = call("pay")
			}
			if !paid {
				call("cancel")
			}
			if p.IsDead() {
				killed.Store(true)
			}
		})
		time.Sleep(time.Hour)
		stop()

		mu.Lock() // stop doesn't wait for a late effect
		defer mu.Unlock()
		seen[strings.Join(events, " ")] = true
	})

	if !killed.Load() {
		t.Error("no run killed the process")
	}
	for why, events := range map[string]string{
		"no fault":                  "pay",
		"a failure":                 "error pay",
		"a lost answer":             "pay error pay",
		"a call that hangs":         "wait error pay",
		"a late effect":             "wait error pay pay",
		"a lasting failure":         "error error cancel",
		"an outage":                 "error error error",
		"a failure during recovery": "error error cancel error",
	} {
		if !seen[events] {
			t.Errorf("no run had %s; the runs were %v", why, seen)
		}
	}
}

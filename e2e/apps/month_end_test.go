//go:build apps

package apps_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

const checkout = "checkout.session.completed"

// shop is an app whose own users share its workers with the webhooks.
type shop struct {
	*app
	workers chan struct{}

	checkoutWaits, userWaits []time.Duration // guarded by mu
}

// work waits for a worker, and returns when it got one.
func (s *shop) work(takes time.Duration) (began time.Time) {
	s.workers <- struct{}{}
	began = time.Now()
	<-time.After(takes)
	<-s.workers
	return began
}

// takeEvent takes 150 to 300 ms.
func (s *shop) takeEvent(eventType string, sent time.Time) {
	began := s.work(150*time.Millisecond + rand.N(150*time.Millisecond))
	s.mu.Lock()
	defer s.mu.Unlock()
	if eventType == checkout {
		s.checkoutWaits = append(s.checkoutWaits, began.Sub(sent))
	}
}

func (s *shop) serveUser() {
	arrived := time.Now()
	began := s.work(50 * time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.userWaits = append(s.userWaits, began.Sub(arrived))
}

// connectShop puts a shop behind the provider's instance.
func connectShop(t *testing.T, provider *app, s *shop, flags string) {
	server := httptest.NewServer(s.handler(func(_ *app, e *event, _ http.ResponseWriter, _ *http.Request) int {
		provider.mu.Lock()
		sent := provider.sentAt[e.ID]
		provider.mu.Unlock()
		s.takeEvent(e.Type, sent)
		return http.StatusOK
	}))
	t.Cleanup(server.Close)
	provider.processes[0].Expect(t, 0, "connect stripe --to "+server.URL+" "+flags)
}

// TestMonthEnd sends 5 events a second for 30 s, and then 100 a second for 30 s. Every two seconds, one is a checkout.
// Three equal apps get them: directly, with ten slots, and with the defaults. Each has five users a second. The test
// checks that each event arrives once, and with -v prints the waits. It needs the processors for itself.
func TestMonthEnd(t *testing.T) {
	for _, workers := range []int{40, 12} {
		t.Run(fmt.Sprint(workers, " workers"), func(t *testing.T) { monthEnd(t, workers) })
	}
}

func monthEnd(t *testing.T, workers int) {
	provider := emptyApp(t)
	provider.start(1)
	newShop := func() *shop { return &shop{app: emptyApp(t), workers: make(chan struct{}, workers)} }
	direct, tenSlots, defaults := newShop(), newShop(), newShop()
	connectShop(t, provider, defaults, "--secret-file "+rig.TempFile(t, secret))
	connectShop(t, provider, tenSlots, "--source stripe --name ten --concurrency 10")

	var working sync.WaitGroup
	ticks := time.Tick(10 * time.Millisecond)
	for tick := range 6000 {
		<-ticks
		if tick >= 3000 && tick%20 == 0 {
			working.Go(direct.serveUser)
			working.Go(tenSlots.serveUser)
			working.Go(defaults.serveUser)
		}
		if tick < 3000 && tick%20 != 0 {
			continue
		}
		eventType := updated
		if tick%200 == 0 {
			eventType = checkout
		}
		working.Go(func() { provider.send(fmt.Sprint("cus", tick), eventType) })
		working.Go(func() { direct.takeEvent(eventType, time.Now()) })
	}
	working.Wait()

	for _, s := range []*shop{tenSlots, defaults} {
		rig.Eventually(t, "the app has all events", func() bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			return len(s.doneAt) == len(provider.sentAt)
		})
		if s.runs != len(provider.sentAt) {
			t.Errorf("the app has handled %d events, want %d", s.runs, len(provider.sentAt))
		}
	}

	var report strings.Builder
	for name, s := range map[string]*shop{"directly": direct, "ten slots": tenSlots, "the defaults": defaults} {
		slices.Sort(s.userWaits)
		fmt.Fprintf(&report, "\n%s: a checkout waits up to %.1f s, and 95 %% of the users up to %.2f s", name,
			slices.Max(s.checkoutWaits).Seconds(), s.userWaits[len(s.userWaits)*95/100].Seconds())
	}
	t.Log(report.String())
}

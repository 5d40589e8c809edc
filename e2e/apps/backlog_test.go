//go:build apps

package apps_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/netutil"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// limits describes an app that takes 200 ms for an event. A limit of 0 is none.
type limits struct {
	workers     int // further requests wait
	requests    int // further ones get 503
	connections int // further ones aren't accepted until one is closed
	quota       int // for each period; further requests get 429
	period      time.Duration
	hidden      bool // the quota is that of an API behind the app, so the answer is 500
}

// limitedApp is an app with limits, and what it has seen.
type limitedApp struct {
	*app
	limits
	working                        chan struct{}
	used                           map[int]int // of the quota, by period; guarded by mu
	firstAt                        time.Time   // begins the first period, so that the wait for the second is longest
	open, accepted, failed, queued atomic.Int64
}

func (a *limitedApp) answer(_ *app, e *event, _ http.ResponseWriter, _ *http.Request) int {
	arrived, open := time.Now(), int(a.open.Add(1))
	defer a.open.Add(-1)
	switch {
	case a.requests > 0 && open > a.requests:
		a.failed.Add(1)
		return http.StatusServiceUnavailable
	case a.quota > 0 && a.use(arrived) > a.quota:
		a.failed.Add(1)
		if a.hidden {
			return http.StatusInternalServerError
		}
		return http.StatusTooManyRequests
	case a.workers > 0:
		a.working <- struct{}{}
		defer func() { <-a.working }()
		a.queued.Add(int64(time.Since(arrived)))
	}
	if e.Type != ignored {
		<-time.After(200 * time.Millisecond)
	}
	a.accepted.Add(1)
	return http.StatusOK
}

func (a *limitedApp) use(now time.Time) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.firstAt = cmp.Or(a.firstAt, now)
	period := int(now.Sub(a.firstAt) / a.period)
	a.used[period]++
	return a.used[period]
}

// connectPaused connects an app with limits under a name.
func connectPaused(t *testing.T, p *rig.Process, name, flags string, l limits) *limitedApp {
	a := &limitedApp{app: emptyApp(t), limits: l, working: make(chan struct{}, l.workers), used: map[int]int{}}
	server := httptest.NewUnstartedServer(a.handler(a.answer))
	if l.connections > 0 {
		server.Listener = netutil.LimitListener(server.Listener, l.connections)
	}
	server.Start()
	t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	p.Expect(t, 0, "connect stripe --name "+name+" --to "+server.URL+" "+flags)
	p.Expect(t, 0, "handlers pause "+name)
	return a
}

// backlog is a case of TestBacklog.
type backlog struct {
	name         string
	limits       limits
	instances    int
	keys, perKey int
	lasts        time.Duration
	ignoresMost  bool // four of five events
}

// TestBacklog sends one backlog to two equal apps: one with 10 slots, and one with the defaults. It checks
// what they suffer, and with -v prints their rates and waits. The two fast cases need the processors for themselves.
func TestBacklog(t *testing.T) {
	const short, long = time.Minute, 5 * time.Minute
	for _, test := range []backlog{
		{"enough workers", limits{}, 1, 4000, 5, short, false},
		{"ignores most types", limits{}, 1, 18000, 5, short, true},
		{"six workers", limits{workers: 6}, 1, 2000, 5, long, false},
		{"six workers and two instances", limits{workers: 6}, 2, 2000, 5, long, false},
		{"fails above 14 requests", limits{requests: 14}, 1, 3400, 5, long, false},
		{"accepts 14 connections", limits{connections: 14}, 1, 3400, 5, long, false},
		{"100 a second", limits{quota: 100, period: time.Second}, 1, 3400, 5, long, false},
		{"6000 a minute", limits{quota: 6000, period: time.Minute}, 1, 5000, 5, long, false},
		// Ten slots serve each of these keys within a minute, so that handler gets no incident at all.
		{"fails above 14 requests with fewer keys", limits{requests: 14}, 1, 2400, 7, long, false},
		{"6000 a minute with fewer keys", limits{quota: 6000, period: time.Minute}, 1, 2400, 9, long, false},
		{"a quota that answers 500", limits{quota: 6000, period: time.Minute, hidden: true}, 1, 1200, 17, long, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.lasts == long {
				t.Parallel()
			}
			test.run(t)
		})
	}
}

func (b *backlog) run(t *testing.T) {
	provider := emptyApp(t)
	p := provider.start(b.instances)
	apps := map[string]*limitedApp{}
	apps["stripe"] = connectPaused(t, p, "stripe", "--concurrency 10 --secret-file "+rig.TempFile(t, secret), b.limits)
	apps["rising"] = connectPaused(t, p, "rising", "--source stripe", b.limits)
	for group := range b.keys / 8 {
		types := slices.Repeat([]string{updated}, b.perKey)
		if b.ignoresMost {
			types = slices.Repeat([]string{ignored}, b.perKey)
			types[group%b.perKey] = updated
		}
		provider.sendAll(fmt.Sprint("cus", group, "_"), 8, types...)
	}
	for name := range apps {
		p.Expect(t, 0, "handlers resume "+name)
	}
	// Both handlers may get a warning that they are behind. Other trouble would change that incident only while it lasts.
	const (
		ofHandler = `SELECT count(*) FROM incident WHERE name = $1`
		trouble   = ofHandler + ` AND (severity <> 'warning' OR kind <> 'handler_behind')`
	)
	incidents := map[string]int{}
	began := time.Now()
	for time.Since(began) < b.lasts {
		<-time.After(time.Second)
		if provider.world.Count(t, trouble, "rising") > 0 {
			t.Fatalf("the rise has caused trouble:\n%s", p.Command(t, 0, "incidents", "list"))
		}
	}
	for name, a := range apps {
		accepted := a.accepted.Load()
		failed := a.failed.Load()
		timeouts := 0.0
		for _, p := range provider.processes {
			timeouts += p.Metric(t, `inboxd_attempts_total{class="timeout",handler="`+name+`"}`)
		}
		incidents[name] = provider.world.Count(t, ofHandler, name)
		a.mu.Lock()
		broken := a.outOfOrder
		a.mu.Unlock()
		t.Logf("%s: %.0f events a second, %s in its queue, %d of %d calls failed, %g timeouts, %d incidents, "+
			"%d out of order", name, float64(accepted)/time.Since(began).Seconds(),
			time.Duration(a.queued.Load()/max(accepted, 1)).Round(time.Millisecond),
			failed, accepted+failed, timeouts, incidents[name], broken)
		if accepted == 0 || failed > accepted/100 || timeouts > 0 || broken > 0 {
			t.Errorf("%s: want at most 1 %% of failed calls, no timeout, and no broken order", name)
		}
	}
	if incidents["rising"] > incidents["stripe"] {
		t.Errorf("the incidents are %v", incidents)
	}
}

package health_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
)

// monitored is an installation with one handler, books, whose state a test sets.
type monitored struct {
	mu       sync.Mutex
	state    inbox.HealthState
	snapshot *inbox.Snapshot
	fails    string // the method of the store that fails
	records  map[inbox.Subject]inbox.HealthRecord
	notices  []inbox.Notice // without duplicates, as the inbox stores them
	registry *prometheus.Registry

	unroutedError string // as the latest assessment saw it
}

var (
	books = &inbox.Handler{ID: 1, Name: "books"}
	pager = &inbox.Handler{ID: 2, Name: "pager", Sources: []string{inbox.OwnSource}}
)

func (m *monitored) do(method string, change func()) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if method != "" && m.fails == method {
		return inbox.ErrUnavailable
	}
	change()
	return nil
}

func (m *monitored) Current() (s *inbox.Snapshot) {
	_ = m.do("", func() { s = m.snapshot })
	return s
}

func (m *monitored) CollectUnrouted(ctx context.Context, from inbox.UnroutedCursor) (inbox.UnroutedCursor, error) {
	if m.do("CollectUnrouted hangs", func() {}) != nil {
		<-ctx.Done()
		return from, ctx.Err()
	}
	return from, m.do("CollectUnrouted", func() {})
}

func (m *monitored) Vitals(ctx context.Context, _ *inbox.Reach) (*inbox.Vitals, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	v := &inbox.Vitals{At: time.Now()}
	return v, m.do("Vitals", func() { v.Records = maps.Clone(m.records) })
}

func (m *monitored) SaveHealth(_ context.Context, changed []inbox.HealthRecord, _ []inbox.Subject) error {
	return m.do("SaveHealth", func() {
		for _, r := range changed {
			m.records[r.Subject] = r
		}
	})
}

func (m *monitored) Tell(_ context.Context, notice inbox.Notice) error {
	return m.do("Tell", func() {
		if !slices.ContainsFunc(m.notices, func(n inbox.Notice) bool { return n.ID == notice.ID }) {
			m.notices = append(m.notices, notice)
		}
	})
}

// run starts a Monitor, which ends with the test.
func (m *monitored) run(t *testing.T) {
	m.records, m.registry = map[inbox.Subject]inbox.HealthRecord{}, prometheus.NewRegistry()
	monitor := health.NewMonitor(health.MonitorConfig{
		Store: m, Snapshot: m.Current, Leading: func() bool { return true }, Registerer: m.registry,
		Assess: func(_ *inbox.Snapshot, v *inbox.Vitals) []inbox.Assessment {
			a := inbox.Assessment{HandlerID: books.ID, Name: books.Name}
			_ = m.do("", func() {
				a.State = m.state
				a.Findings = make([]inbox.Finding, 2)
			})
			a.Since = v.At
			if v.Records[a.Subject].State == a.State {
				a.Since = v.Records[a.Subject].Since
			}
			_ = m.do("", func() { m.unroutedError = v.UnroutedError })
			return []inbox.Assessment{a}
		},
	})
	go func() { _ = monitor.Run(t.Context()) }()
}

func TestMonitorAnnouncesEachChangeOnce(t *testing.T) {
	t.Parallel()
	type phase struct {
		state   inbox.HealthState
		seconds time.Duration
		fails   string
		unheard bool
	}
	const failing, healthy = inbox.HealthFailing, inbox.HealthHealthy
	for _, test := range []struct {
		name, want string
		phases     []phase
	}{
		{"a restart", "[]", []phase{{state: failing, seconds: 50}, {state: healthy, seconds: 600}}},
		{"hours of failure", "[handler.failing]", []phase{{state: failing, seconds: 9000}}},
		{"a repair", "[handler.failing handler.recovered]", []phase{
			{state: failing, seconds: 90}, {state: inbox.HealthDegraded, seconds: 150}, {state: healthy, seconds: 600},
		}},
		{"it comes and goes", "[handler.failing]", slices.Repeat([]phase{
			{state: failing, seconds: 90}, {state: healthy, seconds: 90},
		}, 5)},
		{"paused", "[handler.failing]", []phase{{state: failing, seconds: 90}, {state: inbox.HealthPaused, seconds: 600}}},
		{"discarded", "[handler.failing]", []phase{{state: failing, seconds: 90}, {state: inbox.HealthIdle, seconds: 600}}},
		{"discarded, and then down", "[handler.failing handler.failing handler.recovered]", []phase{
			{state: failing, seconds: 90},
			{state: inbox.HealthIdle, seconds: 30},
			{state: failing, seconds: 600},
			{state: healthy, seconds: 600},
		}},
		{"a notice isn't stored", "[handler.failing]", []phase{
			{state: failing, seconds: 90, fails: "Tell"}, {state: failing, seconds: 10},
		}},
		{"a record isn't stored", "[handler.failing]", []phase{
			{state: failing, seconds: 30}, {state: failing, seconds: 90, fails: "SaveHealth"}, {state: failing, seconds: 90},
		}},
		{"nobody listens", "[]", []phase{{state: failing, seconds: 600, unheard: true}, {state: healthy, seconds: 600}}},
		{"a later pager", "[handler.failing]", []phase{
			{state: failing, seconds: 600, unheard: true}, {state: failing, seconds: 10},
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := &monitored{}
			for i, p := range test.phases {
				_ = m.do("", func() {
					m.state, m.fails, m.snapshot = p.state, p.fails, &inbox.Snapshot{Handlers: []*inbox.Handler{books}}
					if !p.unheard {
						m.snapshot.Handlers = append(m.snapshot.Handlers, pager)
					}
				})
				if i == 0 { // the monitor needs a snapshot from its start
					m.run(t)
				}
				time.Sleep(p.seconds * time.Second) // of the bubble's clock
			}
			synctest.Wait()
			var got []inbox.NoticeType
			for _, n := range m.notices {
				got = append(got, n.Type)
			}
			if fmt.Sprint(got) != test.want {
				t.Errorf("%s: the notices are %v, want %s", test.name, got, test.want)
			}
		})
	}
}

func TestMonitorShowsUnknownWithoutMeasurements(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := &monitored{state: inbox.HealthHealthy, snapshot: &inbox.Snapshot{Handlers: []*inbox.Handler{books}}}
		m.run(t)
		for _, step := range [][2]string{{"", "healthy"}, {"Vitals", "unknown"}} {
			_ = m.do("", func() { m.fails = step[0] })
			time.Sleep(20 * time.Second) // two of the longest intervals, by the bubble's clock
			families, err := m.registry.Gather()
			if shown := fmt.Sprint(families); err != nil || !strings.Contains(shown, `"`+step[1]+`"`) {
				t.Errorf("the metrics are %s, %v; want the state %s", shown, err, step[1])
			}
		}
	})
}

func TestMonitorAssessesAFailedCollection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := &monitored{state: inbox.HealthHealthy, snapshot: &inbox.Snapshot{Handlers: []*inbox.Handler{books}}}
		m.run(t)
		for _, step := range []struct{ fails, want string }{
			{"CollectUnrouted", inbox.ErrUnavailable.Error()},
			{"CollectUnrouted hangs", context.DeadlineExceeded.Error()},
			{"", ""},
		} {
			_ = m.do("", func() { m.fails = step.fails })
			time.Sleep(90 * time.Second) // two turns that time out, by the bubble's clock
			_ = m.do("", func() {
				if m.unroutedError != step.want {
					t.Errorf("%q: UnroutedError = %q, want %q", step.fails, m.unroutedError, step.want)
				}
			})
		}
	})
}

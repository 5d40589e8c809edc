package health

import (
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
)

// outdatedAfter is how long an assessment stays valid. After that the Monitor must be stuck, so all states are
// reported as unknown.
const outdatedAfter = assessAtLeast + assessTimeout + assessEvery

var (
	healthMetric = prometheus.NewDesc("inboxd_health",
		"1 for the current state of a source or a handler. Reported only by the leader.",
		[]string{"source", "handler", "state"}, nil)
	findingMetric = prometheus.NewDesc("inboxd_finding",
		"1 for each kind of finding that a source or a handler has. Reported only by the leader.",
		[]string{"source", "handler", "kind", "severity"}, nil)
)

// healthMetrics exposes the latest assessments. A scrape always sees the complete result of one turn.
type healthMetrics struct {
	latest atomic.Pointer[assessed] // nil while this instance isn't the leader
}

type assessed struct {
	at  time.Time
	all []inbox.Assessment
}

func (m *healthMetrics) show(all []inbox.Assessment) { m.latest.Store(&assessed{time.Now(), all}) }

// Describe implements prometheus.Collector.
func (m *healthMetrics) Describe(out chan<- *prometheus.Desc) {
	out <- healthMetric
	out <- findingMetric
}

// Collect implements prometheus.Collector.
func (m *healthMetrics) Collect(out chan<- prometheus.Metric) {
	shown := m.latest.Load()
	if shown == nil {
		return
	}
	for _, a := range shown.all {
		source, handler := a.Name, ""
		if a.HandlerID != 0 {
			source, handler = "", a.Name
		}
		if time.Since(shown.at) > outdatedAfter {
			a.State = inbox.HealthUnknown
		}
		out <- prometheus.MustNewConstMetric(healthMetric, prometheus.GaugeValue, 1, source, handler, string(a.State))
		seen := make(map[string]bool) // a duplicate series would fail the whole scrape
		for _, f := range a.Findings {
			if !seen[f.Kind] {
				seen[f.Kind] = true
				out <- prometheus.MustNewConstMetric(findingMetric, prometheus.GaugeValue, 1,
					source, handler, f.Kind, string(f.Severity))
			}
		}
	}
}

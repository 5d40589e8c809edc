package gapcheck

import (
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/meter"
)

var (
	checkedMetric = prometheus.NewDesc("inboxd_gap_checked_until_timestamp_seconds",
		"The time up to which the provider's event list has been compared with the inbox. Reported only by the leader.",
		[]string{"source"}, nil)
	missingMetric = prometheus.NewDesc("inboxd_gap_missing_events",
		"Events that the provider lists and the inbox lacks, counted up to 10,000. Reported only by the leader.",
		[]string{"source"}, nil)
)

type metrics struct {
	messages *prometheus.CounterVec
	checks   *prometheus.CounterVec
	gauges   atomic.Pointer[[]prometheus.Metric] // replaced as a whole, so that a scrape sees one consistent set
}

func newMetrics(registerer prometheus.Registerer) *metrics {
	m := &metrics{
		messages: meter.CounterVec(registerer, "inboxd_gap_messages_total",
			"Events that gap checks have found, by result: reported (for the first time) or stored.", "source", "result"),
		checks: meter.CounterVec(registerer, "inboxd_gap_checks_total",
			"Finished gap checks, by result: done or failed.", "source", "result"),
	}
	m.show(nil, nil)
	registerer.MustRegister(m)
	return m
}

// The values of the label result of inboxd_gap_messages_total.
const (
	resultReported = "reported"
	resultStored   = "stored"
)

func (m *metrics) show(snapshot *inbox.Snapshot, states map[int64]*inbox.GapState) {
	var gauges []prometheus.Metric
	for id, g := range states {
		source := snapshot.SourceByID(id)
		if source == nil {
			continue
		}
		add := func(desc *prometheus.Desc, value int64) {
			gauges = append(gauges, prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(value), source.Name))
		}
		add(missingMetric, g.Missing.N+g.Refused.N)
		if !g.CheckedUntil.IsZero() {
			add(checkedMetric, g.CheckedUntil.Unix())
		}
		// Start at 0, or Prometheus would miss the first increase.
		m.messages.WithLabelValues(source.Name, resultReported)
		m.messages.WithLabelValues(source.Name, resultStored)
	}
	m.gauges.Store(&gauges)
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(out chan<- *prometheus.Desc) {
	out <- checkedMetric
	out <- missingMetric
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(out chan<- prometheus.Metric) {
	for _, gauge := range *m.gauges.Load() {
		out <- gauge
	}
}

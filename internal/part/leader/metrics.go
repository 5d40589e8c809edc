package leader

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/lib/meter"
)

// metrics contains a Leader's Prometheus metrics.
type metrics struct {
	leading   prometheus.Gauge
	turned    prometheus.Gauge
	until     prometheus.Gauge
	reclaimed prometheus.Counter
	swept     prometheus.Counter
	orphans   prometheus.Counter

	// Only the leader reports these counts.
	pending      *prometheus.GaugeVec
	oldest       *prometheus.GaugeVec
	parked       *prometheus.GaugeVec
	parking      *prometheus.GaugeVec
	refusedRatio *prometheus.GaugeVec
	refusing     *prometheus.GaugeVec
	quiet        *prometheus.GaugeVec
	silent       *prometheus.GaugeVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{}
	m.leading = meter.Gauge(r, "inboxd_leader",
		"1 while this instance is the leader.")
	m.turned = meter.Gauge(r, "inboxd_leader_turn_timestamp_seconds",
		"When this instance last completed the leader's work, including the counts, as Unix time; 0 if it never has.")
	m.until = meter.Gauge(r, "inboxd_partitions_until_timestamp_seconds",
		"The end of the last partition that this instance has created or checked, as Unix time; 0 if it never has.")
	m.reclaimed = meter.Counter(r, "inboxd_reclaimed_total",
		"Claims that were released because their lease had expired.")
	m.swept = meter.Counter(r, "inboxd_lanes_swept_total",
		"Ordering keys that were waiting for nothing and that the leader unblocked.")
	m.orphans = meter.Counter(r, "inboxd_orphans_discarded_total",
		"Deliveries that were discarded because their handler was deleted.")
	m.pending = meter.GaugeVec(r, "inboxd_pending",
		"PENDING or FAILED deliveries, counted up to 100000. Reported only by the leader.", "handler")
	m.oldest = meter.GaugeVec(r, "inboxd_oldest_pending_seconds",
		"How long the oldest due delivery has been due.", "handler")
	m.parked = meter.GaugeVec(r, "inboxd_parked",
		"MANUAL_REQUIRED deliveries, counted up to 100000. Reported only by the leader.", "handler")
	m.parking = meter.GaugeVec(r, "inboxd_parking",
		"Items that wait for an operator, by place, counted up to a limit; 0 for a source that refuses requests "+
			"without storing them. Reported only by the leader.", "place", "handler", "source")
	m.refusedRatio = meter.GaugeVec(r, "inboxd_source_refused_ratio",
		"The fraction of a source's requests that were refused in the last 15 minutes, across all instances. "+
			"Reported only by the leader.", "source")
	m.refusing = meter.GaugeVec(r, "inboxd_source_refusing",
		"1 while the source is failing because it refuses requests, or "+
			"while inboxd_source_refused_ratio is at least --refused-ratio and at least 10 requests were refused.",
		"source")
	m.quiet = meter.GaugeVec(r, "inboxd_source_quiet_seconds",
		"The time since a source last accepted a request, or since it was registered if it has accepted none. "+
			"Reported only by the leader.", "source")
	m.silent = meter.GaugeVec(r, "inboxd_source_silent",
		"1 while inboxd_source_quiet_seconds exceeds the source's silent_after.", "source")
	return m
}

func (m *metrics) counts() []*prometheus.GaugeVec {
	return []*prometheus.GaugeVec{
		m.pending, m.oldest, m.parked, m.parking, m.refusedRatio, m.refusing, m.quiet, m.silent,
	}
}

package ingest

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/meter"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

type metrics struct {
	accepted   *prometheus.CounterVec
	duplicates *prometheus.CounterVec
	sameFact   *prometheus.CounterVec
	rejected   *prometheus.CounterVec
	leftOut    *prometheus.CounterVec
	handshakes *prometheus.CounterVec
	latency    prometheus.Histogram
	batchSize  prometheus.Histogram
	intake     prometheus.Gauge
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		accepted: meter.CounterVec(r, "inboxd_messages_accepted_total",
			"Messages committed for the first time.", "source"),
		duplicates: meter.CounterVec(r, "inboxd_messages_duplicate_total",
			"Messages whose (source, message_id) was already stored. The label body is same or different.", "source", "body"),
		sameFact: meter.CounterVec(r, "inboxd_messages_same_fact_total",
			"Messages stored as DUPLICATE and not delivered, because another message has the same business key.", "source"),
		rejected: meter.CounterVec(r, "inboxd_requests_rejected_total",
			"Requests that were not answered with 2xx. For an unknown source, the label source is empty.", "source", "reason"),
		leftOut: meter.CounterVec(r, "inboxd_quarantine_left_out_total",
			"Refused requests that were not quarantined: sampled (too many similar requests), "+
				"queue_full (the database is slow or unreachable), rate_limited (at a disabled source) or too_large.",
			"source", "why"),
		handshakes: meter.CounterVec(r, "inboxd_handshakes_total",
			"Provider handshakes that were answered successfully.", "source"),
		latency: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "inboxd_ingest_seconds", Help: "Time from a request's last byte to its commit.",
			Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5},
		}),
		batchSize: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "inboxd_ingest_batch_messages", Help: "Number of messages in each ingest transaction.",
			Buckets: []float64{1, 2, 4, 8, 16, 32, 64, 128, 256},
		}),
		intake: meter.Gauge(r, "inboxd_intake_bytes", "Bytes reserved for requests that are not answered yet."),
	}
	r.MustRegister(m.latency, m.batchSize)
	return m
}

// Failures counts the errors of handlers' expressions on newly stored messages. A Server and a Recheck share one
// Failures.
type Failures struct {
	Tally *tally.Counter // counts them for health; may be nil
	total *prometheus.CounterVec
}

// NewFailures registers the counter with r.
func NewFailures(r prometheus.Registerer) *Failures {
	return &Failures{total: meter.CounterVec(r, "inboxd_expression_failures_total",
		"Messages that were not delivered to a handler because its expression failed on them.", "handler")}
}

func (f *Failures) count(snapshot *inbox.Snapshot, messages []inbox.Message, stored []inbox.Stored) {
	if f == nil {
		return
	}
	for i := range stored {
		if stored[i].Duplicate {
			continue
		}
		for _, failure := range messages[i].Headers.ExpressionFailures() {
			if h := snapshot.Handler(failure.HandlerID); h != nil {
				f.total.WithLabelValues(h.Name).Inc()
				f.Tally.Add(tally.Key{HandlerID: h.ID, Kind: tally.Skipped},
					tally.Event{Reason: failure.Reason, Sample: stored[i].ID})
			}
		}
	}
}

package processor

import (
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// Metrics contains the Prometheus metrics of one or more Processors.
type Metrics struct {
	transitions    *prometheus.CounterVec
	attempts       *prometheus.CounterVec
	attemptSeconds prometheus.Histogram
	claimLatency   prometheus.Histogram
	claimTurn      prometheus.Gauge
	wait           prometheus.Histogram
	endToEnd       prometheus.Histogram
	stale          prometheus.Counter
	late           *prometheus.CounterVec
	breakers       *prometheus.GaugeVec
	slots          *slotsGauge
	loading        *prometheus.GaugeVec
}

var latencyBuckets = []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300}

// NewMetrics registers the metrics with names that start with prefix. by is the name of the label that identifies the
// handler, such as "handler" or "source".
func NewMetrics(r prometheus.Registerer, prefix, by string) *Metrics {
	m := NewBasicMetrics(r, prefix, by)
	r.MustRegister(m.late, m.breakers, m.slots, m.loading)
	return m
}

// NewBasicMetrics is like NewMetrics, but doesn't register the metrics of late arrivals, circuit breakers, changing
// slots and memory. It is for a Processor whose handlers have none of these.
func NewBasicMetrics(r prometheus.Registerer, prefix, by string) *Metrics {
	m := &Metrics{
		transitions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "_transitions_total",
			Help: "Deliveries or outbox tasks that this instance moved to each status.",
		}, []string{"status"}),
		attempts: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "_attempts_total",
			Help: "Attempts by " + by + " and failure class. The class ok counts successes.",
		}, []string{by, "class"}),
		attemptSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: prefix + "_attempt_seconds", Help: "Duration of attempts.", Buckets: latencyBuckets,
		}),
		claimLatency: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: prefix + "_claim_seconds", Help: "Duration of claim statements.",
			Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, 1, 5},
		}),
		claimTurn: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: prefix + "_claim_turn_timestamp_seconds",
			Help: "Unix time of this instance's last successful poll for ready deliveries or outbox tasks.",
		}),
		wait: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    prefix + "_delivery_wait_seconds",
			Help:    "Time from receiving a message to the start of its first attempt.",
			Buckets: latencyBuckets,
		}),
		endToEnd: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    prefix + "_end_to_end_seconds",
			Help:    "Time from receiving a message to its successful delivery, including retries.",
			Buckets: latencyBuckets,
		}),
		stale: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "_stale_writebacks_total",
			Help: "Results that were ignored because their claim had been lost.",
		}),
		late: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "_late_total",
			Help: "Late messages by action: marked (sent with inbox-late, counted per attempt) or held (parked).",
		}, []string{by, "action"}),
		loading: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "_deliveries_awaiting_memory",
			Help: "Claimed deliveries that wait for the memory of their large bodies, or for their loading.",
		}, []string{by}),
		breakers: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "_breaker_open",
			Help: "1 while the handler's circuit breaker is open on this instance, otherwise 0.",
		}, []string{by}),
		slots: &slotsGauge{desc: prometheus.NewDesc(prefix+"_handler_slots",
			"Requests that this instance may now have in flight to a handler with pass_rejected.", []string{by}, nil)},
	}

	r.MustRegister(m.transitions, m.attempts, m.attemptSeconds, m.claimLatency, m.claimTurn,
		m.wait, m.endToEnd, m.stale)
	return m
}

// slotsGauge asks the newest Processor at each scrape, because slots also fall while nothing is sent.
type slotsGauge struct {
	desc *prometheus.Desc
	of   atomic.Pointer[Processor]
}

func (g *slotsGauge) Describe(to chan<- *prometheus.Desc) { to <- g.desc }

func (g *slotsGauge) Collect(to chan<- prometheus.Metric) {
	if p := g.of.Load(); p != nil {
		for h, slots := range p.presentSlots() {
			to <- prometheus.MustNewConstMetric(g.desc, prometheus.GaugeValue, float64(slots), h.Name)
		}
	}
}

package spool

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/lib/meter"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

type metrics struct {
	written, taken                            prometheus.Counter
	bytes, limit, files, oldest, held, usable prometheus.Gauge
}

func newMetrics(r prometheus.Registerer) *metrics {
	return &metrics{
		written: meter.Counter(r, "inboxd_spool_written_total", "Requests that this instance has written to the spool."),
		taken:   meter.Counter(r, "inboxd_spool_taken_total", "Spooled requests that this instance has committed."),
		bytes: meter.Gauge(r, "inboxd_spool_bytes",
			"Size of the spool's files that wait for the database. Instances that share a spool report the same value."),
		limit: meter.Gauge(r, "inboxd_spool_max_bytes", "The value of --spool-max-size."),
		files: meter.Gauge(r, "inboxd_spool_files", "Files in the spool that wait for the database."),
		oldest: meter.Gauge(r, "inboxd_spool_oldest_seconds",
			"Age of the oldest file that waits for the database; 0 if none does."),
		held: meter.Gauge(r, "inboxd_spool_held_files", "Files in the spool that wait for an operator."),
		usable: meter.Gauge(r, "inboxd_spool_usable",
			"1 if this instance can write to the spool, and it isn't full; otherwise 0."),
	}
}

func (m *metrics) show(s *tally.Spool) {
	m.bytes.Set(float64(s.Bytes))
	m.files.Set(float64(s.Files))
	m.held.Set(float64(s.HeldFiles))
	m.oldest.Set(s.Age(time.Now()).Seconds())
}

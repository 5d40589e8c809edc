package orderbreak

import "github.com/prometheus/client_golang/prometheus"

func newRepairsCounter(r prometheus.Registerer) *prometheus.CounterVec {
	repairs := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "inboxd_repairs_total",
		Help: "Automatic repairs of a newest state, counted by the leader. The result is accepted, failed, withdrawn " +
			"(a condition no longer held) or discarded (by an operator).",
	}, []string{"handler", "result"})
	r.MustRegister(repairs)
	return repairs
}

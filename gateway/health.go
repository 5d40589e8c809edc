package gateway

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/postgres"
)

// health serves the readiness probes of load balancers and process supervisors.
type health struct {
	db        *postgres.DB
	snapshots *postgres.Snapshots
	metric    prometheus.Gauge // whether it is ready

	log zerolog.Logger

	mu       sync.Mutex // guards the fields below
	draining bool
	checked  time.Time // time of the last check, whose result is cached for readyCache
	err      error
	newer    string // advice if a newer release has migrated the schema; otherwise ""
}

// readyCache limits the load that probes put on the database.
const (
	readyCache    = 250 * time.Millisecond
	readyTimeout  = time.Second
	readyInterval = 5 * time.Second // how often the metric is updated, even without probes
)

var errDraining = errors.New("draining")

func (h *health) drain() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.draining = true
	h.metric.Set(0)
}

// watch updates the readiness metric until ctx is done, so that a scrape never queries the database.
func (h *health) watch(ctx context.Context) error {
	ticker := time.NewTicker(readyInterval)
	defer ticker.Stop()
	for {
		if h.ready(ctx) == nil {
			h.checkSchema(ctx)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// checkSchema checks whether a newer release has migrated the database, which may happen at any time.
func (h *health) checkSchema(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	schema, err := h.db.Schema(ctx)
	if err != nil {
		return // the readiness check reports database errors
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if newer := schema.Newer(); newer != h.newer {
		h.newer = newer
		if newer != "" {
			h.log.Warn().Msg(newer)
		}
	}
}

// notes returns warnings about the database for operators.
func (h *health) notes() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.newer == "" {
		return nil
	}
	return []string{h.newer}
}

// livenessProbe always responds with 200, which shows that the process is alive.
var livenessProbe = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })

// probe returns a readiness probe. notes returns warnings that are appended for operators. If notes is nil, the probe
// is public and omits the details of database errors.
func (h *health) probe(notes func() []string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := h.ready(r.Context()); err != nil {
			text := "the database is unreachable, read-only or not migrated"
			if errors.Is(err, errDraining) {
				text = err.Error()
			} else if notes != nil {
				text += "\n" + err.Error()
			}
			http.Error(w, text, http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ready")
		if notes != nil {
			for _, line := range notes() {
				fmt.Fprintln(w, line)
			}
		}
	})
}

// ready checks the database, and caches the result for readyCache.
func (h *health) ready(ctx context.Context) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.draining {
		return errDraining
	}
	if time.Since(h.checked) > readyCache {
		// The result is shared, so one client's disconnect must not cancel the check.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readyTimeout)
		defer cancel()
		h.err = h.db.Ready(ctx)
		if h.err == nil && h.snapshots.Current().Version == 0 {
			h.err = h.snapshots.Refresh(ctx) // its error explains why there is no snapshot
		}
		h.checked = time.Now()
		h.metric.Set(0)
		if h.err == nil {
			h.metric.Set(1)
		}
	}
	return h.err
}

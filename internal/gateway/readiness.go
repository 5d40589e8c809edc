package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/meter"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// readiness serves the readiness probes of load balancers and process supervisors.
type readiness struct {
	db        *postgres.DB
	snapshots *postgres.Snapshots
	metric    prometheus.Gauge // whether it is ready
	timeout   time.Duration    // see Config.ReadyTimeout

	canSpool   func() bool // reports whether the instance can accept requests without the database
	isSpooling func() bool // reports whether it does so now
	awaitsKey  func() bool // reports whether it has yet to create its key file

	// An instance that is locked out probably has wrong settings, so it must not replace working ones in a rollout.
	logins *dberr.Logins

	log      zerolog.Logger
	reporter *health.Reporter // nil for a read-only instance
	reaches  atomic.Bool      // the last check of the database has passed, and the instance isn't draining

	draining atomic.Bool

	mu      sync.Mutex // guards the fields below
	gated   gateCheck
	checked time.Time // time of the last check, whose result is cached for readyCache
	err     error
	newer   string // advice if a newer release has migrated the schema; otherwise ""
}

// readyCache limits the load that probes put on the database.
const (
	readyCache    = 250 * time.Millisecond
	readyTimeout  = time.Second
	readyInterval = 5 * time.Second // how often the metric is updated, even without probes
)

var (
	errDraining = errors.New("draining")
	errSpooling = errors.New("the database can't be used, so requests go to the spool")
	errNoKey    = errors.New("the key file isn't created yet; see the log")
	errUnable   = errors.New("this instance can't use stored secrets, and another instance can")
)

func (h *readiness) drain() {
	h.draining.Store(true)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reaches.Store(false)
	h.metric.Set(0)
}

// check updates the readiness metric, so that a scrape never queries the database. It also checks whether a newer
// release has migrated the database, which may happen at any time.
func (h *readiness) check(ctx context.Context) error {
	if err := h.ready(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	schema, err := h.db.Schema(ctx)
	if err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if newer := schema.Newer(); newer != h.newer {
		h.newer = newer
		if newer != "" {
			h.log.Warn().Msg(newer)
		}
	}
	return nil
}

// notes returns warnings about the database for operators.
func (h *readiness) notes() []string {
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
func (h *readiness) probe(notes func() []string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := errSpooling
		if h.draining.Load() || !h.isSpooling() || h.logins.LockedOut() { // a database that hangs would delay the answer
			err = h.ready(r.Context())
		}
		if err != nil && h.spoolMakesUpFor(err) {
			fmt.Fprintln(w, "ready")
			if notes != nil {
				fmt.Fprintln(w, errSpooling)
			}
			return
		}
		if err != nil {
			text := "the database is unreachable, read-only or not migrated"
			if h.logins.LockedOut() && notes != nil {
				text += "\nit refuses this instance's password, role or database name"
			}
			switch unable := errors.Is(err, errUnable); {
			case errors.Is(err, startgate.ErrClosed):
				text = startgate.ErrClosed.Error()
			case errors.Is(err, errDraining), errors.Is(err, errNoKey), unable && notes != nil:
				text = err.Error()
			case unable:
				text = errUnable.Error()
			case notes != nil:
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

// spoolMakesUpFor reports whether the instance is ready despite an error of ready.
func (h *readiness) spoolMakesUpFor(err error) bool {
	return !errors.Is(err, errDraining) && !errors.Is(err, errUnable) && !h.logins.LockedOut() && h.canSpool()
}

// ready checks the database, and caches the result for readyCache.
func (h *readiness) ready(ctx context.Context) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.draining.Load() {
		return errDraining
	}
	if time.Since(h.checked) > readyCache {
		// The result is shared, so one client's disconnect must not cancel the check.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cmp.Or(h.timeout, readyTimeout))
		defer cancel()
		started := time.Now()
		var reported error
		h.err, reported = h.checkDatabase(ctx)
		h.logins.Note(h.err)
		h.reaches.Store(h.err == nil)
		if h.reporter != nil {
			h.reporter.Note(health.TaskDatabase, started, reported)
			if err := h.reporter.Unable(); err != nil && h.err == nil {
				h.err = fmt.Errorf("%w: %w", errUnable, err)
			}
		}
		if h.err == nil && h.awaitsKey() {
			h.err = errNoKey
		}
		h.checked = time.Now()
		h.metric.Set(meter.OneIf(h.err == nil || h.spoolMakesUpFor(h.err)))
	}
	return h.err
}

// checkDatabase returns why the instance can't use the database, and the result to report. The caller must lock h.mu.
func (h *readiness) checkDatabase(ctx context.Context) (why, reported error) {
	if h.gated.gate.Closed() {
		return h.gated.run(ctx, h.db)
	}
	err := h.db.Ready(ctx)
	if err == nil && h.snapshots.Current().Version == 0 {
		err = h.snapshots.Refresh(ctx) // its error explains why there is no snapshot
	}
	return err, err
}

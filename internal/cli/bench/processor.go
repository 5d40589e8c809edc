package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/processor"
)

// processorCommand runs a processor that only reports each attempt, without sending it. The benchmark may kill it.
type processorCommand struct {
	childDatabase
	Failures int // percent
}

// attemptReport is a line of its output, written before the result is recorded.
type attemptReport struct {
	Message int64
	Failed  bool            `json:",omitempty"`
	Claims  []time.Duration `json:",omitempty"` // durations of the claims since the last report
}

// maxClaims keeps a report within 4096 bytes (pipe(7), PIPE_BUF). Such writes are atomic, so the reports of several
// processes don't interleave.
const maxClaims = 200

func (cmd *processorCommand) Run(ctx context.Context, p *Program) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 4)
	if err != nil {
		return err
	}
	defer db.Close()
	snapshots := db.Snapshots()
	if err := snapshots.Refresh(ctx); err != nil {
		return err
	}
	settings := gateway.Settings{LogLevel: "warn"}
	reporter := &attemptReporter{DB: db, failures: cmd.Failures, out: json.NewEncoder(p.Out)}
	return processor.New(processor.Config{
		Store: reporter, Snapshots: snapshots, Carrier: reporter, Owner: fmt.Sprint("bench ", os.Getpid()),
		Sizes: db, Logger: settings.Logger(p.Err),
		Metrics: processor.NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
	}).Run(ctx)
}

// attemptReporter is both a store that times claims and a carrier that fails at random.
type attemptReporter struct {
	*postgres.DB
	failures int // percent

	mu     sync.Mutex // guards the rest
	out    *json.Encoder
	claims []time.Duration
}

func (r *attemptReporter) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	started := time.Now()
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if len(r.claims) < maxClaims {
			r.claims = append(r.claims, time.Since(started))
		}
	}()
	return r.DB.Claim(ctx, owner, token, wants)
}

func (r *attemptReporter) Forward(
	_ context.Context, _ *inbox.Handler, _ string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	r.mu.Lock()
	defer r.mu.Unlock()
	report := attemptReport{Message: m.ID, Failed: rand.IntN(100) < r.failures, Claims: r.claims}
	r.claims = r.claims[:0]
	if err := r.out.Encode(report); err != nil {
		return inbox.Result{Claim: c, Verdict: inbox.VerdictRelease} // the reader has closed the pipe
	}
	if report.Failed {
		return inbox.Result{
			Claim: c, Verdict: inbox.VerdictRetry, Class: inbox.ClassStatus, Error: "simulated failure",
		}
	}
	return inbox.Result{Claim: c, Verdict: inbox.VerdictDone}
}

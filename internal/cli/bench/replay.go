package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

type replayCommand struct {
	database
	Parked      int           `default:"50000" help:"Number of parked deliveries for the bulk job to retry. They belong to the handler that also receives the new messages."`
	Rate        int           `default:"100" help:"New messages sent per second."`
	Pace        int           `help:"Limit the bulk job to this many deliveries per second; 0 means no limit."`
	Duration    time.Duration `default:"5s" help:"Duration of each latency measurement."`
	Work        time.Duration `default:"5ms" help:"Time that the handler takes for each message."`
	Concurrency int           `default:"20" help:"Maximum number of concurrent requests to the handler."`
	Size        int           `default:"1500" help:"Size of each message body in bytes."`
	Rounds      int           `default:"6" help:"Number of rounds. Each measures once without the bulk job and once with it."`
}

// quantiles are of durations, in milliseconds.
type quantiles struct{ p50, p95, p99 float64 }

// Validate rejects flag values that can't be measured.
func (cmd *replayCommand) Validate() error {
	if cmd.Parked < 1 || cmd.Rate < 1 || cmd.Rounds < 1 || cmd.Size < minBody || cmd.Concurrency < 1 ||
		cmd.Duration <= 0 {
		return fmt.Errorf("give at least 1 parked delivery, 1 message per second, 1 round, a concurrency of 1, "+
			"a duration and %d bytes", minBody)
	}
	return nil
}

// Run measures how much a bulk job delays new messages.
func (cmd *replayCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

// measure parks deliveries, starts a gateway, and measures the latency of new messages with and without a job that
// retries the parked ones. The two cases alternate, so that changes in the machine's speed affect both.
func (cmd *replayCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) (figures []figure, err error) {
	sink, err := startReplaySink(cmd.Work)
	if err != nil {
		return nil, err
	}
	defer sink.server.Close()
	if err := cmd.park(ctx, conn, databaseURL, "http://"+sink.address+"/"); err != nil {
		return nil, err
	}
	verifier, err := loadVerifier(ctx, databaseURL)
	if err != nil {
		return nil, err
	}
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	gateway, address, err := startGateway(ctx, databaseURL, "ingest,processor")
	if err != nil {
		return nil, err
	}
	defer func() {
		_, stopErr := gateway.stop()
		err = errors.Join(err, stopErr)
	}()
	if err := awaitReady(ctx, address); err != nil {
		return nil, err
	}
	live := liveLoad{to: "http://" + address, rate: cmd.Rate, size: cmd.Size, verifier: verifier, sink: sink}
	// Warm up connection pools and caches.
	if _, err := live.run(ctx, min(cmd.Duration, 2*time.Second)); err != nil {
		return nil, err
	}
	var alone, beside []time.Duration
	var moved, seconds float64
	for round := range cmd.Rounds {
		without, err := live.run(ctx, cmd.Duration)
		if err != nil {
			return nil, err
		}
		job, err := startRetry(ctx, db, cmd.Pace)
		if err != nil {
			return nil, err
		}
		started := time.Now()
		with, err := live.run(ctx, cmd.Duration)
		if err != nil {
			return nil, err
		}
		took := time.Since(started).Seconds()
		ended, err := db.CancelJob(ctx, actor, job.ID)
		if errors.Is(err, inbox.ErrConflict) {
			err = errors.New(
				"the job was done before the measurement: give more --parked, fewer --rounds or a shorter --duration",
			)
		}
		if err != nil {
			return nil, err
		}
		moved += float64(ended.Moved)
		seconds += took
		alone = append(alone, without...)
		beside = append(beside, with...)
		fmt.Fprintf(log, "round %d  p95 %.1f ms alone, %.1f ms with a job of %.0f/s\n", round+1,
			quantilesOf(without).p95, quantilesOf(with).p95, float64(ended.Moved)/took)
	}
	without := quantilesOf(alone)
	with := quantilesOf(beside)
	return []figure{
		measured("replay: live messages without a job, p50", without.p50, "ms"),
		measured("replay: live messages without a job, p95", without.p95, "ms"),
		measured("replay: live messages beside a job, p50", with.p50, "ms"),
		measured("replay: live messages beside a job, p95", with.p95, "ms"),
		measured("replay: beside a job against without, p95", with.p95/without.p95, "").atMost(2),
		measured("replay: job", moved/seconds, "messages/s"),
	}, nil
}

// park creates parked deliveries for the handler.
func (cmd *replayCommand) park(ctx context.Context, conn *pgx.Conn, databaseURL, handlerURL string) error {
	if err := emptyTables(ctx, conn); err != nil {
		return err
	}
	if err := register(ctx, conn, handlerURL, cmd.Concurrency, false); err != nil {
		return err
	}
	if err := fillBacklog(ctx, databaseURL, cmd.Parked, cmd.Size); err != nil {
		return err
	}
	for _, statement := range []string{`UPDATE delivery SET status = 'MANUAL_REQUIRED'`, `VACUUM ANALYZE delivery`} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return fmt.Errorf("park: %w", err)
		}
	}
	return nil
}

// startRetry creates a job that retries the parked deliveries.
func startRetry(ctx context.Context, db *postgres.DB, pace int) (*inbox.Job, error) {
	handler, err := db.HandlerNamed(ctx, "bench")
	if err != nil {
		return nil, err
	}
	job := &inbox.Job{
		Action: inbox.JobRetry, Filter: inbox.Filter{Status: inbox.ManualRequired, HandlerID: handler},
		Handler: "bench", Pace: pace,
	}
	return job, db.CreateJob(ctx, actor, job)
}

func quantilesOf(latencies []time.Duration) quantiles {
	sorted := slices.Sorted(slices.Values(latencies))
	at := func(q float64) float64 {
		return float64(sorted[int(q*float64(len(sorted)-1))].Microseconds()) / 1000
	}
	return quantiles{at(.5), at(.95), at(.99)}
}

// liveLoad sends messages at a fixed rate, without waiting for responses.
type liveLoad struct {
	to         string
	rate, size int
	verifier   *providers.Verifier
	sink       *replaySink
}

func (l liveLoad) run(ctx context.Context, duration time.Duration) ([]time.Duration, error) {
	count := max(1, int(duration.Seconds()*float64(l.rate)))
	var (
		wg    sync.WaitGroup
		mu    sync.Mutex
		wrong error
	)
	prefix := fmt.Sprintf("evt_live_%d_", time.Now().UnixNano())
	due := make([]time.Time, count)
	began := time.Now()
	for n := range count {
		due[n] = began.Add(time.Duration(n) * time.Second / time.Duration(l.rate))
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(time.Until(due[n])):
		}
		wg.Go(func() {
			if err := l.send(ctx, fmt.Sprint(prefix, n)); err != nil {
				mu.Lock()
				defer mu.Unlock()
				wrong = err
			}
		})
	}
	wg.Wait()
	if wrong != nil {
		return nil, wrong
	}
	latencies := make([]time.Duration, count)
	for n := range count {
		arrived, err := l.sink.await(ctx, fmt.Sprint(prefix, n))
		if err != nil {
			return nil, err
		}
		latencies[n] = arrived.Sub(due[n])
	}
	return latencies, nil
}

// send signs a message and posts it.
func (l liveLoad) send(ctx context.Context, id string) error {
	signed, err := l.verifier.Sign(providers.Draft{Path: "/in/bench", Body: newBody(id, l.size), Now: time.Now()})
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, signed.Method, l.to+signed.Path, bytes.NewReader(signed.Body))
	if err != nil {
		return err
	}
	request.Header = signed.Header
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if _, err := io.Copy(io.Discard, answer.Body); err != nil { // so that the connection can be reused
		return err
	}
	if answer.StatusCode/100 != 2 {
		return fmt.Errorf("a live message got status %d", answer.StatusCode)
	}
	return nil
}

// replaySink is a slow handler that records when each message first arrived.
type replaySink struct {
	server  *http.Server
	address string

	mu      sync.Mutex
	arrived map[string]time.Time
	more    chan struct{} // closed and replaced when a message arrives
}

func startReplaySink(work time.Duration) (*replaySink, error) {
	s := &replaySink{arrived: make(map[string]time.Time), more: make(chan struct{})}
	var err error
	s.server, s.address, err = startServer(func(_ http.ResponseWriter, r *http.Request) {
		id := r.Header.Get("Inbox-Message-Id")
		now := time.Now()
		s.mu.Lock()
		if _, ok := s.arrived[id]; !ok {
			s.arrived[id] = now
			close(s.more)
			s.more = make(chan struct{})
		}
		s.mu.Unlock()
		_, _ = io.Copy(io.Discard, r.Body)
		time.Sleep(work)
	})
	return s, err
}

// await waits for the message and returns its arrival time.
func (s *replaySink) await(ctx context.Context, id string) (time.Time, error) {
	for {
		s.mu.Lock()
		at, ok := s.arrived[id]
		more := s.more
		s.mu.Unlock()
		if ok {
			return at, nil
		}
		select {
		case <-ctx.Done():
			return at, ctx.Err()
		case <-more:
		}
	}
}

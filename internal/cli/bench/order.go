package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/leader"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

type orderCommand struct {
	database
	Backlog   int           `default:"1000000" help:"Number of deliveries in the backlog."`
	Keys      int           `default:"10" help:"Number of distinct ordering keys in the backlog."`
	Failures  int           `default:"20" help:"Percentage of delivery attempts that fail."`
	Instances int           `default:"2" help:"Number of processes that deliver concurrently."`
	Kills     int           `default:"2" help:"Number of delivering processes to kill and replace, one at a time, during the first half of the run."`
	Duration  time.Duration `default:"1m" help:"Duration of the run. Deliveries that a killed process had claimed are retried after 16 seconds."`
}

// orderBacklog inserts deliveries that wait in lanes without a head. Their numbers are consecutive, and their keys are
// assigned round-robin.
const orderBacklog = `
WITH message AS (
    INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, ordering_key, content_type,
                               headers, body)
    SELECT nextval('inbox_message_id'), now(), s.id, 'evt_' || n, 'order.changed', 'order ' || n % @keys,
           'application/json', '', '{}'
    FROM source AS s, generate_series(1, @backlog) AS n WHERE s.name = 'bench'
    RETURNING id, received_at, source_id, message_id, ordering_key
), key AS (
    INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash)
    SELECT source_id, message_id, id, received_at, '' FROM message
), lane AS (
    INSERT INTO lane (handler_id, source_id, ordering_key)
    SELECT DISTINCT h.id, m.source_id, ordering_key FROM message AS m, handler AS h
)
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status, ordering_key)
SELECT m.id, h.id, m.source_id, m.received_at, 'infinity', 100, 'WAITING', ordering_key FROM message AS m, handler AS h`

// Validate rejects flag values that can't be measured.
func (cmd *orderCommand) Validate() error {
	if cmd.Keys < 1 || cmd.Backlog < cmd.Keys || cmd.Failures < 0 || cmd.Failures > 90 || cmd.Instances < 1 ||
		cmd.Kills < 0 || cmd.Duration < time.Second {
		return errors.New(
			"give at least 1 key, 1 delivery per key, 1 instance and 1 second, and at most 90 percent failures",
		)
	}
	return nil
}

// Run measures claims with a backlog of ordered deliveries. It fails if a delivery is out of order.
func (cmd *orderCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *orderCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, _ io.Writer,
) ([]figure, error) {
	if err := cmd.fill(ctx, conn); err != nil {
		return nil, fmt.Errorf("create the backlog: %w", err)
	}
	return cmd.deliver(ctx, conn, databaseURL)
}

func (cmd *orderCommand) fill(ctx context.Context, conn *pgx.Conn) error {
	if err := register(ctx, conn, "http://127.0.0.1:9/", 64, false); err != nil {
		return err
	}
	if _, err := conn.Exec(
		ctx, `UPDATE handler SET ordering = 'key', max_retry_count = 100, timeout = '1 s'`,
	); err != nil {
		return err
	}
	_, err := conn.Exec(ctx, orderBacklog, pgx.StrictNamedArgs{"keys": cmd.Keys, "backlog": cmd.Backlog})
	return err
}

// deliver runs processors and a leader, and checks that each attempt is for the next message of its key.
func (cmd *orderCommand) deliver(ctx context.Context, conn *pgx.Conn, databaseURL string) ([]figure, error) {
	db, err := postgres.Open(ctx, databaseURL, 2)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	snapshots := db.Snapshots()
	if err := snapshots.Refresh(ctx); err != nil {
		return nil, err
	}
	if _, _, err := db.SweepLanes(ctx, inbox.Lane{}, cmd.Keys+1); err != nil {
		return nil, err
	}
	var first int64
	if err := conn.QueryRow(ctx, `SELECT min(id) FROM delivery`).Scan(&first); err != nil {
		return nil, err
	}
	watch := newOrderWatch(cmd.Keys, first)
	// All processors share one pipe, so that their reports arrive in the order of the attempts.
	reports, reported, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer reports.Close()

	working, stop := context.WithCancel(ctx)
	defer stop()
	var group errgroup.Group
	group.Go(func() error { return watch.read(reports) })
	leader := leader.New(leader.Config{
		Store: db, Snapshots: snapshots, Owner: "bench", Registerer: prometheus.NewRegistry(), Logger: zerolog.Nop(),
		RefusedRatio: 1,
	})
	group.Go(func() error { return leader.Run(working) })
	// Measure a no-op statement as the baseline for this machine.
	var nothing []time.Duration
	group.Go(func() error {
		for working.Err() == nil {
			started := time.Now()
			if _, err := conn.Exec(ctx, "SELECT 1"); err != nil {
				return err
			}
			nothing = append(nothing, time.Since(started))
			time.Sleep(5 * time.Millisecond)
		}
		return nil
	})
	err = cmd.runProcessors(ctx, databaseURL, reported)
	stop()
	if err := errors.Join(err, reported.Close(), group.Wait()); err != nil {
		return nil, err
	}
	if len(watch.claims) == 0 {
		return nil, errors.New("nothing was delivered: increase --duration")
	}
	claims := quantilesOf(watch.claims)
	figures := []figure{
		measured("order: deliveries", float64(watch.delivered)/cmd.Duration.Seconds(), "messages/s"),
		measured("order: out of order", float64(watch.wrong), "messages").atMost(0),
		measured(
			"order: delivered again after a kill", float64(watch.again), "messages",
		).atMost(float64(cmd.Kills * cmd.Keys)),
		measured("order: claim, p50", claims.p50, "ms"), measured("order: claim, p99", claims.p99, "ms").atMost(5),
		measured("order: a statement that does nothing, p99", quantilesOf(nothing).p99, "ms"),
	}
	if watch.wrong > 0 {
		err = fmt.Errorf("%d of %d deliveries were out of order", watch.wrong, watch.delivered+watch.failed)
	}
	return figures, err
}

// runProcessors runs the processors for the measured duration. During the first half, it kills and replaces some.
func (cmd *orderCommand) runProcessors(ctx context.Context, databaseURL string, reports *os.File) (err error) {
	start := func() (*child, error) {
		return startChildTo(
			ctx, reports, "bench", "processor", "--database-url="+databaseURL, fmt.Sprint("--failures=", cmd.Failures),
		)
	}
	var processors []*child
	defer func() {
		for _, p := range processors {
			_, stopErr := p.stop()
			err = errors.Join(err, stopErr)
		}
	}()
	for range cmd.Instances {
		p, err := start()
		if err != nil {
			return err
		}
		processors = append(processors, p)
	}
	between := cmd.Duration / time.Duration(2*max(cmd.Kills, 1))
	for range cmd.Kills {
		if err := wait(ctx, between); err != nil {
			return err
		}
		victim := processors[0]
		processors = processors[1:]
		_ = victim.cmd.Process.Kill()
		_ = victim.cmd.Wait()
		p, err := start()
		if err != nil {
			return err
		}
		processors = append(processors, p)
	}
	return wait(ctx, cmd.Duration-time.Duration(cmd.Kills)*between)
}

// orderWatch checks the order of attempts. It relies on keys being assigned round-robin.
type orderWatch struct {
	next   []int64 // by key: the message that is due
	claims []time.Duration

	delivered, failed, wrong int
	again                    int // redelivered, because a claim was lost before its result was recorded
}

func newOrderWatch(keys int, first int64) *orderWatch {
	w := &orderWatch{next: make([]int64, keys)}
	for id := first; id < first+int64(keys); id++ {
		*w.due(id) = id
	}
	return w
}

func (w *orderWatch) due(message int64) *int64 { return &w.next[message%int64(len(w.next))] }

// read processes reports until all writers have closed the pipe.
func (w *orderWatch) read(reports io.Reader) error {
	for lines := json.NewDecoder(reports); ; {
		var r attemptReport
		if err := lines.Decode(&r); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read the processors' reports: %w", err)
		}
		w.claims = append(w.claims, r.Claims...)
		switch due := w.due(r.Message); {
		case r.Message == *due-int64(len(w.next)):
			w.again++
		case r.Message != *due:
			w.wrong++
		case r.Failed:
			w.failed++
		default:
			w.delivered++
			*due += int64(len(w.next))
		}
	}
}

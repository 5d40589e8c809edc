package bench

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/receiver"
)

type deliverCommand struct {
	database
	Messages    int `default:"50000" help:"Number of messages in the backlog."`
	Size        int `default:"1500" help:"Size of each message body in bytes."`
	Concurrency int `default:"64" help:"Maximum number of concurrent requests to the handler."`
	Rounds      int `default:"5" help:"Number of rounds. The median of the rounds is reported."`

	River      string `placeholder:"COMMAND" help:"Command that benchmarks the River job queue, run in each round for comparison: 'go -C internal/cli/bench/river run .' in inboxd's source tree."`
	CPUProfile string `placeholder:"FILE" help:"File to write a CPU profile to. It covers the inboxd server in the last round."`
}

// deliverRun is the result of one round. CPU times are in seconds per 1000 deliveries.
type deliverRun struct {
	rate, gatewayCPU, postgresCPU float64
}

// Validate rejects flag values that can't be measured.
func (cmd *deliverCommand) Validate() error {
	if cmd.Messages < 1 || cmd.Rounds < 1 || cmd.Size < minBody || cmd.Concurrency < 1 {
		return fmt.Errorf("give at least 1 message, 1 round, a concurrency of 1 and %d bytes", minBody)
	}
	return nil
}

// Run measures how fast a backlog is delivered.
func (cmd *deliverCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *deliverCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) ([]figure, error) {
	return rounds(cmd.Rounds, log, func() ([]figure, error) {
		if err := emptyTables(ctx, conn); err != nil {
			return nil, err
		}
		run, err := cmd.runOnce(ctx, conn, databaseURL)
		if err != nil {
			return nil, err
		}
		figures := []figure{
			measured("deliver", run.rate, "messages/s"),
			measured("deliver: gateway CPU", run.gatewayCPU, "s/1000"),
			measured("deliver: PostgreSQL CPU", run.postgresCPU, "s/1000"),
		}
		if cmd.River == "" {
			return figures, nil
		}
		river, err := cmd.runRiver(ctx, databaseURL)
		if err != nil {
			return nil, err
		}
		return append(
			figures, river, measured("deliver against "+river.Name, run.rate/river.Value, "").atLeast(0.6),
		), nil
	})
}

// runRiver measures River with as many no-op jobs as there are messages.
func (cmd *deliverCommand) runRiver(ctx context.Context, databaseURL string) (figure, error) {
	args := append(strings.Fields(cmd.River), "--database-url", databaseURL, "--jobs", strconv.Itoa(cmd.Messages))
	var stderr bytes.Buffer
	command := exec.CommandContext(ctx, args[0], args[1:]...)
	command.Stderr = &stderr
	text, err := command.Output()
	if err != nil {
		return figure{}, fmt.Errorf("run River: %w: %s", err, &stderr)
	}
	var report struct{ Runs []figure }
	if err := json.Unmarshal(text, &report); err != nil || len(report.Runs) == 0 {
		return figure{}, fmt.Errorf("run River: its output %q contains no result: %w", text, err)
	}
	return measured(report.Runs[0].Name, report.Runs[0].Value, report.Runs[0].Unit), nil
}

// runOnce creates the backlog and starts the sink and the gateway. It measures from the sink's first request until the
// last delivery is recorded. The database must have no unfinished deliveries when it is called.
func (cmd *deliverCommand) runOnce(ctx context.Context, conn *pgx.Conn, databaseURL string) (deliverRun, error) {
	sink, err := startChild(ctx, "bench", "sink", fmt.Sprintf("--messages=%d", cmd.Messages))
	if err != nil {
		return deliverRun{}, err
	}
	address, err := sink.line()
	if err != nil {
		return deliverRun{}, err
	}
	if err := register(ctx, conn, "http://"+address+"/", cmd.Concurrency, false); err != nil {
		return deliverRun{}, err
	}
	if err := fillBacklog(ctx, databaseURL, cmd.Messages, cmd.Size); err != nil {
		return deliverRun{}, err
	}
	before := serverCPU(ctx, conn)
	gateway, err := startChild(
		ctx, "bench", "gateway", "--database-url="+databaseURL, "--roles=processor", "--cpu-profile="+cmd.CPUProfile,
	)
	if err != nil {
		return deliverRun{}, err
	}
	var report sinkReport
	text, err := sink.line()
	if err == nil {
		err = json.Unmarshal([]byte(text), &report)
	}
	if err == nil {
		err = awaitEmpty(ctx, conn)
	}
	took := time.Since(report.First)
	gatewayCPU, stopErr := gateway.stop()
	_, sinkErr := sink.stop() // stopped last, because a message whose response was lost is sent again
	if err := errors.Join(err, stopErr, sinkErr); err != nil {
		return deliverRun{}, err
	}
	thousands := float64(cmd.Messages) / 1000
	return deliverRun{
		rate: float64(cmd.Messages) / took.Seconds(), gatewayCPU: gatewayCPU.Seconds() / thousands,
		postgresCPU: (serverCPU(ctx, conn) - before).Seconds() / thousands,
	}, nil
}

// awaitEmpty returns once every delivery is recorded.
func awaitEmpty(ctx context.Context, conn *pgx.Conn) error {
	return awaitRow(ctx, conn, `SELECT NOT EXISTS (SELECT FROM delivery)`)
}

// awaitRow returns once the statement returns true.
func awaitRow(ctx context.Context, conn *pgx.Conn, statement string) error {
	for {
		var isMet bool
		if err := conn.QueryRow(ctx, statement).Scan(&isMet); err != nil || isMet {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// fillBacklog stores messages as ingest would.
func fillBacklog(ctx context.Context, databaseURL string, messages, size int) error {
	db, err := postgres.Open(ctx, databaseURL, 2)
	if err != nil {
		return err
	}
	defer db.Close()
	snapshots := db.Snapshots()
	if err := snapshots.Refresh(ctx); err != nil {
		return err
	}
	snapshot := snapshots.Current()
	source := snapshot.Source("bench")
	for made := 0; made < messages; {
		batch := make([]inbox.Message, min(256, messages-made))
		for i := range batch {
			id := newID()
			body := newBody(id, size)
			sum := sha256.Sum256(body)
			batch[i] = inbox.Message{
				SourceID: source.ID, MessageID: id, MessageType: "payment_intent.succeeded",
				ContentType: "application/json",
				Headers:     []byte("User-Agent: bench\r\n"), Body: body, BodyHash: [16]byte(sum[:16]),
			}
			snapshot.Route(source, &batch[i])
		}
		if _, err := db.Insert(ctx, snapshot.Version, batch); err != nil {
			return err
		}
		made += len(batch)
	}
	return nil
}

// startServer serves handle on a free loopback port until the server is closed.
func startServer(handle http.HandlerFunc) (server *http.Server, address string, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, "", fmt.Errorf("start the handler: %w", err)
	}
	server = &http.Server{ReadHeaderTimeout: 10 * time.Second, Handler: handle}
	go func() { _ = server.Serve(listener) }()
	return server, listener.Addr().String(), nil
}

// sinkCommand is a handler that reads each request and responds with 200. It prints a report after Messages requests.
type sinkCommand struct {
	Messages int64 `required:""`
	Times    bool
	Takes    time.Duration // for each request

	// With these, the sink is a worker of the pull handler and doesn't listen.
	PullFrom  string
	PullToken string
}

type sinkReport struct {
	First time.Time `json:"first"`
	// Arrived is each message's first arrival in Unix microseconds, indexed by the number at the end of its ID. It is set
	// only with --times.
	Arrived []int64 `json:"arrived,omitempty"`
}

func (cmd *sinkCommand) Run(ctx context.Context, p *Program) error {
	var (
		got     atomic.Int64
		first   atomic.Pointer[time.Time]
		all     = make(chan struct{})
		arrived []int64
	)
	if cmd.Times {
		arrived = make([]int64, cmd.Messages)
	}
	count := func(id string) {
		if cmd.Times {
			if no, err := strconv.Atoi(id[strings.LastIndexByte(id, '_')+1:]); err == nil && no < len(arrived) {
				atomic.CompareAndSwapInt64(&arrived[no], 0, time.Now().UnixMicro())
			}
		}
		n := got.Add(1)
		if n == 1 {
			now := time.Now()
			first.Store(&now)
		}
		if n == cmd.Messages {
			close(all)
		}
	}
	failed := make(chan error, 1)
	if cmd.PullFrom != "" {
		// Two batches of the largest size, so that one is pulled while the other is reported.
		worker := receiver.Worker{URL: cmd.PullFrom, Token: cmd.PullToken, Handler: "bench", Concurrency: 1000}
		go func() {
			failed <- worker.Run(ctx, func(_ context.Context, d *receiver.Delivery) error {
				count(d.MessageID)
				return nil
			})
		}()
	} else {
		server, address, err := startServer(func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			time.Sleep(cmd.Takes)
			count(r.Header.Get("Inbox-Message-Id"))
		})
		if err != nil {
			return err
		}
		defer server.Close()
		fmt.Fprintln(p.Out, address)
	}
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-all:
	}
	if err := json.NewEncoder(p.Out).Encode(sinkReport{First: *first.Load(), Arrived: arrived}); err != nil {
		return err
	}
	if cmd.PullFrom != "" {
		return <-failed // after the last results are reported
	}
	<-ctx.Done()
	return nil
}

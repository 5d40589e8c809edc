package bench

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

type ingestCommand struct {
	database
	Connections int  `default:"128" help:"Number of client connections. Each has one request in flight."`
	Messages    int  `default:"30000" help:"Number of messages sent in each run."`
	Size        int  `default:"1500" help:"Size of each message body in bytes."`
	Rounds      int  `default:"5" help:"Number of rounds. Each runs every variant once. The median of the rounds is reported."`
	Flushers    int  `default:"2" help:"Maximum number of concurrent transactions that store batches of messages."`
	Compare     bool `help:"Also measure two alternatives to batched commits: one transaction per request (on 10 and 64 connections), and no database at all."`

	CPUProfile string `placeholder:"FILE" help:"File to write a CPU profile to. It covers the inboxd server in the last round, with batched commits."`
}

// ingestRun is the result of one variant in one round. CPU times are in seconds per 1000 messages.
type ingestRun struct {
	rate, p50, p99          float64
	gatewayCPU, postgresCPU float64
}

// ingestKinds are the variants that --compare adds. One transaction per request uses the same statement with a batch
// size of 1, and one flusher per connection of the pool.
var ingestKinds = []struct {
	name  string
	flags []string
}{
	{"a transaction each, pool of 10", []string{"--flushers=10", "--batch-rows=1"}},
	{"a transaction each, pool of 64", []string{"--flushers=64", "--batch-rows=1"}},
	{"no database", []string{"--null"}},
}

// slowCommit is the commit delay from which commits count as slow, like those of a cloud disk.
const slowCommit = 3 * time.Millisecond

// Validate rejects flag values that can't be measured.
func (cmd *ingestCommand) Validate() error {
	if cmd.Connections < 1 || cmd.Messages < cmd.Connections || cmd.Rounds < 1 || cmd.Size < minBody {
		return fmt.Errorf("give at least 1 connection, 1 message per connection, 1 round and %d bytes", minBody)
	}
	return nil
}

// Run measures the ingest rate.
func (cmd *ingestCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *ingestCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) ([]figure, error) {
	// The handler's URL is unused and no processor runs, so the messages are routed but not delivered.
	if err := register(ctx, conn, "http://127.0.0.1:9/", 10, true); err != nil {
		return nil, err
	}
	// A warm-up run allocates the server's memory and WAL files.
	if _, err := cmd.runOnce(ctx, conn, databaseURL, nil); err != nil {
		return nil, fmt.Errorf("warm up: %w", err)
	}
	name := "ingest"
	if cmd.CommitDelay > 0 {
		name = fmt.Sprintf("ingest, commits %s slower", cmd.CommitDelay)
	}
	return rounds(cmd.Rounds, log, func() ([]figure, error) {
		run := func(flags ...string) (ingestRun, error) {
			if err := emptyTables(ctx, conn); err != nil {
				return ingestRun{}, err
			}
			return cmd.runOnce(ctx, conn, databaseURL, flags)
		}
		group, err := run("--flushers="+strconv.Itoa(cmd.Flushers), "--cpu-profile="+cmd.CPUProfile)
		if err != nil {
			return nil, err
		}
		figures := []figure{
			measured(name, group.rate, "messages/s"), measured(name+": p50", group.p50, "ms"),
			measured(name+": p99", group.p99, "ms"),
			measured(name+": gateway CPU", group.gatewayCPU, "s/1000"),
			measured(name+": PostgreSQL CPU", group.postgresCPU, "s/1000"),
		}
		if !cmd.Compare {
			return figures, nil
		}
		var rates []float64
		for _, kind := range ingestKinds {
			other, err := run(kind.flags...)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", kind.name, err)
			}
			rates = append(rates, other.rate)
			figures = append(figures, measured(name+": "+kind.name, other.rate, "messages/s"))
		}
		if cmd.CommitDelay > 0 {
			small := measured(name+" against a transaction each, pool of 10", group.rate/rates[0], "")
			if cmd.CommitDelay >= slowCommit {
				small = small.atLeast(4)
			}
			return append(figures, small), nil
		}
		return append(figures,
			measured(
				name+" against a transaction each, the better pool", group.rate/max(rates[0], rates[1]), "",
			).atLeast(1.8),
			measured(name+" against no database", group.rate/rates[2], "").atLeast(0.4),
		), nil
	})
}

// runOnce starts a gateway and a load generator, and measures the gateway under that load.
func (cmd *ingestCommand) runOnce(
	ctx context.Context, conn *pgx.Conn, databaseURL string, flags []string,
) (ingestRun, error) {
	gateway, err := startChild(ctx, append([]string{"bench", "gateway", "--database-url=" + databaseURL}, flags...)...)
	if err != nil {
		return ingestRun{}, err
	}
	address, err := gateway.line()
	if err != nil {
		return ingestRun{}, err
	}
	load, err := startWarmLoad(ctx, "--to=http://"+address, "--database-url="+databaseURL,
		fmt.Sprintf("--connections=%d", cmd.Connections), fmt.Sprintf("--messages=%d", cmd.Messages),
		fmt.Sprintf("--size=%d", cmd.Size))
	if err != nil {
		_, _ = gateway.stop()
		return ingestRun{}, err
	}
	before := serverCPU(ctx, conn)
	atStart := gateway.cpu()
	var report loadReport
	loadErr := load.readJSON(&report)
	gatewayCPU, err := gateway.stop()
	if err := errors.Join(loadErr, err); err != nil {
		return ingestRun{}, err
	}
	thousands := float64(cmd.Messages) / 1000
	return ingestRun{
		rate: report.Rate, p50: report.P50, p99: report.P99,
		gatewayCPU:  (gatewayCPU - atStart).Seconds() / thousands,
		postgresCPU: (serverCPU(ctx, conn) - before).Seconds() / thousands,
	}, nil
}

// gatewayCommand runs the real gateway for a benchmark. With --null, it stores nothing.
type gatewayCommand struct {
	childDatabase
	Roles     []string `default:"ingest"`
	Flushers  int      `default:"2"`
	BatchRows int      `default:"256"`
	Null      bool
	Spool     string

	CPUProfile string `allowempty:""` // the benchmarks pass their own flag on, which is usually unset
}

// nullStore reports success without storing anything.
type nullStore struct{ ids atomic.Int64 }

func (s *nullStore) Insert(_ context.Context, _ int64, batch []inbox.Message) ([]inbox.Stored, error) {
	stored := make([]inbox.Stored, len(batch))
	for i := range stored {
		stored[i].ID = s.ids.Add(1)
	}
	return stored, nil
}

func (cmd *gatewayCommand) Run(ctx context.Context, p *Program) error {
	cfg := p.Config(cmd.DatabaseURL)
	settings := &cfg.Settings
	settings.Roles = cmd.Roles
	settings.Flushers = cmd.Flushers
	settings.BatchRows = cmd.BatchRows
	settings.Connections = cmd.Flushers + gateway.MinConnections + 4
	settings.Listen = "127.0.0.1:0"
	settings.AdminListen = "127.0.0.1:0"
	settings.DrainDelay = 0
	settings.LogLevel = "warn"
	cfg.Log = settings.Logger(p.Err)
	if cmd.Spool != "" {
		settings.Spool = cmd.Spool
		settings.SecretKeys = spoolKey
	}
	if cmd.Null {
		cfg.Store = &nullStore{}
	}
	sheets, err := writeBareSheet()
	if err != nil {
		return err
	}
	settings.ProvidersDir = sheets
	g, err := gateway.New(ctx, cfg)
	_ = os.RemoveAll(sheets) // it has been read, and this process may be killed
	if err != nil {
		return err
	}
	fmt.Fprintln(p.Out, strings.TrimPrefix(cmp.Or(g.PublicURL(), g.AdminURL()), "http://"))
	if g.PublicURL() != "" && slices.Contains(cmd.Roles, "admin") {
		fmt.Fprintln(p.Out, g.AdminURL())
	}
	if cmd.CPUProfile != "" {
		file, err := os.Create(cmd.CPUProfile)
		if err != nil {
			return err
		}
		defer file.Close()
		if err := pprof.StartCPUProfile(file); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	return g.Run(ctx)
}

// loadCommand is the load generator. It signs all requests before the measurement starts. Each connection has one
// request in flight.
type loadCommand struct {
	childDatabase
	To            string `required:""`
	Connections   int    `required:""`
	Messages      int    `required:""`
	Size          int    `required:""` // 0 means generated events
	Rate          int    // messages per second; 0 means full speed
	Times         bool
	OneKey        bool
	PerKey        int
	Subscriptions bool

	CountRefused bool // count the 503s, instead of failing at the first
	AwaitEOF     bool // after the warm-up, wait until standard input is closed
}

// loadVerifier returns the verifier of the benchmarks' source, which also signs its messages.
func loadVerifier(ctx context.Context, databaseURL string) (*providers.Verifier, error) {
	verifier, _, err := gateway.LoadVerifier(
		ctx, databaseURL, &gateway.SecretSettings{}, &gateway.CatalogSettings{}, "bench")
	return verifier, err
}

// startWarmLoad starts the load generator, and returns when it has sent its warm-up messages.
func startWarmLoad(ctx context.Context, args ...string) (*child, error) {
	load, err := startChild(ctx, append([]string{"bench", "load"}, args...)...)
	if err != nil {
		return nil, err
	}
	_, err = load.line()
	return load, err
}

// startLoadWhenEmpty is like startWarmLoad, but starts the measurement only after the warm-up messages have been
// delivered. Otherwise a slow app's backlog from the warm-up would add a tenth to the measured time.
func startLoadWhenEmpty(ctx context.Context, conn *pgx.Conn, args ...string) (*child, error) {
	load, err := newChild(ctx, "", append([]string{"bench", "load", "--await-eof"}, args...)...)
	if err != nil {
		return nil, err
	}
	stdin, err := load.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	if err := load.startReading(); err != nil {
		return nil, err
	}
	if _, err := load.line(); err != nil {
		return nil, err
	}
	return load, awaitEmpty(ctx, conn)
}

// loadReport follows the line that startWarmLoad waits for.
type loadReport struct {
	Started time.Time `json:"started"`
	// Answered is the time of each response in Unix microseconds. It is set only with --times.
	Answered []int64 `json:"answered,omitempty"`
	MeanBody float64 `json:"mean_body_bytes"`

	Rate float64 `json:"rate_per_s"`
	P50  float64 `json:"p50_ms"`
	P99  float64 `json:"p99_ms"`

	Refused int `json:"refused"`
}

func (cmd *loadCommand) Run(ctx context.Context, p *Program) error {
	verifier, err := loadVerifier(ctx, cmd.DatabaseURL)
	if err != nil {
		return err
	}
	target, err := url.Parse(cmd.To)
	if err != nil {
		return err
	}
	warmUp := warmUp(cmd.Messages)
	requests := make([][]byte, warmUp+cmd.Messages)
	var (
		events = eventGenerator{oneKey: cmd.OneKey, perKey: cmd.PerKey, subscriptions: cmd.Subscriptions}
		size   int
	)
	for i := range requests {
		id := fmt.Sprint(newID(), "_", i)
		body := newBody(id, cmd.Size)
		if cmd.Size == 0 {
			if body, err = events.next(id); err != nil {
				return err
			}
		}
		size += len(body)
		if requests[i], err = rawRequest(verifier, target.Host, body); err != nil {
			return err
		}
	}
	warmConnections := min(cmd.Connections, max(warmUp, 1))
	if _, err := sendRequests(ctx, target.Host, warmConnections, requests[:warmUp], 0, retry503); err != nil {
		return err
	}
	fmt.Fprintln(p.Out, "warm")
	if cmd.AwaitEOF {
		if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
			return fmt.Errorf("wait for the start: %w", err)
		}
	}
	report := loadReport{Started: time.Now(), MeanBody: float64(size) / float64(len(requests))}
	on503 := failOn503
	if cmd.CountRefused {
		on503 = count503
	}
	sent, err := sendRequests(ctx, target.Host, cmd.Connections, requests[warmUp:], cmd.Rate, on503)
	if err != nil {
		return err
	}
	report.Rate = float64(len(sent)) / time.Since(report.Started).Seconds()
	latencies := make([]time.Duration, len(sent))
	for i, s := range sent {
		latencies[i] = s.answered.Sub(s.at)
		if s.refused {
			report.Refused++
		}
		if cmd.Times {
			report.Answered = append(report.Answered, s.answered.UnixMicro())
		}
	}
	at := quantilesOf(latencies)
	report.P50 = at.p50
	report.P99 = at.p99
	return json.NewEncoder(p.Out).Encode(report)
}

// warmUp returns the number of unmeasured messages that precede a run, to fill connection pools and caches.
func warmUp(messages int) int { return min(2000, messages/10) }

// minBody is the size of a body from newBody without padding.
const minBody = 200

// newID returns a random message ID, as most providers use. It has the same format as the IDs from fillMessages, so
// that inserts spread over all pages of the unique index.
func newID() string { return fmt.Sprintf("evt_%016x%016x", rand.Uint64(), rand.Uint64()) }

// newBody returns a body of size bytes that resembles a payment provider's event.
func newBody(id string, size int) []byte {
	head := `{"id":"` + id + `","object":"event","type":"payment_intent.succeeded","created":1790000000,` +
		`"livemode":false,"data":{"object":{"id":"pi_1","description":"`
	const tail = `"}}}`
	return []byte(head + strings.Repeat("x", max(0, size-len(head)-len(tail))) + tail)
}

// rawRequest signs a body and returns the request in HTTP/1.1 wire format.
func rawRequest(verifier *providers.Verifier, host string, body []byte) ([]byte, error) {
	signed, err := verifier.Sign(providers.Draft{Path: "/in/bench", Body: body, Now: time.Now()})
	if err != nil {
		return nil, err
	}
	var raw bytes.Buffer
	fmt.Fprintf(
		&raw, "%s %s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n", signed.Method, signed.Path, host,
		len(signed.Body),
	)
	if err := signed.Header.Write(&raw); err != nil {
		return nil, err
	}
	raw.WriteString("\r\n")
	raw.Write(signed.Body)
	return raw.Bytes(), nil
}

// requestTiming records when a request was sent, or scheduled if there is a rate, and when its response was read.
type requestTiming struct {
	at, answered time.Time
	refused      bool
}

// reactionTo503 is what sendRequests does when a request is refused.
type reactionTo503 int

const (
	failOn503 reactionTo503 = iota
	retry503                // a gateway on a busy machine may refuse requests while it opens its database connections
	count503
)

// sendRequests sends the requests over the given number of connections. A rate of 0 means full speed.
func sendRequests(
	ctx context.Context, host string, connections int, requests [][]byte, rate int, on503 reactionTo503,
) ([]requestTiming, error) {
	var (
		next    atomic.Int64
		wg      sync.WaitGroup
		timings = make([]requestTiming, len(requests))
		errs    = make([]error, connections)
		began   = time.Now()
	)
	for i := range connections {
		wg.Go(func() {
			conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", host)
			if err != nil {
				errs[i] = err
				return
			}
			defer conn.Close()
			stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
			defer stop()
			reader := bufio.NewReader(conn)
			for {
				n := int(next.Add(1)) - 1
				if n >= len(requests) {
					return
				}
				at := time.Now()
				if rate > 0 {
					at = began.Add(time.Duration(n) * time.Second / time.Duration(rate))
					time.Sleep(time.Until(at))
				}
				if _, err := conn.Write(requests[n]); err != nil {
					errs[i] = err
					return
				}
				status, err := readResponse(reader)
				for on503 == retry503 && err == nil && status == 503 && time.Since(began) < startPatience {
					if _, err = conn.Write(requests[n]); err == nil {
						status, err = readResponse(reader)
					}
				}
				refused := on503 == count503 && status == 503
				if err != nil || (status != 200 && !refused) {
					errs[i] = errors.Join(err, fmt.Errorf("request %d got status %d", n, status))
					return
				}
				timings[n] = requestTiming{at, time.Now(), refused}
			}
		})
	}
	wg.Wait()
	return timings, cmp.Or(errs...) // the connections usually fail alike
}

// readResponse reads an HTTP/1.1 response with a Content-Length and returns its status. It is minimal, because the load
// generator competes with the gateway for CPU time.
func readResponse(r *bufio.Reader) (status int, err error) {
	line, err := r.ReadSlice('\n')
	if err != nil {
		return 0, err
	}
	if len(line) < len("HTTP/1.1 200") {
		return 0, fmt.Errorf("not an HTTP response: %q", line)
	}
	if status, err = strconv.Atoi(string(line[9:12])); err != nil {
		return 0, err
	}
	length := 0
	for {
		if line, err = r.ReadSlice('\n'); err != nil {
			return status, err
		}
		if len(line) <= 2 {
			break
		}
		const name = "Content-Length: "
		if len(line) > len(name) && string(line[:len(name)]) == name {
			if length, err = strconv.Atoi(string(bytes.TrimSpace(line[len(name):]))); err != nil {
				return status, err
			}
		}
	}
	_, err = r.Discard(length)
	return status, err
}

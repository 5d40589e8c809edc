package bench

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/providers"
)

type snapshotCommand struct {
	database
	Duration    time.Duration `default:"10m" help:"How long the snapshot stays open. The last tenth of this time is compared with the first."`
	Connections int           `default:"64" help:"Number of client connections, and also the maximum number of concurrent requests to the handler."`
	UnderWay    int           `default:"1000" help:"Maximum number of messages that have been sent but have not yet reached the handler."`
	Size        int           `default:"1500" help:"Size of each message body in bytes."`
}

// Validate rejects flag values that can't be measured.
func (cmd *snapshotCommand) Validate() error {
	if cmd.Duration < 5*time.Second || cmd.Connections < 1 || cmd.UnderWay < 1 || cmd.Size < minBody {
		return fmt.Errorf("give at least 5 seconds, 1 connection, 1 message in flight and %d bytes", minBody)
	}
	return nil
}

// Run measures whether a long-lived snapshot slows inboxd down. PostgreSQL keeps all dead rows while it is open.
func (cmd *snapshotCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

const (
	snapshotTurns = 20   // runs per database in the last tenth
	snapshotRate  = 4000 // estimated messages per second; sizes the other database
)

func (cmd *snapshotCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) (figures []figure, err error) {
	// A snapshot keeps dead rows only in its own database. The other database is filled with about as many messages as
	// this one will receive.
	freeURL, drop, err := createDatabase(ctx, databaseURL)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, drop()) }()
	if err := cmd.prepare(ctx, freeURL); err != nil {
		return nil, err
	}
	freeConn, err := pgx.Connect(ctx, freeURL)
	if err != nil {
		return nil, fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer freeConn.Close(context.WithoutCancel(ctx))
	if err := fillMessages(ctx, freeURL, int(snapshotRate*cmd.Duration.Seconds()), log); err != nil {
		return nil, err
	}
	if _, err := freeConn.Exec(ctx, `TRUNCATE delivery`); err != nil {
		return nil, err
	}
	held, err := cmd.startFlow(ctx, conn, databaseURL)
	if err != nil {
		return nil, err
	}
	defer held.stop()
	free, err := cmd.startFlow(ctx, freeConn, freeURL)
	if err != nil {
		return nil, err
	}
	defer free.stop()

	tenth := cmd.Duration / 10
	var warm, first, last, without flowStats
	if err := held.run(ctx, tenth, &warm); err != nil {
		return nil, err
	}
	holder, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return nil, fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer holder.Close(context.WithoutCancel(ctx))
	for _, statement := range []string{`BEGIN ISOLATION LEVEL REPEATABLE READ`, `SELECT count(*) FROM delivery`} {
		if _, err := holder.Exec(ctx, statement); err != nil {
			return nil, fmt.Errorf("open a snapshot: %w", err)
		}
	}
	for n := range 9 {
		var one flowStats
		if err := held.run(ctx, tenth, &one); err != nil {
			return nil, err
		}
		if n == 0 {
			first = one
		}
		fmt.Fprintf(log, "tenth %d: %s\n", n+1, one)
	}
	if err := free.run(ctx, tenth/2, &warm); err != nil {
		return nil, err
	}
	for range snapshotTurns {
		if err := held.run(ctx, tenth/snapshotTurns, &last); err != nil {
			return nil, err
		}
		if err := free.run(ctx, tenth/snapshotTurns, &without); err != nil {
			return nil, err
		}
	}
	fmt.Fprintf(log, "tenth 10: %s\nalternating with it, without a snapshot: %s\n", last, without)
	return []figure{
		measured("snapshot: first tenth", first.rate(), "messages/s"),
		measured("snapshot: last tenth", last.rate(), "messages/s"),
		measured("snapshot: without one, in turn with the last tenth", without.rate(), "messages/s"),
		measured("snapshot: last tenth against without one", last.rate()/without.rate(), "").atLeast(0.9),
		measured("snapshot: mean claim, last tenth", last.claim(), "ms"),
		measured("snapshot: mean claim, without one", without.claim(), "ms"),
		measured("snapshot: PostgreSQL CPU, last tenth", last.cpu(), "s/1000"),
		measured("snapshot: PostgreSQL CPU, without one", without.cpu(), "s/1000"),
	}, nil
}

// metric returns the value of a metric without labels in the text of a scrape, 0 if it isn't there.
func metric(text []byte, name string) (value float64) {
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, name+" "); ok {
			_, _ = fmt.Sscan(rest, &value)
		}
	}
	return value
}

// flow is a sender, a handler and the gateways between them. It sends a new message whenever one arrives, so it runs
// at the maximum rate without building a backlog.
type flow struct {
	connections, size int
	conn              *pgx.Conn
	verifier          *providers.Verifier
	ingest, admin     string // addresses
	gateways          []*child
	handler           *http.Server
	room              chan struct{} // has one element for each message that may be sent
	arrived           atomic.Int64
}

// flowStats sums the results of one or more runs.
type flowStats struct {
	messages          float64
	took, postgresCPU time.Duration
	claims, claiming  float64 // and the seconds they took
}

func (f flowStats) rate() float64  { return f.messages / f.took.Seconds() }               // messages per second
func (f flowStats) cpu() float64   { return 1000 * f.postgresCPU.Seconds() / f.messages } // seconds for 1000 messages
func (f flowStats) claim() float64 { return 1000 * f.claiming / f.claims }                // milliseconds, on average

func (f flowStats) String() string {
	return fmt.Sprintf("%.0f messages/s, claims %.2f ms, PostgreSQL CPU %.3f s/1000", f.rate(), f.claim(), f.cpu())
}

func (cmd *snapshotCommand) startFlow(
	ctx context.Context, conn *pgx.Conn, databaseURL string,
) (started *flow, err error) {
	f := &flow{connections: cmd.Connections, size: cmd.Size, conn: conn, room: make(chan struct{}, cmd.UnderWay)}
	for range cmd.UnderWay {
		f.room <- struct{}{}
	}
	handler, handlerAddress, err := startServer(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		f.arrived.Add(1)
		select {
		case f.room <- struct{}{}:
		default: // a duplicate
		}
	})
	if err != nil {
		return nil, err
	}
	f.handler = handler
	defer func() {
		if err != nil {
			f.stop()
		}
	}()
	if err := register(ctx, conn, "http://"+handlerAddress+"/", cmd.Connections, false); err != nil {
		return nil, err
	}
	if f.verifier, err = loadVerifier(ctx, databaseURL); err != nil {
		return nil, err
	}
	// Separate instances force a claim for each delivery. A single instance claims most deliveries as it stores them.
	for roles, address := range map[string]*string{"ingest": &f.ingest, "processor,admin": &f.admin} {
		gateway, at, err := startGateway(ctx, databaseURL, roles)
		if gateway != nil {
			f.gateways = append(f.gateways, gateway)
		}
		if err != nil {
			return nil, err
		}
		if err := awaitReady(ctx, at); err != nil {
			return nil, err
		}
		*address = at
	}
	return f, nil
}

func (f *flow) stop() {
	for _, gateway := range f.gateways {
		_, _ = gateway.stop()
	}
	_ = f.handler.Close()
}

// run sends for the duration, waits until all messages have arrived, and adds the results to sum.
func (f *flow) run(ctx context.Context, duration time.Duration, sum *flowStats) error {
	claims, claiming, err := f.claims(ctx)
	if err != nil {
		return err
	}
	arrived := f.arrived.Load()
	cpu := serverCPU(ctx, f.conn)
	started := time.Now()
	sending, end := context.WithTimeout(ctx, duration)
	defer end()
	var group errgroup.Group
	for range f.connections {
		group.Go(func() error { return f.feed(ctx, sending.Done()) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for len(f.room) < cap(f.room) {
		if err := wait(ctx, time.Millisecond); err != nil {
			return err
		}
	}
	sum.messages += float64(f.arrived.Load() - arrived)
	sum.took += time.Since(started)
	sum.postgresCPU += serverCPU(ctx, f.conn) - cpu
	claimsNow, claimingNow, err := f.claims(ctx)
	sum.claims += claimsNow - claims
	sum.claiming += claimingNow - claiming
	return err
}

// claims returns how many claims there were so far, and the seconds they took.
func (f *flow) claims(ctx context.Context) (count, seconds float64, err error) {
	_, text, err := getTimed(ctx, "http://"+f.admin+nameScrape, "")
	return metric(text, "inboxd_claim_seconds_count"), metric(text, "inboxd_claim_seconds_sum"), err
}

// feed sends messages over one connection whenever there is room, until over is closed.
func (f *flow) feed(ctx context.Context, over <-chan struct{}) error {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", f.ingest)
	if err != nil {
		return err
	}
	defer conn.Close()
	reader := bufio.NewReader(conn)
	for {
		select {
		case <-over:
			return nil
		case <-f.room:
		}
		request, err := rawRequest(f.verifier, f.ingest, newBody(newID(), f.size))
		if err == nil {
			err = postUntilTaken(conn, reader, request)
		}
		if err != nil {
			return err
		}
	}
}

// postUntilTaken sends a request again after a 503.
func postUntilTaken(conn net.Conn, reader *bufio.Reader, request []byte) (err error) {
	for status := 0; status != http.StatusOK; {
		if _, err = conn.Write(request); err == nil {
			status, err = readResponse(reader)
		}
		if err != nil || (status != http.StatusOK && status != http.StatusServiceUnavailable) {
			return errors.Join(err, fmt.Errorf("a message got status %d", status))
		}
	}
	return nil
}

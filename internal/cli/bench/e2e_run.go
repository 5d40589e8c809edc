package bench

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dbproxy"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// e2eKind is what the runs of a round differ in.
type e2eKind struct {
	rate     int    // messages per second; 0 is full speed
	pull     bool   // the handler is a pull handler with one worker
	spool    bool   // the gateway has a spool
	ordered  bool   // the handler keeps the order by key
	handlers int    // the number of handlers that get each message; 0 means 1
	profile  string // the file for the gateway's CPU profile; "" for none

	subscriptions bool // the events are those of Stripe's subscriptions, among which the leader searches for swaps
	lookupKeys    bool // the source has two lookup keys
	setUp         setUp

	share    int           // the run has this fraction of --messages, such as 40 for a fortieth; 0 means all
	slots    int           // the handler's concurrency, which can rise to --concurrency; 0 means that from the start
	oneKey   bool          // all events have the same ordering key
	perKey   int           // unless 0, each ordering key has this number of events in a row
	backlog  bool          // the handler is paused while the events arrive, and only their delivery is measured
	appTakes time.Duration // for each request
	distance time.Duration // added to each round trip to the database
}

// e2eRun is the result of one run, without its warm-up. CPU times are in seconds per 1000 messages.
type e2eRun struct {
	rate, gatewayCPU, postgresCPU float64

	memory          float64   // the gateway's peak resident memory in MB
	body, disk, wal float64   // bytes per message
	waits           quantiles // from the provider's 200 until the message is at the handler
}

func (r e2eRun) cpu() float64 { return r.gatewayCPU + r.postgresCPU }

// e2eSubject is the build of inboxd that a run measures, with its database.
type e2eSubject struct {
	program     string // "" is this program
	conn        *pgx.Conn
	databaseURL string
	sourceURL   string // a database with this build's schema, from which the load generator reads the source
}

// runOnce measures from the first request until the last delivery is recorded, so any backlog counts.
func (cmd *e2eCommand) runOnce(ctx context.Context, subject e2eSubject, kind e2eKind) (run e2eRun, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the sink after an error
	conn := subject.conn
	slots := cmp.Or(kind.slots, cmd.Concurrency)
	messages := max(cmd.Messages/max(kind.share, 1), cmd.Connections)
	if err := emptyTables(ctx, conn); err != nil {
		return run, err
	}
	deliveries := max(kind.handlers, 1) * (messages + warmUp(messages))
	sinkArgs := []string{
		"bench", "sink", fmt.Sprintf("--messages=%d", deliveries), "--times", "--takes=" + kind.appTakes.String(),
	}
	var sink *child
	roles := "--roles=ingest,processor"
	if kind.pull {
		roles += ",admin"
		err = register(ctx, conn, "", slots, false)
	} else {
		sink, err = startPushSink(ctx, conn, sinkArgs, slots)
	}
	if err == nil {
		err = errors.Join(cmd.arrangeHandlers(ctx, conn, kind), arrangeSettings(ctx, subject, kind))
	}
	if err != nil {
		return run, err
	}
	databaseURL := subject.databaseURL
	if kind.distance > 0 {
		proxy, err := dbproxy.Start(ctx, databaseURL, kind.distance)
		if err != nil {
			return run, err
		}
		defer proxy.Close()
		databaseURL = proxy.URL
	}
	args := []string{"bench", "gateway", "--database-url=" + databaseURL, roles, "--cpu-profile=" + kind.profile}
	if kind.spool {
		var (
			spool  string
			remove func() error
		)
		if spool, remove, err = newSpool(ctx, ""); err != nil {
			return run, err
		}
		defer func() { err = errors.Join(err, remove()) }()
		args = append(args, "--spool="+spool)
	}
	gateway, err := startProgram(ctx, subject.program, args...)
	if err != nil {
		return run, err
	}
	defer func() {
		if gateway.cmd.ProcessState == nil {
			_, stopErr := gateway.stop()
			err = errors.Join(err, stopErr)
		}
	}()
	address, err := gateway.line()
	if err != nil {
		return run, err
	}
	if err := awaitReady(ctx, address); err != nil {
		return run, err
	}
	if kind.pull {
		if sink, err = startPullSink(ctx, subject.databaseURL, gateway, sinkArgs); err != nil {
			return run, err
		}
	}
	empty, err := readStorage(ctx, conn)
	if err != nil {
		return run, err
	}
	load, err := startLoadWhenEmpty(ctx, conn, "--to=http://"+address, "--database-url="+subject.sourceURL,
		fmt.Sprintf("--rate=%d", kind.rate), fmt.Sprintf("--connections=%d", cmd.Connections),
		fmt.Sprintf("--messages=%d", messages), fmt.Sprintf("--size=%d", cmd.Size), "--times",
		fmt.Sprintf("--one-key=%t", kind.oneKey), fmt.Sprintf("--per-key=%d", kind.perKey),
		fmt.Sprintf("--subscriptions=%t", kind.subscriptions))
	if err != nil {
		return run, err
	}

	var (
		sent loadReport
		got  sinkReport
	)
	awaitLoad := func() error { return load.readJSON(&sent) }
	if kind.backlog {
		if err := collectBacklog(ctx, conn, awaitLoad); err != nil {
			return run, err
		}
		sent.Started = time.Now()
		awaitLoad = func() error { return nil }
	}
	before := serverCPU(ctx, conn)
	atStart := gateway.cpu()
	if err := errors.Join(awaitLoad(), sink.readJSON(&got), awaitEmpty(ctx, conn)); err != nil {
		return run, err
	}
	run.rate = float64(messages) / time.Since(sent.Started).Seconds()
	cpu, err := gateway.stop()
	if err != nil {
		return run, err
	}
	thousands := float64(messages) / 1000
	run.gatewayCPU = (cpu - atStart).Seconds() / thousands
	run.postgresCPU = (serverCPU(ctx, conn) - before).Seconds() / thousands
	run.memory = float64(gateway.cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1000
	waits := make([]time.Duration, messages)
	for n := range waits {
		waits[n] = time.Duration(got.Arrived[warmUp(messages)+n]-sent.Answered[n]) * time.Microsecond
	}
	run.waits = quantilesOf(waits)
	filled, err := readStorage(ctx, conn)
	stored := float64(messages + warmUp(messages))
	run.body = sent.MeanBody
	run.disk = (filled.disk - empty.disk) / stored
	run.wal = (filled.wal - empty.wal) / stored
	return run, err
}

// collectBacklog pauses the handler until the load has ended, and for so long afterwards that all keys count as quiet.
func collectBacklog(ctx context.Context, conn *pgx.Conn, awaitLoad func() error) error {
	const (
		setPaused = `UPDATE handler SET paused = $1 WHERE name = 'bench'`
		quietFor  = 6 * time.Second
	)
	if _, err := conn.Exec(ctx, setPaused, true); err != nil {
		return fmt.Errorf("pause the handler: %w", err)
	}
	if err := awaitLoad(); err != nil {
		return err
	}
	if err := wait(ctx, quietFor); err != nil {
		return err
	}
	if _, err := conn.Exec(ctx, setPaused, false); err != nil {
		return fmt.Errorf("resume the handler: %w", err)
	}
	return nil
}

// storage is the size of the database and the position in the WAL, in bytes.
type storage struct{ disk, wal float64 }

func readStorage(ctx context.Context, conn *pgx.Conn) (s storage, err error) {
	err = conn.QueryRow(ctx, `SELECT pg_database_size(current_database()), pg_current_wal_lsn() - '0/0'`).
		Scan(&s.disk, &s.wal)
	if err != nil {
		return s, fmt.Errorf("read the size of the database: %w", err)
	}
	return s, nil
}

// arrangeHandlers sets the max_concurrency of the registered handler, and adds or removes its copies.
func (cmd *e2eCommand) arrangeHandlers(ctx context.Context, conn *pgx.Conn, kind e2eKind) error {
	batch := &pgx.Batch{}
	batch.Queue(`UPDATE handler SET deleted_at = now() WHERE name LIKE 'bench-copy-%' AND deleted_at IS NULL`)
	batch.Queue(`UPDATE handler SET max_concurrency = CASE WHEN $1 THEN $2 ELSE 0 END WHERE name = 'bench'`,
		kind.slots > 0, cmd.Concurrency)
	batch.Queue(`
INSERT INTO handler (name, url, sources, message_types, secrets, concurrency, timeout, max_retry_count,
                     backoff_base, backoff_cap)
SELECT 'bench-copy-' || n, url, sources, message_types, secrets, concurrency, timeout, max_retry_count,
       backoff_base, backoff_cap
FROM handler, generate_series(2, $1::integer) AS n WHERE name = 'bench'`, kind.handlers)
	if err := conn.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("arrange the handlers: %w", err)
	}
	return nil
}

// startPushSink starts a sink and registers it as the handler.
func startPushSink(ctx context.Context, conn *pgx.Conn, args []string, concurrency int) (*child, error) {
	sink, err := startChild(ctx, args...)
	if err != nil {
		return nil, err
	}
	address, err := sink.line()
	if err != nil {
		return nil, err
	}
	return sink, register(ctx, conn, "http://"+address+"/", concurrency, false)
}

// startPullSink starts a sink that pulls from a gateway with the role admin.
func startPullSink(ctx context.Context, databaseURL string, gateway *child, args []string) (*child, error) {
	admin, err := gateway.line()
	if err != nil {
		return nil, err
	}
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	token, err := db.CreateToken(ctx, actor, &inbox.OperatorToken{
		Name: "bench-" + rand.Text(), Role: inbox.RolePull, Scope: inbox.PullScope("bench"),
		ExpiresAt: time.Now().Add(time.Hour),
	})
	if err != nil {
		return nil, err
	}
	return startChild(ctx, append(args, "--pull-from="+admin, "--pull-token="+token)...)
}

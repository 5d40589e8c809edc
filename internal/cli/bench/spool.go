package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/blob"
)

type spoolCommand struct {
	database
	Spool       string        `placeholder:"URL" help:"Bucket or folder for the spool, as for inboxd serve. The benchmark uses a new folder in it, and deletes its files afterwards. By default, it is in the folder for temporary files."`
	Connections int           `default:"128" help:"Number of client connections. Each has one request in flight."`
	Messages    int           `default:"60000" help:"Number of messages sent with the database up, and again with it down."`
	Size        int           `default:"1500" help:"Size of each message body in bytes."`
	Rounds      int           `default:"3" help:"Number of rounds. The median is reported."`
	Rate        int           `default:"1000" help:"Messages per second of the live traffic: while the spool is emptied, and while the database can store only half as many."`
	Duration    time.Duration `default:"30s" help:"How long the database can store only half of the live traffic."`
}

// Validate rejects flag values that can't be measured.
func (cmd *spoolCommand) Validate() error {
	if cmd.Connections < 1 || cmd.Messages < cmd.Connections || cmd.Rounds < 1 || cmd.Size < minBody ||
		cmd.Rate < 2 || cmd.Duration < time.Second {
		return fmt.Errorf("give at least 1 connection, 1 message per connection, 1 round, %d bytes, a rate of 2 and "+
			"a duration of 1s", minBody)
	}
	return nil
}

// Run measures the spool.
func (cmd *spoolCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

// spoolBench is a running `bench spool`.
type spoolBench struct {
	*spoolCommand
	control    *pgx.Conn // to the benchmark's own database
	sourceURL  string    // of that database; the load generator reads the source from it
	gatewayURL string    // of the gateway's database, which refuses connections at times
}

func (cmd *spoolCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) (_ []figure, err error) {
	b := &spoolBench{spoolCommand: cmd, control: conn, sourceURL: databaseURL}
	var drop func() error
	if b.gatewayURL, drop, err = createDatabase(ctx, databaseURL); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, drop()) }()
	if err := cmd.prepare(ctx, b.gatewayURL); err != nil {
		return nil, err
	}
	// No processor runs, so the messages are routed but not delivered.
	registerPaused := func(conn *pgx.Conn) error { return register(ctx, conn, "http://127.0.0.1:9/", 10, true) }
	if err := errors.Join(registerPaused(conn), b.connected(ctx, registerPaused)); err != nil {
		return nil, err
	}
	figures, err := rounds(cmd.Rounds, log, func() (figures []figure, err error) {
		err = b.withGateway(ctx, func(gateway *child, address string) (err error) {
			figures, err = b.outage(ctx, gateway, address)
			return err
		})
		return figures, err
	})
	if err != nil {
		return nil, err
	}
	err = b.withGateway(ctx, func(_ *child, address string) error {
		more, err := b.overload(ctx, address)
		figures = append(figures, more...)
		return err
	})
	return figures, err
}

// connected calls do with a new connection to the gateway's database.
func (b *spoolBench) connected(ctx context.Context, do func(*pgx.Conn) error) error {
	conn, err := pgx.Connect(ctx, b.gatewayURL)
	if err != nil {
		return fmt.Errorf("connect to the gateway's database: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	return do(conn)
}

// withGateway calls do while a gateway runs on empty tables and an empty spool.
func (b *spoolBench) withGateway(ctx context.Context, do func(gateway *child, address string) error) (err error) {
	if err := b.connected(ctx, func(conn *pgx.Conn) error { return emptyTables(ctx, conn) }); err != nil {
		return err
	}
	spool, remove, err := newSpool(ctx, b.Spool)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	gateway, err := startChild(ctx, "bench", "gateway", "--database-url="+b.gatewayURL, "--spool="+spool)
	if err != nil {
		return err
	}
	address, err := gateway.line()
	if err != nil {
		return err
	}
	defer func() {
		_, stopErr := gateway.stop()
		err = errors.Join(err, stopErr)
	}()
	if err := awaitReady(ctx, address); err != nil {
		return err
	}
	return do(gateway, address)
}

// newSpool returns the URL of a new folder in a bucket or a folder, and a function that deletes its files. An empty
// parent means the folder for temporary files.
func newSpool(ctx context.Context, parent string) (spool string, remove func() error, err error) {
	u := &url.URL{Scheme: "file", Path: os.TempDir()}
	if parent != "" {
		if _, err := blob.Open(parent); err != nil {
			return "", nil, fmt.Errorf("--spool: %w", err)
		}
		u, _ = url.Parse(parent)
	}
	u = u.JoinPath("inboxd-bench-" + rand.Text())
	if u.Scheme == "file" {
		return u.String(), func() error { return os.RemoveAll(u.Path) }, nil
	}
	store, err := blob.Open(u.String())
	return u.String(), func() error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Minute)
		defer cancel()
		for name, err := range store.List(ctx, "") {
			if err == nil {
				err = store.Delete(ctx, name)
			}
			if err != nil {
				return fmt.Errorf("delete the files in %s: %w", store, err)
			}
		}
		return nil
	}, err
}

// startLoad returns when the load generator has sent its warm-up.
func (b *spoolBench) startLoad(ctx context.Context, address string, messages int, args ...string) (*child, error) {
	return startWarmLoad(ctx, append([]string{
		"--to=http://" + address, "--database-url=" + b.sourceURL, fmt.Sprint("--size=", b.Size),
		fmt.Sprint("--messages=", messages), fmt.Sprint("--connections=", b.Connections),
	}, args...)...)
}

// burst sends the messages at full speed. It also returns the gateway's CPU seconds per 1000 messages.
func (b *spoolBench) burst(ctx context.Context, gateway *child, address string) (r loadReport, cpu float64, err error) {
	load, err := b.startLoad(ctx, address, b.Messages)
	if err != nil {
		return r, 0, err
	}
	before := gateway.cpu()
	err = load.readJSON(&r)
	return r, (gateway.cpu() - before).Seconds() / float64(b.Messages) * 1000, err
}

// outage measures before, during and after an outage of the database.
func (b *spoolBench) outage(ctx context.Context, gateway *child, address string) ([]figure, error) {
	up, upCPU, err := b.burst(ctx, gateway, address)
	if err != nil {
		return nil, fmt.Errorf("with the database up: %w", err)
	}
	if err := b.admitConnections(ctx, false); err != nil {
		return nil, err
	}
	down, downCPU, err := b.burst(ctx, gateway, address)
	if err != nil {
		return nil, fmt.Errorf("with the database down: %w", err)
	}

	// The live traffic lasts three times as long as the database needed for as many messages as are spooled.
	burst := b.Messages + warmUp(b.Messages)
	spooledUntil := time.Now()
	liveMessages := max(int(3*float64(b.Messages)/up.Rate*float64(b.Rate)), b.Rate)
	load, err := b.startLoad(ctx, address, liveMessages, fmt.Sprint("--rate=", b.Rate))
	if err != nil {
		return nil, err
	}
	if err := b.admitConnections(ctx, true); err != nil {
		return nil, err
	}
	var (
		back = time.Now()
		took time.Duration
		live loadReport
	)
	if err := b.connected(ctx, func(conn *pgx.Conn) error {
		err := awaitStored(ctx, conn, spooledUntil, 2*burst)
		took = time.Since(back)
		if err := errors.Join(err, load.readJSON(&live)); err != nil {
			return err
		}
		return awaitStored(ctx, conn, time.Now(), 2*burst+liveMessages+warmUp(liveMessages))
	}); err != nil {
		return nil, fmt.Errorf("empty the spool: %w", err)
	}
	return []figure{
		measured("spool, database up", up.Rate, "messages/s"), measured("spool, database up: p99", up.P99, "ms"),
		measured("spool, database up: gateway CPU", upCPU, "s/1000"),
		measured("spool, database down", down.Rate, "messages/s"), measured("spool, database down: p99", down.P99, "ms"),
		measured("spool, database down: gateway CPU", downCPU, "s/1000"),
		measured("spool, database down against up", down.Rate/up.Rate, "").atLeast(1),
		measured("spool, taking in under live traffic", float64(burst)/took.Seconds(), "messages/s"),
		measured("spool, live traffic while taking in", live.Rate, "messages/s"),
		measured("spool, live traffic while taking in: p99", live.P99, "ms"),
	}, nil
}

// admitConnections starts or ends an outage of the gateway's database.
func (b *spoolBench) admitConnections(ctx context.Context, admit bool) error {
	cfg, err := pgx.ParseConfig(b.gatewayURL)
	if err != nil {
		return err
	}
	_, err = b.control.Exec(ctx, fmt.Sprintf(`ALTER DATABASE %s ALLOW_CONNECTIONS %t`, cfg.Database, admit))
	if err == nil && !admit {
		_, err = b.control.Exec(ctx,
			`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1 AND usename = user`, cfg.Database)
	}
	if err != nil {
		return fmt.Errorf("start or end the outage: %w", err)
	}
	return nil
}

// awaitStored waits until the given number of messages that were received before a time are stored.
func awaitStored(ctx context.Context, conn *pgx.Conn, before time.Time, want int) error {
	const patience = 2 * time.Minute
	for known, progress := 0, time.Now(); ; {
		stored, err := countStored(ctx, conn, before)
		if err != nil || stored >= want {
			return err
		}
		if stored > known {
			known = stored
			progress = time.Now()
		} else if time.Since(progress) > patience {
			return fmt.Errorf("%d acknowledged messages were not stored within %s", want-stored, patience)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(200 * time.Millisecond): // counting competes with the gateway
		}
	}
}

func countStored(ctx context.Context, conn *pgx.Conn, before time.Time) (stored int, err error) {
	err = conn.QueryRow(ctx, `SELECT count(*) FROM inbox_message WHERE received_at < $1`, before).Scan(&stored)
	if err != nil {
		return 0, fmt.Errorf("count the messages: %w", err)
	}
	return stored, nil
}

// throttle lets the database store a number of messages per second, in all transactions together.
const throttle = `
CREATE FUNCTION throttle() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(hashtext('inboxd bench spool'));
    PERFORM pg_sleep(count(*) / %d.0) FROM inserted;
    RETURN NULL;
END $$;
CREATE TRIGGER throttle AFTER INSERT ON inbox_message REFERENCING NEW TABLE AS inserted
FOR EACH STATEMENT EXECUTE FUNCTION throttle()`

// overload offers twice as many messages as the database can store.
func (b *spoolBench) overload(ctx context.Context, address string) (figures []figure, err error) {
	// A sender that waits for a connection would slow down to the database's rate. These suffice for the longest wait.
	messages := int(b.Duration.Seconds() * float64(b.Rate))
	connections := min(messages, 6*b.Rate)
	err = b.connected(ctx, func(conn *pgx.Conn) error {
		if _, err := conn.Exec(ctx, fmt.Sprintf(throttle, b.Rate/2)); err != nil {
			return fmt.Errorf("throttle the database: %w", err)
		}
		load, err := b.startLoad(ctx, address, messages,
			fmt.Sprint("--rate=", b.Rate), fmt.Sprint("--connections=", connections), "--count-refused")
		if err != nil {
			return err
		}
		var sent loadReport
		if err := load.readJSON(&sent); err != nil {
			return err
		}
		stored, err := countStored(ctx, conn, time.Now())
		if err != nil {
			return err
		}
		acknowledged := warmUp(messages) + messages - sent.Refused
		const name = "spool, database at half the offered rate"
		figures = []figure{
			measured(name+": answered", sent.Rate, "messages/s"), measured(name+": p99", sent.P99, "ms"),
			measured(name+": spooled at the end", float64(acknowledged-stored), "messages"),
			measured(name+": refused", float64(sent.Refused), "requests").atMost(0),
		}
		// Replacing the function needs no lock on the table.
		if _, err := conn.Exec(ctx,
			`CREATE OR REPLACE FUNCTION throttle() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'`); err != nil {
			return fmt.Errorf("end the throttling: %w", err)
		}
		return awaitStored(ctx, conn, time.Now(), acknowledged)
	})
	if err != nil {
		return figures, fmt.Errorf("with a throttled database: %w", err)
	}
	return figures, nil
}

package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

type queueCommand struct {
	database
	To          []string `required:"" sep:"none" placeholder:"URL" help:"URL of a queue to write to, as for a handler, such as amqp://127.0.0.1/?routing_key=bench. Repeat the flag for several queues."`
	From        []string `required:"" sep:"none" placeholder:"URL" help:"URL for reading the queue of --to, as for a source, such as amqp://127.0.0.1/?queue=bench. Give one for each --to."`
	Messages    int      `default:"50000" help:"Number of messages to write to each queue and read back."`
	Size        int      `default:"1000" help:"Size of each message body in bytes."`
	Concurrency int      `default:"64" help:"Maximum number of concurrent deliveries, for both HTTP and queues."`
	Connections int      `default:"128" help:"Number of client connections when the same messages are sent as webhooks, for comparison with reading a queue."`
	Rounds      int      `default:"5" help:"Number of rounds. The median of the rounds is reported."`
	CPUProfile  string   `placeholder:"FILE" help:"File to write a CPU profile to. It covers the inboxd server while it reads the last queue in the last round."`
}

// Validate rejects flag values that can't be measured.
func (cmd *queueCommand) Validate() error {
	if len(cmd.To) != len(cmd.From) {
		return errors.New("give each queue twice: as --to for writing and as --from for reading")
	}
	if cmd.Messages < max(cmd.Connections, 1000) || cmd.Rounds < 1 || cmd.Size < minBody || cmd.Concurrency < 1 {
		return fmt.Errorf(
			"give at least 1000 messages and one for each connection, 1 round, a concurrency of 1 and %d bytes", minBody)
	}
	return nil
}

// Run measures the throughput to and from queues, compared with HTTP.
func (cmd *queueCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *queueCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) ([]figure, error) {
	for i, from := range cmd.From {
		if err := checkQueueIsEmpty(ctx, conn, databaseURL, from); err != nil {
			return nil, fmt.Errorf("--from number %d: %w", i+1, err)
		}
	}

	in := ingestCommand{Connections: cmd.Connections, Messages: cmd.Messages, Size: cmd.Size}
	out := deliverCommand{Messages: cmd.Messages, Size: cmd.Size, Concurrency: cmd.Concurrency}
	return rounds(cmd.Rounds, log, func() ([]figure, error) {
		err := errors.Join(register(ctx, conn, "http://127.0.0.1:9/", 10, true), emptyTables(ctx, conn))
		if err != nil {
			return nil, err
		}
		taken, err := in.runOnce(ctx, conn, databaseURL, nil)
		if err == nil {
			err = emptyTables(ctx, conn)
		}
		if err != nil {
			return nil, fmt.Errorf("receive over HTTP: %w", err)
		}
		delivered, err := out.runOnce(ctx, conn, databaseURL)
		if err != nil {
			return nil, fmt.Errorf("deliver over HTTP: %w", err)
		}
		figures := []figure{
			measured("in by HTTP", taken.rate, "messages/s"), measured("out by HTTP", delivered.rate, "messages/s"),
		}
		for i := range cmd.To {
			address, err := inbox.ParseQueueURL(cmd.To[i])
			if err != nil {
				return nil, fmt.Errorf("--to %w", err)
			}
			written, err := cmd.write(ctx, conn, databaseURL, cmd.To[i])
			if err != nil {
				return nil, fmt.Errorf("write to %s: %w", address.Scheme, err)
			}
			read, err := cmd.read(ctx, conn, databaseURL, cmd.From[i])
			if err != nil {
				return nil, fmt.Errorf("read from %s: %w", address.Scheme, err)
			}
			figures = append(figures,
				measured("out to "+address.Scheme, written, "messages/s"),
				measured("in from "+address.Scheme, read, "messages/s"),
				measured("in from "+address.Scheme+" against HTTP", read/taken.rate, "").atLeast(1.2),
			)
		}
		return figures, nil
	})
}

// checkQueueIsEmpty refuses a queue with unread messages, because the benchmark would acknowledge and discard them.
func checkQueueIsEmpty(ctx context.Context, conn *pgx.Conn, databaseURL, from string) error {
	if err := errors.Join(registerQueue(ctx, conn, from), deleteQueueSource(ctx, conn)); err != nil {
		return err
	}
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()

	unread, err := gateway.QueueBacklog(ctx, db, &inbox.Source{Name: queueSource, Queue: from})
	if err != nil {
		return fmt.Errorf("count the queue's messages: %w", err)
	}
	if unread > 0 {
		return fmt.Errorf("the queue isn't empty, and the benchmark would discard its messages (%d); "+
			"give it a queue of its own", unread)
	}
	return nil
}

const queueSource = "bench-queue"

func registerQueue(ctx context.Context, conn *pgx.Conn, from string) error {
	// With a fixed time of creation, the sources of all runs own the same NATS consumer.
	_, err := conn.Exec(ctx, `
INSERT INTO source (name, provider, queue, created_at) VALUES ($1, 'queue', $2, 'epoch')`, queueSource, from)
	if err != nil {
		return fmt.Errorf("register the queue: %w", err)
	}
	return nil
}

func deleteQueueSource(ctx context.Context, conn *pgx.Conn) error {
	_, err := conn.Exec(ctx, `UPDATE source SET deleted_at = now(), enabled = false WHERE name = $1`, queueSource)
	return err
}

// write delivers a backlog to a queue, and returns the messages per second.
func (cmd *queueCommand) write(ctx context.Context, conn *pgx.Conn, databaseURL, to string) (float64, error) {
	if err := errors.Join(emptyTables(ctx, conn), register(ctx, conn, to, cmd.Concurrency, false)); err != nil {
		return 0, err
	}
	if err := fillBacklog(ctx, databaseURL, cmd.Messages, cmd.Size); err != nil {
		return 0, err
	}
	return cmd.time(ctx, conn, databaseURL, "processor", "outcome", `SELECT NOT EXISTS (SELECT FROM delivery)`)
}

// read ingests the messages that write left in the queue. As in the HTTP run, each message gets a pending delivery.
func (cmd *queueCommand) read(ctx context.Context, conn *pgx.Conn, databaseURL, from string) (float64, error) {
	if err := errors.Join(emptyTables(ctx, conn), register(ctx, conn, "http://127.0.0.1:9/", 10, true)); err != nil {
		return 0, err
	}
	if err := registerQueue(ctx, conn, from); err != nil {
		return 0, err
	}
	var before int
	const latest = `SELECT last_value FROM inbox_message_id WHERE (SELECT guard_sequences())`
	if err := conn.QueryRow(ctx, latest).Scan(&before); err != nil {
		return 0, fmt.Errorf("read the latest message number: %w", err)
	}
	// Count the rows only after the sequence has advanced far enough, because each count costs milliseconds.
	rate, err := cmd.time(ctx, conn, databaseURL, "ingest", "inbox_key", fmt.Sprintf(`
SELECT CASE WHEN last_value < %d THEN false ELSE (SELECT count(*) >= %d FROM inbox_key) END FROM inbox_message_id`,
		before+cmd.Messages, cmd.Messages))
	return rate, errors.Join(err, deleteQueueSource(ctx, conn))
}

// time runs a gateway, and returns the rows added to the table per second, measured from the first rows.
func (cmd *queueCommand) time(
	ctx context.Context, conn *pgx.Conn, databaseURL, role, table, done string,
) (float64, error) {
	gateway, err := startChild(ctx,
		"bench", "gateway", "--database-url="+databaseURL, "--roles="+role, "--cpu-profile="+cmd.CPUProfile)
	if err != nil {
		return 0, err
	}
	err = awaitRow(ctx, conn, `SELECT EXISTS (SELECT FROM `+table+`)`)
	started := time.Now()
	first := 0
	if err == nil {
		err = conn.QueryRow(ctx, `SELECT count(*) FROM `+table).Scan(&first)
	}
	if err == nil {
		err = awaitRow(ctx, conn, done)
	}
	took := time.Since(started)
	_, stopErr := gateway.stop()
	return float64(cmd.Messages-first) / took.Seconds(), errors.Join(err, stopErr)
}

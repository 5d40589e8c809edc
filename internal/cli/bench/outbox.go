package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/outbox"
)

type outboxCommand struct {
	database
	Transactions int `default:"3000" help:"Number of transactions of each kind per round."`
	Messages     int `default:"50000" help:"Number of events in the outbox backlog, and of deliveries in the run that it is compared with."`
	Size         int `default:"1500" help:"Size of each message body in bytes."`
	Keys         int `default:"1000" help:"Number of distinct ordering keys in the run with ordered events."`
	Rounds       int `default:"5" help:"Number of rounds. The median of the rounds is reported."`
	Batch        int `default:"256" help:"Maximum number of events that inboxd reads from the outbox in one batch."`
}

// Validate rejects flag values that can't be measured.
func (cmd *outboxCommand) Validate() error {
	if cmd.Transactions < 1 || cmd.Messages < 1 || cmd.Rounds < 1 || cmd.Size < minBody || cmd.Keys < 1 {
		return fmt.Errorf("give at least 1 transaction, 1 message, 1 key, 1 round and %d bytes", minBody)
	}
	return nil
}

// Run measures what an event costs its service, and how fast events are relayed.
func (cmd *outboxCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *outboxCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) ([]figure, error) {
	if err := cmd.prepareService(ctx, conn, databaseURL); err != nil {
		return nil, fmt.Errorf("prepare the service: %w", err)
	}
	return rounds(cmd.Rounds, log, func() ([]figure, error) { return cmd.runOnce(ctx, conn, databaseURL) })
}

// service is the database schema of the simulated service.
const service = outbox.In("bench_service")

// prepareService creates the service's tables in inboxd's database, and registers its outbox as a source.
func (cmd *outboxCommand) prepareService(ctx context.Context, conn *pgx.Conn, databaseURL string) error {
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if err := service.Migrate(ctx, tx); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `
CREATE TABLE IF NOT EXISTS bench_service.account (id integer PRIMARY KEY, balance bigint NOT NULL)
WITH (fillfactor = 50)`); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `
INSERT INTO bench_service.account SELECT n, 0 FROM generate_series(0, 9999) AS n ON CONFLICT DO NOTHING`); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `
INSERT INTO source (name, provider, secrets, settings, enabled)
VALUES ('bench_outbox', 'outbox', ARRAY [$1],
        jsonb_build_object('schema', 'bench_service', 'batch', $2::integer), false)
ON CONFLICT (name) WHERE deleted_at IS NULL DO NOTHING`, databaseURL, cmd.Batch)
		return err
	})
}

func (cmd *outboxCommand) runOnce(ctx context.Context, conn *pgx.Conn, databaseURL string) ([]figure, error) {
	figures, err := cmd.write(ctx, conn)
	if err != nil {
		return nil, err
	}
	plain, err := cmd.relay(ctx, conn, databaseURL, "NULL")
	if err != nil {
		return nil, err
	}
	ordered, err := cmd.relay(ctx, conn, databaseURL, fmt.Sprintf("'order-' || n %% %d", cmd.Keys))
	if err != nil {
		return nil, err
	}
	if err := emptyTables(ctx, conn); err != nil {
		return nil, err
	}
	deliver := deliverCommand{Messages: cmd.Messages, Size: cmd.Size, Concurrency: 64}
	delivered, err := deliver.runOnce(ctx, conn, databaseURL)
	return append(figures,
		measured("outbox: relay", plain, "tasks/s"), measured("outbox: relay with ordering keys", ordered, "tasks/s"),
		measured("outbox: relay against deliver", plain/delivered.rate, "").atLeast(0.5),
		measured("outbox: relay with ordering keys against deliver", ordered/delivered.rate, ""),
	), err
}

// write measures a transaction that updates one row, alone and with each kind of extra statement. The kinds alternate.
func (cmd *outboxCommand) write(ctx context.Context, conn *pgx.Conn) ([]figure, error) {
	if err := cmd.empty(ctx, conn); err != nil {
		return nil, err
	}
	const change = `UPDATE bench_service.account SET balance = balance + 1 WHERE id = $1`
	var took [5][]float64
	for n := range len(took) * cmd.Transactions {
		kind := n % len(took)
		account := n / len(took) % 5000
		event := outbox.Event{
			Type: "account.changed", OrderingKey: fmt.Sprint(account), Body: newBody(fmt.Sprint(n), cmd.Size),
		}
		started := time.Now()
		err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
			if kind == 4 {
				batch := &pgx.Batch{}
				batch.Queue(change, account)
				service.Queue(batch, event)
				return tx.SendBatch(ctx, batch).Close()
			}
			_, err := tx.Exec(ctx, change, account)
			switch {
			case err != nil:
			case kind == 1:
				_, err = tx.Exec(ctx, `SELECT`)
			case kind == 2:
				_, err = tx.Exec(ctx, change, 5000+account)
			case kind == 3:
				err = service.Write(ctx, tx, event)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		took[kind] = append(took[kind], float64(time.Since(started).Nanoseconds())/1000)
	}
	bare := median(took[0])
	return []figure{
		measured("outbox: a transaction that changes a row", bare, "µs"),
		measured("outbox: a statement that does nothing adds", median(took[1])-bare, "µs"),
		measured("outbox: a change of a second row adds", median(took[2])-bare, "µs"),
		measured("outbox: outbox.Write adds", median(took[3])-bare, "µs").atMost(60),
		measured("outbox: outbox.Queue adds", median(took[4])-bare, "µs").atMost(60),
	}, nil
}

func (cmd *outboxCommand) empty(ctx context.Context, conn *pgx.Conn) error {
	_, err := conn.Exec(ctx, `TRUNCATE bench_service.outbox_task`)
	return errors.Join(err, emptyTables(ctx, conn))
}

// relay creates a backlog, starts a gateway and returns the tasks relayed per second. It measures from the first
// stored message until the last task is removed. A paused handler subscribes, so that deliveries are created too.
func (cmd *outboxCommand) relay(ctx context.Context, conn *pgx.Conn, databaseURL, key string) (float64, error) {
	if err := cmd.empty(ctx, conn); err != nil {
		return 0, err
	}
	if err := register(ctx, conn, "http://127.0.0.1:9/", 1, true); err != nil {
		return 0, err
	}
	for _, statement := range []string{
		fmt.Sprintf(`INSERT INTO bench_service.outbox_task (message_type, ordering_key, body)
SELECT 'account.changed', %s, convert_to(rpad(n::text, %d, '.'), 'UTF8') FROM generate_series(1, %d) AS n`,
			key, cmd.Size, cmd.Messages),
		`UPDATE handler SET sources = '{bench,bench_outbox}' WHERE name = 'bench'`,
		`UPDATE source SET enabled = true WHERE name = 'bench_outbox'`,
	} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return 0, fmt.Errorf("create the backlog: %w", err)
		}
	}
	if err := checkpoint(ctx, conn); err != nil {
		return 0, err
	}
	gateway, err := startChild(ctx, "bench", "gateway", "--database-url="+databaseURL, "--roles=ingest")
	if err != nil {
		return 0, err
	}
	err = awaitRow(ctx, conn, `SELECT EXISTS (SELECT FROM inbox_key)`)
	started := time.Now()
	for _, done := range []string{
		// Poll for the last task first. Polling for any task would scan all the deleted rows each time.
		`SELECT NOT EXISTS (SELECT FROM bench_service.outbox_task
                   WHERE id = (SELECT last_value FROM bench_service.outbox_task_id_seq))`,
		`SELECT NOT EXISTS (SELECT FROM bench_service.outbox_task)`,
	} {
		if err == nil {
			err = awaitRow(ctx, conn, done)
		}
	}
	took := time.Since(started)
	_, stopErr := gateway.stop()
	_, sourceErr := conn.Exec(ctx, `UPDATE source SET enabled = false WHERE name = 'bench_outbox'`)
	if err := errors.Join(err, stopErr, sourceErr); err != nil {
		return 0, err
	}
	return float64(cmd.Messages) / took.Seconds(), nil
}

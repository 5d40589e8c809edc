// Command river measures how many no-op jobs per second River (https://riverqueue.com) completes. It gives a baseline
// for inboxd on the same PostgreSQL server.
//
//	go -C internal/cli/bench/river run . --database-url postgres://inboxd@localhost/postgres
//
// It uses the same method and settings as `river bench --num-total-jobs`. All jobs are inserted first, and then one
// client works through them. A job counts when its completion is committed. The output is one line of JSON. River's
// tables are in a new database on that server, which is dropped afterwards.
//
// It is a separate module, so that inboxd doesn't depend on River.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

// databasePrefix begins the name of the database that a measurement creates.
const databasePrefix = "inboxd_bench_river_"

// schema contains River's tables during a measurement.
const schema = "inboxd_bench_river"

// insertBatch is how many jobs one statement inserts.
const insertBatch = 5000

func main() {
	var b bench
	flag.StringVar(&b.databaseURL, "database-url", "", "URL of the PostgreSQL server; the role needs CREATEDB")
	flag.IntVar(&b.jobs, "jobs", 100_000, "number of jobs to run")
	flag.IntVar(&b.concurrency, "concurrency", 2000, "maximum number of concurrent jobs, 1 to 10000")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := b.run(ctx, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "river:", err)
		os.Exit(1)
	}
}

// bench is one measurement.
type bench struct {
	databaseURL string
	jobs        int
	concurrency int
}

// run measures, and writes the result to out.
func (b bench) run(ctx context.Context, out io.Writer) (err error) {
	if b.databaseURL == "" {
		return errors.New("--database-url is required")
	}
	if b.jobs < 1 {
		return fmt.Errorf("--jobs is %d, but must be at least 1", b.jobs)
	}
	cfg, err := pgxpool.ParseConfig(b.databaseURL)
	if err != nil {
		return fmt.Errorf("--database-url: %w", err)
	}
	server, err := pgx.ConnectConfig(ctx, cfg.ConnConfig)
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	lasting := context.WithoutCancel(ctx) // an interrupt must leave no database behind
	defer server.Close(lasting)

	name := databasePrefix + strings.ToLower(rand.Text())
	if _, err := server.Exec(lasting, `CREATE DATABASE `+name); err != nil {
		return fmt.Errorf("create a database for River: %w", err)
	}
	defer func() {
		if _, dropErr := server.Exec(lasting, `DROP DATABASE `+name+` WITH (FORCE)`); dropErr != nil {
			err = errors.Join(err, fmt.Errorf("drop the database %s: %w", name, dropErr))
		}
	}()

	cfg.ConnConfig.Database = name
	pool, err := pgxpool.NewWithConfig(ctx, cfg)
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	defer pool.Close()
	if err := migrate(ctx, pool); err != nil {
		return err
	}
	took, err := b.burnDown(ctx, pool)
	if err != nil {
		return err
	}
	type run struct {
		Name  string  `json:"name"`
		Value float64 `json:"value"`
		Unit  string  `json:"unit"`
	}
	return json.NewEncoder(out).Encode(map[string][]run{
		"runs": {{Name: "river no-op", Value: float64(b.jobs) / took.Seconds(), Unit: "jobs/s"}},
	})
}

// migrate creates River's tables.
func migrate(ctx context.Context, pool *pgxpool.Pool) error {
	if _, err := pool.Exec(ctx, `CREATE SCHEMA `+schema); err != nil {
		return fmt.Errorf("create a schema for River's tables: %w", err)
	}
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), &rivermigrate.Config{Schema: schema, Logger: logger()})
	if err != nil {
		return fmt.Errorf("create River's tables: %w", err)
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return fmt.Errorf("create River's tables: %w", err)
	}
	return nil
}

// logger logs River's problems. River's default logger would write to standard output.
func logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// noop is a job that does nothing.
type noop struct {
	Num int `json:"num"`
}

// Kind is the name of such jobs in River's table.
func (noop) Kind() string { return "noop" }

// burnDown inserts the jobs and returns how long it then takes to complete them.
func (b bench) burnDown(ctx context.Context, pool *pgxpool.Pool) (took time.Duration, err error) {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(context.Context, *river.Job[noop]) error { return nil }))
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{
		Schema: schema,
		Logger: logger(),
		// River's own benchmark uses these two values and the default of --concurrency. With River's defaults, the client
		// would be idle most of the time.
		FetchCooldown:     2 * time.Millisecond,
		FetchPollInterval: 20 * time.Millisecond,
		Queues:            map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: b.concurrency}},
		Workers:           workers,
	})
	if err != nil {
		return 0, fmt.Errorf("set River up: %w", err)
	}
	if err := b.insert(ctx, client); err != nil {
		return 0, err
	}
	// Autovacuum would have processed a table of this size by now. It makes River faster.
	if _, err := pool.Exec(ctx, `VACUUM ANALYZE `+schema+`.river_job`); err != nil {
		return 0, fmt.Errorf("vacuum River's jobs: %w", err)
	}
	// River drops events if the channel is full. It sends an event once a job's completion is committed.
	events, unsubscribe := client.SubscribeConfig(&river.SubscribeConfig{
		ChanSize: b.jobs,
		Kinds:    []river.EventKind{river.EventKindJobCompleted, river.EventKindJobCancelled, river.EventKindJobFailed},
	})
	defer unsubscribe()

	if err := client.Start(ctx); err != nil {
		return 0, fmt.Errorf("start River: %w", err)
	}
	defer func() { err = errors.Join(err, client.Stop(context.WithoutCancel(ctx))) }()
	start := time.Now()
	for range b.jobs {
		select {
		case event := <-events:
			if event == nil || event.Kind != river.EventKindJobCompleted {
				return 0, fmt.Errorf("a job that does nothing was not completed: %+v", event)
			}
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
	return time.Since(start), nil
}

// insert creates the backlog.
func (b bench) insert(ctx context.Context, client *river.Client[pgx.Tx]) error {
	for first := 0; first < b.jobs; first += insertBatch {
		batch := make([]river.InsertManyParams, min(insertBatch, b.jobs-first))
		for i := range batch {
			batch[i].Args = noop{Num: first + i}
		}
		if _, err := client.InsertManyFast(ctx, batch); err != nil {
			return fmt.Errorf("insert jobs: %w", err)
		}
	}
	return nil
}

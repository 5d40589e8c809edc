//go:build linux

package tasks_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dbproxy"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/outbox"
)

// BenchmarkIdleClaim measures the poll of an empty outbox, which a relay makes four times a second.
func BenchmarkIdleClaim(b *testing.B) {
	b.Run("alone", func(b *testing.B) { benchmarkIdleClaim(b, `SELECT`) })
	b.Run("beside a transaction", func(b *testing.B) { benchmarkIdleClaim(b, `SELECT pg_current_xact_id()`) })
}

// benchmarkIdleClaim polls while a transaction that has run a statement stays open.
func benchmarkIdleClaim(b *testing.B, statement string) {
	must := func(err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	ctx := b.Context()
	url := pgtest.Cluster(b, map[string]string{"autovacuum": "off"}).URL("")
	conn, err := pgx.Connect(ctx, url)
	must(err)
	defer conn.Close(ctx)
	must(pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return outbox.Migrate(ctx, tx) }))

	proxy, err := dbproxy.Start(ctx, url, 0)
	must(err)
	defer proxy.Close()
	store, err := tasks.Open(ctx, &inbox.Source{
		Provider: inbox.ProviderOutbox, Settings: json.RawMessage(`{}`),
		Secrets: []inbox.Secret{inbox.Secret(proxy.URL + "?sslmode=disable")},
	})
	must(err)
	defer store.Close()
	_, err = store.Lead(ctx, "one", time.Hour)
	must(err)
	_, err = conn.Exec(ctx, `BEGIN; `+statement)
	must(err)

	var now time.Time
	poll := func() {
		_, now, err = store.Claim(ctx, "one", inbox.Token{1}, []inbox.Want{
			{HandlerID: inbox.PlainTasks, Free: 256, Bound: now, Lease: lease},
			{HandlerID: inbox.OrderedTasks, Free: 256, Bound: now, Lease: lease},
		})
		must(err)
	}
	// used returns the next transaction id, and the nanoseconds that the relay's sessions have run on a CPU.
	used := func() (id, cpu int64) {
		other, err := pgx.Connect(ctx, url)
		must(err)
		defer other.Close(ctx)
		must(other.QueryRow(ctx, `
SELECT age('3'::xid) + 3, sum(split_part(pg_read_file(format('/proc/%s/schedstat', pid), 0, 100), ' ', 1)::bigint)
FROM pg_stat_activity WHERE application_name = 'inboxd'`).Scan(&id, &cpu))
		return id, cpu
	}
	poll()

	idBefore, cpuBefore := used()
	readBefore, sentBefore := proxy.Bytes()
	for b.Loop() {
		poll()
	}
	read, sent := proxy.Bytes()
	id, cpu := used()
	b.ReportMetric(float64(cpu-cpuBefore)/float64(b.N), "postgres-ns/op")
	b.ReportMetric(float64(read-readBefore)/float64(b.N), "read-B/op")
	b.ReportMetric(float64(sent-sentBefore)/float64(b.N), "sent-B/op")
	b.ReportMetric(float64(id-idBefore)/float64(b.N), "xids/op")
}

//go:build system

package plans_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestMessagesAreNotPlanned lets PostgreSQL see each statement on empty tables first. After a backlog, a generic plan
// then looks more expensive than those first plans, so PostgreSQL would plan each execution if it had the choice.
func TestMessagesAreNotPlanned(t *testing.T) {
	t.Parallel()
	server := pgtest.Cluster(t, map[string]string{
		"autovacuum": "off", "shared_preload_libraries": "pg_stat_statements", "pg_stat_statements.track_planning": "on",
	})
	world := rig.WorldAt(t, server.URL(""))
	s := newShop(t, world, world.Start(t))
	s.run(`sources change stripe --settings {"biz_key":{"types":["payment_intent.succeeded"]}}`)
	s.run("handlers create marks --source stripe " + unordered + "--late mark --rate-limit 10000 --to " + s.app)
	s.exec(`CREATE EXTENSION pg_stat_statements`)
	s.exec(`VACUUM ANALYZE`)
	s.postPayments(20)
	s.run("handlers pause stripe")
	s.postBacklog()
	s.exec(`ANALYZE`)
	s.run("handlers resume stripe")
	s.awaitNone("delivery")

	const payments = 200
	s.exec(`SELECT pg_stat_statements_reset()`)
	s.postPayments(payments)
	s.awaitNone("delivery")
	// Each connection plans a statement once. Only the statements of a message's path have arrays and run this often.
	rows, _ := s.world.Pool.Query(t.Context(), `
SELECT query, calls, plans FROM pg_stat_statements WHERE calls >= $1 AND query ~ 'unnest|ANY'`, payments)
	var (
		text         string
		calls, plans int
	)
	found, err := pgx.ForEachRow(rows, []any{&text, &calls, &plans}, func() error {
		if plans > payments/5 {
			t.Errorf("%d plans for %d executions, want at most %d: %.300s", plans, calls, payments/5, text)
		}
		return nil
	})
	if err != nil || found.RowsAffected() == 0 {
		t.Fatalf("found %d statements, %v", found.RowsAffected(), err)
	}
}

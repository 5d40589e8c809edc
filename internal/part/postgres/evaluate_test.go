package postgres_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestEvaluateSkipsNothing: each expression runs once and in order, also after a NULL, in a subquery, and with a
// cached plan.
func TestEvaluateSkipsNothing(t *testing.T) {
	t.Parallel()
	f := fixtureAt(t, pgtest.New(t).URL)
	statement := pg.Evaluate(`
set_config('test.trail', 'a', true), NULL::text,
CASE WHEN now() IS NULL THEN set_config('test.trail', 'never', true) END,
(SELECT count(set_config('test.trail', current_setting('test.trail') || s, true)) FROM unnest('{b, c}'::text[]) AS s),
set_config('test.trail', current_setting('test.trail') || 'd', true)`)

	for run := range 10 {
		var trail string
		batch := &pgx.Batch{}
		batch.Queue(statement)
		batch.Queue(`SELECT current_setting('test.trail')`).QueryRow(func(row pgx.Row) error { return row.Scan(&trail) })
		if err := f.DB.Pool().SendBatch(t.Context(), batch).Close(); err != nil || trail != "abcd" {
			t.Fatalf("run %d left %q, %v, want abcd", run, trail, err)
		}
	}
}

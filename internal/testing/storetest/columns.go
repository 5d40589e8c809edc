package storetest

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
)

// CheckColumns returns an error if a delivery breaks one of delivery.ColumnRules. Unlike inboxd check, it doesn't
// tolerate what only an earlier release may write.
func (f *Fixture) CheckColumns(ctx context.Context) error {
	searches := pg.Column(delivery.ColumnRules, func(r *delivery.ColumnRule) string {
		return `SELECT id || ': ' || $$` + r.Text + `$$ FROM delivery WHERE (` + r.Condition + `) IS NOT TRUE`
	})
	rows, _ := f.Pool.Query(ctx, strings.Join(searches, " UNION ALL "))
	broken, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if len(broken) > 0 {
		return fmt.Errorf("deliveries break these rules: %q", broken)
	}
	return err
}

package bench

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/connect"
	"github.com/inboxd/inboxd/providers"
)

// arrangeConnect gives the source and the handler the settings that inboxd connect chooses, or resets those settings.
func arrangeConnect(ctx context.Context, conn *pgx.Conn, on bool) error {
	catalog, err := providers.Embedded()
	if err != nil {
		return err
	}
	plan, err := connect.Choose(catalog, inbox.Source{Name: "bench", Provider: "stripe"})
	if err != nil {
		return err
	}
	batch := &pgx.Batch{}
	for table, choices := range map[string][]connect.Choice{"source": plan.Source, "handler": plan.Handler} {
		for _, c := range choices {
			set := "UPDATE " + table + " SET " + c.Setting // a setting's name is also that of its column
			if on && c.Value != nil {
				batch.Queue(set+" = $1 WHERE name = 'bench'", c.Value)
			} else {
				batch.Queue(set + " = DEFAULT WHERE name = 'bench'")
			}
		}
	}
	batch.Queue(`TRUNCATE lookup_indexing`) // no stored message needs the changed lookup keys
	if err := conn.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("apply the settings of connect: %w", err)
	}
	return nil
}

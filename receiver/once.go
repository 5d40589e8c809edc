package receiver

import (
	"context"
	"database/sql"
	_ "embed"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Schema is the SQL that creates the table for Once, in the first schema of the connection's search_path. It is
// idempotent.
//
//go:embed schema.sql
var Schema string

// Seen reports whether a message was processed before.
type Seen int

// The results of Once.
const (
	First     Seen = iota + 1 // new: process the message in the same transaction
	Duplicate                 // already processed: respond with 2xx
	Older                     // already processed by a later attempt than this delayed one: respond with 2xx
)

func (s Seen) String() string {
	return [...]string{"unknown", "first", "duplicate", "older"}[s]
}

// once counts how often an id was received. If two transactions insert the same id, the second waits for the first. It
// then updates the first transaction's row, or inserts the row if the first was rolled back.
const once = `
INSERT INTO inbox_seen AS s (id, fence) VALUES ($1, $2)
ON CONFLICT (id) DO UPDATE SET fence = greatest(s.fence, excluded.fence), times = s.times + 1
RETURNING times, fence`

// Once records a delivery in the caller's transaction, a pgx.Tx or *sql.Tx, and reports whether its message is new.
// The caller's own writes commit or roll back together with that record.
//
// All handlers of a message get the same [Delivery.ID]. Handlers that share a database must each put their own constant
// before it, as in "stock:"+d.ID, or they skip each other's work. Change a prefix only while its handler has no
// unfinished or parked deliveries, because their repeats would look new.
func Once(ctx context.Context, tx any, id string, fence int64) (Seen, error) {
	var times, newest int64
	var err error
	switch tx := tx.(type) {
	case pgx.Tx:
		err = tx.QueryRow(ctx, once, id, fence).Scan(&times, &newest)
	case *sql.Tx:
		err = tx.QueryRowContext(ctx, once, id, fence).Scan(&times, &newest)
	default:
		return 0, fmt.Errorf("receiver: %T is neither a pgx.Tx nor a *sql.Tx", tx)
	}
	switch {
	case err != nil:
		return 0, fmt.Errorf("receiver: record the delivery: %w", err)
	case times == 1:
		return First, nil
	case newest > fence:
		return Older, nil
	}
	return Duplicate, nil
}

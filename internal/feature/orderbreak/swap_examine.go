package orderbreak

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// This file examines the keys that swap_search.go has noted. A key stays in stale_key while the provider's swap has
// overwritten one of its states. Each further acceptance of the key makes it due again.

const (
	readDueKeys = `
SELECT handler_id, source_id, ordering_key, id, received_at, noted_at, noted_at < now() - @kept::interval FROM stale_key
WHERE due_at <= now() ORDER BY given_up, due_at LIMIT @most`

	// isSameKey is false of a key that was noted again during its examination.
	isSameKey = `(handler_id, source_id, ordering_key) = (@handler, @source, @key) AND noted_at = @noted_at`

	forgetKey = `DELETE FROM stale_key WHERE ` + isSameKey

	// reportKey makes the key due in an hour, by when it may have expired. The note of 0.5.0 needs given_up and obstacle.
	reportKey = `
UPDATE stale_key
SET id = @id, received_at = @received_at, by_provider = true, due_at = now() + interval '1 h',
    given_up = true, obstacle = 'no operator has asked for that'
WHERE ` + isSameKey

	maxDueKeys = 5000 // of one turn
)

// staleKey is a row of stale_key.
type staleKey struct {
	Handler, Source     int64
	Lane                string
	Message             int64
	ReceivedAt, NotedAt time.Time
	HasExpired          bool
}

// examineKeys examines the keys that are due. unfinished is true if its turn ends before the last.
func examineKeys(ctx context.Context, conn pg.Conn, sheets *Sheets) (unfinished bool, err error) {
	rows, _ := conn.Query(ctx, readDueKeys, pg.Planned, pgx.StrictNamedArgs{"most": maxDueKeys, "kept": keptFor})
	due, err := pgx.CollectRows(rows, pgx.RowToStructByPos[staleKey])
	if err != nil {
		return false, fmt.Errorf("read the keys that a provider may have swapped: %w", pg.MapError(err))
	}

	started := time.Now()
	for _, k := range due {
		if time.Since(started) > longestTurn {
			return true, err
		}
		if keyErr := k.examine(ctx, conn, sheets); keyErr != nil { // one key must not hide the others
			err = fmt.Errorf("examine the key of message %d: %w", k.Message, pg.MapError(keyErr))
		}
	}
	return len(due) == maxDueKeys, err
}

// examine reports the key, or forgets it. If inboxd has caused an overwrite, order_break has it.
func (k *staleKey) examine(ctx context.Context, conn pg.Conn, sheets *Sheets) error {
	var overwrites []overwrite
	if sheet := sheets.states(k.Source); sheet != nil && !k.HasExpired {
		h, err := readHistory(ctx, conn, sheet, keyRef{k.Handler, k.Message, k.ReceivedAt})
		if err != nil {
			return err
		}
		overwrites = h.overwrites(nil)
	}

	statement := forgetKey
	args := pgx.StrictNamedArgs{"handler": k.Handler, "source": k.Source, "key": k.Lane, "noted_at": k.NotedAt}
	if at := slices.IndexFunc(overwrites, overwrite.isByProvider); at >= 0 {
		statement = reportKey
		args["id"] = overwrites[at].state.Message
		args["received_at"] = overwrites[at].state.ReceivedAt
	}
	_, err := conn.Exec(ctx, statement, pg.Planned, args)
	return err
}

package quarantine

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// QuarantineDifferent stores acknowledged requests whose messages have the ids of stored messages but different bodies,
// and counts them on those messages, in one transaction. It skips a request that is already in quarantine, or is
// already stored as separate messages.
func (db *DB) QuarantineDifferent(ctx context.Context, batch ...inbox.Quarantined) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		unknown, err := notStoredApart(ctx, tx, batch)
		if err != nil {
			return err
		}
		stored, err := db.quarantine(ctx, tx, unknown, 0.0)
		if err != nil {
			return err
		}
		if len(stored) == 0 {
			_, err = tx.Exec(ctx, pg.AwaitStandbys)
			return err
		}
		return db.core.CountDifferentBodies(ctx, tx, countStored(unknown, stored))
	})
	if err != nil {
		return fmt.Errorf("quarantine %d requests with different bodies: %w", len(batch), pg.MapError(err))
	}
	return nil
}

// countStored counts the differences of the requests that were stored, by message. It empties stored.
func countStored(batch []inbox.Quarantined, stored map[dedupKey]bool) (counts []inbox.DifferentBodies) {
	bySource := make(map[int64][]inbox.Difference)
	for i := range batch {
		q := &batch[i]
		if key := (dedupKey{q.SourceID, string(dedupHash(q))}); stored[key] {
			delete(stored, key) // the batch may have the request twice
			bySource[q.SourceID] = append(bySource[q.SourceID], q.Differences...)
		}
	}

	for source, differences := range bySource {
		counts = append(counts, inbox.CountDifferences(source, differences)...)
	}
	return counts
}

// findUnknown ignores the rule's id at the start of a type's hash. A key without that hash matches only an empty one.
// OFFSET 0 keeps the subquery a lookup.
const findUnknown = `
SELECT DISTINCT no
FROM unnest(@nos::integer[], @sources::bigint[], @message_ids::text[], @typed_ids::text[], @type_hashes::bytea[])
     AS d (no, source_id, id, typed_id, type_hash)
WHERE NOT EXISTS (SELECT FROM inbox_key AS k
                  WHERE k.source_id = d.source_id AND k.message_id IN (d.id, d.typed_id)
                    AND substring(d.type_hash FROM 5) IN ('', substring(k.type_hash FROM 5)) OFFSET 0)
ORDER BY no`

// notStoredApart returns the requests with a difference that hasn't been stored as a separate message.
func notStoredApart(ctx context.Context, conn pg.Conn, batch []inbox.Quarantined) ([]inbox.Quarantined, error) {
	var (
		nos         []int32
		sources     []int64
		differences []inbox.Difference
	)
	for no, q := range batch {
		for _, d := range q.Differences {
			nos = append(nos, int32(no))
			sources = append(sources, q.SourceID)
			differences = append(differences, d)
		}
	}

	rows, _ := conn.Query(ctx, findUnknown, pg.Planned, pgx.StrictNamedArgs{
		"nos": nos, "sources": sources,
		"message_ids": pg.Column(differences, func(d *inbox.Difference) string { return d.OwnID }),
		"typed_ids":   pg.Column(differences, func(d *inbox.Difference) string { return d.TypedID }),
		"type_hashes": pg.Column(differences, func(d *inbox.Difference) []byte { return []byte(d.TypeHash) }),
	})
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (inbox.Quarantined, error) {
		var no int
		err := row.Scan(&no)
		return batch[no], err
	})
}

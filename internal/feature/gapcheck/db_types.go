package gapcheck

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// isWebhook selects the rows of inbox_message that show what the provider sends to the source.
const isWebhook = `NOT (` + pg.IsFetched + ` OR ` + pg.IsTest + `)`

// maxSourceTypes limits the types that a check loads.
const maxSourceTypes = 10_000

// typeStep is the number of messages that learnTypes reads in one statement.
const typeStep = 20_000

const (
	// learnTypes reads the next messages of a source, because their types have no index. It returns the last number
	// that it has read, and the last one below which no uncommitted message is expected.
	learnTypes = `
WITH step AS MATERIALIZED (
    SELECT id, received_at, message_type, ` + isWebhook + ` AS webhook FROM inbox_message
    WHERE source_id = @source AND id > @after ORDER BY id LIMIT @step
), learned AS (
    INSERT INTO gap_type AS t (source_id, message_type, had)
    SELECT DISTINCT @source::bigint, message_type, true FROM step WHERE webhook
    ON CONFLICT (source_id, message_type) DO UPDATE SET had = true WHERE NOT t.had
)
SELECT count(*), coalesce(max(id), 0), coalesce(max(id) FILTER (WHERE received_at < now() - interval '5 minutes'), 0)
FROM step`

	readSourceTypes = `SELECT message_type FROM gap_type WHERE source_id = @source AND had LIMIT @most`
)

// SourceTypes returns the types of the messages that a source has received from its provider. It remembers them, so it
// reads each message about once, and a type stays known after its messages have expired.
func (db *DB) SourceTypes(ctx context.Context, source int64) ([]string, error) {
	var after int64
	err := db.ChangeGapRecord(ctx, source, func(r *inbox.GapRecord, _ time.Time) { after = r.TypesAfter })
	for read := int64(typeStep); err == nil && read == typeStep; {
		var settled int64
		args := pgx.StrictNamedArgs{"source": source, "after": after, "step": typeStep}
		if err := db.pool.QueryRow(ctx, learnTypes, pg.Planned, args).Scan(&read, &after, &settled); err != nil {
			return nil, fmt.Errorf("read the types of the source's messages: %w", pg.MapError(err))
		}
		if settled > 0 {
			err = db.ChangeGapRecord(ctx, source, func(r *inbox.GapRecord, _ time.Time) { r.TypesAfter = settled })
		}
	}
	if err != nil {
		return nil, err
	}
	rows, _ := db.pool.Query(ctx, readSourceTypes, pgx.StrictNamedArgs{"source": source, "most": maxSourceTypes})
	types, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("read the source's types: %w", pg.MapError(err))
	}
	return types, nil
}

const countTypes = `UPDATE gap_type SET had = true WHERE source_id = @source AND NOT had`

// countAllTypes makes the types count that earlier checks have ignored, so that the leader compares their events again.
func (db *DB) countAllTypes(ctx context.Context, source int64) error {
	if _, err := db.pool.Exec(ctx, countTypes, pgx.StrictNamedArgs{"source": source}); err != nil {
		return fmt.Errorf("count the ignored types: %w", pg.MapError(err))
	}
	return nil
}

const (
	noteIgnored = `
INSERT INTO gap_type AS t (source_id, message_type, had, ignored_from, ignored_by)
SELECT @source, name, false, oldest, @id FROM unnest(@types::text[], @times::timestamptz[]) AS i (name, oldest)
ON CONFLICT (source_id, message_type) DO UPDATE
SET ignored_from = least(t.ignored_from, excluded.ignored_from), ignored_by = excluded.ignored_by`

	// resolveIgnored follows a check that has compared ignored events again. If it ended before the checked span does,
	// later events of the type may still have been ignored.
	resolveIgnored = `
UPDATE gap_type
SET ignored_from = (SELECT @until::timestamptz FROM gap_state WHERE source_id = @source AND checked_until > @until)
WHERE source_id = @source AND ignored_by <> @id AND ignored_from >= @since AND ignored_from < @until`

	skipIgnored = `
UPDATE gap_type SET ignored_from = @until
WHERE source_id = @source AND message_type = ANY (@types) AND ignored_from < @until`
)

// saveIgnored records the events that a check has ignored, and at its end those that it has compared again.
func saveIgnored(ctx context.Context, tx pgx.Tx, c *inbox.GapCheck) (err error) {
	if types := slices.Sorted(maps.Keys(c.Ignored)); len(types) > 0 {
		_, err = tx.Exec(ctx, noteIgnored, pgx.StrictNamedArgs{
			"source": c.SourceID, "id": c.ID, "types": types,
			"times": pg.Column(types, func(name *string) time.Time { return c.Ignored[*name] }),
		})
	}
	if err == nil && c.Status == inbox.JobEnded {
		_, err = tx.Exec(ctx, resolveIgnored, pgx.StrictNamedArgs{
			"source": c.SourceID, "id": c.ID, "since": c.Since, "until": c.Until,
		})
	}
	return err
}

// SkipIgnored gives up the ignored events of some types before until, and records the span as one that could not be
// compared.
func (db *DB) SkipIgnored(ctx context.Context, source int64, types []string, from, until time.Time, why string) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		err := changeGapRecord(ctx, tx, source, func(r *inbox.GapRecord, _ time.Time) { r.Skip(from, until, why) })
		if err == nil {
			_, err = tx.Exec(ctx, skipIgnored, pgx.StrictNamedArgs{"source": source, "types": types, "until": until})
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("skip ignored events: %w", pg.MapError(err))
	}
	return nil
}
